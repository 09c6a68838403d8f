import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// A search must have the same verdicts, counts and trace lengths with network sets as without them.
@Suite(.timed) struct NetworkSetTests {
  /// What has to agree. Among traces of the same length, the two searches may choose different ones.
  private struct Outcome: Equatable {
    let verdict: CheckResult.Verdict
    let stopReason: StopReason?
    let counts: [Int]
    let properties: [CheckResult.Property.Verdict]
    let traceLengths: [Int?]
    let coverage: [[Int]]
    let remarkCount: Int
    let mayStopEverywhere: Bool

    init(_ result: CheckResult, hasOrder: Bool) {
      verdict = result.verdict
      stopReason = result.stopReason
      counts =
        [result.distinctStates, result.generatedStates, result.statesOutsideConstraint, result.unexploredStates]
        + (hasOrder ? [result.depth] : [])
      properties = result.properties.map(\.verdict)
      traceLengths = result.properties.map { $0.trace?.steps.count } + [result.fault?.trace?.steps.count]
      coverage = result.actions.map { [$0.coverage.enabled, $0.coverage.taken, hasOrder ? $0.coverage.newStates : 0] }
      remarkCount = result.remarks.count
      mayStopEverywhere = result.facts.mayStopEverywhere
    }
  }

  private func check(
    _ system: TransitionSystem, bounds: Bounds = Bounds(), witnesses: Set<String> = [], facts: CodeFacts? = nil,
    threads: Int = 1, _ adjust: (inout NetworkSetOptions) -> Void
  ) -> CheckResult {
    var system = system.withoutHiddenInputTest
    // Only the command reads the code. With no facts against it, a predicate is left to the tests of the sets.
    system.codeFacts = facts
    var options = SearchOptions(threads: threads)
    options.tables.use = .never
    options.checksLiveness = false
    options.networkSets.use = .always
    options.networkSets.depthPass = .never
    adjust(&options.networkSets)
    return Checker(system, bounds: bounds, options: options, wantedWitnesses: witnesses).check()
  }

  private func randomSystem(seed: Int) throws -> TransitionSystem {
    let system =
      switch seed % 4 {
      case 0: try RandomPost<OneNetwork<Int>>(seed: seed).lowered()
      case 1: try RandomPost<TwoNetworks<Int>>(seed: seed).lowered()
      case 2: try RandomPost<OneNetwork<[Int]>>(seed: seed).lowered()
      default: try RandomPost<TwoNetworks<String>>(seed: seed).lowered()
      }
    return seed % 5 == 0 ? system.withFaults([.crash: 1, .loss: 1, .duplication: 1, .overflow: 2]) : system
  }

  @Test func randomProtocolsAgreeWithTheExplicitSearch() throws {
    // In seed 213, a garbage collection gives a set the number that the set before it had.
    let seeds = Set(Scale.first(small: 3, ci: 60, of: 0..<500) + (Scale.isSmall ? [] : [213])).sorted()
    var sweeps = 0
    var verdicts: Set<CheckResult.Verdict> = []

    for seed in seeds {
      let bounds = Bounds(maxDepth: seed % 13 == 7 ? 5 : nil)
      let witnesses: Set<String> = seed % 11 == 6 ? ["goal"] : []
      let explicit = check(try randomSystem(seed: seed), bounds: bounds, witnesses: witnesses) { $0.use = .never }
      let system = try randomSystem(seed: seed)
      let sets = check(system, bounds: bounds, witnesses: witnesses) { options in
        options.depthPass = seed % 7 == 3 ? .auto : .never
        options.leastCollected = [1, 2, 3, 1_000][seed / 4 % 4]
        options.maxCandidates = [1, 2, 3, 256, 256][seed / 3 % 5]
        options.leastWalkedSteps = 40
      }

      #expect(explicit.facts.networkSets == nil)
      // A finding in an initial state ends the search before it can use the sets.
      guard explicit.generatedStates > system.initialStates.count || sets.facts.networkSets != nil else { continue }
      let statistics = try #require(sets.facts.networkSets, "seed \(seed)")
      #expect(statistics.obstacle == nil, "seed \(seed)")
      let hasOrder = statistics.hasExactDepth
      #expect(Outcome(sets, hasOrder: hasOrder) == Outcome(explicit, hasOrder: hasOrder), "seed \(seed)")

      if sets.verdict == .violated, let trace = sets.counterexample {
        #expect(try Checker(system).replay(trace.token).trace.steps.count == trace.steps.count, "seed \(seed)")
      }
      if !hasOrder { sweeps += 1 }
      verdicts.insert(explicit.verdict)
    }
    #expect(Scale.isSmall || 4 * sweeps > seeds.count && verdicts.count == 4, "\(sweeps) sweeps, \(verdicts)")
  }

