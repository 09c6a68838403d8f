import DistCheck

/// A counter that only grows: the deepest and narrowest graph there is, with a level for each state.
struct Chain: Specification {
  var most: UInt32 = 10_000_000

  struct State: BitwiseCopyable { var n: UInt32 = 1 }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Next") { s in
      s.n < most
    } then: { s in
      s.n += 1
    }
  }

  var properties: Properties<State> { Always("counts") { s in s.n <= most } }

  func mayStop(_ s: State) -> Bool { s.n == most }

  static var models: Models {
    Model("short", Chain(most: 100)).expects(.holds, distinctStates: 100, depth: 100)
    Model("long", Chain()).expects(.holds, distinctStates: 10_000_000, depth: 10_000_000)
  }
}
