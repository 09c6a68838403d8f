import DistCheck

/// A log that is cut back is the same as one that never was longer: 1 + 2 + 4 + 8 states.
struct Truncation: Specification {
  struct State: BitwiseCopyable { var log = Log<3, Bool>() }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Append", for: Bool.self) { s, _ in
      !s.log.isFull
    } then: { s, entry in
      s.log.append(entry)
    }
    Action("Truncate", for: Bounded<0, 2>.self) { s, index in
      index.value < s.log.count
    } then: { s, index in
      s.log.truncate(after: index.value)
    }
  }

  static var models: Models { Model("truncation", Truncation()).expects(.holds, distinctStates: 15) }
}
