import DistCheckRuntime

/// What a step does to the messages in flight. It is applied to lists from which the received message has been taken.
struct Effect: BitwiseCopyable {
  /// The received message, if it stays in flight.
  let kept: UInt16?
  let removal: MessageFilter
  /// The number of the `MessageUpdate` that follows the removal.
  let update: UInt32
  let sent: UnsafeMutableBufferPointer<UInt32>

  /// Whether the effect leaves the messages alone that it neither receives nor sends.
  var isLocal: Bool { removal.isEmpty && update == 0 }
}

/// Numbers the effects of a search, and applies them to sets of lists.
final class Effects {
  /// The positions in an effect's words. The effect that only takes the received message, and has no label, has none.
  private enum Word {
    static var keepsMessage: Int { 0 }
    static var removal: Int { 1 }
    static var update: Int { 2 }
    static var condition: Int { 3 }
    static var stepAtoms: Int { 4 }
    static var sent: Int { 5 }
  }

  let numbers: SequenceNumbers
  private let diagrams: Diagrams
  private let filters: MessageFilters
  private let messages: MessageNumbers
  private let smallestCapacity: Int
  private let words: FlatList<UInt32> = FlatList()

  init(_ diagrams: Diagrams, _ filters: MessageFilters, maxBytes: Int) throws(OutOfMemory) {
    numbers = try SequenceNumbers(maxBytes: maxBytes)
    self.diagrams = diagrams
    self.filters = filters
    messages = diagrams.messages
    smallestCapacity = messages.networks.reduce(.max) { min($0, $1.capacity) }
  }

  deinit { words.deallocate() }

  /// Steps with different labels get different numbers, so a learned step needs no field for its label.
  func number(
    keepsMessage: Bool, _ changes: NetworkQueries.Changes, _ label: StepLabel, sent: UnsafeBufferPointer<UInt16>
  ) -> UInt32 {
    guard keepsMessage || changes != NetworkQueries.Changes() || label != .none || !sent.isEmpty else { return 0 }
    words.removeAll()
    words.append(keepsMessage ? 1 : 0)
    words.append(changes.removal)
    words.append(changes.update)
    words.append(UInt32(bitPattern: label.condition))
    words.append(label.stepAtoms)
    for message in sent { words.append(UInt32(message)) }
    return numbers.number(of: words)
  }

  @inline(__always)
  subscript(number: UInt32, receiving message: UInt16?) -> Effect {
    let words = numbers[number]
    guard number != 0 else { return Effect(kept: nil, removal: filters[0], update: 0, sent: words) }
    return Effect(
      kept: words[Word.keepsMessage] == 1 ? message : nil, removal: filters[words[Word.removal]],
      update: words[Word.update], sent: .init(rebasing: words[Word.sent...]))
  }

  @inline(__always)
  func label(of number: UInt32) -> StepLabel {
    guard number != 0 else { return .none }
    let words = numbers[number]
    return StepLabel(condition: Int32(bitPattern: words[Word.condition]), stepAtoms: words[Word.stepAtoms])
  }

  /// Whether an effect does nothing but take the received message, if there is one.
  @inline(__always)
  func onlyTakes(_ number: UInt32) -> Bool {
    let words = numbers[number]
    return number == 0
      || words.count == Word.sent && words[Word.keepsMessage] | words[Word.removal] | words[Word.update] == 0
  }

  /// Whether an effect leaves the received message where it is.
  @inline(__always)
  func keepsMessage(_ number: UInt32) -> Bool {
    number != 0 && numbers[number][Word.keepsMessage] == 1 && numbers[number][Word.update] == 0
  }

  private func key(_ message: some BinaryInteger) -> MessageKey {
    diagrams.order[UInt16(truncatingIfNeeded: message)]
  }

  func isInGrowingNetwork(_ message: UInt32) -> Bool { messages.facts[Int(message)].order == .growing }

  /// - Parameter networks: A bit for each network that may lose the messages which the effect adds.
  func image(of set: Diagram, under effect: Effect, losingIn networks: UInt8 = 0) -> Diagram {
    func canBeLost(_ key: MessageKey) -> Bool { networks &>> messages.facts[Int(key.message)].network & 1 == 1 }

    var set = diagrams.dropping(effect.removal, from: set)
    if effect.update != 0 { set = diagrams.updating(set, by: filters.update(effect.update)) }
    if let kept = effect.kept.map({ key($0) }) {
      set = canBeLost(kept) ? diagrams.sendingOrLosing(kept, to: set) : diagrams.prepending(kept, to: set)
    }
    for message in effect.sent {
      let sent = key(message)
      set = canBeLost(sent) ? diagrams.sendingOrLosing(sent, to: set) : diagrams.sending(sent, to: set)
    }
    return set
  }

