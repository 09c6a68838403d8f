internal import CDistCheckEngine
import DistCheckRuntime
import DistCheckSystem

/// Limits at which a search stops, and is then inconclusive.
public struct Bounds: Equatable, Sendable {
  @usableFromInline package var extent: SearchExtent
  /// The time limit, measured from the start of the search.
  public var timeout: Duration?
  /// The memory limit for states, in bytes. The default is three quarters of what the machine or its control group
  /// allows.
  public var memory: Int

  public init(maxDepth: Int? = nil, maxStates: Int? = nil, timeout: Duration? = nil, memory: Int? = nil) {
    self.init(SearchExtent(maxDepth: maxDepth, maxStates: maxStates), timeout: timeout, memory: memory)
  }

  package init(_ extent: SearchExtent, timeout: Duration? = nil, memory: Int? = nil) {
    self.extent = extent
    self.timeout = timeout
    self.memory = memory ?? Machine.memory / 4 * 3
  }

  /// The maximum number of states on an explored path, counting the initial state.
  public var maxDepth: Int? {
    get { extent.maxDepth }
    set { extent.maxDepth = newValue }
  }

  /// The maximum number of distinct states.
  public var maxStates: Int? {
    get { extent.maxStates }
    set { extent.maxStates = newValue }
  }
}

/// Why a search stopped before it had seen everything.
public enum StopReason: String, Sendable {
  case maxDepth = "max-depth"
  case maxStates = "max-states"
  case timeout
  case interrupt
  case memory
  /// Writing or reading the spill files, or the log of a lossy search, failed.
  case disk
  /// The search ran to its end, but its lossy store may have omitted states.
  case lossy
  /// No initial state is within the state constraint: there was nothing to explore.
  case constraint
}

extension StopReason {
  /// The reasons for which a running search can be told to stop.
  private static let requested: [StopReason] = [.maxDepth, .maxStates, .timeout, .interrupt, .memory, .disk]

  /// A nonzero number that encodes this stop reason in `SearchControl`.
  package var code: UInt64 { UInt64(Self.requested.firstIndex(of: self)! + 1) }

  /// Returns nil for the code 0.
  package init?(code: UInt64) {
    guard code > 0 else { return nil }
    self = Self.requested[Int(code) - 1]
  }
}

/// Makes SIGINT, SIGTERM and SIGHUP stop the search instead of the process. The search then reports what it has
/// covered.
package func catchInterrupts() { ce_catch_interrupts() }
