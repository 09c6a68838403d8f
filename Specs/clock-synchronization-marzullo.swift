import DistCheck

/// A client asks several clocks for the time. Each answers with an interval, and some of them are wrong.
///
/// This is Marzullo's algorithm (1984), in the variant for a known number of faulty clocks described in Wikipedia's
/// article "Marzullo's algorithm". The Network Time Protocol identifies faulty clocks (falsetickers) in a similar way.
///
/// A correct clock reports an interval that contains the true time. If at most f of the n clocks are faulty, the true
/// time lies in at least n - f intervals. The client therefore returns the smallest interval that covers all such
/// points. This result contains the true time regardless of what the faulty clocks report. If fewer than a third of the
/// clocks are faulty, it is also no wider than the widest correct interval.
///
/// The model tries all intervals on a scale of five ticks. The true time is the third tick.
struct MarzulloIntersection<let clocks: Int>: Specification {
  /// The number of faulty clocks that the client tolerates.
  var f = 1
  /// The number of clocks that can actually be wrong. They are the lowest-numbered ones.
  var wrong = 1
  /// Whether the client keeps the times on which the most clocks agree, instead of n - f.
  var takesMostAgreed = false

  enum Clocks {}
  typealias Clock = ID<Clocks, clocks>
  typealias Time = Bounded<0, 4>

  struct Interval: Equatable {
    var low: Time
    var high: Time

    var width: Int { high - low }
    func contains(_ time: Time) -> Bool { low <= time && time <= high }
  }

  struct State: BitwiseCopyable {
    var answers: Clock.Map<Interval>
    var result: Interval?

    func votes(_ time: Time) -> Int { answers.count { $0.contains(time) } }
  }

  let trueTime: Time = 2
  /// Whether the client must eventually compute a result, if there is one.
  var isFair = false

  func isRight(_ clock: Clock) -> Bool { clock.index >= wrong }

  var initial: Initial<State> {
    for low in Clock.Map<Time>.allValues {
      for high in Clock.Map<Time>.allValues {
        let answers = Clock.Map { c in Interval(low: low[c], high: high[c]) }
        if Clock.all.allSatisfy({ c in isRight(c) ? answers[c].contains(trueTime) : low[c] <= high[c] }) {
          State(answers: answers)
        }
      }
    }
  }

  func agreed(_ s: State) -> Subset<Time> {
    var enough = clocks - f
    if takesMostAgreed {
      for time in Time.allValues { enough = max(enough, s.votes(time)) }
    }
    return Subset { time in s.votes(time) >= enough }
  }

  var actions: Actions<State> {
    Action("Intersect", fairness: isFair ? .weak : .none) { s in
      s.result == nil && !agreed(s).isEmpty
    } then: { s in
      s.result = Interval(low: agreed(s).min()!, high: agreed(s).max()!)
    }
  }

  var properties: Properties<State> {
    Always("the true time is in the result") { s in s.result?.contains(trueTime) ?? true }
    Always("the result is no wider than the interval of a right clock") { s in
      s.result == nil || Clock.all.contains { c in isRight(c) && s.result!.width <= s.answers[c].width }
    }
    Sometimes("the result is the true time alone") { s in s.result?.width == 0 }
    if isFair { Eventually("the client learns the time") { s in s.result?.contains(trueTime) ?? false } }
  }

  /// The client has a result, or it sees that more than f clocks are wrong.
  func mayStop(_ s: State) -> Bool { s.result != nil || wrong > f }

  static var models: Models {
    Model("one of four is wrong", MarzulloIntersection<4>())
    Model("two of four are wrong, one was expected", MarzulloIntersection<4>(wrong: 2))
      .expects(.violates("the true time is in the result"))
    // The true time is still in the result, but the wrong clock can stretch it.
    Model("one of three is wrong", MarzulloIntersection<3>())
      .expects(.violates("the result is no wider than the interval of a right clock"))
    // A faulty clock's interval overlaps all the others, but not at the true time.
    Model("the most agreed time", MarzulloIntersection<4>(takesMostAgreed: true))
      .expects(.violates("the true time is in the result"))
    Model("progress, one of three is wrong", MarzulloIntersection<3>(isFair: true))
      .checking("the client learns the time", "the true time is in the result")
    Model("progress, two of three are wrong", MarzulloIntersection<3>(wrong: 2, isFair: true))
      .refutes("the client learns the time")
  }
}
