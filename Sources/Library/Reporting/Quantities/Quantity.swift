import DistCheckKernel

/// The value and the verdict of one quantity of a model.
package struct Quantity: Equatable, Sendable {
  /// Bounds that contain a number, and the number as a fraction where it is known.
  package struct Interval: Equatable, Sendable {
    package var lower: Double
    package var upper: Double
    /// `48/7` or `∞`.
    package var exact: String?
    /// For a number just below 1, bounds on what it lacks.
    package var complement: ClosedRange<Double>?

    /// Bounds on 1 minus any number.
    package var rest: Interval {
      Interval(lower: complement?.lowerBound ?? 1 - upper, upper: complement?.upperBound ?? 1 - lower)
    }

    package init(lower: Double, upper: Double, exact: String? = nil) {
      (self.lower, self.upper, self.exact) = (lower, upper, exact)
    }
  }

  /// A number under the schedulers that make it least and greatest.
  package struct Range: Equatable, Sendable {
    package var least: Interval
    package var greatest: Interval

    package init(least: Interval, greatest: Interval) { (self.least, self.greatest) = (least, greatest) }
    package init(_ value: Interval) { (least, greatest) = (value, value) }

    /// The interval that contains it under all schedulers.
    package var whole: Interval {
      var whole = Interval(
        lower: least.lower, upper: greatest.upper, exact: least.exact == greatest.exact ? least.exact : nil)
      if greatest.upper <= 1 {
        whole.complement = least.complement.map { min(greatest.rest.lower, $0.lowerBound)...$0.upperBound }
      }
      return whole
    }

    /// Whether it is proved that schedulers make a difference.
    package var isSpread: Bool {
      least.upper < greatest.lower || least.complement != nil && least.rest.lower > greatest.rest.upper
        || least.exact != nil && greatest.exact != nil && least.exact != greatest.exact
    }
  }

  /// A point of a distribution.
  package struct Point: Equatable, Sendable {
    package var time: Fraction
    package var probability: Range

    package init(time: Fraction, probability: Range) { (self.time, self.probability) = (time, probability) }
  }

  /// The decisions of a scheduler, and its most probable paths.
  package struct Schedule: Equatable, Sendable {
    package struct Decision: Equatable, Sendable {
      package var state: String
      package var step: String

      package init(state: String, step: String) { (self.state, self.step) = (state, step) }
    }

    package struct Path: Equatable, Sendable {
      package var probability: Double
      package var trace: Report.Trace

      package init(probability: Double, trace: Report.Trace) { (self.probability, self.trace) = (probability, trace) }
    }

    /// Nil where there is no choice, or where the paths may be of different schedulers.
    package var scheduler: Question.Scheduler?
    /// In the first states that have a choice.
    package var decisions: [Decision] = []
    package var omittedDecisions = 0
    /// Whether its paths end at the goal, or else where they have missed it.
    package var reachesGoal: Bool
    /// The most probable first.
    package var paths: [Path] = []

    package init(scheduler: Question.Scheduler?, reachesGoal: Bool) {
      (self.scheduler, self.reachesGoal) = (scheduler, reachesGoal)
    }
  }

  package var question: Question
  /// A quantity without claims holds once it is computed.
  package var verdict = CheckResult.Property.Verdict.leftOut
  package var value: Range?
  package var points: [Point] = []
  /// Whether the model has choices, and whether only fair schedulers count.
  package var (hasChoices, assumesFairness) = (false, false)
  /// Of an estimate: the number of runs. Its interval is then a confidence interval.
  package var runs: Int?
  /// Why it is infinite, wide, or not known.
  package var notes: [String] = []
  package var schedules: [Schedule] = []
  /// How many significant digits text shows.
  package var digits = 7

  package static let confidence = 0.99

  package init(_ question: Question) { self.question = question }

  package var name: String { question.name }
}

/// The size of the Markov model from which quantities were computed.
package struct MarkovSummary: Equatable, Sendable {
  package var states: Int
  package var isContinuous: Bool
  /// Why states were left unexplored.
  package var stopReason: StopReason?
  package var (choices, branches) = (0, 0)
  /// For exploring and solving.
  package var seconds: Double

  package init(states: Int, isContinuous: Bool, stopReason: StopReason?, seconds: Double) {
    (self.states, self.isContinuous, self.stopReason, self.seconds) = (states, isContinuous, stopReason, seconds)
  }
}
