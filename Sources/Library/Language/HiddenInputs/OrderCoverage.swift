import DistCheckRuntime

/// Decides when an evaluation has been repeated with enough iteration orders.
///
/// That is the case once each element of every small table has been in each position, which also puts each pair of
/// elements in both orders, and once every two equal tables have had different first elements. Only tables that occur
/// in all rounds count. The others are the partial results of loops over a table.
struct OrderCoverage {
  private struct Progress {
    let table: HashTable
    /// The bits of `HashTable.positions` that have not yet occurred.
    var waiting: UInt64
    /// A hash of the table's first elements in all rounds.
    var history: UInt64 = 0
  }

  /// A key is a hash of a table's content, and of the number of equal tables that were created earlier in the round,
  /// not counting copies.
  private var progress: [UInt64: Progress] = [:]
  private var roundCount: Int = 0

  /// Adds the tables of a round, in the order of their creation.
  mutating func add(_ tables: [HashTable]) {
    var seen = Set<UInt64>(minimumCapacity: tables.count)
    var counts = [UInt64: Int](minimumCapacity: tables.count)
    var updated = [UInt64: Progress](minimumCapacity: tables.count)

    for table in tables {
      guard seen.insert(mix(table.content, table.seed.word)).inserted else { continue }
      let occurrence: Int = counts[table.content] ?? 0
      counts[table.content] = occurrence + 1

      let key = mix(table.content, occurrence.word)
      guard var own = roundCount == 0 ? Progress(table: table, waiting: table.allPositions) : progress[key] else {
        continue
      }
      own.waiting &= ~table.positions
      own.history = mix(own.history &+ 1, table.first.word)
      updated[key] = own
    }

    progress = updated
    roundCount += 1
  }

  var uncoveredTable: HashTable? {
    // Every table gets at least one round for each element, up to `smallCount`. A large table has no positions to wait
    // for, and a small one has too few if some of its elements cannot be told apart.
    let unfinished = progress.values.first {
      $0.waiting != 0 || roundCount < min($0.table.count, HashTable.smallCount)
    }
    if let unfinished { return unfinished.table }

    var histories: Set<UInt64> = []
    return progress.values.first {
      !$0.table.hasOneHash && !histories.insert(mix($0.table.content, $0.history)).inserted
    }?.table
  }
}
