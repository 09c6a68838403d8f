import DistCheck

/// Maps etcd's log files, one for each node, to the steps of ``Election``.
struct EtcdLog<let nodes: Int, let terms: Int>: LogMapping {
  typealias Spec = Election<nodes, terms>

  /// The nodes share the clock of one machine, and etcd truncates timestamps to milliseconds.
  var order: LogOrder { .partial(skew: 0.002) }

  static func parts(_ line: LogValue) throws -> LogValue? {
    try line["msg"].matching(#"^newRaft (?<node>\w+) \[(?<verb>peers).*? term: (?<term>\d+)"#)
      ?? line["msg"].matching(
        #"^(raft.node: )?(?<node>\w+) (\[.*?\] )?(?<verb>became \w+|cast MsgVote for|received MsgVoteResp from"#
          + #"|elected leader|changed leader)( from \w+ to)?( (?<peer>\w+))?( \[.*\])? at term (?<term>\d+)$"#)
  }

  /// Rounds the terms up, so that most runs share one compilation.
  static func sizes(_ log: LogPreview) throws -> [Int] {
    let last = try log.distinct { try parts($0)?["term"] }.compactMap { Int($0) }.max() ?? 0
    return [try log.distinct { try parts($0)?["node"] }.count, (last / 32 + 1) * 32]
  }

  mutating func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
    guard let found = try Self.parts(line) else { return event.skip() }
    let node = try found["node"].as(Spec.Node.self)
    // A new node logs term 0 on its way to term 1.
    let term = Spec.Term(max(1, try found["term"].integer))
    switch (try found["verb"].string, try found["peer"].optional(Spec.Node.self)) {
    case ("peers", _): event.is("Restart", node)
    case ("became follower", _): event.is("BecomeFollower", node, term)
    case ("became candidate", _): event.is("BecomeCandidate", node)
    case ("became leader", _): event.is("BecomeLeader", node)
    case ("cast MsgVote for", let peer): event.is("Vote", node, peer)
    case ("received MsgVoteResp from", let peer): event.is("ReceiveVote", node, peer)
    case (_, let leader): event.is("HearLeader", node, leader)
    }
    event.actor(node)
    event.time = try line["ts"].time
    event.after("term", is: term) { s in s.term[node] }
  }
}
