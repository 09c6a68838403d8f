import DistCheck
import DistCheckMessages
import TestSupport
import Testing

private struct Table: Specification {
  typealias Key = ID<Table, 2>
  enum Phase: Equatable { case idle, busy(term: Int) }
  struct Node: Variables {
    var phase = Phase.idle
    var id = UInt64.max
  }
  struct State: Variables {
    var value = Key.Map<Bool?>(nil)
    var count = Key.Map<Int>(5)
    var queued = ValueSet<2, Key>()
    var node = Key.Map(Node())
  }

  var isThin = false

  var actions: Actions<State> {
    if isThin { DriverSteps() }
    Action("Put", for: Key.self) { s, key in
      s.value[key] = false
      s.count[key] = 0
      s.queued.insert(key)
    }
    Action("Get", each: \.queued) { _, _ in }
  }

  var properties: Properties<State> {
    Step("keys stay") { s, next in Key.all.allSatisfy { s.value[$0] == nil || next.value[$0] != nil } }
    Returns("Put", for: Key.self) { s, _, key in s.value[key] }
  }

  func mayStop(_ s: State) -> Bool { s.value[0] != nil && s.value[1] != nil }
}

/// A driver for a correct table. Tests alter its replies with `change`, which receives the keys written
/// so far, oldest first.
private struct TableDriver: Driver {
  let isThin: Bool
  let change: ([Int]) -> Reply
  var keys: [Int] = []

  static func table(_ keys: some Sequence<Int>, _ value: Any = false) -> [Int: Any] {
    Dictionary(keys.map { ($0, value) }) { $1 }
  }
  static func steps(_ keys: [Int]) -> [Reply] { keys.map { ["action": "Put", "args": [$0]] } }

  private func reply(_ result: Bool?) -> Reply {
    let usual: Reply = [
      "state": ["value": Self.table(keys)], "result": result as Any, "steps": Self.steps(isThin ? [0, 1] : []),
    ]
    return usual.merging(change(keys)) { $1 }
  }

  mutating func reset(seed: Int, initial: LogValue) -> Reply {
    keys = []
    return reply(nil)
  }

  mutating func take(_ action: String, _ arguments: [LogValue]) throws -> Reply {
    guard action == "Put" else { return reply(nil) }
    keys.append(try arguments[0].integer)
    return reply(keys.dropLast().contains(keys.last!) ? false : nil)
  }
}

/// Tests how `drive` interprets each field of a reply.
@Suite(.timed) struct DriveReplyTests {
  /// The maximum number of steps in each of the four walks.
  private var depth: Int { Scale.size(small: 25, ci: 100) }

  private func run(thin: Bool, replay: String? = nil, _ change: @escaping ([Int]) -> Driver.Reply) throws -> DriveReport
  {
    var options = DriveOptions(walks: 4)
    options.depth = depth
    options.replay = replay
    return try drive(Table(isThin: thin), TableDriver(isThin: thin, change: change), options)
  }

  @Test(arguments: [false, true]) func anAbsentKeyIsNil(thin: Bool) throws {
    #expect(try run(thin: thin) { _ in [:] }.agrees)
    for isPartial in [false, true] {
      let report = try run(thin: thin) { ["state": ["value": TableDriver.table($0.suffix(1))], "partial": isPartial] }
      #expect(report.verdict == (isPartial ? .agrees : .differs), "\(report)")
    }
  }

