import DistCheck

/// A payment service with idempotency keys. A customer who gets no response retries the request with the same key. The
/// service stores its response under that key, so the customer is charged only once.
///
/// Leach, "Implementing Stripe-like Idempotency Keys in Postgres", 2017. Jena and Dalal, "The Idempotency-Key HTTP
/// Header Field", an Internet-Draft of the IETF.
///
/// Three things can go wrong:
/// - Two requests with the same key arrive concurrently, and neither finds the key. To prevent this, the service must
///   look up and reserve the key atomically.
/// - The key expires before the last retry.
/// - The service crashes after charging the customer but before recording the charge. Only the bank then knows about
///   the charge, so the service must pass the key on to the bank.
///
/// Assumptions: requests and responses take less than one clock tick. A crash releases any keys that the service had
/// reserved. The bank's keys never expire. Bounds: one payment, with three attempts.
struct IdempotencyKeys: Specification {
  var reserves = true
  /// How many ticks the service keeps a key.
  var retention = 3
  /// The last tick at which the customer retries.
  var lastRetry = 2
  var bankKnowsKey = false

  enum Attempts {}
  typealias Attempt = ID<Attempts, 3>
  enum Phase: Enumeration { case unsent, sent, accepted, charged, answered, refused, lost }
  enum Key: Enumeration { case reserved, finished }
  typealias Time = Bounded<0, 9>

  struct State: Variables {
    var now: Time = 0
    /// The progress of each attempt, from request through processing to answer.
    var phase = Attempt.Map<Phase>(.unsent)
    /// The status that the service has stored for the key, and when it expires.
    var key: Key? = nil
    var expiry: Time = 0
    var charges: Bounded<0, 3> = 0

    var isServing: Bool { phase.contains(.accepted) || phase.contains(.charged) }
  }

  var actions: Actions<State> {
    /// The customer may retry while an earlier attempt is still in progress.
    Action("Send", for: Attempt.self) { s, a in
      s.phase[a] == .unsent && (a == 0 || s.phase[a.previous] != .unsent) && !s.phase.contains(.answered)
    } then: { s, a in
      s.phase[a] = .sent
    }
    Action("LookUp", for: Attempt.self) { s, a in
      s.phase[a] == .sent
    } then: { s, a in
      switch s.key {
      case .finished: s.phase[a] = .answered
      case .reserved: s.phase[a] = .refused
      case nil:
        s.phase[a] = .accepted
        if reserves {
          s.key = .reserved
          s.expiry = Time(s.now + retention)
        }
      }
    }
    Action("Charge", for: Attempt.self) { s, a in
      s.phase[a] == .accepted
    } then: { s, a in
      s.phase[a] = .charged
      if !bankKnowsKey || s.charges == 0 { s.charges += 1 }
    }
    Action("Answer", for: Attempt.self) { s, a in
      s.phase[a] == .charged
    } then: { s, a in
      s.phase[a] = .answered
      s.key = .finished
      s.expiry = Time(s.now + retention)
    }
    Action("Tick") { s in
      s.now < lastRetry && s.phase.allSatisfy { $0 == .unsent || $0 == .refused || $0 == .lost }
    } then: { s in
      s.now += 1
      if s.now == s.expiry { s.key = nil }
    }

    Action("LoseAnswer", for: Attempt.self, fault: .loss) { s, a in
      s.phase[a] == .answered
    } then: { s, a in
      s.phase[a] = .lost
    }
    Action("Crash", for: Attempt.self, fault: .crash) { s, a in
      s.phase[a] == .accepted || s.phase[a] == .charged
    } then: { s, a in
      s.phase[a] = .lost
      if s.key == .reserved { s.key = nil }
    }
  }

  var properties: Properties<State> {
    Always("charged at most once") { s in s.charges <= 1 }
    Always("whoever gets an answer has been charged") { s in !s.phase.contains(.answered) || s.charges == 1 }
    // A key that stays reserved makes the service refuse all retries.
    Always("the key is reserved only while an attempt is served") { s in s.key != .reserved || s.isServing }
    Always("a key has its full time") { s in s.key != .reserved || s.expiry == s.now + retention }
    Always("an expired key is gone") { s in s.key == nil || s.now < s.expiry }
    Step("an answer is kept until it expires") { before, after in
      before.key != .finished || after.key == .finished || after.now == before.expiry
    }
    Step("an attempt goes from one phase to the next") { before, after in
      Attempt.all.allSatisfy { a in
        switch (before.phase[a], after.phase[a]) {
        case (.unsent, .sent), (.sent, .accepted), (.sent, .refused), (.accepted, .charged), (.charged, .answered): true
        case (.sent, .answered): before.key == .finished
        case (.accepted, .lost), (.charged, .lost), (.answered, .lost): true
        case (let old, let new): old == new
        }
      }
    }
    Sometimes("the last attempt gets the answer to an earlier one") { s in s.phase[2] == .answered && s.charges == 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("answers are lost", IdempotencyKeys()).faults([.loss: .max])
      .expects(.holds, distinctStates: 399, generatedStates: 657, depth: 14)
    Model("two attempts at once, the key is not reserved", IdempotencyKeys(reserves: false)).faults(.none)
      .expects(.violates("charged at most once"))
    Model("the key expires before the last retry", IdempotencyKeys(retention: 2)).faults([.loss: .max])
      .expects(.violates("charged at most once"))
    // The service crashes before it records the first charge.
    Model("the service crashes", IdempotencyKeys()).faults([.crash: 1]).expects(.violates("charged at most once"))
    Model("the service crashes, the bank knows the key", IdempotencyKeys(bankKnowsKey: true))
      .expects(.holds, distinctStates: 798, generatedStates: 1_407, depth: 14)
    Model("the key expires, the bank knows the key", IdempotencyKeys(retention: 1, bankKnowsKey: true))

    Scenario("a retry is refused, and a later one gets the stored answer", IdempotencyKeys()) {
      "Send(a0)"
      "LookUp(a0)"
      "Send(a1)"
      "LookUp(a1)"
      "Charge(a0)"
      "Answer(a0)"
      "LoseAnswer(a0)"
      "Tick"
      "Tick"
      "Send(a2)"
      "LookUp(a2)"
      Check("it is answered") { s in s.now == 2 && s.phase[2] == .answered }
    }
    Scenario("retries finish what crashes have interrupted", IdempotencyKeys(bankKnowsKey: true)) {
      "Send(a0)"
      "LookUp(a0)"
      "Crash(a0)"
      "Tick"
      "Send(a1)"
      "LookUp(a1)"
      "Charge(a1)"
      "Crash(a1)"
      "Send(a2)"
      "LookUp(a2)"
      "Charge(a2)"
      "Answer(a2)"
    }
  }
}
