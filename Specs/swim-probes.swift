import DistCheck

/// A message-level model of SWIM's probe. If a ping goes unanswered, the prober asks k other members to ping the target
/// on its behalf. This keeps a single bad link or lost message from causing a false suspicion.
///
/// Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol", 2002,
/// section 3.1, with the suspicion mechanism of section 4.2. ``SWIM`` treats a probe as one step, and models what
/// happens once a member is suspected.
///
/// Each protocol period begins with a ping. If no ack arrives within one round trip, the prober sends a ping-req to k
/// other members. Each of them pings the target and relays the ack, which takes two more round trips. If the prober has
/// received no ack by the end of the period, it suspects the target. Every message carries its period number.
///
/// Assumptions: each message takes one tick, unless a fault drops or delays it. Crashed members never recover. Bounds:
/// the first member probes the second for two periods.
struct SWIMProbes<let members: Int>: Specification {
  /// How many members are asked for an indirect ping.
  var k = 1
  /// When the prober stops waiting for the direct ack, and when the period ends, in ticks.
  var pingTimeout = 2
  var periodLength = 6
  var checksPeriod = true
  /// Whether progress is checked. The model has to make the actions fair.
  var checksProgress = false

  enum Members {}
  typealias Member = ID<Members, members>
  typealias Period = Bounded<0, 2>

  enum Body: NetworkMessage { case ping(Period), pingReq(Period), ack(Period) }
  typealias Message = Packet<Member, Body>
  enum Phase: Enumeration { case idle, direct, indirect, acknowledged }

  struct State: Variables {
    // The prober's state.
    var period: Period = 0
    var clock: Bounded<0, 6> = 0
    var phase = Phase.idle
    /// Whether the prober suspected the target at the end of the latest period.
    var suspects = false

    /// The messages due at the next tick, those that have arrived, and delayed ones that can arrive at any time.
    var sent = Network<6, Message>(.unordered)
    var arrived = Network<6, Message>(.unordered.losing)
    var late = Network<2, Message>(.unordered)
    var links = Member.Links()
    var crashed = Member.Set()

    @Ghost var wasDeadAtPing = false
  }

  let prober: Member = 0
  let target: Member = 1

  func send(_ s: inout State, _ body: Body, from: Member, to: Member) {
    if !s.crashed.contains(from) && s.links.connects(from, to) { s.sent.send(body, from: from, to: to) }
  }

  /// Whether the prober has to act before more time passes.
  func isDue(_ s: State) -> Bool { s.clock == (s.phase == .direct ? pingTimeout : periodLength) }

  var actions: Actions<State> {
    Action("Ping") { s in
      s.phase == .idle && s.period < .max
    } then: { s in
      s.period += 1
      s.clock = 0
      s.phase = .direct
      s.wasDeadAtPing = s.crashed.contains(target)
      send(&s, .ping(s.period), from: prober, to: target)
    }
    Action("AskOthers", for: Member.Set.self) { s, others in
      s.phase == .direct && isDue(s) && s.arrived.isEmpty && others.count == k
        && others.isDisjoint(with: [prober, target])
    } then: { s, others in
      s.phase = .indirect
      for other in others { send(&s, .pingReq(s.period), from: prober, to: other) }
    }
    Action("EndPeriod") { s in
      (s.phase == .indirect || s.phase == .acknowledged) && isDue(s) && s.arrived.isEmpty
    } then: { s in
      s.suspects = s.phase != .acknowledged
      s.phase = .idle
    }

    On("OnPing", \.arrived, Body.ping) { s, m, period in send(&s, .ack(period), from: m.to, to: m.from) }
    On("OnPingReq", \.arrived, Body.pingReq) { s, m, period in send(&s, .ping(period), from: m.to, to: target) }
    On("OnAck", \.arrived, Body.ack) { s, m, period in
      if m.to != prober {
        send(&s, .ack(period), from: m.to, to: prober)
      } else if s.phase != .idle && (period == s.period || !checksPeriod) {
        s.phase = .acknowledged
      }
    }

    Action("Tick") { s in
      s.phase != .idle && !isDue(s) && s.arrived.isEmpty
    } then: { s in
      s.clock += 1
      for message in s.sent { s.arrived.send(message) }
      s.sent = Network(.unordered)
    }

    Action("Lose", losing: \.arrived)
    Action("Cut", cutting: \.links)
    Action("Delay", receiving: \.arrived, fault: .delay) { s, m in s.late.send(m) }
    Action("Arrive", receiving: \.late) { s, m in s.arrived.send(m) }
    Action("Crash", for: Member.self, fault: .crash) { s, m in
      m != prober
    } then: { s, m in
      s.crashed.insert(m)
    }
  }

