import DistCheck

/// A client sets its clock from a server's clock. It does not know how long the answer has been in flight.
///
/// Cristian's method (1989), as described in Wikipedia's article "Cristian's algorithm".
///
/// The server replies with its current time. The client measures the round-trip time and assumes that the reply took
/// half of it. This estimate is exact if the delays are symmetric. Otherwise the error is at most half the round-trip
/// time minus the minimum message delay. A client that needs better accuracy can retry until it gets a short round
/// trip.
///
/// Assumptions: the server replies immediately, and the two clocks run at the same rate during a round trip. There is
/// one round trip, and a message takes 1 to 4 ticks.
///
/// ``ClockDrift`` bounds the error between two synchronizations if the rates differ.
struct CristianClock: Specification {
  /// Whether the delay is the same in both directions.
  var isSymmetric = false
  var assumesSymmetry = false
  /// The minimum message delay that the client assumes.
  var leastDelay = 1

  typealias Time = Bounded<0, 12>
  typealias Delay = Bounded<1, 4>

  struct State: BitwiseCopyable {
    var server: Time = 2
    var client: Time
    /// The client's clock reading when it sent the request.
    var asked: Time?
    /// The server's time in the answer.
    var answer: Time?
    /// The client's bound on the error of its clock, or nil before the answer arrives.
    var error: Time?

    mutating func pass(_ delay: Delay) {
      server += delay
      client += delay
    }
  }

  var initial: Initial<State> {
    for client in 0...4 { State(client: Time(client)) }
  }

  var actions: Actions<State> {
    Action("Ask") { s in
      s.asked == nil
    } then: { s in
      s.asked = s.client
    }
    Action("Answer", for: Delay.self) { s, _ in
      s.asked != nil && s.answer == nil
    } then: { s, delay in
      s.pass(delay)
      s.answer = s.server
    }
    // With symmetric delays, the answer takes as long as the request.
    Action("SetClock", for: Delay.self) { s, delay in
      s.answer != nil && s.error == nil && (!isSymmetric || delay == s.client - s.asked!)
    } then: { s, delay in
      s.pass(delay)
      let roundTrip = s.client - s.asked!
      s.client = Time(s.answer! + roundTrip / 2)
      // Half a round trip is rounded down for the clock, and up for the error.
      s.error = assumesSymmetry ? 0 : Time(max(0, (roundTrip + 1) / 2 - leastDelay))
    }
  }

  var properties: Properties<State> {
    Always("the error is as small as the client thinks") { s in
      s.error == nil || abs(s.client - s.server) <= s.error!
    }
    Sometimes("the shortest round trip leaves no error") { s in s.error == 0 }
    if !assumesSymmetry {
      Sometimes("the error is as large as it can be") { s in s.error == 2 && abs(s.client - s.server) == 2 }
    }
  }

  func mayStop(_ s: State) -> Bool { s.error != nil }

  static var models: Models {
    Model("any delays", CristianClock())
    Model("equal delays", CristianClock(isSymmetric: true, assumesSymmetry: true))
    Model("delays that only seem equal", CristianClock(assumesSymmetry: true))
      .expects(.violates("the error is as small as the client thinks"))
    Model("a message is faster than the least delay", CristianClock(leastDelay: 2))
      .expects(.violates("the error is as small as the client thinks"))
  }
}
