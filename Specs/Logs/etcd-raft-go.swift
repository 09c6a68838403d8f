import DistCheck

/// Maps the trace logs of etcd's Raft to ``EtcdRaft``. They come from go.etcd.io/raft, built with the tag `with_tla`.
///
/// Each line records an event at one server, and that server's state. Events that send or receive a message show the
/// message, too:
/// `{…, "event": {"name": "Ready", "nid": "1", "state": {"term": 1, "vote": "0", "commit": 5}, "role": "StateFollower", "log": 5, "conf": [["1", "2", "3"], []]}}`.
/// Each line corresponds to one step, and the lines are in order.
///
/// The log format was designed for the TLA+ specification Traceetcdraft.tla, which reads the same fields. The log must
/// show every server starting with empty storage, either by bootstrapping with its peers in ascending order or by
/// joining later. ``EtcdRaft`` does not model restarts, snapshots or learners, so a log that contains them is rejected.
///
/// Sizes and initial voters come from the log.
struct EtcdRaftLog<
  let servers: Int, let entries: Int, let messages: Int, let outbox: Int, let acks: Int, let runs: Int, let terms: Int,
  let indices: Int
>: LogMapping {
  typealias Spec = SizedEtcdRaft<servers, entries, messages, outbox, acks, runs, terms, indices>
  typealias Server = Spec.Server
  typealias Message = Spec.Message

  static func sizes(_ log: LogPreview) throws -> [Int] {
    let survey = try EtcdLogSurvey(log)
    // An invalid line can imply one more entry or message than it shows, and must be rejected without overflowing
    // anything. Sizes are rounded up so that similar logs share a compiled program.
    func room(_ most: Int, step: Int) -> Int { (most / step + 1) * step }
    let entries = room(survey.entries, step: 8)
    return [
      survey.servers.count, entries, room(survey.network.most, step: 16), room(survey.mostInOutbox, step: 4),
      room(survey.mostAcks, step: 4), room(survey.runs, step: 4), room(survey.terms, step: 16), entries + 1,
    ]
  }

  var specification: Spec {
    Spec(
      maxTerm: terms, maxEntries: entries, maxChanges: entries, maxMessages: messages, bootstraps: true,
      tracksSentCommit: true, transport: .unordered)
  }

  private(set) var initial: [Spec.State]?

  mutating func begin(_ log: LogPreview) throws {
    let survey = try EtcdLogSurvey(log)
    let names = survey.servers
    let founders = survey.founders
    try log.names(Server.self, are: names)
    let voters = Server.Set { i in i.index < names.count && founders.contains(names[i.index]) }
    // Keep the specification's own initial state if possible, since a rejected log can be replayed only from there.
    if voters != .all { initial = [specification.unstarted(founders: voters)] }
  }

  mutating func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
    // The program may write its other messages to the same log.
    guard line["tag"] == "trace" else { return event.skip() }
    let entry = line["event"]
    let i = try entry["nid"].as(Server.self)
    event.actor(i)
    switch entry["name"] {
    case "InitState": event.is("Start", i)
    case "BecomeFollower": event.is("BecomeFollower", i)
    case "BecomeCandidate": event.is("Timeout", i)
    case "BecomeLeader": event.is("BecomeLeader", i)
    case "Replicate": event.is("ClientRequest", i)
    case "Commit": event.is("AdvanceCommitIndex", i)
    case "Ready": event.is("Ready", i)
    case "ChangeConf": try readProposal(entry["prop"]["cc"]["changes"], i, &event)
    case "ApplyConfChange":
      event.is("ApplyConfChange", i)
      let new = try entry["prop"]["cc"]["newconf"].optional(Server.Set.self) ?? []
      event.after("newconf", is: new) { s in s.config[i].voters }
    case "SendRequestVoteRequest", "SendRequestVoteResponse", "SendAppendEntriesRequest", "SendAppendEntriesResponse":
      try readSending(entry, i, &event)
    case "ReceiveRequestVoteRequest", "ReceiveRequestVoteResponse", "ReceiveAppendEntriesRequest",
      "ReceiveAppendEntriesResponse":
      try readReceiving(entry, i, &event)
    default: throw entry["name"].error("there is no event \(entry["name"].shown)")
    }
    try readState(entry, i, &event)
  }

  private func readProposal(_ changes: LogValue, _ i: Server, _ event: inout LogEvent<Spec>) throws {
    guard try changes.elements.count == 1 else { throw changes.error("it is not one change") }
    let action = changes[0]["action"]
    let j = try changes[0]["nid"].as(Server.self)
    switch action {
    case "AddNewServer": event.is("AddNewServer", i, j)
    case "RemoveServer": event.is("DeleteServer", i, j)
    default: throw action.error("there is no change \(action.shown)")
    }
  }

  // MARK: Messages

  /// Maps a line that records a sent message. That message must be the last one in the sender's outbox.
  private func readSending(_ entry: LogValue, _ i: Server, _ event: inout LogEvent<Spec>) throws {
    let m = entry["msg"]
    let to = try m["to"].as(Server.self)
    let kind = try type(m)
    switch kind {
    case .vote: event.is("RequestVote", i, to)
    case .voteResp where to == i: event.is("RequestVote", i, i)
    case .voteResp: event.is("HandleRequestVoteRequest", i)
    case .app: event.is("AppendEntries", i, to)
    case .heartbeat: event.is("Heartbeat", i, to)
    case .appResp where to == i: event.is("AppendEntriesToSelf", i)
    case .appResp: event.is("HandleAppendEntriesRequest", i)
    case .heartbeatResp: event.is("HandleHeartbeat", i)
    }
    require("name", try entry["name"].string, toBe: "Send" + eventName(of: kind), &event)
    try readMessage(m, .sent(by: i), &event)
    // The leader's record of its own progress.
    let progress = entry["prop"]
    if progress.isPresent {
      event.after("prop.match", is: try progress["match"].integer) { s in s.progress[i][i].match.value }
      event.after("prop.next", is: try progress["next"].integer) { s in s.progress[i][i].next.value }
    }
  }

  private func readReceiving(_ entry: LogValue, _ i: Server, _ event: inout LogEvent<Spec>) throws {
    let m = entry["msg"]
    let from = try m["from"].as(Server.self)
    let to = try m["to"].as(Server.self)
    require("nid", i, toBe: to, &event)
    require("name", try entry["name"].string, toBe: "Receive" + eventName(of: try type(m)), &event)
    if from == i {
      event.is("Advance", i)
      try readMessage(m, .next(of: i), &event)
    } else {
      event.is("Receive")
      try readMessage(m, .received, &event)
    }
  }

  /// What follows "Send" or "Receive" in the name of an event.
  private func eventName(of type: Spec.MessageType) -> String {
    switch type {
    case .vote: "RequestVoteRequest"
    case .voteResp: "RequestVoteResponse"
    case .app, .heartbeat: "AppendEntriesRequest"
    case .appResp, .heartbeatResp: "AppendEntriesResponse"
    }
  }

  /// Rejects a line whose field has a value that is wrong in every state.
  private func require<V: Equatable>(_ name: String, _ value: V, toBe expected: V, _ event: inout LogEvent<Spec>) {
    if value != expected { event.before(name, is: value) { _ in expected } }
  }

  private func type(_ m: LogValue) throws -> Spec.MessageType {
    switch m["type"] {
    case "MsgVote": .vote
    case "MsgVoteResp": .voteResp
    case "MsgApp": .app
    case "MsgAppResp": .appResp
    case "MsgHeartbeat": .heartbeat
    case "MsgHeartbeatResp": .heartbeatResp
    default: throw m["type"].error("there is no message \(m["type"].shown)")
    }
  }

  private func readMessage(_ m: LogValue, _ place: Place, _ event: inout LogEvent<Spec>) throws {
    show("msg.type", try type(m), place, &event) { m in m.type }
    show("msg.from", try m["from"].as(Server.self), place, &event) { m in m.from }
    show("msg.to", try m["to"].as(Server.self), place, &event) { m in m.to }
    show("msg.term", try m["term"].integer, place, &event) { m in m.term.value }
    show("msg.index", try m["index"].integer, place, &event) { m in m.index.value }
    show("msg.logTerm", try m["logTerm"].integer, place, &event) { m in m.logTerm.value }
    show("msg.entries", try m["entries"].integer, place, &event) { m in m.entries.count }
    show("msg.commit", try m["commit"].integer, place, &event) { m in m.commit.value }
    show("msg.reject", try m["reject"].boolean, place, &event) { m in m.reject }
    show("msg.rejectHint", try m["rejectHint"].integer, place, &event) { m in m.rejectHint.value }
    // Only etcd's storage messages use this field.
    require("msg.vote", try m["vote"].string, toBe: "0", &event)
  }

  /// Where to find a message: at the end of its sender's outbox, at the front of a server's messages to itself, or in
  /// the step's parameter.
  private enum Place {
    case sent(by: Server)
    case next(of: Server)
    case received
  }

  private func show<V: Equatable>(
    _ name: String, _ value: V, _ place: Place, _ event: inout LogEvent<Spec>, _ read: @escaping (Message) -> V
  ) {
    switch place {
    case .sent(let i): event.after(name, is: value) { s in s.outbox[i].back.map(read) }
    case .next(let i): event.before(name, is: value) { s in s.acks[i].front.map(read) }
    case .received: event.parameter(name, is: value, read)
    }
  }

  // MARK: The state

  private func readState(_ entry: LogValue, _ i: Server, _ event: inout LogEvent<Spec>) throws {
    let state = entry["state"]
    let old = try fieldsBefore(entry)
    let vote = state["vote"] == "0" ? nil : try state["vote"].as(Server.self)
    show("term", try state["term"].integer, old, &event) { s in s.currentTerm[i].value }
    show("vote", vote, old, &event) { s in s.votedFor[i] }
    show("commit", try state["commit"].integer, old, &event) { s in s.commitIndex[i].value }
    show("role", try role(entry["role"]), old, &event) { s in s.role[i] }
    show("log", try entry["log"].integer, old, &event) { s in s.log[i].count }
    show("conf[0]", try entry["conf"][0].as(Server.Set.self), old, &event) { s in s.config[i].voters }
    show("conf[1]", try entry["conf"][1].as(Server.Set.self), old, &event) { s in s.config[i].outgoing }
  }

  /// The fields that are logged before the step changes them. All other fields are logged after the step.
  private func fieldsBefore(_ entry: LogValue) throws -> [String] {
    let name = try entry["name"].string
    switch name {
    case "BecomeFollower": return ["commit", "log", "conf[0]", "conf[1]"]
    case "ApplyConfChange": return ["conf[0]", "conf[1]"]
    case "Replicate", "ChangeConf": return ["log"]
    case "SendRequestVoteResponse":
      let isToItself = try entry["msg"]["from"].string == entry["msg"]["to"].string
      return isToItself ? [] : ["vote"]
    default:
      return name.hasPrefix("Receive") ? ["term", "vote", "commit", "role", "log", "conf[0]", "conf[1]"] : []
    }
  }

  private func role(_ value: LogValue) throws -> Spec.Role {
    switch value {
    case "StateFollower": .follower
    case "StateCandidate": .candidate
    case "StateLeader": .leader
    default: throw value.error("there is no role \(value.shown)")
    }
  }

  private func show<V: Equatable>(
    _ name: String, _ value: V, _ old: [String], _ event: inout LogEvent<Spec>,
    _ read: @escaping (borrowing Spec.State) -> V
  ) {
    if old.contains(name) {
      event.before(name, is: value, read)
    } else {
      event.after(name, is: value, read)
    }
  }
}

