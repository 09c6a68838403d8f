internal import CDistCheckEngine

/// The evaluation error of a container that has no room for another element.
@usableFromInline
package struct CapacityError: Equatable, Sendable {
  /// Compiled code passes a case as its position in this list.
  @frozen @usableFromInline
  package enum Container: String, CaseIterable, Sendable {
    case network, set, bag, log, queue
    /// The lists inside a `Method` or a `Store`.
    case calls, handlers, leases

    package init?(position: Int) {
      guard Self.allCases.indices.contains(position) else { return nil }
      self = Self.allCases[position]
    }

    /// The error message, with a `%` for the capacity.
    package var template: StaticString {
      switch self {
      case .network: "a network of capacity % is full"
      case .set: "a set of capacity % is full"
      case .bag: "a bag of capacity % is full"
      case .log: "a log of capacity % is full"
      case .queue: "a queue of capacity % is full"
      case .calls: "the running calls have more targets than a Method of capacity % can track"
      case .handlers: "the handlers have more open requests than a Method of capacity % can hold"
      case .leases: "the leases exceed what a Store of capacity % can hold"
      }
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

/// Aborts an evaluation with a `CapacityError`.
///
/// The code that reads compiled specifications knows this function by its name and its first label.
@usableFromInline @inline(never)
package func specificationFailure(full container: CapacityError.Container, capacity: Int) -> Never {
  let template = UnsafeRawPointer(container.template.utf8Start).assumingMemoryBound(to: CChar.self)
  ce_raise_full(template, Int64(capacity), unsafeBitCast(container, to: UInt8.self))
}