  /// The lists of a set whose images are among the targets.
  func sources(among set: Diagram, under effect: Effect, into targets: Diagram) -> Diagram {
    var targets = targets
    for message in effect.sent.reversed() { targets = diagrams.sourcesOfSending(key(message), into: targets) }
    if let kept = effect.kept { targets = diagrams.taking(key(kept), from: targets) }
    if effect.update != 0 {
      let remaining = diagrams.dropping(effect.removal, from: set)
      targets = diagrams.sourcesOfUpdating(by: filters.update(effect.update), among: remaining, into: targets)
    }
    return diagrams.sourcesOfDropping(effect.removal, among: set, into: targets)
  }

  /// The number of `sources`. The targets must be a part of the set's image.
  func sourceCount(among set: Diagram, under effect: Effect, into targets: Diagram) -> UInt64 {
    diagrams[isOneToOne(effect) ? targets : sources(among: set, under: effect, into: targets)].count
  }

  /// Whether an effect makes the same change to every list.
  func isOneToOne(_ effect: Effect) -> Bool { effect.isLocal && !effect.sent.contains(where: isInGrowingNetwork) }

  @inline(__always)
  func mayOverflow(_ set: Diagram, under effect: Effect) -> Bool {
    !effect.sent.isEmpty && Int(diagrams[set].longest) &+ effect.sent.count >= smallestCapacity
  }

  /// The lists of a set in which the sent messages exceed the capacity of a network.
  @inline(__always)
  func overflowing(among set: Diagram, under effect: Effect) -> Diagram {
    mayOverflow(set, under: effect) ? findOverflowing(among: set, under: effect) : .empty
  }

  private func findOverflowing(among set: Diagram, under effect: Effect) -> Diagram {
    let image = image(of: set, under: effect)
    var tooLong = Diagram.empty
    for (number, network) in messages.networks.enumerated() {
      let all = filters[filters.takeUnlisted(in: number)]
      tooLong = diagrams.union(tooLong, diagrams.counting(all, from: UInt16(network.capacity + 1), to: .max, in: image))
    }
    return sources(among: set, under: effect, into: tooLong)
  }

  // MARK: Steps that change nothing

  /// False if the effect changes every list, because the number of copies of some message rises or falls.
  func mayChangeNothing(_ effect: Effect, receiving message: UInt16?) -> Bool {
    if effect.update != 0 { return true }
    if let message, effect.kept == nil, !effect.sent.contains(UInt32(message)) { return false }
    return effect.sent.allSatisfy { isInGrowingNetwork($0) || effect.removal.contains(UInt16($0)) }
  }

  /// The lists of a set that a step leaves as they were. All these lists are without the received message.
  func unchanged(among set: Diagram, under effect: Effect, receiving message: UInt16?) -> Diagram {
    guard mayChangeNothing(effect, receiving: message) else { return .empty }
    if effect.update != 0 { return unchangedByUpdate(among: set, under: effect, receiving: message) }
    // Removing and then sending the same messages a second time changes nothing, so the images are the fixed points.
    guard effect.removal.isEmpty else { return diagrams.intersection(set, images(of: set, effect, message)) }

    var set = set
    for sent in effect.sent where UInt16(sent) != message {
      set = diagrams.prepending(key(sent), to: diagrams.taking(key(sent), from: set))
    }
    return set
  }

  /// The images in which the received message can be received again, without that message.
  private func images(of set: Diagram, _ effect: Effect, _ message: UInt16?) -> Diagram {
    let images = image(of: set, under: effect)
    return message.map { diagrams.taking(key($0), from: images) } ?? images
  }

  private func unchangedByUpdate(among set: Diagram, under effect: Effect, receiving message: UInt16?) -> Diagram {
    var unchanged = Diagram.empty
    if effect.removal.isEmpty && effect.sent.isEmpty && effect.kept == message {
      filters.update(effect.update).forEachChange { old, _ in filters.list(old) }
      unchanged = diagrams.counting(filters[filters.takeListed()], from: 0, to: 0, in: set)
    }

    // Any other unchanged list is among the images of all the others. Such lists are rare, so they are tested one by one.
    var rest = diagrams.subtracting(unchanged, from: set)
    while !diagrams.isAborted, case let fewer = diagrams.intersection(rest, images(of: rest, effect, message)),
      fewer != rest
    {
      rest = fewer
    }
    while !rest.isEmpty && !diagrams.isAborted {
      let list = diagrams.shortest(of: rest)
      if images(of: list, effect, message) == list { unchanged = diagrams.union(unchanged, list) }
      rest = diagrams.subtracting(list, from: rest)
    }
    return unchanged
  }
}
