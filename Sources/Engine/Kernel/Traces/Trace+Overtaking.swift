extension Trace {
  /// A sentence about a message that overtakes an older one on a `.fifo` network whose links come from field
  /// names: the first pair with one receiver, or else the first of all. Nil if no message is known to do so.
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

    var found: (step: Int, overtaking: Overtaking, network: DeclaredNetwork)?
    system.runInSendingOrder(path.appending(failing)) { index, arguments, before, after in
      // A message that is lost overtakes nothing, because it could be lost later just as well.
      guard steps.indices.contains(index + 1), [nil, .duplication].contains(steps[index + 1].fault) else { return true }
      for network in system.compatibility.addressedNetworks {
        for overtaking in network.overtakings(by: arguments, before, after) {
          if !start.isCertain && network.values(in: start.state).joined().contains(overtaking.younger) { continue }
          if found == nil || overtaking.hasOneReceiver { found = (index + 2, overtaking, network) }
          if overtaking.hasOneReceiver { return false }
        }
      }
      return true
    }

    guard let (step, overtaking, network) = found else { return nil }
    return "in step \(step), \(overtaking.younger) overtakes \(overtaking.older), because `from` and `to` put them on "
      + "different links of \(network.name). Only if the real system has one queue for all messages, declare "
      + "`var link: Int { 0 }` in \(network.list.element.typeName.prefix { $0 != "<" })"
  }
}

private struct Overtaking {
  let older: Value
  let younger: Value
  /// A node sees the order of its own messages, so such a pair is the most likely to matter.
  let hasOneReceiver: Bool
}

extension DeclaredNetwork {
  /// The older messages that a step passes over, oldest first. The states have the order of sending.
  fileprivate func overtakings(by arguments: [Value], _ before: [UInt64], _ after: [UInt64]?) -> [Overtaking] {
    guard !arguments.isEmpty, hasSeveralMessages(in: before) else { return [] }
    let old = values(in: before)
    let new = after.map(values) ?? old

    for taken in arguments {
      // Several networks of a collection can hold equal messages. A duplicate stays, so no network need have lost one.
      let holders = old.indices.filter { old[$0].contains(taken) }
      let losers = holders.filter { index in
        new.count == old.count && new[index].count { $0 == taken } < old[index].count { $0 == taken }
      }
      let sources = losers.isEmpty ? holders : losers
      guard let source = sources.first, sources.allSatisfy({ old[$0][0] != taken }),
        let position = old[source].firstIndex(of: taken)
      else { continue }

      let receivers = receivers(in: before)[source]
      return (0..<position).map {
        let isSame = receivers[$0] != nil && receivers[$0] == receivers[position]
        return Overtaking(older: old[source][$0], younger: taken, hasOneReceiver: isSame)
      }
    }
    return []
  }

  private func receivers(in state: [UInt64]) -> [[Value?]] {
    let forms = MessageAddresses(list.element).forms
    func receiver(of message: UnsafeRawPointer) -> Value? {
      for form in forms {
        var base = message
        guard let field = form.receiver, form.conditions.allSatisfy({ $0.passes(&base) }) else { continue }
        return field.layout.value(at: base + field.offset)
      }
      return nil
    }
    return messages(in: state) { .some(receiver(of: $0)) }
  }
}
