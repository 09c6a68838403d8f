import DistCheckRuntime

/// What a step does to the messages in flight. It is applied to lists from which the received message has been taken.
struct Effect: BitwiseCopyable {
  /// The received message, if it stays in flight.
  let kept: UInt16?
  let removal: MessageFilter
  let sent: UnsafeMutableBufferPointer<UInt32>
}

/// Numbers the effects of a search, and applies them to sets of lists.
final class Effects {
  /// The number of the effect that at most takes the received message.
  static var none: UInt32 { 0 }

  let numbers: SequenceNumbers
  private let diagrams: Diagrams
  private let filters: MessageFilters
  private let messages: MessageNumbers
  private let smallestCapacity: Int
  /// Whether the received message stays, the removed messages, and then the sent ones.
  private let words: FlatList<UInt32> = FlatList()

  init(_ diagrams: Diagrams, _ filters: MessageFilters, maxBytes: Int) throws(OutOfMemory) {
    numbers = try SequenceNumbers(maxBytes: maxBytes)
    self.diagrams = diagrams
    self.filters = filters
    messages = diagrams.messages
    smallestCapacity = messages.networks.reduce(.max) { min($0, $1.capacity) }
  }

  deinit { words.deallocate() }

  func number(keepsMessage: Bool, removal: UInt32, sent: UnsafeBufferPointer<UInt16>) -> UInt32 {
    guard keepsMessage || removal != 0 || !sent.isEmpty else { return Self.none }
    words.removeAll()
    words.append(keepsMessage ? 1 : 0)
    words.append(removal)
    for message in sent { words.append(UInt32(message)) }
    return numbers.number(of: words)
  }

  @inline(__always)
  subscript(number: UInt32, receiving message: UInt16?) -> Effect {
    let words = numbers[number]
    guard number != Self.none else { return Effect(kept: nil, removal: filters[0], sent: words) }
    return Effect(kept: words[0] == 1 ? message : nil, removal: filters[words[1]], sent: .init(rebasing: words[2...]))
  }

  private func key(_ message: some BinaryInteger) -> MessageKey {
    diagrams.order[UInt16(truncatingIfNeeded: message)]
  }

  private func isInGrowingNetwork(_ message: UInt32) -> Bool { messages.facts[Int(message)].order == .growing }

  /// - Parameter networks: A bit for each network that may lose the messages which the effect adds.
  func image(of set: Diagram, under effect: Effect, losingIn networks: UInt8 = 0) -> Diagram {
    func canBeLost(_ key: MessageKey) -> Bool { networks &>> messages.facts[Int(key.message)].network & 1 == 1 }

    var set = diagrams.dropping(effect.removal, from: set)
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
    return diagrams.sourcesOfDropping(effect.removal, among: set, into: targets)
  }

  /// The number of `sources`. The targets must be a part of the set's image.
  func sourceCount(among set: Diagram, under effect: Effect, into targets: Diagram) -> UInt64 {
    let isOneToOne = effect.removal.isEmpty && !effect.sent.contains(where: isInGrowingNetwork)
    return diagrams[isOneToOne ? targets : sources(among: set, under: effect, into: targets)].count
  }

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

  /// The lists of a set that a step leaves as they were.
  func unchanged(among set: Diagram, under effect: Effect, receiving message: UInt16?) -> Diagram {
    guard effect.kept == message else { return .empty }
    // An effect that only sends what it has removed leaves its own results as they are.
    if !effect.sent.isEmpty && effect.sent.allSatisfy({ effect.removal.contains(UInt16($0)) }) {
      let results = image(of: set, under: Effect(kept: nil, removal: effect.removal, sent: effect.sent))
      return diagrams.subtracting(diagrams.subtracting(results, from: set), from: set)
    }

    guard effect.sent.allSatisfy(isInGrowingNetwork) else { return .empty }
    var set = effect.removal.isEmpty ? set : diagrams.counting(effect.removal, from: 0, to: 0, in: set)
    for sent in effect.sent where UInt16(sent) != message {
      set = diagrams.prepending(key(sent), to: diagrams.taking(key(sent), from: set))
    }
    return set
  }
}
