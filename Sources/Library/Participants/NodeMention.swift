import DistCheckKernel

/// A value in a step that may stand for a node, with the place where it occurs.
struct NodeMention {
  /// A place that holds the same sort of value in every step.
  struct Slot: Hashable {
    enum Place { case argument, sender, receiver, content, channelIndex, entry, member, office }

    var place: Place
    /// The action, the kind of message, the channel, the collection or the field.
    var owner: String
    /// The label or the position within the owner.
    var label: String = ""
    /// The enum case that wraps the value, such as `replica`.
    var noun: String?

    var isAddress: Bool { place == .sender || place == .receiver }
    var isCollection: Bool { place == .entry || place == .member }
  }

  enum Side { case own, read, received, sent }

  /// A slot on one side of a step. A step can both receive and send messages of one kind.
  struct Source: Hashable {
    var slot: Slot
    var side: Side
  }

  var source: Source
  var key: NodeKey
  var value: Value?
}

extension SeenMessage {
  func mentions(on side: NodeMention.Side) -> [NodeMention] {
    var found: [NodeMention] = []
    func add(_ value: Value?, _ place: NodeMention.Slot.Place, _ owner: String, _ label: String = "") {
      guard let value, let key = NodeKey(value) else { return }
      let slot = NodeMention.Slot(place: place, owner: owner, label: label, noun: key.noun)
      found.append(NodeMention(source: .init(slot: slot, side: side), key: key, value: value))
    }

    add(from, .sender, kind)
    add(to, .receiver, kind)
    let parts = indices.enumerated().flatMap { $1.leaves(label: "\($0)") }
    let isInbox = parts.count == 1 && NameWords(channel).head(in: NameWords.inboxes) != nil
    for part in parts { add(part.value, isInbox ? .receiver : .channelIndex, channel, part.label) }
    for part in value.leaves(label: "") where !isAddress(part.label, part.value) {
      add(part.value, .content, kind, part.label)
    }
    return found
  }
}

extension SeenStep {
  var mentions: [NodeMention] {
    var found = received.flatMap { $0.mentions(on: .received) } + sent.flatMap { $0.mentions(on: .sent) }
    for part in arguments.enumerated().flatMap({ $1.leaves(label: "\($0)") }) {
      guard let key = NodeKey(part.value) else { continue }
      let slot = NodeMention.Slot(place: .argument, owner: pattern.name, label: part.label, noun: key.noun)
      found.append(NodeMention(source: .init(slot: slot, side: .own), key: key, value: part.value))
    }
    for write in writes {
      guard let collection = write.collection, let key = write.key else { continue }
      let slot = NodeMention.Slot(place: write.isMembership ? .member : .entry, owner: collection, noun: key.noun)
      found.append(NodeMention(source: .init(slot: slot, side: .own), key: key))
    }
    return found + offices
  }

  /// The array elements that the step reads. They reveal what a number stands for, but not who takes the step.
  var readMentions: [NodeMention] {
    readEntries.compactMap { collection, index in
      NodeKey(.integer(index)).map {
        NodeMention(source: .init(slot: .init(place: .entry, owner: collection), side: .read), key: $0)
      }
    }
  }

  /// The nodes that fields such as `leader` refer to.
  var offices: [NodeMention] {
    fields.compactMap { field in
      guard NameWords.offices.contains(field.name), let key = NodeKey(field.value),
        key.isNumber || field.value.asString != nil
      else { return nil }
      return NodeMention(source: .init(slot: .init(place: .office, owner: field.name), side: .own), key: key)
    }
  }
}

extension Value {
  /// The numbers, strings, identities and simple cases in a value, each with its nearest label.
  func leaves(label: String) -> [(label: String, value: Value)] {
    switch self {
    case .record(let fields):
      fields.enumerated().flatMap { $1.value.leaves(label: $1.isLabeled ? $1.name : "\(label).\($0)") }
    case .variant(let name, let payload) where standardLiteral == nil:
      NameWords.roles.contains(name) && NodeKey(self) != nil ? [(label, self)] : payload.leaves(label: label)
    case .packet(_, _, let body): body.leaves(label: label)
    default: NodeKey(self) == nil ? [] : [(label, self)]
    }
  }
}
