/// The process that takes a step, and the messages that the step sends and receives. A sequence diagram shows this
/// information.
///
/// Programs, services and `by` name the process explicitly. For other actions it is inferred from the addresses of
/// messages, from the step's arguments, and from the part of the state that the step changes. Messages are the contents
/// of a `Network`, or of a collection that serves as one.
package struct Interaction: Equatable, Sendable {
  package struct Message: Equatable, Sendable {
    /// The sender, or nil if neither the message nor the trace reveals it.
    package var sender: String?
    package var receiver: String?
    package var text: String

    package init(sender: String?, receiver: String?, text: String) {
      self.sender = sender
      self.receiver = receiver
      self.text = text
    }
  }

  /// The process, such as `s2`, or nil if the specification does not reveal it.
  package var process: String?
  package var sent: [Message] = []
  /// The messages that the step takes from a network, or reads there.
  package var received: [Message] = []
  /// The messages that the step discards unread. This happens when the step ends the call that they belong to,
  /// withdraws them, or is a crash or a partition.
  package var dropped: [Message] = []

  package init() {}

  package static let anyServer = "any"
}

/// Guesses who takes the steps of a trace, where the types of the specification do not say.
package protocol ParticipantInference {
  func complete(
    _ exchanges: inout [InteractionFinder.Exchange], _ presentation: inout TracePresentation, of trace: Trace,
    in system: TransitionSystem, _ finder: InteractionFinder)
}

extension Trace {
  /// The interaction of each step. The time is linear in the length of the trace, the size of a state, and the number
  /// of messages in flight. Unless the types name all processes, this also takes a few hundred random steps.
  package var interactions: [Interaction] { diagram().interactions }

  /// - Parameter infersParticipants: Whether to look for the participants that the types do not name.
  package func diagram(infersParticipants: Bool = true) -> (
    interactions: [Interaction], presentation: TracePresentation
  ) {
    var presentation = TracePresentation(self)
    guard let system, !steps.isEmpty else { return (steps.map { _ in Interaction() }, presentation) }

    let finder = InteractionFinder(system)
    var exchanges = zip(steps, steps.dropFirst()).map { finder.exchange(of: $1, from: $0.state ?? .absent) }
    if infersParticipants && !exchanges.isEmpty {
      system.presentation.participants?.complete(&exchanges, &presentation, of: self, in: system, finder)
    }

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
}
