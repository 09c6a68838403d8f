import Foundation

/// Runs the writer, which keeps writing new versions.
func runWriter(_ node: Node) throws {
  var client = Client(node: node)
  for number in 1... {
    try node.log("BeginWrite", version: number)
    try client.send(Version(number: number, value: "value \(number)"))
    try node.log("EndWrite", version: number)
  }
}

/// Runs a reader, which keeps reading the newest version and writing it back to a majority.
func runReader(_ node: Node) throws {
  var client = Client(node: node)
  while true {
    try node.log("BeginRead")
    var newest = Version()
    // Sending version 0 acts as a query: no replica stores it, but each replies with its own version.
    try client.send(newest) { answer in
      try node.log("Hear", version: answer.version.number, from: answer.from)
      if answer.version.number > newest.number { newest = answer.version }
    }
    try client.send(newest)
    try node.log("EndRead", version: newest.number)
  }
}

private struct Client {
  let node: Node
  private var request = 0

  init(node: Node) { self.node = node }

  /// Sends a version to all replicas, and retries those that have not replied until a majority has answered.
  mutating func send(_ version: Version, _ hear: (Message) throws -> Void = { _ in }) throws {
    request += 1
    var silent = Set(Node.replicas)
    func isDone() -> Bool { 2 * silent.count < Node.replicas.count }
    while !isDone() {
      for replica in silent { try node.send(version, request: request, to: replica) }
      let patience = ContinuousClock.now + .milliseconds(20)
      while !isDone(), let answer = try node.receive(until: patience) {
        // Ignore late replies to earlier requests, and duplicate replies.
        guard answer.request == request, silent.remove(answer.from) != nil else { continue }
        try hear(answer)
      }
    }
  }
}
