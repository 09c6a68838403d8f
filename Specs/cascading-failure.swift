import DistCheck

/// A cascading failure: one service in a chain hangs and takes down every service upstream. Circuit breakers stop the
/// cascade. Both patterns are due to Nygard. ``CircuitBreaker`` models a single breaker in more detail.
///
/// Each request enters at the first service and travels some distance down the chain. A service has a small pool of
/// workers, and a worker blocks while it calls the next service. When a service hangs, its caller therefore runs out of
/// workers. This in turn blocks the next service upstream, even for requests that do not need the failed service.
///
/// Timeouts alone do not help, because a worker freed by a timeout is taken by the next request. A breaker opens after
/// several consecutive timeouts. The service then returns a fallback response, and ties up only one worker in trial
/// calls.
///
/// Assumptions: the response time of a healthy service is much shorter than both the timeout and the interval between
/// requests. When calls are nested, the innermost call times out first. Requests of every depth keep arriving, at an
/// arbitrary rate. Only the last service can hang, possibly forever. No bounds are needed.
struct CascadingFailure<let services: Int>: Specification {
  var hasBreakers = true
  /// The number of consecutive failures after which a breaker opens.
  var threshold = 2
  /// The number of concurrent calls that a half-open breaker allows.
  var trials = 1
  /// Whether a service answers with a fallback when the next service fails. Otherwise it passes the error on.
  var hasFallback = true

  typealias Service = ID<Servers, services>

  struct Request {
    /// The last service that the request needs.
    var needs: Service
    /// The request occupies one worker in each service up to this one.
    var at: Service = 0
  }

  struct State: Variables {
    var isLastHung = false
    /// The requests that are waiting for the next service to accept their call, oldest first.
    var waiting = Queue<services, Request>()
    /// The failure count of each service's breaker, which guards its calls to the next service. At the threshold, the
    /// breaker is either open or half-open.
    var failures = Service.Map<Bounded<0, 7>>(0)
    var open = Service.Set()

    func busyWorkers(_ i: Service) -> Int { waiting.count { $0.at.index >= i.index } }
    func workers(_ i: Service) -> Int { services - i.index }
    func accepts(_ i: Service) -> Bool { healthy.contains(i) && busyWorkers(i) < workers(i) }
    /// The position of the first waiting request that can proceed.
    var ready: Int? { (0..<waiting.count).first { accepts(waiting[$0].at.next) } }
    var healthy: Service.Set { Service.Set { $0.next != 0 || !isLastHung } }
  }

  func letsThrough(_ s: State, _ i: Service) -> Bool {
    s.failures[i] < threshold || !s.open.contains(i) && s.busyWorkers(i) < trials
  }

  func record(_ s: inout State, at i: Service, success: Bool) {
    guard hasBreakers && !s.open.contains(i) else { return }
    s.failures[i] = success ? 0 : Bounded(min(s.failures[i] + 1, threshold))
    if s.failures[i] == threshold { s.open.insert(i) }
  }

  /// Returns the answer through the upstream services, whose breakers record the outcome.
  func answer(_ s: inout State, _ request: Request) {
    for i in Service.all where i.index < request.at.index {
      record(&s, at: i, success: request.at == request.needs || hasFallback)
    }
  }

  /// A request goes down the chain until it is answered or has to wait.
  func serve(_ s: inout State, _ request: Request) {
    var request = request
    for _ in request.at.index..<request.needs.index {
      guard letsThrough(s, request.at) else { break }
      guard s.accepts(request.at.next) else { return s.waiting.enqueue(request) }
      request.at = request.at.next
    }
    answer(&s, request)
  }

