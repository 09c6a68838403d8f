import DistCheck

/// Randomised consensus. No process decides wrongly, and a decision always remains possible, but unlucky coin tosses
/// can delay it forever.
///
/// Ben-Or's protocol (1983), as described in Abraham, Ben-David and Yandamuri, "Asynchronous Agreement Part Two:
/// Ben-Or's protocol", 2022. They assume n = 2t + 1 processes, of which t may crash, whereas we allow any t < n/2. Each
/// process has its own coin. Processes cannot detect crashes, so they never wait for more than n - t messages. ``FLP``
/// shows that no deterministic rule can replace the coin.
///
/// The safety and liveness checks try every sequence of tosses, and so find runs without a decision. Those runs have
/// probability 0, even if the order of steps and the crashes are chosen by an adversary who sees every past toss.
///
/// Assumptions: messages are never lost, but can be delayed arbitrarily. A broadcast is a single step, and so is
/// receiving any n - t messages. In our version, a process that has decided sends its messages for the next round and
/// then halts.
///
/// The number of rounds is unbounded, because rounds are numbered relative to the slowest process. No process may run
/// more than one round ahead. This restriction does not rule out any outcome: a message matters only in its own round,
/// so a slow process could equally well have taken its steps earlier.
struct BenOr<let n: Int>: Specification {
  /// How many processes may crash.
  var t = (n - 1) / 2

  typealias Process = ID<Participants, n>
  typealias Value = Bounded<0, 1>
  typealias Round = Bounded<0, 1>

  /// What the processes have sent in one phase of a round.
  struct Messages {
    var senders = Process.Set()
    /// A sender without a value has sent "?".
    var value = Process.Map<Value?>(nil)

    mutating func send(_ v: Value?, from p: Process) {
      senders.insert(p)
      value[p] = v
    }

    func count(_ v: Value, from heard: Process.Set) -> Int { heard.count { p in value[p] == v } }
  }

  struct Locals: Variables {
    /// The process's preferred value, which is initially its input.
    var x: Value?
    var decision: Value?
  }

  struct State {
    var chance = Chance()
    var process: Process.Processes<Locals>
    var round = Process.Map<Round>(0)
    var reports = Round.Map(Messages())
    var proposals = Round.Map(Messages())
    @Ghost var inputs = Subset<Value>()

    var running: Process.Set { process.done.union(process.crashed).complement }
    func isDecided(_ v: Value) -> Bool { Process.all.contains { p in process[p].decision == v } }
  }

  var assumptions: Assumptions { Assume("a majority does not crash") { 0 <= t && 2 * t < n } }
  var interchangeable: Interchangeable { Process.self }

  var initial: Initial<State> {
    for inputs in Process.Map<Value>.allValues {
      State(process: .init { p in Locals(x: inputs[p]) }, inputs: Subset { v in inputs.contains(v) })
    }
  }

  func canHear(_ heard: Process.Set, in messages: Messages) -> Bool {
    heard.count == n - t && heard.isSubset(of: messages.senders)
  }

  var actions: Actions<State> {
    Role(\.process, crashes: .anywhere, durable: [\.decision], fairness: .weak) {
      Loop {
        Line("report") { s, me in s.reports[s.round[me.id]].send(me.x, from: me.id) }
        // Two majorities share a process, so at most one value is proposed in a round.
        Line("propose", for: Process.Set.self) { s, me, heard in
          canHear(heard, in: s.reports[s.round[me.id]])
        } then: { s, me, heard in
          let r = s.round[me.id]
          let majority = Value.all.first { v in 2 * s.reports[r].count(v, from: heard) > n }
          s.proposals[r].send(majority, from: me.id)
        }
        // Every process receives at least one of any t + 1 proposals. So after a decision, they all favour the decided
        // value.
        Line("count", for: Process.Set.self) { s, me, heard in
          s.round[me.id] < .max && canHear(heard, in: s.proposals[s.round[me.id]])
        } then: { s, me, heard in
          let proposals = s.proposals[s.round[me.id]]
          me.x = Value.all.first { v in proposals.count(v, from: heard) > 0 }
          me.decision = Value.all.first { v in proposals.count(v, from: heard) > t }
          s.round[me.id] += 1
        }
        If({ me in me.decision != nil }) { Break() }
        If({ me in me.x == nil }) { Line("toss") { s, me in me.x = s.chance.pick(Value.self) } }
      }
      // The others decide in the next round at the latest, but they may need these two messages.
      Line("help") { s, me in
        s.reports[s.round[me.id]].send(me.decision, from: me.id)
        s.proposals[s.round[me.id]].send(me.decision, from: me.id)
      }
    }

    // This is bookkeeping, not a protocol step. It drops the round that all processes have left, and renumbers the next
    // one.
    Action("Renumber", fairness: .weak) { s in
      !s.running.isEmpty && s.running.allSatisfy { p in s.round[p] == 1 }
    } then: { s in
      s.round = Process.Map(0)
      s.reports[0] = s.reports[1]
      s.reports[1] = Messages()
      s.proposals[0] = s.proposals[1]
      s.proposals[1] = Messages()
    }
  }

