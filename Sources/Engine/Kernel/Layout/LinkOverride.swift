internal import CDistCheckEngine

/// Makes the `.fifo` networks that have addresses keep their messages in the order of sending, on the calling thread.
///
/// The override is not part of any state, so it also reaches networks that are nested or newly created. The states
/// that it produces are not canonical, and must not be given to a search. The raw value is the result of comparing any
/// two addresses.
package enum LinkOverride: Int32 {
  /// All messages share one link, so only the oldest can be received.
  case oneLink = 0
  /// Each message has its own link, so any can be received.
  case ownLinks = -1
  /// Each new message goes before all others. This reverses exactly the networks that the code fills.
  case newestFirst = 2

  /// Returns nil if the body has an evaluation error.
  package func run<Result>(_ body: @escaping () -> Result?) -> Result? {
    let outer = ce_link_override()
    ce_set_link_override(rawValue)
    defer { ce_set_link_override(outer) }
    return unlessFailing(body)
  }
}
