import DistCheck

/// Linearizable reads in Raft that bypass the log, using either a read index or a lease.
///
/// Ongaro: Consensus: Bridging Theory and Practice, 2014, chapter 6, "Processing read-only queries more efficiently".
///
/// A leader may have been deposed without knowing it, and a new leader does not yet know which entries are committed. A
/// leader therefore starts by committing a blank entry in its own term. To serve a read, it records its commit index,
/// waits for a majority to acknowledge a fresh round of heartbeats, and replies once it has applied its log up to that
/// index. This approach does not rely on clocks.
///
/// A lease avoids the extra round of heartbeats. After acknowledging a heartbeat, a server refuses to vote for one
/// election timeout, so the leader can serve reads locally in the meantime. The lease runs from the start of the round,
/// and lasts for the election timeout divided by a bound on clock drift. If the leader's clock runs slower than this
/// bound allows, the leader can return a stale value.
///
/// Assumptions: heartbeats can be delayed or lost. We assume the guarantees that ``Raft`` checks: there is a single log
/// of committed entries, and every new leader holds all of them. Electing a leader and committing an entry are each one
/// atomic step involving a majority.
///
/// Reads are independent of each other, so the model tracks a single read at one server, called the reader, under
/// worst-case conditions. The reader learns of committed entries only while it is the leader. Its clock runs slow, and
/// all other clocks run fast. Other leaders send no heartbeats, since these could only depose the reader sooner or
/// delay an election.
///
/// Not modelled: leadership transfer, follower reads, and restarts (after which a server must wait for one election
/// timeout before voting).
struct RaftReads<let servers: Int>: Specification {
  enum Method { case readIndex, lease }
  var method = Method.readIndex
  var maxTerm = 2
  var maxWrites = 1
  /// How many heartbeats and acknowledgements can be in flight at once.
  var maxMessages = 1
  /// The election timeout, in ticks.
  var electionTimeout = 2
  /// The maximum factor by which other clocks can run faster than the leader's.
  var drift = 1
  /// The bound on `drift` that leaders assume.
  var driftBound = 1
  /// The servers that may stop permanently at any time. If any are listed, the rest must still make progress.
  var failing = Server.Set()
  /// Whether a new round of heartbeats can replace the one for which a read waits. That can starve the read.
  var abandonsRounds = true

  typealias Server = ID<Servers, servers>
  typealias Term = Bounded<0, 3>
  typealias Index = Bounded<0, 5>
  typealias Duration = Bounded<0, 6>

  struct Entry: Equatable {
    var term: Term
    var isWrite: Bool
  }
  enum Message: BitwiseCopyable {
    case heartbeat(term: Term, round: Counter)
    case acknowledgement(round: Counter)
  }

  struct State: BitwiseCopyable {
    var currentTerm = Server.Map<Term>(0)
    var leaders = Server.Set()
    /// The committed entries.
    var log = Log<5, Entry>()
    /// The time remaining until each server is willing to vote again.
    var loyalty = Server.Map<Duration>(0)
    var network = Network<2, Packet<Server, Message>>(.unordered.losing)

    var reader: Server
    var commitIndex: Index = 0, lastApplied: Index = 0
    /// The latest round of heartbeats, and who has acknowledged it.
    var round = Counter(), acknowledged = Server.Set()
    /// The time left on the lease that this round would grant, and on the reader's current lease.
    var offered: Duration = 0, lease: Duration = 0
    /// How many ticks in a row the reader's clock has missed.
    var lag: Duration = 0
    /// The read index of the pending read.
    var readIndex: Index?
    var answer: Int?

    /// The value that was committed when the read began.
    @Ghost var due = 0

    /// The state machine counts the writes that it has applied.
    func value(at index: Int) -> Int { log.indices.count { $0 <= index && log[$0].isWrite } }

    var readerLeads: Bool { leaders.contains(reader) }

    mutating func follow(_ i: Server, in term: Term) {
      currentTerm[i] = term
      leaders.remove(i)
      if i == reader {
        round = Counter()
        acknowledged = []
        offered = 0
        lease = 0
        readIndex = nil
      }
    }
  }

  var assumptions: Assumptions {
    Assume("a bound on drift is at least 1") { drift >= 1 && driftBound >= 1 }
  }

  var initial: Initial<State> {
    for i in survivors { State(reader: i) }
  }

  var interchangeable: Interchangeable { if failing.isEmpty { Server.self } }

  func beginRound(_ s: inout State) {
    s.round.makeLargest()
    s.acknowledged = [s.reader]
    if method == .lease { s.offered = Duration(electionTimeout / driftBound) }
  }

