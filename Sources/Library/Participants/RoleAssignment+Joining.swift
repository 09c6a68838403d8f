import DistCheckKernel

// The rules that join groups because they use the same messages, channels or state.
extension RoleAssignment {
  /// Tries to join every two groups that have a feature in common.
  private mutating func joinGroups(sharing features: (StepGroup) -> [String]) {
    let featureSets = groups.map { Set(features($0)) }
    for first in order {
      for second in order where first != second && !featureSets[first].isDisjoint(with: featureSets[second]) {
        join(first, second)
      }
    }
  }

  // MARK: Shared messages

  mutating func joinReceiversOfSameKind() {
    joinGroups { group in
      guard let message = group.received else { return [] }
      return [message.kind]
    }
  }

  mutating func joinSendersOfSameKind() {
    joinGroups { $0.sent.map(\.kind) }
  }

  /// Joins the groups that always use the same single address, such as node 0.
  mutating func joinGroupsWithSameAddress() {
    joinGroups { group in
      let addresses = group.mentions.indices.compactMap { group.address(ofStep: $0)?.key.text }.withoutRepetitions
      return addresses.count == 1 ? addresses : []
    }
  }

  /// A channel that carries messages in one direction has one kind of participant at each end.
  mutating func joinEndsOfChannels() {
    let twoWayChannels = groups.compactMap { group -> String? in
      guard let channel = group.received?.channel else { return nil }
      return group.sent.contains { $0.channel == channel } ? channel : nil
    }
    joinGroups { group in
      guard let channel = group.received?.channel, !twoWayChannels.contains(channel) else { return [] }
      return [channel]
    }
    joinGroups { group in group.sent.map(\.channel).filter { !twoWayChannels.contains($0) } }
  }

  // MARK: Shared state

  /// Joins the groups that change the same field in the entries of a collection, such as `nodes[n].term`.
  mutating func joinWritersOfSameEntries() {
    joinGroups { group in group.writes.filter { $0.key != nil }.map(\.field) }
  }

  /// Joins the groups that send or receive messages, and that change the same top-level field.
  mutating func joinCommunicatingWritersOfSameField() {
    joinGroups { group in group.communicates ? group.writes.map(\.root) : [] }
  }

  /// Joins a step without messages to a participant that changes the same field.
  ///
  /// - Parameter usesReads: Whether to fall back on a participant that reads the field, if no participant changes it.
  mutating func joinWriter(_ index: Int, usesReads: Bool) {
    let group = groups[index]
    guard !group.communicates, !group.action.isTick else { return }
    let changedFields = group.writes.map(\.root).filter { !Self.isClock($0) }
    let others = order.filter { $0 != index && showsParticipant($0) }

    var users = others.filter { other in changedFields.contains { changes($0, in: other) } }
    if usesReads && users.isEmpty {
      users = others.filter { groups[$0].reads.contains(where: changedFields.contains) }
    }
    // A step that changes the state of two participants, such as a broken connection, belongs to neither.
    let candidates = users.map { roles[$0] }.withoutRepetitions
    if candidates.count == 1 { assign(index, candidates[0]) }
  }

  /// Joins a step with messages to the only participant that changes a field which the step reads.
  mutating func joinReader(_ index: Int) {
    guard groups[index].communicates else { return }
    for root in groups[index].reads where !Self.isClock(root) {
      let writers = order.filter { showsParticipant($0) && changes(root, in: $0) }
      let writerRoles = writers.map { roles[$0] }.withoutRepetitions
      if writerRoles.count == 1 { join(index, writers[0]) }
    }
  }

  /// Whether a group is evidence of a participant. An unnamed group without messages could be the environment.
  private func showsParticipant(_ index: Int) -> Bool { groups[index].communicates || !roles[index].isUnnamed }

  /// All participants can use a clock, so sharing one says nothing about who takes a step.
  private static func isClock(_ field: String) -> Bool { NameWords(field).mentions(NameWords.clocks) }
}
