import DistCheck

/// Lamport's bakery: a process that wants to enter the critical section takes a number, and the lowest number is served
/// first.
///
/// Lamport, "A New Solution of Dijkstra's Concurrent Programming Problem", 1974. Labels and variables follow his
/// PlusCal module `Bakery`, in which `flag` corresponds to the paper's "choosing".
///
/// There is no central ticket dispenser. Instead, a process reads the other processes' numbers one at a time and picks
/// a higher one. Two processes that choose concurrently may pick the same number, in which case their IDs break the
/// tie. A process raises its flag while it is choosing, so that the others wait to see its number.
///
/// Each variable has a single writer, and need not even be atomic: a read that overlaps a write may return any value.
///
/// Assumptions: a process may stay in its noncritical section forever, but all its other steps are fair. The only bound
/// is on ticket numbers, which can grow indefinitely if the bakery never empties. These commands prove mutual exclusion
/// for executions of any length, with larger ticket numbers and with reads that overlap writes:
///
///     distcheck prove Specs/bakery.swift -D highestNumber=100
///     distcheck prove Specs/bakery.swift --model "reads that overlap writes" -D processes=3
struct Bakery<let processes: Int, let highestNumber: Int>: Specification {
  var looksAtFlag = true
  /// Whether the process ID breaks a tie between equal numbers.
  var breaksTies = true
  /// Whether a read that overlaps a write must return either the old or the new value.
  var isAtomic = true

  enum Processes {}
  typealias Process = ID<Processes, processes>
  /// A ticket number, or 0 if the process has not taken one.
  typealias Number = Bounded<0, highestNumber>
  /// `ncs` is the noncritical section, `cs` the critical section. Between them, a process chooses (e) and waits (w).
  enum Label: Enumeration { case ncs, e1, e2, e3, e4, w1, w2, cs, exit }

  struct State: Variables {
    var num = Process.Map<Number>(0)
    var flag = Process.Map<Bool>(false)

    var pc = Process.Map<Label>(.ncs)
    var unchecked = Process.Map<Process.Set>([])
    /// The highest number that each process has seen.
    var max = Process.Map<Number>(0)
    /// The process that each process is waiting for.
    var nxt = Process.Map<Process?>(nil)

    func others(_ p: Process) -> Process.Set { Process.Set(p).complement }
  }

  func isServed(_ s: State, _ p: Process, before q: Process) -> Bool {
    s.num[q] == 0 || s.num[p] < s.num[q] || s.num[p] == s.num[q] && p.index < q.index && breaksTies
  }

  func hasNumber(_ label: Label) -> Bool { label == .e4 || label == .w1 || label == .w2 || label == .cs }

  /// Whether process q, whatever it does next, cannot enter before p.
  func comesLater(_ s: State, _ q: Process, than p: Process) -> Bool {
    switch s.pc[q] {
    case .ncs, .e1, .exit: true
    case .e2: s.unchecked[q].contains(p) || s.max[q] >= s.num[p]
    case .e3: s.max[q] >= s.num[p]
    case .e4: isServed(s, p, before: q)
    case .w1, .w2: isServed(s, p, before: q) && s.unchecked[q].contains(p)
    case .cs: false
    }
  }