/// The result of a first pass over a log: the servers that take part, and the capacities that the specification needs.
struct EtcdLogSurvey {
  /// A message count that remembers its maximum.
  struct Gauge {
    private var count = 0
    private(set) var most = 0

    mutating func add() {
      count += 1
      most = max(most, count)
    }

    mutating func remove() { count = max(count - 1, 0) }

    mutating func clear() { count = 0 }
  }

  /// Messages that were sent and not received. A lost message stays among them, because no line shows the loss.
  private(set) var network = Gauge()
  private var outboxes: [String: Gauge] = [:]
  private var acks: [String: Gauge] = [:]
  private var names: Set<String> = []
  private var elections = 0
  private var commands = 0
  private var changes = 0
  private var longestLog = 0
  // Term 1 has no leader, so its lines show the bootstrap alone. They repeat it many times. We take the majority of
  // those lines, because otherwise one wrong line could change the initial state, and cause an earlier line to be
  // rejected.
  private var bootstrapLengths: [Int: Int] = [:]
  private var bootstrapMentions: [String: Int] = [:]

  init(_ log: LogPreview) throws {
    try log.forEachLine { line in
      if line["tag"] == "trace" { try note(line["event"]) }
      return true
    }
  }

  private mutating func note(_ entry: LogValue) throws {
    let i = try entry["nid"].name
    let length = try entry["log"].integer
    names.insert(i)
    longestLog = max(longestLog, length)
    switch entry["name"] {
    case "Ready": outboxes[i]?.clear()
    case "BecomeCandidate": elections += 1
    case "Replicate": commands += 1
    case "ChangeConf":
      changes += 1
      // A server can be added without ever starting.
      for change in try entry["prop"]["cc"]["changes"].elements { names.insert(try change["nid"].name) }
    case "ApplyConfChange":
      let voters = entry["prop"]["cc"]["newconf"]
      guard voters.isPresent, try entry["state"]["term"].integer == 1 else { break }
      bootstrapLengths[length, default: 0] += 1
      for voter in try voters.elements { bootstrapMentions[try voter.name, default: 0] += 1 }
    default:
      let m = entry["msg"]
      guard m.isPresent else { break }
      let isOwn = try m["from"].name == m["to"].name
      if try entry["name"].string.hasPrefix("Send") {
        outboxes[i, default: Gauge()].add()
        if isOwn { acks[i, default: Gauge()].add() } else { network.add() }
      } else if isOwn {
        acks[i]?.remove()
      } else {
        network.remove()
      }
    }
  }

