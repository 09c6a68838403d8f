extension Trace {
  /// A sentence about the first message that overtakes an older one on a `.fifo` network whose links come from field
  /// names. Nil if no message is known to do so.
  ///
  /// - Complexity: Replays the execution twice, if the system has such a network.
  package var overtaking: String? {
    guard let system, !system.compatibility.addressedNetworks.isEmpty else { return nil }
    // If the last step traps, its message has been printed already.
    return holdingTrapMessages({ firstOvertaking(in: system) }, isReported: { _ in false })
  }

  private func firstOvertaking(in system: TransitionSystem) -> String? {
    let start = system.sendingOrder(ofInitialState: path.initial)
    let failing = steps.last?.state == nil ? token.path.choices.last : nil

    var sentence: String?
    system.runInSendingOrder(path.appending(failing)) { index, arguments, before, after in
      // A message that is lost overtakes nothing, because it could be lost later just as well.
      guard steps.indices.contains(index + 1), [nil, .duplication].contains(steps[index + 1].fault) else { return true }
      for network in system.compatibility.addressedNetworks where sentence == nil {
        guard let (first, second) = network.overtaking(by: arguments, before, after) else { continue }
        if !start.isCertain && network.values(in: start.state).joined().contains(second) { continue }
        sentence =
          "in step \(index + 2), \(second) overtakes \(first), because their fields from and to put them on different "
          + "links of \(network.name). If the real system has one queue, declare `var link: Int { 0 }` in "
          + network.list.element.typeName.prefix { $0 != "<" }
      }
      return sentence == nil
    }
    return sentence
  }
}

extension DeclaredNetwork {
  /// The oldest message and the younger one that a step takes instead. The states have the order of sending.
  fileprivate func overtaking(by arguments: [Value], _ before: [UInt64], _ after: [UInt64]?) -> (Value, Value)? {
    guard !arguments.isEmpty, hasSeveralMessages(in: before) else { return nil }
    let old = values(in: before)
    let new = after.map(values) ?? old

    for taken in arguments {
      // Several networks of a collection can hold equal messages. A duplicate stays, so no network need have lost one.
      let holders = old.indices.filter { old[$0].contains(taken) }
      let losers = holders.filter { index in
        new.count == old.count && new[index].count { $0 == taken } < old[index].count { $0 == taken }
      }
      let sources = losers.isEmpty ? holders : losers
      if let source = sources.first, sources.allSatisfy({ old[$0][0] != taken }) { return (old[source][0], taken) }
    }
    return nil
  }
}
