import DistCheck

// The invariants on which figure 3 rests. A mistake breaks one of them long before it loses an entry, so small models
// show it. For the proof, see Ongaro, "Consensus: Bridging Theory and Practice", 2014, appendix B.
extension Raft {
  /// A model that leaves out a rule is there to show which guarantee of figure 3 breaks, so it checks no lemma.
  var keepsAllRules: Bool { persistsVote && checksLogOnVote && checksPreviousEntry && commitsOnlyOwnTerm }

  @PropertiesBuilder<State> var lemmas: Properties<State> {
    if maxTerm <= lemmasUpToTerm && keepsAllRules {
      /// Terms never fall, and a vote stands for its term. Only a restart lowers a commit index, and a leader lowers no
      /// match index.
      Step("nothing goes back") { before, after in
        Server.all.allSatisfy { i in
          if after.commitIndex[i] < before.commitIndex[i] && after.restarts == before.restarts { return false }
          if after.currentTerm[i] != before.currentTerm[i] { return after.currentTerm[i] > before.currentTerm[i] }
          return (before.votedFor[i] == nil || after.votedFor[i] == before.votedFor[i])
            && (after.role[i] != .leader || after.matchIndex[i] == before.matchIndex[i]
              || Server.all.allSatisfy { j in after.matchIndex[i][j] >= before.matchIndex[i][j] })
        }
      }
      Step("only a later term or a restart deposes a leader") { before, after in
        Server.all.allSatisfy { i in
          before.role[i] != .leader || after.role[i] == .leader || after.currentTerm[i] > before.currentTerm[i]
            || after.restarts > before.restarts
        }
      }
      // A message that a server discards looks like one that is lost, so this needs a transport that loses none.
      if !transport.loses {
        Step("no server ignores a newer term") { before, after in
          before.network.allSatisfy { m in m.body.term <= after.currentTerm[m.to] || after.network.contains(m) }
        }
      }

      /// Until a server goes on to a later term, it has the entries and the vote for which it is counted.
      Always("what a server counts is there") { s in
        Server.all.allSatisfy { i in
          s.role[i] == .follower
            || Server.all.allSatisfy { j in
              s.currentTerm[j] > s.currentTerm[i]
                || s.log[i].agrees(with: s.log[j], upTo: s.matchIndex[i][j].value)
                  && (!s.votesGranted[i].contains(j) || s.currentTerm[j] == s.currentTerm[i] && s.votedFor[j] == i)
            }
        }
      }
    }

    if maxTerm <= lemmasUpToTerm && keepsAllRules && maxEntries > 0 {
      /// A follower that is still in an earlier term could let the leader of another term overwrite what was counted.
      Always("who is counted knows the leader's term") { s in
        Server.all.allSatisfy { i in
          s.role[i] != .leader
            || Server.all.allSatisfy { j in s.matchIndex[i][j] == 0 || s.currentTerm[j] >= s.currentTerm[i] }
        }
      }
      /// A count left over from an earlier term could commit an entry that no majority has.
      Always("only a leader counts replicas") { s in
        Server.all.allSatisfy { i in s.role[i] == .leader || s.matchIndex[i].max == 0 }
      }
      /// Leader completeness one election ahead, which saves a term: figure 8 needs only three this way.
      Always("only a complete log could be elected") { s in
        s.committed.isEmpty
          || s.log.allSatisfy { log in
            s.committed.isPrefix(of: log)
              || !s.log.keys { ($0.last ?? 0, $0.count) <= (log.last ?? 0, log.count) }.isMajority
          }
      }
    }

    if beginsWithTwoLeaders && maxTerm > 2 {
      Sometimes("a later last term wins a vote against a longer log") { s in
        Server.all.contains { i in
          s.votesGranted[i].contains { j in s.log[j].count > s.log[i].count && s.lastTerm(j) < s.lastTerm(i) }
        }
      }
    }

    if maxMessages == nil { proof }
  }

