// distcheck: with raft-batches.swift
import DistCheck

/// Raft's log compaction: a server replaces the committed prefix of its log with a snapshot of its state machine.
///
/// Ongaro, Ousterhout: In Search of an Understandable Consensus Algorithm (extended version), 2014, section 7 and
/// figure 13.
///
/// Each server takes snapshots independently. A snapshot records the index and term of its last entry, which are
/// still needed for elections and the consistency check. A leader cannot send entries that it has discarded, so it
/// sends its snapshot instead. Unlike in figure 13, a follower ignores a snapshot that covers only entries it has
/// already applied.
///
/// ``RaftCluster``, in raft-batches.swift, defines the state and the rules for elections, client requests and
/// commitment, and lists their assumptions. We also assume that a leader may send any of its entries at any time.
/// Replies arrive immediately, which loses no generality because the leader can delay committing. A snapshot is sent as
/// a single chunk, and is saved atomically with the truncated log. Entries are applied as soon as they are committed,
/// and the state machine is simply the list of applied entries.
struct RaftSnapshots<let servers: Int>: Specification {
  var maxTerm = 2
  /// The largest index of an entry.
  var maxEntries = 2
  /// How many messages can be in flight at once. With only one, there is no reordering.
  var maxMessages = 1
  /// Whether servers crash and restart, any number of times.
  var restarts = false
  var sendsSnapshots = true
  /// The servers that may stop permanently at any time. If any are listed, the rest must still make progress.
  var failing = Server.Set()

  typealias Server = ID<Servers, servers>
  typealias Term = Bounded<0, 3>
  typealias Index = Bounded<0, 3>
  typealias Entries = Log<3, Term>
  typealias Base = RaftCluster<servers, 3, 3, CompactedLog, Message>
  typealias State = Base.State

  struct Snapshot: Variables {
    var lastIncludedIndex: Index = 0
    var lastIncludedTerm: Term = 0
    var machine = Entries()
  }
  /// A request has one entry, or none if it is a heartbeat.
  typealias Request = RaftRequest<Term, Index, Term?>
  enum Message: BitwiseCopyable {
    case appendEntries(Request)
    case installSnapshot(term: Term, Snapshot)
  }

  struct CompactedLog: RaftLog {
    var snapshot = Snapshot()
    /// The entries after the snapshot.
    var entries = Entries()
    /// The state machine. Unlike the snapshot and the entries, it is lost in a crash.
    var machine = Entries()

    var offset: Int { snapshot.lastIncludedIndex.value }
    var lastIndex: Int { offset + entries.count }
    var end: (term: Term, index: Int) { (entries.last ?? snapshot.lastIncludedTerm, lastIndex) }

    var whole: Entries {
      var whole = snapshot.machine
      for entry in entries { whole.append(entry) }
      return whole
    }

    func term(at index: Int) -> Term? {
      if index == offset { return snapshot.lastIncludedTerm }
      return entries.contains(index: index - offset) ? entries[index - offset] : nil
    }

    mutating func append(_ entry: Term) { entries.append(entry) }

    /// Saves a snapshot. The entries after it stay only if the log has the snapshot's last entry.
    mutating func save(_ new: Snapshot) {
      var rest = Entries()
      let last = new.lastIncludedIndex.value
      if term(at: last) == new.lastIncludedTerm {
        for index in last..<lastIndex { rest.append(entries[index + 1 - offset]) }
      }
      snapshot = new
      entries = rest
    }
  }

  var base: Base { Base(maxTerm: maxTerm, maxEntries: maxEntries, failing: failing) }
  var interchangeable: Interchangeable { if failing.isEmpty { Server.self } }

  func canSend(_ s: State, from i: Server, to j: Server) -> Bool {
    s.leaders.contains(i) && i != j && s.network.count < maxMessages
  }

  func apply(_ s: inout State, _ i: Server, upTo index: Index) {
    while s.commitIndex[i] < index {
      s.commitIndex[i] += 1
      s.log[i].machine.append(s.log[i].entries[s.commitIndex[i] - s.log[i].offset])
    }
  }

  func loadSnapshot(_ s: inout State, _ i: Server) {
    s.log[i].machine = s.log[i].snapshot.machine
    s.commitIndex[i] = s.log[i].snapshot.lastIncludedIndex
  }

