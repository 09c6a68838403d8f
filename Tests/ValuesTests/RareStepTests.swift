import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// The self-checks of a search reach steps that fire a few times, after they have stopped testing every state.
@Suite(.timed) struct RareStepTests {
  /// After 22 × 22 × 22 states of ordinary work, the primary fails once.
  struct Failover<Note: Sendable>: Specification {
    typealias Node = ID<Nodes, 4>
    enum Mistake { case none, firstOther, property }
    enum Message: NetworkMessage { case ping(Note), takeOver }

    struct State {
      var primary: Node
      var stale: Node
      var reads: UInt8 = 0
      var writes: UInt8 = 0
      var scans: UInt8 = 0
      var isDown: Bool = false
      var network: Network<4, Message> = Network(.unordered)
    }

    var mistake: Mistake = .none
    var note: Note?
    /// Whether the failover is one message of a frequent action, instead of an action of its own.
    var isMessage: Bool = false
    /// Whether it is one choice of a frequent action.
    var isChoice: Bool = false

    var initial: Initial<State> {
      for primary in Node.all {
        for stale in Node.all where stale != primary { start(State(primary: primary, stale: stale)) }
      }
    }

    private func start(_ state: State) -> State {
      var state = state
      if isMessage { for message in [Message.ping(note!), .takeOver] { state.network.send(message) } }
      return state
    }

    private func isDue(_ s: State) -> Bool { !s.isDown && s.reads + s.writes + s.scans == 63 }

    private func failOver(_ s: inout State) {
      s.isDown = true
      if mistake == .firstOther { s.primary = Node.all.first { [s] in $0 != s.primary }! }
    }

    var actions: Actions<State> {
      Action("Read") { s in
        s.reads < 21
      } then: { s in
        s.reads += 1
      }
      Action("Write") { s in
        s.writes < 21
      } then: { s in
        s.writes += 1
      }
      Action("Scan") { s in
        s.scans < 21
      } then: { s in
        s.scans += 1
      }
      Action("Failover") { s in
        !isMessage && !isChoice && isDue(s)
      } then: { s in
        failOver(&s)
      }
      Action("Choose", each: { _ in isChoice ? [false, true] : [] }) { s, fails in
        !fails || isDue(s)
      } then: { s, fails in
        if fails { failOver(&s) }
      }
      Action("Receive", receiving: \.network) { s, message in
        if case .takeOver = message { isDue(s) } else { true }
      } then: { s, message in
        if case .takeOver = message { failOver(&s) } else { s.network.send(message) }
      }
    }

    var properties: Properties<State> {
      Always("not the last") { s in mistake != .property || !s.isDown || s.primary != Node(ordinal: 1) }
    }
    var interchangeable: Interchangeable { Node.self }
    func mayStop(_ s: State) -> Bool { true }
  }

  private func search(_ specification: some Specification, _ change: (inout SearchOptions) -> Void = { _ in }) throws
    -> CheckResult
  {
    var system = try specification.lowered().symmetric().withoutHiddenInputTest
    // These tests are about the sample, which guards against an asymmetry that the reading of the code has missed.
    system.codeFacts = nil
    var options = SearchOptions(threads: 2)
    change(&options)
    return Checker(system, options: options).check()
  }

  private func expectAsymmetry(_ result: CheckResult, in place: String) {
    #expect(result.fault?.place == place)
    #expect(result.fault?.fault.message.hasPrefix("it is not symmetric") == true)
  }

  @Test func aLateAsymmetryIsFound() throws {
    let result = try search(Failover<Bool>(mistake: .firstOther))

    expectAsymmetry(result, in: "action Failover")
    #expect(result.fault?.trace?.steps.count == 64)
  }

  @Test(.needs(.fullSize)) func aSymmetricModelHolds() throws {
    let result = try search(Failover<Bool>())
    #expect(result.holds && result.distinctStates == 22 * 22 * 22 + 1)
  }

  @Test(.needs(.fullSize)) func aPropertyIsTestedAfterARareStep() throws {
    expectAsymmetry(try search(Failover<Bool>(mistake: .property)), in: "property \"not the last\"")
  }

  @Test(.needs(.fullSize)) func aLossySearchSamplesToo() throws {
    let result = try search(Failover<Bool>(mistake: .firstOther)) { $0.lossy = .hashCompaction(bits: 32) }
    expectAsymmetry(result, in: "action Failover")
  }

