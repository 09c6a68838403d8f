import DistCheck
import DistCheckKernel
import DistCheckSearch
import TestSupport
import Testing

/// Compares searches that use call merging and covering with the plain search.
@Suite(.timed, .serialized) struct CallReductionTests {
  private typealias Request = CallDesign.Request

  private func search(_ design: CallDesign, threads: Int = 1, bounds: Bounds = Bounds()) throws -> CheckResult {
    var options = SearchOptions(threads: threads)
    options.mergesCalls = true
    options.coversStates = design.covers
    options.searchThresholds.sources = 3
    options.searchThresholds.leastShared = 0
    return Checker(try design.lowered(), bounds: bounds, options: options).check()
  }

  @Test func aCallIsOneStep() throws {
    let result = try search(CallDesign(program: [.call(Request()), .line(.local), .call(Request(callee: .log))]))

    #expect(result.holds && result.distinctStates == 3)
    #expect(result.facts.mergedSteps == ["step 0", "step 0: reply", "step 1", "step 2", "step 2: reply"])
    #expect(result.actions.allSatisfy { $0.coverage.enabled > 0 || !$0.name.hasPrefix("step") })
    #expect(result.properties.map(\.kind) == [.deadlock])
  }

  @Test func aTraceShowsEveryMessage() throws {
    let result = try search(CallDesign(program: [.call(Request()), .assertion(readsShared: false)]))

    #expect(result.distinctStates == 2)
    #expect(result.counterexample?.steps.dropFirst().map(\.action) == ["step 0", "put", "step 0: reply"])
  }

  @Test func aQuestionThatMakesNoDifferenceKeepsNoStep() throws {
    let comparison = try CallComparison(
      CallDesign(program: [.call(Request())], clients: 2, observations: [.line]), maxStates: 100)

    #expect(comparison.plain?.distinctStates == 19 && comparison.reduced?.distinctStates == 4)
  }

  @Test(.needs(.fullSize)) func coveringSavesTheSameStatesOnAnyNumberOfThreads() throws {
    let read = CallDesign.Instruction.call(
      Request(callee: .get, quorum: 1, attempts: 1, reply: .nothing, timeout: .nothing))
    let design = CallDesign(program: [read, .line(.writeShared)], clients: 2, budget: [.delay: 1])
    var uncovered = design
    uncovered.covers = false

    let result = try search(design)
    #expect(result.holds && result.facts.coveredFields == ["get", "fault budget"])
    #expect(try result.distinctStates < search(uncovered).distinctStates)
    #expect(try result.distinctStates == search(design, threads: 3).distinctStates)
  }

