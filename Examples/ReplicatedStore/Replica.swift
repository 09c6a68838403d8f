import Foundation

/// Runs a replica, which keeps the newest version that it has received and sends it in reply to every message.
///
/// - Parameter savesEvery: With 1, every version survives a crash. With 100, the replica saves only every hundredth
///   version but still acknowledges all of them, which is the deliberate bug.
func runReplica(_ node: Node, folder: URL, savesEvery: Int) throws {
  let file = folder.appending(path: "\(node.name).json")
  var stored = (try? JSONDecoder().decode(Version.self, from: Data(contentsOf: file))) ?? Version()
  try node.log("Start", version: stored.number)
  // The replica exits after five seconds without a request.
  while let message = try node.receive(until: .now + .seconds(5)) {
    if message.version.number > stored.number {
      stored = message.version
      if stored.number.isMultiple(of: savesEvery) {
        // Replace the file atomically. This survives a process crash; surviving a power cut would also need a sync.
        try JSONEncoder().encode(stored).write(to: file, options: .atomic)
      }
      try node.log("Store", version: stored.number)
    }
    try node.send(stored, request: message.request, to: message.from)
  }
}
