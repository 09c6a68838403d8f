import DistCheckKernel

/// The steps of one action that receive one kind of message, or none. One kind of participant takes all of them.
struct StepGroup {
  typealias Source = NodeMention.Source

  let steps: [SeenStep]
  let name: NameWords
  /// The changed fields, in the order in which they were first changed.
  let writes: [SeenStep.Write]
  let reads: [String]
  let sent: [SeenMessage]
  /// The mentions of each step that have a single value.
  let mentions: [[NodeMention]]
  /// The places that can name the node that takes a step, with the most reliable first.
  private(set) var sources: [Source] = []

  var action: ActionTable { steps[0].action }
  var received: SeenMessage? { steps[0].received.first }
  var communicates: Bool { received != nil || !sent.isEmpty }

  init(_ steps: [SeenStep], _ mentions: [[NodeMention]], _ families: NodeFamilies) {
    self.steps = steps
    self.mentions = mentions.map(\.unambiguous)
    name = NameWords(steps[0].pattern.name)
    var fields: Set<String> = []
    writes = steps.flatMap(\.writes).filter { fields.insert($0.field).inserted }
    reads = steps.flatMap(\.reads).withoutRepetitions
    var kinds: Set<String> = []
    sent = steps.flatMap(\.sent).filter { kinds.insert($0.kind).inserted }

    let all = self.mentions.joined().map(\.source).withoutRepetitions
    // The sender of the received message and the receiver of the sent one are other nodes.
    let others = all.filter { $0.slot.place == ($0.side == .sent ? .receiver : .sender) }
    let ranked: [(rank: Int, position: Int, source: Source)] = all.enumerated().compactMap { position, source in
      guard let rank = rank(of: source, families) else { return nil }
      let isOther = others.contains { other in
        // A reply to server 0 can come from client 0.
        let isComparable = families.numbers[other.slot] == families.numbers[source.slot]
        let isTimer = rank == 1 && other.side == .sent
        return rank > 0 && isComparable && !isTimer && alwaysAgree(source, other)
      }
      // A message usually names its sender before its receiver.
      return isOther ? nil : (rank, source.side == .received ? -position : position, source)
    }
    sources = ranked.sorted { ($0.rank, $0.position) < ($1.rank, $1.position) }.map(\.source)
  }

  private func rank(of source: Source, _ families: NodeFamilies) -> Int? {
    switch (source.side, source.slot.place) {
    case (.received, .receiver): 0
    case (.sent, .sender): 1
    case (.own, .entry) where families.nouns[source.slot.owner] != nil: 2
    case (.own, .argument): source.slot.label == "0" && received?.indices.isEmpty != false ? 3 : 5
    case (.own, .entry): 4
    case (.received, .channelIndex): 6
    case (.received, .content): 7
    case (.own, .member): 8
    case (.own, .office) where !writes.contains(where: { $0.root == source.slot.owner }):
      name.subject == source.slot.owner || received != nil && reads.contains(source.slot.owner) ? 5 : nil
    default: nil
    }
  }

  private func alwaysAgree(_ first: Source, _ second: Source) -> Bool {
    let pairs = mentions.map { step in
      [first, second].compactMap { source in step.first { $0.source == source }?.key.text }
    }
    .filter { $0.count == 2 }
    return !pairs.isEmpty && pairs.allSatisfy { $0[0] == $0[1] }
  }

  /// Stops using the sources that name the sender of the received message, if another source names a different node.
  /// For example, `Deliver(i, j)` takes a message from `channels[i][j]`.
  ///
  /// - Parameter senders: For some of the steps, the mention that names the sender in the sending step.
  mutating func ignore(senders: [(step: Int, sender: NodeMention)], _ families: NodeFamilies) {
    let family = senders.first.flatMap { families.numbers[$0.sender.source.slot] }
    let rivals = sources.filter { !$0.slot.isAddress && family != nil && families.numbers[$0.slot] == family }
    let echoes = rivals.filter { source in
      let keys = senders.compactMap { step, sender in
        mentions[step].first { $0.source == source }.map { ($0.key, sender.key) }
      }
      return !keys.isEmpty && keys.allSatisfy { $0.text == $1.text }
    }
    if echoes.count < rivals.count { sources.removeAll(where: echoes.contains) }
  }

  func node(ofStep index: Int, _ families: NodeFamilies) -> NodeMention? {
    sources.lazy.compactMap { families.numbers[$0.slot] }.first.flatMap { node(ofStep: index, in: $0, families) }
  }

  /// The mention that names the node of a family which takes a step.
  func node(ofStep index: Int, in family: Int, _ families: NodeFamilies) -> NodeMention? {
    sources.lazy.filter { families.numbers[$0.slot] == family }
      .compactMap { source in mentions[index].first { $0.source == source } }.first
  }

  /// The address of the participant that takes a step: the `to` that it receives, or the `from` that it sends.
  func address(ofStep index: Int) -> NodeMention? {
    sources.lazy.filter(\.slot.isAddress).compactMap { source in mentions[index].first { $0.source == source } }.first
  }
}
