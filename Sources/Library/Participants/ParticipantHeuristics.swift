import DistCheckKernel

/// Infers the lanes of a diagram from the names in a specification, and from the way in which its messages travel.
///
/// The heuristics are frozen. If they guess wrongly, a specification can name the participant of an action with `by`.
package struct ParticipantHeuristics: ParticipantInference {
  package init() {}

  package func complete(
    _ exchanges: inout [InteractionFinder.Exchange], _ presentation: inout TracePresentation, of trace: Trace,
    in system: TransitionSystem, _ finder: InteractionFinder
  ) {
    let collections = StateCollections(system)
    let isOpen = exchanges.contains { $0.hasUnaddressedMessage || $0.process == nil && collections.hasPlainPackets }
    guard isOpen || !collections.declaresParticipants,
      let participants = ParticipantFinder(trace, of: system, collections, finder)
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

    self.init(process: process)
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
