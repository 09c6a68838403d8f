import DistCheckFlat
import DistCheckLanguage
import TestSupport
import Testing

/// Compares every operation with the standard library's, including its traps.
@Suite(.timed) struct FlatDictionaryTests {
  private func operations<Element: Sample>() -> [Operation<Element, [Element: Int], FlatDictionary<Element, Int>>] {
    var all: [Operation<Element, [Element: Int], FlatDictionary<Element, Int>>] = []
    all.append(Operation({ c, a in c[a.element] = a.index }, { c, a in c[a.element] = a.index }))
    all.append(
      Operation(
        { c, a in a.others.map { c.updateValue(a.index, forKey: $0) } },
        { c, a in a.others.map { c.updateValue(a.index, forKey: $0) } }))
    all.append(Operation({ c, a in c[a.element] = nil }, { c, a in c[a.element] = nil }))
    all.append(Operation({ c, a in c[a.element] as Any }, { c, a in c[a.element] as Any }))
    all.append(Operation({ c, a in c[a.element]! += 1 }, { c, a in c[a.element]! += 1 }))
    all.append(Operation({ c, a in c[a.element, default: 7] += 1 }, { c, a in c[a.element, default: 7] += 1 }))
    all.append(
      Operation({ c, a in a.others.map { c[$0, default: 0] } }, { c, a in a.others.map { c[$0, default: 0] } }))
    all.append(
      Operation(
        { c, a in c.updateValue(a.index, forKey: a.element) as Any },
        { c, a in c.updateValue(a.index, forKey: a.element) as Any }))
    all.append(
      Operation(
        { c, a in c.removeValue(forKey: a.element) as Any }, { c, a in c.removeValue(forKey: a.element) as Any }))
    all.append(
      Operation(
        { c, a in c.index(forKey: a.element).map { c.remove(at: $0) } as Any },
        { c, a in c.index(forKey: a.element).map { c.remove(at: $0) } as Any }))
    all.append(Operation({ c, _ in c[c.endIndex] }, { c, _ in c[c.endIndex] }))
    all.append(Operation({ c, _ in inOrder(c.indices.map { c[$0] }) }, { c, _ in inOrder(c.indices.map { c[$0] }) }))
    all.append(
      Operation(
        { c, _ in c.count > 1 ? () as Any : c.popFirst() as Any },
        { c, _ in c.count > 1 ? () as Any : c.popFirst() as Any }))
    all.append(Operation({ c, a in a.index == 0 ? c.removeAll() : () }, { c, a in a.index == 0 ? c.removeAll() : () }))
    all.append(
      Operation(
        { c, a in c.merge(a.others.map { ($0, a.index) }) { $0 - $1 } },
        { c, a in c.merge(a.others.map { ($0, a.index) }) { $0 - $1 } }))
    all.append(
      Operation(
        { c, a in c = c.merging([a.element: a.index], uniquingKeysWith: max) },
        { c, a in c = c.merging([a.element: a.index], uniquingKeysWith: max) }))
    all.append(
      Operation(
        { c, a in c = c.filter { $0.key < a.element || $0.value == 0 } },
        { c, a in c = c.filter { $0.key < a.element || $0.value == 0 } }))
    all.append(Operation({ c, _ in c = c.mapValues { $0 % 5 } }, { c, _ in c = c.mapValues { $0 % 5 } }))
    all.append(
      Operation(
        { c, a in c = c.compactMapValues { $0 == a.index ? nil : $0 } },
        { c, a in c = c.compactMapValues { $0 == a.index ? nil : $0 } }))
    all.append(Operation({ c, _ in inOrder(c.keys) }, { c, _ in inOrder(c.keys) }))
    all.append(Operation({ c, _ in inOrder(c.values) }, { c, _ in inOrder(c.values) }))
    all.append(Operation({ c, a in c.keys.contains(a.element) }, { c, a in c.keys.contains(a.element) }))
    all.append(
      Operation({ c, _ in c.keys == c.mapValues { -$0 }.keys }, { c, _ in c.keys == c.mapValues { -$0 }.keys }))
    all.append(Operation({ c, _ in c.values.max() as Any }, { c, _ in c.values.max() as Any }))
    all.append(
      Operation(
        { c, _ in c.sorted { $0.key < $1.key }.map(\.value) }, { c, _ in c.sorted { $0.key < $1.key }.map(\.value) }))
    all.append(
      Operation(
        { c, a in c = Dictionary(uniqueKeysWithValues: zip(a.others.prefix(3), 0...)) },
        { c, a in c = FlatDictionary(uniqueKeysWithValues: zip(a.others.prefix(3), 0...)) }))
    all.append(
      Operation(
        { c, a in c = Dictionary(zip(a.others, 0...), uniquingKeysWith: +) },
        { c, a in c = FlatDictionary(zip(a.others, 0...), uniquingKeysWith: +) }))
    all.append(
      Operation(
        { c, a in c = Dictionary(grouping: a.others) { $0 }.mapValues(\.count) },
        { c, a in c = FlatDictionary(grouping: a.others) { $0 }.mapValues(\.count) }))
    all.append(
      Operation(
        { c, a in c = Dictionary(keys: a.others, repeating: 1) },
        { c, a in c = FlatDictionary(keys: a.others, repeating: 1) }))
    all.append(
      Operation(
        { c, a in c = [a.element: 1, a.others.first ?? a.element: 2] },
        { c, a in c = [a.element: 1, a.others.first ?? a.element: 2] }))
    all.append(
      Operation(
        { c, _ in c == Dictionary(keys: c.keys.sorted()) { c[$0]! } },
        { c, _ in c == FlatDictionary(keys: c.keys.sorted()) { c[$0]! } }))
    all.append(
      Operation(
        { c, a in c == c.mapValues { $0 == a.index ? 0 : $0 } }, { c, a in c == c.mapValues { $0 == a.index ? 0 : $0 } }
      ))
    all.append(
      Operation(
        { c, _ in Swift.Set([c, Dictionary(keys: c.keys.sorted()) { c[$0]! }, [:]]).count },
        { c, _ in Swift.Set([c, FlatDictionary(keys: c.keys.sorted()) { c[$0]! }, [:]]).count }))
    all.append(Operation({ c, _ in (c.count, c.isEmpty) }, { c, _ in (c.count, c.isEmpty) }))
    all.append(Operation({ c, a in c.filter { $0.key == a.element } }, { c, a in c.filter { $0.key == a.element } }))
    return all
  }

  private func check<Element: Sample>(_: Element.Type) {
    let traps = compare(operations() as [Operation<Element, _, _>], from: ([:], [:])) { (inOrder($0), inOrder($1)) }
    #expect(traps > 0)
  }

  @Test func integers() { check(Int.self) }
  @Test func singleBytes() { check(UInt8.self) }
  @Test func strings() { check(String.self) }
  @Test func floatingPointNumbers() { check(Double.self) }
}
