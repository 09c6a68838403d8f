import DistCheck

// The inductive invariant that proves figure 3 for any number of servers, terms, entries, messages and restarts:
//
//     distcheck prove Specs/raft.swift --any-size --model "all sizes"
//
// The argument follows section 5.4.3 of the paper. It needs no history beyond the fields that the guarantees read.
// The order matters, because a lemma that follows from the lemmas above it needs no induction of its own.
extension RaftProtocol {
  @PropertiesBuilder<State> var induction: Properties<State> {
    electionLemmas
    logLemmas
    pendingEntryLemmas
    commitmentLemmas
  }

  /// Each term has at most one leader.
  @PropertiesBuilder<State> var electionLemmas: Properties<State> {
    Inductive("a voter remembers its vote, or is in a later term") { s in
      s.allVotes { j, i, t in s.currentTerm[j] > t || s.currentTerm[j] == t && s.votedFor[j] == i }
    }
    Inductive("nobody votes twice in a term") { s in
      s.allVotes { j, i, t in Server.all.allSatisfy { k in k == i || !s.hasVoted(j, for: k, in: t) } }
    }
    Inductive("a term that had a leader gets no other") { s in
      Server.all.allSatisfy { i in
        Term.all.allSatisfy { t in
          s.elected[t].isEmpty || s.currentTerm[i] > t || s.currentTerm[i] == t && s.role[i] != .candidate
            || !Server.Set { j in s.hasVoted(j, for: i, in: t) || s.canVote(j, for: i, in: t) }.isMajority
        }
      }
    }
    Inductive("a winner is the first of its term") { s in
      s.all(.candidate) { i in !s.votesGranted[i].isMajority || s.elected[s.currentTerm[i]].isEmpty }
    }
    Inductive("a leader is the only one of its term") { s in
      s.all(.leader) { i in
        let elected = s.elected[s.currentTerm[i]]
        return elected.contains(i) && elected.allSatisfy { $0 == i }
      }
    }
    Inductive("a majority has reached each term that had a leader") { s in
      Term.all.allSatisfy { t in s.elected[t].isEmpty || s.currentTerm.keys { $0 >= t }.isMajority }
    }
    Inductive("a request for a vote describes the candidate") { s in
      s.network.allSatisfy { m in
        guard case .requestVoteRequest(let request) = m.body else { return true }
        let i = m.from
        let isAccurate = request.lastLogIndex.value == s.log[i].count && request.lastLogTerm == s.lastTerm(i)
        return request.term < s.currentTerm[i]
          || request.term == s.currentTerm[i] && (s.role[i] != .candidate || isAccurate)
      }
    }
    Inductive("no vote is ahead of its candidate") { s in s.allVotes { _, i, t in t <= s.currentTerm[i] } }
  }

  /// An index and a term determine an entry, and all entries before it.
  @PropertiesBuilder<State> var logLemmas: Properties<State> {
    Inductive("an entry comes from the leader of its term") { s in
      s.log.allSatisfy { log in
        log.indices.allSatisfy { n in Term.all.allSatisfy { t in log[n] != t || s.comesFromLeader(t, at: n) } }
      } && s.allRequests { r in r.entries.allSatisfy { entry in s.comesFromLeader(entry, at: r.prevLogIndex + 1) } }
    }
    Inductive("a request quotes the log of its leader") { s in
      s.allRequests { r in
        !s.elected[r.term].isEmpty
          && s.all(.leader) { i in s.currentTerm[i] != r.term || r.allQuotes { t, n in s.log[i].has(t, at: n) } }
      }
    }
    Inductive("all copies of an entry follow the same entry") { s in
      s.allRequests { r in
        guard let entry = r.entries.last, r.prevLogIndex > 0 else { return true }
        let n = r.prevLogIndex.value
        return s.log.allSatisfy { log in !log.has(entry, at: n + 1) || log.has(r.prevLogTerm, at: n) }
          && s.allRequests { other in
            other.prevLogIndex != r.prevLogIndex || other.entries.last != entry || other.prevLogTerm == r.prevLogTerm
          }
      }
    }
    Inductive("the logs of servers match") { s in
      s.log.allSatisfy { one in s.log.allSatisfy { other in one.matches(other) } }
    }
    Inductive("no entry is from the future") { s in
      Server.all.allSatisfy { i in s.log[i].allSatisfy { $0 <= s.currentTerm[i] } }
        && s.allRequests { r in r.entries.allSatisfy { $0 <= r.term } }
    }
    Inductive("terms never fall along a log") { s in
      s.log.allSatisfy { $0.isSorted } && s.allRequests { r in r.entries.allSatisfy { r.prevLogTerm <= $0 } }
    }
    Inductive("a success is about the log of its leader") { s in
      s.network.allSatisfy { m in
        guard case .appendEntriesResponse(let reply) = m.body, reply.success else { return true }
        return !s.elected[reply.term].isEmpty && reply.term <= s.currentTerm[m.from]
          && s.all(.leader) { i in s.currentTerm[i] != reply.term || reply.matchIndex <= s.log[i].count }
      }
    }
    Inductive("a match index is within the log of a leader") { s in
      Server.all.allSatisfy { i in
        s.matchIndex[i].allSatisfy { n in n == 0 || s.role[i] == .leader && n <= s.log[i].count }
      }
    }
    // This lemma shows that sending and handling a request have no evaluation error.
    Inductive("a request fits into a log") { s in
      Server.all.allSatisfy { i in
        s.nextIndex[i].allSatisfy { n in n == 1 || s.role[i] == .leader && n > 1 && n.value <= s.log[i].count + 1 }
      } && s.allRequests { r in r.prevLogIndex.value + r.entries.count <= slots }
    }
  }

