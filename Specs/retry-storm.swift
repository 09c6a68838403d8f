import DistCheck

/// How retries make overload metastable. A server at 80 % utilisation can run smoothly for a long time. But once a
/// burst makes the queue long enough for clients to time out, their retries keep it long even after the load
/// returns to normal.
///
/// Bronson, Aghayev, Charapko and Zhu (2021) call such failures metastable. This file follows their definition as
/// described in the article "Metastable Failures in the Wild", 2022. ``MetastableFailure`` shows that such a failure is
/// possible, while this model computes how long it lasts.
///
/// Assumptions: arrivals follow a Poisson process, and service times are exponentially distributed. A client times out
/// if and only if the queue is long when it arrives. It then resends its request, and the server processes every copy.
///
///     distcheck Specs/retry-storm.swift -D retries=0...2 -D arrival=3...9 --plot storm.svg
struct RetryStorm: Specification {
  var arrival: Fraction = 8
  var service: Fraction = 10
  var retries = 1
  /// The queue length at which clients start to time out.
  var long = 20
  var room = 40

  struct State {
    var jobs: Bounded<0, 10_000>
  }

  /// A burst has just filled the queue.
  var initial: Initial<State> { State(jobs: Bounded(room)) }

  var actions: Actions<State> {
    Action("Arrive") { s in
      s.jobs < room
    } then: { s in
      s.jobs += 1
    }.rate { s in arrival * Fraction(s.jobs < long ? 1 : 1 + retries) }
    Action("Finish") { s in
      s.jobs > 0
    } then: { s in
      s.jobs -= 1
    }.rate(service)
  }

  var properties: Properties<State> {
    Expected("time to recover", of: .time) { s in s.jobs == 0 }
    LongRun("clients time out") { s in s.jobs >= long }
  }

  static var models: Models {
    // The expected values come from the formulas for a birth-death chain.
    Model("one retry", RetryStorm()).expects("time to recover", in: 21309...21310).expects(
      "clients time out", in: 0.98687...0.98688)
    Model("no retries", RetryStorm(retries: 0)).expects("time to recover", in: 18...18.001).expects(
      "clients time out", in: 0.011424...0.011425)
    // The spare capacity is 2 jobs per unit of time, so one might expect 40 jobs to drain in 20 units.
    Model("spare capacity drains the queue", RetryStorm()).expects("time to recover", atMost: 20)
      .expects(.violates("time to recover"))
  }
}
