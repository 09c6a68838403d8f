/// The messages that the edges of a component can send, and those that they can take out of the network.
struct MessageTraffic {
  private let images: StepImages
  /// For each message, the last `round` in which it was sent, and in which it was received or changed.
  private var sent: [Int]
  private var taken: [Int]
  private var round: Int = 0
  private var removals: [MessageFilter] = []

  init(_ images: StepImages) {
    self.images = images
    sent = [Int](repeating: 0, count: images.diagrams.messages.count)
    taken = sent
  }

  mutating func measure(_ edges: [ProductEdge]) {
    round += 1
    removals.removeAll(keepingCapacity: true)
    var others: Set<UInt32> = []
    for edge in edges {
      let effect = images.effect(of: edge.step)
      if let message = edge.step.received, effect.kept == nil { taken[Int(message)] = round }
      for message in effect.sent { sent[Int(message)] = round }
      if !effect.removal.isEmpty && others.insert(2 * effect.removal.number).inserted {
        removals.append(effect.removal)
      }
      guard effect.update != 0 && others.insert(2 * effect.update + 1).inserted else { continue }
      images.model.filters.update(effect.update).forEachChange { old, new in
        taken[Int(old)] = round
        sent[Int(new)] = round
      }
    }
  }

  func isConsumed(_ message: UInt16) -> Bool {
    taken[Int(message)] == round || removals.contains { $0.contains(message) }
  }

  /// False if a cycle cannot take a step, because it could not restore the number of copies of some message.
  func isBalanced(_ step: LearnedStep, in core: Int) -> Bool {
    let effect = images.effect(of: step)
    if let message = step.received, effect.kept == nil, sent[Int(message)] != round { return false }

    var changesState = step.target != core || effect.kept != step.received || !effect.isLocal
    for message in effect.sent {
      // On a cycle, a message of a growing network that is never consumed must have been in flight already.
      guard isConsumed(UInt16(message)) else {
        if images.effects.isInGrowingNetwork(message) { continue }
        return false
      }
      changesState = true
    }
    return changesState
  }
}
