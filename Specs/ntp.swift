import DistCheck

/// The Network Time Protocol: a client uses four timestamps to estimate its clock offset and to bound the error of
/// that estimate.
///
/// Mills, Martin, Burbank and Kasch, "Network Time Protocol Version 4", RFC 5905, 2010, section 8. We use the same
/// names.
///
/// The client sends a request at T1. The server receives it at T2 and replies at T3. The reply arrives at T4. Each side
/// reads its own clock. The client calculates:
/// - the offset θ = ((T2 − T1) + (T3 − T4)) / 2, which is how far the server's clock is ahead;
/// - the delay δ = (T4 − T1) − (T3 − T2), which is the total time that the request and reply spent in the network.
///
/// The error in θ is half the difference between the two one-way delays. The timestamps do not reveal this difference,
/// but it cannot exceed δ. The true offset therefore lies within θ ± δ/2, which is why the client keeps the sample with
/// the smallest delay.
///
/// Assumptions: the server's clock is exact, and both clocks run at the same rate. Messages can be delayed, reordered,
/// duplicated or lost. Not modelled: dispersion, which widens the error bound as a sample ages; server selection (see
/// ``MarzulloIntersection``); and setting the clock. Bounds: two requests within three ticks.
///
/// For clocks that run at different rates, ``ClockDrift`` bounds the error that builds up between synchronizations.
struct NetworkTimeProtocol: Specification {
  /// Whether a reply takes as long as its request took.
  var isSymmetric = false
  var assumesSymmetry = false
  /// Whether the client discards a reply that does not echo the timestamp of its latest request.
  var checksOrigin = true

  typealias Time = Bounded<-2, 5>

  enum Message: NetworkMessage {
    case request(t1: Time)
    case reply(t1: Time, t2: Time, t3: Time)
  }

  struct Sample {
    /// Twice the offset θ, so that nothing is rounded.
    var twiceOffset: Int
    var delay: Int
  }

  struct Held { var t1: Time, t2: Time }

  /// How long a request and its reply really took.
  struct Ways { var there: Int, back: Int }

  struct State: BitwiseCopyable {
    var serverClock: Time = 0
    var clientClock: Time
    var network = Network<3, Message>(.unordered.duplicating)

    // The client's state.
    var requests: Bounded<0, 2> = 0
    /// The send time T1 of the pending request, if any.
    var xmt: Time?
    var best: Sample?

    /// The request that the server is working on.
    var held: Held?

    /// The true delays of each sample that the client has taken.
    @Ghost var ways = Log<3, Ways>()

    var trueOffset: Int { serverClock - clientClock }
  }

  var initial: Initial<State> {
    State(clientClock: -2)
    State(clientClock: 1)
  }

  /// The actual one-way delays for a reply that arrives now. The client cannot observe them.
  func ways(_ s: State, _ t1: Time, _ t2: Time, _ t3: Time) -> Ways {
    Ways(there: t2 - t1 - s.trueOffset, back: s.serverClock - t3)
  }

  var actions: Actions<State> {
    Action("Request") { s in
      s.requests < .max
    } then: { s in
      s.requests += 1
      s.xmt = s.clientClock
      s.network.send(.request(t1: s.clientClock))
    }.by("client")
    On("Receive", \.network, Message.request) { s, _ in
      s.held == nil
    } then: { s, t1 in
      s.held = Held(t1: t1, t2: s.serverClock)
    }.by("server")
    Action("Reply") { s in
      s.held
    } then: { s, held in
      s.network.send(.reply(t1: held.t1, t2: held.t2, t3: s.serverClock))
      s.held = nil
    }.by("server")
    On("Sample", \.network, Message.reply) { s, origin, t2, t3 in
      !isSymmetric || ways(s, origin, t2, t3).there == ways(s, origin, t2, t3).back
    } then: { s, origin, t2, t3 in
      guard let t1 = s.xmt, origin == t1 || !checksOrigin else { return }
      // Clear the request, so that a duplicate reply is ignored.
      s.xmt = nil
      let t4 = s.clientClock
      let sample = Sample(twiceOffset: (t2 - t1) + (t3 - t4), delay: (t4 - t1) - (t3 - t2))
      if sample.delay < s.best?.delay ?? .max { s.best = sample }
      s.ways.append(ways(s, origin, t2, t3))
    }.by("client")

    Action("Tick") { s in
      s.serverClock < 3
    } then: { s in
      s.serverClock += 1
      s.clientClock += 1
    }
    Action("Drift", fault: .drift) { s in s.clientClock += 1 }
  }

  var properties: Properties<State> {
    Always("the true offset is within half the delay") { s in
      guard let best = s.best else { return true }
      return abs(best.twiceOffset - 2 * s.trueOffset) <= best.delay
    }
    Always("the delay is the shortest round trip") { s in s.best?.delay == s.ways.map { $0.there + $0.back }.min() }
    Always("the error is half the difference between the ways") { s in
      guard let best = s.best else { return true }
      return s.ways.contains { best.twiceOffset - 2 * s.trueOffset == $0.there - $0.back }
    }
    Always("a request gives at most one sample") { s in s.ways.count <= s.requests }
    Sometimes("the second sample is better") { s in
      s.ways.count == 2 && s.best!.delay < s.ways[1].there + s.ways[1].back
    }
    if assumesSymmetry {
      Always("the offset is exact") { s in s.best == nil || s.best!.twiceOffset == 2 * s.trueOffset }
    } else {
      Sometimes("the error is all of half the delay") { s in
        s.best?.delay == 3 && abs(s.best!.twiceOffset - 2 * s.trueOffset) == 3
      }
    }
  }

  func mayStop(_ s: State) -> Bool { s.serverClock == 3 }

  static var models: Models {
    Model("any delays", NetworkTimeProtocol()).faults([.duplication: 1])
    Model("equal delays", NetworkTimeProtocol(isSymmetric: true, assumesSymmetry: true)).faults(.none)
    Model("delays that only seem equal", NetworkTimeProtocol(assumesSymmetry: true)).faults(.none)
      .expects(.violates("the offset is exact"))
    // The reply to the first request is paired with T1 of the second, so the round trip looks too short.
    Model("a late reply is not recognised", NetworkTimeProtocol(checksOrigin: false)).faults(.none)
      .refutes("the true offset is within half the delay")
    // Clock drift breaks the error bound, which is why NTP widens the bound as a sample ages (the dispersion).
    Model("the client's clock drifts", NetworkTimeProtocol()).faults([.drift: 1])
      .refutes("the true offset is within half the delay")
  }
}
