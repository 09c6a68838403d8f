import DistCheck

/// Reliable broadcast with Byzantine processes. If one correct process accepts a message, they all do, and none accepts
/// a message that was never sent.
///
/// One round of the broadcast protocol of Srikanth and Toueg (1987), as specified in the TLA+ module `bcastByz` by
/// Konnov, Tran and Widder, 2016. We use the same rules and names.
///
/// Assumptions: N > 3T and F <= T, where N is the number of processes, T the number of faults tolerated, and F the
/// number of processes that are actually faulty. Messages between correct processes eventually arrive, and no process
/// can impersonate another. Any of the processes may be faulty, and a faulty process can send anything to anyone. No
/// bounds are needed.
struct ByzantineBroadcast<let n: Int>: Specification {
  typealias Process = ID<Participants, n>
  /// In `v0`, a process has not heard from the broadcaster, and in `v1` it has. In `se`, it has sent its echo. In `ac`,
  /// it has also accepted.
  enum Label: Enumeration { case v0, v1, se, ac }
  enum Rule: Enumeration { case uponV1, uponNonFaulty, uponAcceptNotSentBefore, uponAcceptSentBefore }

  /// How many faulty processes are tolerated.
  var t = 1
  /// How many processes are actually faulty.
  var f = 1

  struct State: BitwiseCopyable {
    var corr: Process.Set
    var pc: Process.Map<Label>
    /// For each process, the processes whose echo it has received.
    var rcvd = Process.Map<Process.Set>([])
    /// The correct processes that have sent echo.
    var sent = Process.Set()

    var faulty: Process.Set { corr.complement }

    func allCorrect(are label: Label) -> Bool { corr.allSatisfy { p in pc[p] == label } }
    func someCorrect(is label: Label) -> Bool { corr.contains { p in pc[p] == label } }
  }

  var assumptions: Assumptions {
    Assume("some processes are correct") { 0 <= f && f < n }
  }

  var initial: Initial<State> {
    for corr in Process.Set.allValues where corr.count == n - f {
      for heard in Process.Set.allValues { State(corr: corr, pc: Process.Map { p in heard.contains(p) ? .v1 : .v0 }) }
    }
  }

  /// Whether a correct process can apply a rule after it receives these additional messages.
  func follows(_ s: State, _ p: Process, _ rule: Rule, _ messages: Process.Set) -> Bool {
    guard s.corr.contains(p) && messages.isSubset(of: s.sent.union(s.faulty)) else { return false }
    let echoes = s.rcvd[p].union(messages).count
    let hasNotSent = s.pc[p] == .v0 || s.pc[p] == .v1
    return switch rule {
    case .uponV1: s.pc[p] == .v1
    case .uponNonFaulty: hasNotSent && echoes >= n - 2 * t && echoes < n - t
    case .uponAcceptNotSentBefore: hasNotSent && echoes >= n - t
    case .uponAcceptSentBefore: s.pc[p] == .se && echoes >= n - t
    }
  }

  func follow(_ s: inout State, _ p: Process, _ rule: Rule, _ messages: Process.Set) {
    s.rcvd[p].formUnion(messages)
    s.sent.insert(p)
    s.pc[p] = rule == .uponV1 || rule == .uponNonFaulty ? .se : .ac
  }

  var actions: Actions<State> {
    // The TLA+ module's Step is split in two, because only messages from correct processes have to arrive.
    Action("Step", for: Process.self, Rule.self, Process.Set.self, fairness: .weak) { s, p, rule, messages in
      messages.isSubset(of: s.sent) && follows(s, p, rule, messages)
    } then: { s, p, rule, messages in
      follow(&s, p, rule, messages)
    }
    Action("StepFromFaulty", for: Process.self, Rule.self, Process.Set.self, fault: .byzantine) {
      s, p, rule, messages in
      !messages.isSubset(of: s.sent) && follows(s, p, rule, messages)
    } then: { s, p, rule, messages in
      follow(&s, p, rule, messages)
    }
    // The TLA+ module has this step too. We keep it so that the counts agree.
    Action("Stutter") { _ in }
  }

  var noneHasHeard: Formula<State> { now { s in s.allCorrect(are: .v0) } }
  var allHaveHeard: Formula<State> { now { s in s.allCorrect(are: .v1) } }
  var someAccepts: Formula<State> { now { s in s.someCorrect(is: .ac) } }
  var allAccept: Formula<State> { now { s in s.allCorrect(are: .ac) } }

  var properties: Properties<State> {
    Temporal("unforgeability", noneHasHeard ==> always(!someAccepts))
    Temporal("correctness", allHaveHeard ==> eventually(allAccept))
    Temporal("relay", always(someAccepts ~> allAccept))
    Always("an echo that is counted was sent") { s in s.rcvd.allSatisfy { $0.intersection(s.corr).isSubset(of: s.sent) }
    }
    Step("no echo is forgotten, and acceptance is final") { before, after in
      before.corr.allSatisfy { p in
        before.rcvd[p].isSubset(of: after.rcvd[p]) && (before.pc[p] != .ac || after.pc[p] == .ac)
      }
    }
    if f <= t {
      // The proof of the relay property relies on this lemma: these echoes reach every correct process and make it echo
      // too. Without the lemma, it would take seven processes to show that accepting after N - 2T echoes is wrong.
      Always("a process that accepts has the echoes of N - 2T correct ones") { s in
        s.corr.allSatisfy { p in s.pc[p] != .ac || s.rcvd[p].intersection(s.corr).count >= n - 2 * t }
      }
    }
    if f > 0 {
      Sometimes("a process needs a faulty echo to accept") { s in s.someCorrect(is: .ac) && s.sent.count < n - t }
    }
  }

  /// If nobody has heard the sender, nothing has to happen.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("one of four is faulty", ByzantineBroadcast<4>())
      .expects(.holds, distinctStates: 14_424, generatedStates: 227_344, depth: 7)
    Model("none of four is faulty", ByzantineBroadcast<4>(f: 0))
    Model("messages that never arrive", ByzantineBroadcast<4>()).fairness(.none).expects(.violates("correctness"))
    // With N = 3T, a single faulty process's echo is enough to convince a correct process.
    Model("one of three is faulty", ByzantineBroadcast<3>()).expects(.violates("unforgeability"))
    // With F > T and N < 3F, there are too few correct processes to accept without help from faulty ones.
    Model("two of four are faulty", ByzantineBroadcast<4>(f: 2)).expects(.violates("correctness"))
    Model("two of four are faulty, and help only one", ByzantineBroadcast<4>(f: 2)).expects(.violates("relay"))
    Model("one of four is silent", ByzantineBroadcast<4>()).faults(.none).checking("correctness", "relay")
  }
}
