import DistCheck

/// Maps the log files of Redis Sentinel, one for each sentinel, to the steps of ``FailoverElection``.
struct SentinelLog: LogMapping {
  typealias Spec = FailoverElection<3, 32>

  static var pattern: String? { #"^\d+:X (?<time>\d+ \w+ \d+ [\d:.]+) . (?<message>.*)"# }

  /// The sentinels share the clock of one machine, and Redis truncates timestamps to milliseconds.
  var order: LogOrder { .partial(skew: 0.002) }

  /// The sentinel that wrote each file. A sentinel logs its own id only when it starts.
  var authors: [String: Spec.Sentinel] = [:]

  mutating func begin(_ log: LogPreview) throws {
    try log.forEachLine { line in
      if let start = try line["message"].matching(#"^Sentinel ID is (?<id>\w{8})"#) {
        authors[try line.file.string] = try start["id"].as(Spec.Sentinel.self)
      }
      return true
    }
  }

  func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
    guard let me = authors[try line.file.string] else { throw line.error("no line of this file has the sentinel's id") }
    event.actor(me)
    event.time = try line["time"].time

    let message = line["message"]
    if let found = try message.matching(#"^\+new-epoch (?<epoch>\d+)"#) {
      event.is("EnterEpoch", me, try found["epoch"].as(Spec.Epoch.self))
    } else if let found = try message.matching(#"^\+vote-for-leader (?<candidate>\w{8})\w+ (?<epoch>\d+)"#) {
      event.is("Vote", me, try found["candidate"].as(Spec.Sentinel.self), try found["epoch"].as(Spec.Epoch.self))
    } else if let found = try message.matching(#"^(?<voter>\w{8})\w+ voted for (?<candidate>\w{8})\w+ (?<epoch>\d+)"#) {
      let voter = try found["voter"].as(Spec.Sentinel.self)
      let epoch = try found["epoch"].as(Spec.Epoch.self)
      event.is("HearVote", me, voter, epoch)
      event.after("vote", is: try found["candidate"].as(Spec.Sentinel?.self)) { s in s.election[epoch].vote[voter] }
    } else if try message.string.hasPrefix("+try-failover") {
      event.is("TryFailover", me)
    } else if try message.string.hasPrefix("+elected-leader") {
      event.is("Lead", me)
    } else {
      event.skip()
    }
  }
}
