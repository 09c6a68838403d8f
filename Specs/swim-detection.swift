import DistCheck

/// How quickly SWIM detects a crash. In each period, every live member pings one other member. Regardless of the group
/// size, the expected time until the crashed member is pinged is less than e / (e - 1) periods.
///
/// Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol", 2002.
/// Members either pick targets at random, or go round-robin through their own shuffled lists, which bounds the
/// worst-case detection time.
///
/// Assumptions: no messages are lost, and every member starts a new pass through its list just after the crash.
struct SWIMDetection: Specification {
  var members = 6
  var isRoundRobin = false

  struct State: Variables {
    var chance = Chance()
    /// The number of peers that each member has pinged so far in round-robin mode.
    var pinged: Bounded<0, 30> = 0
    var isFound = false
  }

  var assumptions: Assumptions { Assume("there are 2 to 24 members") { (2...24).contains(members) } }

  func mayStop(_ s: State) -> Bool { s.isFound }

  var actions: Actions<State> {
    Action("Period") { s in
      !s.isFound
    } then: { s in
      let candidates: Int = members - 1 - s.pinged.value
      for _ in 1..<members where !s.isFound { s.isFound = s.chance.flip(Fraction(1, candidates)) }
      if isRoundRobin { s.pinged += 1 }
    }
  }

  var properties: Properties<State> {
    Expected("periods", of: .time) { s in s.isFound }.atMost(1.582)
    Quantile("periods at worst", 1) { s in s.isFound }
  }

  static var models: Models {
    Model("random targets", SWIMDetection()).expects("periods", is: 3125 / 2101).expects("periods at worst", is: "∞")
    Model("round robin", SWIMDetection(isRoundRobin: true)).expects("periods", is: 177 / 125).expects(
      "periods at worst", is: 5)
  }
}

/// How often SWIM suspects a live member. This happens only if the direct ping or its ack is lost, and every indirect
/// probe also loses one of its four messages.
///
/// Assumptions: messages are lost independently. A member that is merely slow breaks that assumption.
struct SWIMSuspicion: Specification {
  var helpers = 2
  var loss: Fraction = 1 / 20

  struct State: Variables {
    var chance = Chance()
    var attempts: Bounded<0, 255> = 0
    var isAnswered = false
  }

  func mayStop(_ s: State) -> Bool { s.isAnswered || s.attempts > helpers }

  var actions: Actions<State> {
    Action("Probe") { s in
      !mayStop(s)
    } then: { s in
      let messages = s.attempts == 0 ? 2 : 4
      s.isAnswered = (0..<messages).allSatisfy { _ in !s.chance.flip(loss) }
      s.attempts += 1
    }
  }

  var properties: Properties<State> {
    Probability("false suspicion") { s in !s.isAnswered && s.attempts > helpers }
  }

  static var models: Models {
    Model("two helpers", SWIMSuspicion()).expects("false suspicion", is: 34_352_878_599 / 10_240_000_000_000)
    Model("one helper", SWIMSuspicion(helpers: 1)).expects("false suspicion", is: 1_157_481 / 64_000_000)
    // Each attempt needs several messages, so it fails far more often than one message does.
    Model("three attempts cube the loss", SWIMSuspicion()).expects("false suspicion", atMost: 1 / 8000)
      .expects(.violates("false suspicion"))
  }
}