  var mostInOutbox: Int { outboxes.values.map(\.most).max() ?? 0 }

  var mostAcks: Int { acks.values.map(\.most).max() ?? 0 }

  /// The highest term. Only an election begins a term after the first.
  var terms: Int { 1 + elections }

  /// The length of the longest log, capped at the total number of entries created in case a line is wrong.
  var entries: Int { min(max(longestLog, servers.count), founders.count + changes + commands) }

  /// The maximum number of runs in a log. Only a configuration change or a new term starts a run.
  var runs: Int { founders.count + changes + elections }

  /// The initial voters. A bootstrap makes one entry for each.
  var founders: [String] {
    let count = bootstrapLengths.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key ?? names.count
    let known = names.union(bootstrapMentions.keys).sorted(by: Self.precedes)
    let ranked = known.sorted { bootstrapMentions[$0, default: 0] > bootstrapMentions[$1, default: 0] }
    // A log can end before its bootstrap has named them all. These names sort after every number.
    let unnamed = (known.count..<max(known.count, 64)).map { "not named by the log \($0)" }
    return Array((ranked + unnamed).prefix(max(count, 0)))
  }

  /// The servers, in etcd's iteration order.
  var servers: [String] { names.union(founders).sorted(by: Self.precedes) }

  private static func precedes(_ left: String, _ right: String) -> Bool { (left.count, left) < (right.count, right) }
}