  var actions: Actions<State> {
    base.elect
    base.clientRequest

    /// Leader i sends server j the entry after `previous`, or a heartbeat if its log ends there.
    Action("AppendEntries", for: Server.self, Server.self, Index.self, fairness: base.fairness) {
      s, i, j, previous -> Term? in
      canSend(s, from: i, to: j) ? s.log[i].term(at: previous.value) : nil
    } then: { s, i, j, previous, previousTerm in
      let request = Request(
        term: s.currentTerm[i], prevLogIndex: previous, prevLogTerm: previousTerm,
        entries: s.log[i].term(at: previous + 1), leaderCommit: s.commitIndex[i])
      s.network.send(.appendEntries(request), from: i, to: j)
    }
    .fair(for: Server.self, Server.self) { _, i, j in failing.isDisjoint(with: [i, j]) }

    On("HandleRequest", \.network, Message.appendEntries, fairness: base.fairness) { s, m, request in
      let i = m.to
      if request.term < s.currentTerm[i] { return }
      s.follow(i, in: request.term)
      var index = request.prevLogIndex
      guard s.log[i].term(at: index.value) == request.prevLogTerm else { return }
      if let entry = request.entries {
        if s.log[i].term(at: index + 1) != entry {
          s.log[i].entries.truncate(after: index - s.log[i].offset)
          s.log[i].append(entry)
        }
        index += 1
      }
      apply(&s, i, upTo: min(request.leaderCommit, index))
      if s.leaders.contains(m.from) && s.currentTerm[m.from] == request.term {
        s.matchIndex[m.from][i] = max(s.matchIndex[m.from][i], index)
      }
    }
    .fair(for: Packet<Server, Message>.self) { _, m in failing.isDisjoint(with: [m.from, m.to]) }

    base.commit { s, i, n in apply(&s, i, upTo: n) }

    Action("TakeSnapshot", for: Server.self) { s, i in
      s.commitIndex[i] > s.log[i].offset
    } then: { s, i in
      let last = s.commitIndex[i]
      let log = s.log[i]
      s.log[i].save(
        Snapshot(lastIncludedIndex: last, lastIncludedTerm: log.term(at: last.value)!, machine: log.machine))
    }

    if sendsSnapshots {
      Action("InstallSnapshot", for: Server.self, Server.self, fairness: base.fairness) { s, i, j in
        canSend(s, from: i, to: j) && s.log[i].offset > 0
      } then: { s, i, j in
        s.network.send(.installSnapshot(term: s.currentTerm[i], s.log[i].snapshot), from: i, to: j)
      }
      .fair(for: Server.self, Server.self) { _, i, j in failing.isDisjoint(with: [i, j]) }
    }

    /// There is no reply: the entries are committed already, and the leader may try the next one at any time.
    On("HandleSnapshot", \.network, Message.installSnapshot, fairness: base.fairness) { s, m, term, snapshot in
      let i = m.to
      if term < s.currentTerm[i] { return }
      s.follow(i, in: term)
      if snapshot.lastIncludedIndex <= s.commitIndex[i] { return }
      s.log[i].save(snapshot)
      loadSnapshot(&s, i)
    }
    .fair(for: Packet<Server, Message>.self) { _, m in failing.isDisjoint(with: [m.from, m.to]) }

    if restarts {
      Action("Restart", for: Server.self, fault: .crash) { s, i in
        s.follow(i, in: s.currentTerm[i])
        loadSnapshot(&s, i)
      }
    }

    Action("Lose", losing: \.network)
  }

