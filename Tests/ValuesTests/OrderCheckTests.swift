import DistCheckSearch
import DistCheck
import TestSupport
import Testing

@Suite(.timed) struct OrderCheckTests {
  /// A specification with a bounded state. It depends on the iteration order of its constants in the
  /// place that `use` selects.
  struct Picker: Specification {
    enum Use { case harmless, effect, dictionary, property, constraint, mayStop, initial, name, probability }

    var use: Use = .harmless
    var numbers: Set<Int> = [1, 2, 3]
    var tables: [[Int: Int]] = [[1: 1, 2: 2]]

    struct State {
      var chance: Chance = Chance()
      var number: Int = 0
    }

    private func first(if wanted: Use) -> Int { use == wanted ? numbers.first! : 1 }

    var initial: Initial<State> { State(number: first(if: .initial)) }
    var actions: Actions<State> {
      Action("pick") { s in s.number = use == .dictionary ? tables[0].first!.key : first(if: .effect) }
      Action("draw") { s in s.number = s.chance.pick(from: numbers) }
      Action("toss") { s in s.number = s.chance.flip(Fraction(1, 1 + first(if: .probability))) ? 1 : 2 }
      Action("choose", for: Array(numbers)) { s, number in s.number = number }
      Action("stay \(first(if: .name))") { _ in }
      for number in numbers { Action("set \(number)") { s in s.number = number } }
    }
    var properties: Properties<State> { Sometimes("met") { s in s.number == first(if: .property) } }
    func constraint(_ s: State) -> Bool { s.number != 2 || first(if: .constraint) == 1 }
    func mayStop(_ s: State) -> Bool { s.number == first(if: .mayStop) }
  }

  @Test(arguments: [
    (Picker.Use.effect, "action pick"), (.dictionary, "action pick"), (.property, "property \"met\""),
    (.constraint, "state constraint"), (.mayStop, "mayStop"), (.initial, "initial"), (.name, "specification"),
    (.probability, "action toss"),
  ])
  func theOrderOfAConstantIsNoticed(use: Picker.Use, place: String) throws {
    let result = try check(Picker(use: use))

    #expect(result.verdict == .specificationError)
    #expect(result.fault?.place == place)
    #expect(result.fault?.fault.message.contains("iteration order") == true)
  }

  @Test func theOrderOfDeclarationsAndDrawsIsHarmless() throws {
    let result = try check(Picker())

    #expect(result.holds)
    #expect(!result.remarks.contains { $0.text.contains("iteration order") })
  }

  /// Only one of 21³ states sees an order, and the action that does so is enabled in nearly all of them.
  struct Queues: Specification {
    struct State: Variables {
      var load: [Int] = [0, 0, 0]
      var items: Set<Int> = [1, 2]
    }
    var actions: Actions<State> {
      Action("accept", for: 0..<3) { s, queue in
        if s.load == [19, 17, 18] { s.load[s.items.first!] = 20 } else { s.load[queue] = min(s.load[queue] + 1, 20) }
      }
    }
    func mayStop(_ s: State) -> Bool { true }
  }

  @Test(.needs(.fullSize)) func everyStateIsTested() throws {
    #expect(try check(Queues()).fault?.fault.message.contains("iteration order") == true)
  }

  struct Counter: Specification {
    var top: Int = 1
    struct State: Variables { var number: Int = 0 }
    var actions: Actions<State> { Action("count") { s in s.number = min(s.number + 1, top) } }
  }

  @Test func aChangedConstantIsNoTable() throws {
    let model = try Model("changed", Counter()).setting([("top", "9")])

    #expect(model.hiddenInputs(in: try model.lowered(), .reachable, stepLimit: 2).gaps.isEmpty)
  }

  @Test func theOrderOfAChangedConstantIsNoticed() throws {
    let model = try Model("changed", Picker(use: .effect, numbers: [1])).setting([("numbers", "[1, 2, 3]")])

    #expect(model.hiddenInputs(in: try model.lowered(), .reachable, stepLimit: 1000).fault?.place == "action pick")
  }

  private func failure<Field>(of field: Field, unless holds: @escaping (Field) -> Bool) throws -> String? {
    let machine = Machine(Holder(field: field)) {
      Action("stay") { _ in }
    } claims: {
      Always("claim") { s in holds(s.field) }
    }
    return try check(machine).fault?.place
  }

  @Test(arguments: 2...Scale.size(small: 4, ci: 8))
  func everyElementGetsEveryPosition(count: Int) throws {
    for element in 0..<count {
      for position in Set([0, count / 2, count - 1]) {
        #expect(try failure(of: Set(0..<count)) { Array($0)[position] != element } == "property \"claim\"")
      }
    }
    #expect(try failure(of: Set(0..<count)) { $0.sorted()[0] == 0 } == nil)
  }

