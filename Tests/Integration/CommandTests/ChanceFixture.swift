extension Fixture {
  /// Small probabilistic models whose values are derived analytically. Most are cases that other tools get wrong.
  static let chance = Fixture(name: "chance.swift", source: chanceSource)

  private static let chanceSource = """
    import DistCheck
    struct Walk: Specification {
      enum Shape { case loop, free, risk, stop, order, three, losses, stiff, cycle, stay, waiting, rare, refund, faulty }
      var shape = Shape.stay
      var p: Fraction = 1 / 2
      var limit = 99
      struct State: Variables { var chance = Chance(), at: Bounded<0, 99> = 0 }
      func go(_ name: String, _ from: Int, _ to: KeyValuePairs<Int, Fraction>) -> Action<State> {
        Action(name) { s in s.at == from } then: { s in s.at = Bounded(s.chance.draw(to)) }
      }
      var actions: Actions<State> {
        switch shape {
        case .loop: go("a", 0, [1: 1]); go("back", 1, [0: 1]); go("on", 1, [2: 0.5, 3: 0.5])
        case .free: go("wait", 0, [0: 1]); go("pay", 0, [2: 1])
        case .risk: go("pay", 0, [2: 0.5, 3: 0.5]); go("dear", 0, [2: 1])
        case .stop: go("pay", 0, [1: 1])
        case .order: go("a", 0, [1: 0.7, 2: 0.3]); go("b", 2, [1: 1])
        case .three:
          go("x", 0, [2: 1])
          Action("y", for: Bounded<1, 3>.self) { s, _ in s.at == 0 } then: { s, _ in s.at = 3 }
        case .losses: go("a", 0, [1: 0.9, 2: 0.1]); go("b", 1, [0: 0.9, 2: 0.1])
        case .stiff:
          go("a", 0, [1: 1]).rate(1); go("b", 1, [0: 1]).rate(1); go("c", 2, [3: 1]).rate(1); go("d", 3, [2: 1]).rate(1)
          go("e", 1, [2: 1]).rate(1e-9); go("f", 2, [1: 1]).rate(2e-9)
        case .cycle: go("a", 0, [1: 0.25, 3: 0.75]); go("b", 1, [2: 1]); go("c", 2, [1: 1])
        case .stay: go("a", 0, [0: 1 - p, 2: p])
        case .refund: go("a", 0, [1: 1]); go("b", 1, [3: 1]); go("c", 3, [2: 1])
        case .faulty:
          go("a", 0, [1: Fraction(1 / 2), 2: 0.5])
          Action("crash", fault: .crash) { s in s.at == 1 } then: { s in s.at = 2 }
        case .waiting: go("a", 0, [2: 1]).rate(6)
        case .rare: Action("a") { s in s.at == 0 } then: { s in s.at = (0..<12).allSatisfy { _ in s.chance.flip(0.001) } ? 2 : 3 }
        }
      }
      func mayStop(_ s: State) -> Bool { true }
      func constraint(_ s: State) -> Bool { s.at <= limit }
      var properties: Properties<State> {
        Probability("goal") { s in s.at == 2 }
        Expected("time", of: .time) { s in s.at == 2 }
        LongRun("share") { s in s.at == 2 || shape == .stiff && s.at == 3 }
        if shape == .free { Expected("cost", of: .steps("pay")) { s in s.at == 2 } }
        if shape == .risk { Expected("cost", of: .steps("pay", "dear").plus(.steps("dear", "dear")).plus(.steps("dear"))) { s in s.at == 2 } }
        if shape == .stop { Expected("cost", of: .steps { _, _ in 2 }) }
        if shape == .order { Probability("given") { s in s.at == 2 } given: { s in s.at == 1 } }
        if shape == .cycle {
          Expected("cost", of: .steps { _, b in Fraction(b.at) }.plus(.steps("a"))) { s in s.at == 1 } given: { s in s.at == 2 }
          Probability("away") { s in s.at == 3 }
        }
        if shape == .losses { Expected("cost", of: .steps { _, _ in -10 }) { s in s.at == 2 } }
        if shape == .waiting { Expected("cost", of: .time(while: { s in s.at == 0 }), within: 0.1) }
        if shape == .refund { Expected("cost", of: .steps { _, b in b.at == 2 ? -2 : 1 }).atMost(0) }
        if shape == .stay || shape == .waiting { Probability("late", within: 1e12) { s in s.at == 2 } }
        if shape == .stay {
          Quantile("p99", 0.99) { s in s.at == 2 }
          Distribution("within", upTo: 3) { s in s.at == 2 }
          Expected("at 2", at: 2) { s in Fraction(s.at) }
          Expected("early", of: .steps("a"), within: 2)
        }
      }
      static var models: Models { Model("walk", Walk()); Scenario("any outcome", Walk()) { "a" } }
    }
    struct Haddad: Specification {
      struct State: Variables { var chance = Chance(), at: Bounded<0, 200> = 100 }
      var actions: Actions<State> {
        Action("Step") { s in !mayStop(s) } then: { s in
          if s.at == 100 { s.at = s.chance.flip(0.7) ? 99 : 101 } else if s.chance.flip() { s.at += s.at < 100 ? -1 : 1 } else { s.at = 100 }
        }
      }
      func mayStop(_ s: State) -> Bool { s.at == 0 || s.at == 200 }
      var properties: Properties<State> { Probability("goal") { s in s.at == 0 } }
      static var models: Models { Model("slow", Haddad()) }
    }
    struct Tossers: Specification {
      typealias Node = ID<Nodes, 2>
      var bias: Fraction = 0
      struct Locals: Variables { var isHeads = false }
      struct State: Variables {
        var chance = Chance(), bit = false, node = Node.Processes<Locals>()
        @Ghost var tosses: Bounded<0, 1> = 0
      }
      var interchangeable: Interchangeable { Node.self }
      var actions: Actions<State> {
        Action("Toggle") { s in s.bit.toggle() }
        Role(\\.node, fairness: .weak) {
          While({ me in !me.isHeads }) {
            Line("toss") { s, me in
              me.isHeads = s.chance.flip(1 / 2 + bias * Fraction(me.id.index))
              s.tosses = 1
            }
          }
        }
      }
      var properties: Properties<State> {
        Probability("heads") { s in s.tosses == 1 && s.node.done == .all }.atLeast(1)
        Expected("tosses", of: .steps("toss")) { s in s.node.done == .all }.least()
      }
      static var models: Models {
        Model("fair", Tossers()).symmetric()
        Model("unfair", Tossers()).fairness(.none).symmetric()
        Scenario("heads at once", Tossers()) {
          "toss(n0, drew(true))"
          "toss(n1)"
          Check("both are done") { s in s.node.done == .all }
        }
      }
    }
    struct Wrong: Specification {
      enum Way { case sum, negative, above, rate, mixed, many, guarded, overflow, instant }
      var way = Way.sum
      struct State: Variables { var chance = Chance(), at: Bounded<0, 3> = 0 }
      var actions: Actions<State> {
        if way == .rate || way == .mixed || way == .instant {
          Action("Timed") { s in s.at == 0 || way == .mixed } then: { s in s.at = 1 }.rate { _ in way == .rate ? -1 : 4 }
        } else {
          Action("Begin") { s in s.at == 0 } then: { s in s.at = 1 }
        }
        Action("Draw") { s in
          var copy = s
          return s.at == 1 && (way != .guarded || copy.chance.flip())
        } then: { s in
          switch way {
          case .sum: s.at = s.chance.draw([2: 1 / 2, 3: 2 / 5])
          case .negative: s.at = s.chance.draw([2: 3 / 2, 3: -1 / 2])
          case .above: s.at = s.chance.flip(3 / 2) ? 2 : 3
          case .many: while !s.chance.flip() {}
          case .overflow: s.at = Bounded(s.chance.pick(from: 2...4))
          default: s.at = s.chance.flip(1 / 3) ? 2 : 0
          }
        }
      }
      func mayStop(_ s: State) -> Bool { s.at > 1 }
      var properties: Properties<State> { Expected("time", of: .time) }
      static var models: Models { Model("wrong", Wrong()) }
    }

    """
}
