import DistCheck

/// The hierarchy of consistency models, and the smallest histories that distinguish them.
///
/// The hierarchy of single-object models comes from Viotti and Vukolić, "Consistency in Non-Transactional Distributed
/// Storage Systems", 2016. Documentation/Consistency.md defines each model.
///
/// This specification does not model a store. Clients write to two registers and their reads return arbitrary values,
/// so every small history is a reachable state. Model A implies model B if every history allowed by A is also allowed
/// by B. When an implication does not hold, the search finds a minimal counterexample.
///
/// Some of these histories follow. `w(x1)` writes 1 to x, `r(x1)` reads it, 0 is the initial value, and `|` separates
/// clients.
///
///     sequential, but not linearizable       w(x1) | r(x0), where the read begins after the write
///     regular, but not linearizable          w(x1) | r(x1) r(x0), both during the write
///     safe, but not regular                  w(x1) | r(x2), during the write
///     causal memory, but not sequential      w(x1) r(y0) | w(y2) r(x0)
///     PRAM, but not causal memory            w(x1) | r(x1) w(y2) | r(y2) r(x0)
///     causal, but not causal convergence     w(x1) | w(x2) r(x1) r(x2)
///     PRAM, but not processor consistent     w(x1) r(x2) | w(x2) r(x1)
///     cache, but not processor consistent    w(x1) w(y2) | r(y2) r(x0)
///
/// Assumptions: each client performs one operation at a time, and every write has a unique value. Reads are
/// instantaneous, since giving writes a duration is enough to make operations overlap. The number of operations is
/// bounded.
struct ConsistencyModels<let clients: Int, let operations: Int>: Specification {
  /// Whether writes take time. This matters only for linearizable, regular and safe registers.
  var writesTakeTime = false
  /// Whether a read can return a value that is written later.
  var readsAhead = false
  /// Whether to check the converse of each implication.
  var isReversed = false

  typealias Client = ID<Clients, clients>
  enum Register: Enumeration { case x, y }
  /// Writes are numbered from 1, and the registers initially hold 0.
  typealias Value = Bounded<0, 3>

  struct State: BitwiseCopyable {
    var history: Client.Sessions<operations, Register, Value>
    var writing = Client.Set()
    var begun: Bounded<0, operations> = 0
    var written: Value = 0
    /// Whether all writes have ended, and have had time to reach every replica.
    var isQuiet = false
  }

  var initial: Initial<State> { State(history: .init(0, keepsTime: writesTakeTime)) }

  var actions: Actions<State> {
    Action("Write", for: Client.self, Register.self) { s, c, _ in
      !s.writing.contains(c) && s.begun < operations && s.written < .max && !s.isQuiet
    } then: { s, c, register in
      s.begun += 1
      s.written += 1
      s.history.invoke(.write(s.written), on: register, by: c)
      if writesTakeTime { s.writing.insert(c) } else { s.history.respond(.ok, to: c) }
    }
    if writesTakeTime {
      Action("Written", for: Client.self) { s, c in
        s.writing.contains(c)
      } then: { s, c in
        s.writing.remove(c)
        s.history.respond(.ok, to: c)
      }
    }
    Action("Read", for: Client.self, Register.self, Value.self) { s, c, _, value in
      !s.writing.contains(c) && s.begun < operations && (value <= s.written || readsAhead)
    } then: { s, c, register, value in
      s.begun += 1
      s.history.invoke(.read, on: register, by: c)
      s.history.respond(.value(value), to: c, isFinal: s.isQuiet)
    }
    Action("Wait") { s in
      !s.isQuiet && s.writing.isEmpty
    } then: { s in
      s.isQuiet = true
    }
  }

  /// Pairs each model with the strongest models that it implies.
  static var implications: [(strong: ConsistencyModel, weak: ConsistencyModel)] {
    [
      (.linearizable, .sequential), (.linearizable, .regular),
      (.sequential, .causalMemory), (.sequential, .causalConvergence), (.sequential, .processor),
      (.causalMemory, .causal), (.causalMemory, .pram),
      (.causalConvergence, .causal), (.causalConvergence, .cache),
      (.processor, .pram), (.processor, .cache),
      (.causal, .readYourWrites), (.causal, .monotonicReads), (.causal, .writesFollowReads),
      (.pram, .readYourWrites), (.pram, .monotonicReads),
      (.cache, .readYourWrites), (.cache, .monotonicReads),
      (.regular, .safe), (.regular, .eventual), (.regular, .readYourWrites),
      (.eventual, .writesFollowReads),
      (.readYourWrites, .monotonicWrites), (.monotonicReads, .monotonicWrites), (.writesFollowReads, .monotonicWrites),
    ]
  }

  var properties: Properties<State> {
    for (strong, weak) in Self.implications where writesTakeTime == (strong == .linearizable || strong == .regular) {
      let (first, second) = isReversed ? (weak, strong) : (strong, weak)
      Always("\(first.rawValue) implies \(second.rawValue)") { s in
        !s.history.satisfies(first) || s.history.satisfies(second)
      }
    }
    // Check that interesting histories are reached, because otherwise the implications could hold vacuously.
    Sometimes("a final read misses a write") { s in s.history.satisfies(.sequential) && !s.history.satisfies(.eventual)
    }
    if readsAhead {
      Sometimes("a read is ahead of all writes") { s in s.written == 0 && !s.history.satisfies(.sequential) }
    }
    if writesTakeTime {
      Sometimes("reads go back during a write") { s in
        s.history.satisfies(.regular) && !s.history.satisfies(.linearizable)
      }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("implications", ConsistencyModels<2, 3>(readsAhead: true))
    Model("implications that depend on time", ConsistencyModels<2, 3>(writesTakeTime: true, readsAhead: true))

    for (strong, weak) in implications where strong == .linearizable || strong == .regular {
      Model(
        "\(weak.rawValue) does not imply \(strong.rawValue)",
        ConsistencyModels<2, 3>(writesTakeTime: true, readsAhead: weak == .safe, isReversed: true)
      ).refutes("\(weak.rawValue) implies \(strong.rawValue)")
    }
    for (strong, weak) in implications where strong != .linearizable && strong != .regular && weak != .pram {
      Model(
        "\(weak.rawValue) does not imply \(strong.rawValue)",
        ConsistencyModels<2, 4>(readsAhead: weak == .monotonicWrites, isReversed: true)
      ).refutes("\(weak.rawValue) implies \(strong.rawValue)")
    }
    // The counterexample needs a third client, which sees a write but misses the write that caused it.
    Model("pram does not imply causal-memory", ConsistencyModels<3, 5>(isReversed: true))
      .refutes("pram implies causal-memory")
    Model("pram does not imply processor", ConsistencyModels<2, 4>(isReversed: true)).refutes("pram implies processor")
  }
}