  /// Election safety and log matching for any number of servers, by induction.
  @PropertiesBuilder<State> var proof: Properties<State> {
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
    Inductive("a leader is the only one of its term") { s in
      Server.all.allSatisfy { i in s.role[i] != .leader || s.elected[s.currentTerm[i]] == [i] }
    }
    Inductive("an entry comes from the leader of its term") { s in
      s.allEntries { n, t, _ in
        !s.elected[t].isEmpty
          && Server.all.allSatisfy { i in s.role[i] != .leader || s.currentTerm[i] != t || n <= s.log[i].count }
      }
    }
    Inductive("all copies of an entry follow the same entry") { s in
      s.allEntries { n, t, previous in s.allEntries { m, u, other in m != n || u != t || other == previous } }
    }
  }
}

// What the rules and properties of raft.swift call: accessors, the history, and comparisons of logs.

extension Raft.Message {
  var term: Raft.Term {
    switch self {
    case .requestVoteRequest(let request): request.term
    case .requestVoteResponse(let reply): reply.term
    case .appendEntriesRequest(let request): request.term
    case .appendEntriesResponse(let reply): reply.term
    }
  }

  var isResponse: Bool {
    switch self {
    case .requestVoteRequest, .appendEntriesRequest: false
    case .requestVoteResponse, .appendEntriesResponse: true
    }
  }
}

extension Raft.State {
  /// Whether candidate i has counted the vote of server j, or that vote is on its way.
  func hasVoted(_ j: Raft.Server, for i: Raft.Server, in t: Raft.Term) -> Bool {
    currentTerm[i] == t && votesGranted[i].contains(j)
      || network.contains(Packet(from: j, to: i, .requestVoteResponse(.init(term: t, voteGranted: true))))
  }

  func canVote(_ j: Raft.Server, for i: Raft.Server, in t: Raft.Term) -> Bool {
    currentTerm[j] < t || currentTerm[j] == t && (votedFor[j] == nil || votedFor[j] == i)
  }

  func allVotes(satisfy claim: (_ voter: Raft.Server, _ candidate: Raft.Server, Raft.Term) -> Bool) -> Bool {
    Raft.Server.all.allSatisfy { i in votesGranted[i].allSatisfy { j in claim(j, i, currentTerm[i]) } }
      && network.allSatisfy { m in
        guard case .requestVoteResponse(let reply) = m.body, reply.voteGranted else { return true }
        return claim(m.from, m.to, reply.term)
      }
  }

  /// Goes through the entries in logs and in requests, each with the term of the entry before it.
  func allEntries(satisfy claim: (_ index: Int, Raft.Term, _ previous: Raft.Term) -> Bool) -> Bool {
    log.allSatisfy { log in log.indices.allSatisfy { n in claim(n, log[n], n == 1 ? 0 : log[n - 1]) } }
      && network.allSatisfy { m in
        guard case .appendEntriesRequest(let request) = m.body, let entry = request.entries.last else { return true }
        return claim(request.prevLogIndex + 1, entry, request.prevLogTerm)
      }
  }

  mutating func recordCommitment(by i: Raft.Server) {
    for index in 1...commitIndex[i].value {
      if committed.contains(index: index) {
        committedIn[index] = min(committedIn[index], currentTerm[i])
      } else {
        committed.append(log[i][index])
        committedIn.append(currentTerm[i])
      }
    }
  }

  /// Whether the logs of two servers are the same up to every index at which they have entries of the same term.
  func logsMatch(_ i: Raft.Server, _ j: Raft.Server) -> Bool {
    for index in 1..<min(log[i].count, log[j].count) + 1 where log[i][index] == log[j][index] {
      if !log[i].agrees(with: log[j], upTo: index) { return false }
    }
    return true
  }

  /// Whether a log has every entry that was committed before its server's current term.
  func isComplete(_ i: Raft.Server) -> Bool {
    for index in 1..<committed.count + 1 where committedIn[index] < currentTerm[i] {
      if !log[i].contains(index: index) || log[i][index] != committed[index] { return false }
    }
    return true
  }
}