  @Test func anAbsentNumberIsTheInitialOne() throws {
    #expect(try run(thin: false) { ["state": ["count": TableDriver.table($0, 0)]] }.agrees)
    #expect(
      try run(thin: false) { ["state": ["count": TableDriver.table($0.suffix(1), 0)]] }.finding?.differences.first?.code
        == "5")
  }

  @Test(arguments: [false, true]) func serializersAndLeaves(thin: Bool) throws {
    let report = try run(thin: thin) { keys in
      let node: Driver.Reply = ["phase": ["case": "idle"], "id": UInt64.max]
      let state: Driver.Reply = [
        "value": TableDriver.table(keys), "queued": (keys.isEmpty ? nil : Set(keys)) as Any, "node": [0: node],
      ]
      return ["state": state, "error": "", "refused": "", "action": "", "args": [Int]()]
    }
    #expect(report.agrees && report.leaves == 11 && report.leavesCompared == 5, "\(report)")
    #expect(report.partsNotCompared == ["count", "node[0].phase.busy", "node[1]"])
  }

  @Test func whatSaysNothingIsNoAgreement() throws {
    #expect(
      try run(thin: true) { ["state": ["count": TableDriver.table($0.suffix(1), 0), "value": TableDriver.table($0)]] }
        .verdict == .inconclusive)
    #expect(
      try run(thin: false) { ["state": ["value": TableDriver.table($0.suffix(1))], "partial": ""] }.verdict == .differs)
    #expect(try run(thin: false) { _ in ["state": ["node": Int?.none]] }.fieldsCompared == [])
    #expect(try run(thin: false) { _ in ["action": "Put"] }.verdict != .agrees)
    #expect(try run(thin: true) { _ in ["action": "put"] }.verdict == .inconclusive)
    #expect(try run(thin: true) { _ in ["refuses": true] }.verdict == .inconclusive)
    #expect(try run(thin: true) { _ in ["steps": [["action": "Crash", "fault": true]]] }.finding?.kind == .deadlock)
  }

  @Test func aLargeNumberKeepsItsLastDigit() throws {
    #expect(try run(thin: false) { _ in ["state": ["node": [0: ["id": UInt64.max - 1]]]] }.finding?.kind == .difference)
  }

  @Test(arguments: [false, true]) func aResultIsComparedAndShownWithItsNote(thin: Bool) throws {
    let finding = try run(thin: thin) { ["result": ($0.count == 2 ? true : nil) as Any, "note": "put \($0.count)"] }
      .finding
    #expect(finding?.differences.map(\.path) == ["result"])
    #expect(finding?.trace?.steps.dropFirst().map(\.notes) == [["put 1"], ["put 2", "returns true"]])
  }

  @Test func aResultWithoutReturnsIsInconclusive() throws {
    let report = try run(thin: true) { _ in ["steps": [["action": "Get"]], "result": 1] }
    #expect(report.verdict == .inconclusive && report.stopReason != nil, "\(report)")
  }

  @Test func deadlocksOverflowsAndDeepSteps() throws {
    #expect(try run(thin: true) { Set($0).count == 2 ? ["steps": Int?.none as Any] : [:] }.agrees)
    #expect(try run(thin: true) { $0.count == 1 ? ["steps": [Int]()] : [:] }.finding?.kind == .deadlock)
    #expect(try run(thin: true) { $0.count == 3 ? ["state": ["queued": $0]] : [:] }.finding?.kind == .overflow)
    #expect(try run(thin: true) { _ in [:] }.steps == 4 * depth)
  }

  @Test func aReplayHasToTakeItsSteps() throws {
    let saved = try #require(try run(thin: true) { ["error": $0.count == 3] }.replay)
    let other: Driver.Reply = ["steps": [["action": "Get"]]]
    #expect(try run(thin: true, replay: saved) { ["error": $0.count == 3] }.verdict == .differs)
    #expect(try run(thin: true, replay: saved) { $0.count == 1 ? other : [:] }.verdict == .inconclusive)
    #expect(try run(thin: true, replay: saved) { $0.count == 2 ? other : [:] }.agrees)
    #expect(try run(thin: true, replay: saved + #"{"action":"Put","args":[7]}"#) { _ in [:] }.verdict == .inconclusive)
  }

  @Test func aForbiddenStepIsReplayed() throws {
    let saved = try #require(try run(thin: false) { _ in ["refuses": ["Get"]] }.replay)
    #expect(try run(thin: false, replay: saved) { _ in ["refuses": ["Get"]] }.finding?.kind == .forbidden)
  }
}
