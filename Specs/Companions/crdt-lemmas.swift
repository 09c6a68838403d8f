import DistCheck

extension GCounter {
  /// Strong eventual consistency for any number of replicas and updates, by induction. The laws need no lemma.
  @PropertiesBuilder<State> var proof: Properties<State> {
    Inductive("updates are numbered without gaps") { s in s.hasNoGaps }
    Inductive("a replica has the highest count of its own") { s in
      s.allPairs { i, g in s.payload[i].P[g] <= s.payload[g].P[g] }
    }
    Inductive("a count is lower exactly if an update is missing") { s in
      s.allPairs { i, j in
        Replica.all.allSatisfy { g in
          (s.payload[i].P[g] < s.payload[j].P[g])
            == s.delivered[j].subtracting(s.delivered[i]).contains { u in s.history.source[u] == g }
        }
      }
    }
  }
}

extension Replicas {
  /// Whether the updates so far have the numbers from 1 on, so that the next number is new.
  var hasNoGaps: Bool { allDelivered.allSatisfy { u in u <= allDelivered.count } }
}
