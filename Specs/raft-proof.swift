import DistCheck

/// The core of Raft, with the invariants needed to prove Election Safety and Log Matching for runs of any length:
/// `distcheck prove Specs/raft-proof.swift -D maxTerm=15`
/// `distcheck prove Specs/raft-proof.swift --any-size --model "all sizes"`
///
/// Ongaro, "Consensus: Bridging Theory and Practice", 2014, chapter 3 and appendix B. ``Raft`` is the full algorithm.
///
/// A request and its reply form one atomic step between two servers in the same term. This excludes no reachable
/// states, because a server's behaviour in one term never depends on events in later terms. Any run can therefore be
/// reordered by term, so that each request is answered before its sender moves on.
///
/// Assumptions: servers can crash and restart, but are not Byzantine. Not modelled: commitment and the comparison of
/// logs during voting (section 3.6.1), since neither property depends on them. Bounds: terms and log length.
struct RaftCore<let servers: Int, let entries: Int, let terms: Int>: Specification {
  /// Whether a server remembers its vote after a crash.
  var persistsVote = true
  /// Whether a follower refuses an entry if its previous entry differs from the leader's (section 3.5).
  var checksPreviousEntry = true
  var maxTerm: Term = .max
  /// Whether the rules for roles, votes and logs are checked as well. The proof does not need them.
  var checksRules = false

  typealias Server = ID<Servers, servers>
  /// Elections begin with term 1.
  typealias Term = Bounded<0, terms>
  typealias Index = Bounded<1, entries>
  enum Role: Enumeration { case follower, candidate, leader }

  struct State: Variables {
    var currentTerm = Server.Map<Term>(0)
    /// The candidate that each server voted for in its current term.
    var votedFor = Server.Map<Server?>(nil)
    /// The term of each entry, or 0 for no entry. The leader of a term writes only one command at each index.
    var log = Server.Map<Map<Index, entries, Term>>(Map(0))
    var role = Server.Map<Role>(.follower)
    /// The votes that each candidate or leader has received.
    var votesGranted = Server.Map<Server.Set>([])

    /// Whether server i can still vote in a term for whoever asks first.
    func canVote(_ i: Server, _ term: Term) -> Bool {
      currentTerm[i] < term || currentTerm[i] == term && votedFor[i] == nil
    }

    func agree(_ i: Server, _ j: Server, before n: Index) -> Bool {
      n == .min || log[i][n.previous] == log[j][n.previous]
    }

    func reaches(_ i: Server, before n: Index) -> Bool { n == .min || log[i][n.previous] != 0 }

    mutating func becomeFollower(_ i: Server) {
      role[i] = .follower
      votesGranted[i] = []
    }
  }

