import DistCheck

/// The φ accrual failure detector: how quickly it detects a crash, and how often it suspects a live process.
///
/// The detector is due to Hayashibara, Défago, Yared and Katayama (2004), and this file follows the description in
/// Akka's documentation. The detector suspects the sender when the probability of such a long gap between heartbeats
/// falls to 10⁻ᵠ. Once it has learned the mean and variance of the gaps, a threshold φ is equivalent to a fixed
/// timeout, so this model takes the timeout as its parameter. ``PhiAccrualWindow`` computes φ from a window of arrivals
/// under a changing load.
///
/// The detector assumes that gaps are normally distributed, but lost heartbeats make long gaps far more likely than a
/// normal distribution predicts.
///
/// Assumptions: heartbeats are lost and delayed independently, and every delay is shorter than one period. The sender
/// never actually crashes; the detection time is computed for a hypothetical crash at a random tick.
///
///     distcheck Specs/phi-accrual.swift -D timeout=4...20 --plot phi.svg
struct PhiAccrual: Specification {
  /// The number of ticks between two heartbeats.
  var period = 4
  var loss: Fraction = 1 / 10
  /// The maximum delay of a heartbeat, in ticks.
  var jitter = 2
  /// The number of silent ticks after which the detector suspects the sender.
  var timeout = 10

  typealias Ticks = Bounded<0, 255>

  struct State: Variables {
    var chance = Chance()
    var sinceSent: Ticks = 0
    /// When the latest heartbeat will arrive, if it is in flight.
    var arrivesIn: Ticks?
    var silence: Ticks = 0
  }

  var assumptions: Assumptions {
    Assume("heartbeats keep their order") { 0 <= jitter && jitter < period }
    Assume("the time-out is positive") { timeout > 0 }
  }

  func suspects(_ s: State) -> Bool { s.silence == timeout }

  var actions: Actions<State> {
    Action("Tick") { s in
      s.sinceSent = Ticks((s.sinceSent + 1) % period)
      if let ticks = s.arrivesIn { s.arrivesIn = Ticks(ticks - 1) }
      if s.sinceSent == 0 && !s.chance.flip(loss) { s.arrivesIn = Ticks(s.chance.pick(from: 0...jitter)) }
      if s.arrivesIn == 0 {
        s.arrivesIn = nil
        s.silence = 0
      } else if !suspects(s) {
        s.silence += 1
      }
    }
  }

  var properties: Properties<State> {
    LongRun("detection time", of: .states { s in Fraction(timeout + (s.arrivesIn?.value ?? -s.silence.value)) })
    LongRun(
      "false suspicions per heartbeat", of: .steps { s, t in !suspects(s) && suspects(t) ? 1 : 0 },
      per: .steps { _, t in t.silence == 0 ? 1 : 0 })
    Expected("time to the first false suspicion", of: .time) { s in suspects(s) }
  }

  static var models: Models {
    let mistakes = "false suspicions per heartbeat"
    Model("loss and jitter", PhiAccrual()).expects(mistakes, is: 9 / 1000)
    Model("a short time-out", PhiAccrual(timeout: 4)).expects(mistakes, is: 2 / 5)
    Model("a long time-out", PhiAccrual(timeout: 15)).expects(mistakes, is: 7 / 10_000)
    // Without jitter, φ is the number of heartbeats that were lost in a row.
    Model("loss alone, φ = 2", PhiAccrual(period: 1, jitter: 0, timeout: 2))
      .expects("time to the first false suspicion", is: 110).expects("detection time", is: 189 / 100)
    Model("loss alone, φ = 8", PhiAccrual(period: 1, jitter: 0, timeout: 8))
      .expects("time to the first false suspicion", is: 111_111_110)
    // Detection takes the timeout minus the silence so far, unless a heartbeat in flight restarts the timer.
    Model("jitter alone", PhiAccrual(period: 2, loss: 0, jitter: 1, timeout: 3))
      .expects(mistakes, is: 0).expects("detection time", is: 3)
    // The gaps have mean 40/9 and variance 268/81. A normal distribution with those parameters reaches φ = 8 at 15
    // ticks.
    Model("the normal law", PhiAccrual(timeout: 15)).expects(mistakes, atMost: 1e-8).expects(.violates(mistakes))
  }
}
