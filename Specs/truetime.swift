import DistCheck

/// Spanner's commit wait: a distributed database assigns transaction timestamps that agree with the real-time order
/// seen by outside observers.
///
/// Corbett et al., "Spanner: Google's Globally-Distributed Database", 2012.
///
/// TrueTime makes clock uncertainty explicit: `TT.now()` returns an interval that contains the true time. A transaction
/// takes the upper end of this interval as its timestamp. Its leader then waits until that time has definitely passed
/// before making the result visible. If one transaction finishes before another starts, the first therefore has the
/// smaller timestamp. This property is called external consistency. It ensures that a client reading at a given
/// timestamp never sees an effect without its cause.
///
/// Assumptions: every clock is within ε of the true time, so any two clocks differ by at most 2ε. Each leader runs one
/// transaction. Locking and replication are not modelled. Time is bounded.
struct TrueTime<let leaders: Int>: Specification {
  /// ε: how far a clock can be from the true time.
  var epsilon = 1
  var waits = true
  /// Whether the timestamp is `TT.now().latest`, rather than the local clock reading.
  var takesLatest = true

  typealias Leader = ID<Leaders, leaders>
  typealias Time = Bounded<0, 8>

  struct State: Variables {
    var clocks = Leader.Clocks<6>()
    /// What the paper calls s: the timestamp of each leader's transaction, once it has started.
    var timestamp = Leader.Map<Time?>(nil)
    var committed = Leader.Set()
    /// For each transaction, the transactions that had committed when it started.
    @Ghost var earlier = Leader.Map(Leader.Set())
  }

  /// `TT.after(time)`: whether the given time has definitely passed, according to leader i's clock.
  func isAfter(_ time: Time, _ s: State, _ i: Leader) -> Bool { s.clocks[i] - epsilon > time }

  var actions: Actions<State> {
    Action("Start", for: Leader.self) { s, i in
      s.timestamp[i] == nil
    } then: { s, i in
      s.timestamp[i] = Time(s.clocks[i] + (takesLatest ? epsilon : 0))
      s.earlier[i] = s.committed
    }
    Action("Commit", for: Leader.self) { s, i in
      s.timestamp[i] != nil && !s.committed.contains(i) && (!waits || isAfter(s.timestamp[i]!, s, i))
    } then: { s, i in
      s.committed.insert(i)
    }
    Action("Tick", ticking: \.clocks, drift: 2 * epsilon)
    Action("Drift", drifting: \.clocks)
  }

  var properties: Properties<State> {
    Always("external consistency") { s in
      Leader.all.allSatisfy { i in s.earlier[i].allSatisfy { j in s.timestamp[j]! < s.timestamp[i]! } }
    }
    Sometimes("one starts after all others are over") { s in s.earlier.contains { $0.count == leaders - 1 } }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("commit wait", TrueTime<3>()).faults(.none)
      .expects(.holds, distinctStates: 82_731, generatedStates: 219_097, depth: 25)
    Model("no commit wait", TrueTime<3>(waits: false)).faults(.none).expects(.violates("external consistency"))
    // Without `TT.now().latest` the wait is too short by ε.
    Model("the clock as timestamp", TrueTime<3>(takesLatest: false)).faults(.none)
      .expects(.violates("external consistency"))
    Model("a clock is wrong by more than ε", TrueTime<3>()).faults([.drift: 1])
      .expects(.violates("external consistency"))
    Model("commit wait, two leaders", TrueTime<2>()).faults(.none)
  }
}
