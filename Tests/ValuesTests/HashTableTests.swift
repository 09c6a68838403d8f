import Testing

@testable import DistCheckLanguage

/// Compares what `HashTable` reads from the storage of a table with what iteration shows.
@Suite struct HashTableTests {
  /// Keys with the same group have the same hash.
  private struct Key: Hashable {
    var group: Int
    var name: String

    func hash(into hasher: inout Hasher) { hasher.combine(group) }
  }

  private func read<Table>(_ table: Table) throws -> HashTable {
    try #require(withExtendedLifetime(table) { HashTable(HashTable.storage(of: table)) })
  }

  @Test(arguments: 2...10, [1, 3, 10]) func positionsFollowTheIterationOrder(count: Int, groups: Int) throws {
    let keys = (0..<count).map { Key(group: $0 % groups, name: "key \($0)") }
    let set = Set(keys)
    let dictionary = Dictionary(uniqueKeysWithValues: keys.reversed().map { ($0, $0.name) })

    for (table, order) in [(try read(set), Array(set)), (try read(dictionary), Array(dictionary.keys))] {
      let hashes = order.map(\.hashValue)
      #expect(table.count == count && table.first == hashes[0])

      let small = count <= 8 ? hashes : []
      let rows = small.map { 8 * small.sorted().firstIndex(of: $0)! }
      let wanted = rows.flatMap { row in (0..<(groups < count ? 1 : count)).map { row + $0 } }
      #expect(bits(table.positions) == Set(rows.indices.map { rows[$0] + $0 }))
      #expect(bits(table.allPositions) == Set(wanted))
      #expect(table.hasOneHash == (Set(small).count == 1))
    }
    #expect(try read(set).content == read(dictionary).content)
  }

  @Test func theContentTellsElementsAndTypesApart() throws {
    let tables = [
      try read(Set([1, 2])), try read(Set([1, 3])), try read(Set([1, 2, 3])), try read(Set<UInt>([1, 2])),
    ]
    #expect(Set(tables.map(\.content)).count == tables.count)
  }

  private func bits(_ word: UInt64) -> Set<Int> { Set((0..<64).filter { word >> UInt64($0) & 1 == 1 }) }
}