  @Test(.needs(.fullSize), arguments: [ShortcutUse.never, .always]) func aRareMessageIsFound(cache: ShortcutUse) throws
  {
    let result = try search(Failover(mistake: .firstOther, note: "a", isMessage: true)) { $0.tables.use = cache }

    expectAsymmetry(result, in: "action Receive")
    #expect((result.facts.stepCache?.states ?? 0 > 0) == (cache == .always))
  }

  @Test(.needs(.fullSize)) func aRareChoiceIsFound() throws {
    let result = try search(Failover<Bool>(mistake: .firstOther, isChoice: true)) { $0.tables.use = .never }
    expectAsymmetry(result, in: "action Choose")
  }

  /// Counts to a limit, and takes one other step shortly before it.
  private func counter<Field>(_ field: Field, late: @escaping (inout Field) -> Void) -> Machine<Holder<(Int, Field)>> {
    Machine(Holder(field: (0, field))) {
      Action("count") { s in
        s.field.0 < 700
      } then: { s in
        s.field.0 += 1
      }
      Action("late") { s in
        s.field.0 == 699
      } then: { s in
        late(&s.field.1)
      }
    }
  }

  @Test(arguments: [SearchOptions.Strategy.breadthFirst, .depthFirst])
  func lateNondeterminismIsFound(strategy: SearchOptions.Strategy) throws {
    nonisolated(unsafe) var calls = 0
    let machine = counter(false) {
      calls += 1
      $0 = calls % 2 == 0
    }
    var options = SearchOptions(threads: 1)
    options.strategy = strategy
    let result = Checker(try machine.lowered(), options: options).check()

    #expect(result.fault?.place == "action late")
    #expect(result.fault?.fault.message.hasPrefix("it is not deterministic") == true)
  }

  /// The step reads the memory of the network directly, which the cache cannot see.
  @Test(.needs(.fullSize)) func theStepCacheIsComparedOnARareStep() throws {
    struct State {
      var sum = 0
      var network = Network<64, Note>(.unordered)
    }
    struct Note: NetworkMessage { var numbers: [Int] }

    var first = State()
    for number in 0..<11 { first.network.send(Note(numbers: [number])) }
    let machine = Machine(first) {
      Action("drop", receiving: \.network) { _, _ in }
      Action("finish") { s in
        s.sum == 0 && s.network.count == 1
      } then: { s in
        // A sealed network holds no message, but answers `count` as if it had them.
        s.sum = withUnsafeBytes(of: s.network) { $0.reduce(1) { $0 + Int($1) } }
      }
    }
    let system = try machine.lowered().withoutHiddenInputTest
    var options = SearchOptions(threads: 1)
    options.tables.use = .always
    let result = Checker(system, options: options).check()

    #expect(result.fault?.fault.message.contains("disagree about the steps") == true)
  }

  /// A plain list of all firings says what each reservoir has to hold.
  @Test(arguments: 0..<Scale.size(small: 2, ci: 12)) func theSampleDoesNotDependOnTheOrderOfOffers(seed: Int) throws {
    var generator = SplitMix64(seed: seed)
    let system = try Machine(Holder(field: 0)) { Action("pick", for: Bounded<0, 4>.self) { _, _ in } }.lowered()
    let counts = [1, 2, 3, StepSample.firingsPerInstance - 1, 200]
    let firings = counts.enumerated().flatMap { ordinal, count in
      (0..<count).map { _ in (ordinal: ordinal, state: [UInt64.random(in: 0..<1 << 40, using: &generator)]) }
    }

    let sample = StepSample(system)
    func hash(_ state: [UInt64]) -> UInt64 { sample.hash.of(state: state)! }
    for (ordinal, state) in firings.shuffled(using: &generator) {
      sample.offer(Path.Choice(action: 0, ordinal: ordinal), in: state, hash: hash(state))
    }

    func smallest(_ count: Int, ordinal: Int? = nil) -> [UInt64] {
      let own = firings.filter { ordinal == nil || $0.ordinal == ordinal }
      let hashes: [UInt64] = own.map { hash($0.state) }
      return Array(hashes.sorted().prefix(count))
    }
    let expected = smallest(64) + counts.indices.flatMap { smallest(12, ordinal: $0) }
    #expect(sample.endLevel().map(\.firing.hash).sorted() == expected.sorted())
    #expect(sample.contents.ofRareInstances.map(\.count) == counts.dropLast())
    #expect(sample.endLevel().isEmpty)
  }
}
