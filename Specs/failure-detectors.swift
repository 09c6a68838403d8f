import DistCheck

/// Failure detectors: each process keeps a list of the processes that it suspects have crashed. The guarantees that a
/// detector can provide depend on what is known about message delays.
///
/// Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems", 1996. The detector is their
/// example for partial synchrony. Processes send heartbeats, and suspect any process that has been silent for too long.
/// After a false suspicion, they increase the timeout. The actions are named as in the TLA+ module
/// `EnvironmentController` by Tran, Konnov and Widder.
///
/// Detectors are classified by two properties. Completeness requires every crashed process to be suspected eventually,
/// either by all correct processes (strong) or by at least one (weak). Accuracy requires that no process is suspected
/// before it crashes (strong), or that some correct process is never suspected (weak). Eventual accuracy allows
/// mistakes for an initial period. The combinations give eight classes:
///
/// | accuracy        | strong completeness | weak completeness | heartbeats achieve it if    |
/// |-----------------|---------------------|-------------------|-----------------------------|
/// | strong          | P                   | Q                 | delays have a known bound   |
/// | weak            | S                   | W                 | delays have a known bound   |
/// | eventual strong | ◇P                  | ◇Q                | delays have a bound         |
/// | eventual weak   | ◇S                  | ◇W                | delays have a bound         |
///
/// ``ChandraTouegConsensus`` shows how to solve consensus with ◇S.
///
/// Assumptions: a crashed process takes no more steps, at least one process never crashes, and every heartbeat arrives.
/// A process counts as crashed once its last heartbeat has arrived, because the crash is unobservable until then. Any
/// bound on delays holds from the start, whereas the paper also allows it to take effect later. A heartbeat carries its
/// sender's suspicions as of the moment of delivery.
struct FailureDetector<let processes: Int>: Specification {
  /// Whether a heartbeat from every correct process arrives between any two ticks. Otherwise delays are unbounded.
  var hasBound = true
  /// The initial heartbeat timeout, in ticks. If delays are bounded, 2 ticks are enough.
  var timeout = 1
  /// Whether a process increases its timeout for a peer after suspecting it falsely.
  var adapts = true
  /// Whether a process watches all others. Otherwise it watches only its neighbour on a ring.
  var watchesAll = true
  /// Whether a heartbeat says whom its sender suspects. That turns weak completeness into strong completeness.
  var sharesSuspicions = false

  typealias Process = ID<Participants, processes>
  /// No process needs to count beyond 2. Without a bound, a heartbeat can take longer than any timeout, so the longest
  /// timeout here also represents all longer ones.
  typealias Ticks = Bounded<0, 2>

  struct State: BitwiseCopyable {
    /// The output of each process's failure detector.
    var suspected = Process.Map<Process.Set>([])
    /// Each process's timeout for each of its peers.
    var delta: Process.Map<Process.Map<Ticks>>
    var fromLastHeard = Process.Map(Process.Map<Ticks>(0))
    var correct = Process.Set.all

    func isTrusted(_ p: Process) -> Bool {
      correct.contains(p) && correct.allSatisfy { q in !suspected[q].contains(p) }
    }
  }

  var initial: Initial<State> { State(delta: Process.Map(Process.Map(Ticks(timeout)))) }

  func watched(by p: Process) -> Process.Set { watchesAll ? Process.Set(p).complement : [p.next] }

  var actions: Actions<State> {
    /// Process p receives a heartbeat from q.
    Action("Receive", for: Process.self, Process.self, fairness: .weak.each) { s, p, q in
      p != q && s.correct.isSuperset(of: [p, q]) && (watched(by: p).contains(q) || sharesSuspicions)
    } then: { s, p, q in
      s.fromLastHeard[p][q] = 0
      if adapts && s.suspected[p].contains(q) && s.delta[p][q] < .max { s.delta[p][q] += 1 }
      s.suspected[p].remove(q)
      if sharesSuspicions {
        // Process q passes on only its first-hand suspicions. Otherwise a rumour could circulate forever.
        s.suspected[p].formUnion(s.suspected[q].intersection(watched(by: q)).subtracting([p]))
      }
    }
    /// Process p has not heard from q for too long.
    Action("Predict", for: Process.self, Process.self, fairness: .weak.each) { s, p, q in
      s.correct.contains(p) && watched(by: p).contains(q) && s.fromLastHeard[p][q] >= s.delta[p][q]
        && !s.suspected[p].contains(q)
    } then: { s, p, q in
      s.suspected[p].insert(q)
    }
    // Time advances. If delays are bounded, it cannot advance while a heartbeat is due.
    Action("EnvTick", fairness: .weak) { s in
      !hasBound
        || s.correct.allSatisfy { p in
          s.correct.intersection(watched(by: p)).allSatisfy { q in s.fromLastHeard[p][q] == 0 }
        }
    } then: { s in
      for p in s.correct {
        for q in watched(by: p) where s.fromLastHeard[p][q] < .max { s.fromLastHeard[p][q] += 1 }
      }
    }
    Action("Crash", for: Process.self, fault: .crash) { s, p in
      s.correct.contains(p) && s.correct.count > 1
    } then: { s, p in
      s.correct.remove(p)
      // A crashed process's detector is never queried again, so reset it.
      s.suspected[p] = []
      s.delta[p] = Process.Map(0)
      s.fromLastHeard[p] = Process.Map(0)
    }
  }

