import DistCheck

/// Raft with explicit disk writes: the term, vote and entries are written separately, and a crash loses unsynced data.
///
/// Ongaro, "Consensus: Bridging Theory and Practice", 2014. Section 3.8 describes the persistent state, and section
/// 10.2.1 allows a leader to send an entry before writing it to its own disk. As in hashicorp/raft, the term and the
/// vote are stored under three separate keys.
///
/// A handler just queues up its writes, syncs and replies. The server then performs these operations in order, and can
/// crash between any two of them.
///
/// Assumptions: each write is atomic, and synced data is durable. Until a sync, the keys and the log may reach the disk
/// in any order, or not at all. Messages can be lost. For liveness, we also assume that timeouts do not compete, that
/// there is at most one crash, and that a message sent repeatedly is eventually delivered.
///
/// Bounds: a limited number of terms, one entry per term, and one message in flight. While a server performs its queued
/// operations, the others wait, since they cannot observe its disk anyway. Each request carries the leader's whole log,
/// and rejections are not sent. See ``Raft`` for the consistency check and message reordering.
struct RaftDisk<let servers: Int>: Specification {
  var maxTerm = 2
  /// How many servers may stop permanently at any time.
  var maxStopped = 0
  /// Whether a timeout waits until an election is needed. Only then must an election succeed.
  var isCalm = false
  var writesCandidateFirst = true
  var syncsEntries = true
  /// Whether the leader of the last term has to make progress, even after timeouts that compete.
  var checksLastLeader = false

  typealias Server = ID<Servers, servers>
  typealias Term = Bounded<0, 4>
  typealias Index = Bounded<0, 4>
  /// An entry is represented by its term alone.
  typealias Entries = Log<4, Term>
  enum Role: Enumeration { case follower, candidate, leader }

  enum Key: Enumeration { case currentTerm, voteTerm, candidate, log }
  struct Stored: BitwiseCopyable, Equatable {
    var currentTerm: Term = 0
    /// The term and the candidate of the last vote.
    var voteTerm: Term = 0
    var candidate: Server?
    var log = Entries()

    var votedFor: Server? { voteTerm == currentTerm ? candidate : nil }
  }

  enum Kind: Enumeration { case requestVote, vote, appendEntries, success }
  struct Message: NetworkMessage {
    var kind: Kind
    var from: Server
    var to: Server
    var term: Term
    /// In a request, the sender's log.
    var log = Entries()
    /// In a successful reply, the index up to which the logs agree.
    var matchIndex: Index = 0
  }

  enum Operation: BitwiseCopyable {
    case writeTerm(Term)
    case writeVoteTerm(Term)
    case writeCandidate(Server)
    case truncate(after: Index)
    case append(Term)
    case sync
    case grant(to: Server)
    case acknowledge(Index, to: Server)
  }

  /// The part of a server's state that is lost in a crash.
  struct Memory: BitwiseCopyable {
    var role = Role.follower
    var votesGranted = Server.Set()
    var matchIndex = Server.Map<Index>(0)
    var pending = Queue<7, Operation>()
  }

  struct State: Variables {
    var disk = Server.Map(Disk(Stored()))
    var memory = Server.Map(Memory())
    var up = Server.Set.all
    var network = Network<2, Message>(.unordered.losing)
    /// The leader of each term, and the entries that it has reported as committed.
    var elected = Map<Term, 5, Server.Set>(Server.Set())
    var committed = Map<Term, 5, Entries>(Entries())

    func term(_ i: Server) -> Term { disk[i].content.currentTerm }
    func log(_ i: Server) -> Entries { disk[i].content.log }
    func leads(_ i: Server) -> Bool { memory[i].role == .leader }
    var isIdle: Bool { memory.allSatisfy { $0.pending.isEmpty } }

    /// The others wait while a server has work to do, or a message to it is in flight.
    func hasTurn(_ i: Server) -> Bool {
      up.contains(i) && (isIdle ? network.allSatisfy { $0.to == i } : !memory[i].pending.isEmpty)
    }

    func takes(_ m: Message, _ kind: Kind) -> Bool {
      m.kind == kind && isIdle && up.contains(m.to) && m.term == term(m.to)
    }