  var actions: Actions<State> {
    Action("ncs", for: Process.self) { s, p in
      s.pc[p] == .ncs
    } then: { s, p in
      s.pc[p] = .e1
    }
    Action("e1", for: Process.self, fairness: .weak.each(0).together("Process")) { s, p in
      s.pc[p] == .e1
    } then: { s, p in
      s.flag[p] = true
      s.unchecked[p] = s.others(p)
      s.pc[p] = .e2
    }
    Action("e2", for: Process.self, Process.self, fairness: .weak.each(0).together("Process")) { s, p, q in
      s.pc[p] == .e2 && s.unchecked[p].contains(q)
    } then: { s, p, q in
      s.unchecked[p].remove(q)
      s.max[p] = max(s.max[p], s.num[q])
      if s.unchecked[p].isEmpty { s.pc[p] = .e3 }
    }
    Action("e3", for: Process.self, fairness: .weak.each(0).together("Process")) { s, p in
      s.pc[p] == .e3
    } then: { s, p in
      s.num[p] = s.max[p] + 1
      s.max[p] = 0
      s.pc[p] = .e4
    }
    Action("e4", for: Process.self, fairness: .weak.each(0).together("Process")) { s, p in
      s.pc[p] == .e4
    } then: { s, p in
      s.flag[p] = false
      s.unchecked[p] = s.others(p)
      s.pc[p] = .w1
    }
    Action("w1", for: Process.self, Process.self, fairness: .weak.each(0).together("Process")) { s, p, q in
      s.pc[p] == .w1 && s.unchecked[p].contains(q) && !(looksAtFlag && s.flag[q])
    } then: { s, p, q in
      s.nxt[p] = q
      s.pc[p] = .w2
    }
    Action("w2", for: Process.self, Process.self, fairness: .weak.each(0).together("Process")) { s, p, q in
      s.pc[p] == .w2 && s.nxt[p] == q && isServed(s, p, before: q)
    } then: { s, p, q in
      s.nxt[p] = nil
      s.unchecked[p].remove(q)
      s.pc[p] = s.unchecked[p].isEmpty ? .cs : .w1
    }
    Action("cs", for: Process.self, fairness: .weak.each(0).together("Process")) { s, p in
      s.pc[p] == .cs
    } then: { s, p in
      s.pc[p] = .exit
    }
    Action("exit", for: Process.self, fairness: .weak.each(0).together("Process")) { s, p in
      s.pc[p] == .exit
    } then: { s, p in
      s.num[p] = 0
      s.pc[p] = .ncs
    }
    // While a process writes, its variable can have any value.
    if !isAtomic {
      Action("WriteFlag", for: Process.self) { s, p in
        s.pc[p] == .e1 || s.pc[p] == .e4
      } then: { s, p in
        s.flag[p].toggle()
      }
      Action("WriteNumber", for: Process.self, Number.self) { s, p, number in
        (s.pc[p] == .e3 || s.pc[p] == .exit) && number < .max
      } then: { s, p, number in
        s.num[p] = number
      }
    }
  }

  /// The search stops exploring once a process has the highest number.
  func constraint(_ s: State) -> Bool { !s.num.contains(.max) }

  var properties: Properties<State> {
    Always("mutual exclusion") { s in s.pc.count { $0 == .cs } <= 1 }
    // The lemmas needed to prove the property above.
    Inductive("whoever waits or is inside has a number") { s in
      Process.all.allSatisfy { p in !hasNumber(s.pc[p]) || s.num[p] > 0 }
    }
    Inductive("whoever reads numbers has its flag up") { s in
      Process.all.allSatisfy { p in s.pc[p] != .e2 && s.pc[p] != .e3 || s.flag[p] }
    }
    Inductive("nobody has seen the highest number") { s in !s.max.contains(.max) }
    Inductive("whoever is inside has looked at everybody") { s in
      Process.all.allSatisfy { p in s.pc[p] != .cs || s.unchecked[p].isEmpty }
    }
    Inductive("whoever has been looked at comes later") { s in
      Process.all.allSatisfy { p in
        s.pc[p] != .w1 && s.pc[p] != .w2 && s.pc[p] != .cs
          || Process.all.allSatisfy { q in p == q || s.unchecked[p].contains(q) || comesLater(s, q, than: p) }
      }
    }
    Inductive("whoever is waited for takes a higher number if it chooses again") { s in
      Process.all.allSatisfy { p in
        s.pc[p] != .w2
          || Process.all.allSatisfy { q in
            p == q || s.nxt[p] != q || s.pc[q] != .e2 && s.pc[q] != .e3 || comesLater(s, q, than: p)
          }
      }
    }

    LeadsTo("whoever takes a number enters", for: Process.self) { s, p in
      s.pc[p] == .e1
    } then: { s, p in
      s.pc[p] == .cs
    }
    Sometimes("two have the same number") { s in
      Process.all.contains { p in s.num[p] > 0 && s.others(p).contains { q in s.num[q] == s.num[p] } }
    }
  }

  static var models: Models {
    Model("three processes", Bakery<3, 5>()).livenessWithinConstraint()
    Model("reads that overlap writes", Bakery<2, 5>(isAtomic: false)).livenessWithinConstraint()
    Model("three processes, reads that overlap writes", Bakery<3, 5>(isAtomic: false)).livenessWithinConstraint()
      .nightly()
    // Both processes choose 1, because process 1 checks process 0 before process 0 has taken its number.
    Model("nobody waits for those who choose", Bakery<2, 5>(looksAtFlag: false)).expects(.violates("mutual exclusion"))
    Model("nothing decides between equal numbers", Bakery<2, 5>(breaksTies: false)).expects(.deadlocks)
    Model("three processes, without the lemmas", Bakery<3, 3>()).livenessWithinConstraint()
      .checking("mutual exclusion", "whoever takes a number enters")
  }
}
