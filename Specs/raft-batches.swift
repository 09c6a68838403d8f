// distcheck: continued in Companions/raft-logs.swift
import DistCheck

/// Raft's log replication with requests that carry several entries.
///
/// Ongaro, Ousterhout: In Search of an Understandable Consensus Algorithm (extended version), 2014, section 5.3 and
/// figures 7 and 8.
///
/// A batch can overlap the follower's log: some entries may already be present, one may conflict, and the log may
/// extend past the end of the batch. The follower truncates its log only at the first conflict. It commits no further
/// than the last entry in the request, because it cannot tell whether any later entries match the leader's log.
///
/// In this model, a leader may send any part of its log at any time. This covers every strategy for managing
/// `nextIndex`, including backing up by one entry or a whole term, limiting the batch size, and pipelining requests.
/// The model therefore needs neither `nextIndex` nor replies to rejected requests.
///
/// ``RaftCluster``, below, defines the state and the rules for elections, client requests and commitment, and lists the
/// assumptions. Servers never restart here; see ``Raft`` for restarts and election messages.
struct RaftBatches<let servers: Int, let capacity: Int>: Specification {
  var maxTerm = 2
  /// The maximum length of a log.
  var maxEntries = 2
  /// How many messages can be in flight at once. With only one, there is no reordering.
  var maxMessages = 1
  /// Whether a follower caps its commit index at the end of the request, rather than at the end of its own log.
  var commitsOnlyWhatMatches = true
  /// Whether a leader counts replicas only for entries from its own term (section 5.4.2).
  var commitsOnlyOwnTerm = true
  /// The servers that may stop permanently at any time. If any are listed, the rest must still make progress.
  var failing = Server.Set()

  typealias Server = ID<Servers, servers>
  typealias Term = Bounded<0, 8>
  typealias Index = Bounded<0, capacity>
  typealias Base = RaftCluster<servers, capacity, 8, Log<capacity, Term>, Message>
  typealias State = Base.State

  /// We avoid `Log<capacity, Term>` because the compiler crashes on a payload whose size depends on `capacity`.
  typealias Request = RaftRequest<Term, Index, Log<8, Term>>
  enum Message: BitwiseCopyable {
    case appendEntries(Request)
    case success(term: Term, matchIndex: Index)
  }

  var base: Base { Base(maxTerm: maxTerm, maxEntries: maxEntries, failing: failing) }
  var interchangeable: Interchangeable { if failing.isEmpty { Server.self } }

  var actions: Actions<State> {
    base.elect
    base.clientRequest

    /// Leader i sends server j its entries after `previous`, up to `last`. A request with no entries is a heartbeat.
    Action("AppendEntries", for: Server.self, Server.self, Index.self, Index.self, fairness: base.fairness) {
      s, i, j, previous, last in
      s.leaders.contains(i) && i != j && previous <= last && last <= s.log[i].lastIndex && s.network.count < maxMessages
    } then: { s, i, j, previous, last in
      var request = Request(
        term: s.currentTerm[i], prevLogIndex: previous, prevLogTerm: s.log[i].term(at: previous.value)!, entries: Log(),
        leaderCommit: s.commitIndex[i])
      for index in previous.value..<last.value { request.entries.append(s.log[i][index + 1]) }
      s.network.send(.appendEntries(request), from: i, to: j)
    }
    .fair(for: Server.self, Server.self) { _, i, j in failing.isDisjoint(with: [i, j]) }

    On("HandleRequest", \.network, Message.appendEntries, fairness: base.fairness) { s, m, request in
      let i = m.to
      if request.term < s.currentTerm[i] { return }
      s.follow(i, in: request.term)
      var index = request.prevLogIndex.value
      guard s.log[i].term(at: index) == request.prevLogTerm else { return }
      for entry in request.entries {
        index += 1
        if s.log[i].term(at: index) == entry { continue }
        s.log[i].truncate(after: index - 1)
        s.log[i].append(entry)
      }
      let limit = Index(commitsOnlyWhatMatches ? index : s.log[i].lastIndex)
      s.commitIndex[i] = max(s.commitIndex[i], min(request.leaderCommit, limit))
      s.network.send(.success(term: request.term, matchIndex: Index(index)), from: i, to: m.from)
    }
    .fair(for: Packet<Server, Message>.self) { _, m in failing.isDisjoint(with: [m.from, m.to]) }

    On("HandleSuccess", \.network, Message.success, fairness: base.fairness) { s, m, term, matchIndex in
      if term == s.currentTerm[m.to] { s.matchIndex[m.to][m.from] = max(s.matchIndex[m.to][m.from], matchIndex) }
    }
    .fair(for: Packet<Server, Message>.self) { _, m in failing.isDisjoint(with: [m.from, m.to]) }

    base.commit(onlyOwnTerm: commitsOnlyOwnTerm) { s, i, n in s.commitIndex[i] = n }
    Action("Lose", losing: \.network)
  }

