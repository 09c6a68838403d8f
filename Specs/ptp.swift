import DistCheck

/// The Precision Time Protocol sets a clock exactly, provided that the path delay is the same in both directions.
/// Otherwise the clock is off by half the difference, and the protocol cannot detect the error.
///
/// This follows IEEE 1588 as implemented in linuxptp (`port.c` and `tsproc.c`), using a two-step clock and the delay
/// request-response mechanism.
///
/// The master sends Sync at t1, and it arrives at t2. The slave sends Delay_Req at t3, and it arrives at t4. Messages
/// are timestamped in hardware as they pass through, so the master reports t1 and t4 afterwards, in Follow_Up and
/// Delay_Resp. A switch that acts as a *transparent clock* adds each message's queueing delay to its correction field.
/// After subtracting these corrections, the slave computes:
/// - meanPathDelay = ((t2 − t1) + (t4 − t3)) / 2;
/// - offsetFromMaster = (t2 − t1) − meanPathDelay − delayAsymmetry.
///
/// The protocol cannot measure `delayAsymmetry`. An operator has to find it by other means, and configure it.
///
/// Assumptions: both clocks run at the same rate, and cable delays are constant. Follow_Up and Delay_Resp can be
/// arbitrarily delayed and reordered. The slave steps its clock. Not modelled: master selection, and the servo that
/// adjusts the frequency. Bounds: two messages of each type, and one switch with a queueing delay of zero or two ticks.
///
/// For clocks that run at different rates, ``ClockDrift`` bounds the error that builds up between synchronizations.
struct PrecisionTimeProtocol: Specification {
  /// The cable delay in each direction, in ticks. The sum is even, to avoid rounding.
  var toSlave = 2
  var toMaster = 2
  /// The configured asymmetry: how much longer the path from the master is than the mean of both directions.
  var delayAsymmetry = 0
  var isTransparent = true
  var claimsExactness = true

  typealias SequenceId = Bounded<0, 2>

  enum Message: NetworkMessage {
    case followUp(SequenceId, t1: Int)
    case delayResp(SequenceId, t4: Int, correction: Int)
  }

  struct State: BitwiseCopyable {
    var masterClock = 0
    var slaveClock: Int
    var network = Network<4, Message>(.unordered)
    /// The numbers of the latest Sync and of the latest Delay_Req.
    var syncId: SequenceId = 0
    var requestId: SequenceId = 0

    // The slave's state.
    var t2: Int?
    var syncCorrection = 0
    var t3: Int?
    /// t2 − t1 and t4 − t3, without the time in the switch.
    var masterToSlave: Int?
    var slaveToMaster: Int?
    /// The mean path delay, once the slave has set its clock.
    var meanPathDelay: Int?

    var error: Int { slaveClock - masterClock }
  }

  var initial: Initial<State> {
    for clock in [-3, 0, 1] { State(slaveClock: clock) }
  }

  /// Advances both clocks while a message crosses the cables and the switch. Returns its correction field.
  func travel(_ s: inout State, cables: Int, isQueued: Bool) -> Int {
    let residence = isQueued ? 2 : 0
    s.masterClock += cables + residence
    s.slaveClock += cables + residence
    return isTransparent ? residence : 0
  }

  var actions: Actions<State> {
    Action("Sync", for: Bool.self) { s, _ in
      s.syncId < .max
    } then: { s, isQueued in
      s.syncId += 1
      s.network.send(.followUp(s.syncId, t1: s.masterClock))
      s.syncCorrection = travel(&s, cables: toSlave, isQueued: isQueued)
      s.t2 = s.slaveClock
    }.by("master")
    On("Follow_Up", \.network, Message.followUp) { s, id, t1 in
      guard let t2 = s.t2, id == s.syncId else { return }
      s.masterToSlave = t2 - t1 - s.syncCorrection
    }.by("slave")
    Action("Delay_Req", for: Bool.self) { s, _ in
      s.requestId < .max
    } then: { s, isQueued in
      s.requestId += 1
      s.t3 = s.slaveClock
      let correction = travel(&s, cables: toMaster, isQueued: isQueued)
      s.network.send(.delayResp(s.requestId, t4: s.masterClock, correction: correction))
    }.by("slave")
    On("Delay_Resp", \.network, Message.delayResp) { s, id, t4, correction in
      guard let t3 = s.t3, id == s.requestId else { return }
      s.slaveToMaster = t4 - t3 - correction
    }.by("slave")
    Action("SetClock") { s in
      s.masterToSlave != nil && s.slaveToMaster != nil
    } then: { s in
      let meanPathDelay = (s.masterToSlave! + s.slaveToMaster!) / 2
      let offsetFromMaster = s.masterToSlave! - meanPathDelay - delayAsymmetry
      s.slaveClock -= offsetFromMaster
      s.meanPathDelay = meanPathDelay
      // Timestamps from before the clock was stepped cannot be combined with later ones.
      s.t2 = nil
      s.t3 = nil
      s.masterToSlave = nil
      s.slaveToMaster = nil
    }.by("slave")
  }

  var properties: Properties<State> {
    if claimsExactness {
      Always("the slave has the master's time") { s in s.meanPathDelay == nil || s.error == 0 }
    }
    Always("the error is the asymmetry that is not configured") { s in
      s.meanPathDelay == nil || s.error == delayAsymmetry - (toSlave - toMaster) / 2
    }
    Always("the mean path delay is exact") { s in
      s.meanPathDelay == nil || s.meanPathDelay == (toSlave + toMaster) / 2
    }
    Sometimes("the slave measures again") { s in
      s.meanPathDelay != nil && s.masterToSlave != nil && s.slaveToMaster != nil
    }
  }

  func mayStop(_ s: State) -> Bool { s.meanPathDelay != nil }

  static var models: Models {
    Model("symmetric paths", PrecisionTimeProtocol())
    Model("asymmetric paths", PrecisionTimeProtocol(toSlave: 3, toMaster: 1))
      .expects(.violates("the slave has the master's time"))
    Model(
      "asymmetric paths, off by half the difference",
      PrecisionTimeProtocol(toSlave: 3, toMaster: 1, claimsExactness: false))
    Model("asymmetric paths, calibrated", PrecisionTimeProtocol(toSlave: 3, toMaster: 1, delayAsymmetry: 1))
    // Queueing in one direction also makes the path asymmetric, and no constant can compensate for it.
    Model("an ordinary switch", PrecisionTimeProtocol(isTransparent: false)).refutes("the slave has the master's time")

    // The slave sees the same timestamps in both scenarios, so no formula can be correct for both.
    for (name, toSlave, error) in [("a clock that is ahead", 2, 1), ("a longer way from the master", 3, 0)] {
      Scenario(name, PrecisionTimeProtocol(toSlave: toSlave, toMaster: 4 - toSlave, claimsExactness: false)) {
        Check("the slave is ahead by \(error)") { s in s.error == error }
        "Sync(false)"
        "Delay_Req(false)"
        "Follow_Up(followUp(1, t1: 0))"
        "Delay_Resp(delayResp(1, t4: 4, correction: 0))"
        Check("t2 and t3 are 3") { s in s.t2 == 3 && s.t3 == 3 }
      }
    }
  }
}
