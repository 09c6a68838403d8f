import DistCheck

/// Machines without a reliable source of time agree on the average of their clocks.
///
/// The algorithm of Gusella and Zatti (1989), as described in Wikipedia's article "Berkeley algorithm".
///
/// A master compares every clock with its own and computes the average. Since an outlier would distort the result, it
/// uses only the largest group of clocks that roughly agree. The master then sends each machine a correction. It does
/// not send the time itself, which would be out of date on arrival.
///
/// Assumptions: the master knows the offset of each clock, which it measures as in ``CristianClock``. All clocks run at
/// the same rate. One clock is an outlier, and the rest are close together. We model a single round, with message
/// delays of up to two ticks.
///
/// The correct clocks have to outnumber the faulty ones, which may agree with each other. ``BerkeleyDrift``, in
/// `clock-drift.swift`, bounds the skew between rounds when the clocks run at different rates.
struct BerkeleyClocks<let machines: Int>: Specification {
  var leavesOutFar = true
  /// Whether the master tells each machine the time, instead of a correction.
  var tellsTime = false
  var wrongClocks = 1
  /// Whether the round has to end.
  var isFair = false

  enum Machines {}
  typealias Machine = ID<Machines, machines>
  typealias Time = Bounded<0, 14>
  typealias Number = Bounded<-14, 14>

  struct State: BitwiseCopyable {
    var clock: Machine.Map<Time>
    /// What the master has told each machine: a correction, or the time.
    var message = Machine.Map<Number?>(nil)
    var corrected = Machine.Set()
    var ticks: Bounded<0, 2> = 0
    /// The sum of the correct clocks before the round. Only the properties read it.
    var rightSum: Int

    /// Whether all clocks in a group are within 2 ticks of each other.
    func areClose(_ group: Machine.Set) -> Bool {
      group.allSatisfy { m in group.allSatisfy { n in clock[m] - clock[n] <= 2 } }
    }

    var largestCloseGroup: Machine.Set {
      var largest = Machine.Set()
      for group in Machine.Set.allValues where group.count > largest.count && areClose(group) { largest = group }
      return largest
    }

    func average(of group: Machine.Set) -> Int { group.reduce(0) { sum, m in sum + clock[m] } / group.count }
  }

  func isRight(_ m: Machine) -> Bool { m.index < machines - wrongClocks }

  var initial: Initial<State> {
    for right in Machine.Map<Bounded<5, 7>>.allValues {
      for wrong in [0, 12] {
        State(
          clock: Machine.Map { m in Time(isRight(m) ? right[m].value : wrong) },
          rightSum: Machine.Set(where: isRight).reduce(0) { sum, m in sum + right[m] })
      }
    }
  }

  var actions: Actions<State> {
    Action("Average", fairness: isFair ? .weak : .none) { s in
      s.message.allSatisfy { $0 == nil } && s.corrected.isEmpty
    } then: { s in
      let average = s.average(of: leavesOutFar ? s.largestCloseGroup : .all)
      for m in Machine.all { s.message[m] = Number(tellsTime ? average : average - s.clock[m]) }
    }
    Action("Correct", for: Machine.self, fairness: isFair ? .weak : .none) { s, m in
      s.message[m]
    } then: { s, m, message in
      s.clock[m] = Time(message + (tellsTime ? 0 : s.clock[m].value))
      s.message[m] = nil
      s.corrected.insert(m)
    }
    Action("Tick") { s in
      s.ticks < .max
    } then: { s in
      s.ticks += 1
      for m in Machine.all { s.clock[m] += 1 }
    }
  }

  var properties: Properties<State> {
    Always("all clocks agree after the round") { s in s.corrected != .all || s.clock.min == s.clock.max }
    Always("the right clocks stay close") { s in s.areClose(Machine.Set(where: isRight)) }
    Always("they agree on the average of the right clocks") { s in
      s.corrected.allSatisfy { m in s.clock[m] == s.rightSum / (machines - wrongClocks) + s.ticks }
    }
    Step("the round is not repeated") { before, after in
      before.corrected.isEmpty || Machine.all.allSatisfy { m in before.message[m] != nil || after.message[m] == nil }
    }
    Sometimes("the round ends") { s in s.corrected == .all }
    Sometimes("a message is late") { s in s.ticks == 2 && s.message.contains { $0 != nil } }
    if isFair {
      Eventually("all clocks get the average of the right ones") { s in
        s.clock.allSatisfy { $0 == s.rightSum / (machines - wrongClocks) + s.ticks }
      }
    }
  }

  func mayStop(_ s: State) -> Bool { s.corrected == .all }

  static var models: Models {
    Model("corrections", BerkeleyClocks<4>())
    // The time is out of date when it arrives, and sets a clock back.
    Model("the time instead of corrections", BerkeleyClocks<4>(tellsTime: true)).refutes("the right clocks stay close")
    Model("the average of all", BerkeleyClocks<4>(leavesOutFar: false)).refutes("the right clocks stay close")
    Model("one of three is wrong", BerkeleyClocks<3>(isFair: true))
    Model("two of three are wrong", BerkeleyClocks<3>(wrongClocks: 2, isFair: true))
      .refutes("all clocks get the average of the right ones")
  }
}
