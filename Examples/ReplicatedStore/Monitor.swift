import DistCheck
import Foundation

/// Checks the running store against its specification, and measures how long the checks take.
struct Monitor {
  private let log: LogMonitor<ReplicatedStoreLog>
  private var costs: [Duration] = []

  init() throws { log = try LogMonitor(ReplicatedStoreLog()) }

  /// Whether the specification has allowed every line so far.
  var fits: Bool { log.verdict.fits }

  var lineCount: Int { costs.count }

  mutating func observe(_ line: String) throws {
    let start = Self.processorTime
    let verdict = try log.observe(line)
    costs.append(Self.processorTime - start)
    if !verdict.fits {
      let event = try JSONDecoder().decode(LogLine.self, from: Data(line.utf8))
      print("\(event.process).ndjson:\(event.seen[event.process]!): \(verdict)\n\(log.explanation)")
    }
  }

  /// This thread's CPU time. Time spent waiting for a processor should not count towards the monitor's cost.
  private static var processorTime: Duration {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }

  var summary: String {
    let sorted = costs.sorted()
    func cost(_ share: Double) -> String {
      sorted.isEmpty ? "-" : String(format: "%.1f µs", sorted[Int(share * Double(sorted.count - 1))] / .microseconds(1))
    }
    return "\(lineCount) lines; the monitor took \(cost(0.5)) for one (median), \(cost(0.99)) (99th percentile)"
  }
}

/// Reads a pipe line by line.
struct Lines {
  private let file: Int32
  private var text: [UInt8] = []

  init(file: Int32) { self.file = file }

  /// The next line; nil if none has come by the deadline.
  mutating func next(until deadline: ContinuousClock.Instant) -> String? {
    while true {
      if let end = text.firstIndex(of: UInt8(ascii: "\n")) {
        defer { text.removeSubrange(...end) }
        return String(decoding: text[..<end], as: UTF8.self)
      }
      guard isReadable(file, until: deadline) else { return nil }
      var bytes = [UInt8](repeating: 0, count: 65_536)
      let count = read(file, &bytes, bytes.count)
      guard count > 0 else { return nil }
      text += bytes[..<count]
    }
  }
}
