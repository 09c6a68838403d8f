import DistCheck

// "Turn" can run forever, enabling the two "Leave" actions alternately. Weak fairness of each "Leave" action forces
// neither to run, but weak fairness of the two as a group forces one of them to run.

struct Turns: Specification {
  var isTogether = true

  struct State: BitwiseCopyable {
    var isLeft = true
    var isDone = false
  }

  var initial: Initial<State> { State() }

  private var fairness: Fairness { isTogether ? .weak.together("leave") : .weak }

  var actions: Actions<State> {
    Action("Turn") { s in
      !s.isDone
    } then: { s in
      s.isLeft.toggle()
    }
    Action("Leave left", fairness: fairness) { s in
      s.isLeft && !s.isDone
    } then: { s in
      s.isDone = true
    }
    Action("Leave right", fairness: fairness) { s in
      !s.isLeft && !s.isDone
    } then: { s in
      s.isDone = true
    }
  }

  var properties: Properties<State> {
    Eventually("done") { s in s.isDone }
  }

  func mayStop(_ s: borrowing State) -> Bool { s.isDone }

  static var models: Models {
    Model("together", Turns()).expects(.holds, distinctStates: 4)
    Model("each", Turns(isTogether: false)).expects(.violates("done"))
  }
}
