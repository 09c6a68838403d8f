import DistCheck

/// A state of ``RaftBatches`` or ``RaftSnapshots`` as their common properties see it: with whole logs, and no messages.
struct RaftLogs<let servers: Int, let capacity: Int, let terms: Int> {
  typealias Server = ID<Servers, servers>
  typealias Term = Bounded<0, terms>
  typealias Index = Bounded<0, capacity>

  var currentTerm: Server.Map<Term>
  var log: Server.Map<Log<capacity, Term>>
  var leaders: Server.Set
  var matchIndex: Server.Map<Server.Map<Index>>
  var commitIndex: Server.Map<Index>

  /// Leader completeness one election ahead, which saves a term: figure 8 needs only three this way.
  func electOnlyLogs(with committed: Log<capacity, Term>) -> Bool {
    log.allSatisfy { own in
      committed.isPrefix(of: own) || !log.keys { ($0.last ?? 0, $0.count) <= (own.last ?? 0, own.count) }.isMajority
    }
  }

  /// What commitment rests on. With three servers, a wrong count often does no harm that the other properties see.
  var haveWhatIsAcknowledged: Bool {
    Server.all.allSatisfy { i in
      Server.all.allSatisfy { j in
        matchIndex[i][j] == 0 || currentTerm[j] > currentTerm[i]
          || currentTerm[j] == currentTerm[i] && log[j].agrees(with: log[i], upTo: matchIndex[i][j].value)
      }
    }
  }

  func leadersKeepAll(in next: Self) -> Bool {
    leaders.intersection(next.leaders).allSatisfy { i in
      currentTerm[i] != next.currentTerm[i]
        || log[i].isPrefix(of: next.log[i]) && Server.all.allSatisfy { j in matchIndex[i][j] <= next.matchIndex[i][j] }
    }
  }

  /// Whether the survivors have got as far as the bounds allow; nil if the last term has no leader. The bounds allow no
  /// successor to that leader. Nor can it commit a log that earlier terms have filled.
  func areCommitted(by survivors: Server.Set, _ maxTerm: Int, _ maxEntries: Int) -> Bool? {
    guard let i = leaders.first(where: { currentTerm[$0] >= maxTerm }) else { return nil }
    return !survivors.contains(i)
      || log[i].count >= maxEntries
        && survivors.allSatisfy { j in
          log[j] == log[i] && (commitIndex[j] == log[i].count || log[i].last != currentTerm[i])
        }
  }
}
