import DistCheck

struct Protocol4: Specification {
  typealias B0to15 = Bounded<0, 15>
  enum K0 {}
  typealias I0 = ID<K0, 2>
  struct State: BitwiseCopyable {
    var f0: I0.Map<B0to15>
    var f1: Network<9, S1>
    var f2: Optional<I0>
  }
  struct S1: Equatable, NetworkMessage {
    var f0: Bool
    var f1: I0
    var link: Int { f0.ordinal }
  }
  var initial: Initial<State> {
    State(f0: I0.Map<B0to15>(B0to15(0)), f1: Network<9, S1>(Transport.unordered), f2: Optional<I0>.none)
    State(f0: I0.Map<B0to15>(B0to15(0)), f1: Network<9, S1>(Transport.fifo.losing.duplicating), f2: Optional<I0>.none)
  }
  var actions: Actions<State> {
    Action("advance", for: I0.self, fairness: .strong.each) { s, v3 in
      ((s.f0[v3] < B0to15(5)) && ((s.f0[v3] == s.f0.min) || !(s.f0.min < B0to15(4))))
    } then: { s, v3 in
      if (s.f0[v3] == B0to15(4)) {
        s.f1.send(S1(f0: !(s.f2 == Optional<I0>.some(v3)), f1: v3))
      }
      s.f0[v3] += 1
    }
    Action("retry", for: I0.self, fairness: .strong) { s, v3 in
      ((s.f0[v3] == B0to15(5)) && (s.f2 == Optional<I0>.some(v3)))
    } then: { s, v3 in
      s.f0[v3] = B0to15(4)
    }
    Action("finish", for: I0.self, fairness: .weak) { s, v3 in
      (s.f0[v3] == B0to15(5))
    } then: { s, v3 in
      s.f0[v3] = B0to15(6)
    }
    .fair(for: I0.self) { s, v3 in s.f1.contains(where: { v4 in (v4.f1 == v3) }) }
    Action("idle loss", fault: .loss) { _ in false } then: { _ in }
    Action("idle duplication", fault: .duplication) { _ in false } then: { _ in }
  }
  var properties: Properties<State> {
    Always("safety") { s in ((s.f0.min < B0to15(4)) || I0.Set.all.allSatisfy({ v5 in !s.f1.allSatisfy({ v6 in (v6.f0 || (v6.f1 == v5)) }) })) }
    Sometimes("goal") { s in (s.f0.max == B0to15(4)) }
    let temporal_next_0: Formula<State> = now { s in (s.f0.min == B0to15(6)) }
    let temporal_next_1: Formula<State> = now { s in !(s.f0.max < B0to15(4)) }
    Temporal("temporal_next", always((temporal_next_0 ==> next(temporal_next_1))))
    let temporal_release_0: Formula<State> = now { s in (s.f0.max < B0to15(5)) }
    let temporal_release_1: Formula<State> = now { s in ((s.f0.min < B0to15(4)) || !(s.f0.max < B0to15(6))) }
    Temporal("temporal_release", release(temporal_release_0 , temporal_release_1))
    LeadsTo("temporal_leadsTo") { s in !(s.f0.max == B0to15(5)) } then: { s in (s.f0.min < B0to15(4)) }
  }
  func constraint(_ s: State) -> Bool { !(s.f1.count >= 4) }
  var interchangeable: Interchangeable {
    I0.self
  }
  static var models: Models {
    Model("Protocol4", Protocol4()).checking("temporal_next", "temporal_release", "temporal_leadsTo").mayStopAnywhere().livenessWithinConstraint()
    Model("Protocol4 other fairness", Protocol4()).checking("temporal_next", "temporal_release", "temporal_leadsTo").mayStopAnywhere().fairness(.strong.each).livenessWithinConstraint()
    Model("Protocol4 symmetric", Protocol4()).checking("goal").symmetric().mayStopAnywhere().livenessWithinConstraint()
    Model("Protocol4 safety", Protocol4()).checking("safety", "goal").mayStopAnywhere().livenessWithinConstraint()
  }
}

struct Protocol5: Specification {
  typealias B0to15 = Bounded<0, 15>
  enum K0 {}
  typealias I0 = ID<K0, 2>
  struct State: Equatable, BitwiseCopyable {
    var f0: I0.Map<B0to15>
    var f1: I0.Set
    var f2: I0.Map<Bool>
  }
  var initial: Initial<State> {
    State(f0: I0.Map<B0to15>(B0to15(0)), f1: I0.Set(), f2: I0.Map<Bool>(false))
  }
  var actions: Actions<State> {
    Action("advance", for: I0.self, fairness: .weak.each) { s, v3 in
      ((s.f0[v3] < B0to15(6)) && ((s.f0[v3] == s.f0.min) || !(s.f0.min < B0to15(3))))
    } then: { s, v3 in
      if (s.f0[v3] == B0to15(3)) {
        if !s.f2[v3] {
          s.f2[v3] = true
        } else {
          s.f2[v3] = false
        }
      }
      s.f0[v3] += 1
    }
    Action("retry", for: I0.self, fairness: .strong) { s, v3 in
      (s.f0[v3] == B0to15(6))
    } then: { s, v3 in
      s.f0[v3] = B0to15(3)
      if !s.f2[v3] {
        s.f2[v3] = true
      } else {
        s.f2[v3] = false
      }
    }
    Action("finish", for: I0.self, fairness: .strong) { s, v3 in
      ((s.f0[v3] == B0to15(3)) && s.f1.contains(v3))
    } then: { s, v3 in
      s.f0[v3] = B0to15(7)
    }
  }
  var properties: Properties<State> {
    Always("safety") { s in ((s.f0.min < B0to15(6)) || I0.Set.all.contains(where: { v4 in !s.f1.contains(v4) })) }
    Sometimes("goal") { s in (s.f0.max == B0to15(5)) }
    EventuallyAlways("temporal_eventuallyAlways") { s in I0.Set.all.contains(where: { v5 in !s.f2[v5] }) }
    let temporal_next_0: Formula<State> = now { s in I0.Set.all.contains(where: { v6 in !s.f1.contains(v6) }) }
    let temporal_next_1: Formula<State> = now { s in (s.f0.max == B0to15(6)) }
    Temporal("temporal_next", eventually((temporal_next_0 && next(!(temporal_next_1)))))
    let temporal_release_0: Formula<State> = now { s in !(s.f0.max < B0to15(6)) }
    let temporal_release_1: Formula<State> = now { s in ((s.f0.min < B0to15(4)) || !(s.f0.max < B0to15(6))) }
    Temporal("temporal_release", eventually(release(temporal_release_0 , temporal_release_1)))
  }
  var interchangeable: Interchangeable {
    I0.self
  }
  static var models: Models {
    Model("Protocol5", Protocol5()).checking("temporal_eventuallyAlways", "temporal_next", "temporal_release").mayStopAnywhere()
    Model("Protocol5 other fairness", Protocol5()).checking("temporal_eventuallyAlways", "temporal_next", "temporal_release").mayStopAnywhere().fairness(.weak)
    Model("Protocol5 symmetric", Protocol5()).checking("goal").symmetric().mayStopAnywhere()
    Model("Protocol5 safety", Protocol5()).checking("safety", "goal")
  }
}
