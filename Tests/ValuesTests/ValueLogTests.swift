import DistCheckConformance
import DistCheckLogs
import DistCheck
import TestSupport
import Testing

@Suite(.timed) struct ValueLogTests {
  struct BoardLog: LogMapping {
    typealias Spec = JobBoard

    mutating func read(_ line: LogValue, _ event: inout LogEvent<JobBoard>) throws {
      event.is("Post", try line["name"].optional(String.self))
      if let size = try line["size"].optional(Int.self) {
        event.parameter("size", is: size) { (name: String) in name.count }
      }
      if let name = try line["adds"].optional(String.self) { event.adds(name, to: "seen") { $0.seen } }
      if let name = try line["removes"].optional(String.self) { event.removes(name, from: "seen") { $0.seen } }
      if let jobs = try line["jobs"].optional([String: JobBoard.Job].self) { event.after("jobs", is: jobs) { $0.jobs } }
      if let seen = try line["seen"].optional(Set<String>.self) { event.after("seen", is: seen) { $0.seen } }
      if let load = try line["load"].optional(Double.self) { event.after("load", is: load) { $0.load } }
      if let chain = try line["chain"].optional(JobBoard.Chain.self) { event.after("chain", is: chain) { $0.chain } }
      if let slots = try line["slots"].optional([Int: Int].self) {
        event.before("slots", is: slots) { [1: $0.slots[1]] }
      }
      _ = try line["letter"].optional(Character.self)
    }
  }

  @Test(arguments: [
    (#"{"name": "ab"}"#, 1), (#"{"name": "c"}"#, 0), (#"{"size": 3}"#, 2), (#"{"adds": "ab"}"#, 1),
    (#"{"removes": "ab"}"#, 0), (#"{"jobs": {"ab": {"tries": 0, "owner": null}}}"#, 1),
    (#"{"jobs": [["ab", {"tries": 0, "owner": "x"}]]}"#, 0), (#"{"seen": ["ab", "ab"]}"#, 1), (#"{"load": 0.5}"#, 3),
    (#"{"load": 1}"#, 0), (#"{"chain": {"link": {"0": "ab", "1": "end"}}}"#, 1), (#"{"slots": {"1": 0}}"#, 3),
  ])
  func aLineSelectsStates(line: String, count: Int) throws {
    #expect(try LogMonitor(BoardLog()).observe(line) == (count == 0 ? .rejected : .fits(states: count)))
  }

  @Test func aRejectionShowsBothValues() throws {
    let monitor = try LogMonitor(BoardLog())
    try monitor.observe(#"{"name": "ab", "seen": ["c"]}"#)
    #expect(monitor.explanation.contains(#"log {"c"}, spec {"ab"}"#))
  }

  @Test(arguments: [
    (#"{"slots": [[1, 0], [1, 2]]}"#, "the key 1 occurs twice"), (#"{"slots": [[1]]}"#, "is not a [key, value] pair"),
    (#"{"slots": {"x": 0}}"#, "is not an integer"), (#"{"load": "high"}"#, "is not a valid Double"),
    (#"{"letter": "ab"}"#, "is not a valid Character"),
  ])
  func unreadableValues(line: String, reason: String) throws {
    let monitor = try LogMonitor(BoardLog())
    let error = #expect(throws: LogError.self) { try monitor.observe(line) }
    #expect(error?.reason.contains(reason) == true)
  }

  @Test(arguments: [
    (#"{"action": "Fill", "args": [0, 1], "changes": {"slots": "[1, 0]"}}"#, true),
    (#"{"action": "Fill", "args": [1, 0], "changes": {"slots": "[1, 0]"}}"#, false),
    (#"{"action": "Post", "args": ["ab"], "changes": {"last": "\"ab\""}}"#, true),
  ])
  func nativeArgumentsCountByPosition(line: String, fits: Bool) throws {
    let system = try JobBoard().lowered()
    let follower = try LogFollower(system, NativeLog(system), LogTracker.Options())
    _ = try follower.tracker.begin()

    let record = LogRecord()
    try record.read(Array(line.utf8), file: "log", line: 1)
    let event = try #require(try follower.read(record))
    #expect((follower.advance(event) != .rejected) == fits)
  }
}