  /// Fairness applies only to survivors, so a failing server can stop at any point.
  /// Strong fairness is needed because messages can be lost and compete for network capacity.
  var fairness: Fairness { failing.isEmpty ? .none : .strong }
  var survivors: Server.Set { failing.complement }

  var actions: Actions<State> {
    Action("Elect", for: Server.self, Server.Set.self, fairness: fairness) { s, i, voters in
      s.currentTerm.max < maxTerm && voters.contains(i) && voters.isMajority
        && voters.allSatisfy { j in s.loyalty[j] == 0 }
    } then: { s, i, voters in
      let term: Term = s.currentTerm.max + 1
      for j in voters { s.follow(j, in: term) }
      s.leaders.insert(i)
    }
    .fair(for: Server.self, Server.Set.self) { _, _, voters in voters.isSubset(of: survivors) }

    /// A majority accepts an entry from leader i: first the blank one, then writes.
    Action("Commit", for: Server.self, Server.Set.self, fairness: fairness) { s, i, majority in
      s.leaders.contains(i) && majority.contains(i) && majority.isMajority
        && majority.allSatisfy { j in s.currentTerm[j] <= s.currentTerm[i] }
        && (s.log.last?.term != s.currentTerm[i] || s.value(at: s.log.lastIndex) < maxWrites)
    } then: { s, i, majority in
      for j in majority where j != i { s.follow(j, in: s.currentTerm[i]) }
      s.log.append(Entry(term: s.currentTerm[i], isWrite: s.log.last?.term == s.currentTerm[i]))
      if i == s.reader { s.commitIndex = Index(s.log.lastIndex) }
    }
    .fair(for: Server.self, Server.Set.self) { _, _, majority in majority.isSubset(of: survivors) }

    Action("Apply", fairness: fairness) { s in s.lastApplied = s.commitIndex }

    Action("BeginRound") { s in
      s.readerLeads && (abandonsRounds || s.readIndex == nil)
    } then: { s in
      beginRound(&s)
    }

    Action("SendHeartbeat", for: Server.self, fairness: fairness) { s, j in
      !s.acknowledged.isEmpty && !s.acknowledged.contains(j) && s.network.count < maxMessages
    } then: { s, j in
      s.network.send(.heartbeat(term: s.currentTerm[s.reader], round: s.round), from: s.reader, to: j)
    }
    .fair(for: Server.self) { _, j in survivors.contains(j) }

    On("HandleHeartbeat", \.network, Message.heartbeat, fairness: fairness) { s, m, term, round in
      if term < s.currentTerm[m.to] { return }
      s.follow(m.to, in: term)
      if method == .lease { s.loyalty[m.to] = Duration(electionTimeout) }
      s.network.send(.acknowledgement(round: round), from: m.to, to: m.from)
    }
    .fair(for: Packet<Server, Message>.self) { _, m in failing.isDisjoint(with: [m.from, m.to]) }

    On("HandleAcknowledgement", \.network, Message.acknowledgement, fairness: fairness) { s, m, round in
      guard round == s.round else { return }
      s.acknowledged.insert(m.from)
      if s.acknowledged.isMajority { s.lease = s.offered }
    }
    .fair(for: Packet<Server, Message>.self) { _, m in failing.isDisjoint(with: [m.from, m.to]) }

    Action("BeginRead", fairness: fairness) { s in
      s.readIndex == nil && s.readerLeads && (method == .readIndex || s.lease > 0)
        && s.commitIndex > 0 && s.log[s.commitIndex.value].term == s.currentTerm[s.reader]
    } then: { s in
      s.readIndex = s.commitIndex
      if method == .readIndex { beginRound(&s) }
      s.due = s.log.count { $0.isWrite }
    }

    Action("Answer", fairness: fairness) { s in
      guard let readIndex = s.readIndex else { return false }
      return s.lastApplied >= readIndex && (method == .lease || s.acknowledged.isMajority)
    } then: { s in
      s.answer = s.value(at: s.lastApplied.value)
    }

    if method == .lease {
      Action("Tick", for: Bool.self) { s, readerToo in
        readerToo || s.lag + 1 < drift
      } then: { s, readerToo in
        for i in Server.all where s.loyalty[i] > 0 { s.loyalty[i] -= 1 }
        s.lag = readerToo ? 0 : s.lag + 1
        if readerToo && s.offered > 0 { s.offered -= 1 }
        if readerToo && s.lease > 0 { s.lease -= 1 }
      }
    }

    Action("Lose", losing: \.network)
  }

  /// The search stops once the read is answered, except in liveness models, which need complete behaviours.
  func constraint(_ s: State) -> Bool { s.answer == nil || !failing.isEmpty }

