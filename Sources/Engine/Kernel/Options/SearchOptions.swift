/// How a search is done: what it costs, not what it finds; unless it is lossy.
public struct SearchOptions: Equatable, Sendable {
  /// In which order states are explored.
  public enum Strategy: String, CaseIterable, Sendable {
    /// Level by level, by all threads: counterexamples are shortest.
    case breadthFirst = "breadth-first"
    /// Along one path as far as it goes, or to the bound on the depth: counterexamples are found early, and are long.
    case depthFirst = "depth-first"
    /// Depth-first under a bound of 1, 2, 3 and so on: counterexamples are shortest, and all is done over and over.
    case iterativeDeepening = "iterative-deepening"
  }

  /// How states are kept.
  public enum Storage: String, CaseIterable, Sendable {
    /// `compact` for states of up to 56 bits, `full` for those of 57 to 64, and for larger ones `compact` as long as it takes
    /// less memory, then `full`.
    case automatic = "auto"
    /// Every state as it is packed.
    case full
    /// Four or eight bytes a state, beside a table of what states have in common.
    case compact

    /// A state of at most this many bits is its own key in compact storage.
    package static let compactKeyBits: Int = 56
  }

  /// How states are kept so that some may be taken for others, and omitted.
  public enum Lossy: Equatable, Sendable {
    /// A signature of so many bits for each state, 8 to 32.
    case hashCompaction(bits: Int)
    /// Three bits for each state in an array of so many bytes; nil for 256 MB, or a quarter of the memory
    /// for states if that is less: all of it is in use soon.
    case bitstate(bytes: Int?)
  }

  public var strategy = Strategy.breadthFirst
  /// Threads; nil for one for each processor that this process may use. Depth-first there is one.
  public var threads: Int?
  /// Depth-first there is no choice.
  public var storage = Storage.automatic
  /// `storage` has no meaning then.
  public var lossy: Lossy?
  /// Chooses among the hash functions of a lossy search: another seed omits other states.
  public var hashSeed: UInt64 = 0

  /// The capacities of the parts of the store. Only tests change them.
  public var thresholds = StorageThresholds()

  /// The folder for what does not fit in memory; nil to stop when that is full.
  public var spillFolder: String?
  /// Where and how often the search is checkpointed; nil for never.
  public var checkpoint: CheckpointOptions?

  public init(
    strategy: Strategy = .breadthFirst, threads: Int? = nil, storage: Storage = .automatic, lossy: Lossy? = nil,
    spillFolder: String? = nil,
    checkpoint: CheckpointOptions? = nil
  ) {
    self.strategy = strategy
    self.threads = threads
    self.storage = storage
    self.lossy = lossy
    self.spillFolder = spillFolder
    self.checkpoint = checkpoint
  }

  /// Whether everything is evaluated twice and every state's bytes are checked.
  public var checksItself = false
  /// Whether all steps are added up, so that they can be compared with those of another version of the specification. The
  /// self-check does that as well.
  public var sumsSteps = false

  /// Whether to check temporal properties; if not, they stay inconclusive.
  public var checksLiveness = true
  /// Whether to look at temporal properties on the way, too, and to end the search with the first that is violated. If not,
  /// they are looked at once all is explored.
  public var looksAtLivenessOnTheWay = true

  /// Whether to find out for every temporal property that holds which fairness it needs, whatever that costs; where it costs
  /// little it is done anyhow.
  public var explains = false

  /// Whether the easiest to read of all shortest counterexamples is wanted, see `Simplicity`. It takes about as long again to
  /// find that. Only breadth-first, and neither lossy nor reduced.
  public var minimizes = false
  /// How many states of a level are compared for that; where there are more, the choice is not exact.
  package var comparedStates = 20_000

  /// Whether the search may drop late requests that change nothing. That changes its counts, so only the command asks for it.
  package var dropsLateRequests: Bool = false
  package var sieve: ShortcutUse = .auto
  /// The file that has a `Sieve` for the system, or will have one once another process has made it.
  package var sieveFile: String?
  /// Whether only violations of temporal properties matter, and nothing is said of the properties that hold.
  package var seeksLassosOnly = false

  package var searchThresholds = SearchThresholds()
  package var tables = TableThresholds()
}
