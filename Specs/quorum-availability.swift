import DistCheck

/// Quorum availability: the fraction of time that enough replicas are up, and the time until the quorum is lost.
///
/// If replicas fail independently, the number that are up is binomial. If each of three replicas is up 99 % of the
/// time, a majority is up 99.97 % of the time. An outage that takes them all down at once can undo most of that gain.
///
/// Assumptions: times to failure and to repair are exponential, and replicas are repaired in parallel.
///
///     distcheck Specs/quorum-availability.swift -D replicas=1,3,5,7 -D shared=0,1/100,1/10 --plot nines.svg
struct QuorumAvailability: Specification {
  var replicas = 3
  /// The number of replicas that must be up, or 0 for a majority.
  var quorum = 0
  /// The failure rate and the repair rate of one replica.
  var failure: Fraction = 1
  var repair: Fraction = 99
  /// The rate at which all replicas fail together.
  var shared: Fraction = 0

  struct State: Variables {
    var down: Bounded<0, 255> = 0
  }

  func isAvailable(_ s: State) -> Bool { replicas - s.down.value >= (quorum > 0 ? quorum : replicas / 2 + 1) }

  var actions: Actions<State> {
    Action("Fail") { s in s.down += 1 }.rate { s in failure * Fraction(replicas - s.down.value) }
    Action("Repair") { s in s.down -= 1 }.rate { s in repair * Fraction(s.down) }
    if shared > 0 { Action("FailTogether") { s in s.down = Bounded(replicas) }.rate(shared) }
  }

  var properties: Properties<State> {
    LongRun("unavailable") { s in !isAvailable(s) }
    Expected("time to the first outage", of: .time) { s in !isAvailable(s) }
  }

  static var models: Models {
    // With failure rate λ and repair rate μ, the expected time to the first outage is (5λ + μ) / 6λ².
    Model("two of three", QuorumAvailability()).expects("unavailable", is: 0.000298)
      .expects("time to the first outage", is: 52 / 3)
    Model("three of five", QuorumAvailability(replicas: 5)).expects("unavailable", is: 0.0000098506)
    Model("three of four", QuorumAvailability(replicas: 4)).expects("unavailable", is: 0.00059203)
    // With k replicas down, the balance equation is 99 (k + 1) p(k + 1) = (3 - k) p(k) + (p(0) + … + p(k)) / 10.
    Model("shared outages", QuorumAvailability(shared: 1 / 10)).expects("unavailable", is: 209497 / 182151697)
    Model("all of three", QuorumAvailability(quorum: 3)).expects("unavailable", is: 0.029701)
    // A pair of replicas sees twice as many failures as a single replica, and a majority requires both to be up.
    Model("a second replica helps", QuorumAvailability(replicas: 2)).expects("unavailable", atMost: 0.01)
      .expects(.violates("unavailable"))
    Model("failures are independent", QuorumAvailability(replicas: 5, shared: 1 / 10)).expects(
      "unavailable", atMost: 0.0001
    )
    .expects(.violates("unavailable"))
  }
}
