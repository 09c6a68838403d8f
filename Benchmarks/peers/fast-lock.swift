import DistCheck

/// The lock of Lamport, "A Fast Mutual Exclusion Algorithm", 1987.
///
/// A worker changes its own flag in the same step as it accesses `x` or `y`, so that five workers have few enough
/// states for a tool without symmetry. It waits for the flags of the others in any order, because a fixed order would
/// break the symmetry.
struct FastLock<let workers: Int>: Specification {
  typealias Worker = ID<Workers, workers>
  enum Line: Enumeration { case setX, testY, awaitFree, setY, testX, scan, retestY, critical }

  struct State: Variables {
    var x: Worker? = nil
    var y: Worker? = nil
    var flags = Worker.Set()
    var line = Worker.Map<Line>(.setX)
    /// The workers that a scanning worker has seen without a flag.
    var seen = Worker.Map<Worker.Set>(Worker.Set())
  }

  var interchangeable: Interchangeable { Worker.self }

  var actions: Actions<State> {
    Action("Step", for: Worker.self) { s, w in
      s.line[w] != .scan && (s.line[w] != .awaitFree || s.y == nil)
    } then: { s, w in
      switch s.line[w] {
      case .setX:
        s.flags.insert(w)
        s.x = w
        s.line[w] = .testY
      case .testY:
        if s.y != nil { s.flags.remove(w) }
        s.line[w] = s.y == nil ? .setY : .awaitFree
      case .awaitFree:
        s.line[w] = .setX
      case .setY:
        s.y = w
        s.line[w] = .testX
      case .testX:
        if s.x != w { s.flags.remove(w) }
        s.line[w] = s.x == w ? .critical : .scan
      case .scan:
        break
      case .retestY:
        s.line[w] = s.y == w ? .critical : .awaitFree
      case .critical:
        s.flags.remove(w)
        s.y = nil
        s.line[w] = .setX
      }
    }
    Action("Scan", for: Worker.self, Worker.self) { s, w, other in
      s.line[w] == .scan && other != w && !s.seen[w].contains(other) && !s.flags.contains(other)
    } then: { s, w, other in
      s.seen[w].insert(other)
      if s.seen[w].count == workers - 1 {
        s.seen[w].removeAll()
        s.line[w] = .retestY
      }
    }
  }

  var properties: Properties<State> {
    Always("mutual exclusion") { s in s.line.count { $0 == .critical } <= 1 }
  }

  static var models: Models {
    Model("three", FastLock<3>())
    Model("five", FastLock<5>())
  }
}
