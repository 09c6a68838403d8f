import DistCheck

/// A chain of 1,000 states with repairs of seconds, and a horizon of ten years. The unit of time is a second.
///
///     distcheck Benchmarks/stiff.swift --verbose
struct Stiff: Specification {
  typealias Rack = ID<Stiff, 3>

  var secondsToFail: Fraction = 100

  struct State: Variables { var down = Rack.Map<Bounded<0, 9>>(0) }

  var actions: Actions<State> {
    Action("Fail", for: Rack.self) { s, r in s.down[r] += 1 }
      .rate(for: Rack.self) { s, r in Fraction(9 - s.down[r].value) / secondsToFail }
    Action("Repair", for: Rack.self) { s, r in s.down[r] -= 1 }
      .rate(for: Rack.self) { s, r in s.down[r] > 0 ? 1 / Fraction(r.index + 2) : 0 }
  }

  func isOut(_ s: State) -> Bool { s.down.allSatisfy { $0 >= 8 } }

  var properties: Properties<State> {
    Probability("outage", within: 315_360_000) { s in isOut(s) }
    Expected("downtime", of: .time { s in isOut(s) }, within: 315_360_000)
    Quantile("median", 0.5) { s in isOut(s) }
  }

  static var models: Models {
    for name in ["outage", "downtime", "median"] { Model(name, Stiff()).checking(name) }
  }
}
