import DistCheck

// The properties that raft-batches.swift and raft-snapshots.swift share. They read whole logs, ignoring compaction.
extension RaftCluster {
  @PropertiesBuilder<State> var logMatching: Properties<State> {
    if maxEntries > 1 && maxTerm > 1 {
      /// Every log is a prefix of the log of the leader that wrote its last entry. It follows that two logs with the
      /// same term at the same index are identical up to that index, even if they exist at different times.
      Always("log matching") { s in s.wholeLogs.allSatisfy { log in log.isPrefix(of: s.written[log.last ?? 0]) } }
    }
  }

  @PropertiesBuilder<State> var lemmas: Properties<State> {
    /// Commitment depends on this lemma. With three servers, the other properties often miss an incorrect count.
    Always("acknowledged entries are there") { s in
      let log = s.wholeLogs
      return Server.all.allSatisfy { i in
        Server.all.allSatisfy { j in
          s.matchIndex[i][j] == 0 || s.currentTerm[j] > s.currentTerm[i]
            || s.currentTerm[j] == s.currentTerm[i] && log[j].agrees(with: log[i], upTo: s.matchIndex[i][j].value)
        }
      }
    }
    Step("terms never fall") { s, t in Server.all.allSatisfy { i in s.currentTerm[i] <= t.currentTerm[i] } }
    Step("a leader keeps its entries, and what it knows of its followers") { s, t in
      s.leaders.intersection(t.leaders).allSatisfy { i in
        s.currentTerm[i] != t.currentTerm[i]
          || s.log[i].whole.isPrefix(of: t.log[i].whole)
            && Server.all.allSatisfy { j in s.matchIndex[i][j] <= t.matchIndex[i][j] }
      }
    }
  }

  /// The survivors make as much progress as the bounds allow. The leader of the last term cannot be replaced, even if
  /// it restarts, and it cannot commit anything if its log is already full of entries from earlier terms.
  @PropertiesBuilder<State> func progress(restarts: Bool) -> Properties<State> {
    if !failing.isEmpty {
      EventuallyAlways("the survivors commit the log of the last leader") { s in
        guard s.currentTerm.max >= maxTerm else { return false }
        guard let i = s.leaders.first(where: { s.currentTerm[$0] >= maxTerm }) else { return restarts }
        let log = s.wholeLogs
        return failing.contains(i)
          || log[i].count >= maxEntries
            && survivors.allSatisfy { j in
              log[j] == log[i] && (s.commitIndex[j] == log[i].count || log[i].last != s.currentTerm[i])
            }
      }
    }
  }
}

extension RaftCluster.State {
  var wholeLogs: RaftCluster.Server.Map<RaftCluster.Entries> { .init { i in log[i].whole } }

  var latestLeaderIsComplete: Bool {
    leaders.allSatisfy { i in currentTerm[i] < currentTerm.max || committed.isPrefix(of: log[i].whole) }
  }

  /// Checking leader completeness before the next election exposes the figure 8 bug with only three terms.
  var onlyCompleteLogsCanWin: Bool {
    let logs = wholeLogs
    return logs.allSatisfy { own in
      committed.isPrefix(of: own) || !logs.keys { ($0.last ?? 0, $0.count) <= (own.last ?? 0, own.count) }.isMajority
    }
  }
}
