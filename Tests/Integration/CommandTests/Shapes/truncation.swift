import DistCheck

/// A truncated log must equal a log that never had the removed entries, so there is one state per sequence of bits.
struct Truncation<let capacity: Int>: Specification {
  struct State: BitwiseCopyable { var log = Log<capacity, Bool>() }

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

  static var models: Models {
    Model("two entries", Truncation<2>()).expects(.holds, distinctStates: 1 + 2 + 4)
    Model("three entries", Truncation<3>()).expects(.holds, distinctStates: 1 + 2 + 4 + 8)
  }
}