  var actions: Actions<State> {
    Action("Restart", for: Server.self, fault: .crash) { s, i in
      s.becomeFollower(i)
      if !persistsVote { s.votedFor[i] = nil }
    }

    Action("UpdateTerm", for: Server.self, Server.self) { s, i, j in
      s.currentTerm[i] < s.currentTerm[j]
    } then: { s, i, j in
      s.becomeFollower(i)
      s.currentTerm[i] = s.currentTerm[j]
      s.votedFor[i] = nil
    }

    /// Server i starts an election, and votes for itself.
    Action("Timeout", for: Server.self) { s, i in
      s.role[i] != .leader && s.currentTerm[i] < maxTerm
    } then: { s, i in
      s.role[i] = .candidate
      s.currentTerm[i] += 1
      s.votedFor[i] = i
      s.votesGranted[i] = [i]
    }

    /// Candidate i gets the vote of server j.
    Action("RequestVote", for: Server.self, Server.self) { s, i, j in
      s.role[i] == .candidate && s.currentTerm[i] == s.currentTerm[j] && s.votedFor[j] == nil
    } then: { s, i, j in
      s.votedFor[j] = i
      s.votesGranted[i].insert(j)
    }

    Action("BecomeLeader", for: Server.self) { s, i in
      s.role[i] == .candidate && s.votesGranted[i].isMajority
    } then: { s, i in
      s.role[i] = .leader
    }

    Action("ClientRequest", for: Server.self, Index.self) { s, i, n in
      s.role[i] == .leader && s.log[i][n] == 0 && s.reaches(i, before: n)
    } then: { s, i, n in
      s.log[i][n] = s.currentTerm[i]
    }

    /// Leader i sends its entry at index n to server j. If j has a conflicting entry, it removes that entry and all
    /// later ones.
    Action("AppendEntries", for: Server.self, Server.self, Index.self) { s, i, j, n in
      s.role[i] == .leader && i != j && s.currentTerm[i] == s.currentTerm[j] && s.log[i][n] != 0
        && s.reaches(j, before: n) && (s.agree(i, j, before: n) || !checksPreviousEntry)
    } then: { s, i, j, n in
      s.becomeFollower(j)
      let entry = s.log[i][n]
      if s.log[j][n] == entry { return }
      for m in Index.all where m > n { s.log[j][m] = 0 }
      s.log[j][n] = entry
    }
  }

  func hasEntries(_ s: State, _ term: Term) -> Bool {
    Server.all.contains { i in Index.all.contains { n in s.log[i][n] == term } }
  }

