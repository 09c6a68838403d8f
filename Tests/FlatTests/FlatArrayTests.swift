import DistCheckFlat
import DistCheckKernel
import DistCheckLanguage
import TestSupport
import Testing

/// Compares every operation with the standard library's, including its traps.
@Suite(.timed) struct FlatArrayTests {
  private func operations<Element: Sample>() -> [Operation<Element, [Element], FlatArray<Element>>] {
    var all: [Operation<Element, [Element], FlatArray<Element>>] = []
    all.append(Operation({ c, a in c.append(a.element) }, { c, a in c.append(a.element) }))
    all.append(Operation({ c, a in c.append(contentsOf: a.others) }, { c, a in c.append(contentsOf: a.others) }))
    all.append(Operation({ c, a in c += a.others }, { c, a in c += a.others }))
    all.append(Operation({ c, a in c = c + Array(a.others) }, { c, a in c = c + FlatArray(a.others) }))
    all.append(Operation({ c, _ in c = c.prefix(2) + c }, { c, _ in c = c.prefix(2) + c }))
    all.append(Operation({ c, a in c.insert(a.element, at: a.index) }, { c, a in c.insert(a.element, at: a.index) }))
    all.append(
      Operation(
        { c, a in c.insert(contentsOf: a.others, at: a.index) }, { c, a in c.insert(contentsOf: a.others, at: a.index) }
      ))
    all.append(Operation({ c, a in c.remove(at: a.index) }, { c, a in c.remove(at: a.index) }))
    all.append(Operation({ c, _ in c.removeFirst() }, { c, _ in c.removeFirst() }))
    all.append(Operation({ c, _ in c.removeLast() }, { c, _ in c.removeLast() }))
    all.append(Operation({ c, a in c.removeFirst(a.index) }, { c, a in c.removeFirst(a.index) }))
    all.append(Operation({ c, a in c.removeLast(a.index) }, { c, a in c.removeLast(a.index) }))
    all.append(Operation({ c, _ in c.popLast() as Any }, { c, _ in c.popLast() as Any }))
    all.append(Operation({ c, a in c.removeSubrange(a.range) }, { c, a in c.removeSubrange(a.range) }))
    all.append(
      Operation(
        { c, a in c.replaceSubrange(a.range, with: a.others) }, { c, a in c.replaceSubrange(a.range, with: a.others) }))
    all.append(Operation({ c, a in c.removeAll { $0 < a.element } }, { c, a in c.removeAll { $0 < a.element } }))
    all.append(Operation({ c, a in a.index == 0 ? c.removeAll() : () }, { c, a in a.index == 0 ? c.removeAll() : () }))
    all.append(Operation({ c, a in c[a.index] }, { c, a in c[a.index] }))
    all.append(Operation({ c, a in c[a.index] = a.element }, { c, a in c[a.index] = a.element }))
    all.append(Operation({ c, a in c[a.range] }, { c, a in c[a.range] }))
    all.append(Operation({ c, a in c[a.range].indices }, { c, a in c[a.range].indices }))
    all.append(Operation({ c, a in c[a.range][a.index] }, { c, a in c[a.range][a.index] }))
    all.append(Operation({ c, a in c[a.range][a.range.dropFirst()] }, { c, a in c[a.range][a.range.dropFirst()] }))
    all.append(Operation({ c, a in c[a.range] = c.suffix(1) }, { c, a in c[a.range] = c.suffix(1) }))
    all.append(Operation({ c, a in c[a.range].append(a.element) }, { c, a in c[a.range].append(a.element) }))
    all.append(Operation({ c, a in c[a.range].removeFirst() }, { c, a in c[a.range].removeFirst() }))
    all.append(Operation({ c, a in c[a.range].reverse() }, { c, a in c[a.range].reverse() }))
    all.append(Operation({ c, a in c[a.range][a.index] = a.element }, { c, a in c[a.range][a.index] = a.element }))
    all.append(Operation({ c, a in c[a.range] == c.prefix(2) }, { c, a in c[a.range] == c.prefix(2) }))
    all.append(
      Operation({ c, a in c[a.range].filter { $0 < a.element } }, { c, a in c[a.range].filter { $0 < a.element } }))
    all.append(Operation({ c, a in c.prefix(a.index) }, { c, a in c.prefix(a.index) }))
    all.append(Operation({ c, a in c = c.suffix(a.index) }, { c, a in c = c.suffix(a.index) }))
    all.append(Operation({ c, a in c = c.dropLast(a.index) }, { c, a in c = c.dropLast(a.index) }))
    all.append(Operation({ c, a in c = c.prefix { $0 < a.element } }, { c, a in c = c.prefix { $0 < a.element } }))
    all.append(Operation({ c, a in c.suffix(a.index).startIndex }, { c, a in c.suffix(a.index).startIndex }))
    all.append(Operation({ c, _ in (c.dropLast() + c).indices }, { c, _ in (c.dropLast() + c).indices }))
    all.append(Operation({ c, _ in Array(c.dropFirst() + c + c) }, { c, _ in FlatArray(c.dropFirst() + c + c) }))
    all.append(Operation({ c, _ in (c.suffix(2) + c).map { $0 } }, { c, _ in (c.suffix(2) + c).map { $0 } }))
    all.append(Operation({ c, a in c.dropFirst(a.index).startIndex }, { c, a in c.dropFirst(a.index).startIndex }))
    all.append(Operation({ c, a in c.swapAt(a.index, 0) }, { c, a in c.swapAt(a.index, 0) }))
    all.append(Operation({ c, _ in c.sort() }, { c, _ in c.sort() }))
    all.append(Operation({ c, _ in c.sort(by: >) }, { c, _ in c.sort(by: >) }))
    all.append(Operation({ c, _ in c.reverse() }, { c, _ in c.reverse() }))
    all.append(Operation({ c, _ in c = c.sorted() }, { c, _ in c = c.sorted() }))
    all.append(Operation({ c, _ in c = c.reversed() }, { c, _ in c = c.reversed() }))
    all.append(Operation({ c, a in c.partition { $0 < a.element } }, { c, a in c.partition { $0 < a.element } }))
    all.append(Operation({ c, a in c = c.filter { $0 != a.element } }, { c, a in c = c.filter { $0 != a.element } }))
    all.append(Operation({ c, _ in c.map { [$0] } }, { c, _ in c.map { [$0] } }))
    all.append(
      Operation(
        { c, a in c.compactMap { $0 < a.element ? $0 : nil } }, { c, a in c.compactMap { $0 < a.element ? $0 : nil } }))
    all.append(Operation({ c, a in c.flatMap { [$0, a.element] } }, { c, a in c.flatMap { [$0, a.element] } }))
    all.append(Operation({ c, a in zip(c, a.others).map { $0 < $1 } }, { c, a in zip(c, a.others).map { $0 < $1 } }))
    all.append(
      Operation(
        { c, a in c.enumerated().filter { $0.offset < a.index }.map(\.element) },
        { c, a in c.enumerated().filter { $0.offset < a.index }.map(\.element) }))
    all.append(
      Operation(
        { c, a in c = Array(repeating: a.element, count: a.index) },
        { c, a in c = FlatArray(repeating: a.element, count: a.index) }))
    all.append(
      Operation(
        { c, a in c = Array(a.others.lazy.filter { $0 < a.element }) },
        { c, a in c = FlatArray(a.others.lazy.filter { $0 < a.element }) }))
    all.append(Operation({ c, a in c = [a.element, a.element] }, { c, a in c = [a.element, a.element] }))
    all.append(Operation({ c, a in c == Array(a.others) }, { c, a in c == FlatArray(a.others) }))
    all.append(
      Operation({ c, _ in c == Array(c.reversed().reversed()) }, { c, _ in c == FlatArray(c.reversed().reversed()) }))
    all.append(
      Operation(
        { c, a in Swift.Set([c, Array(c[...]), Array(a.others)]).count },
        { c, a in Swift.Set([c, FlatArray(c[...]), FlatArray(a.others)]).count }))
    all.append(
      Operation({ c, a in c.firstIndex(of: a.element) as Any }, { c, a in c.firstIndex(of: a.element) as Any }))
    all.append(
      Operation(
        { c, _ in (c.first, c.last, c.min(), c.count, c.isEmpty) },
        { c, _ in (c.first, c.last, c.min(), c.count, c.isEmpty) }))
    all.append(
      Operation(
        { c, a in c.split(separator: a.element).map(\.count) }, { c, a in c.split(separator: a.element).map(\.count) }))
    all.append(
      Operation(
        { c, a in Array(c.prefix(4)).subsets(ofSize: a.index...) },
        { c, a in FlatArray(c.prefix(4)).subsets(ofSize: a.index...) }))
    all.append(Operation({ c, _ in String(reflecting: c) }, { c, _ in String(reflecting: c) }))
    return all
  }

  private func check<Element: Sample>(_: Element.Type) {
    let traps = compare(operations() as [Operation<Element, _, _>], from: ([], [])) {
      ($0.map(bytes(of:)), $1.map(bytes(of:)))
    }
    #expect(traps > 0)
  }

  /// Swift gives some of these sums the indices of a slice, and others those of an array.
  @Test func theIndicesOfASumAreRefusedUnlessTheyStartAtZero() {
    QuietTraps.enable()
    let all: FlatArray = [1, 2, 3, 4]
    #expect(unlessFailing { (all.prefix(2) + all)[2] } == 1)
    #expect(unlessFailing { (all.suffix(2) + all)[2] } == nil)
    #expect(unlessFailing { (all.dropFirst().dropLast() + all).startIndex } == nil)
    #expect(unlessFailing { (Array(all).suffix(2) + all)[2] } == nil)
    let afterRemoval = unlessFailing {
      var sum = all.prefix(2) + all
      sum.removeFirst()
      return sum[1]
    }
    #expect(afterRemoval == nil)
  }

  @Test func integers() { check(Int.self) }
  @Test func singleBytes() { check(UInt8.self) }
  @Test func strings() { check(String.self) }
  @Test func floatingPointNumbers() { check(Double.self) }
}
