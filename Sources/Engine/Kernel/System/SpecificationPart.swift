package enum SpecificationPart: Hashable, Sendable {
  case action(Int)
  case property(Int)
  case constraint
  case mayStop

  /// The key under which a comparison of two builds lists the result of a predicate.
  package static let valueKey: String = "value"

  package var action: Int? { if case .action(let index) = self { index } else { nil } }
  package var property: Int? { if case .property(let index) = self { index } else { nil } }

  /// The name of the part in messages, such as `action Up` or `property "calm"`.
  package func name(in system: TransitionSystem) -> String {
    switch self {
    case .action(let action): "action \(system.actions[action].name)"
    case .property(let property): "property \"\(system.properties[property].name)\""
    case .constraint: "state constraint"
    case .mayStop: "mayStop"
    }
  }
}
