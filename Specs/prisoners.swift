import DistCheck

/// The puzzle of the prisoners and the two switches. Prisoners are led one at a time, in any order, into a room with
/// two switches, and must flip exactly one switch on each visit. They all go free once one of them correctly announces
/// that everyone has visited the room. They may agree on a strategy beforehand, but cannot talk afterwards, and they do
/// not know the initial positions of the switches.
///
/// The solution is to appoint one prisoner as the counter. Each of the others moves switch A up the first two times he
/// finds it down, and otherwise flips B. Only the counter moves A down, and he counts how often he has done so.
///
/// This follows Lamport's module `Prisoners`. We use the same actions and names.
///
/// Assumptions: every prisoner is led into the room infinitely often. The state space is finite without any
/// extra bounds.
struct Prisoners<let others: Int>: Specification {
  enum OtherPrisoners {}
  /// A prisoner other than the counter.
  typealias OtherPrisoner = ID<OtherPrisoners, others>

  /// How many times everybody but the counter moves switch A up.
  var times = 2
  /// How many times the counter moves switch A down before he makes his claim.
  var enough = 2 * others

  struct State: BitwiseCopyable {
    var switchAUp: Bool
    var switchBUp: Bool
    var timesSwitched = OtherPrisoner.Map<Bounded<0, 2>>(0)
    /// How many times the counter has moved switch A down.
    var count = Bounded<0, 15>(0)
  }

  var assumptions: Assumptions {
    Assume("the types have room for what is counted") { times <= 2 && others <= 7 }
  }

  var initial: Initial<State> {
    for a in Bool.all {
      for b in Bool.all { State(switchAUp: a, switchBUp: b) }
    }
  }

  var actions: Actions<State> {
    Action("NonCounterStep", for: OtherPrisoner.self, fairness: .weak.each) { s, i in
      if !s.switchAUp && s.timesSwitched[i] < times {
        s.switchAUp = true
        s.timesSwitched[i] += 1
      } else {
        s.switchBUp.toggle()
      }
    }
    Action("CounterStep", fairness: .weak) { s in
      if s.switchAUp {
        s.switchAUp = false
        s.count += 1
      } else {
        s.switchBUp.toggle()
      }
    }
  }

  func done(_ s: State) -> Bool { s.count == enough }

  var properties: Properties<State> {
    Always("whoever is counted has been there") { s in !done(s) || s.timesSwitched.allSatisfy { $0 > 0 } }
    // The count can be one too high, because switch A may have started out up.
    Always("count") { s in
      let switched = OtherPrisoner.all.reduce(0) { sum, i in sum + s.timesSwitched[i] }
      let down = switched - (s.switchAUp ? 1 : 0)
      return s.count == down || s.count == down + 1
    }
    Step("each visitor flips exactly one switch") { before, after in
      (before.switchAUp != after.switchAUp) != (before.switchBUp != after.switchBUp)
    }
    Eventually("done") { s in done(s) }
  }

  static var models: Models {
    Model("four", Prisoners<3>()).expects(.holds, distinctStates: 214, generatedStates: 860, depth: 14)
    Model("seven", Prisoners<6>())
    Model("counter left alone", Prisoners<3>()).fairness(.none, of: "CounterStep").expects(.violates("done"))
    Model("others left alone", Prisoners<3>()).fairness(.none, of: "NonCounterStep").expects(.violates("done"))
    // The warden keeps leading in the same prisoner.
    Model("the same one", Prisoners<3>()).fairness(.weak, of: "NonCounterStep").expects(.violates("done"))
    // If A started out up, the counter counts a move that no prisoner made.
    Model("once is not enough", Prisoners<3>(times: 1, enough: 3))
      .expects(.violates("whoever is counted has been there"))
    // If A started out down, the count never gets that high.
    Model("one too many", Prisoners<3>(enough: 7)).expects(.violates("done"))
  }
}