    mutating func plan(_ i: Server, _ operation: Operation) { memory[i].pending.enqueue(operation) }

    mutating func persist(_ i: Server, _ write: Operation) {
      plan(i, write)
      plan(i, .sync)
    }

    mutating func crash(_ i: Server) {
      disk[i].loseWrites()
      memory[i] = Memory()
    }

    /// A vote that has already been recorded is granted again without comparing the logs.
    func grants(_ i: Server, to j: Server, with other: Entries) -> Bool {
      if let votedFor = disk[i].content.votedFor { return votedFor == j }
      return isUpToDate(other, for: i)
    }

    func isUpToDate(_ other: Entries, for i: Server) -> Bool {
      (other.last ?? 0, other.count) >= (log(i).last ?? 0, log(i).count)
    }
  }

  /// The vote takes effect with the second write. If the order were reversed, a crash could pair the new term with the
  /// old candidate.
  func persistVote(_ s: inout State, _ i: Server, for j: Server, in term: Term) {
    if writesCandidateFirst { s.persist(i, .writeCandidate(j)) }
    s.persist(i, .writeVoteTerm(term))
    if !writesCandidateFirst { s.persist(i, .writeCandidate(j)) }
  }

  var actions: Actions<State> {
    // Elections.

    Action("Timeout", for: Server.self, fairness: .strong) { s, i in
      s.isIdle && s.hasTurn(i) && !s.leads(i) && s.term(i) < maxTerm && (!isCalm || isDue(s, i))
    } then: { s, i in
      let term: Term = s.term(i) + 1
      s.memory[i] = Memory(role: .candidate, votesGranted: Server.Set(i))
      s.persist(i, .writeTerm(term))
      persistVote(&s, i, for: i, in: term)
    }

    /// A candidate asks server j for its vote, and a leader sends it the log.
    Action("Request", for: Server.self, Server.self, fairness: .strong.each) { s, i, j in
      s.isIdle && s.network.isEmpty && s.memory[i].role != .follower && i != j
    } then: { s, i, j in
      s.network.send(
        Message(kind: s.leads(i) ? .appendEntries : .requestVote, from: i, to: j, term: s.term(i), log: s.log(i)))
    }

    /// A server adopts a newer term. The message stays in flight, and is handled once the term is on disk.
    Action("UpdateTerm", each: \.network, fairness: .strong.each) { s, m in
      s.isIdle && s.up.contains(m.to) && m.term > s.term(m.to)
    } then: { s, m in
      s.memory[m.to] = Memory()
      s.persist(m.to, .writeTerm(m.term))
    }

    Action("HandleRequestVote", receiving: \.network, fairness: .strong.each) { s, m in
      s.takes(m, .requestVote)
    } then: { s, m in
      guard s.grants(m.to, to: m.from, with: m.log) else { return }
      if s.disk[m.to].content.votedFor == nil { persistVote(&s, m.to, for: m.from, in: m.term) }
      s.plan(m.to, .grant(to: m.from))
    }

    /// A candidate with a majority of votes becomes the leader, and appends an entry without waiting for its disk.
    Action("HandleVote", receiving: \.network, fairness: .strong.each) { s, m in
      s.takes(m, .vote)
    } then: { s, m in
      let i = m.to
      guard s.memory[i].role == .candidate else { return }
      s.memory[i].votesGranted.insert(m.from)
      guard s.memory[i].votesGranted.isMajority else { return }
      s.memory[i] = Memory(role: .leader)
      s.elected[m.term].insert(i)
      s.plan(i, .append(m.term))
    }

    // Replication.

    Action("HandleAppendEntries", receiving: \.network, fairness: .strong.each) { s, m in
      s.takes(m, .appendEntries)
    } then: { s, m in
      let i = m.to
      s.memory[i] = Memory()
      let common = m.log.indices.count { m.log.agrees(with: s.log(i), upTo: $0) }
      if common < m.log.count {
        if common < s.log(i).count { s.plan(i, .truncate(after: Index(common))) }
        for index in common + 1...m.log.count { s.plan(i, .append(m.log[index])) }
        if syncsEntries { s.plan(i, .sync) }
      }
      s.plan(i, .acknowledge(Index(m.log.count), to: m.from))
    }

    Action("HandleSuccess", receiving: \.network, fairness: .strong.each) { s, m in
      s.takes(m, .success)
    } then: { s, m in
      if s.leads(m.to) { s.memory[m.to].matchIndex[m.from] = m.matchIndex }
    }

    /// A leader counts itself only for entries that are on its own disk. Its last entry is always from its own term.
    Action("Commit", for: Server.self, fairness: .strong.each) { s, i in
      var stored = s.memory[i].matchIndex
      stored[i] = Index(s.disk[i].synced.log.count)
      return s.isIdle && s.hasTurn(i) && s.leads(i) && stored.keys { $0 >= s.log(i).count }.isMajority
    } then: { s, i in
      s.committed[s.term(i)] = s.log(i)
    }

    // The disk.

    Action("Perform", for: Server.self, fairness: .weak) { s, i in
      !s.memory[i].pending.isEmpty
    } then: { s, i in
      switch s.memory[i].pending.dequeue() {
      case .writeTerm(let term): s.disk[i].content.currentTerm = term
      case .writeVoteTerm(let term): s.disk[i].content.voteTerm = term
      case .writeCandidate(let j): s.disk[i].content.candidate = j
      case .truncate(let index): s.disk[i].content.log.truncate(after: index.value)
      case .append(let entry): s.disk[i].content.log.append(entry)
      case .sync: s.disk[i].sync()
      case .grant(let j): s.network.send(Message(kind: .vote, from: i, to: j, term: s.term(i)))
      case .acknowledge(let index, let j):
        s.network.send(Message(kind: .success, from: i, to: j, term: s.term(i), matchIndex: index))
      }
    }

    /// A write reaches the disk in the background.
    Action("Flush", for: Server.self, Key.self, fairness: .strong.each) { s, i, _ in
      s.hasTurn(i) && s.disk[i].synced != s.disk[i].content
    } then: { s, i, key in
      let written = s.disk[i].content
      switch key {
      case .currentTerm: s.disk[i].synced.currentTerm = written.currentTerm
      case .voteTerm: s.disk[i].synced.voteTerm = written.voteTerm
      case .candidate: s.disk[i].synced.candidate = written.candidate
      case .log: s.disk[i].synced.log = written.log
      }
    }

    // Faults.

    Action("Restart", for: Server.self, fault: .crash) { s, i in
      s.hasTurn(i)
    } then: { s, i in
      s.crash(i)
    }

    if maxStopped > 0 {
      Action("Stop", for: Server.self, fault: .crash) { s, i in
        s.hasTurn(i) && s.up.complement.count < maxStopped
      } then: { s, i in
        s.crash(i)
        s.up.remove(i)
      }
    }

    Action("Ignore", receiving: \.network, fairness: .weak) { s, m in
      !s.up.contains(m.to) || m.term < s.term(m.to)
    } then: { s, m in
    }

    Action("Lose", losing: \.network)
  }

