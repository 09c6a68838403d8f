// distcheck: continued in Companions/flp-models.swift
import DistCheck

/// Consensus when one process may crash. This protocol never decides wrongly, but it has a run in which it never
/// decides, even though no process crashes and every message arrives.
///
/// Fischer, Lynch and Paterson, "Impossibility of Distributed Consensus with One Faulty Process", 1985, prove that
/// every deterministic protocol that never decides wrongly has a run, with at most one crash, in which it never
/// decides. A model checker can demonstrate this only for a particular protocol. We use ``BenOr`` with the coin toss
/// replaced by the constant 0.
///
/// A round has two phases. In each phase, a process broadcasts a message, and then waits for messages from n - 1
/// processes, including itself. It cannot wait for all n, because it cannot tell a crashed process from a slow one.
///
/// Assumptions: messages are never lost, but can be delayed arbitrarily. As in the paper, a process receives a message,
/// computes and broadcasts in a single step.
///
/// The model needs no bounds. Phases are numbered relative to the slowest process, so a cycle of states represents a
/// run with infinitely many rounds. No process falls far behind, because the others soon decide without it.
///
/// There are three ways around the theorem: assume that no process crashes, use a failure detector (Chandra and Toueg,
/// 1996), or toss coins. The first two are models in `Companions/flp-models.swift`, and the third is ``BenOr``.
struct FLP<let n: Int>: Specification {
  /// Whether a process waits for messages from all n processes.
  var waitsForAll = false
  var canCrash = true
  /// Whether a process that is waiting for only one other process is told when that process has crashed.
  var hasFailureDetector = false
  /// Whether a process decides after its first round, whatever it has heard.
  var isHasty = false

  typealias Process = ID<Participants, n>
  typealias Value = Bounded<0, 1>

  enum Message: Equatable {
    /// The first phase: the value that the sender favours. In the first round that is its input.
    case report(Value)
    /// The second phase: the value that a majority reports, or nil if the sender has not seen a majority.
    case proposal(Value?)
  }

  struct State {
    /// The message that each process has sent in each phase, starting with the phase of the slowest process.
    var sent = Process.Map<Queue<7, Message>>(Queue())
    /// For each process, the processes that it has heard from in its current phase.
    var heard = Process.Map<Process.Set> { p in [p] }
    var decision = Process.Map<Value?>(nil)
    var crashed: Process?

    init(inputs: Process.Map<Value>) {
      for p in Process.all { sent[p].enqueue(.report(inputs[p])) }
    }
  }

  var interchangeable: Interchangeable { Process.self }

  var initial: Initial<State> {
    for inputs in Process.Map<Value>.allValues { State(inputs: inputs) }
  }

  /// Process p evaluates the messages that it has received, and begins the next phase.
  func endPhase(_ s: inout State, _ p: Process) {
    if case .report = s.sent[p].back {
      let majority = Value.all.first { v in 2 * s.count(.report(v), at: p) > n }
      s.sent[p].enqueue(.proposal(majority))
    } else {
      // All proposals of a round are for the same value, because two majorities share a process.
      let proposed = Value.all.first { v in s.count(.proposal(v), at: p) > 0 }
      // Any other deterministic rule fails too. Try `proposed ?? 1`. The rule must treat all processes alike.
      let x = proposed ?? 0
      if s.count(.proposal(x), at: p) > 1 || isHasty { s.decision[p] = x }
      s.sent[p].enqueue(.report(x))
      // The others decide in the next round at the latest. This is the last message that they need.
      if s.decision[p] != nil { s.sent[p].enqueue(.proposal(x)) }
    }
    s.heard[p] = Process.Set(p)
    s.dropOldMessages()
  }

