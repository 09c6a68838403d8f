import DistCheckKernel

/// The name of an action without the numbers that a loop has put into it. For the actions "Repair from 0" and "Repair
/// from 1", those numbers have the same meaning as a parameter.
struct ActionPattern {
  var name: String
  var numbers: [Value] = []

  /// The pattern of each action. Only actions from the same line share one, unlike "Phase 1" and "Phase 2".
  static func all(of actions: [ActionTable]) -> [ActionPattern] {
    let patterns = actions.map { action in
      let words = action.name.split(separator: " ")
      return ActionPattern(
        name: words.map { Int($0) == nil ? $0 : "#" }.joined(separator: " "),
        numbers: words.compactMap { Int($0).map(Value.integer) })
    }
    return zip(actions, patterns).map { action, pattern in
      let isShared = zip(actions, patterns).contains {
        $0.name != action.name && $0.location == action.location && $1.name == pattern.name
      }
      return isShared && action.actor == nil && action.actorName == nil ? pattern : ActionPattern(name: action.name)
    }
  }
}