  var properties: Properties<State> {
    base.logMatching

    /// Every committed entry is held, in a log or a snapshot, by a majority and by the leader of the latest term.
    Always("committed entries are kept") { s in
      s.wholeLogs.keys { s.committed.isPrefix(of: $0) }.isMajority && s.latestLeaderIsComplete
    }

    /// Each state machine has applied the committed entries up to its server's commit index, each once and in order.
    Always("state machine safety") { s in
      Server.all.allSatisfy { i in
        s.log[i].machine.isPrefix(of: s.committed) && s.commitIndex[i] == s.log[i].machine.count
      }
    }

    Sometimes("all servers have compacted a full log of the last term") { s in
      s.log.allSatisfy { $0.offset == maxEntries && $0.snapshot.lastIncludedTerm == maxTerm }
    }

    Sometimes("all servers apply a full log without a snapshot") { s in
      s.commitIndex.min == maxEntries && s.log.allSatisfy { $0.offset == 0 }
    }

    // A restart takes a state machine back to its snapshot, and can leave the last term without a leader.
    if !restarts {
      Step("no state machine goes back") { before, after in
        Server.all.allSatisfy { i in before.log[i].machine.isPrefix(of: after.log[i].machine) }
      }
    }
    // This property cannot use symmetry reduction, so only the smallest models check it.
    if !restarts && maxTerm == 1 && maxMessages == 1 {
      AlwaysPossible("followers can catch up") { s in
        s.commitIndex.min == maxEntries
      }
    }
    // Logs conflict only from the second term on.
    if !restarts && maxEntries == 1 && maxMessages == 1 {
      AlwaysPossible("followers can catch up with the last leader") { s in
        s.leaders.contains { i in s.currentTerm[i] == maxTerm && s.commitIndex.min >= s.commitIndex[i] }
      }
    }

    Lemmas {
      /// Otherwise a deposed leader could append an entry of its own term after entries of a later one.
      Always("no log is ahead of its server's term") { s in
        Server.all.allSatisfy { i in s.log[i].whole.allSatisfy { $0 <= s.currentTerm[i] } }
      }
      Always("only a complete log could be elected") { s in s.onlyCompleteLogsCanWin }
      base.lemmas
      Step("no snapshot goes back") { s, t in Server.all.allSatisfy { i in s.log[i].offset <= t.log[i].offset } }
      Always("a snapshot describes entries that its server has applied") { s in
        s.log.allSatisfy { log in
          log.snapshot.machine.isPrefix(of: log.machine) && log.offset == log.snapshot.machine.count
            && log.snapshot.lastIncludedTerm == log.snapshot.machine.last ?? 0
        }
      }
    }
    base.progress(restarts: restarts)
  }

  static var models: Models {
    Model("one term", RaftSnapshots<3>(maxTerm: 1)).symmetric()
    Model("two terms", RaftSnapshots<3>()).symmetric()
    Model("two terms, one entry", RaftSnapshots<3>(maxEntries: 1))
    Model("restarts", RaftSnapshots<3>(maxEntries: 1, restarts: true)).symmetric().mayStopAnywhere()
    Model("reordered", RaftSnapshots<3>(maxTerm: 1, maxMessages: 2)).symmetric().nightly()
    Model("any messages", RaftSnapshots<3>(maxMessages: 2)).symmetric().anyMessages()
    Model("two terms, reordered, restarts", RaftSnapshots<3>(maxMessages: 2, restarts: true)).symmetric().nightly()

    // The leader discards an entry that one follower still needs, and has nothing to send in its place.
    Model("snapshots are not sent", RaftSnapshots<3>(maxTerm: 1, sendsSnapshots: false))
      .expects(.violates("followers can catch up"))

    // This is large enough for figure 8: a leader copies its entry of term 1 to a majority, and the leader of term 2
    // could still win.
    Model("three terms, one entry", RaftSnapshots<3>(maxTerm: 3, maxEntries: 1)).symmetric()
      .checking(
        "only a complete log could be elected", "acknowledged entries are there", "state machine safety",
        "terms never fall", "no snapshot goes back")

    // A message to a stopped server is eventually dropped, which makes room for the next message.
    Model("one of three stops", RaftSnapshots<3>(maxEntries: 1, failing: [0])).fairness(.weak, of: "Lose")
    Model("one of three stops, two entries", RaftSnapshots<3>(maxTerm: 1, failing: [0])).fairness(.weak, of: "Lose")
    Model("two of three stop", RaftSnapshots<3>(maxTerm: 1, maxEntries: 1, failing: [0, 1])).fairness(.weak, of: "Lose")
      .expects(.violates("the survivors commit the log of the last leader"))
    // A server that restarts has to apply its log again, and can become the leader that sends a snapshot.
    Model("one of three stops, and one restarts", RaftSnapshots<3>(maxEntries: 1, restarts: true, failing: [0]))
      .faults([.crash: 1, .loss: .max]).fairness(.weak, of: "Lose").mayStopAnywhere()
  }
}