  var actions: Actions<State> {
    // Process p receives the message that q has sent in the current phase of p.
    Action("Receive", for: Process.self, Process.self, fairness: .weak.each) { s, p, q in
      s.active.contains(p) && !s.heard[p].contains(q) && s.sent[q].count >= s.sent[p].count
    } then: { s, p, q in
      s.heard[p].insert(q)
      if s.heard[p].count >= (waitsForAll ? n : n - 1) { endPhase(&s, p) }
    }

    if canCrash {
      Action("Crash", for: Process.self, fault: .crash) { s, _ in
        s.crashed == nil
      } then: { s, p in
        s.crashed = p
        s.dropOldMessages()
      }
    }

    if hasFailureDetector {
      // The failure detector tells p that q has crashed.
      Action("Suspect", for: Process.self, Process.self, fairness: .weak.each) { s, p, q in
        s.waits(p, onlyFor: q) && q == s.crashed
      } then: { s, p, _ in
        endPhase(&s, p)
      }
      Action("SuspectWrongly", for: Process.self, Process.self, fault: .delay) { s, p, q in
        s.waits(p, onlyFor: q) && q != s.crashed
      } then: { s, p, _ in
        endPhase(&s, p)
      }
    }
  }

  var properties: Properties<State> {
    Always("agreement") { s in !(s.decision.contains(0) && s.decision.contains(1)) }
    Lemmas {
      Always("one value is proposed in a round") { s in
        s.sent.allSatisfy { mine in
          s.sent.allSatisfy { yours in
            !(0..<min(mine.count, yours.count)).contains { i in mine[i] == .proposal(0) && yours[i] == .proposal(1) }
          }
        }
      }
    }
    // A value that is nobody's input is never decided.
    Temporal(
      "validity",
      forAll(Value.self) { v in
        now { s in s.reporting(v).isEmpty } ==> always { s in !s.decision.contains(v) }
      })
    if hasFailureDetector {
      // The detector may make mistakes for an arbitrarily long time, but not forever.
      Temporal("termination", eventually(always(!taken("SuspectWrongly"))) ==> eventually { s in s.someDecided })
      Sometimes("a process crashes") { s in s.crashed != nil }
    } else {
      Eventually("termination") { s in s.someDecided }
    }
    LeadsTo("all follow the first") { s in
      s.someDecided
    } then: { s in
      s.active.isEmpty
    }
    Lemmas {
      Step("who has crashed or decided is silent") { before, after in
        before.active.complement.allSatisfy { p in
          !after.active.contains(p) && after.decision[p] == before.decision[p] && after.heard[p] == before.heard[p]
            && after.sent[p].count <= before.sent[p].count
        }
      }
    }

    // A decision always remains possible, although it is not guaranteed.
    AlwaysPossible("a decision stays possible") { s in s.someDecided }

    // Both outcomes are possible. A state from which both can be reached is called bivalent.
    Sometimes("decides 0") { s in s.decision.contains(0) }
    Sometimes("decides 1") { s in s.decision.contains(1) }
  }

  func mayStop(_ s: State) -> Bool { s.active.isEmpty }
}

extension FLP.State {
  /// The processes that still take steps.
  var active: FLP.Process.Set { FLP.Process.Set { p in p != crashed && decision[p] == nil } }
  var someDecided: Bool { decision.contains { $0 != nil } }

  /// The number of processes from which p has received this message in its current phase.
  func count(_ message: FLP.Message, at p: FLP.Process) -> Int {
    heard[p].count { q in sent[q][sent[p].count - 1] == message }
  }

  func waits(_ p: FLP.Process, onlyFor q: FLP.Process) -> Bool {
    active.contains(p) && heard[p] == FLP.Process.Set(q).complement
  }

  /// Drops the messages of phases that every active process has left. They would be ignored if they arrived now.
  mutating func dropOldMessages() {
    if active.isEmpty { return }
    let slowest = active.reduce(Int.max) { least, p in min(least, sent[p].count) }
    for p in FLP.Process.all {
      for _ in 1..<slowest where !sent[p].isEmpty { sent[p].dequeue() }
    }
  }

  func reporting(_ v: FLP.Value) -> FLP.Process.Set { FLP.Process.Set { p in sent[p].front == .report(v) } }
}
