/// The process that takes a step, and the messages that the step sends and receives. A sequence diagram shows this
/// information.
///
/// Programs, services and `by` name the process explicitly. For other actions it is inferred from the addresses of
/// messages, from the step's arguments, and from the part of the state that the step changes. Messages are the contents
/// of a `Network`, or of a collection that serves as one.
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

  /// The process, such as `s2`, or nil if the specification does not reveal it.
  public var process: String?
  public var sent: [Message] = []
  /// The messages that the step takes from a network, or reads there.
  public var received: [Message] = []
  /// The messages that the step discards unread. This happens when the step ends the call that they belong to,
  /// withdraws them, or is a crash or a partition.
  package var dropped: [Message] = []

  public init() {}

  package static let anyServer = "any"
}

extension Trace {
  /// The interaction of each step. The time is linear in the length of the trace, the size of a state, and the number
  /// of messages in flight. Unless the types name all processes, this also takes a few hundred random steps.
  public var interactions: [Interaction] { diagram().interactions }

  /// - Parameter infersParticipants: Whether to look for the participants that the types do not name.
  package func diagram(infersParticipants: Bool = true) -> (
    interactions: [Interaction], presentation: TracePresentation
  ) {
    var presentation = TracePresentation(self)
    guard let system, !steps.isEmpty else { return (steps.map { _ in Interaction() }, presentation) }

    let finder = InteractionFinder(system)
    var exchanges = zip(steps, steps.dropFirst()).map { finder.exchange(of: $1, from: $0.state ?? .absent) }
    if infersParticipants && !exchanges.isEmpty { infer(&exchanges, &presentation, of: system, finder) }

    var conversation = Conversation()
    for (step, exchange) in zip(steps.dropFirst(), exchanges) { conversation.add(exchange, fault: step.fault) }
    presentation.origins = conversation.origins
    presentation.defaults = TracePresentation.defaults(of: conversation.sentValues)
    let interactions = conversation.finished(finder)
    presentation.unnamed.removeAll { lane in
      !interactions.contains { $0.process == lane[0] || $0.sent.contains { $0.receiver == lane[0] } }
    }
    return (interactions, presentation)
  }

  private func infer(
    _ exchanges: inout [InteractionFinder.Exchange], _ presentation: inout TracePresentation,
    of system: TransitionSystem,
    _ finder: InteractionFinder
  ) {
    let collections = StateCollections(system)
    let isOpen = exchanges.contains { $0.hasUnaddressedMessage || $0.process == nil && collections.hasPlainPackets }
    guard isOpen || !collections.declaresParticipants,
      let participants = ParticipantFinder(self, of: system, collections, finder)
    else { return }
    presentation.unnamed = participants.unnamed.map { [$0.lane, $0.action] }
    presentation.assumed = participants.assumptions(inFirst: exchanges.count)

    if collections.declaresParticipants {
      for index in exchanges.indices {
        exchanges[index].complete(step: index, with: participants, namesQuietSteps: collections.hasPlainPackets)
      }
      return
    }

    presentation.networks = (presentation.networks + participants.channels).withoutRepetitions
    var places: [String] = []
    var labels: [String: String] = [:]
    for (index, step) in participants.steps.prefix(exchanges.count).enumerated() {
      // Without messages, an identity among the arguments is a surer sign than any name.
      if participants.channels.isEmpty && exchanges[index].process != nil { continue }
      let fallback = step.sent.isEmpty && step.received.isEmpty ? exchanges[index].process : nil
      exchanges[index] = InteractionFinder.Exchange(step: index, of: participants, places: &places)
      exchanges[index].process = exchanges[index].process ?? fallback
      if step.fate == .duplicated { presentation.duplications.append(index + 1) }
      for message in step.sent {
        // If any sender forwards the message, its label keeps the original sender.
        let label = participants.label(of: message, sentBy: exchanges[index].process)
        if label.count > labels["\(message.value)"]?.count ?? 0 { labels["\(message.value)"] = label }
      }
    }
    presentation.labels = labels.filter { $0 != $1 }.sorted { $0.key < $1.key }.map { [$0, $1] }
  }
}

extension InteractionFinder.Exchange {
  fileprivate var hasUnaddressedMessage: Bool { (sent + received).contains(where: \.isUnaddressed) }

  /// - Parameter places: The collections that have held a message so far. Their positions identify them.
  fileprivate init(step index: Int, of participants: ParticipantFinder, places: inout [String]) {
    let step = participants.steps[index]
    let process = participants.participant(ofStep: index)
    func letter(_ message: SeenMessage) -> InteractionFinder.Letter {
      if !places.contains(message.place) { places.append(message.place) }
      let body: Value = if case .packet(_, _, let body) = message.value { body } else { message.value }
      var letter = InteractionFinder.Letter(
        value: message.value, message: .init(sender: nil, receiver: nil, text: "\(body)"))
      letter.stays = message.stays
      letter.network = places.firstIndex(of: message.place)
      letter.copies = message.copies
      letter.expectedReceiver = participants.receiver(of: message, in: step)
      return letter
    }

    self.init(process: process, isNamed: process != nil)
    sent = step.sent.map(letter)
    for (position, message) in step.sent.enumerated() where process == nil {
      sent[position].message.sender = participants.sender(of: message)
    }
    // A step that is only called a loss has no fault by which a diagram could recognise it.
    let isDiscarding = step.fate == .lost && step.step.fault != .loss && step.step.fault != .overflow
    received = isDiscarding ? [] : step.received.map(letter)
    dropped = (isDiscarding ? step.received : step.dropped).map(letter)
    duplicates = step.fate == .duplicated
  }

  /// Adds what the types leave open in a specification with roles, services or packets.
  fileprivate mutating func complete(step index: Int, with participants: ParticipantFinder, namesQuietSteps: Bool) {
    if !isNamed && (hasUnaddressedMessage || process == nil && namesQuietSteps) {
      process = participants.participant(ofStep: index)
    }
    for (position, letter) in sent.enumerated() where letter.isUnaddressed {
      let message = participants.steps[index].sent.first { $0.value == letter.value }
      sent[position].expectedReceiver = message.flatMap { participants.receiver(of: $0, in: participants.steps[index]) }
    }
  }
}