  var properties: Properties<State> {
    base.logMatching

    /// A server that lacks a committed entry does not lead the latest term, and no majority would vote for it.
    Always("leader completeness") { s in s.onlyCompleteLogsCanWin && s.latestLeaderIsComplete }

    /// No two servers ever commit different entries at the same index.
    Always("state machine safety") { s in
      Server.all.allSatisfy { i in s.log[i].agrees(with: s.committed, upTo: s.commitIndex[i].value) }
    }

    Step("nothing is uncommitted") { before, after in
      Server.all.allSatisfy { i in before.commitIndex[i] <= after.commitIndex[i] }
    }

    if maxEntries > 1 {
      Sometimes("a request has several entries") { s in
        s.network.contains {
          if case .appendEntries(let request) = $0.body { request.entries.count > 1 } else { false }
        }
      }
    }
    Sometimes("all servers commit a full log of the last term") { s in
      Server.all.allSatisfy { i in s.commitIndex[i] == maxEntries && s.log[i].last == Term(maxTerm) }
    }

    Lemmas { base.lemmas }
    base.progress(restarts: false)
  }

  static var models: Models {
    Model("two terms", RaftBatches<3, 3>()).symmetric()
    Model("three terms", RaftBatches<3, 3>(maxTerm: 3)).symmetric()
    Model("four terms, one entry", RaftBatches<3, 3>(maxTerm: 4, maxEntries: 1)).symmetric()
    Model("reordered", RaftBatches<3, 3>(maxTerm: 1, maxMessages: 2)).symmetric().nightly()
    Model("any messages", RaftBatches<3, 3>(maxMessages: 2)).symmetric().anyMessages()
    Model("three entries", RaftBatches<3, 3>(maxEntries: 3)).symmetric().nightly()
    Model("two terms, reordered", RaftBatches<3, 3>(maxMessages: 2)).symmetric().nightly()

    // The follower holds an entry from a deposed leader, and commits it when a heartbeat matches an earlier index.
    Model("commits to the end of its log", RaftBatches<3, 3>(commitsOnlyWhatMatches: false)).symmetric()
      .expects(.violates("state machine safety"))

    RaftFigures.figure7
    RaftFigures.figure8("figure 8, overwritten", .overwritten)
    RaftFigures.figure8("figure 8, committed", .committed)
    RaftFigures.figure8("figure 8, committed too early", .committedTooEarly).refutes("leader completeness")

    // A message to a stopped server is eventually dropped, which makes room for the next message.
    Model("one of three stops", RaftBatches<3, 3>(maxEntries: 1, failing: [0])).fairness(.weak, of: "Lose")
    Model("one of three stops, two entries", RaftBatches<3, 3>(maxTerm: 1, failing: [0])).fairness(.weak, of: "Lose")
    Model("two of three stop", RaftBatches<3, 3>(maxTerm: 1, maxEntries: 1, failing: [0, 1]))
      .fairness(.weak, of: "Lose").expects(.violates("the survivors commit the log of the last leader"))
  }
}

