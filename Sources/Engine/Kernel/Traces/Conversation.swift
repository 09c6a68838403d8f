/// Follows messages through a trace, and infers the senders and receivers of messages that have no addresses.
struct Conversation {
  private struct Flight {
    var letter: InteractionFinder.Letter
    /// The position of the message among the interactions.
    var sentAt: (step: Int, position: Int)
    var removedAt: (step: Int, position: Int, isDropped: Bool)?
  }

  private var interactions: [Interaction] = [Interaction()]
  private var inFlight: [Flight] = []
  private var lost: [Flight] = []
  /// For each message case, the processes that have received such messages.
  private var receivers: [String: Set<String>] = [:]

  private(set) var origins: [[Int?]] = [[]]
  private(set) var sentValues: [Value] = []

  mutating func add(_ exchange: InteractionFinder.Exchange, fault: FaultKind?) {
    origins.append([])
    var interaction = Interaction()
    let isLoss = fault == .loss || fault == .overflow
    interaction.process = isLoss && !exchange.isNamed ? nil : exchange.process

    let number = interactions.count
    for (position, letter) in exchange.received.enumerated() {
      let receiver = isLoss ? nil : exchange.duplicates ? letter.expectedReceiver : interaction.process
      interaction.received.append(remove(letter, by: receiver, at: (number, position, false)))
      if exchange.duplicates, let original = flight(of: letter) { inFlight.insert(inFlight[original], at: original) }
    }
    for (position, letter) in exchange.dropped.enumerated() {
      interaction.dropped.append(remove(letter, by: nil, at: (number, position, true)))
    }
    for (position, letter) in exchange.sent.enumerated() {
      interaction.sent.append(letter.message)
      interaction.sent[position].sender = letter.message.sender ?? interaction.process
      sentValues.append(letter.value)
      inFlight.append(Flight(letter: letter, sentAt: (number, position)))
    }
    interactions.append(interaction)
  }

  /// The index of the oldest matching message in flight, or nil if the message was already in the initial state.
  private func flight(of letter: InteractionFinder.Letter) -> Int? {
    let copies = inFlight.indices.lazy.filter { index in
      let other = inFlight[index].letter
      return letter.isCopy(of: other) && (letter.connection == nil || other.connection == letter.connection)
    }
    if letter.connection == nil && letter.copies > copies.count { return nil }
    return copies.dropFirst(letter.olderCopies).first ?? copies.last
  }

  private func message(_ flight: Flight) -> Interaction.Message {
    interactions[flight.sentAt.step].sent[flight.sentAt.position]
  }

  private mutating func remove(
    _ letter: InteractionFinder.Letter, by receiver: String?, at place: (step: Int, position: Int, isDropped: Bool)
  ) -> Interaction.Message {
    var found = letter.message
    found.receiver = found.receiver ?? receiver
    if let receiver { receivers[letter.kind, default: []].insert(receiver) }

    let index = flight(of: letter)
    origins[place.step].append(index.map { inFlight[$0].sentAt.step } ?? (letter.copies > 0 ? 0 : nil))
    guard let index else { return found }
    var flight = letter.stays ? inFlight[index] : inFlight.remove(at: index)
    if letter.isPutBack { inFlight.append(inFlight.remove(at: index)) }

    // Take the text from the sending step, because a service's message is labelled only there.
    if let receiver { receivers[flight.letter.kind, default: []].insert(receiver) }
    found.sender = message(flight).sender
    found.receiver = found.receiver ?? flight.letter.expectedReceiver
    found.text = message(flight).text
    if message(flight).receiver == nil {
      interactions[flight.sentAt.step].sent[flight.sentAt.position].receiver = found.receiver
    }
    flight.removedAt = place
    if found.receiver == nil { lost.append(flight) }
    return found
  }

  /// The final interactions. Messages that nobody has received get the receiver that they were evidently meant for.
  mutating func finished(_ finder: InteractionFinder) -> [Interaction] {
    for flight in lost + inFlight where flight.letter.canBeReceived && message(flight).receiver == nil {
      guard let sender = message(flight).sender else { continue }
      let mentioned = finder.processes(in: flight.letter.value).filter { $0 != sender }
      let known = receivers[flight.letter.kind] ?? []
      let usualReceiver = known.count == 1 ? known.first : nil
      let receiver = flight.letter.expectedReceiver ?? (Set(mentioned).count == 1 ? mentioned[0] : usualReceiver)
      guard receiver != sender else { continue }
      interactions[flight.sentAt.step].sent[flight.sentAt.position].receiver = receiver
      guard let (step, position, isDropped) = flight.removedAt else { continue }
      if isDropped {
        interactions[step].dropped[position].receiver = receiver
      } else {
        interactions[step].received[position].receiver = receiver
      }
    }
    return interactions
  }
}
