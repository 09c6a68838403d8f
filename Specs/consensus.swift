import DistCheck

/// Consensus: at most one of several values is chosen, and the choice is final. This is the most abstract description
/// of the problem, with no participants.
///
/// This follows the TLA+ module of the same name from Lamport's lectures "The Paxos Algorithm, or How to Win a Turing
/// Award", 2019. ``Voting`` and ``Synod`` are shown to implement it.
struct Consensus<let values: Int>: Specification {
  typealias Value = ID<Values, values>

  struct State: Variables {
    var chosen = Value.Set()
  }

  var interchangeable: Interchangeable { Value.self }

  var actions: Actions<State> {
    Action("Choose", for: Value.self, fairness: .weak) { s, _ in
      s.chosen.isEmpty
    } then: { s, v in
      s.chosen = [v]
    }
  }

  var properties: Properties<State> {
    Always("agreement") { s in s.chosen.count <= 1 }
    Step("a choice is final") { before, after in before.chosen.isSubset(of: after.chosen) }
    Eventually("a value is chosen") { s in !s.chosen.isEmpty }
  }

  func mayStop(_ s: State) -> Bool { !s.chosen.isEmpty }

  static var models: Models {
    Model("three values", Consensus<3>()).expects(.holds, distinctStates: 4, generatedStates: 4, depth: 2)
  }
}
