extension TransitionSystem {
  /// `RMPrepare(2)`
  package func title(of choice: Path.Choice, in state: UnsafePointer<UInt64>) -> String {
    Self.title(actions[choice.action].name, actions[choice.action].arguments(state, choice.ordinal))
  }

  package static func title(_ action: String, _ arguments: [Value]) -> String {
    switch arguments.count {
    case 0: action
    // A message that is a struct has one pair of parentheses.
    case 1: "\(Value.variant(action, arguments[0]))"
    default: "\(action)(\(arguments.map(\.description).joined(separator: ", ")))"
    }
  }
}
