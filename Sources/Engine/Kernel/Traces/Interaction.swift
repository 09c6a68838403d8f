/// The process that takes a step, and the messages that the step sends and receives. A sequence diagram shows this
/// information.
///
/// Programs, services and `by` name the process explicitly. For other actions it is inferred from the specification's
/// types: it is the process among the step's arguments, or the only process whose map entry the step changes. Messages
/// are the contents of a `Network`.
public struct Interaction: Equatable, Sendable {
  public struct Message: Equatable, Sendable {
    /// The sender, or nil if neither the message nor the trace reveals it.
    public var sender: String?
    public var receiver: String?
    public var text: String

    public init(sender: String?, receiver: String?, text: String) {
      self.sender = sender
      self.receiver = receiver
      self.text = text
    }
  }

  /// The process, such as `s2`, or nil if the types do not reveal it.
  public var process: String?
  public var sent: [Message] = []
  /// The messages that the step takes from a network, or reads there.
  public var received: [Message] = []
  /// The messages that the step discards unread. This happens when the step ends the call that they belong to,
  /// withdraws them, or is a crash or a partition.
  package var dropped: [Message] = []

  public init() {}

  /// The name for the process that answers messages, if the specification gives it no identity.
  static let server = "server"
  /// The address of a service that any process of a role can answer.
  package static let anyServer = "any"
}

extension Trace {
  /// The interaction of each step. The time is linear in the length of the trace, the size of a state, and the number
  /// of messages in flight.
  public var interactions: [Interaction] { diagram.interactions }

  package var diagram: (interactions: [Interaction], presentation: TracePresentation) {
    var presentation = TracePresentation(self)
    guard let system else { return (steps.map { _ in Interaction() }, presentation) }
    var conversation = Conversation(InteractionFinder(system))
    for (index, step) in steps.enumerated() { conversation.add(step, from: index > 0 ? steps[index - 1].state : nil) }
    presentation.origins = conversation.origins
    presentation.defaults = TracePresentation.defaults(of: conversation.sentValues)
    return (conversation.finished(), presentation)
  }
}

/// Follows messages through a trace, and infers the senders and receivers of messages that have no addresses.
private struct Conversation {
  private struct Flight {
    var letter: InteractionFinder.Letter
    /// The position of the message among the interactions.
    var sentAt: (step: Int, position: Int)
    var removedAt: (step: Int, position: Int, isDropped: Bool)?
  }

  private let finder: InteractionFinder
  private var interactions: [Interaction] = []
  private var inFlight: [Flight] = []
  /// The messages whose receiver is unknown because they were lost.
  private var lost: [Flight] = []
  /// For each message case, the processes that have received such messages.
  private var receivers: [String: Set<String>] = [:]

  private(set) var origins: [[Int?]] = []
  private(set) var sentValues: [Value] = []

  init(_ finder: InteractionFinder) { self.finder = finder }

  mutating func add(_ step: Trace.Step, from before: Value?) {
    origins.append([])
    guard let before else { return interactions.append(Interaction()) }

    let exchange = finder.exchange(of: step, from: before)
    var interaction = Interaction()
    let isLoss = step.fault == .loss || step.fault == .overflow
    interaction.process = isLoss && !exchange.isNamed ? nil : process(of: exchange, isFault: step.fault != nil)

    let number = interactions.count
    for (position, letter) in exchange.received.enumerated() {
      let receiver = isLoss ? nil : interaction.process
      interaction.received.append(remove(letter, by: receiver, at: (number, position, false)))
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

  /// The process that takes a step. If a step receives a client's request and changes only that client's entry, it is
  /// attributed to the server.
  private func process(of exchange: InteractionFinder.Exchange, isFault: Bool) -> String? {
    if exchange.isNamed { return exchange.process }
    guard let letter = exchange.received.first, letter.isUnaddressed else {
      return exchange.process ?? (!isFault && exchange.sent.contains(where: \.isUnaddressed) ? Interaction.server : nil)
    }
    let sender = flight(of: letter).flatMap { message(inFlight[$0]).sender }
    guard let process = exchange.process else {
      return sender == Interaction.server ? finder.processes(in: letter.value).first : Interaction.server
    }
    return process == sender ? Interaction.server : process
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
    found.text = message(flight).text
    if message(flight).receiver == nil {
      interactions[flight.sentAt.step].sent[flight.sentAt.position].receiver = found.receiver
    }
    flight.removedAt = place
    if found.receiver == nil { lost.append(flight) }
    return found
  }

  /// The final interactions. Messages that nobody has received get the receiver that they were evidently meant for.
  mutating func finished() -> [Interaction] {
    for flight in lost + inFlight where flight.letter.canBeReceived && message(flight).receiver == nil {
      guard let sender = message(flight).sender else { continue }
      let mentioned = finder.processes(in: flight.letter.value).filter { $0 != sender }
      let known = receivers[flight.letter.kind] ?? [Interaction.server]
      let usualReceiver = known.count == 1 ? known.first : nil
      let receiver = Set(mentioned).count == 1 ? mentioned[0] : usualReceiver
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