  func allDecide(_ s: State) -> Bool {
    Process.all.allSatisfy { p in s.process[p].decision != nil || s.process[p].hasCrashed }
  }

  /// Whether every running process has reported in the oldest round, and all reports have the same value.
  func isLucky(_ s: State) -> Bool {
    s.running.isSubset(of: s.reports[0].senders) && !(s.reports[0].value.contains(0) && s.reports[0].value.contains(1))
  }

  var properties: Properties<State> {
    Always("agreement") { s in !(s.isDecided(0) && s.isDecided(1)) }
    Always("validity") { s in Value.all.allSatisfy { v in !s.isDecided(v) || s.inputs.contains(v) } }
    Always("one value is proposed in a round") { s in
      !s.proposals.contains { sent in sent.value.contains(0) && sent.value.contains(1) }
    }
    Eventually("termination") { s in allDecide(s) }
    AlmostSurely("termination with probability 1") { s in allDecide(s) }
    AlwaysPossible("a decision stays possible") { s in allDecide(s) }

    // If there is no proposal, every process tosses a coin, and the coins can all land on either value.
    for v in Value.allValues {
      Sometimes("coins alone bring all to \(v.value)") { s in
        s.proposals[0].value.allSatisfy { $0 == nil } && s.reports[1].value.allSatisfy { $0 == v }
      }
    }

    // The two halves of the argument for termination: one lucky round is enough, and so is one decision.
    LeadsTo("a lucky round decides") { s in
      isLucky(s)
    } then: { s in
      allDecide(s)
    }
    LeadsTo("all follow the first") { s in
      s.isDecided(0) || s.isDecided(1)
    } then: { s in
      allDecide(s)
    }
  }

  static var models: Models {
    Model("one may crash", BenOr<3>()).faults([.crash: 1])
      .checking(
        "agreement", "validity", "a decision stays possible", "a lucky round decides", "all follow the first",
        "one value is proposed in a round")
    Model("nobody crashes", BenOr<3>()).faults(.none)
      .checking(
        "agreement", "validity", "a decision stays possible", "a lucky round decides", "all follow the first",
        "one value is proposed in a round")
    Model("lucky coins", BenOr<3>()).faults(.none).checking("coins alone bring all to 0", "coins alone bring all to 1")
    // In every round some process sees no proposal, and its coin shows the other value.
    Model("unlucky coins", BenOr<3>()).faults(.none).refutes("termination")
    Model("fair coins", BenOr<3>()).faults([.crash: 1]).checking("termination with probability 1")
    // Half of the processes are not a majority. A crashed process just looks slow, so safety is checked without
    // crashes.
    Model("four processes", BenOr<4>()).faults(.none).symmetric()
      .checking("agreement", "validity", "one value is proposed in a round")
    Model("five processes", BenOr<5>()).faults(.none).symmetric()
      .checking("agreement", "validity", "one value is proposed in a round")
    Model("a majority crashes", BenOr<3>()).faults([.crash: 2]).checking("agreement").expects(.deadlocks)

    let exchange = ["report", "propose", "count"].flatMap { line in ["\(line)(p0*)", "\(line)(p1*)"] }
    // After one crash, the other two processes must receive each other's messages. Only the coins can make them agree.
    Scenario("an unlucky round, and a lucky one", BenOr<3>()) {
      Check("the inputs differ") { s in s.process[0].x == 0 && s.process[1].x == 1 }
      "crash(p2)"
      for (first, second) in [(1, 0), (1, 1)] {
        for step in exchange { step }
        "toss(p0, drew(\(first)))"
        "toss(p1, drew(\(second)))"
        "Renumber"
      }
      for step in exchange { step }
      Check("both decide 1") { s in s.process[0].decision == 1 && s.process[1].decision == 1 }
    }

    Model("fair coins, and a majority crashes", BenOr<3>()).faults([.crash: 2]).mayStopAnywhere()
      .refutes("termination with probability 1")
    Model("a lucky round, and a majority crashes", BenOr<3>()).faults([.crash: 2]).mayStopAnywhere()
      .refutes("a lucky round decides")
  }
}
