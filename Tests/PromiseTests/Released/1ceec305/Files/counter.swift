import DistCheck

/// A model for each way in which a check can end.
struct Counter: Specification {
  var limit = 3
  var forbidden = 9
  var fallsBack = true

  struct State: BitwiseCopyable {
    var count = Bounded<0, 5>(0)
  }

  var initial: Initial<State> { State() }

  var assumptions: Assumptions {
    Assume("the limit is positive") { limit > 0 }
  }

  var actions: Actions<State> {
    Action("Up", fairness: .weak) { s in
      s.count < limit
    } then: { s in
      s.count += 1
    }
    Action("Back", fairness: .weak) { s in
      fallsBack && s.count == limit
    } then: { s in
      s.count = 0
    }
  }

  var properties: Properties<State> {
    Always("allowed") { s in s.count != forbidden }
    // A difference is an `Int`, so it can lie outside the bounds.
    Sometimes("below the bounds") { s in s.count - 1 < 0 }
    Sometimes("one") { s in s.count == 1 }
    AlwaysEventually("three") { s in s.count == 3 }
  }

  static var models: Models {
    Model("holds", Counter())
    Model("deadlock", Counter(fallsBack: false))
    Model("safety", Counter(forbidden: 2))
    Model("liveness", Counter(limit: 2))
    Model("overflow", Counter(limit: 6))
    Model("miscounted", Counter()).expects(.holds, distinctStates: 5)
    Model("assumption", Counter(limit: 0))
  }
}
