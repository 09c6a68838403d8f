import DistCheckFlat
import DistCheckKernel
import DistCheckLanguage
import TestSupport
import Testing

/// Compares every operation with the standard library's, including its traps.
@Suite(.timed) struct FlatSetTests {
  private func operations<Element: Sample>() -> [Operation<Element, Set<Element>, FlatSet<Element>>] {
    var all: [Operation<Element, Set<Element>, FlatSet<Element>>] = []
    all.append(Operation({ c, a in c.insert(a.element) }, { c, a in c.insert(a.element) }))
    all.append(Operation({ c, a in c.update(with: a.element) as Any }, { c, a in c.update(with: a.element) as Any }))
    all.append(Operation({ c, a in c.remove(a.element) as Any }, { c, a in c.remove(a.element) as Any }))
    all.append(Operation({ c, a in c.contains(a.element) }, { c, a in c.contains(a.element) }))
    all.append(Operation({ c, a in a.others.count(where: c.contains) }, { c, a in a.others.count(where: c.contains) }))
    all.append(
      Operation(
        { c, a in c.indices.first { c[$0] == a.element }.map { c.remove(at: $0) } as Any },
        { c, a in c.indices.first { c[$0] == a.element }.map { c.remove(at: $0) } as Any }))
    all.append(
      Operation(
        { c, a in (c.firstIndex(of: a.element) == nil, c.firstIndex { $0 < a.element } == nil) },
        { c, a in (c.firstIndex(of: a.element) == nil, c.firstIndex { $0 < a.element } == nil) }))
    all.append(Operation({ c, _ in c[c.endIndex] }, { c, _ in c[c.endIndex] }))
    all.append(Operation({ c, _ in c.indices.count }, { c, _ in c.indices.count }))
    all.append(Operation({ c, _ in inOrder(c.indices.map { c[$0] }) }, { c, _ in inOrder(c.indices.map { c[$0] }) }))
    all.append(
      Operation(
        { c, _ in c.count > 1 ? () as Any : c.removeFirst() }, { c, _ in c.count > 1 ? () as Any : c.removeFirst() }))
    all.append(
      Operation(
        { c, _ in c.count > 1 ? () as Any : c.popFirst() as Any },
        { c, _ in c.count > 1 ? () as Any : c.popFirst() as Any }))
    all.append(Operation({ c, a in a.index == 0 ? c.removeAll() : () }, { c, a in a.index == 0 ? c.removeAll() : () }))
    all.append(Operation({ c, a in c.formUnion(a.others) }, { c, a in c.formUnion(a.others) }))
    all.append(Operation({ c, a in c = c.union(Set(a.others)) }, { c, a in c = c.union(FlatSet(a.others)) }))
    all.append(
      Operation(
        { c, a in c.formIntersection(c.filter { $0 != a.element }) },
        { c, a in c.formIntersection(c.filter { $0 != a.element }) }))
    all.append(Operation({ c, a in c.intersection(a.others).count }, { c, a in c.intersection(a.others).count }))
    all.append(Operation({ c, a in c.subtract([a.element]) }, { c, a in c.subtract([a.element]) }))
    all.append(
      Operation({ c, a in c = c.subtracting(Set(a.others)) }, { c, a in c = c.subtracting(FlatSet(a.others)) }))
    all.append(
      Operation(
        { c, a in c.formSymmetricDifference(Set(a.others)) }, { c, a in c.formSymmetricDifference(FlatSet(a.others)) }))
    all.append(
      Operation({ c, a in c.symmetricDifference(a.others).count }, { c, a in c.symmetricDifference(a.others).count }))
    all.append(
      Operation(
        { c, a in (c.isSubset(of: a.others), c.isSuperset(of: a.others), c.isDisjoint(with: a.others)) },
        { c, a in (c.isSubset(of: a.others), c.isSuperset(of: a.others), c.isDisjoint(with: a.others)) }))
    all.append(
      Operation(
        { c, a in (c.isStrictSubset(of: c.union([a.element])), c.isStrictSuperset(of: c.subtracting([a.element]))) },
        { c, a in (c.isStrictSubset(of: c.union([a.element])), c.isStrictSuperset(of: c.subtracting([a.element]))) }))
    all.append(Operation({ c, a in c = c.filter { $0 < a.element } }, { c, a in c = c.filter { $0 < a.element } }))
    all.append(Operation({ c, _ in inOrder(c.map { [$0] }) }, { c, _ in inOrder(c.map { [$0] }) }))
    all.append(Operation({ c, _ in c.sorted() }, { c, _ in c.sorted() }))
    all.append(Operation({ c, a in c = Set(a.others) }, { c, a in c = FlatSet(a.others) }))
    all.append(Operation({ c, a in c = [a.element, a.element] }, { c, a in c = [a.element, a.element] }))
    all.append(Operation({ c, a in c == Set(a.others) }, { c, a in c == FlatSet(a.others) }))
    all.append(Operation({ c, _ in c == Set(c.sorted(by: >)) }, { c, _ in c == FlatSet(c.sorted(by: >)) }))
    all.append(
      Operation(
        { c, a in Swift.Set([c, Set(c.sorted()), Set(a.others)]).count },
        { c, a in Swift.Set([c, FlatSet(c.sorted()), FlatSet(a.others)]).count }))
    all.append(Operation({ c, _ in (c.min(), c.count, c.isEmpty) }, { c, _ in (c.min(), c.count, c.isEmpty) }))
    all.append(
      Operation(
        { c, a in inOrder(Set(c.sorted().prefix(a.index % 12 + 1)).subsets(ofSize: 2).map { $0.sorted() }) },
        { c, a in inOrder(FlatSet(c.sorted().prefix(a.index % 12 + 1)).subsets(ofSize: 2).map { $0.sorted() }) }))
    all.append(
      Operation(
        { c, _ in Set(c.sorted().prefix(4)).subsets().count }, { c, _ in FlatSet(c.sorted().prefix(4)).subsets().count }
      ))
    all.append(
      Operation({ _, a in String(reflecting: Set([a.element])) }, { _, a in String(reflecting: FlatSet([a.element])) }))
    return all
  }

  private func check<Element: Sample>(_: Element.Type) {
    let traps = compare(operations() as [Operation<Element, _, _>], from: ([], [])) { (inOrder($0), inOrder($1)) }
    #expect(traps > 0)
  }

  @Test func integers() { check(Int.self) }
  @Test func singleBytes() { check(UInt8.self) }
  @Test func strings() { check(String.self) }
  @Test func floatingPointNumbers() { check(Double.self) }

  @Test(arguments: [1, 1_000]) func aStaleIndexTrapsEvenIfTheElementsAreTheSameAgain(element: Int) {
    QuietTraps.enable()
    for byPredicate in [false, true] {
      let found = unlessFailing {
        var set: FlatSet = [element, 2]
        let index = byPredicate ? set.firstIndex { $0 == element } : set.firstIndex(of: element)
        set.insert(5)
        set.remove(5)
        return index.map { set[$0] } ?? 0
      }
      #expect(found == nil)
    }
  }
}
