import DistCheckKernel

// A timeout of an action on a network has the same meaning as the timeout of a call.
extension Action {
  /// Marks the action as a timeout, which normally fires only when no answer can come any more.
  ///
  /// ```swift
  /// Action("Retry", fairness: .weak) { s in s.isWaiting } then: { s in s.network.send(s.request) }
  ///   .timeout(on: \.network) { s, m in m.number == s.request.number }
  /// ```
  /// While an awaited message is in flight, the action can still fire, but that is a fault of the kind `.delay`. The
  /// fault budget limits these early timeouts, and the action's fairness never forces one.
  ///
  /// - Parameters:
  ///   - network: The network, which must be a stored property of the state.
  ///   - isAwaited: Whether a message is an answer, or can lead to one. By default, every message counts.
  public func timeout<let capacity: Int, Message: NetworkMessage>(
    on network: KeyPath<State, Network<capacity, Message>>,
    awaiting isAwaited: @escaping (borrowing State, Message) -> Bool = { _, _ in true }
  ) -> Action {
    timeout(on: network, types: []) { state, _, network in network.contains { isAwaited(state.pointee, $0) } }
  }

  /// Marks the action as a timeout whose awaited messages depend on its first parameter:
  ///
  /// ```swift
  /// Action("Retry", for: 0..<servers, fairness: .weak.each) { s, server in … } then: { s, server in … }
  ///   .timeout(on: \.network, for: Int.self) { s, server, m in m.to == server || m.from == server }
  /// ```
  public func timeout<let capacity: Int, Message: NetworkMessage, A>(
    on network: KeyPath<State, Network<capacity, Message>>, for a: A.Type,
    awaiting isAwaited: @escaping (borrowing State, A, Message) -> Bool
  ) -> Action {
    let arguments = InstanceArguments(table.identity)
    return timeout(on: network, types: [a]) { state, k, network in
      let first: A = arguments[0, of: k, in: state]
      return network.contains { isAwaited(state.pointee, first, $0) }
    }
  }

  /// Marks the action as a timeout whose awaited messages depend on its first two parameters.
  public func timeout<let capacity: Int, Message: NetworkMessage, A, B>(
    on network: KeyPath<State, Network<capacity, Message>>, for a: A.Type, _ b: B.Type,
    awaiting isAwaited: @escaping (borrowing State, A, B, Message) -> Bool
  ) -> Action {
    let arguments = InstanceArguments(table.identity)
    return timeout(on: network, types: [a, b]) { state, k, network in
      let first: A = arguments[0, of: k, in: state]
      let second: B = arguments[1, of: k, in: state]
      return network.contains { isAwaited(state.pointee, first, second, $0) }
    }
  }

  private func timeout<let capacity: Int, Message: NetworkMessage>(
    on path: KeyPath<State, Network<capacity, Message>>, types: [Any.Type],
    _ isEarly: @escaping (UnsafePointer<State>, _ instance: Int, borrowing Network<capacity, Message>) -> Bool
  ) -> Action {
    with { table in
      table.requireParameters(types, for: "timeout(on:for:)")
      guard let offset = MemoryLayout<State>.offset(of: path) else {
        return table.refuse("the network of a timeout must be a stored property of the state")
      }
      guard declaration == nil, table.fault == nil || table.hasWrittenFaultCondition else {
        return table.refuse("a timeout must be a plain action that receives no message, and has no `fault:` argument")
      }

      table.fault = .delay
      table.hasWrittenFaultCondition = true
      table.isFairOnlyWithoutFault = true
      // An action can be marked once for each network on which it waits.
      table.isFaulty = { [isEarlyElsewhere = table.isFaulty] state, k in
        let network = (state + offset).assumingMemoryBound(to: Network<capacity, Message>.self)
        return isEarlyElsewhere?(state, k) ?? false
          || isEarly(state.assumingMemoryBound(to: State.self), k, network.pointee)
      }
    }
  }
}