  var properties: Properties<State> {
    // Eventually every process that has crashed is suspected forever, by all others or by one of them.
    EventuallyAlways("strong completeness") { s in
      s.correct.allSatisfy { p in s.suspected[p].isSuperset(of: s.correct.complement) }
    }
    Temporal(
      "weak completeness",
      forAll(Process.self) { q in
        forSome(Process.self) { p in eventually(always { s in s.correct.contains(q) || s.suspected[p].contains(q) }) }
      })

    // Nobody is suspected before it crashes; or some process neither crashes nor is suspected.
    Always("strong accuracy") { s in s.correct.allSatisfy { p in s.isTrusted(p) } }
    Temporal("weak accuracy", forSome(Process.self) { p in always { s in s.isTrusted(p) } })
    EventuallyAlways("eventual strong accuracy") { s in s.correct.allSatisfy { p in s.isTrusted(p) } }
    Temporal("eventual weak accuracy", forSome(Process.self) { p in eventually(always { s in s.isTrusted(p) }) })
    if timeout < Ticks.max {
      Step("only a mistake raises a timeout") { s, t in
        t.correct.allSatisfy { p in s.suspected[p].complement.allSatisfy { q in t.delta[p][q] <= s.delta[p][q] } }
      }
    }
  }

  /// A tick changes nothing once every timer has reached its limit.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    // Class P: the timeout is right from the beginning.
    Model("known bound", FailureDetector<3>(timeout: 2))
      .expects(.holds, distinctStates: 256, generatedStates: 1_334, depth: 10)

    // Class ◇P: the processes find the right timeout by learning from false suspicions.
    Model("unknown bound", FailureDetector<3>())
      .checking("strong completeness", "weak completeness", "eventual strong accuracy", "eventual weak accuracy")
      .expects(.holds, distinctStates: 20_743, generatedStates: 185_525, depth: 21)
    // Each process is suspected once, before the timeouts have grown.
    Model("unknown bound, but no mistake allowed", FailureDetector<3>(watchesAll: false)).faults(.none)
      .fairness(.none).refutes("weak accuracy")
    Model("unknown bound, and a fixed timeout", FailureDetector<3>(adapts: false, watchesAll: false)).faults(.none)
      .refutes("eventual weak accuracy")

    // This detector is in none of the eight classes: it finds crashes, but false suspicions never end.
    Model("no bound", FailureDetector<3>(hasBound: false, timeout: 2, watchesAll: false)).faults(.none)
      .refutes("eventual weak accuracy")
    Model("no bound, completeness only", FailureDetector<3>(hasBound: false, timeout: 2))
      .checking("strong completeness", "weak completeness")
      .expects(.holds, distinctStates: 4_912, generatedStates: 51_785, depth: 9)

    // Class ◇Q, which becomes ◇P if heartbeats carry suspicions.
    Model("one watcher each", FailureDetector<3>(watchesAll: false)).faults([.crash: 1])
      .checking("weak completeness", "eventual strong accuracy", "only a mistake raises a timeout")
    Model("one watcher each, who tells nobody", FailureDetector<3>(watchesAll: false)).faults([.crash: 1])
      .refutes("strong completeness")
    Model("one watcher each, who tells all", FailureDetector<3>(watchesAll: false, sharesSuspicions: true))
      .faults([.crash: 1]).checking("strong completeness", "eventual strong accuracy")
    // Nobody is left to notice the first crash.
    Model("the watcher crashes too", FailureDetector<3>(watchesAll: false)).refutes("weak completeness")

    Scenario("a mistake, and then a crash", FailureDetector<2>()) {
      "EnvTick"
      "Predict(p0, p1)"
      Check("p1 is suspected wrongly") { s in s.suspected[0] == [1] && s.correct == .all }
      "Receive(p0, p1)"
      Check("p0 waits longer from now on") { s in s.suspected[0].isEmpty && s.delta[0][1] == 2 }
      "Crash(p1)"
      "EnvTick"
      "EnvTick"
      "Predict(p0, p1)"
      Check("p1 is suspected rightly") { s in s.suspected[0] == [1] && s.correct == [0] }
    }
    .checking("strong completeness")
  }
}
