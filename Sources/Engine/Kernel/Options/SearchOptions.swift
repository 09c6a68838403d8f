/// Options that control how a search runs. They affect its cost but not its findings, unless the search is lossy.
@usableFromInline
package struct SearchOptions: Equatable, Sendable {
  /// The order in which states are explored.
  @usableFromInline
  package enum Strategy: String, CaseIterable, Sendable {
    /// Explores level by level, using all threads. Counterexamples are as short as possible.
    case breadthFirst = "breadth-first"
    /// Follows each path to its end or to the depth limit. Counterexamples are found early, but are long.
    case depthFirst = "depth-first"
    /// Repeats a depth-first search with a depth limit of 1, 2, 3 and so on. Counterexamples are as short as possible,
    /// but much work is repeated.
    case iterativeDeepening = "iterative-deepening"
  }

  /// How visited states are stored.
  @usableFromInline
  package enum Storage: String, CaseIterable, Sendable {
    /// Uses `compact` for states of up to 56 bits, and `full` for states of 57 to 64 bits. Larger states use `compact`
    /// for as long as that takes less memory, and `full` after that.
    case automatic = "auto"
    /// Stores every state in its packed form.
    case full
    /// Stores four or eight bytes per state, plus a table of the parts that states share.
    case compact

    /// The largest state size, in bits, that compact storage can use directly as a hash table key.
    package static let compactKeyBits: Int = 56
  }

  /// Lossy ways to store states. They can mistake a new state for a visited one, and so miss states.
  @usableFromInline
  package enum Lossy: Equatable, Sendable {
    /// Stores a hash of each state. `bits` is the length of the hash, from 8 to 32.
    case hashCompaction(bits: Int)
    /// Sets three bits for each state in an array of the given size. If `bytes` is nil, the size is 256 MB, or a
    /// quarter of the memory limit for states if that is less. The search soon touches all of the array's memory.
    case bitstate(bytes: Int?)
  }

  @usableFromInline package var strategy = Strategy.breadthFirst
  /// The number of threads, or nil for one per processor that this process may use. A depth-first search always uses
  /// one thread.
  @usableFromInline package var threads: Int?
  /// How visited states are stored. A depth-first search ignores this option.
  @usableFromInline package var storage = Storage.automatic
  /// The lossy way to store states, or nil for an exact search. If this is set, `storage` is ignored.
  @usableFromInline package var lossy: Lossy?
  /// The seed of the hash functions in a lossy search. A different seed misses different states.
  package var hashSeed: UInt64 = 0

  /// The capacities of the parts of the store. Only tests change them.
  @usableFromInline package var thresholds = StorageThresholds()

  /// The folder for states that do not fit in memory. If this is nil, the search stops when memory is full.
  @usableFromInline package var spillFolder: String?
  /// Where and how often to write checkpoints, or nil to write none.
  @usableFromInline package var checkpoint: CheckpointOptions?

  @usableFromInline
  package init(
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

  /// Whether to run the self-check, which evaluates everything twice and checks the bytes of every state.
  package var checksItself = false
  /// Whether to compute checksums of all steps, for comparison with another version of the specification. The
  /// self-check always computes them.
  package var sumsSteps = false

  /// Whether to check temporal properties; if not, they stay inconclusive.
  @usableFromInline package var checksLiveness = true
  /// Whether to check temporal properties periodically during the search, and stop at the first violation. If false,
  /// they are checked only after all states have been explored.
  package var looksAtLivenessOnTheWay = true

  /// Whether to work out, regardless of the cost, which fairness assumptions are needed for each temporal property to
  /// hold. This is always done when it is cheap.
  package var explains = false

  /// Whether to find the most readable of all shortest counterexamples (see `Simplicity`). This takes about as long as
  /// the search itself. It needs a breadth-first search that is neither lossy nor reduced.
  package var minimizes = false
  /// The maximum number of states per level that minimisation compares. If a level has more, the choice may not be the
  /// best.
  package var comparedStates = 20_000

  /// Whether to treat the networks as sets that only grow, so that any number of messages can be in flight.
  package var anyMessages: Bool = false

  /// Whether the search may drop late requests that change nothing. Dropping them changes the state counts, so it is
  /// off unless the command turns it on.
  package var dropsLateRequests: Bool = false
  /// Whether to merge steps that other processes cannot observe into the preceding step, in programs with calls.
  package var mergesCalls: Bool = false
  /// Whether the search of a program with calls skips the states that an earlier state covers; see `Covering`.
  package var coversStates: Bool = false
  /// Whether to look only for violations of temporal properties. A property that is not violated then gets no verdict.
  package var seeksLassosOnly = false
  /// Whether the program was optimised without the tools that make its instrumented copy.
  package var lacksLLVMTools: Bool = false

  package var searchThresholds = SearchThresholds()
  package var tables = TableThresholds()
  package var networkSets: NetworkSetOptions = NetworkSetOptions()
}
