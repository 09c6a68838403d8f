import Foundation

/// A stored value and its version number.
struct Version: Codable {
  var number = 0
  var value = ""
}

/// A client's request to a replica, or the replica's reply.
struct Message: Codable {
  var from: String
  /// The number of the client's request. A reply carries the same number.
  var request: Int
  var version: Version
  /// The sender's vector clock.
  var seen: [String: Int]
}

/// A line of a log.
struct LogLine: Codable {
  var event: String
  var process: String
  var version: Int?
  var from: String?
  /// A vector clock: the number of lines from each process up to and including this line.
  var seen: [String: Int]
  /// Seconds since the machine was started.
  var time = ProcessInfo.processInfo.systemUptime
}

/// The networking and logging of one process. Its messages and log lines both carry its vector clock.
final class Node {
  static let replicas = ["replica-0", "replica-1", "replica-2"]
  static let all = replicas + ["writer", "reader-0", "reader-1"]

  let name: String
  private let network: Network
  private let file: FileHandle
  private var seen: [String: Int] = [:]

  /// - Parameter run: See ``Network/init(run:port:)``.
  init(_ name: String, run: pid_t, folder: URL) throws {
    self.name = name
    network = try Network(run: run, port: Self.port(of: name))
    let path = folder.appending(path: "\(name).ndjson")
    // After a crash the vector clock resumes from the last logged line.
    if let last = try Data(contentsOf: path).split(separator: UInt8(ascii: "\n")).last {
      seen = try JSONDecoder().decode(LogLine.self, from: last).seen
    }
    file = try FileHandle(forWritingTo: path)
    try file.seekToEnd()
  }

  private static func port(of name: String) -> Int { 7001 + all.firstIndex(of: name)! }

  /// Logs a step. Call this after the step has taken effect, and before another process can hear of it.
  ///
  /// The line goes to this process's log file, and to the monitor through standard output. All processes share that
  /// pipe, so the monitor receives the lines in causal order: an event is always written after its causes.
  func log(_ event: String, version: Int? = nil, from: String? = nil) throws {
    seen[name, default: 0] += 1
    let encoder = JSONEncoder()
    encoder.outputFormatting = .sortedKeys
    let line = LogLine(event: event, process: name, version: version, from: from, seen: seen)
    let text = try encoder.encode(line) + Data("\n".utf8)
    try file.write(contentsOf: text)
    try FileHandle.standardOutput.write(contentsOf: text)
  }

  func send(_ version: Version, request: Int, to other: String) throws {
    let message = Message(from: name, request: request, version: version, seen: seen)
    network.send(try JSONEncoder().encode(message), to: Self.port(of: other))
  }

  /// The next message; nil if none has come by the deadline.
  func receive(until deadline: ContinuousClock.Instant) throws -> Message? {
    guard let datagram = network.receive(until: deadline) else { return nil }
    let message = try JSONDecoder().decode(Message.self, from: datagram)
    seen.merge(message.seen) { max($0, $1) }
    return message
  }
}
