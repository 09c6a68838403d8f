import DistCheck

extension GCounter {
  /// Lemmas that prove strong eventual consistency for any number of replicas and updates. The merge laws need none.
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

extension PNCounter {
  /// The lemmas of the G-Counter, once for the increments and once for the decrements.
  @PropertiesBuilder<State> var proof: Properties<State> {
    Inductive("updates are numbered without gaps") { s in s.hasNoGaps }
    Inductive("a replica has the highest counts of its own") { s in
      s.allPairs { i, g in s.payload[i].P[g] <= s.payload[g].P[g] && s.payload[i].N[g] <= s.payload[g].N[g] }
    }
    Inductive("P is lower exactly if an increment is missing") { s in counts(.increment, in: s) { x in x.P } }
    Inductive("N is lower exactly if a decrement is missing") { s in counts(.decrement, in: s) { x in x.N } }
    Inductive("the same updates give the same counts") { s in
      s.allPairs { i, j in s.delivered[i] != s.delivered[j] || compare(s.payload[i], s.payload[j]) }
    }
  }

  /// Whether replica i's count for g is below j's exactly when j has seen such an operation by g that i has missed.
  func counts(_ operation: CounterOperation, in s: State, by half: (Payload) -> Counts) -> Bool {
    s.allPairs { i, j in
      let missing = s.delivered[j].subtracting(s.delivered[i])
      return Replica.all.allSatisfy { g in
        (half(s.payload[i])[g] < half(s.payload[j])[g])
          == missing.contains { u in s.history.source[u] == g && s.history.operation[u] == operation }
      }
    }
  }
}

extension Replicas {
  /// Whether the updates so far are numbered from 1 without gaps, so that the next number is new.
  var hasNoGaps: Bool { allDelivered.allSatisfy { u in u <= allDelivered.count } }
}
