import DistCheckKernel

// The rules that give steps to the nodes of a family, such as the replicas.
extension RoleAssignment {
  /// Gives a group to the first family that its steps mention and that `assign` accepts. The most reliable mention is
  /// tried first.
  mutating func assignFamily(_ index: Int) {
    let mentioned = groups[index].sources.compactMap { families.numbers[$0.slot] }.withoutRepetitions
    for family in mentioned { assign(index, .family(family)) }
  }

  /// A step that changes only one node's entries belongs to that node. Both ends of an exchange can look like that, so
  /// the end that begins it gets the node, unless such nodes usually respond.
  mutating func useLocalSteps() {
    let nodesRespond = families.all.compactMap(\.noun).contains(where: NameWords.responders.contains)
    if nodesRespond {
      for index in order where groups[index].received != nil && isLocal(index) { assignFamily(index) }
    } else {
      for index in order where groups[index].received == nil && groups[index].writes.isEmpty { assignFamily(index) }
    }
    for index in order where isLocal(index) { assignFamily(index) }
  }

  /// Whether a group changes entries for nodes, and nothing else.
  func isLocal(_ index: Int) -> Bool {
    let group = groups[index]
    let nodeSlots = group.sources.map(\.slot).filter { $0.isCollection && families.numbers[$0] != nil }
    let nodeCollections = nodeSlots.map(\.owner)
    guard !group.writes.isEmpty else { return false }
    return group.writes.allSatisfy { write in
      guard let collection = write.collection else { return false }
      return nodeCollections.contains(collection)
    }
  }

  /// Whether a group answers messages from state that no node uses. The node in its messages is then only its client.
  func isServer(_ index: Int) -> Bool {
    let group = groups[index]
    guard group.received != nil, !group.sent.isEmpty else { return false }
    let changedByNodes = order.filter { roles[$0].family != nil }.flatMap { groups[$0].writes.map(\.root) }
    let indexedByNodes = groups.flatMap(\.writes).filter { indexingFamily(of: $0) != nil }.map(\.root)
    let usedFields = group.writes.map(\.root) + group.reads
    return usedFields.contains { root in
      !NameWords.offices.contains(root) && !changedByNodes.contains(root) && !indexedByNodes.contains(root)
    }
  }

  /// The family whose nodes are the keys of a changed collection. Keys that are wrapped in an enum case, such as
  /// `.replica(1)`, do not count.
  func indexingFamily(of write: SeenStep.Write) -> Int? {
    families.numbers[NodeMention.Slot(place: .entry, owner: write.collection ?? "")]
  }
}
