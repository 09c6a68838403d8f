/// The result of checking a history against a model.
package enum Verdict: Sendable {
  case holds
  case violated(Violation)
  /// The check took too long, or the history cannot be checked. The payload is the reason.
  case unknown(String)
}

/// Why a history does not satisfy a model.
package struct Violation: Sendable {
  /// The counterexample: a small set of conflicting operations or transactions, given as indices in the history.
  package var core: [Int]
  /// The edges of the cycle, if the conflicting operations form one.
  package var edges: [Edge] = []
  /// The operation whose completion first reveals the violation. The history before that point satisfies the model.
  package var breaksAt: Int?
  /// For a linearizability violation, the longest partial linearizations of the operations in `core`. Each is a valid
  /// sequence of some of those operations that cannot be extended.
  package var orders: [[Int]] = []
  /// The anomaly's name in the literature, such as "G-single" or "write skew".
  package var anomaly: String?
  /// A one-sentence explanation for the user.
  package var summary: String
  /// The summary without the edges' reasons, if it includes them.
  var headline: String?

  package struct Edge: Sendable {
    package var from: Int
    package var to: Int
    /// Why the edge exists, such as "T2 read x = 4, which T1 wrote".
    package var reason: String

    package init(from: Int, to: Int, reason: String) {
      self.from = from
      self.to = to
      self.reason = reason
    }
  }

  package init(core: [Int], summary: String) {
    self.core = core
    self.summary = summary
  }

  /// The operation at which the violation shows.
  var failingOperation: Int? { breaksAt ?? core.max() }
}

extension Verdict {
  static let noTime: String = "there was not enough time"

  var isHolding: Bool { if case .holds = self { true } else { false } }
  var isOpen: Bool { if case .unknown = self { true } else { false } }
  var violation: Violation? { if case .violated(let violation) = self { violation } else { nil } }
}
