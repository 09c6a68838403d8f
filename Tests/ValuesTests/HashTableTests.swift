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

  private let collisions = HashTable.Collisions()

  private func read<Table>(_ table: Table) throws -> HashTable {
    try #require(withExtendedLifetime(table) { HashTable(HashTable.storage(of: table), collisions) })
  }

  @Test(arguments: 2...10, [1, 3, 10]) func positionsFollowTheIterationOrder(count: Int, groups: Int) throws {
    let keys = (0..<count).map { Key(group: $0 % groups, name: "key \($0)") }
    let set = Set(keys)
    let dictionary = Dictionary(uniqueKeysWithValues: keys.reversed().map { ($0, $0.name) })
    var rowsOfKeys: [Key: Int] = [:]

    for (table, order) in [(try read(set), Array(set)), (try read(dictionary), Array(dictionary.keys))] {
      #expect(table.count == count && !table.hasOneHash)
      guard count <= 8 else {
        #expect(table.first == order[0].hashValue && table.positions == 0 && table.allPositions == 0)
        continue
      }

      // Each key has a row of its own, which is the same in both tables, and in it the bit of its position.
      let positions = bits(table.positions)
      #expect(positions.map { $0 / 8 }.sorted() == Array(0..<count))
      for bit in positions {
        #expect(rowsOfKeys.updateValue(bit / 8, forKey: order[bit % 8]).map { $0 == bit / 8 } != false)
      }
      #expect(bits(table.allPositions) == Set((0..<64).filter { $0 / 8 < count && $0 % 8 < count }))
    }
    #expect(rowsOfKeys.count == (count <= 8 ? count : 0))
    #expect(try read(set).content == read(dictionary).content)
  }

  @Test func elementsThatDifferFromThemselvesOnlyHaveToComeFirst() throws {
    let table = try read(Set([Double.nan, .nan]))
    #expect(table.hasOneHash && table.allPositions == 1)
  }

  @Test func theContentTellsElementsAndTypesApart() throws {
    let tables = [
      try read(Set([1, 2])), try read(Set([1, 3])), try read(Set([1, 2, 3])), try read(Set<UInt>([1, 2])),
    ]
    #expect(Set(tables.map(\.content)).count == tables.count)
  }

  private func bits(_ word: UInt64) -> Set<Int> { Set((0..<64).filter { word >> UInt64($0) & 1 == 1 }) }
}