  /// Whether the cluster is idle, with no leader or candidate, and server i has the most up-to-date log and the latest
  /// term. With one crash, such a server wins at its first attempt. See ``Raft`` for split votes.
  func isDue(_ s: State, _ i: Server) -> Bool {
    s.network.isEmpty
      && s.up.allSatisfy { j in
        s.isUpToDate(s.log(i), for: j) && s.term(j) <= s.term(i) && s.memory[j].role == .follower
      }
  }

  var interchangeable: Interchangeable { Server.self }

  var properties: Properties<State> {
    Always("election safety") { s in s.elected.allSatisfy { $0.count <= 1 } }

    if maxTerm > 1 {
      Always("leader completeness") { s in
        Server.all.allSatisfy { i in
          !s.leads(i) || Term.allValues.allSatisfy { $0 > s.term(i) || s.committed[$0].isPrefix(of: s.log(i)) }
        }
      }
    }

    Always("what is committed is on a majority of disks") { s in
      s.committed.allSatisfy { entries in s.disk.keys { entries.isPrefix(of: $0.synced.log) }.isMajority }
    }

    Lemmas {
      /// Whatever a server has told the others remains true across crashes, until it moves to a later term.
      Always("what is promised is on disk") { s in
        s.network.allSatisfy { m in
          let stored = s.disk[m.from].synced
          if stored.currentTerm != m.term { return stored.currentTerm > m.term }
          if m.kind == .success { return stored.log.count >= m.matchIndex && stored.log.last == m.term }
          return stored.votedFor == (m.kind == .vote ? m.to : m.from)
        }
      }
      Always("what a leader counts is on disk") { s in
        Server.all.allSatisfy { i in
          Server.all.allSatisfy { j in
            s.term(j) > s.term(i) || s.log(i).agrees(with: s.disk[j].synced.log, upTo: s.memory[i].matchIndex[j].value)
          }
        }
      }
      Always("a vote on disk is for a server that has reached its term") { s in
        s.disk.allSatisfy { disk in disk.synced.votedFor.map { s.term($0) >= disk.synced.currentTerm } ?? true }
      }
      Always("nothing on disk is ahead of the term") { s in
        s.disk.allSatisfy { max($0.synced.voteTerm, $0.synced.log.last ?? 0) <= $0.synced.currentTerm }
      }
      Step("terms and votes on disk stand") { before, after in
        Server.all.allSatisfy { i in
          let old = before.disk[i].synced
          let new = after.disk[i].synced
          if old.currentTerm != new.currentTerm { return old.currentTerm < new.currentTerm }
          return old.votedFor == nil || old.votedFor == new.votedFor
        }
      }
      Step("a candidate gives way before it takes entries") { before, after in
        Server.all.allSatisfy { i in after.memory[i].role != .candidate || before.log(i) == after.log(i) }
      }
      Step("what is committed stays committed") { before, after in
        Term.allValues.allSatisfy { before.committed[$0].isPrefix(of: after.committed[$0]) }
      }
    }

    Sometimes("a leader loses a committed entry that its followers have") { s in
      s.elected[1].contains { i in s.term(i) == 1 && !s.committed[1].isPrefix(of: s.log(i)) }
    }

    if checksLastLeader {
      LeadsTo("the last leader commits, and all store its log") { s in
        s.up.contains { i in s.leads(i) && s.term(i) == maxTerm }
      } then: { s in
        let entries = s.committed[Term(maxTerm)]
        return !entries.isEmpty && s.disk.allSatisfy { $0.synced.log == entries }
      }
    }

    if isCalm {
      EventuallyAlways("a leader commits, and all that are up store its log") { s in
        s.up.contains { i in
          s.leads(i) && s.committed[s.term(i)].last == s.term(i)
            && s.up.allSatisfy { s.disk[$0].synced.log == s.log(i) }
        }
      }
    }
  }