  var actions: Actions<State> {
    Action("Request", for: Service.self, fairness: .strong.each) { s, _ in
      s.ready == nil && s.accepts(0)
    } then: { s, needs in
      serve(&s, Request(needs: needs))
    }
    Action("Accept", fairness: .weak) { s in
      s.ready
    } then: { s, position in
      let request = s.waiting.remove(at: position)
      serve(&s, Request(needs: request.needs, at: request.at.next))
    }
    Action("Timeout", for: Service.self, fairness: .strong.each) { s, i -> Int? in
      s.ready == nil ? (0..<s.waiting.count).first { s.waiting[$0].at == i } : nil
    } then: { s, i, position in
      let request = s.waiting.remove(at: position)
      record(&s, at: i, success: false)
      answer(&s, request)
    }
    if hasBreakers {
      Action("HalfOpen", for: Service.self, fairness: .weak.each) { s, i in s.open.remove(i) }
    }
    Action("Hang", fault: .pause) { s in s.isLastHung = true }
    Action("Recover") { s in s.isLastHung = false }
  }

  var properties: Properties<State> {
    EventuallyAlways("the first service stands") { s in s.accepts(0) }
    EventuallyAlways("all healthy services stand") { s in s.healthy.allSatisfy(s.accepts) }
    EventuallyAlways("no healthy service is cut off") { s in
      s.healthy.allSatisfy { i in !s.healthy.contains(i.next) || s.failures[i] < threshold }
    }
    Always("a worker has one request") { s in Service.all.allSatisfy { i in s.busyWorkers(i) <= s.workers(i) } }
    Always("a breaker opens only at the threshold") { s in s.open.allSatisfy { i in s.failures[i] == threshold } }
    Step("a failure counts once") { before, after in
      Service.all.allSatisfy { i in after.failures[i] <= before.failures[i] + 1 }
    }
    Step("an open breaker lets no call through") { before, after in
      before.open.allSatisfy { i in after.busyWorkers(i) <= before.busyWorkers(i) }
    }
    Temporal(
      "a failed trial opens the breaker again",
      always(
        taken("Timeout")
          ==> step { before, after in
            Service.all.allSatisfy { i in
              let hasFailed = after.waiting.count { $0.at == i } < before.waiting.count { $0.at == i }
              return !hasFailed || before.failures[i] < threshold || after.open.contains(i)
            }
          }))
    // A breaker learns only from timeouts, so it cannot prevent the first wave of requests from blocking the chain.
    Sometimes("the whole chain is blocked") { s in !Service.all.contains(where: s.accepts) }
    Sometimes("a breaker is open though the service is back") { s in !s.isLastHung && !s.open.isEmpty }
  }

  /// A request that succeeds at once leaves no trace in the state.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("breakers", CascadingFailure<3>()).faults([.pause: 2])
    Model("breakers, four services", CascadingFailure<4>()).faults([.pause: 1])
    Model("time-outs alone", CascadingFailure<3>(hasBreakers: false)).faults([.pause: 1])
      .refutes("the first service stands")
    Model("as many trial calls as workers", CascadingFailure<3>(trials: 2)).faults([.pause: 1])
      .refutes("all healthy services stand")
    // Errors from the last service trip the first service's breaker.
    Model("breakers without fallbacks", CascadingFailure<3>(hasFallback: false)).faults([.pause: 1])
      .refutes("no healthy service is cut off")

    Scenario("the services fall one by one", CascadingFailure<4>(hasBreakers: false)) {
      "Hang"
      "Request(s3)"
      "Request(s3)"
      Check("s2 has fallen") { s in !s.accepts(2) && s.accepts(1) }
      "Request(s2)"
      Check("s1 has fallen") { s in !s.accepts(1) && s.accepts(0) }
      "Request(s1)"
      Check("s0 has fallen") { s in !s.accepts(0) }
    }
    Scenario("a breaker ends the first wave", CascadingFailure<3>()) {
      "Hang"
      "Request(s2)"
      "Request(s2)"
      "Request(s1)"
      "Timeout(s0)"
      "Request(s2)"
      "Timeout(s1)"
      Check("the fallback of s1 is a success for s0") { s in s.failures[0] == 0 }
      "Accept"
      Check("the next request has taken the free worker") { s in !s.accepts(1) }
      "Timeout(s1)"
      Check("only the last breaker is open") { s in s.open == [1] && s.accepts(1) }
    }
  }
}
