/// A message that a line sends or receives.
final class Message {
  /// Nil until a line that sends it was read.
  var sender: (process: Int, index: Int, file: String, line: Int)?
  /// The first line that receives it.
  var receiver: (process: Int, file: String, line: Int)?
  /// The processes that have received it before a line that sends it was read.
  var earlyReceivers: [Int] = []
  /// The assumptions of a search while the sender was not known: that it is still to come, or that there is none.
  var wasWaitedFor = false
  var wasTakenAsUnsent = false
}

/// Matches the lines that receive messages with those that send them.
struct MessageTable {
  private var open: [String: Message] = [:]
  /// Of messages whose senders every behaviour has passed, only a hash of the id is kept, and whether they were received.
  private var passed: [Int: Bool] = [:]
  /// The first thousand of these that no line had received when they were passed.
  private var passedUnreceived: [(id: String, file: String, line: Int)] = []

  var isEmpty: Bool { open.isEmpty && passed.isEmpty }

  mutating func add(_ event: LoggedEvent) throws {
    for id in event.sent {
      let message = self.message(id)
      guard let message, message.sender == nil else {
        throw event.error(
          "message \(id) is sent twice" + (message?.sender.map { ": before in \($0.file):\($0.line)" } ?? ""))
      }
      if message.earlyReceivers.contains(event.process) {
        throw event.error("message \(id) is sent here, but an earlier line of the same process receives it")
      }
      if message.wasTakenAsUnsent { throw NeedsWholeLog() }
      message.sender = (event.process, event.index, event.file, event.line)
    }
    for id in event.given.received {
      guard let message = message(id) else {
        passed[id.hashValue] = true
        continue
      }
      message.receiver = message.receiver ?? (event.process, event.file, event.line)
      if message.sender == nil { message.earlyReceivers.append(event.process) }
      if message.sender?.process != event.process { event.received.append(message) }
    }
  }

  /// Nil if it is among those that were passed.
  private mutating func message(_ id: String) -> Message? {
    if let known = open[id] { return known }
    guard passed.isEmpty || passed[id.hashValue] == nil else { return nil }
    let message = Message()
    open[id] = message
    return message
  }

  /// Forgets the messages that an event has sent.
  mutating func pass(_ event: LoggedEvent) {
    for id in event.sent {
      let isReceived = open.removeValue(forKey: id)?.receiver != nil
      passed[id.hashValue] = isReceived
      if !isReceived, passedUnreceived.count < 1000 { passedUnreceived.append((id, event.file, event.line)) }
    }
  }

  /// Messages that lines receive and no line sends, by the order of their first receipts.
  var unsent: [(id: String, file: String, line: Int)] {
    open.compactMap { id, message in message.sender == nil ? message.receiver.map { (id, $0.file, $0.line) } : nil }
      .sorted { ($0.1, $0.2, $0.0) < ($1.1, $1.2, $1.0) }
  }

  /// How many messages lines send and no line receives, and those whose ids are still known.
  var unreceived: (count: Int, known: [(id: String, file: String, line: Int)]) {
    let kept = open.compactMap { id, message in
      message.receiver == nil ? message.sender.map { (id, $0.file, $0.line) } : nil
    }
    let known = kept + passedUnreceived.filter { passed[$0.id.hashValue] == false }
    return (kept.count + passed.values.count { !$0 }, known.sorted { ($0.1, $0.2, $0.0) < ($1.1, $1.2, $1.0) })
  }

  var wasWaitedForInVain: Bool { open.values.contains { $0.wasWaitedFor && $0.sender == nil } }
}