/// The state and rules shared by ``RaftBatches`` and ``RaftSnapshots``, independent of how the log is stored.
///
/// Assumptions: messages can be lost, and can be reordered if several are in flight. Duplication is modelled by
/// resending a request. An election is one atomic step involving a majority. An entry is represented by its term alone.
/// Guards bound the terms, the logs and the messages in flight.
struct RaftCluster<let servers: Int, let capacity: Int, let terms: Int, Stored: RaftLog, Message: BitwiseCopyable>
where Stored.Entry == Bounded<0, terms>, Stored.Whole == Log<capacity, Bounded<0, terms>> {
  var maxTerm: Int
  var maxEntries: Int
  var failing: Server.Set

  typealias Server = ID<Servers, servers>
  /// Term 0 is the initial term, and the last term of an empty log.
  typealias Term = Bounded<0, terms>
  typealias Index = Bounded<0, capacity>
  typealias Entries = Log<capacity, Term>

  struct State: Variables {
    var currentTerm = Server.Map<Term>(0)
    var log = Server.Map(Stored())
    var commitIndex = Server.Map<Index>(0)
    var leaders = Server.Set()
    /// For each leader, the index up to which each other server's log is known to match the leader's log.
    var matchIndex = Server.Map(Server.Map<Index>(0))
    var network = Network<2, Packet<Server, Message>>(.unordered.losing)

    @Ghost var committed = Entries()
    /// The log that the leader of each term had when it last appended to it.
    @Ghost var written = Term.Map(Entries())

    mutating func follow(_ i: Server, in term: Term) {
      currentTerm[i] = term
      leaders.remove(i)
      matchIndex[i] = Server.Map(0)
    }
  }

  /// Fairness applies only to survivors, so a failing server can stop at any point.
  /// Strong fairness is needed because messages can be lost and compete for network capacity.
  var fairness: Fairness { failing.isEmpty ? .none : .strong.each }
  var survivors: Server.Set { failing.complement }

  var elect: Action<State> {
    Action("Elect", for: Server.self, Server.Set.self, fairness: fairness) { s, i, voters in
      s.currentTerm.max < maxTerm && voters.contains(i) && voters.isMajority
        && voters.allSatisfy { j in s.log[i].end >= s.log[j].end }
    } then: { s, i, voters in
      let term: Term = s.currentTerm.max + 1
      for j in voters { s.follow(j, in: term) }
      s.leaders.insert(i)
    }
    .fair(for: Server.self, Server.Set.self) { _, _, voters in voters.isSubset(of: survivors) }
  }

  var clientRequest: Action<State> {
    Action("ClientRequest", for: Server.self, fairness: fairness) { s, i in
      s.leaders.contains(i) && s.log[i].lastIndex < maxEntries
    } then: { s, i in
      s.log[i].append(s.currentTerm[i])
      let term = s.currentTerm[i]
      let log = s.log[i].whole
      s.$written.update { $0[term] = log }
    }
    .fair(for: Server.self) { _, i in survivors.contains(i) }
  }

  /// Leader i commits the entries up to index n once a majority has stored them.
  @inline(__always)
  func commit(onlyOwnTerm: Bool = true, advance: @escaping (inout State, Server, Index) -> Void) -> Action<State> {
    Action("Commit", for: Server.self, Index.self, fairness: fairness) { s, i, n in
      n > s.commitIndex[i] && Server.Set { j in j == i || s.matchIndex[i][j] >= n }.isMajority
        && (s.log[i].term(at: n.value) == s.currentTerm[i] || !onlyOwnTerm)
    } then: { s, i, n in
      advance(&s, i, n)
      let log = s.log[i].whole
      s.$committed.update { while $0.count < n { $0.append(log[$0.count + 1]) } }
    }
    .fair(for: Server.self) { _, i in survivors.contains(i) }
  }
}

struct RaftRequest<Term: BitwiseCopyable, Index: BitwiseCopyable, Entries: BitwiseCopyable> {
  var term: Term
  var prevLogIndex: Index
  var prevLogTerm: Term
  var entries: Entries
  var leaderCommit: Index
}

protocol RaftLog: BitwiseCopyable {
  associatedtype Entry
  associatedtype Whole
  init()
  var lastIndex: Int { get }
  /// The term and index of the last entry. The log with the larger pair is more up-to-date.
  var end: (term: Entry, index: Int) { get }
  /// For the properties: all entries, even those that are no longer stored.
  var whole: Whole { get }
  /// The term of an entry, if the server knows it.
  func term(at index: Int) -> Entry?
  mutating func append(_ entry: Entry)
}

extension Log: RaftLog where Entry == Bounded<0, 8> {
  var end: (term: Entry, index: Int) { (last ?? 0, lastIndex) }
  var whole: Self { self }
  func term(at index: Int) -> Entry? { index == 0 ? 0 : contains(index: index) ? self[index] : nil }
}

extension RaftBatches {
  static func logs(of figure: String, _ terms: [Int]...) -> ScenarioItem<State> {
    Check("the logs are those of \(figure)") { s in Server.all.map { i in s.log[i].map { $0.value } } == terms }
  }
}

/// The figures of the paper, step by step.
enum RaftFigures {
  /// Server i is elected for the next term, and appends the given number of entries.
  static func lead(_ i: Int, by voters: [Int], appending count: Int) -> [String] {
    let names = (voters + [i]).sorted().map { "s\($0)" }.joined(separator: ", ")
    return ["Elect(s\(i), {\(names)})"] + Array(repeating: "ClientRequest(s\(i))", count: count)
  }

