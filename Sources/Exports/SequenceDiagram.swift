import DistCheckCore
import DistCheckReporting

/// An execution as processes and the messages between them.
public struct SequenceDiagram: Equatable {
  public struct Message: Equatable {
    public var text: String
    /// Places among the processes.
    public var sender: Int
    public var receiver: Int
    /// Indices of steps; that of the receipt is nil while the message is on its way, or for ever.
    public var sentAt: Int
    public var receivedAt: Int?
    /// Whether the step that takes it off the network is the loss of it.
    public var isLost = false
  }

  /// What takes steps, and what messages go to or come from.
  public private(set) var processes: [String] = []
  /// For each step the process that takes it; nil where it is nobody's, or that is not known.
  public private(set) var owners: [Int?] = []
  /// In the order in which they were sent.
  public private(set) var messages: [Message] = []

  /// Quadratic in the number of messages that are on their way at a time.
  public init(_ trace: Report.Trace) {
    let interactions = trace.steps.map(\.interaction)
    processes = Self.sorted(
      interactions.flatMap { interaction in
        [interaction.process].compactMap { $0 }
          + (interaction.received + interaction.sent).flatMap { [$0.sender, $0.receiver].compactMap { $0 } }
      })
    let places = Dictionary(uniqueKeysWithValues: processes.enumerated().map { ($1, $0) })
    owners = interactions.map { $0.process.flatMap { places[$0] } }
    /// A message that does not say where it goes has no receiver before it is read.
    var sent: [(message: Interaction.Message, sender: Int?, step: Int, wasRead: Bool)] = []
    for (step, interaction) in interactions.enumerated() {
      for message in interaction.received {
        let candidates = sent.indices.filter { sent[$0].message == message }
        guard let place = candidates.first(where: { !sent[$0].wasRead }) ?? candidates.last else { continue }
        sent[place].wasRead = true
        guard let sender = sent[place].sender, let receiver = message.receiver.flatMap({ places[$0] }) ?? owners[step]
        else { continue }
        messages.append(
          Message(
            text: message.text, sender: sender, receiver: receiver, sentAt: sent[place].step, receivedAt: step,
            isLost: ["loss", "overflow"].contains(trace.steps[step].fault)))
      }
      for message in interaction.sent {
        sent.append((message, message.sender.flatMap { places[$0] } ?? owners[step], step, false))
      }
    }
    for (message, sender, step, wasRead) in sent where !wasRead {
      guard let sender, let receiver = message.receiver.flatMap({ places[$0] }) else { continue }
      messages.append(Message(text: message.text, sender: sender, receiver: receiver, sentAt: step))
    }
    messages.sort { ($0.sentAt, $0.receivedAt ?? .max, $0.receiver) < ($1.sentAt, $1.receivedAt ?? .max, $1.receiver) }
  }

  /// Each name once: kinds in the order in which they appear, and those of a kind by number.
  private static func sorted(_ names: [String]) -> [String] {
    var kinds: [String] = []
    var seen: Set<String> = []
    var entries: [(kind: Int, number: Int, name: String)] = []
    for name in names where seen.insert(name).inserted {
      let kind = String(name.reversed().drop { $0.isNumber })
      if !kinds.contains(kind) { kinds.append(kind) }
      let number = Int(name.dropFirst(kind.count)) ?? 0
      entries.append((kinds.firstIndex(of: kind)!, number, name))
    }
    return entries.sorted { ($0.kind, $0.number, $0.name) < ($1.kind, $1.number, $1.name) }.map(\.name)
  }
}
