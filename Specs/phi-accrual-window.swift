import DistCheck

/// The φ accrual failure detector adapts its timeout to recent heartbeats. Under a changing load, no fixed timeout can
/// match it for both speed and accuracy.
///
/// The detector is due to Hayashibara, Défago, Yared and Katayama (2004), and this file follows the description in
/// Akka's documentation. The detector keeps a sliding window of the gaps between heartbeats. After t ticks of silence,
/// φ = −log₁₀ (1 − F(t)), where F is the normal distribution function with the window's mean and standard deviation.
/// The sender is suspected when φ reaches a threshold.
///
/// Heartbeats are 9 to 11 ticks apart when the sender is idle, and 20 to 30 ticks apart when it is busy. With the
/// sender busy for a fifth of its heartbeats, the results are:
///
/// | detector | false suspicions per heartbeat | detection time | time when idle    |
/// |----------|--------------------------------|----------------|-------------------|
/// | φ = 8    | 0.44 %                         | 21.6           | 16.2              |
/// | 22 ticks | 13 %                           | 22             | 22                |
/// | 29 ticks | 6.7 %                          | 29             | 29                |
/// | 30 ticks | none                           | 30             | 30                |
///
/// The trade-off is that φ takes an average of 43 ticks to detect that a busy sender has crashed. ``PhiAccrual`` also
/// models lost heartbeats.
///
/// Assumptions: the gaps depend only on the load. The sender never actually crashes; the detection time is computed for
/// a hypothetical crash just after a random heartbeat. Bounds: the window is far shorter than it would be in practice.
///
///     distcheck Specs/phi-accrual-window.swift -D threshold=1...8 --plot phi.svg
struct PhiAccrualWindow<let samples: Int>: Specification {
  var threshold = 8
  /// A lower bound on the standard deviation. Without it, a window of equal gaps would make the slightest delay
  /// suspicious.
  var leastDeviation = 1
  /// A fixed timeout, in ticks, to use instead of φ.
  var fixedTimeout: Int?
  /// The probabilities that the load changes before a heartbeat.
  var getsBusy: Fraction = 1 / 400
  var getsIdle: Fraction = 1 / 100

  typealias Ticks = Bounded<0, 255>
  typealias Window = Queue<samples, Ticks>

  struct State: Variables {
    var chance = Chance()
    var isBusy = false
    var window = Window()
    /// The number of silent ticks after which the detector suspects the sender. The initial value is a guess.
    var timeout: Ticks = 30
  }

  var assumptions: Assumptions {
    Assume("the threshold is from 1 to 8") { (1...8).contains(threshold) }
    Assume("the least deviation is from 1 to 10") { (1...10).contains(leastDeviation) }
  }

  /// The shortest silence at which φ reaches the threshold.
  func suspectSilence(_ window: Window) -> Int {
    let gaps = window.map { Double($0.value) }
    let mean = gaps.reduce(0, +) / Double(gaps.count)
    let variance = gaps.map { ($0 - mean) * ($0 - mean) }.reduce(0, +) / Double(gaps.count)
    let deviation = max(variance.squareRoot(), Double(leastDeviation))
    // A normal variable exceeds its mean by these numbers of standard deviations with probability 10⁻¹, 10⁻², and so
    // on.
    let quantiles = [1.281552, 2.326348, 3.090232, 3.719016, 4.264891, 4.753424, 5.199338, 5.612001]
    /// φ, rounded down, and at most 8.
    func phi(_ silence: Int) -> Int { quantiles.count { Double(silence) >= mean + $0 * deviation } }
    return (Int(mean)...Ticks.max.value).first { phi($0) >= threshold }!
  }

  var actions: Actions<State> {
    Action("Heartbeat") { s in
      if s.chance.flip(s.isBusy ? getsIdle : getsBusy) { s.isBusy.toggle() }
      let gap = s.chance.pick(from: s.isBusy ? [20, 25, 30] : [9, 10, 11])
      if s.window.isFull { _ = s.window.dequeue() }
      s.window.enqueue(Ticks(gap))
      s.timeout = Ticks(fixedTimeout ?? suspectSilence(s.window))
    }
  }

  var properties: Properties<State> {
    LongRun("false suspicions per heartbeat", of: .steps { s, t in t.window.back! > s.timeout ? 1 : 0 })
    LongRun("detection time", of: .states { s in Fraction(s.timeout) })
    LongRun(
      "detection time of an idle sender", of: .states { s in s.isBusy ? 0 : Fraction(s.timeout) },
      per: .time(while: { s in !s.isBusy }))
  }

  // The expected values come from phi-accrual-window.py, an independent calculation.
  static var models: Models {
    let mistakes = "false suspicions per heartbeat"
    let time = "detection time"
    Model("φ = 8", PhiAccrualWindow<3>()).expects(mistakes, is: 70_173 / 16_000_000)
      .expects(time, is: 4_317_817 / 200_000).expects("detection time of an idle sender", is: 70_039_769 / 4_320_000)
    Model("φ = 3", PhiAccrualWindow<3>(threshold: 3)).expects(mistakes, is: 746_317 / 45_000_000)
      .expects(time, is: 12_191_843 / 675_000)
    Model("a time-out as quick as φ", PhiAccrualWindow<1>(fixedTimeout: 22)).expects(mistakes, is: 2 / 15)

    // φ = 8 meets both of these limits. Every timeout up to 29 breaks the first, and every longer one the second.
    Model("a time-out of 29 is accurate enough", PhiAccrualWindow<1>(fixedTimeout: 29))
      .expects(mistakes, atMost: 0.005).expects(.violates(mistakes))
    Model("a time-out of 30 is quick enough", PhiAccrualWindow<1>(fixedTimeout: 30))
      .expects(time, atMost: 22).expects(.violates(time))
  }
}
