import DistCheckKernel

package struct Quantity: Equatable, Sendable {
  /// Bounds that contain a number, and the number as a fraction where it is known.
  package struct Interval: Equatable, Sendable {
    package var lower: Double
    package var upper: Double
    /// The exact value, such as `48/7` or `∞`.
    package var exact: String?
    /// For a number just below 1, bounds on its distance from 1.
    package var complement: ClosedRange<Double>?

    /// Bounds on 1 minus the number, whether or not `complement` is set.
    package var rest: Interval {
      Interval(lower: complement?.lowerBound ?? 1 - upper, upper: complement?.upperBound ?? 1 - lower)
    }

    package init(lower: Double, upper: Double, exact: String? = nil) {
      self.lower = lower
      self.upper = upper
      self.exact = exact
    }
  }

  /// The values of a number under the minimising and the maximising scheduler.
  package struct Range: Equatable, Sendable {
    package var least: Interval
    package var greatest: Interval

    package init(least: Interval, greatest: Interval) {
      self.least = least
      self.greatest = greatest
    }

    package init(_ value: Interval) {
      least = value
      greatest = value
    }

    /// The interval that contains the number under all schedulers.
    package var whole: Interval {
      var whole = Interval(
        lower: least.lower, upper: greatest.upper, exact: least.exact == greatest.exact ? least.exact : nil)
      if greatest.upper <= 1 {
        whole.complement = least.complement.map { min(greatest.rest.lower, $0.lowerBound)...$0.upperBound }
      }
      return whole
    }

    /// Whether the value provably depends on the scheduler.
    package var isSpread: Bool {
      least.upper < greatest.lower || least.complement != nil && least.rest.lower > greatest.rest.upper
        || least.exact != nil && greatest.exact != nil && least.exact != greatest.exact
    }
  }

  package struct Point: Equatable, Sendable {
    package var time: Fraction
    package var probability: Range

    package init(time: Fraction, probability: Range) {
      self.time = time
      self.probability = probability
    }
  }

  /// The decisions of a scheduler, and its most probable paths.
  package struct Schedule: Equatable, Sendable {
    package struct Decision: Equatable, Sendable {
      package var state: String
      package var step: String

      package init(state: String, step: String) {
        self.state = state
        self.step = step
      }
    }

    package struct Path: Equatable, Sendable {
      package var probability: Double
      package var trace: Report.Trace

      package init(probability: Double, trace: Report.Trace) {
        self.probability = probability
        self.trace = trace
      }
    }

    /// The scheduler that makes these decisions. Nil if there is no choice to make, or if the paths may belong to
    /// different schedulers.
    package var scheduler: Question.Scheduler?
    /// The decisions in the first states that have a choice.
    package var decisions: [Decision] = []
    package var omittedDecisions = 0
    /// Whether the paths end at the goal. If false, each path ends at the point where it has missed the goal.
    package var reachesGoal: Bool
    /// The paths, with the most probable first.
    package var paths: [Path] = []

    package init(scheduler: Question.Scheduler?, reachesGoal: Bool) {
      self.scheduler = scheduler
      self.reachesGoal = reachesGoal
    }
  }

  package var question: Question
  /// Whether the quantity meets its expected value or bounds. A quantity without such an expectation holds as soon as
  /// its value has been computed.
  package var verdict = CheckResult.Property.Verdict.leftOut
  package var value: Range?
  package var points: [Point] = []
  package var hasChoices = false
  package var assumesFairness = false
  /// For an estimate, the number of runs. The value is then a confidence interval.
  package var runs: Int?
  package var notes: [String] = []
  package var schedules: [Schedule] = []
  package var digits = 7

  package static let confidence = 0.99

  package init(_ question: Question) { self.question = question }

  package var name: String { question.name }
}

package struct MarkovSummary: Equatable, Sendable {
  package var states: Int
  package var isContinuous: Bool
  package var stopReason: StopReason?
  package var choices = 0
  package var branches = 0
  /// The time spent on exploring and solving the model.
  package var seconds: Double

  package init(states: Int, isContinuous: Bool, stopReason: StopReason?, seconds: Double) {
    self.states = states
    self.isContinuous = isContinuous
    self.stopReason = stopReason
    self.seconds = seconds
  }
}
