// distcheck: continued in Companions/flp-models.swift
import DistCheck

/// Consensus among processes of which one may crash: a protocol that never decides wrongly, and a run in which it never
/// decides. In that run nobody crashes, and every message arrives.
///
/// Fischer, Lynch and Paterson, "Impossibility of Distributed Consensus with One Faulty Process", 1985: every
/// deterministic protocol that never decides wrongly has a run, with at most one crash, in which it never decides. A
/// search can show that only for one protocol. This one is ``BenOr`` with 0 in place of the coin.
///
/// A round has two phases. In each phase a process sends a message to all, and then waits for messages of n - 1
/// processes, its own included. It cannot wait for all n, because it cannot tell a crashed process from a slow one.
///
/// Assumed: no message is lost, but a message can take any time. As in the paper, in one step a process receives a
/// message, computes, and sends to all.
///
/// Nothing is bounded. Phases are counted from the phase of the slowest process, so a loop of states is a run through
/// infinitely many rounds. Nobody is left far behind: without the slowest process, the others soon decide.
///
/// There are three ways out: the knowledge that nobody crashes, a failure detector (Chandra and Toueg, 1996), and coins.
/// The first two are models in `Companions/flp-models.swift`, and the third is ``BenOr``.
struct FLP<let n: Int>: Specification {
  /// Whether a process waits for the messages of all.
  var waitsForAll = false
  var canCrash = true
  /// Whether a process is told that the last one it waits for has crashed.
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
    /// The messages of each process, one for each phase, from the phase of the slowest on.
    var sent = Process.Map<Queue<7, Message>>(Queue())
    /// The processes whose messages of its current phase a process has received.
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

  /// Process p judges the messages that it has received, and begins the next phase.
  func endPhase(_ s: inout State, _ p: Process) {
    if case .report = s.sent[p].back {
      let majority = Value.all.first { v in 2 * s.count(.report(v), at: p) > n }
      s.sent[p].enqueue(.proposal(majority))
    } else {
      // All proposals of a round are for the same value, because two majorities share a process.
      let proposed = Value.all.first { v in s.count(.proposal(v), at: p) > 0 }
      // Another rule in place of 0 does not help. Try `proposed ?? 1`. A rule must treat all processes alike.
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
      // The detector may be wrong for any time, but not for ever.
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

    // It is always possible that somebody decides. It is only never certain.
    AlwaysPossible("a decision stays possible") { s in s.someDecided }

    // The outcomes. A state from which both can be reached is bivalent.
    Sometimes("decides 0") { s in s.decision.contains(0) }
    Sometimes("decides 1") { s in s.decision.contains(1) }
  }

  func mayStop(_ s: State) -> Bool { s.active.isEmpty }
}

extension FLP.State {
  /// The processes that still take steps.
  var active: FLP.Process.Set { FLP.Process.Set { p in p != crashed && decision[p] == nil } }
  var someDecided: Bool { decision.contains { $0 != nil } }

  /// How often p has received a message in its current phase.
  func count(_ message: FLP.Message, at p: FLP.Process) -> Int {
    heard[p].count { q in sent[q][sent[p].count - 1] == message }
  }

  func waits(_ p: FLP.Process, onlyFor q: FLP.Process) -> Bool {
    active.contains(p) && heard[p] == FLP.Process.Set(q).complement
  }

  /// Drops the messages of phases that every active process has left. Received that late, they would be ignored.
  mutating func dropOldMessages() {
    if active.isEmpty { return }
    let slowest = active.reduce(Int.max) { least, p in min(least, sent[p].count) }
    for p in FLP.Process.all {
      for _ in 1..<slowest where !sent[p].isEmpty { sent[p].dequeue() }
    }
  }

  func reporting(_ v: FLP.Value) -> FLP.Process.Set { FLP.Process.Set { p in sent[p].front == .report(v) } }
}