  var properties: Properties<State> {
    /// There is at most one leader in a term.
    Always("election safety") { s in
      Server.all.allSatisfy { i in
        Server.all.allSatisfy { j in
          i == j || s.role[i] != .leader || s.role[j] != .leader || s.currentTerm[i] != s.currentTerm[j]
        }
      }
    }
    /// If two logs have the same entry at an index, they also agree on the previous entry, and so on all earlier ones.
    Always("log matching") { s in
      Server.all.allSatisfy { i in
        Server.all.allSatisfy { j in
          Index.all.allSatisfy { n in s.log[i][n] == 0 || s.log[i][n] != s.log[j][n] || s.agree(i, j, before: n) }
        }
      }
    }

    // The lemmas needed to prove election safety.
    Inductive("voters remember their vote, or are in a later term") { s in
      Server.all.allSatisfy { i in
        Server.all.allSatisfy { j in
          !s.votesGranted[i].contains(j) || s.currentTerm[j] > s.currentTerm[i]
            || s.currentTerm[j] == s.currentTerm[i] && s.votedFor[j] == i
        }
      }
    }
    Inductive("nobody votes twice in a term") { s in
      Server.all.allSatisfy { i in
        Server.all.allSatisfy { j in
          i == j || s.currentTerm[i] != s.currentTerm[j] || s.votesGranted[i].isDisjoint(with: s.votesGranted[j])
        }
      }
    }
    Inductive("elections begin with term 1") { s in
      Server.all.allSatisfy { i in s.role[i] == .follower || s.currentTerm[i] > 0 }
    }
    Inductive("a leader has a majority") { s in
      Server.all.allSatisfy { i in s.role[i] != .leader || s.votesGranted[i].isMajority }
    }

    // The additional lemmas needed to prove log matching.
    Inductive("a log has no gaps") { s in
      Server.all.allSatisfy { i in Index.all.allSatisfy { n in s.log[i][n] == 0 || s.reaches(i, before: n) } }
    }
    Inductive("a leader has all entries of its term") { s in
      Server.all.allSatisfy { i in
        s.role[i] != .leader
          || Server.all.allSatisfy { j in
            Index.all.allSatisfy { n in s.log[j][n] != s.currentTerm[i] || s.log[i][n] == s.currentTerm[i] }
          }
      }
    }
    Inductive("in a term with entries a majority has voted") { s in
      Server.all.allSatisfy { i in
        Index.all.allSatisfy { n in
          s.log[i][n] == 0 || Server.Set { j in !s.canVote(j, s.log[i][n]) }.isMajority
        }
      }
    }
    Inductive("in a term with entries no candidate can win") { s in
      Server.all.allSatisfy { i in
        s.role[i] != .candidate || !hasEntries(s, s.currentTerm[i])
          || Server.Set { j in !s.votesGranted[i].contains(j) && !s.canVote(j, s.currentTerm[i]) }.isMajority
      }
    }

    if checksRules {
      Always("whoever stands for election has voted for itself") { s in
        Server.all.allSatisfy { i in s.role[i] == .follower || s.votedFor[i] == i && s.votesGranted[i].contains(i) }
      }
      Always("a follower counts no votes") { s in
        Server.all.allSatisfy { i in s.role[i] != .follower || s.votesGranted[i].isEmpty }
      }
      Always("entries follow each other") { s in
        s.log.allSatisfy { log in Index.all.allSatisfy { n in n == .min || log[n] == 0 || log[n.previous] != 0 } }
      }
      Step("a leader was a candidate, and does not become one") { s, t in
        Server.all.allSatisfy { i in
          (s.role[i] != .follower || t.role[i] != .leader) && (s.role[i] != .leader || t.role[i] != .candidate)
        }
      }
      Step("a new vote goes to a candidate of the voter's term") { s, t in
        Server.all.allSatisfy { j in
          guard let i = t.votedFor[j], s.votedFor[j] != i || s.currentTerm[j] != t.currentTerm[j] else { return true }
          return t.role[i] == .candidate && t.currentTerm[i] == t.currentTerm[j]
        }
      }
      Step("a log changes only towards that of the leader of its term") { s, t in
        Server.all.allSatisfy { j in
          s.log[j] == t.log[j]
            || Server.all.contains { i in
              t.role[i] == .leader && t.currentTerm[i] == t.currentTerm[j]
                && Index.all.allSatisfy { n in t.log[j][n] == 0 || t.log[j][n] == t.log[i][n] }
            }
        }
      }
      Step("only a follower loses entries, and only by a conflict") { s, t in
        Server.all.allSatisfy { i in
          Index.all.allSatisfy { n in s.log[i][n] == 0 || s.log[i][n] == t.log[i][n] }
            || s.role[i] != .leader && Index.all.contains { n in t.log[i][n] != 0 && t.log[i][n] != s.log[i][n] }
        }
      }
    }

    Sometimes("logs conflict") { s in
      s.log[0][.min] != 0 && s.log[1][.min] != 0 && s.log[0][.min] != s.log[1][.min]
    }
    Sometimes("all logs are full") { s in s.log.allSatisfy { $0.allSatisfy { $0 != 0 } } }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("two terms", RaftCore<3, 2, 15>(maxTerm: 2))
    Model("a restart that forgets the vote", RaftCore<3, 2, 15>(persistsVote: false, maxTerm: 2))
      .expects(.violates("election safety"))
    Model("entries after any log", RaftCore<3, 2, 15>(checksPreviousEntry: false, maxTerm: 2))
      .expects(.violates("log matching"))
    Model("the rules", RaftCore<3, 2, 15>(maxTerm: 2, checksRules: true))
    Model("all sizes", RaftCore<3, 2, 2>()).onlyProved()
    Scenario("a rival gives way, and the leader restarts", RaftCore<3, 2, 15>()) {
      "Timeout(s0)"
      "Timeout(s1)"
      "UpdateTerm(s2, s0)"
      "RequestVote(s0, s2)"
      "BecomeLeader(s0)"
      "ClientRequest(s0, 1)"
      "AppendEntries(s0, s1, 1)"
      Check("the rival follows") { s in s.role[1] == .follower && s.currentTerm[1] == 1 }
      "Restart(s0)"
      Check("the leader has lost its office, but not its entry") { s in s.role[0] == .follower && s.log[0][.min] == 1 }
    }
  }
}
