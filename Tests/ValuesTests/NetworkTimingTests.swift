import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// `timeout(on:)` and `updateAll` must mean the same as the code that one would write without them.
@Suite(.timed) struct NetworkTimingTests {
  private struct Retry: Specification {
    struct Letter: NetworkMessage { var server: Int, isReply: Bool, age = 0 }
    struct State {
      var answers = [0, 0]
      var network = Network<8, Letter>(.unordered.losing)
    }

    var isByHand = false
    var hasAges = false
    var countsOnce = false

    private func isEarly(_ s: State, _ server: Int) -> Bool { s.network.contains { $0.server == server } }
    private func ask(_ s: inout State, _ server: Int) { s.network.send(Letter(server: server, isReply: false)) }

    private func age(_ network: inout Network<8, Letter>) {
      guard isByHand else { return network.updateAll { $0.age += 1 } }
      let letters = Array(network)
      network.removeAll()
      for letter in letters {
        network.send(Letter(server: letter.server, isReply: letter.isReply, age: letter.age + 1))
      }
    }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      if isByHand {
        Action(
          "Ask", for: 0..<2, fairness: .weak.each, when: { s, n in s.answers[n] == 0 && !isEarly(s, n) }, then: ask)
        Action("Early", for: 0..<2, fault: .delay, when: { s, n in s.answers[n] == 0 && isEarly(s, n) }, then: ask)
      } else {
        Action<State>("Ask", for: 0..<2, fairness: .weak.each, when: { s, n in s.answers[n] == 0 }, then: ask)
          .timeout(on: \.network, for: Int.self) { _, server, letter in letter.server == server }
      }
      Action("Receive", receiving: \.network, fairness: .strong.each) { s, letter in
        guard letter.isReply else { return s.network.send(Letter(server: letter.server, isReply: true)) }
        s.answers[letter.server] += 1
      }
      if hasAges { Action("Tick", when: { s in s.network.allSatisfy { $0.age < 2 } }, then: { s in age(&s.network) }) }
      Action("Lose", losing: \.network)
    }
    var properties: Properties<State> {
      Eventually("both answer") { s in !s.answers.contains(0) }
      if countsOnce { Always("one answer") { s in s.answers.allSatisfy { $0 < 2 } } }
    }
    func mayStop(_ s: State) -> Bool { true }
    static var models: Models { [] }
  }

  private func checker(_ system: TransitionSystem, sets: ShortcutUse) -> Checker {
    var system = system.withoutHiddenInputTest
    system.codeFacts = nil
    var options = SearchOptions(threads: 1)
    options.networkSets.use = sets
    return Checker(system, options: options)
  }

  @Test(arguments: [false, true]) func theCountsAreThoseOfHandWrittenActions(hasAges: Bool) throws {
    func check(isByHand: Bool, sets: ShortcutUse) throws -> CheckResult {
      let system = try Retry(isByHand: isByHand, hasAges: hasAges).lowered()
      return checker(system.withFaults([.loss: .max, .delay: 1]), sets: sets).check()
    }
    let expected = try check(isByHand: true, sets: .never)
    for sets in [ShortcutUse.never, .always] {
      let result = try check(isByHand: false, sets: sets)
      #expect(result.verdict == .holds && (result.facts.networkSets?.isUsed == true) == (sets == .always))
      #expect(result.distinctStates == expected.distinctStates && result.generatedStates == expected.generatedStates)
      #expect(result.properties[0].temporal?.needs == expected.properties[0].temporal?.needs)
    }
  }

  /// Only an early timeout can put two requests for one server in flight.
  @Test func anEarlyTimeoutIsOneDelayFault() throws {
    let result = checker(try Retry(countsOnce: true).lowered(), sets: .always).checkWithFewestFaults(limit: 2)
    #expect(result.violated.map(\.name) == ["one answer"])
    #expect(result.faults?.fewest == [FaultCount([(.delay, 1), (.duplication, 0), (.loss, 0)])])
  }

  @Test func aNetworkThatEarlyTimeoutsFillNamesTheFaultBudget() throws {
    let result = checker(try Retry().lowered(), sets: .never).check()
    #expect(result.fault?.fault.isForLackOfRoom == true && result.remarks.contains { $0.text.contains(".delay: 1") })
  }

  /// Nothing has to deliver the request, so the timeout would always be early.
  private struct Impatient: Specification {
    struct Request: NetworkMessage {}
    struct State {
      var hasGivenUp = false
      var network = Network<1, Request>(.unordered)
    }

    var receives = false

    var initial: Initial<State> {
      var state = State()
      let _ = state.network.send(Request())
      state
    }
    var actions: Actions<State> {
      Action<State>("GiveUp", fairness: .weak) { s in s.hasGivenUp = true }.timeout(on: \.network)
      if receives { Action<State>("Hear", receiving: \.network) { _, _ in }.timeout(on: \.network) }
    }
    var properties: Properties<State> { Eventually("gives up") { s in s.hasGivenUp } }
    func mayStop(_ s: State) -> Bool { true }
    static var models: Models { [] }
  }

  @Test func fairnessNeverForcesAnEarlyTimeout() throws {
    let result = checker(try Model("", Impatient()).fairness(.strong, of: "GiveUp").lowered(), sets: .always).check()
    #expect(result.violated.map(\.name) == ["gives up"] && result.properties[0].temporal?.excludedBy == [])
  }

  /// One node is asked, and the action that gives up is fair only while a certain node has no request in flight.
  private struct Partial: Specification {
    typealias Node = ID<Nodes, 2>
    struct Request: NetworkMessage, BitwiseCopyable { var to: Node }
    struct State: Variables {
      var phase = 0
      var network = Network<1, Request>(.unordered)
    }

    var awaited = 0
    var isTimeout = true

    private func isAwaited(_ request: Request) -> Bool {
      if awaited > 1 { specificationFailure("no such node") }
      return request.to.ordinal == awaited
    }

    var interchangeable: Interchangeable { Node.self }
    var actions: Actions<State> {
      Action("Ask", for: Node.self) { s, _ in
        s.phase == 0
      } then: { s, node in
        s.network.send(Request(to: node))
        s.phase = 1
      }
      let giveUp = Action<State>("GiveUp", fairness: .weak) { s in
        s.phase == 1
      } then: { s in
        s.phase = 2
      }
      if isTimeout {
        giveUp.timeout(on: \.network) { _, request in isAwaited(request) }
      } else {
        giveUp.fair { s in !s.network.contains(where: isAwaited) }
      }
    }
    var properties: Properties<State> {
      LeadsTo("ends") { s in
        s.phase == 1
      } then: { s in
        s.phase == 2
      }
    }
    func mayStop(_ s: State) -> Bool { true }
    static var models: Models { [] }
  }

  @Test(arguments: [0, 1], [false, true]) func anAsymmetricConditionGivesNoVerdict(awaited: Int, isTimeout: Bool) throws
  {
    let system = try Partial(awaited: awaited, isTimeout: isTimeout).lowered()
    #expect(checker(system, sets: .never).check().verdict == .violated)
    let reduced = checker(try system.symmetric(), sets: .never).check()
    #expect(
      reduced.verdict == .inconclusive && reduced.properties[0].temporal?.obstacle?.contains("not symmetric") == true)
  }

  @Test func anErrorInTheConditionOfATimeoutHasATrace() throws {
    let result = checker(try Partial(awaited: 2).lowered().withFaults([.delay: 1]), sets: .never).check()
    #expect(result.fault?.fault.message == "no such node" && result.fault?.place == "action GiveUp")
    #expect(result.fault?.trace?.steps.count == 3)
  }

  @Test func anActionThatReceivesCannotBeATimeout() {
    let error = #expect(throws: SpecificationError.self) { try Impatient(receives: true).lowered() }
    #expect(error?.description.contains("action Hear: a timeout must be") == true)
  }
}
