import DistCheck

/// Peterson's algorithm: mutual exclusion for two processes that communicate through shared variables.
///
/// This follows Differdange's PlusCal module `Peterson` for the 1981 algorithm, and uses the same labels.
///
/// Assumptions: reads and writes are atomic, and `a3` reads both variables in one step. A process may stay in its
/// noncritical section forever, but all its other steps are fair. The state space is finite without any extra bounds.
struct Peterson: Specification {
  enum Processes {}
  typealias Process = ID<Processes, 2>
  /// `a0` is the noncritical section, and `cs` is the critical section.
  enum Label: Enumeration { case a0, a1, a2, a3, cs, a4 }
  /// Why a process may enter.
  enum Reason: Enumeration { case otherIsOutside, myTurn }

  /// Whether a process raises its flag before yielding the turn, rather than afterwards.
  var flagsFirst = true
  var looksAtFlag = true
  var looksAtTurn = true

  struct State: Variables {
    var pc = Process.Map<Label>(.a0)
    /// Whether each process wants to enter the critical section, or is in it.
    var c = Process.Map<Bool>(false)
    var turn: Process = 0
  }

  func other(_ p: Process) -> Process { p.next }

  func mayEnter(_ s: State, _ p: Process, _ reason: Reason) -> Bool {
    switch reason {
    case .otherIsOutside: looksAtFlag && !s.c[other(p)]
    case .myTurn: looksAtTurn && s.turn == p
    }
  }

  var actions: Actions<State> {
    Action("a0", for: Process.self) { s, p in
      s.pc[p] == .a0
    } then: { s, p in
      s.pc[p] = .a1
    }
    Action("a1", for: Process.self, fairness: .weak.each(0).together("Process")) { s, p in
      s.pc[p] == .a1
    } then: { s, p in
      if flagsFirst { s.c[p] = true } else { s.turn = other(p) }
      s.pc[p] = .a2
    }
    Action("a2", for: Process.self, fairness: .weak.each(0).together("Process")) { s, p in
      s.pc[p] == .a2
    } then: { s, p in
      if flagsFirst { s.turn = other(p) } else { s.c[p] = true }
      s.pc[p] = .a3
    }
    // As in TLC, there is one successor for each reason that allows the process to enter.
    Action("a3", for: Process.self, Reason.self, fairness: .weak.each(0).together("Process")) { s, p, reason in
      s.pc[p] == .a3 && mayEnter(s, p, reason)
    } then: { s, p, _ in
      s.pc[p] = .cs
    }
    Action("cs", for: Process.self, fairness: .weak.each(0).together("Process")) { s, p in
      s.pc[p] == .cs
    } then: { s, p in
      s.pc[p] = .a4
    }
    Action("a4", for: Process.self, fairness: .weak.each(0).together("Process")) { s, p in
      s.pc[p] == .a4
    } then: { s, p in
      s.c[p] = false
      s.pc[p] = .a0
    }
  }

  var properties: Properties<State> {
    Always("mutual exclusion") { s in s.pc.count { $0 == .cs || $0 == .a4 } <= 1 }
    // These lemmas let you prove mutual exclusion: distcheck prove Specs/peterson.swift
    Inductive("flags tell who wants to enter") { s in
      Process.all.allSatisfy { p in s.c[p] == (s.pc[p] != .a0 && s.pc[p] != .a1) }
    }
    Inductive("whoever waits has given way to the one inside") { s in
      Process.all.allSatisfy { p in
        let isInside = s.pc[p] == .cs || s.pc[p] == .a4
        let otherLabel = s.pc[other(p)]
        return !isInside || otherLabel == .a0 || otherLabel == .a1 || otherLabel == .a2 || s.turn == p
      }
    }

    for p in Process.all {
      LeadsTo("\(p.index) enters") { s in
        s.pc[p] == .a1
      } then: { s in
        s.pc[p] == .cs
      }
    }
    Sometimes("both wait") { s in s.pc.allSatisfy { $0 == .a3 } }
  }

  static var models: Models {
    Model("Peterson", Peterson()).expects(.holds, distinctStates: 42, generatedStates: 77, depth: 11)
    Model("processes that may stop", Peterson()).fairness(.none).expects(.violates("0 enters"))
    // With joint fairness, one process may take all the steps.
    Model("somebody moves", Peterson())
      .fairness(.weak.together("Process"), of: "a1", "a2", "a3", "cs", "a4")
      .expects(.violates("1 enters"))
    // Both processes give way first. Then one finds the other's flag still down, and the other finds that it is its
    // turn.
    Model("flags last", Peterson(flagsFirst: false)).expects(.violates("mutual exclusion"))
    // Both processes raise their flags, and wait for each other.
    Model("no turns", Peterson(looksAtTurn: false)).expects(.deadlocks)
    // A process that stays outside never hands over the turn.
    Model("no flags", Peterson(looksAtFlag: false)).expects(.violates("0 enters"))
    Model("without the lemmas", Peterson()).checking("mutual exclusion", "0 enters", "1 enters")
  }
}
