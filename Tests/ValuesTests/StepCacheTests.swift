import DistCheck
import DistCheckRuntime
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// A search must have the same verdicts, counts and traces with the step cache as without it.
@Suite(.timed) struct StepCacheTests {
  /// The features that one seed combines with the cache.
  private struct Run {
    let seed: Int
    var isSymmetric: Bool { seed % 4 == 1 }
    var hasBudget: Bool { seed % 5 < 2 }
    var resumes: Bool { seed % 7 == 3 }

    func system() throws -> TransitionSystem {
      var system =
        switch seed % 3 {
        case 0: try RandomMail<Int>(seed: seed).lowered()
        case 1: try RandomMail<[Int]>(seed: seed).lowered()
        default: try RandomMail<String>(seed: seed).lowered()
        }
      system = system.withoutHiddenInputTest
      if isSymmetric { system = try system.symmetric() }
      return hasBudget ? system.withFaults([.crash: 1, .loss: 1, .duplication: 1, .overflow: 2]) : system
    }

    func result(_ thresholds: TableThresholds, of system: TransitionSystem) throws -> CheckResult {
      var options = SearchOptions(threads: seed % 2 + 1)
      options.tables = thresholds
      options.searchThresholds.sources = [1, 2, 3, 64][seed / 2 % 4]
      options.searchThresholds.leastShared = 0
      // The depth limit keeps the largest protocols affordable.
      let bounds = Bounds(maxDepth: 9)
      let witnesses = Set(system.properties.filter { $0.kind == .sometimes }.map(\.name))
      guard resumes else {
        return Checker(system, bounds: bounds, options: options, wantedWitnesses: witnesses).check()
      }

      let workspace = try Workspace()
      let folder = "\(workspace.folder.path)/saved"
      options.checkpoint = CheckpointOptions(folder: folder)
      let stopped = Checker(system, bounds: Bounds(maxDepth: 4), options: options, wantedWitnesses: witnesses).check()
      guard stopped.stopReason == .maxDepth, stopped.verdict == .inconclusive else { return stopped }
      defer { withExtendedLifetime(workspace) {} }
      #expect(
        try (CheckpointReader(folder: folder).format == .stepCache)
          == (stopped.facts.stepCache.map { $0.givenUp == nil } ?? false))
      // The keys of the cache also have to open in a search without it.
      if seed % 21 == 10 { options.tables = .never }
      return try Checker(system, bounds: bounds, options: options, wantedWitnesses: witnesses).resume(from: folder)
    }
  }

  @Test func randomProtocolsAgreeWithThePlainSearch() throws {
    let seeds = Scale.first(small: 2, ci: 42, of: 0..<500)
    var states = 0
    var cachedStates = 0
    var verdicts: Set<CheckResult.Verdict> = []

    for seed in seeds {
      let run = Run(seed: seed)
      var thresholds = TableThresholds(rows: [1, 2, 3, .max, .max][seed / 3 % 5])
      // Leave half of the searches without comparisons, which would hide a wrong result behind their own error.
      if seed % 8 < 4 { thresholds.comparisonInterval = .max }

      let systems = [try run.system(), try run.system()]
      let plain = try run.result(TableThresholds.never, of: systems[0])
      let cached = try run.result(thresholds, of: systems[1])
      #expect(cached.comparableParts == plain.comparableParts, "seed \(seed)")
      #expect(plain.facts.stepCache == nil)
      // A resumed search has lost the earlier part of its sample, at a point that the cache can move.
      if plain.verdict == .holds && !run.resumes {
        let samples = try [plain, cached].map { try #require($0.sample).contents.all.map { [$0.hash] + $0.state } }
        #expect(samples[0] == samples[1], "seed \(seed) samples other steps")
      }

      states += plain.distinctStates - plain.unexploredStates
      cachedStates += cached.facts.stepCache?.states ?? 0
      verdicts.insert(plain.verdict)
    }
    #expect(4 * cachedStates > 3 * states, "the cache explored only \(cachedStates) of \(states) states")
    #expect(verdicts.count >= (Scale.isSmall ? 2 : 4))
  }

  @Test(.needs(.fullSize), arguments: [1, 2, 3, 12]) func aSearchContinuesWhenNumbersRunOut(maxValues: Int) throws {
    var givenUp = 0
    for seed in Scale.first(4, of: 0..<40) {
      let run = Run(seed: seed)
      var thresholds = TableThresholds(rows: .max)
      thresholds.maxValues = maxValues
      let cached = try run.result(thresholds, of: try run.system())
      #expect(cached.comparableParts == (try run.result(.never, of: try run.system()).comparableParts))
      if cached.facts.stepCache?.givenUp == .unfit { givenUp += 1 }
    }
    #expect(givenUp > 0)
  }

  /// Each client sends one request, so there are 3 to the power of `count` states, but only 2 to that power cores.
  private struct Requests: Specification {
    struct Request: NetworkMessage { var from: Int }
    struct State {
      var hasAsked: [Bool]
      var network = Network<8, Request>(.unordered.losing)
    }

    var count = 7
    var initial: Initial<State> { State(hasAsked: Array(repeating: false, count: count)) }
    var actions: Actions<State> {
      Action("Ask", for: 0..<count) { s, client in
        !s.hasAsked[client]
      } then: { s, client in
        s.hasAsked[client] = true
        s.network.send(Request(from: client))
      }
      Action("Lose", losing: \.network)
    }
    func mayStop(_ s: State) -> Bool { true }
    static var models: Models { [] }
  }

  @Test(.needs(.fullSize)) func theCodeRunsOnceForEachCoreAndMessage() throws {
    var options = SearchOptions(threads: 1)
    options.tables.use = .always
    let result = Checker(try Requests().lowered(), options: options).check()
    #expect(result.distinctStates == 2_187)

    // Each core has a row without a message, and rows for the constraint and for `mayStop`. Half of the cores can have
    // any given request in flight.
    #expect(result.facts.stepCache?.rows == 128 * 3 + 64 * 7)
    #expect(result.facts.stepCache?.states == 2_187)
    #expect(result.facts.stepCache?.direct == [])
  }

  /// Reads its network in two ways that are not a receiving action: from a role, and by reflection.
  private struct Listener: Specification {
    struct Note: NetworkMessage { var text: String }
    struct Locals: Variables {}
    struct State {
      var listeners = Single.Processes<Locals>()
      var network = Network<2, Note>(.unordered)
      var sent = 0
      var heard = 0
      var length = 0
    }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Send") { s in
        s.sent < 2
      } then: { s in
        s.sent += 1
        s.network.send(Note(text: "\(s.sent)"))
      }
      Action("Describe") { s in s.length = "\(s.network)".count }
      Role(\.listeners) { Receive("hear", from: \.network) { s, _, note in s.heard = Int(note.text)! } }
    }
    var properties: Properties<State> { Sometimes("heard") { s in s.heard == 2 } }
    func mayStop(_ s: State) -> Bool { true }
    static var models: Models { [] }
  }

  @Test func reflectionSeesTheWholeNetworkButARoleNeedNot() throws {
    let results = try [TableThresholds.never, TableThresholds(rows: .max)].map { thresholds in
      var options = SearchOptions(threads: 1)
      options.tables = thresholds
      return Checker(try Listener().lowered(), options: options).check()
    }
    #expect(results[0].holds && results[1].comparableParts == results[0].comparableParts)
    #expect(results[1].facts.stepCache?.direct == ["Describe"])
  }

  @Test func aWrongStepIsNoticed() throws {
    // This action reads the number of messages without asking the network, so the cache cannot see that it does.
    var system = try Requests(count: 3).lowered()
    let site = system.layout.networks[0]
    let ask = system.actions[0].expand
    system.actions[0].expand = { state, buffer, first, limit in
      state.load(fromByteOffset: site.bytes.lowerBound + site.list.countOffset, as: UInt16.self) < 2
        ? ask(state, buffer, first, limit) : -1
    }

    var options = SearchOptions(threads: 1)
    options.tables = TableThresholds(rows: .max)
    let result = Checker(system, options: options).check()
    #expect(result.fault?.fault.message.contains("the step cache and the compiled code disagree") == true)
  }
}

extension CheckResult {
  /// Everything that must not depend on the step cache.
  var comparableParts: [String] {
    let counts = [distinctStates, generatedStates, depth, statesOutsideConstraint]
    return ["\(verdict) \(counts) \(facts.mayStopEverywhere) \(faults?.isLimited ?? false)"]
      + properties.map { "\($0.name) \($0.verdict) \($0.trace?.token.description ?? "")" }
      + actions.map { "\($0.name) \($0.coverage)" } + remarks.map(\.text)
      + [fault.map { "\($0.place) \($0.fault.message) \($0.trace?.token.description ?? "")" } ?? ""]
  }
}

extension TableThresholds {
  static var never: TableThresholds {
    var thresholds = TableThresholds()
    thresholds.use = .never
    return thresholds
  }
}