  @Test func threadsChangeNeitherTheCountsNorTheCounterexample() throws {
    let seeds = Scale.first(small: 3, ci: 40, of: 0..<500)
    var sharedCount = 0
    for seed in seeds {
      func result(threads: Int) throws -> CheckResult {
        check(try randomSystem(seed: seed), threads: threads) { options in
          options.leastSharedCores = 1 + seed / 4 % 3
          options.workPerRound = [1, 300][seed / 2 % 2]
          options.maxWorkPerSharedCore = .max
          options.leastCollected = [1, 3, 1_000][seed / 3 % 3]
          options.leastWalkedSteps = 40
        }
      }
      let alone = try result(threads: 1)
      let shared = try result(threads: 2 + seed % 3 / 2)

      #expect(Outcome(shared, hasOrder: false) == Outcome(alone, hasOrder: false), "seed \(seed)")
      #expect(shared.counterexample?.token == alone.counterexample?.token, "seed \(seed)")
      #expect(shared.facts.networkSets?.obstacle == nil, "seed \(seed)")
      #expect(shared.facts.networkSets?.cores == alone.facts.networkSets?.cores, "seed \(seed)")
      if shared.facts.networkSets?.threads ?? 1 > 1 { sharedCount += 1 }
    }
    #expect(Scale.isSmall || 2 * sharedCount > seeds.count, "\(sharedCount) searches were shared")
  }

  // MARK: Closed formulas

  /// A server sends `rounds` letters to each client, all at once, and the network may lose any of them.
  private struct Mailing: Specification {
    struct Letter: NetworkMessage { var to: Int, round: Int }
    struct State {
      var round = 0
      var network: Network<80, Letter>
    }

    var clients = 4
    var rounds = 2
    var transport = Transport.unordered.losing
    var hasGoal = false

    var initial: Initial<State> { State(network: Network(transport)) }
    var actions: Actions<State> {
      Action("Send") { s in
        s.round < rounds
      } then: { s in
        s.round += 1
        for client in 0..<clients { s.network.send(Letter(to: client, round: s.round)) }
      }
      Action("Lose", losing: \.network)
    }
    var properties: Properties<State> { if hasGoal { Sometimes("sent") { s in s.round > 0 } } }
    func mayStop(_ s: State) -> Bool { true }
    static var models: Models { [] }
  }

  @Test func aGoalFromACheckpointStaysReached() throws {
    let workspace = try Workspace()
    defer { withExtendedLifetime(workspace) {} }
    let folder = "\(workspace.folder.path)/saved"
    let system = try Mailing(hasGoal: true).lowered().withoutHiddenInputTest
    var options = SearchOptions(threads: 1)
    options.checkpoint = CheckpointOptions(folder: folder)
    options.networkSets.use = .never
    let stopped = Checker(system, bounds: Bounds(maxDepth: 3), options: options).check()
    try #require(stopped.stopReason == .maxDepth && stopped.properties[0].verdict == .holds)

    options.networkSets.use = .always
    let resumed = try Checker(system, options: options).resume(from: folder)
    #expect(resumed.verdict == .holds && resumed.facts.networkSets?.cores == 3)
  }

  @Test func anUnorderedNetworkHasEverySubsetOfItsLetters() throws {
    let result = check(try Mailing(clients: 15, rounds: 3).lowered()) { _ in }
    let subsets = (0...3).map { 1 << (15 * $0) }
    #expect(result.verdict == .holds)
    #expect(result.distinctStates == subsets.reduce(0, +))
    #expect(result.distinctStates > 1_000_000_000_000)
    // Each letter is in half of the subsets, and all states but those of the last round can send.
    var losses = 0
    for sent in 0...3 { losses += 15 * sent * subsets[sent] / 2 }
    #expect(result.generatedStates == 1 + losses + subsets.dropLast().reduce(0, +))
    #expect(result.facts.networkSets?.cores == 4)
  }

