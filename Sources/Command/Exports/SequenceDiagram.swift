import DistCheckKernel
import DistCheckReporting

/// An execution as processes and the messages between them.
package struct SequenceDiagram: Equatable {
  package struct Message: Equatable {
    package var text: String
    /// The sender and the receiver, as indices into `processes`.
    package var sender: Int
    package var receiver: Int
    /// The indices of the steps that send and receive the message. `receivedAt` is nil if the trace ends before the
    /// message is received.
    package var sentAt: Int
    package var receivedAt: Int?
    /// Whether the message is lost, rather than delivered, by the step that removes it from the network.
    package var isLost = false

    /// A note that says when the message was sent, for diagrams that draw it at its arrival. Nil unless other steps
    /// happened in between.
    var departure: String? { receivedAt.flatMap { $0 > sentAt + 1 ? "sent at \(sentAt + 1)" : nil } }
  }

  /// The processes: everything that takes a step, or sends or receives a message.
  package private(set) var processes: [String] = []
  /// The name of each process with its roles, such as `customer c0`. The roles are omitted if the name already shows
  /// them.
  private(set) var headings: [String] = []
  /// The process that takes each step; nil if there is none, or if it is unknown.
  package private(set) var owners: [Int?] = []
  /// The messages, in the order in which they were sent.
  package private(set) var messages: [Message] = []

  /// Builds the diagram of a trace. The running time is quadratic in the number of messages.
  package init(_ trace: Report.Trace) {
    let interactions = trace.steps.map(\.interaction)
    var participants: [String?] = []
    for interaction in interactions {
      participants.append(interaction.process)
      for message in interaction.received + interaction.dropped + interaction.sent {
        participants += [message.sender, message.receiver]
      }
    }

    processes = Self.sorted(participants.compactMap { $0 })
    headings = processes.map { name in
      let roles = trace.presentation.roles.filter { $0.first == name }.compactMap(\.last)
      return roles.allSatisfy(name.hasPrefix) ? name : "\(roles.joined(separator: ", ")) \(name)"
    }

    let processIndices = Dictionary(uniqueKeysWithValues: processes.enumerated().map { ($1, $0) })
    owners = interactions.map { $0.process.flatMap { processIndices[$0] } }

    var labels: [String: String] = [:]
    for pair in trace.presentation.labels where pair.count == 2 { labels[pair[0]] = pair[1] }

    /// The messages sent so far. A message without an address has no receiver until it is read.
    var sent: [(message: Interaction.Message, sender: Int?, step: Int, wasRead: Bool)] = []
    for (step, interaction) in interactions.enumerated() {
      for (position, message) in (interaction.received + interaction.dropped).enumerated() {
        // Shard output from earlier releases does not record when a message was sent.
        let origin: Int? = trace.presentation.origins.dropFirst(step).first?.dropFirst(position).first ?? nil
        // A message that stays on its network can have a different receiver each time it is read.
        let alike = sent.indices.filter {
          sent[$0].message.text == message.text && sent[$0].message.sender == message.sender
            && (origin ?? sent[$0].step) == sent[$0].step
        }
        let exact = alike.filter { sent[$0].message.receiver == message.receiver }
        let candidates = exact.isEmpty ? alike : exact
        guard let index = candidates.first(where: { !sent[$0].wasRead }) ?? candidates.last else { continue }
        let isDuplicated = trace.presentation.duplications.contains(step)
        sent[index].wasRead = true

        guard let sender = sent[index].sender,
          let receiver = message.receiver.flatMap({ processIndices[$0] }) ?? owners[step]
        else { continue }
        messages.append(
          Message(
            text: (labels[message.text] ?? message.text) + (isDuplicated ? " (duplicated)" : ""), sender: sender,
            receiver: receiver, sentAt: sent[index].step, receivedAt: step,
            isLost: position >= interaction.received.count || ["loss", "overflow"].contains(trace.steps[step].fault)))
      }
      for message in interaction.sent {
        sent.append((message, message.sender.flatMap { processIndices[$0] } ?? owners[step], step, false))
      }
    }

    for (message, sender, step, wasRead) in sent where !wasRead {
      guard let sender, let receiver = message.receiver.flatMap({ processIndices[$0] }) else { continue }
      messages.append(
        Message(text: labels[message.text] ?? message.text, sender: sender, receiver: receiver, sentAt: step))
    }
    messages.sort { ($0.sentAt, $0.receivedAt ?? .max, $0.receiver) < ($1.sentAt, $1.receivedAt ?? .max, $1.receiver) }
  }

  /// The distinct names. Types are in the order of their first appearance, and the processes of a type are sorted by
  /// number.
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
