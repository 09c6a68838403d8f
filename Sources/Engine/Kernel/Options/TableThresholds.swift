/// Controls when a search uses the transition cache, and how much the cache holds. No result depends on these numbers.
/// Tests make them small.
package struct TableThresholds: Equatable, Sendable {
  package var use: ShortcutUse = .auto
  /// The minimum numbers of stored states and of states in a level before `auto` tries the cache.
  package var leastStates = 2048
  package var leastLevel = 192
  /// The time that the cache may always lose before it is abandoned, and the fraction of a search's time that it may
  /// lose.
  package var grace = Duration.milliseconds(30)
  package var mostLoss = 0.05
  /// The cache is cleared when it has more rows than this.
  package var mostRows = Int.max
  /// The maximum number of values in one part.
  package var mostValues = 1 << 24
  /// The maximum numbers of bits in a numbered state and in a projection's key.
  package var numberBits = 126
  package var projectionBits = 44
  /// A numbered state with more bits than this is stored as two nodes. The limit can be at most 55.
  package var directBits = 55
  /// At least one explored state in every `comparisonInterval` is compared with the compiled code.
  package var comparisonInterval = 4096
  /// Every n-th action is left to the compiled code from the start.
  package var directInterval: Int = .max
  /// Whether all rows are checked whenever the cache is maintained.
  package var checksInvariants: Bool = false
  /// Whether the system's closures call `ce_touch` themselves, and so need no instrumented copies. In-process tests can
  /// only trace closures in this way.
  package var isTracedByHand: Bool = false

  package init() {}

  /// Creates thresholds under which the cache is always used and always checked. With few rows, even a small search
  /// reaches every boundary case.
  package init(rows: Int) {
    use = .always
    mostRows = rows
    directBits = min(rows, directBits)
    comparisonInterval = 1
    checksInvariants = true
  }
}