  final class Registry: ConstantInState { let names: Set<String> = ["a", "b"] }

  @Test func equalTablesHaveOrdersOfTheirOwn() throws {
    let set: Set = ["a", "b"]
    let lists: [Int: [Set<String>]] = [1: [set], 2: [set]]
    var network = Network<2, Packet<Member, Set<String>>>(.unordered)
    network.send(set, from: 0, to: 1)
    network.send(set, from: 0, to: 2)

    #expect(try failure(of: (set, set)) { $0.0.first == $0.1.first } != nil)
    func startAlike(_ first: Set<String>, _ second: Set<String>) -> Bool { first.first == second.first }
    let copies = Array(repeating: set, count: 9)
    #expect(try failure(of: copies) { startAlike($0[3], $0[7]) } != nil)
    #expect(try failure(of: lists) { startAlike($0[1]![0], $0[2]![0]) } != nil)
    #expect(try failure(of: network) { $0.choice(at: 0)?.body.first == $0.choice(at: 1)?.body.first } != nil)
    #expect(try failure(of: (Registry(), set)) { $0.0.names.first == "a" } != nil)

    func isOrderStable(_ first: Set<String>, _ second: Set<String>) -> Bool {
      first.elementsEqual(first) && first == second
    }
    #expect(try failure(of: (set, set)) { isOrderStable($0.0, $0.1) } == nil)
  }

  @Test(arguments: [8, 9]) func aVerdictSaysThatALargeTableGetsFewOrders(count: Int) throws {
    let machine = Machine(Holder(field: Set(0..<count))) {
      Action("stay") { _ in }
    } claims: {
      Always("claim") { s in s.field.count == count }
    }
    let result = try check(machine)
    #expect(result.holds && result.remarks.contains { $0.text.contains("more than 8 elements") } == (count > 8))
  }

  @Test func elementsWithEqualHashesAreReordered() throws {
    struct Colliding: Hashable {
      var number: Int
      func hash(into hasher: inout Hasher) {}
    }
    for count in Scale.every(small: 3, of: Array(3...8)) {
      for number in 0..<count {
        let set = Set((0..<count).map(Colliding.init))
        #expect(try failure(of: set) { $0.first?.number != number } != nil, "\(number) of \(count) is never first")
      }
    }
  }

  /// The search notes where each action is enabled, so the test finds a state that its own sample is too small for.
  @Test func aRareActionIsTestedBeyondTheSample() throws {
    let machine = Machine(Holder(field: (time: 0, names: Set(["a", "b"])))) {
      Action("count") { s in s.field.time = min(s.field.time + 1, 500) }
      Action("drop") { s in
        s.field.time == 400 && s.field.names.count == 2
      } then: { s in
        s.field.names.removeFirst()
      }
    }
    let model = Model("rare", machine)
    let system = try model.lowered().withoutHiddenInputTest

    #expect(model.hiddenInputs(in: system, .reachable, stepLimit: 8).fault == nil)
    let result = Checker(system).check()
    #expect(result.holds)
    #expect(model.hiddenInputs(in: system, .reachable, result.sample, stepLimit: 8).fault?.place == "action drop")
  }

  @Test func aSimulationIsTestedToo() throws {
    let machine = Machine(Holder(field: Set([1, 2]))) { Action("take") { s in _ = s.field.popFirst() } }
    var options = SimulationOptions()
    options.walks = 1
    #expect(try simulate(machine, options).fault?.place == "action take")
  }

  struct Late: Specification {
    var numbers: Set<Int> = [1, 2]
    var members: [Member] = []

    var initial: Initial<Holder<Int>> { Holder(field: 0) }
    var actions: Actions<Holder<Int>> {
      Action("count") { s in s.field = s.field < 100 ? s.field + 1 : numbers.first! }
    }
    var interchangeable: Interchangeable { Member.self }
  }

  @Test func aDependenceInOneStateComesWithItsTrace() throws {
    #expect(try check(Late()).fault?.trace?.steps.count == 101)
  }

  @Test func anArrayConstantBreaksTheSymmetryOfABoundedState() throws {
    let error = #expect(throws: SpecificationError.self) { try Model("one", Late(members: [1])).symmetric().lowered() }
    #expect(error?.description.hasPrefix("the constant members = [n1] breaks symmetry") == true)

    // Released tokens and checkpoints depend on the list of constants.
    #expect(try Model("all", Late(members: [0, 1, 2, 3])).symmetric().lowered().constants.isEmpty)
  }
}