  var properties: Properties<State> {
    Always("a live member is not suspected") { s in !s.suspects || s.crashed.contains(target) }
    Always("a crashed member is suspected within one period") { s in
      s.phase != .idle || !s.wasDeadAtPing || s.suspects
    }
    Step("a period begins when the last one has ended") { before, after in
      after.period == before.period + (before.phase == .idle && after.phase != .idle ? 1 : 0)
    }
    Step("others are asked only when the ack is overdue") { before, after in
      before.phase == .indirect || after.phase != .indirect
        || before.phase == .direct && before.clock == pingTimeout && !before.arrived.contains { $0.to == prober }
    }
    AlwaysPossible("both periods end") { s in mayStop(s) }
    if checksProgress {
      Eventually("the last probe reaches a live target") { s in
        mayStop(s) && (!s.suspects || s.crashed.contains(target))
      }
    }
    Sometimes("an indirect ack comes at the last moment") { s in
      s.phase == .indirect && s.clock == periodLength && s.arrived.contains { $0.to == prober }
    }
  }

  func mayStop(_ s: State) -> Bool { s.period == .max && s.phase == .idle }

  static var models: Models {
    Model("a bad link", SWIMProbes<3>()).faults([.partition: 1])
    Model("a bad link, no indirect pings", SWIMProbes<3>(k: 0)).faults([.partition: 1])
      .refutes("a live member is not suspected")
    // The ack is still travelling back through the other member.
    Model("a period of less than three round trips", SWIMProbes<3>(periodLength: 5)).faults([.partition: 1])
      .refutes("a live member is not suspected")

    // There are k + 1 routes to the target, and each fault can block one.
    Model("two faults, two others", SWIMProbes<4>(k: 2))
      .faults(FaultBudget(limits: [.loss: 2, .crash: 2], others: 0, total: 2))
    Model("two faults, one other", SWIMProbes<4>()).faults([.loss: 2]).refutes("a live member is not suspected")

    Model("a late ack and a crash", SWIMProbes<4>(k: 2)).faults([.delay: 1, .crash: 1])
    Model("a late ack counts for the next period", SWIMProbes<4>(k: 2, checksPeriod: false))
      .faults([.delay: 1, .crash: 1]).refutes("a crashed member is suspected within one period")

    Scenario("the way round a bad link, and then a crash", SWIMProbes<3>()) {
      "Cut(m0, m1)"
      "Ping"
      for _ in 1...2 { "Tick" }
      "AskOthers"
      for step in ["OnPingReq", "OnPing", "OnAck", "OnAck"] {
        "Tick"
        step
      }
      "EndPeriod"
      "Crash(m1)"
      "Ping"
      Check("the next ping goes to a dead member") { s in !s.suspects && s.wasDeadAtPing }
    }
    Scenario("a late ack still counts in its own period", SWIMProbes<3>()) {
      "Ping"
      "Tick"
      "OnPing"
      "Tick"
      "Delay"
      "AskOthers"
      "Arrive"
      "OnAck"
      Check("the ping is acknowledged") { s in s.phase == .acknowledged }
    }

    let progress = SWIMProbes<4>(k: 2, checksProgress: true)
    Model("a lost message, and one of two others is down", progress).faults([.loss: 1, .crash: 1]).fairness(.weak)
    Model("a lost message, and both others are down", progress).faults([.loss: 1, .crash: 2]).fairness(.weak)
      .refutes("the last probe reaches a live target")
  }
}
