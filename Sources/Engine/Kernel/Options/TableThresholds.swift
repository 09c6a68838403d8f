/// When a search uses tables of transitions, and how much they hold. No result depends on these numbers. Tests make them small.
package struct TableThresholds: Equatable, Sendable {
  package var use: ShortcutUse = .auto
  /// Stored states, and states of a level, from which on `auto` tries tables.
  package var leastStates = 2048
  package var leastLevel = 192
  /// The time that tables may lose in any case before they are given up, and their share of a search's time.
  package var grace = Duration.milliseconds(30)
  package var mostLoss = 0.05
  /// The tables are cleared when they have more rows.
  package var mostRows = Int.max
  /// Values of one part.
  package var mostValues = 1 << 24
  /// Bits of a numbered state, and of the key of a projection.
  package var numberBits = 126
  package var projectionBits = 44
  /// A numbered state with more bits is stored as two nodes. At most 55.
  package var directBits = 55
  /// At least one of so many explored states is compared with the compiled code.
  package var comparisonInterval = 4096
  /// Every n-th action is left to the compiled code from the start.
  package var directInterval: Int = .max
  /// Whether all rows are checked whenever the tables are maintained.
  package var checksInvariants: Bool = false
  /// Whether the closures of the system call `ce_touch` themselves, and so need no twins. Tests in one process have no others.
  package var isTracedByHand: Bool = false

  package init() {}

  /// Tables that are always used and always checked. With few rows, every boundary is in reach of a small search.
  package init(rows: Int) {
    use = .always
    mostRows = rows
    directBits = min(rows, directBits)
    comparisonInterval = 1
    checksInvariants = true
  }
}