  @Test(arguments: Scale.every(small: 6, of: CallDesign.traps.keys.sorted()))
  func avoidsTheTrap(name: String) throws {
    let notes = [
      "only deep states count messages": "the calls of put were not reduced, because some code inspects its messages",
      "only a covered state is a deadlock": "no covering, because",
      "a private step violates a Step property": "a Step property is false for a step that changes nothing",
      "an action replaces the method": "an effect replaces a whole",
    ]
    let comparison = try CallComparison(try #require(CallDesign.traps[name]), maxStates: 2_000)

    #expect(comparison.reduced?.holds == true)
    #expect(comparison.differences == [])
    if let note = notes[name] { #expect(comparison.notes.contains { $0.contains(note) }, "\(comparison.notes)") }
  }

  @Test(arguments: HiddenEffect.allCases) func findsTheViolation(after effect: HiddenEffect) throws {
    for reduces in [false, true] {
      var options = SearchOptions(threads: 1)
      options.mergesCalls = reduces
      options.coversStates = reduces
      var system = try HiddenEffects<CallComparison.Flag>(effect: effect).lowered()
      if effect == .savedFault { system = system.withFaults([.loss: 1]) }

      let trace = try #require(Checker(system, options: options).check().counterexample)
      #expect(try Checker(system).replay(trace.token).violated == ["good"])
    }
  }

  @Test(arguments: IndirectRead.allCases) func noticesAnIndirectRead(_ read: IndirectRead) throws {
    typealias Program = IndirectReads<CallComparison.Flag>
    for reduces in [false, true] {
      var options = SearchOptions(threads: 1)
      options.mergesCalls = reduces
      Program.forgetQueries()
      let result = Checker(try Program(read: read).lowered(), options: options).check()

      #expect(result.facts.hasReducedCalls == reduces)
      #expect(result.violated.map(\.name) == ["good"])
    }
  }

  @Test func aRequestCanOvertakeWhileAThreadIsOnItsWay() throws {
    var options = SearchOptions(threads: 1)
    options.mergesCalls = true
    let result = Checker(try Overtaking<CallComparison.Flag>().lowered(), options: options).check()

    #expect(result.facts.hasReducedCalls)
    #expect(
      result.counterexample?.steps.compactMap(\.action).prefix(4) == ["first", "first: timeout", "second", "take 2"])
  }

  @Test(arguments: [CallDesign.Options.both, .range]) func aPrivateChoiceComesFirst(among options: CallDesign.Options)
    throws
  {
    let design = CallDesign(program: [.choice(.local, options), .call(Request())], clients: 2)
    let result = try search(design)

    #expect(result.holds && result.facts.mergedSteps.contains("step 0 (choice)"))
    // Each client chooses in three states: before the other has chosen, and after each of its two choices.
    #expect(result.actions.first { $0.name == "step 0" }?.coverage.taken == 12)
    #expect(try result.distinctStates == search(design, threads: 3).distinctStates)
  }

  /// If choices had priority, they would use up the depth limit before any client sent a request.
  @Test func choicesHaveNoPriorityUnderADepthLimit() throws {
    let design = CallDesign(program: [.choice(.local, .both), .call(Request())], clients: 2)
    let result = try search(design, bounds: Bounds(maxDepth: 4))

    #expect(result.facts.hasReducedCalls)
    #expect(!result.facts.mergedSteps.contains("step 0 (choice)"))
  }

  @Test(arguments: Scale.every(small: 2, of: Awakening.allCases))
  func servesOnlyHarmlessRequestsEarly(_ awakening: Awakening) throws {
    var options = SearchOptions(threads: 1)
    options.mergesCalls = true
    options.coversStates = true
    options.dropsLateRequests = true
    let system = try SleepingRequest<CallComparison.Flag>(awakening: awakening).lowered()
    let result = Checker(system, options: options).check()

    #expect(result.facts.mergedSteps.contains("put (late request)") == (awakening == .never))
    #expect(result.holds == (awakening == .never))
    #expect(result.facts.hasServedRequestsEarly == (awakening == .never))
    #expect(result.actions.contains { $0.name == "put later" && $0.isOptional } == (awakening == .never))
    guard !result.holds else { return }

    let trace = try #require(result.counterexample)
    #expect(try Checker(system).replay(trace.token).violated == [awakening == .blocksConnection ? "deadlock" : "good"])
  }

  @Test(.needs(.fullSize)) func runsThePlainSearchIfLittleCanBeMerged() throws {
    var design = CallDesign(program: [.call(Request(quorum: 2)), .line(.writeShared)], clients: 2)
    let result = try search(design)
    let comparison = try CallComparison(design, maxStates: 2_000)

    #expect(result.holds && !result.facts.hasReducedCalls)
    #expect(result.facts.callNotes.contains { $0.contains("the replies of \"step 0\" cannot be merged") })
    #expect(result.distinctStates == comparison.plain?.distinctStates)
    // The comparison turns the transition cache off, so the plain search has no advantage.
    #expect(comparison.reduced?.facts.hasReducedCalls == true)

    design.clients = 1
    design.clientCrashes = .anywhere
    #expect(try search(design).facts.hasReducedCalls)
  }

  @Test(.needs(.fullSize), arguments: ["(choice)", "(late request)"]) func randomProgramsAgree(using rule: String)
    throws
  {
    let wanted = 3 * Scale.factor
    var uses = 0

    for seed in 0..<18 * Scale.factor where uses < wanted {
      let design: CallDesign = rule == "(choice)" ? .choosing(seed: seed) : .abandoningReads(seed: seed)
      let comparison = try CallComparison(design, maxStates: 600)
      #expect(comparison.differences == [], "seed \(seed)")
      if comparison.reduced?.facts.mergedSteps.contains(where: { $0.hasSuffix(rule) }) == true { uses += 1 }
    }

    #expect(uses == wanted, "too few programs used the rule")
  }

  @Test func randomProgramsAgree() throws {
    let count = 12 * Scale.factor
    let least = Scale.size(small: 2, ci: count / 3)
    var smaller = 0

    // A plain `swift test` tries seeds only until enough programs have been reduced.
    for seed in 0..<count where !Scale.isSmall || smaller < least {
      let comparison = try CallComparison(CallDesign(seed: seed), maxStates: 600)
      #expect(comparison.differences == [], "seed \(seed)")
      guard let plain = comparison.plain, let reduced = comparison.reduced else { continue }
      if reduced.facts.hasReducedCalls && reduced.distinctStates < plain.distinctStates { smaller += 1 }
    }

    #expect(smaller >= least, "only \(smaller) of \(count) programs were reduced")
  }
}
