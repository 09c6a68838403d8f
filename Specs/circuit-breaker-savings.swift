import DistCheck

/// The benefits and costs of a circuit breaker. It shields a failed service from most calls, but also rejects calls for
/// a while after the service has recovered.
///
/// The breaker opens after several consecutive failures, and rejects calls for a fixed period. It then allows one trial
/// call, and reopens if that call fails. ``CircuitBreaker`` checks this kind of state machine under concurrent calls.
///
/// Assumptions: there is one call per tick. The service fails and recovers at random, independently of its load.
///
///     distcheck Specs/circuit-breaker-savings.swift -D pause=0...20 --plot breaker.svg
struct CircuitBreakerSavings: Specification {
  var threshold = 2
  /// How long the breaker stays open, in ticks.
  var pause = 3
  /// The probabilities of failure and recovery per tick.
  var outage: Fraction = 1 / 100
  var recovery: Fraction = 1 / 10

  struct State: Variables {
    var chance = Chance()
    var isUp = true
    var failures: Bounded<0, 255> = 0
    var openFor: Bounded<0, 255> = 0
  }

  var actions: Actions<State> {
    Action("Call") { s in
      if s.openFor > 0 {
        s.openFor -= 1
      } else if s.isUp {
        s.failures = 0
      } else {
        if s.failures < threshold { s.failures += 1 }
        if s.failures == threshold { s.openFor = Bounded(pause) }
      }
      if s.chance.flip(s.isUp ? outage : recovery) { s.isUp.toggle() }
    }
  }

  var properties: Properties<State> {
    LongRun("calls that wait for a dead service") { s in !s.isUp && s.openFor == 0 }
    LongRun("calls that are refused in vain") { s in s.isUp && s.openFor > 0 }
  }

  static var models: Models {
    let wasted = "calls that wait for a dead service"
    let refused = "calls that are refused in vain"
    // The steady state of this chain was also solved by a separate program.
    Model("a short pause", CircuitBreakerSavings()).expects(wasted, is: 1_376_341 / 42_010_441).expects(
      refused, is: 557_210 / 42_010_441)
    Model("no breaker", CircuitBreakerSavings(pause: 0)).expects(wasted, is: 1 / 11).expects(refused, is: 0)
    // With a pause of twice the mean outage, the breaker refuses more calls than the outages themselves would cost.
    Model("a breaker costs nothing", CircuitBreakerSavings(pause: 20)).expects(refused, atMost: 0.01).expects(
      .violates(refused))
  }
}