  @Test(.needs(.fullSize)) func eachLinkOfAFIFONetworkHasEverySuffixOfItsLetters() throws {
    let result = check(try Mailing(clients: 20, rounds: 3, transport: .fifo.losing).lowered()) {
      $0.depthPass = .always
    }
    var states = 0
    for suffixes in 1...4 { states += repeatElement(suffixes, count: 20).reduce(1, *) }
    #expect(result.distinctStates == states)
    #expect(result.distinctStates > 1_000_000_000_000)
    #expect(result.depth == 1 + 3 + 60)
  }

  @Test func aCountBeyondIntIsALowerBound() throws {
    let result = check(try Mailing(clients: 35, rounds: 2).lowered()) { _ in }
    #expect(result.verdict == .holds)
    #expect(result.distinctStates == .max && result.generatedStates == .max)
  }

  // MARK: Choosing and giving up

  @Test func theSetsTakeOverWhenTheyPay() throws {
    let result = check(try Mailing(clients: 15, rounds: 2).lowered()) { options in
      options.use = .auto
      options.leastExplicitWork = 200
    }
    #expect(result.facts.networkSets?.isUsed == true)
    #expect(result.distinctStates == 1 + 1 << 15 + 1 << 30)
  }

  /// Nearly every state has a core of its own.
  private struct Counting: Specification {
    struct Tick: NetworkMessage {}
    struct State {
      var left = 0
      var right = 0
      var network = Network<1, Tick>(.unordered)
    }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Left") { s in
        s.left < 99
      } then: { s in
        s.left += 1
      }
      Action("Right") { s in
        s.right < 99
      } then: { s in
        s.right += 1
      }
    }
    func mayStop(_ s: State) -> Bool { true }
    static var models: Models { [] }
  }

  @Test func theSearchStaysExplicitWhenTheyDoNot() throws {
    let result = check(try Counting().lowered()) { options in
      options.use = .auto
      options.leastExplicitWork = 200
    }
    #expect(result.facts.networkSets?.obstacle?.reason.contains("much faster") == true)
    #expect(result.distinctStates == 100 * 100 && result.depth == 199)
  }

  @Test(arguments: [1, 2, 3]) func theSearchContinuesWhenNumbersRunOut(maxCores: Int) throws {
    let result = check(try Mailing(clients: 1, rounds: 4).lowered()) { $0.maxCores = maxCores }
    #expect(result.facts.networkSets?.obstacle?.reason.contains("too many") == true)
    #expect(result.verdict == .holds && result.distinctStates == 31)
  }

  private struct Misuse: Specification {
    enum Kind: CaseIterable {
      case loop, replacing, counter, threshold, table, maximum, firstOnly, nesting, manyRemovals, countAfterSending,
        shortCircuit
    }
    struct Note: NetworkMessage {
      var number: Int
      var link: Int { number % 2 }
    }
    struct State {
      var sent = 0
      var seen = 0
      var network: Network<8, Note>
    }

    var kind = Kind.loop

    var initial: Initial<State> { State(network: Network(transport)) }
    private var transport: Transport {
      switch kind {
      case .countAfterSending: .growing
      case .loop: .fifo.losing
      default: .unordered.losing
      }
    }

    var actions: Actions<State> {
      Action("Send") { s in
        s.sent < 7
      } then: { s in
        s.network.send(Note(number: s.sent))
        s.sent += 1
      }
      Action("Lose", losing: \.network)
      Action("Misuse") { s in
        s.sent == 7 && s.seen == 0
      } then: { s in
        s.seen = 1 + misuse(&s.network)
      }
    }

    private func misuse(_ network: inout Network<8, Note>) -> Int {
      var result = 0
      switch kind {
      case .loop: for note in network { result += note.number }
      case .replacing: network = Network(.unordered.losing)
      case .counter:
        network.removeAll { note in
          result += 1
          return note.number > 3
        }
      case .threshold:
        // Neither all known messages nor none of them give the result 1.
        var numbers: Set<Int> = []
        _ = network.allSatisfy { numbers.insert($0.number).inserted || true }
        result = numbers.count == 3 ? 1 : 0
      case .table:
        var isSeen = [Bool](repeating: false, count: 7)
        _ = network.allSatisfy { note in
          isSeen[note.number] = true
          return true
        }
        result = isSeen.count { $0 } == 3 ? 1 : 0
      case .maximum:
        _ = network.allSatisfy { note in
          result = max(result, note.number)
          return true
        }
      case .firstOnly:
        var isFirst = true
        network.removeAll { _ in exchange(&isFirst, with: false) }
      case .nesting: result = network.count { note in network.contains { $0.number == note.number + 1 } }
      case .manyRemovals: for number in 0..<7 { network.removeAll { $0.number == number } }
      case .countAfterSending:
        network.send(Note(number: 0))
        result = network.count
      case .shortCircuit:
        guard network.contains(Note(number: 0)) else { break }
        _ = network.contains { note in
          if note.number > 0 { specificationFailure("the first note decides") }
          return true
        }
      }
      return result
    }

    func mayStop(_ s: State) -> Bool { true }
    static var models: Models { [] }
  }

  private struct Resending: Specification {
    struct Note: NetworkMessage {}
    struct State { var network = Network<2, Note>(.unordered) }

    var receives = false

    private func resend(_ s: inout State) {
      s.network.removeAll()
      s.network.send(Note())
    }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Resend", when: { s in !receives || s.network.isEmpty }, then: resend)
      if receives { Action("Receive", receiving: \.network) { s, _ in resend(&s) } }
    }
    static var models: Models { [] }
  }

  @Test(arguments: [false, true]) func sendingARemovedMessageAgainIsADeadlock(receives: Bool) throws {
    let result = check(try Resending(receives: receives).lowered()) { _ in }
    #expect(result.facts.networkSets?.isUsed == true)
    #expect(result.violated.map(\.kind) == [.deadlock])
  }

  /// Sends two notes in one step, which may leave the state constraint or the core unchanged.
  private struct Pairs: Specification {
    struct Note: NetworkMessage { var number: Int }
    struct State {
      var round = 0
      var network = Network<4, Note>(.unordered.losing)
    }

    var advances = true

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Send", for: 0..<2) { s, kind in
        if advances { s.round += 1 }
        for number in 0..<2 { s.network.send(Note(number: number + 2 * kind)) }
      }
      Action("Lose", losing: \.network)
    }
    func constraint(_ s: State) -> Bool { s.round < 1 }
    var properties: Properties<State> { Sometimes("one is lost") { s in s.network.count == 1 } }
    static var models: Models { [] }
  }

  @Test func nothingIsLostOutsideTheConstraint() throws {
    let result = check(try Pairs().lowered()) { _ in }
    #expect(result.facts.networkSets?.isUsed == true && result.violated.map(\.name) == ["one is lost"])
  }

  @Test func aStepThatStaysInItsCoreCanOverflow() throws {
    let result = check(try Pairs(advances: false).lowered()) { _ in }
    #expect(result.facts.networkSets?.isUsed == true && result.fault?.fault.isForLackOfRoom == true)
    #expect(result.fault?.trace?.steps.count == 4)
  }

  /// Fills a network, and then takes one last step.
  private struct LastStep: Specification {
    struct Note: NetworkMessage { var number: Int }
    struct State {
      var round = 0
      var network = Network<2, Note>(.unordered.losing)
    }

    var isEnabled: (State) -> Bool = { _ in true }
    var effect: (inout State) -> Void = { _ in }
    var canSkip = false

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Send") { s in
        s.round < 2
      } then: { s in
        s.network.send(Note(number: s.round))
        s.round += 1
      }
      Action("Lose", losing: \.network)
      Action("Skip") { s in
        canSkip && s.round == 1 && !s.network.contains(Note(number: 0))
      } then: { s in
        s.round = 3
      }
      Action("Last") { s in
        s.round == 2 && isEnabled(s)
      } then: { s in
        s.round = 3
        effect(&s)
      }
    }
    func mayStop(_ s: State) -> Bool { true }
    static var models: Models { [] }
  }

  @Test func aMessageThatIsSentBeforeARemovalNeedsRoom() throws {
    let specification = LastStep(effect: { s in
      s.network.send(LastStep.Note(number: 2))
      s.network.removeAll { $0.number < 2 }
    })
    let result = check(try specification.lowered()) { _ in }
    #expect(result.facts.networkSets?.isUsed == true && result.fault?.fault.isForLackOfRoom == true)
  }

  /// Every subset of the sent notes is possible in each round.
  /// "Skip" reaches the last round first, because the sweep only takes its shortcut into a core that it already knows.
  @Test func aMessageThatAGuardHasWaitedForCanStillBeLost() throws {
    let specification = LastStep(isEnabled: { $0.network.contains(LastStep.Note(number: 0)) }, canSkip: true)
    let result = check(try specification.lowered()) { _ in }
    #expect(result.facts.networkSets?.isUsed == true && result.distinctStates == 1 + 2 + 4 + 4)
  }

  @Test func aPredicateAlsoMeetsTheMessagesThatTheStepHasSent() throws {
    let specification = LastStep(
      isEnabled: { $0.network.isEmpty },
      effect: { s in
        s.network.send(LastStep.Note(number: 2))
        _ = s.network.contains { note in
          if note.number == 2 { specificationFailure("no such slot") }
          return false
        }
      })
    #expect(check(try specification.lowered()) { _ in }.fault?.fault.message == "no such slot")
  }

  @Test func aPredicateThatMayChangeSomethingKeepsTheSearchExplicit() throws {
    var impure = CodeFacts(specification: "LastStep")
    impure.hasImpureMessagePredicate = true
    let system = try LastStep(isEnabled: { $0.network.contains { $0.number == 0 } }).lowered()

    #expect(check(system) { _ in }.facts.networkSets?.isUsed == true)
    for facts in [impure, .unknown] {
      #expect(check(system, facts: facts) { _ in }.facts.networkSets?.obstacle?.reason.contains("side effects") == true)
    }
  }

  /// An old vote is counted twice after six steps, while `commits` leads to new cores forever.
  private struct Retry: Specification {
    struct Vote: NetworkMessage {}
    struct State {
      var commits = 0
      var isAsking = false
      var votes = 0
      var network = Network<2, Vote>(.unordered.losing)
    }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Commit") { s in if !s.isAsking { s.commits += 1 } }
      Action("Ask") { s in
        guard !s.isAsking && s.network.count < 2 else { return }
        s.isAsking = true
        s.network.send(Vote())
      }
      Action("TimeOut") { s in
        s.isAsking = false
        s.votes = 0
      }
      Action("Count", receiving: \.network) { s, _ in if s.isAsking { s.votes += 1 } }
      Action("Lose", losing: \.network)
    }
    var properties: Properties<State> { Always("one vote") { s in s.votes < 2 } }
    static var models: Models { [] }
  }

  @Test func theSweepReturnsToOldCores() throws {
    let result = check(try Retry().lowered()) { $0.maxCores = 20_000 }
    #expect(result.facts.networkSets?.isUsed == true && result.violated.map(\.name) == ["one vote"])
  }

  /// A node is announced only after it has joined, so the property's loop ends for every message that is in flight.
  private struct Announcements: Specification {
    struct Joined: NetworkMessage { var node: Int }
    struct State {
      var joined = 0
      var network = Network<3, Joined>(.growing)
      func hasJoined(_ node: Int) -> Bool { joined >> node & 1 == 1 }
    }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Join", for: 0..<3) { s, node in s.joined |= 1 << node }
      Action(
        "Announce", for: 0..<3, when: { s, node in s.hasJoined(node) },
        then: { s, node in s.network.send(Joined(node: node)) })
    }
    var properties: Properties<State> {
      Always("ends") { s in
        s.network.allSatisfy { message in
          while !s.hasJoined(message.node) {}
          return true
        }
      }
    }
    func mayStop(_ s: State) -> Bool { true }
    static var models: Models { [] }
  }

  /// Each node has not joined, has joined, or has been announced.
  @Test(.needs(.fullSize)) func aPredicateThatDoesNotEndForAnAbsentMessageKeepsTheSearchExplicit() throws {
    let result = check(try Announcements().lowered()) { _ in }
    #expect(result.verdict == .holds && result.distinctStates == 3 * 3 * 3)
    #expect(result.facts.networkSets?.obstacle?.reason.contains("takes too long") == true)
  }

  @Test func otherUsesOfANetworkKeepTheSearchExplicit() throws {
    let reasons: [Misuse.Kind: String] = [
      .loop: "FIFO", .replacing: "as a whole", .counter: "side effect", .maximum: "side effect",
      .threshold: "side effect", .table: "side effect",
      .firstOnly: "side effect", .nesting: "nests", .manyRemovals: "too many", .countAfterSending: "growing",
      .shortCircuit: "fails on some",
    ]
    for kind in Misuse.Kind.allCases {
      let sets = check(try Misuse(kind: kind).lowered()) { _ in }
      let explicit = check(try Misuse(kind: kind).lowered()) { $0.use = .never }
      let reason = try #require(sets.facts.networkSets?.obstacle?.reason, "\(kind)")
      #expect(reason.hasPrefix("action Misuse") && reason.contains(reasons[kind] ?? "?"), "\(kind): \(reason)")
      #expect(sets.verdict == .holds)
      #expect(Outcome(sets, hasOrder: true) == Outcome(explicit, hasOrder: true), "\(kind)")
    }
  }
}
