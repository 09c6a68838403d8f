import DistCheckKernel

// The rule that joins roles because they have the same partner. Two roles are partners if one sends messages to the
// other.
extension RoleAssignment {
  /// Joins the roles that exchange messages with the same participant, such as the sender of a request and the receiver
  /// of its reply.
  ///
  /// - Parameter onlyAcrossReplies: Whether to accept only the strongest evidence, which is that one group receives the
  ///   reply to the other group's request.
  mutating func joinPartners(onlyAcrossReplies: Bool) {
    for first in order where groups[first].communicates {
      for second in order where groups[second].communicates {
        // An earlier iteration may have changed either role.
        guard roles[first].isUnnamed, roles[first] != roles[second] else { continue }
        let sharedPartners = partners(of: roles[first]).intersection(partners(of: roles[second]))
        if sharedPartners.isEmpty { continue }
        // Two services with their own state can have the same clients.
        if isService(roles[first]) && isService(roles[second]) { continue }

        if receivesReply(second, to: first) || receivesReply(first, to: second) {
          assign(first, roles[second])
        } else if !onlyAcrossReplies {
          joinIfPlausible(first, second, servesNodes: sharedPartners.contains { $0.family != nil })
        }
      }
    }
  }

  /// Gives the unnamed group `first` the role of `second`, unless they look like different participants.
  ///
  /// - Parameter servesNodes: Whether one of their shared partners is a family of nodes.
  private mutating func joinIfPlausible(_ first: Int, _ second: Int, servesNodes: Bool) {
    let one = roles[first]
    let other = roles[second]
    let bothHaveState = hasState(one) && hasState(other)

    // A hub is a single participant that talks to the nodes, such as a coordinator. Any other named role could be an
    // earlier stage of a pipeline, so only a reply is enough evidence to join it.
    let isHub = other.family == nil && servesNodes
    if !isHub {
      guard other.isUnnamed else { return }
      guard !bothHaveState || isTwoHops(from: first, to: second) || isTwoHops(from: second, to: first) else { return }
    }

    let hasSeparateState = bothHaveState && !changesData(one, of: other) && !changesData(other, of: one)
    guard hasSeparateState else {
      assign(first, other)
      return
    }
    if isHub && (isSeparateServer(one, from: other) || isSeparateServer(other, from: one)) { return }
    assume(first, belongsTo: other)
  }

  // MARK: Evidence from messages

  private func partners(of role: Role) -> Set<Role> {
    var partners: Set<Role> = []
    for route in routes {
      if roles[route.sender] == role { partners.insert(roles[route.receiver]) }
      if roles[route.receiver] == role { partners.insert(roles[route.sender]) }
    }
    return partners
  }

  /// Whether `first` sends a message to a group that sends a message to `second`.
  private func isTwoHops(from first: Int, to second: Int) -> Bool {
    routes.contains { request in
      request.sender == first && routes.contains { $0.sender == request.receiver && $0.receiver == second }
    }
  }

  /// Whether the group `receiver` takes a message that is named like a reply, from a role that `requester` sends to.
  private func receivesReply(_ receiver: Int, to requester: Int) -> Bool {
    guard let message = groups[receiver].received else { return false }
    let names = NameWords("\(message.kind) \(groups[receiver].action.name)")
    guard names.mentions(NameWords.replies) else { return false }

    // A consumer also sends messages to the broker, but the broker's acknowledgement answers the producer.
    let directRequesters = order.filter { isTwoHops(from: $0, to: receiver) }
    let answersAnotherGroup = !directRequesters.isEmpty && !directRequesters.contains(requester)
    if answersAnotherGroup && isService(roles[requester]) { return false }

    return routes.contains { request in
      guard request.sender == requester else { return false }
      let responder = roles[request.receiver]
      return routes.contains { reply in reply.receiver == receiver && roles[reply.sender] == responder }
    }
  }

  // MARK: Evidence from state

  private func hasState(_ role: Role) -> Bool { members(of: role).contains { !$0.writes.isEmpty } }

  /// Whether a role has state, and has a group that both receives and sends messages.
  private func isService(_ role: Role) -> Bool {
    hasState(role) && members(of: role).contains { $0.received != nil && !$0.sent.isEmpty }
  }

  /// Whether `writer` changes a field that `user` reads or changes.
  private func changesData(_ writer: Role, of user: Role) -> Bool {
    let usedFields = members(of: user).flatMap { $0.reads + $0.writes.map(\.root) }
    return members(of: writer).flatMap(\.writes).contains { usedFields.contains($0.root) }
  }

  /// A coordinator collects answers, but a server answers every message and starts no exchange. So the server is not
  /// part of a participant that takes messages into other fields.
  private func isSeparateServer(_ role: Role, from other: Role) -> Bool {
    let steps = members(of: role).filter(\.communicates).flatMap(\.steps)
    let onlyAnswers = steps.allSatisfy { $0.received.count == 1 && $0.sent.count == 1 }
    let otherStoresMessages = members(of: other).contains { $0.received != nil && !$0.writes.isEmpty }
    return onlyAnswers && otherStoresMessages
  }
}
