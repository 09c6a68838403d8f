import DistCheck

/// Everyday Swift code. Each action must translate into a formula that agrees with its compiled code.
struct Ordinary: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, 3>

  struct State: BitwiseCopyable {
    var a: Bounded<0, 3> = 0
    var b: Bounded<0, 3> = 0
    var i: Bounded<0, 1> = 0
    var rare: Bounded<0, 60_000> = 0
    var holder: Node? = nil
    var queue = Queue<2, Node>()
    var first = Log<3, Bool>()
    var second = Log<3, Bool>()
    var voters = Node.Set()
    var result: Int8 = 0
  }

  var nested = [[1, 2], [3]]
  static let limit = 2
  static let weights = [3, 1, 2]
  static let squares = (0..<4).map { $0 * $0 }

  @inline(never) func peers(_ s: State) -> [Int] { s.a > 1 ? [Int(s.b), 7] : [] }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Optional", for: Node.self) { s, n in
      s.holder == n || s.queue.front == n
    } then: { s, n in
      s.holder = s.queue.back ?? n
    }
    Action("Literal") { s in
      [s.a, s.b].contains(2)
    } then: { s in
      s.result = Int8([s.a, s.b, 1].filter { $0 > 1 }.count)
    }
    Action("Copy on write") { s in
      s.rare == 50_000
    } then: { s in
      let old = [Int(s.a), Int(s.b)]
      var new = old
      new[Int(s.i)] = 9
      s.result = Int8(old[Int(s.i)] + new[0])
    }
    Action("Returned") { s in
      !peers(s).isEmpty
    } then: { s in
      s.result = Int8(peers(s).reduce(0, +))
    }
    Action("Append") { _ in
      true
    } then: { s in
      var found: [Int] = []
      for n in Node.all where s.voters.contains(n) { found.append(n.index) }
      s.result = Int8(found.count + (found.last ?? 9) + (s.voters.map { $0.index }.max() ?? 0))
    }
    Action("Sorted") { _ in
      true
    } then: { s in
      s.result = Int8([Int(s.a), Int(s.b), Int(s.i)].sorted()[1])
    }
    Action("Sorted voters") { _ in
      true
    } then: { s in
      s.result = Int8(s.voters.map { $0.index + Int(s.a) }.sorted(by: >).first ?? 9)
    }
    Action("Nested") { _ in
      true
    } then: { s in
      var copy = nested
      copy[Int(s.i)][0] = 7
      copy.append([Int(s.a)])
      s.result = Int8(copy[0][0] + nested[0][0] + copy[2][0])
    }
    Action("Either array") { _ in
      true
    } then: { s in
      let (one, other) = ([Int(s.a), 1], [5, Int(s.b)])
      let chosen = s.voters.isEmpty ? one : other
      let span = chosen.span
      s.result = Int8(span[Int(s.i)])
    }
    Action("Constants", for: Node.self) { s, _ in
      s.a < Self.limit
    } then: { s, n in
      s.result = Int8(Self.weights[n.index] + Self.squares[Int(s.b)])
    }
    Action("Signed") { s in
      (s.a - s.b) * 2 < 3
    } then: { s in
      s.result = Int8((s.a - s.b) * (Int(s.i) - 2) / 2 % 3)
    }
    Action("Overflow") { _ in
      true
    } then: { s in
      s.result = Int8(truncatingIfNeeded: Int(s.result) * (Int.max / 100))
    }
    Action("Same logs") { s in
      s.first.elementsEqual(s.second)
    } then: { s in
      s.result = Int8(Array(s.first).count + s.second.reversed().count)
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models { Model("ordinary", Ordinary()) }
}