  /// An entry is protected from the moment that it is appended, for as long as its leader can still commit it.
  @PropertiesBuilder<State> var pendingEntryLemmas: Properties<State> {
    Inductive("later leaders have a pending entry") { s in s.allPending { i, t, n in s.leadersHave(t, at: n) } }
    Inductive("later entries follow a pending entry") { s in s.allPending { i, t, n in s.laterEntriesFollow(t, at: n) }
    }
    Inductive("no request overwrites a pending entry") { s in
      s.allPending { i, t, n in s.requestsKeep(s.log[i], upTo: n, from: t) }
    }
    Inductive("a server defends a pending entry that it has acknowledged") { s in
      s.allPending { i, t, n in
        Server.all.allSatisfy { j in !s.hasAcknowledged(j, n, to: i) || s.defends(j, t, at: n) }
      }
    }
  }

  /// These lemmas show that a committed entry is never overwritten, and that every later leader has it.
  @PropertiesBuilder<State> var commitmentLemmas: Properties<State> {
    Inductive("each committed entry has a term of commitment") { s in s.committedIn.count == s.committed.count }
    Inductive("a committed entry is at or before an anchor") { s in
      s.committedIn.indices.allSatisfy { k in
        s.isAnchor(k)
          || s.committedIn.indices.contains { n in n > k && s.isAnchor(n) && s.committedIn[n] <= s.committedIn[k] }
      }
    }
    Inductive("a majority defends an anchor") { s in
      s.allAnchors { t, n in Server.Set { j in s.defends(j, t, at: n) }.isMajority }
    }
    Inductive("some server has all committed entries") { s in s.log.contains { s.committed.isPrefix(of: $0) } }
    Inductive("logs match the committed entries") { s in s.log.allSatisfy { s.committed.matches($0) } }
    Inductive("terms never fall along the committed entries") { s in s.committed.isSorted }
    Inductive("later leaders have an anchor") { s in s.allAnchors { t, n in s.leadersHave(t, at: n) } }
    Inductive("later entries follow an anchor") { s in s.allAnchors { t, n in s.laterEntriesFollow(t, at: n) } }
    Inductive("no request overwrites an anchor") { s in
      s.allAnchors { t, n in s.requestsKeep(s.committed, upTo: n, from: t) }
    }
    Inductive("a pending entry agrees with the committed entries") { s in
      s.allPending { i, _, n in s.committed.indices.allSatisfy { k in k > n || s.log[i].has(s.committed[k], at: k) } }
    }
    Inductive("a commit index covers only committed entries") { s in
      Server.all.allSatisfy { i in s.isCommitted(upTo: s.commitIndex[i].value, by: s.currentTerm[i]) }
        && s.allRequests { r in
          r.commitIndex.value <= r.prevLogIndex.value + r.entries.count
            && s.isCommitted(upTo: r.commitIndex.value, by: r.term)
        }
    }
  }
}

extension RaftProtocol.State {
  typealias Server = RaftProtocol.Server
  typealias Term = RaftProtocol.Term

  func all(_ wanted: RaftProtocol.Role, satisfy claim: (Server) -> Bool) -> Bool {
    Server.all.allSatisfy { i in role[i] != wanted || claim(i) }
  }

  /// Tests every AppendEntries request in flight.
  func allRequests(satisfy claim: (RaftProtocol.AppendEntriesRequest) -> Bool) -> Bool {
    network.allSatisfy { m in
      guard case .appendEntriesRequest(let request) = m.body else { return true }
      return claim(request)
    }
  }

  // MARK: Votes

  /// Whether candidate i has counted the vote of server j, or that vote is in flight.
  func hasVoted(_ j: Server, for i: Server, in t: Term) -> Bool {
    currentTerm[i] == t && votesGranted[i].contains(j)
      || network.contains(Packet(from: j, to: i, .requestVoteResponse(.init(term: t, voteGranted: true))))
  }