  /// Leader i sends each follower these entries in one request, which the follower accepts.
  static func copy(_ indices: ClosedRange<Int>, from i: Int, to followers: Int...) -> [String] {
    let range = "\(indices.lowerBound - 1), \(indices.upperBound)"
    return followers.flatMap { j in ["AppendEntries(s\(i), s\(j), \(range))", "HandleRequest", "HandleSuccess"] }
  }

  /// A history that produces the logs in figure 7, after which the leader of term 8 repairs them. The leader is
  /// s0, and followers (a) to (f) are s1 to s6. The paper gives a history only for (f); the rest is one
  /// possible reconstruction.
  static var figure7: Model {
    Scenario("figure 7", RaftBatches<7, 12>(maxTerm: 8, maxEntries: 12)) {
      for step in lead(0, by: [1, 2, 3], appending: 3) + copy(1...3, from: 0, to: 1, 2, 3, 4, 5, 6) { step }
      for step in lead(6, by: [0, 1, 2], appending: 3) + lead(6, by: [0, 1, 2], appending: 5) { step }
      for step in lead(5, by: [0, 1, 2], appending: 4) + copy(4...5, from: 5, to: 0, 1, 3, 4) { step }
      for step in copy(4...4, from: 5, to: 2) { step }
      for step in lead(0, by: [1, 2, 3], appending: 2) + copy(6...7, from: 0, to: 1, 3, 4) { step }
      for step in lead(3, by: [0, 1, 4], appending: 4) + copy(8...10, from: 3, to: 0, 4) { step }
      for step in copy(8...9, from: 3, to: 1) { step }
      for step in lead(4, by: [0, 1, 2], appending: 2) + lead(0, by: [1, 2, 5], appending: 0) { step }
      RaftBatches<7, 12>.logs(
        of: "figure 7",
        [1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
        [1, 1, 1, 4, 4, 5, 5, 6, 6],
        [1, 1, 1, 4],
        [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        [1, 1, 1, 4, 4, 4, 4],
        [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3])

      // The leader backs up until the follower accepts a request, and that single request repairs the whole log.
      "ClientRequest(s0)"
      for (j, agreed) in [(1, 9), (2, 4), (3, 10), (4, 10), (5, 5), (6, 3)] {
        for previous in (agreed + 1..<11).reversed() {
          "AppendEntries(s0, s\(j), \(previous), 11)"
          "HandleRequest"
          Check("s\(j) refuses") { s in s.network.isEmpty }
        }
        for step in copy(agreed + 1...11, from: 0, to: j) { step }
      }
      "Commit(s0, 11)"
      Check("all have the leader's log") { s in s.log.allSatisfy { $0 == s.log[0] } }
    }
  }

  enum Figure8Ending { case overwritten, committed, committedTooEarly }

  /// An entry is on a majority of the servers, and yet it is not safe. S1 to S5 of the figure are s0 to s4. Where the
  /// figure has a leader crash, this scenario just lets it go silent.
  static func figure8(_ name: String, _ ending: Figure8Ending) -> Model {
    typealias Five = RaftBatches<5, 3>
    return Scenario(name, Five(maxTerm: 5, maxEntries: 3, commitsOnlyOwnTerm: ending != .committedTooEarly)) {
      for step in lead(1, by: [0, 2], appending: 1) + copy(1...1, from: 1, to: 0, 2, 3, 4) { step }
      for step in lead(0, by: [1, 2], appending: 1) + copy(2...2, from: 0, to: 1) { step }
      Five.logs(of: "(a)", [1, 2], [1, 2], [1], [1], [1])
      for step in lead(4, by: [2, 3], appending: 1) { step }
      Five.logs(of: "(b)", [1, 2], [1, 2], [1], [1], [1, 3])
      for step in lead(0, by: [1, 2], appending: 1) + copy(2...2, from: 0, to: 1, 2) { step }
      Five.logs(of: "(c)", [1, 2, 4], [1, 2], [1, 2], [1], [1, 3])

      if ending == .committed {
        for step in copy(3...3, from: 0, to: 1, 2) { step }
        "Commit(s0, 3)"
        Five.logs(of: "(e)", [1, 2, 4], [1, 2, 4], [1, 2, 4], [1], [1, 3])
        Check("only s3 would vote for s4") { s in Five.Server.Set { j in s.log[4].end >= s.log[j].end } == [3, 4] }
      } else {
        if ending == .committedTooEarly { "Commit(s0, 2)" }
        for step in lead(4, by: [1, 2, 3], appending: 0) + copy(2...2, from: 4, to: 0, 1, 2, 3) { step }
        Five.logs(of: "(d)", [1, 3], [1, 3], [1, 3], [1, 3], [1, 3])
      }
    }
  }
}
