extension TransitionSystem {
  /// A copy of the system with its own closures, for use by one thread.
  ///
  /// Closures are reference-counted, and threads that keep calling the same closure contend for its count: two threads
  /// were no faster than one. A full search calls a closure once for many states, and so needs no copy.
  package func copy() -> TransitionSystem {
    var copy = self
    let isWithinConstraint = isWithinConstraint
    copy.isWithinConstraint = { isWithinConstraint($0) }
    copy.actions = actions.map { action in
      var action = action
      let expand = action.expand
      let domains = action.domains
      action.expand = { expand($0, $1, $2, $3) }
      if let isFair = action.isFair { action.isFair = { isFair($0, $1) } }
      if case .bytes(let parameters, let limit, let write) = action.identity {
        action.identity = .bytes(parameters: parameters, limit: limit) { write($0, $1, $2, $3) }
        action.domains = domains
      }
      return action
    }
    return copy
  }
}
