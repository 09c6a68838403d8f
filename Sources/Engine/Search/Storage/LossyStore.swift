import DistCheckKernel
import DistCheckRuntime

/// A store that can mistake one state for another. It cannot restore states or their depths, so a log records how each
/// state was reached.
protocol LossyStore: StateStore where Probe: LossyProbe {
  var records: LossRecords { get }
  var loss: Loss { get }
}

extension LossyStore {
  static var isLossy: Bool { true }

  var log: TransitionLog { records.log }
  var frontierEntryWords: Int { records.width + 1 }
  var memoWidth: Int { LossyEntries.memoWidth }
  var keepsFrontiers: Bool { false }
}

/// The bookkeeping of a lossy store: how each state was reached, and each worker's expected omissions.
struct LossRecords {
  let width: Int
  let log: TransitionLog
  private let seed: UInt64
  private let workers: Int
  private let tallies: UnsafeMutablePointer<LossTally>

  /// Spaces the tallies so that no two workers share a cache line.
  private static let tallyStride = 8

  /// - Parameter seed: Chooses among hash functions.
  init(width: Int, seed: UInt64, workers: Int) {
    self.width = width
    self.seed = seed
    self.workers = workers
    log = TransitionLog(workers: workers)
    tallies = .filled(with: LossTally(), count: workers * Self.tallyStride)
  }

  func deallocate() {
    tallies.deallocate()
    log.deallocate()
  }

  func tally(_ worker: Int) -> UnsafeMutablePointer<LossTally> {
    assert(worker >= 0 && worker < workers)
    return tallies + worker * Self.tallyStride
  }

  func entries(_ worker: Int) -> LossyEntries {
    LossyEntries(width: width, seed: seed, writer: log.writer(worker), tally: tally(worker))
  }

  var expectedOmissions: Double { (0..<workers).reduce(0) { $0 + tally($1).pointee.expectedOmissions } }
}

struct LossTally {
  var expectedOmissions = 0.0
  /// For bitstate hashing: the bits that this worker has set since it last reported, and the total at that time.
  var setBits = 0
  var knownBits = 0
}

/// The frontier entries of the lossy stores. Each holds the packed state, which the store does not keep, and then the
/// number of the log entry that tells how the state was reached.
struct LossyEntries {
  /// The result of `find` for a known state. It is not a `DepthLabel`, because depths are not stored.
  static let known: UInt64 = 256
  /// The number of 32-bit values cached per source state. They hold the two halves of its log entry number.
  static let memoWidth = 2

  let width: Int
  let seed: UInt64
  let writer: UnsafeMutablePointer<LogWriter>
  let tally: UnsafeMutablePointer<LossTally>

  @inline(__always)
  func write(_ packed: UnsafePointer<UInt64>, to frontierEntry: UnsafeMutablePointer<UInt64>) {
    for k in 0..<width { frontierEntry[k] = packed[k] }
  }
}

/// A probe of a lossy store. Each kind handles keys in its own way; all kinds handle frontier entries alike.
protocol LossyProbe: StateProbe {
  var entries: LossyEntries { get }
}

extension LossyProbe {
  @inline(__always)
  func load(
    _ frontierEntry: UnsafePointer<UInt64>, into packed: UnsafeMutablePointer<UInt64>,
    memo: UnsafeMutablePointer<UInt32>
  ) {
    let width = entries.width
    for k in 0..<width { packed[k] = frontierEntry[k] }
    memo[0] = UInt32(truncatingIfNeeded: frontierEntry[width])
    memo[1] = UInt32(truncatingIfNeeded: frontierEntry[width] &>> 32)
  }

  /// A state's key is a hash that depends on the seed.
  @inline(__always)
  func encode(_ block: EncodingBlock, into keys: UnsafeMutablePointer<UInt64>) {
    let width = entries.width
    let seed = entries.seed
    for k in 0..<block.count { keys[k] = mix(hash(block.packed + k &* width, width: width), seed) }
  }

  func ensureLogRoom() -> Bool { entries.writer.pointee.ensureRoom() }

  func record(_ entry: LogEntry, in frontierEntry: UnsafeMutablePointer<UInt64>) {
    frontierEntry[entries.width] = entries.writer.pointee.append(entry)
  }
}