  func canVote(_ j: Server, for i: Server, in t: Term) -> Bool {
    currentTerm[j] < t || currentTerm[j] == t && (votedFor[j] == nil || votedFor[j] == i)
  }

  func allVotes(satisfy claim: (_ voter: Server, _ candidate: Server, Term) -> Bool) -> Bool {
    Server.all.allSatisfy { i in votesGranted[i].allSatisfy { j in claim(j, i, currentTerm[i]) } }
      && network.allSatisfy { m in
        guard case .requestVoteResponse(let reply) = m.body, reply.voteGranted else { return true }
        return claim(m.from, m.to, reply.term)
      }
  }

  // MARK: Entries, each given by its term t and its index n

  /// Whether term t had a leader, and that leader holds the entry for as long as it remains leader.
  func comesFromLeader(_ t: Term, at n: Int) -> Bool {
    !elected[t].isEmpty && all(.leader) { i in currentTerm[i] != t || log[i].has(t, at: n) }
  }

  /// Whether leader i has counted server j for index n, or such a reply is in flight.
  func hasAcknowledged(_ j: Server, _ n: Int, to i: Server) -> Bool {
    matchIndex[i][j] >= n
      || network.contains { m in
        guard case .appendEntriesResponse(let reply) = m.body else { return false }
        return m.from == j && m.to == i && reply.success && reply.term == currentTerm[i] && reply.matchIndex >= n
      }
  }

  /// Tests every pending entry: a leader has appended it, and a majority has acknowledged it or still can.
  func allPending(satisfy claim: (_ leader: Server, Term, _ index: Int) -> Bool) -> Bool {
    all(.leader) { i in
      log[i].indices.allSatisfy { n in
        log[i][n] != currentTerm[i]
          || !Server.Set { j in currentTerm[j] <= currentTerm[i] || hasAcknowledged(j, n, to: i) }.isMajority
          || claim(i, currentTerm[i], n)
      }
    }
  }

  /// An anchor is an entry that was committed in its own term. Other entries are committed only along with an anchor.
  func isAnchor(_ n: Int) -> Bool { committed.contains(index: n) && committedIn.has(committed[n], at: n) }

  func allAnchors(satisfy claim: (Term, _ index: Int) -> Bool) -> Bool {
    committed.indices.allSatisfy { n in !isAnchor(n) || claim(committed[n], n) }
  }

  /// Whether the first n entries were committed in term t or earlier.
  func isCommitted(upTo n: Int, by t: Term) -> Bool {
    n <= committedIn.count && committedIn.indices.allSatisfy { k in k > n || committedIn[k] <= t }
  }

  // MARK: How an entry is protected

  /// Whether server j has the entry, refuses earlier leaders, and has voted for no later candidate without the entry.
  func defends(_ j: Server, _ t: Term, at n: Int) -> Bool {
    log[j].has(t, at: n) && currentTerm[j] >= t
      && all(.candidate) { i in currentTerm[i] <= t || !hasVoted(j, for: i, in: currentTerm[i]) || log[i].has(t, at: n)
      }
  }

  func leadersHave(_ t: Term, at n: Int) -> Bool { all(.leader) { i in currentTerm[i] < t || log[i].has(t, at: n) } }

  /// Whether every log that has an entry of a later term, or of the same term at a later index, has this entry too.
  func laterEntriesFollow(_ t: Term, at n: Int) -> Bool {
    log.allSatisfy { log in
      log.indices.allSatisfy { k in log[k] < t || log[k] == t && k < n || n <= k && log.has(t, at: n) }
    }
  }

  /// Whether the requests from term t on agree with the first n entries, and put no older entry after them.
  func requestsKeep(_ entries: Log<slots, Term>, upTo n: Int, from t: Term) -> Bool {
    allRequests { r in r.term < t || r.allQuotes { u, k in k <= n ? entries.has(u, at: k) : u >= t } }
  }
}

extension RaftProtocol.AppendEntriesRequest {
  /// Tests the entries that the request mentions: the previous entry and the new one.
  func allQuotes(satisfy claim: (RaftProtocol.Term, _ index: Int) -> Bool) -> Bool {
    (prevLogIndex == 0 || claim(prevLogTerm, prevLogIndex.value))
      && entries.allSatisfy { entry in claim(entry, prevLogIndex + 1) }
  }
}

extension Log where Element: Comparable {
  var isSorted: Bool { indices.allSatisfy { n in indices.allSatisfy { k in k > n || self[k] <= self[n] } } }

  /// Whether two logs are the same up to every index at which they have the same entry.
  func matches(_ other: Self) -> Bool {
    indices.allSatisfy { n in !other.has(self[n], at: n) || agrees(with: other, upTo: n) }
  }
}