  /// In the last term, nothing may be left to do but a restart that changes nothing.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    // These models allow any number of crashes.
    Model("one term", RaftDisk<3>(maxTerm: 1)).symmetric()
    Model("two terms", RaftDisk<3>()).symmetric()
    Model("four servers", RaftDisk<4>(maxTerm: 1)).symmetric()
    // A crash between the two writes renews an old vote, for a candidate that lacks a committed entry.
    Model("the term of a vote is written first", RaftDisk<3>(writesCandidateFirst: false)).symmetric()
      .refutes("leader completeness")
    Model("entries are not synced", RaftDisk<3>(maxTerm: 1, syncsEntries: false)).symmetric()
      .refutes("what is committed is on a majority of disks")

    // These models have no state constraint, so running out of terms would violate the property.
    Model("one of three stops or restarts", RaftDisk<3>(maxStopped: 1, isCalm: true))
      .faults([.crash: 1, .loss: .max]).symmetric()
    // An uncontested election picks the best log, so only competing timeouts leave a follower with entries to replace.
    Model("a deposed leader catches up", RaftDisk<3>(checksLastLeader: true)).faults([.loss: .max]).symmetric()
      .checking("the last leader commits, and all store its log")
    Model("two of three stop", RaftDisk<3>(maxTerm: 3, maxStopped: 2, isCalm: true))
      .faults([.crash: 2]).refutes("a leader commits, and all that are up store its log")
  }
}
