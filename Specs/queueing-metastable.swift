import DistCheck

/// A metastable failure: a brief disturbance overloads a service, and the overload persists after its cause has gone.
///
/// The term is due to Bronson, Aghayev, Charapko and Zhu (2021). This file follows their definition as described in the
/// article "Metastable Failures in the Wild", 2022.
///
/// Clients send 2 requests per tick, and the server can handle 3. A client that gets no reply by the end of the tick
/// retries once. The server is unaware of this, and still processes the abandoned first attempt. The trigger is a
/// server pause, which briefly doubles the number of attempts and pushes the load above capacity. From then on, the
/// server is so busy with stale attempts that every reply is late, and clients keep sending each request twice. This
/// feedback loop is the sustaining effect.
///
/// There are three ways to prevent it: disable retries, keep the load below half of the capacity, or let the server
/// skip expired attempts.
///
/// Assumptions: requests arrive at a constant rate. The queue holds 6 attempts. Any further attempts are rejected, and
/// are not retried.
struct MetastableFailure: Specification {
  /// The number of new requests per tick.
  var load = 2
  /// How many attempts the server can answer in a tick.
  var capacity = 3
  var retries = true
  var skipsExpired = false

  typealias Count = Bounded<0, 6>

  /// The attempts in the queue, in the order in which they are answered.
  struct State: BitwiseCopyable {
    /// The attempts that no client is waiting for any more.
    var expired: Count = 0
    var secondAttempts: Count = 0
    var firstAttempts: Count = 0
    /// For the properties only: how many attempts had no answer by the end of the last tick.
    var late: Count = 0

    var room: Int { 6 - expired - secondAttempts - firstAttempts }

    mutating func answer() {
      if expired > 0 {
        expired -= 1
      } else if secondAttempts > 0 {
        secondAttempts -= 1
      } else if firstAttempts > 0 {
        firstAttempts -= 1
      }
    }
  }

  var initial: Initial<State> { State(firstAttempts: Count(load)) }

  /// At the end of a tick, waiting clients time out and new attempts arrive.
  func endTick(_ s: inout State) {
    let unanswered = s.firstAttempts.value
    s.late = Count(s.firstAttempts + s.secondAttempts)
    s.expired = skipsExpired ? 0 : Count(s.expired + s.late)
    s.firstAttempts = 0
    s.secondAttempts = 0
    if retries { s.secondAttempts = Count(min(unanswered, s.room)) }
    s.firstAttempts = Count(min(load, s.room))
  }

  var actions: Actions<State> {
    Action("Tick", fairness: .weak) { s in
      for _ in 0..<capacity { s.answer() }
      endTick(&s)
    }
    // A tick during which the server is paused.
    Action("Pause", fault: .pause) { s in endTick(&s) }
  }

  var properties: Properties<State> {
    // The answer to an expired attempt is late as well.
    EventuallyAlways("in the end no answer is late") { s in s.late == 0 && s.expired == 0 }
    Always("only a full queue refuses new requests") { s in s.firstAttempts == load || s.room == 0 }
    Step("all answers are late, as in a pause, or only those beyond the capacity") { before, after in
      let awaited = before.secondAttempts + before.firstAttempts
      return after.late == awaited || after.late == max(0, before.expired + awaited - capacity)
    }
    if !skipsExpired { Always("late attempts stay in the queue") { s in s.expired >= s.late } }
    if retries { Sometimes("clients try again") { s in s.secondAttempts > 0 } }
    Sometimes("answers are late") { s in s.late > 0 }
  }

  /// A tick changes nothing while the server keeps up with the requests.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("no pause", MetastableFailure()).faults(.none).checking("in the end no answer is late")
    Model("a pause, retries keep the server overloaded", MetastableFailure()).faults([.pause: 1])
      .expects(.violates("in the end no answer is late"))
    Model("pauses, no retries", MetastableFailure(retries: false)).faults([.pause: 5])
      .expects(.holds, distinctStates: 40, generatedStates: 70, depth: 10)
    Model("pauses, fewer requests", MetastableFailure(load: 1)).faults([.pause: 5])
      .expects(.holds, distinctStates: 37, generatedStates: 63, depth: 9)
    Model("pauses, the server skips what nobody waits for", MetastableFailure(skipsExpired: true))
      .faults([.pause: 5]).expects(.holds, distinctStates: 24, generatedStates: 44, depth: 8)
  }
}
