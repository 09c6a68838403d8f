import DistCheckKernel

/// What one step did: the messages that it sent and took, and the other parts of the state that it changed.
struct SeenStep {
  /// A change to the state, with the first index on the way to it.
  struct Write {
    /// The path without indices, such as `nodes.term`.
    var field: String
    /// The field of the outermost collection, such as `nodes`, and the changed entry.
    var collection: String?
    var key: NodeKey?
    /// The keys of that collection, if the step has neither added nor removed an entry.
    var fixedKeys: [Value]?
    /// Whether the key was only added to a set, or removed from it.
    var isMembership: Bool = false

    var root: String { String(field.prefix { $0 != "." }) }
  }

  /// What became of the messages in `received`.
  enum Fate { case delivered, lost, duplicated }

  let action: ActionTable
  let pattern: ActionPattern
  let step: Trace.Step
  var sent: [SeenMessage] = []
  var received: [SeenMessage] = []
  var dropped: [SeenMessage] = []
  var writes: [Write] = []
  /// The top-level fields that are known to affect the step. Only a few steps of each action are tested for this.
  var reads: [String] = []
  /// For each array in `reads` of which only one element affects the step, the index of that element.
  var readEntries: [(collection: String, index: Int)] = []
  private(set) var fate: Fate = .delivered
  /// The message in flight that is an argument of the step.
  private var chosen: SeenMessage?

  var fields: [Value.Field] { if case .record(let fields)? = step.state { fields } else { [] } }
  /// The arguments without the message, followed by the numbers in the action's name.
  var arguments: [Value] {
    (action.takesMessage != nil ? [] : step.arguments.filter { $0 != chosen?.value }) + pattern.numbers
  }

  /// Compares the states around a step. Until `keep(channels:)` is called, every candidate counts as a channel.
  init(
    _ step: Trace.Step, of action: ActionTable, _ pattern: ActionPattern, from before: Value, network: String?,
    _ collections: StateCollections
  ) {
    self.action = action
    self.pattern = pattern
    self.step = step
    let after = step.state ?? before
    let old = collections.messages(in: before)
    sent = collections.messages(in: after)
    for var message in old {
      if let index = sent.firstIndex(where: message.isCopy) {
        sent.remove(at: index)
      } else {
        message.copies = old.count(where: message.isCopy) - received.count(where: message.isCopy)
        received.append(message)
      }
    }

    let types = action.parameterTypes.map { "\($0)" }.filter { $0 != "Int" && $0 != "String" }
    func isChosen(_ message: SeenMessage) -> Bool {
      guard step.arguments.contains(message.value), let candidate = collections.candidates[message.channel] else {
        return false
      }
      if let network { return [network].covers(message.channel) && candidate.likelihood == .network }
      return types.contains(candidate.element.typeName) || action.takesMessage != nil
    }
    if let index = received.firstIndex(where: isChosen) {
      received.insert(received.remove(at: index), at: 0)
      chosen = received[0]
    } else if var message = old.first(where: isChosen) {
      message.copies = old.count(where: message.isCopy)
      // A step that takes a message and sends it again leaves the network as it was.
      message.stays = !(step.takesMessage && step.state != nil)
      if !message.stays { sent.append(message) }
      received.insert(message, at: 0)
      chosen = message
    } else if received.isEmpty, isCalledDuplication, var copy = sent.first, old.contains(where: copy.isCopy) {
      copy.stays = true
      received = [copy]
    }

    guard case .record(let oldFields) = before, case .record(let newFields) = after else { return }
    for (old, new) in zip(oldFields, newFields) where collections.roots.contains(where: { $0.name == old.name }) {
      compare(old.value, new.value, Write(field: old.name))
    }
  }

  private var isCalledDuplication: Bool {
    action.takesMessage == nil
      && (step.fault == .duplication || NameWords(action.name).mentions(NameWords.duplications))
  }

