/// The evaluation error of a container that has no room for another element.
package struct CapacityError: Equatable, Sendable {
  package enum Container: String, CaseIterable, Sendable {
    case network, set, bag, log, queue
    /// The lists inside a `Method` or a `Store`.
    case calls, handlers, leases

    fileprivate var template: StaticString {
      switch self {
      case .network: EvaluationError.fullNetwork
      case .set: EvaluationError.fullSet
      case .bag: EvaluationError.fullBag
      case .log: EvaluationError.fullLog
      case .queue: EvaluationError.fullQueue
      case .calls: EvaluationError.fullCalls
      case .handlers: EvaluationError.fullHandlers
      case .leases: EvaluationError.fullLeases
      }
    }

    /// The container that passes this template to `specificationFailure`. Compiled code has no other way to say which
    /// error it raises.
    package init?(raising template: String) {
      guard let found = Self.allCases.first(where: { $0.template.description == template }) else { return nil }
      self = found
    }

    /// Whether a proof for all sizes gives the container an unlimited capacity.
    package var isUnlimitedInProofs: Bool { self == .network || self == .set }

    /// Whether the container is a field that the user has declared, and not part of a library type.
    package var isCollection: Bool { ![.calls, .handlers, .leases].contains(self) }
  }

  package var container: Container
  package var capacity: Int
  /// The path of the field that was full, without the keys of maps. Nil unless a report has found exactly one.
  package var field: String?

  package init(_ container: Container, capacity: Int) {
    self.container = container
    self.capacity = capacity
  }
}

// The templates with which containers raise a `CapacityError`.
extension EvaluationError {
  @inlinable package static var fullNetwork: StaticString { "a network of capacity % is full" }
  @inlinable package static var fullSet: StaticString { "a set of capacity % is full" }
  @inlinable package static var fullBag: StaticString { "a bag of capacity % is full" }
  @inlinable package static var fullLog: StaticString { "a log of capacity % is full" }
  @inlinable package static var fullQueue: StaticString { "a queue of capacity % is full" }
  @inlinable package static var fullCalls: StaticString {
    "the running calls have more targets than a Method of capacity % can track"
  }
  @inlinable package static var fullHandlers: StaticString {
    "the handlers have more open requests than a Method of capacity % can hold"
  }
  @inlinable package static var fullLeases: StaticString { "the leases exceed what a Store of capacity % can hold" }
}
