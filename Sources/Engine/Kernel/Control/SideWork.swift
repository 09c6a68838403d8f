/// Work that evaluates a specification outside its search, such as a test for a hidden input or the search for a field
/// that grows. All of it runs under a `SideBudget`. The raw values appear in JSON.
package enum SideWork: String, Sendable {
  /// The random walks from which a reduction learns, and the probe that limits a search whose collections grow.
  case preparation

  case stateSample
  /// Only the shards of earlier releases name this work, `globalVariables` and `hashValues`.
  case randomNumbers
  case clock
  case bitFields
  case sharedState
  case globalVariables
  case iterationOrder
  /// The same test in every state, for code that can see an order.
  case allOrders
  case hashValues
  case flatCode

  case sharedLinks
  case growth
  case size
  /// The analysis that `--why-large` asks for.
  case requestedSize

  /// Whether a verdict relies on the work. Other work only gives advice, or makes a search faster.
  package var guardsVerdict: Bool { ![.preparation, .sharedLinks, .growth, .size, .requestedSize].contains(self) }

  /// Whether the work has to fit into the share of the time that side work gets. Preparation does not, because counts
  /// depend on it, and it is limited by its number of steps.
  var takesShare: Bool { self != .preparation && !isUnlimited }

  /// Whether only the user's own limits stop the work.
  var isUnlimited: Bool { self == .requestedSize || self == .allOrders }

  package var title: String {
    switch self {
    case .preparation: "the preparation of the search"
    case .stateSample: "the choice of states to test for hidden inputs"
    case .randomNumbers: "the test for dependence on random numbers"
    case .clock: "the test for dependence on the clock"
    case .bitFields: "the test for bit fields"
    case .sharedState: "the test for variables outside the state"
    case .globalVariables: "the test of global and static variables"
    case .iterationOrder: "the test of iteration orders"
    case .allOrders: "the test of iteration orders in every state"
    case .hashValues: "the test for dependence on hash values"
    case .flatCode: "the comparison with Swift's own collections"
    case .sharedLinks: "the search for a request and a reply on one link"
    case .growth: "the search for a field that grows"
    case .size, .requestedSize: "the analysis of the size"
    }
  }

  /// Work that was begun and not finished, or that could not be done at all.
  package struct Unfinished: Equatable, Sendable {
    package var work: SideWork
    package var reason: Reason

    package init(_ work: SideWork, _ reason: Reason) {
      self.work = work
      self.reason = reason
    }

    /// Whether a result without a violation is inconclusive because of this.
    package var withdrawsVerdict: Bool { work.guardsVerdict && (reason == .unavailable || reason.stopReason != nil) }

    package var note: String {
      switch reason {
      case .share: "\(work.title) was stopped early, because it had used its share of the time or the memory"
      case .timeout: "\(work.title) was stopped by the time limit"
      case .memory: "\(work.title) was stopped by the memory limit"
      case .interrupt: "\(work.title) was interrupted"
      case .unavailable: "\(work.title) cannot run on this system"
      case .inLibrary:
        "only the distcheck command fully tests for dependence on iteration order, hash values and global variables"
      }
    }
  }

  package enum Reason: String, Sendable {
    case share
    case timeout
    case memory
    case interrupt
    case unavailable
    /// The functions `check` and `simulate` cannot read the source, start the program again or take over its process.
    case inLibrary

    /// The limit of the user that has stopped the work, if it was one.
    package var stopReason: StopReason? { StopReason(rawValue: rawValue) }
  }
}