  private mutating func compare(_ old: Value, _ new: Value, _ write: Write) {
    guard old != new else { return }
    if case .record(let oldFields) = old, case .record(let newFields) = new, oldFields.count == newFields.count {
      for index in oldFields.indices {
        var inner = write
        inner.field = Value.path(write.field, oldFields[index].name, index)
        compare(oldFields[index].value, newFields[index].value, inner)
      }
      return
    }

    guard write.collection == nil else { return writes.append(write) }
    var inner = write
    inner.collection = write.field
    if let oldEntries = old.indexedEntries, let newEntries = new.indexedEntries {
      let keys = oldEntries.map(\.key)
      if keys == newEntries.map(\.key) { inner.fixedKeys = keys }
      if inner.fixedKeys == nil && old.asArray != nil { return writes.append(inner) }
      for key in keys + Value.difference(newEntries.map(\.key), keys) {
        inner.key = NodeKey(key)
        let values = [oldEntries, newEntries].map { $0.first { $0.key == key }?.value ?? .name("no entry") }
        compare(values[0], values[1], inner)
      }
    } else if case .set(let oldMembers) = old, case .set(let newMembers) = new {
      let changed = Value.difference(oldMembers, newMembers) + Value.difference(newMembers, oldMembers)
      inner.key = changed.count == 1 ? NodeKey(changed[0]) : nil
      inner.isMembership = true
      writes.append(inner)
    } else {
      writes.append(write)
    }
  }

  /// Forgets the elements of all other collections.
  mutating func keep(channels: [String]) {
    sent.removeAll { !channels.contains($0.channel) }
    received.removeAll { !channels.contains($0.channel) }
    writes.removeAll { channels.covers($0.field) }
    if let message = chosen, !channels.contains(message.channel) { chosen = nil }
  }

  /// A step that imitates a fault may count how often it has happened.
  private var onlyCounts: Bool { writes.allSatisfy { $0.collection == nil && $0.field == $0.root } && writes.count < 2 }
  /// Whether the step does nothing with the messages that it removes.
  var isIdle: Bool { action.takesMessage == nil && sent.isEmpty && onlyCounts }
  var removed: [SeenMessage] { received.filter { !$0.stays } }

  /// Decides which messages are lost, duplicated or discarded.
  ///
  /// - Parameters:
  ///   - onlyLoses: Whether the action never does anything with a message, unlike another action.
  ///   - ignoresMessages: Whether the step would do the same without the messages that it removes.
  mutating func decideFate(onlyLoses: Bool, ignoresMessages: @autoclosure () -> Bool) {
    guard let first = received.first else { return }
    if step.fault == .loss || step.fault == .overflow || onlyLoses && removed.count == 1 {
      fate = .lost
    } else if first.stays, sent.count == 1, sent[0].isCopy(of: first), onlyCounts {
      fate = .duplicated
      sent = []
    } else if chosen != nil {
      dropped = Array(received.dropFirst())
      received = [first]
    } else if step.fault != nil || !removed.isEmpty && ignoresMessages() {
      dropped = removed
      received.removeAll { !$0.stays }
    }
  }
}

extension StateCollections {
  func channels(usedBy steps: [SeenStep]) -> [String] {
    let hasNetwork = candidates.values.contains { $0.likelihood == .network }
    var channels: [String] = []
    for likelihood in [Likelihood.network, .named, .addressed, .likely, .possible] {
      if hasNetwork && likelihood < .named || likelihood == .possible && !channels.isEmpty { break }
      let surer = channels
      for (field, candidate) in candidates.sorted(by: { $0.key < $1.key }) where candidate.likelihood == likelihood {
        func count(_ messages: [SeenMessage]) -> Int { messages.count { $0.channel == field && !$0.stays } }
        // An array with a value for each node never changes its length.
        let isResized = steps.contains { count($0.sent) != count($0.received) }
        // A list of unacknowledged messages shrinks only when a message arrives from elsewhere.
        let isConsumed = steps.contains { step in
          step.received.contains { $0.channel == field } && !step.received.contains { surer.contains($0.channel) }
        }
        if likelihood == .network || isResized && isConsumed { channels.append(field) }
      }
    }
    return channels
  }
}
