/// A state in which the system is not allowed to stop, and no enabled step changes anything.
package struct HiddenDeadlock {
  package static let title: String = "possible hidden deadlock"

  /// The name of an action that is enabled in that state.
  package let action: String
  package let location: SourceLocation

  package init(enabling action: ActionTable) {
    self.action = action.name
    location = action.location
  }

  package var remark: String {
    """
    \(Self.title): the system can reach a state in which "\(action)" is enabled, but no step changes anything. \
    If an effect returns early, move that condition into the closure before `then:`, and the search will show the deadlock. \
    If the protocol is meant to end there, allow that in `mayStop`
    """
  }
}
