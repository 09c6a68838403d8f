import DistCheck

/// A circuit breaker sits between callers and a service. It opens after several consecutive failures. Calls then fail
/// immediately, and the service is left alone until it has recovered.
///
/// Nygard's pattern, as implemented in https://github.com/sony/gobreaker. After a timeout the breaker is half-open: it
/// lets a trial call through. If the trial succeeds the breaker closes, and if it fails the breaker opens again.
///
/// A freshly restarted service is fragile because its caches are cold. In this model, it crashes again if a second call
/// arrives before it has answered the first, so retrying callers can keep it down forever. The breaker prevents this by
/// allowing only one trial call at a time.
///
/// A slow reply can arrive after the breaker has opened. It says nothing about the service's current health, so the
/// breaker must ignore it. To recognise such replies, gobreaker increments a generation number at each change of state.
///
/// Assumptions: the service always restarts after a crash, and callers keep making calls. Any call can hang forever,
/// but a trial call that does not hang completes before its deadline. Calls rejected by an open breaker are not
/// modelled as steps. Only the number of faults needs a bound.
///
/// ``CascadingFailure`` shows how breakers protect a chain of services.
struct CircuitBreaker<let callers: Int>: Specification {
  /// The number of consecutive failures after which the breaker opens, or nil if it never opens.
  var threshold: Int? = 2
  /// How many trial calls can be in progress at once.
  var trials = 1
  var ignoresLateReplies = true
  var hasTrialDeadline = true

  typealias Caller = ID<Clients, callers>
  enum Breaker: Enumeration { case closed, open, halfOpen }
  enum Service: Enumeration { case up, down, weak }
  enum Call: Enumeration { case none, waiting, succeeded, failed, hung }

  struct State: Variables {
    var breaker = Breaker.closed
    var failures: Bounded<0, 2> = 0
    var service = Service.up
    /// The status of each caller's call. Its reply can still be in flight.
    var call = Caller.Map<Call>(.none)
    /// The calls that began before the breaker changed its state.
    var late = Caller.Set()
    /// Whether the service has answered a call since the breaker opened.
    @Ghost var hasAnswered = true
    /// How many of the latest replies were failures, up to two. Replies that the breaker ignores do not count.
    @Ghost var failedInARow = 0

    mutating func change(to new: Breaker) {
      breaker = new
      failures = 0
      late = call.keys { $0 != .none }
      if new == .open { hasAnswered = false }
    }
  }

  func letsThrough(_ s: State) -> Bool {
    switch s.breaker {
    case .closed: true
    case .open: false
    case .halfOpen: s.call.keys { $0 != .none }.subtracting(s.late).count < trials
    }
  }

  var actions: Actions<State> {
    Action("Call", for: Caller.self, fairness: .weak.each) { s, c in
      s.call[c] == .none && letsThrough(s)
    } then: { s, c in
      s.call[c] = .waiting
    }
    Action("Serve", for: Caller.self, fairness: .weak.each) { s, c in
      s.call[c] == .waiting
    } then: { s, c in
      if s.service == .weak {
        s.service = s.call.count { $0 == .waiting } > 1 ? .down : .up
      }
      s.call[c] = s.service == .up ? .succeeded : .failed
      if s.service == .up { s.hasAnswered = true }
    }
    Action("Reply", for: Caller.self, fairness: .weak.each) { s, c in
      s.call[c] == .succeeded || s.call[c] == .failed
    } then: { s, c in
      let hasSucceeded = s.call[c] == .succeeded
      let isLate = s.late.contains(c)
      s.call[c] = .none
      s.late.remove(c)
      if isLate && ignoresLateReplies { return }
      s.$failedInARow.update { $0 = hasSucceeded ? 0 : min($0 + 1, 2) }
      switch s.breaker {
      case .closed:
        if hasSucceeded {
          s.failures = 0
        } else if let threshold {
          s.failures += 1
          if s.failures == threshold { s.change(to: .open) }
        }
      case .open: break
      case .halfOpen: s.change(to: hasSucceeded ? .closed : .open)
      }
    }
    Action("Timeout", fairness: .weak) { s in
      s.breaker == .open
    } then: { s in
      s.change(to: .halfOpen)
    }
    Action("TrialDeadline", for: Caller.self, fairness: .weak) { s, c in
      hasTrialDeadline && s.breaker == .halfOpen && s.call[c] == .hung && !s.late.contains(c)
    } then: { s, _ in
      s.change(to: .open)
    }
    Action("Hang", for: Caller.self, fault: .loss) { s, c in
      s.call[c] == .waiting
    } then: { s, c in
      s.call[c] = .hung
    }
    Action("Restart", fairness: .weak) { s in
      s.service == .down
    } then: { s in
      s.service = .weak
    }
    Action("Crash", fault: .crash) { s in
      s.service == .up
    } then: { s in
      s.service = .down
    }
  }

  var properties: Properties<State> {
    EventuallyAlways("in the end the service is up and the breaker closed") { s in
      s.service == .up && s.breaker == .closed
    }
    Step("the breaker closes only if the service has answered") { before, after in
      before.breaker == .closed || after.breaker != .closed || before.hasAnswered
    }
    if let threshold {
      Always("the breaker is closed unless enough calls have failed in a row") { s in
        (s.breaker == .closed) == (s.failedInARow < threshold)
      }
      Sometimes("a late reply meets a half-open breaker") { s in
        s.breaker == .halfOpen && !s.hasAnswered && s.late.contains { c in s.call[c] == .succeeded }
      }
    }
  }

  static var models: Models {
    Model("one trial call", CircuitBreaker<2>()).faults([.crash: 1])
      .expects(.holds, distinctStates: 199, generatedStates: 449, depth: 17)
    Model("one trial call, three callers", CircuitBreaker<3>()).faults([.crash: 1])
      .expects(.holds, distinctStates: 1_132, generatedStates: 3_491, depth: 21)
    Model("no breaker, retries keep the service down", CircuitBreaker<2>(threshold: nil)).faults([.crash: 1])
      .expects(.violates("in the end the service is up and the breaker closed"))
    Model("half-open lets all calls through", CircuitBreaker<2>(trials: 2)).faults([.crash: 1])
      .expects(.violates("in the end the service is up and the breaker closed"))
    // A success from before the crash closes the breaker.
    Model("late replies count", CircuitBreaker<2>(ignoresLateReplies: false)).faults([.crash: 1])
      .refutes("the breaker closes only if the service has answered")
    Model("two outages", CircuitBreaker<2>()).faults([.crash: 2])
    Model("a call never ends", CircuitBreaker<3>()).faults([.crash: 1, .loss: 1])
    Model("a trial without a deadline", CircuitBreaker<2>(hasTrialDeadline: false)).faults([.crash: 1, .loss: 1])
      .expects(.deadlocks)
  }
}
