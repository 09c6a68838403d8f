// A network sorts its messages by link, which loses the order of sending across links. These functions recover that
// order by running the specification with a `LinkOverride`.
extension TransitionSystem {
  package struct SendingOrder {
    let state: [UInt64]
    /// The state with the messages of `addressedNetworks` in the order of sending.
    let reordered: [UInt64]
    /// False if some messages may still be sorted by link, for example because they come from a stored constant.
    let isCertain: Bool
  }

  func sendingOrder(ofInitialState index: Int) -> SendingOrder {
    let state = initialStates[index]
    // Two initial states can differ only in that order, so the one with the same index comes first.
    let orders = compatibility.sendingOrders
    let candidates = [orders.dropFirst(index).prefix(1), orders[...]].joined()
    guard let known = candidates.first(where: { state.starts(with: $0.state) }) else {
      return SendingOrder(state: state, reordered: state, isCertain: !hasSeveralAddressedMessages(in: state))
    }
    let hiddenFields = state.dropFirst(known.state.count)
    return SendingOrder(state: state, reordered: known.reordered + hiddenFields, isCertain: known.isCertain)
  }

  /// Records in which order the messages of the initial states were sent.
  ///
  /// - Parameter makeStates: Computes the initial states again.
  package mutating func recordSendingOrders(_ makeStates: @escaping () -> [[UInt64]]) {
    guard initialStates.contains(where: hasSeveralAddressedMessages),
      let states = LinkOverride.oneLink.run(makeStates)?.map(canonical), states.count == initialStates.count,
      let reversed = LinkOverride.newestFirst.run(makeStates)?.map(canonical), reversed.count == states.count
    else { return }

    compatibility.sendingOrders = states.indices.map { index in
      let isCertain = compatibility.addressedNetworks.allSatisfy { network in
        network.values(in: states[index]) == network.values(in: reversed[index]).map { Array($0.reversed()) }
      }
      return SendingOrder(state: initialStates[index], reordered: states[index], isCertain: isCertain)
    }
  }

  private func hasSeveralAddressedMessages(in state: [UInt64]) -> Bool {
    compatibility.addressedNetworks.contains { $0.hasSeveralMessages(in: state) }
  }

  /// Runs a path with the messages in the order of sending, for as long as its steps can be taken that way.
  ///
  /// - Parameter body: Gets the index of each step, its arguments, and the states before and after it. The second state
  ///   is nil if the step fails. The run ends if the body returns false.
  func runInSendingOrder(_ path: Path, _ body: (Int, [Value], _ before: [UInt64], _ after: [UInt64]?) -> Bool) {
    guard initialStates.indices.contains(path.initial) else { return }
    var sent = sendingOrder(ofInitialState: path.initial).reordered
    let scan = SuccessorScan(self)
    defer { scan.deallocate() }

    var state = initialStates[path.initial]
    for (index, choice) in path.choices.enumerated() {
      guard let wanted = unlessFailing({ [state] in arguments(ifEnabled: choice, in: state) }),
        let same = LinkOverride.ownLinks.run({ [sent] in instance(of: choice.action, with: wanted, in: sent) })
      else { return }
      let after = LinkOverride.ownLinks.run { [sent] in scan.successor(of: sent, same) }
      guard body(index, wanted, sent, after), let after,
        let next = unlessFailing({ [state] in scan.successor(of: state, choice) })
      else { return }
      state = next
      sent = after
    }
  }

  /// The value of `sendingOrders` for a system that starts in the state at the end of a path.
  package func sendingOrders(for state: [UInt64], after path: Path) -> [SendingOrder] {
    guard hasSeveralAddressedMessages(in: state) else { return [] }
    let first = sendingOrder(ofInitialState: path.initial)
    var last = path.choices.isEmpty ? first.reordered : nil
    runInSendingOrder(path) { index, _, _, after in
      if index == path.choices.count - 1 { last = after }
      return true
    }
    return last.map { [SendingOrder(state: state, reordered: canonical($0), isCertain: first.isCertain)] } ?? []
  }

  /// Nil if the instance does not exist or is not enabled. An instance that fails counts as enabled.
  func arguments(ifEnabled choice: Path.Choice, in state: [UInt64]) -> [Value]? {
    let action = actions[choice.action]
    guard let count = unlessFailing({ action.instanceCount(state) }), choice.ordinal < count else { return nil }
    let isEnabled = unlessFailing { action.firstEnabled(in: state, from: choice.ordinal, choice.ordinal + 1) >= 0 }
    return isEnabled == false ? nil : unlessFailing { action.arguments(state, choice.ordinal) }
  }

  /// The first enabled instance of an action that has these arguments.
  func instance(of action: Int, with wanted: [Value], in state: [UInt64]) -> Path.Choice? {
    let count = unlessFailing { actions[action].instanceCount(state) } ?? 0
    for ordinal in actions[action].ordinals(below: count, in: state) {
      let choice = Path.Choice(action: action, ordinal: ordinal)
      if arguments(ifEnabled: choice, in: state) == wanted { return choice }
    }
    return nil
  }
}
