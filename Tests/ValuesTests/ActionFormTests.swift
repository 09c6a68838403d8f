import DistCheckSearch
import DistCheck
import TestSupport
import Testing

/// Every form of `Action` takes a guard, and a guard can pass a value to the effect.
@Suite(.timed) struct ActionFormTests {
  struct State {
    var list = [1, 2]
    var total = 0
    var offer: Int? { total == 0 ? 7 : nil }
  }

  /// Each instance of the two actions leads from the first state to a second one, in which none is enabled.
  private func expect(
    _ instances: Int, sourceLocation: Testing.SourceLocation = #_sourceLocation,
    @ActionsBuilder<State> _ actions: @escaping () -> Actions<State>
  ) throws {
    let result = try check(Machine(State(), steps: actions))
    #expect(result.distinctStates == 2 && result.generatedStates == 1 + 2 * instances, sourceLocation: sourceLocation)
  }

  @Test(.needs(.fullSize)) func parameters() throws {
    try expect(1) {
      Action("guard") { s in
        s.total == 0
      } then: { s in
        s.total += 7
      }
      Action("value", finding: Int.self) { s in
        s.offer
      } then: { s, value in
        s.total += value
      }
    }
    try expect(2) {
      Action("guard", each: \.list) { s, _ in
        s.total == 0
      } then: { s, _ in
        s.total += 7
      }
      Action("value", each: \.list, finding: Int.self) { s, _ in
        s.offer
      } then: { s, _, value in
        s.total += value
      }
    }
    try expect(2) {
      Action("guard", each: { s in s.list }) { s, _ in
        s.total == 0
      } then: { s, _ in
        s.total += 7
      }
      Action("value", each: { s in s.list }, finding: Int.self) { s, _ in
        s.offer
      } then: { s, _, value in
        s.total += value
      }
    }
    try expect(2) {
      Action("guard", for: 0..<2) { s, _ in
        s.total == 0
      } then: { s, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, finding: Int.self) { s, _ in
        s.offer
      } then: { s, _, value in
        s.total += value
      }
    }
    try expect(4) {
      Action("guard", for: 0..<2, each: \.list) { s, _, _ in
        s.total == 0
      } then: { s, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, each: \.list, finding: Int.self) { s, _, _ in
        s.offer
      } then: { s, _, _, value in
        s.total += value
      }
    }
    try expect(4) {
      Action("guard", for: 0..<2, each: { s, _ in s.list }) { s, _, _ in
        s.total == 0
      } then: { s, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, each: { s, _ in s.list }, finding: Int.self) { s, _, _ in
        s.offer
      } then: { s, _, _, value in
        s.total += value
      }
    }
    try expect(4) {
      Action("guard", for: Member.self) { s, _ in
        s.total == 0
      } then: { s, _ in
        s.total += 7
      }
      Action("value", for: Member.self, finding: Int.self) { s, _ in
        s.offer
      } then: { s, _, value in
        s.total += value
      }
    }
    try expect(8) {
      Action("guard", for: Member.self, each: \.list) { s, _, _ in
        s.total == 0
      } then: { s, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, each: \.list, finding: Int.self) { s, _, _ in
        s.offer
      } then: { s, _, _, value in
        s.total += value
      }
    }
    try expect(8) {
      Action("guard", for: Member.self, each: { s, _ in s.list }) { s, _, _ in
        s.total == 0
      } then: { s, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, each: { s, _ in s.list }, finding: Int.self) { s, _, _ in
        s.offer
      } then: { s, _, _, value in
        s.total += value
      }
    }
    try expect(4) {
      Action("guard", for: 0..<2, ["a", "b"]) { s, _, _ in
        s.total == 0
      } then: { s, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, ["a", "b"], finding: Int.self) { s, _, _ in
        s.offer
      } then: { s, _, _, value in
        s.total += value
      }
    }
    try expect(8) {
      Action("guard", for: 0..<2, ["a", "b"], each: \.list) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, ["a", "b"], each: \.list, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(8) {
      Action("guard", for: 0..<2, ["a", "b"], each: { s, _, _ in s.list }) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, ["a", "b"], each: { s, _, _ in s.list }, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(16) {
      Action("guard", for: Member.self, Member.self) { s, _, _ in
        s.total == 0
      } then: { s, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, Member.self, finding: Int.self) { s, _, _ in
        s.offer
      } then: { s, _, _, value in
        s.total += value
      }
    }
    try expect(32) {
      Action("guard", for: Member.self, Member.self, each: \.list) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, Member.self, each: \.list, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(32) {
      Action("guard", for: Member.self, Member.self, each: { s, _, _ in s.list }) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, Member.self, each: { s, _, _ in s.list }, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(8) {
      Action("guard", for: Member.self, 0..<2) { s, _, _ in
        s.total == 0
      } then: { s, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, 0..<2, finding: Int.self) { s, _, _ in
        s.offer
      } then: { s, _, _, value in
        s.total += value
      }
    }
    try expect(16) {
      Action("guard", for: Member.self, 0..<2, each: \.list) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, 0..<2, each: \.list, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(16) {
      Action("guard", for: Member.self, 0..<2, each: { s, _, _ in s.list }) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, 0..<2, each: { s, _, _ in s.list }, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(8) {
      Action("guard", for: 0..<2, Member.self) { s, _, _ in
        s.total == 0
      } then: { s, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, Member.self, finding: Int.self) { s, _, _ in
        s.offer
      } then: { s, _, _, value in
        s.total += value
      }
    }
    try expect(16) {
      Action("guard", for: 0..<2, Member.self, each: \.list) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, Member.self, each: \.list, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(16) {
      Action("guard", for: 0..<2, Member.self, each: { s, _, _ in s.list }) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, Member.self, each: { s, _, _ in s.list }, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(8) {
      Action("guard", for: 0..<2, 0..<2, 0..<2) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, 0..<2, 0..<2, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(16) {
      Action("guard", for: 0..<2, 0..<2, 0..<2, each: \.list) { s, _, _, _, _ in
        s.total == 0
      } then: { s, _, _, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, 0..<2, 0..<2, each: \.list, finding: Int.self) { s, _, _, _, _ in
        s.offer
      } then: { s, _, _, _, _, value in
        s.total += value
      }
    }
    try expect(16) {
      Action("guard", for: 0..<2, 0..<2, 0..<2, each: { s, _, _, _ in s.list }) { s, _, _, _, _ in
        s.total == 0
      } then: { s, _, _, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, 0..<2, 0..<2, each: { s, _, _, _ in s.list }, finding: Int.self) { s, _, _, _, _ in
        s.offer
      } then: { s, _, _, _, _, value in
        s.total += value
      }
    }
    try expect(64) {
      Action("guard", for: Member.self, Member.self, Member.self) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, Member.self, Member.self, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(128) {
      Action("guard", for: Member.self, Member.self, Member.self, each: \.list) { s, _, _, _, _ in
        s.total == 0
      } then: { s, _, _, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, Member.self, Member.self, each: \.list, finding: Int.self) { s, _, _, _, _ in
        s.offer
      } then: { s, _, _, _, _, value in
        s.total += value
      }
    }
    try expect(128) {
      Action("guard", for: Member.self, Member.self, Member.self, each: { s, _, _, _ in s.list }) { s, _, _, _, _ in
        s.total == 0
      } then: { s, _, _, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, Member.self, Member.self, each: { s, _, _, _ in s.list }, finding: Int.self) {
        s, _, _, _, _ in
        s.offer
      } then: { s, _, _, _, _, value in
        s.total += value
      }
    }
    try expect(4) {
      Action("guard", each: \.list, each: \.list) { s, _, _ in
        s.total == 0
      } then: { s, _, _ in
        s.total += 7
      }
      Action("value", each: \.list, each: \.list, finding: Int.self) { s, _, _ in
        s.offer
      } then: { s, _, _, value in
        s.total += value
      }
    }
    try expect(4) {
      Action("guard", each: \.list, each: { s, _ in s.list }) { s, _, _ in
        s.total == 0
      } then: { s, _, _ in
        s.total += 7
      }
      Action("value", each: \.list, each: { s, _ in s.list }, finding: Int.self) { s, _, _ in
        s.offer
      } then: { s, _, _, value in
        s.total += value
      }
    }
    try expect(8) {
      Action("guard", each: { s in s.list }, each: { s, _ in s.list }, each: { s, _, _ in s.list }) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", each: { s in s.list }, each: { s, _ in s.list }, each: { s, _, _ in s.list }, finding: Int.self) {
        s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(8) {
      Action("guard", for: 0..<2, each: \.list, each: { s, _, _ in s.list }) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, each: \.list, each: { s, _, _ in s.list }, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(8) {
      Action("guard", for: 0..<2, each: { s, _ in s.list }, each: { s, _, _ in s.list }) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: 0..<2, each: { s, _ in s.list }, each: { s, _, _ in s.list }, finding: Int.self) {
        s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(16) {
      Action("guard", for: Member.self, each: \.list, each: { s, _, _ in s.list }) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, each: \.list, each: { s, _, _ in s.list }, finding: Int.self) { s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(16) {
      Action("guard", for: Member.self, each: { s, _ in s.list }, each: { s, _, _ in s.list }) { s, _, _, _ in
        s.total == 0
      } then: { s, _, _, _ in
        s.total += 7
      }
      Action("value", for: Member.self, each: { s, _ in s.list }, each: { s, _, _ in s.list }, finding: Int.self) {
        s, _, _, _ in
        s.offer
      } then: { s, _, _, _, value in
        s.total += value
      }
    }
    try expect(16) {
      Action("guard", for: 0..<2, ["a", "b"], each: { s, _, _ in s.list }, each: { s, _, _, _ in s.list }) {
        s, _, _, _, _ in
        s.total == 0
      } then: { s, _, _, _, _ in
        s.total += 7
      }
      Action(
        "value", for: 0..<2, ["a", "b"], each: { s, _, _ in s.list }, each: { s, _, _, _ in s.list }, finding: Int.self
      ) { s, _, _, _, _ in
        s.offer
      } then: { s, _, _, _, _, value in
        s.total += value
      }
    }
    try expect(32) {
      Action("guard", for: 0..<2, 0..<2, 0..<2, each: { s, _, _, _ in s.list }, each: { s, _, _, _, _ in s.list }) {
        s, _, _, _, _, _ in
        s.total == 0
      } then: { s, _, _, _, _, _ in
        s.total += 7
      }
      Action(
        "value", for: 0..<2, 0..<2, 0..<2, each: { s, _, _, _ in s.list }, each: { s, _, _, _, _ in s.list },
        finding: Int.self
      ) { s, _, _, _, _, _ in
        s.offer
      } then: { s, _, _, _, _, _, value in
        s.total += value
      }
    }
  }

  struct Note: NetworkMessage {
    var number: Int
    var link: Int { 0 }
  }

  struct Faulty: Variables {
    struct Memory: Volatile { var isUp = false }

    var network: Network<4, Note> = {
      var network = Network<4, Note>(.unordered.losing.duplicating)
      for message in 1...3 { network.send(Note(number: message)) }
      return network
    }()
    var heard = ValueSet<4, Note>()
    var memory = Member.Map(Memory(isUp: true))
    var links = Links<Nodes, 4>()
  }

  @Test func readyMadeFaults() throws {
    func states(@ActionsBuilder<Faulty> _ actions: @escaping () -> Actions<Faulty>) throws -> Int {
      Checker(try Machine(Faulty(), steps: actions).lowered()).check().distinctStates
    }
    #expect(try states { Action("Lose", losing: \.network) { _, m in m.number != 2 } } == 4)
    #expect(try states { Action("Lose", losing: \.network, above: 2) { _, m in m.number != 2 } } == 3)
    #expect(try states { Action("Hear", hearing: \.network, into: \.heard) { _, m in m.number == 1 } } == 2)
    #expect(try states { Action("Crash", crashing: \.memory) { _, node in node.index < 2 } } == 4)
    #expect(try states { Action("Cut", cutting: \.links) { _, from, _ in from == 0 } } == 8)
    #expect(try states { Action("Split", splitting: \.links) { _, side in side.count == 1 } } == 5)
  }

  @Test(arguments: [Transport.growing.losing, .unordered.losing, .fifo.losing, .unordered.losing.duplicating])
  func aLossWhoseGuardIsTrueIsAnOrdinaryLoss(transport: Transport) throws {
    var start = Faulty()
    start.network = Network(transport)
    for message in 1...3 { start.network.send(Note(number: message)) }
    func counts(@ActionsBuilder<Faulty> _ actions: @escaping () -> Actions<Faulty>) throws -> [Int] {
      // `check` would insist on an action for each fault of the transport.
      let result = Checker(try Machine(start, steps: actions).lowered()).check()
      return [result.distinctStates, result.generatedStates]
    }

    let plain = try counts { Action("Lose", losing: \.network) }
    #expect(plain[0] > 1)
    #expect(try counts { Action("Lose", losing: \.network) { _, _ in true } } == plain)
    #expect(try counts { Action("Lose", losing: \.network, above: 0) { _, _ in true } } == plain)
  }

  @Test func onlyTheResultOfMinAndMaxHasToBeInRange() throws {
    let limit: Bounded<0, 3> = 3
    let number: Int = 3
    let machine = Machine(Holder<Bounded<0, 3>>(field: 2)) {
      Action("Down") { s in s.field = max(0, s.field - 1) }
      Action("Up") { s in s.field = min(limit, s.field + 1) }
      Action("Leap") { s in s.field = min(s.field + 2, limit) }
      Action("Cap") { s in s.field = min(number, s.field + 1) }
      Action("Clamp") { s in s.field = min(max(s.field - 1, 0), 3) }
      Action("Stay") { s in if s.field < max(number + 4, 1) { s.field = min(s.field, 5) } }
    }
    let result = try check(machine)
    #expect(result.holds && result.distinctStates == 4)
  }

  @Test func aCheckSaysThatItIgnoresTheModels() throws {
    struct Once: Specification {
      struct State: Variables { var isDone = false }
      var actions: Actions<State> {
        Action("Do") { s in
          !s.isDone
        } then: { s in
          s.isDone = true
        }
      }
      static var models: Models { Model("once", Once()).mayStopAnywhere() }
    }
    #expect(try check(Once()).description.contains("write check(Once.models[0])"))
    #expect(try check(Once.models[0]).holds)
  }
}
