import DistCheckSwift
import TestSupport
import Testing

@Suite(.timed) struct OrderCheckTests {
  /// A specification with a bounded state. It depends on the iteration order of its constants in the
  /// place that `use` selects.
  struct Picker: Specification {
    enum Use { case harmless, effect, dictionary, property, constraint, mayStop, initial, name }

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

  @Test func theReportSaysIfStatesWereLeftOut() throws {
    let model = Model("few states", Picker())
    var result = try check(model)
    model.checkIterationOrder(in: try model.lowered(), &result, stepLimit: 2)

    #expect(result.holds)
    #expect(result.remarks.contains { $0.text.hasPrefix("only a sample of the states") })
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
