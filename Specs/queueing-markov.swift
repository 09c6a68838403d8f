import DistCheck

/// The M/M/c/K queue: jobs arrive at random and are handled by c servers. A job is dropped if K are already present.
///
/// With one server and a large buffer, the time in the system is the service time divided by (1 - utilisation). It
/// doubles as utilisation rises from 80 % to 90 %, and doubles again at 95 %. With no buffer, the Erlang B formula
/// gives the fraction of jobs that are dropped. With an unlimited buffer, the Erlang C formula gives the fraction that
/// have to wait.
///
/// Assumptions: arrivals follow a Poisson process, and service times are exponentially distributed. The probability
/// that an arriving job sees a given state therefore equals the fraction of time that the queue spends in that state.
///
///     distcheck Specs/queueing-markov.swift -D service=1 -D room=200 -D arrival=0.1,0.3,0.5,0.6,0.7,0.8,0.85,0.9,0.95 --plot load.svg
struct MarkovQueue: Specification {
  /// The arrival rate, in jobs per unit of time.
  var arrival: Fraction = 1
  /// The service rate of one server, in jobs per unit of time.
  var service: Fraction = 2
  var servers = 1
  /// The maximum number of jobs in the system, including those being served.
  var room = 3

  struct State: Variables {
    var jobs: Bounded<0, 10_000> = 0
  }

  var assumptions: Assumptions { Assume("there is a server, and room for a job") { servers > 0 && room > 0 } }

  func busy(_ s: State) -> Int { min(s.jobs.value, servers) }

  var actions: Actions<State> {
    Action("Arrive") { s in
      s.jobs < room
    } then: { s in
      s.jobs += 1
    }.rate(arrival)
    Action("Finish") { s in s.jobs -= 1 }.rate { s in Fraction(busy(s)) * service }
  }

  var properties: Properties<State> {
    Always("the jobs fit in the room") { s in s.jobs <= room }
    LongRun("empty") { s in s.jobs == 0 }
    LongRun("full") { s in s.jobs == room }
    LongRun("all servers busy") { s in busy(s) == servers }
    LongRun("jobs", of: .states { s in Fraction(s.jobs) })
    // This uses Little's law. ``ResponseTime`` gets the same result by following a single job.
    LongRun("time in the system", of: .states { s in Fraction(s.jobs) }, per: .steps("Arrive"))
    LongRun("utilisation", of: .states { s in Fraction(busy(s), servers) })
  }

  static var models: Models {
    Model("M/M/1/3", MarkovQueue()).expects("empty", is: 8 / 15).expects("full", is: 1 / 15).expects(
      "jobs", is: 11 / 15
    )
    .expects("time in the system", is: 11 / 14).expects("utilisation", is: 7 / 15)
    Model("M/M/2/5", MarkovQueue(arrival: 3, servers: 2, room: 5)).expects("empty", is: 512 / 2855)
      .expects("jobs", is: 5727 / 2855).expects("time in the system", is: 1909 / 2612)
    Model("Erlang B", MarkovQueue(arrival: 3, service: 1, servers: 5, room: 5)).expects("full", is: 81 / 736)
    // With an unlimited buffer, the probability is 81/343.
    Model("Erlang C", MarkovQueue(arrival: 3, service: 1, servers: 5, room: 40))
      .expects("all servers busy", in: 0.2361515...0.2361517)
    Model("80 % utilisation", MarkovQueue(arrival: 0.8, service: 1, room: 60)).checking("time in the system")
      .expects("time in the system", in: 4.999...5)
    // At 80 % utilisation, a server responds much more slowly than an idle one.
    Model("80 % leaves enough to spare", MarkovQueue(arrival: 0.8, service: 1, room: 60))
      .expects("time in the system", atMost: 2).refutes("time in the system")
  }
}

/// The response time of a single job that arrives at an M/M/1/K queue in the steady state. The mean agrees with
/// Little's law, but tail latencies are much higher.
struct ResponseTime: Specification {
  var arrival: Fraction = 1
  var service: Fraction = 2
  var room = 3

  struct State: Variables {
    var chance = Chance()
    /// The number of jobs left, counting this one and those ahead of it. It is nil until the first of them finishes.
    var left: Bounded<0, 255>?
  }

  /// In the steady state, k + 1 jobs are `arrival / service` times as likely as k.
  func odds(of jobs: Int) -> Fraction { (0..<jobs).reduce(1) { odds, _ in odds * arrival / service } }

  func mayStop(_ s: State) -> Bool { s.left == 0 }

  var actions: Actions<State> {
    let sum = (0..<room).reduce(0) { sum, jobs in sum + odds(of: jobs) }
    Action("Finish") { s in
      s.left != 0
    } then: { s in
      let before = s.left.map { $0 - 1 } ?? s.chance.draw(from: 0..<room) { jobs in odds(of: jobs) / sum }
      s.left = Bounded(before)
    }.rate(service)
  }

  var properties: Properties<State> {
    Expected("mean", of: .time) { s in s.left == 0 }
    Quantile("99th percentile", 0.99) { s in s.left == 0 }
    Distribution("finished", upTo: 4) { s in s.left == 0 }
  }

  static var models: Models {
    // The time is a mixture of Erlang distributions, with the weights 4/7, 2/7 and 1/7.
    Model("one job", ResponseTime()).expects("mean", is: 11 / 14).expects("99th percentile", in: 3.2641...3.2642)
  }
}
