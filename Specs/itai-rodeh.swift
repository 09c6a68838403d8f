import DistCheck

/// Leader election in a ring of anonymous processes. No deterministic protocol can solve this problem, but a randomised
/// one can. Each process draws a number, and the highest unique number wins. If no number is unique, they all draw
/// again.
///
/// This is the synchronous protocol of Itai and Rodeh, as described in the PRISM model checker's leader_sync example.
/// That example only determines whether a unique number exists, whereas we also identify the winner. Processes know the
/// size of the ring. In each step, every process forwards the last number that it received, so it has seen all the
/// numbers after n - 1 steps.
///
/// Assumptions: all processes run in lockstep, and no message is lost.
struct ItaiRodeh<let processes: Int>: Specification {
  /// The largest number that a process can draw. The smallest is 1.
  var range = 2

  typealias Process = ID<Participants, processes>
  typealias Number = Bounded<0, 15>

  struct State: Variables {
    var chance = Chance()
    var own = Process.Map<Number>(0)
    var passing = Process.Map<Number>(0)
    /// The processes that have not seen their own number drawn by another process.
    var unique = Process.Set()
    var stepsLeft: Bounded<0, processes> = 0

    var leaders: Process.Set {
      Process.Set { p in stepsLeft == 0 && unique.contains(p) && unique.allSatisfy { q in own[q] <= own[p] } }
    }
  }

  func mayStop(_ s: State) -> Bool { !s.leaders.isEmpty }

  var actions: Actions<State> {
    Action("Draw") { s in
      s.stepsLeft == 0 && s.unique.isEmpty
    } then: { s in
      s.own = Process.Map { _ in Number(s.chance.pick(from: 1...range)) }
      s.passing = s.own
      s.unique = .all
      s.stepsLeft = Bounded(processes - 1)
    }
    Action("Pass") { s in
      s.stepsLeft > 0
    } then: { s in
      s.passing = Process.Map { [passing = s.passing] p in passing[p.previous] }
      for p in Process.all where s.passing[p] == s.own[p] { s.unique.remove(p) }
      s.stepsLeft -= 1
    }
  }

  var properties: Properties<State> {
    Always("at most one leader") { s in s.leaders.count <= 1 }
    Step("a leader stays") { s, t in s.leaders.isSubset(of: t.leaders) }
    AlmostSurely("a leader is elected") { s in !s.leaders.isEmpty }
    Expected("rounds", of: .steps("Draw")) { s in !s.leaders.isEmpty }
  }

  static var models: Models {
    Model("three processes", ItaiRodeh<3>()).expects("rounds", is: 4 / 3)
    Model("four numbers", ItaiRodeh<3>(range: 4)).expects("rounds", is: 16 / 15)
    Model("four processes", ItaiRodeh<4>(range: 3)).expects("rounds", is: 27 / 20)
    Model("no coins", ItaiRodeh<3>(range: 1)).refutes("a leader is elected")
  }
}
