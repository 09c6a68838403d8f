import DistCheck

/// Timestamps that respect causality, like logical clocks, while staying close to physical time.
///
/// Kulkarni, Demirbas, Madappa, Avva and Leone, "Logical Physical Clocks", 2014. Names are as in the paper and in
/// Demirbas's module `hlc`.
///
/// A timestamp has two parts. The first, l, is the latest physical time that the process has seen, either on its own
/// clock or in a message. The second, c, counts the events that occur while l is unchanged. As a result, l never leads
/// the local clock by more than the clock skew. A naive algorithm omits c and increments l at every event, so a rapid
/// exchange of messages can push l ahead of every physical clock.
///
/// Assumptions: physical clocks differ by at most ε, and a process's clock advances between any two of its events. In
/// this model, it advances by 1 with each event. Each process has a single-slot mailbox, in which a new message
/// overwrites the previous one. Only time is bounded.
struct HybridLogicalClocks<let N: Int, let STOP: Int>: Specification {
  /// ε: the maximum difference between physical clocks that the processes assume.
  var epsilon = 2
  /// The actual maximum difference between physical clocks.
  var skew = 2
  /// Whether l grows with each event, so that there is no need for c.
  var isNaive = false
  var clocksGoOn = true
  /// Whether c is reset as soon as physical time reaches l, instead of when it passes l.
  var resetsEarly = false

  enum Processes {}
  typealias Process = ID<Processes, N>
  typealias Number = Bounded<0, 20>

  struct Timestamp: Equatable {
    var l: Number = 0
    var c: Number = 0

    static func < (a: Timestamp, b: Timestamp) -> Bool { a.l < b.l || a.l == b.l && a.c < b.c }
  }

  struct State: Variables {
    /// The physical clock of each process.
    var pt = Process.Map<Number>(0)
    /// The timestamp of each process's latest event.
    var clock = Process.Map(Timestamp())
    /// The message that is waiting for each process. It consists of the timestamp of the send event.
    var msg = Process.Map<Timestamp?>(nil)
  }

  func canAct(_ s: State, _ j: Process) -> Bool { !clocksGoOn || s.pt[j] < STOP && s.pt[j] < s.pt.min + skew }

  /// An event of process j, which may receive message m.
  func act(_ s: inout State, _ j: Process, receiving m: Timestamp = Timestamp()) {
    if clocksGoOn { s.pt[j] += 1 }
    let old = s.clock[j]
    if isNaive {
      s.clock[j].l = max(s.pt[j], old.l + 1, m.l + 1)
      return
    }
    let l = max(s.pt[j], old.l, m.l)
    if resetsEarly && l == old.l && l == s.pt[j] {
      s.clock[j].c = 0
    } else if l == old.l && l == m.l {
      s.clock[j].c = max(old.c, m.c) + 1
    } else if l == old.l {
      s.clock[j].c = old.c + 1
    } else if l == m.l {
      s.clock[j].c = m.c + 1
    } else {
      s.clock[j].c = 0
    }
    s.clock[j].l = l
  }

  var actions: Actions<State> {
    Action("Local", for: Process.self) { s, j in
      canAct(s, j)
    } then: { s, j in
      act(&s, j)
    }
    Action("Send", for: Process.self, Process.self) { s, j, k in
      canAct(s, j) && j != k
    } then: { s, j, k in
      act(&s, j)
      s.msg[k] = s.clock[j]
    }
    Action("Recv", for: Process.self) { s, j in
      canAct(s, j) && s.msg[j] != nil
    } then: { s, j in
      act(&s, j, receiving: s.msg[j]!)
      s.msg[j] = nil
    }
  }

  var properties: Properties<State> {
    Step("an event is later than all that led to it") { before, after in
      Process.all.allSatisfy { j in
        let isReceived = before.msg[j] != nil && after.msg[j] == nil
        let hasNoEvent = before.pt[j] == after.pt[j] && before.clock[j] == after.clock[j]
        return (hasNoEvent || before.clock[j] < after.clock[j])
          && (!isReceived || before.msg[j]! < after.clock[j])
      }
    }
    // It follows that c is the length of a chain of events with the same l, which is why it is bounded.
    Step("c is 0, or one more than that of an event with the same l that led to it") { before, after in
      Process.all.allSatisfy { j in
        let new = after.clock[j]
        if new == before.clock[j] || new.c == 0 { return true }
        let previous = Timestamp(l: new.l, c: Number(new.c - 1))
        return before.clock[j] == previous || before.msg[j] == previous && after.msg[j] == nil
      }
    }
    Always("physical clocks are as assumed") { s in s.pt.max <= min(s.pt.min + skew, STOP) }
    Always("l is close to physical time") { s in
      Process.all.allSatisfy { j in s.pt[j] <= s.clock[j].l && s.clock[j].l <= s.pt[j] + epsilon }
    }
    Always("c is bounded") { s in s.clock.allSatisfy { $0.c <= N * (epsilon + 1) } }
    if !isNaive { Sometimes("c counts") { s in s.clock.contains { $0.c == 3 } } }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("hybrid clocks", HybridLogicalClocks<3, 5>())
      .expects(.holds, distinctStates: 71_088, generatedStates: 478_564, depth: 16)
    Model("naive clocks", HybridLogicalClocks<3, 5>(isNaive: true)).expects(.violates("l is close to physical time"))
    // One fast clock pulls the other processes' timestamps ahead.
    Model("physical clocks differ by more than ε", HybridLogicalClocks<3, 5>(skew: 4))
      .expects(.violates("l is close to physical time"))
    Model("physical clocks stand still", HybridLogicalClocks<3, 5>(clocksGoOn: false))
      .expects(.violates("c is bounded"))
    // `Recv` in the published module has this mistake.
    Model("c begins again too early", HybridLogicalClocks<3, 5>(resetsEarly: true))
      .expects(.violates("an event is later than all that led to it"))
    // It takes this much skew for a message to have the same l as its receiver, but a greater c.
    Model("physical clocks differ by 3", HybridLogicalClocks<3, 3>(epsilon: 3, skew: 3))
  }
}
