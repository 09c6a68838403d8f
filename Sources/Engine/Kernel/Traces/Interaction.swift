/// Who takes a step, and which messages come and go with it: what a sequence diagram shows.
///
/// Programs, services and `by` say who takes a step. For other actions it follows from the types of the specification: a step
/// is taken by the process among its arguments, or by the one whose entry in a map alone it changes. Messages are what lies in
/// a `Network`.
public struct Interaction: Equatable, Sendable {
  public struct Message: Equatable, Sendable {
    /// Nil where neither the message nor the trace says.
    public var sender: String?
    public var receiver: String?
    public var text: String

    public init(sender: String?, receiver: String?, text: String) {
      self.sender = sender
      self.receiver = receiver
      self.text = text
    }
  }

  /// `s2`; nil where the types do not tell.
  public var process: String?
  public var sent: [Message] = []
  /// Those that the step takes off a network, or reads there.
  public var received: [Message] = []
  /// Messages that nobody will read, because the step has ended their call, withdraws them, or is a crash or a partition.
  package var dropped: [Message] = []

  public init() {}

  /// The name of the one who answers messages where the specification gives it no identity.
  static let server = "server"
  /// The address of a service that any process of a role can answer.
  package static let anyServer = "any"
}

extension Trace {
  /// One for each step. Linear in the length of the trace, the size of a state, and the number of messages on their way.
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

/// Follows messages through a trace, and gives those without addresses the processes that send and receive them.
private struct Conversation {
  private struct Flight {
    var letter: InteractionFinder.Letter
    /// Where it stands among the interactions.
    var sentAt: (step: Int, position: Int)
    var removedAt: (step: Int, position: Int, isDropped: Bool)?
  }

  private let finder: InteractionFinder
  private var interactions: [Interaction] = []
  private var underWay: [Flight] = []
  /// Those whose receiver is unknown, because they were lost.
  private var lost: [Flight] = []
  /// By case of a message, who has received such messages.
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
      underWay.append(Flight(letter: letter, sentAt: (number, position)))
    }
    interactions.append(interaction)
  }

  /// Who takes a step. One that changes only the entry of the client whose request it takes is the server's.
  private func process(of exchange: InteractionFinder.Exchange, isFault: Bool) -> String? {
    if exchange.isNamed { return exchange.process }
    guard let letter = exchange.received.first, letter.isUnaddressed else {
      return exchange.process ?? (!isFault && exchange.sent.contains(where: \.isUnaddressed) ? Interaction.server : nil)
    }
    let sender = flight(of: letter).flatMap { message(underWay[$0]).sender }
    guard let process = exchange.process else {
      return sender == Interaction.server ? finder.processes(in: letter.value).first : Interaction.server
    }
    return process == sender ? Interaction.server : process
  }

  /// The oldest copy on its way that the letter can be; nil if that is one of the initial state.
  private func flight(of letter: InteractionFinder.Letter) -> Int? {
    let copies = underWay.indices.lazy.filter { index in
      let other = underWay[index].letter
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
    origins[place.step].append(index.map { underWay[$0].sentAt.step } ?? (letter.copies > 0 ? 0 : nil))
    guard let index else { return found }
    var flight = letter.stays ? underWay[index] : underWay.remove(at: index)
    if letter.isPutBack { underWay.append(underWay.remove(at: index)) }
    // The message of a service has its label only where it is sent.
    if let receiver { receivers[flight.letter.kind, default: []].insert(receiver) }
    (found.sender, found.text) = (message(flight).sender, message(flight).text)
    if message(flight).receiver == nil {
      interactions[flight.sentAt.step].sent[flight.sentAt.position].receiver = found.receiver
    }
    flight.removedAt = place
    if found.receiver == nil { lost.append(flight) }
    return found
  }

  /// The interactions, in which messages that nobody has received go where they evidently would have gone.
  mutating func finished() -> [Interaction] {
    for flight in lost + underWay where flight.letter.canBeReceived && message(flight).receiver == nil {
      guard let sender = message(flight).sender else { continue }
      let mentioned = finder.processes(in: flight.letter.value).filter { $0 != sender }
      let known = receivers[flight.letter.kind] ?? [Interaction.server]
      let receiver = Set(mentioned).count == 1 ? mentioned[0] : known.count == 1 ? known.first : nil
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
