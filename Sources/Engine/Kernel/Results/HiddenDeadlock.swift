/// The remark that reports a hidden deadlock: a state in which the system is not allowed to stop, and no enabled step
/// changes anything.
///
/// Reports and shards store remarks as text, so the title is how a summary recognises this one.
package enum HiddenDeadlock {
  package static let title: String = "possible hidden deadlock"

  /// - Parameter action: The name of an action that is enabled in that state.
  package static func remark(action: String) -> String {
    """
    \(title): the system can reach a state in which "\(action)" is enabled, but no step changes anything. \
    If an effect returns early, move that condition into the closure before `then:`, and the search will show the deadlock. \
    If the protocol is meant to end there, allow that in `mayStop`
    """
  }
}