  var properties: Properties<State> {
    /// The log orders the writes. A read must return a value that was the latest committed value at some point during
    /// the read.
    Always("reads are linearizable") { s in
      guard let answer = s.answer else { return true }
      return s.due <= answer && answer <= s.log.count { $0.isWrite }
    }

    Lemmas {
      Step("only the latest leader commits") { before, after in
        before.log == after.log
          || after.log.last?.term == after.currentTerm.max
            && after.leaders.contains { after.currentTerm[$0] == after.currentTerm.max }
      }
      Always("election safety") { s in
        s.leaders.allSatisfy { i in s.leaders.allSatisfy { j in i == j || s.currentTerm[i] != s.currentTerm[j] } }
      }
      Step("a leader is elected for a new term") { before, after in
        after.leaders.subtracting(before.leaders).allSatisfy { i in after.currentTerm[i] > before.currentTerm.max }
      }
      Always("only a leader has a lease") { s in s.lease == 0 || s.readerLeads }
      Always("only a leader collects acknowledgements") { s in s.acknowledged.isEmpty || s.readerLeads }
      Always("who acknowledges knows the leader's term") { s in
        s.network.allSatisfy { m in
          guard case .acknowledgement(s.round) = m.body else { return true }
          return s.currentTerm[m.from] >= s.currentTerm[s.reader]
        }
      }
      Step("terms never fall") { s, t in Server.all.allSatisfy { i in s.currentTerm[i] <= t.currentTerm[i] } }
      Step("the reader's indices never fall, and it applies only what is committed") { s, t in
        s.commitIndex <= t.commitIndex && s.lastApplied <= t.lastApplied && t.lastApplied <= t.commitIndex
          && t.commitIndex <= t.log.lastIndex
      }
    }

    Sometimes("the last leader reads all writes") { s in
      s.due == maxWrites && s.answer == maxWrites && s.currentTerm[s.reader] == maxTerm
    }
    Sometimes("a leader reads what an earlier one wrote") { s in
      s.answer != nil && s.log.contains { $0.isWrite && $0.term < s.currentTerm[s.reader] }
    }
    Sometimes("a read needs no write before it") { s in s.answer == 0 }
    if method == .lease {
      Sometimes("a read does not wait for heartbeats") { s in s.answer != nil && !s.acknowledged.isMajority }
    }
    Sometimes("a deposed leader answers") { s in s.answer != nil && s.currentTerm[s.reader] < s.currentTerm.max }

    // If another server leads the last term, the client has to send its read to that server instead.
    if !failing.isEmpty {
      Eventually("the read is answered") { s in
        s.answer != nil || s.leaders.contains { i in i != s.reader && s.currentTerm[i] >= maxTerm }
      }
    }
  }

  /// Applying entries changes nothing once a server has caught up.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("read index", RaftReads<3>()).symmetric()
    Model("read index, three terms", RaftReads<3>(maxTerm: 3)).symmetric()
    Model("read index, reordered", RaftReads<3>(maxMessages: 2)).symmetric()
    Model("lease", RaftReads<3>(method: .lease)).symmetric()
    Model("lease, drift within its bound", RaftReads<3>(method: .lease, drift: 2, driftBound: 2)).symmetric()

    // The followers' timeouts end while the slow leader still trusts its lease. They elect a new leader, which writes.
    Model("lease, drift beyond its bound", RaftReads<3>(method: .lease, drift: 2)).symmetric()
      .expects(.violates("reads are linearizable"))

    // Among three servers, any acknowledgement completes a majority.
    Scenario("a lease among five servers", RaftReads<5>(method: .lease)) {
      Check("s0 is the reader") { s in s.reader == 0 }
      "Elect(s0, {s0, s1, s2})"
      "BeginRound"
      for step in ["SendHeartbeat(s1)", "HandleHeartbeat", "HandleAcknowledgement"] { step }
      Check("no lease while s2 to s4 could elect a leader") { s in s.lease == 0 }
      for step in ["SendHeartbeat(s2)", "HandleHeartbeat", "HandleAcknowledgement"] { step }
      Check("s0 has a lease") { s in s.lease > 0 }
    }

    // A message to a stopped server is eventually dropped, which makes room for the next message.
    Model("one of three stops", RaftReads<3>(maxWrites: 0, failing: [0], abandonsRounds: false))
      .fairness(.weak, of: "Lose").checking("the read is answered")
    Model("two of three stop", RaftReads<3>(maxWrites: 0, failing: [0, 1], abandonsRounds: false))
      .fairness(.weak, of: "Lose").refutes("the read is answered")
  }
}
