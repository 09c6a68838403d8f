import DistCheck

/// Bounded retransmission: a file is sent chunk by chunk, and each chunk is tried a bounded number of times.
struct Retransmission: Specification {
  var chunks = 2048
  var retries = 20

  enum Phase: Enumeration { case sending, arriving, acknowledging, timedOut, failed, done }

  struct State: Variables {
    var chance = Chance()
    var phase = Phase.sending
    var chunk: Bounded<1, 2048> = 1
    var tries: Bounded<0, 20> = 0
    var isReceived = false
  }

  var actions: Actions<State> {
    Action("Send") { s in
      s.phase == .sending
    } then: { s in
      s.phase = s.chance.flip(49 / 50) ? .arriving : .timedOut
    }
    Action("GoOn") { s in
      s.phase != .sending && !mayStop(s)
    } then: { s in
      if s.phase == .arriving {
        s.phase = .acknowledging
        s.isReceived = true
      } else if s.phase == .timedOut {
        s.phase = s.tries < retries ? .sending : .failed
        if s.tries < retries { s.tries += 1 }
      } else if s.chance.flip(1 / 100) {
        s.phase = .timedOut
      } else if s.chunk < chunks {
        s = State(chunk: s.chunk.next)
      } else {
        s.phase = .done
      }
    }
  }

  func mayStop(_ s: State) -> Bool { s.phase == .failed || s.phase == .done }

  var properties: Properties<State> {
    Probability("failed") { s in s.phase == .failed }
    Expected("frames", of: .steps("Send")) { s in mayStop(s) }
  }

  static var models: Models { Model("brp2048_20", Retransmission()) }
}
