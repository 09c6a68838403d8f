import DistCheckKernel
import DistCheck
import TestSupport
import Testing

/// Tests actions with several dependent parameters, and the collections that they choose from.
@Suite(.timed) struct NestedChoiceTests {
  struct Choices {
    var lists: [Set<Int>] = [[], [7], [8, 9]]
    var pair: Set<Int> = [1, 2]
    var bag = Bag<3, Int>()
    var chosen: [Int] = []

    init() { for number in [5, 5, 6] { bag.insert(number) } }
  }

  typealias Bit = Bounded<0, 1>

  /// The arguments of all steps from the initial state. Reports must show the arguments that the effect has got.
  private func steps(_ action: Action<Choices>) throws -> [[Int]] {
    let system = try Model("choices", Machine(Choices()) { action }).lowered()
    let start = system.initialStates[0]
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    return (0..<system.actions[0].instanceCount(start)).compactMap { ordinal in
      guard let next = scan.successor(of: start, .init(action: 0, ordinal: ordinal)) else { return nil }
      let chosen = system.layout.value(at: next).parts().last!.value.elements
      #expect(system.actions[0].arguments(start, ordinal) == chosen)
      return chosen.map { Int($0.description)! }
    }.sorted { $0.lexicographicallyPrecedes($1) }
  }

  @Test func eachFollowsTwoParameters() throws {
    let expected = [[0, 1, 7], [1, 0, 7], [1, 1, 8], [1, 1, 9]]
    let actions: Actions<Choices> = [
      Action("a", for: 0..<2, [0, 1], each: { s, a, b in s.lists[a + b] }) { s, a, b, x in s.chosen = [a, b, x] },
      Action("a", for: Bit.self, Bit.self, each: { s, a, b in s.lists[a.value + b.value] }) { s, a, b, x in
        s.chosen = [a.value, b.value, x]
      },
      Action("a", for: Bit.self, 0..<2, each: { s, a, b in s.lists[a.value + b] }) { s, a, b, x in
        s.chosen = [a.value, b, x]
      },
      Action("a", for: 0..<2, Bit.self, each: { s, a, b in s.lists[a + b.value] }) { s, a, b, x in
        s.chosen = [a, b.value, x]
      },
    ]
    for action in actions { #expect(try steps(action) == expected) }
  }

  @Test func eachFollowsThreeParameters() throws {
    let action = Action<Choices>("a", for: 0..<2, 0..<3, [4, 5], each: { s, _, b, _ in s.lists[b] }) { _, a, b, c, _ in
      let sum: Int = a + b + c
      return sum == 6
    } then: { s, a, b, c, x in
      s.chosen = [a, b, c, x]
    }
    #expect(try steps(action) == [[0, 1, 5, 7], [0, 2, 4, 8], [0, 2, 4, 9], [1, 1, 4, 7]])
  }

  @Test func aBagOffersEachElementOnce() throws {
    let action = Action<Choices>("a", for: [0], [1], each: \.bag) { s, a, b, x in s.chosen = [a, b, x] }
    #expect(try steps(action) == [[0, 1, 5], [0, 1, 6]])
  }

  @Test func anEmptyParameterLeavesNoInstances() throws {
    #expect(try steps(Action("a", for: 0..<0, 0..<2, each: \.pair) { s, _, _, x in s.chosen = [x] }).isEmpty)
  }

  @Test func aSecondEachDependsOnTheFirst() throws {
    let alone = Action<Choices>("a", each: \.pair, each: { s, x in s.lists[x] }) { s, x, y in s.chosen = [x, y] }
    #expect(try steps(alone) == [[1, 7], [2, 8], [2, 9]])

    let independent = Action<Choices>("a", each: \.pair, each: \.bag) { s, x, y in s.chosen = [x, y] }
    #expect(try steps(independent) == [[1, 5], [1, 6], [2, 5], [2, 6]])

    let afterOne = Action<Choices>("a", for: 0..<2, each: \.pair, each: { s, a, x in s.lists[x - a] }) { _, _, _, y in
      y != 9
    } then: { s, a, x, y in
      s.chosen = [a, x, y]
    }
    #expect(try steps(afterOne) == [[0, 1, 7], [0, 2, 8], [1, 2, 7]])

    let afterTwo = Action<Choices>("a", for: [1], [2], each: { _, a, b in a...b }, each: { s, _, _, x in s.lists[x] }) {
      s, a, b, x, y in s.chosen = [a, b, x, y]
    }
    #expect(try steps(afterTwo) == [[1, 2, 1, 7], [1, 2, 2, 8], [1, 2, 2, 9]])
  }

  @Test func aThirdEachDependsOnBoth() throws {
    let free = Action<Choices>("a", each: \.pair, each: { s, x in s.lists[x] }, each: { _, x, y in x + 7..<y + 2 }) {
      s, x, y, z in s.chosen = [x, y, z]
    }
    #expect(try steps(free) == [[1, 7, 8], [2, 8, 9], [2, 9, 9], [2, 9, 10]])

    let guarded = Action<Choices>("a", each: \.bag, each: { s, _ in s.bag }, each: { s, _, _ in s.bag }) { _, x, y, z in
      x + y + z == 16
    } then: { s, x, y, z in
      s.chosen = [x, y, z]
    }
    #expect(try steps(guarded) == [[5, 5, 6], [5, 6, 5], [6, 5, 5]])
  }

  /// The instance `(1, 3)` is always enabled, but its ordinal changes in every step.
  @Test(arguments: [false, true])
  func fairnessFollowsTheChosenValues(isEachFair: Bool) throws {
    struct Alternating: Specification {
      var isEachFair = false
      var fairness: Fairness { isEachFair ? .weak.each : .weak }
      struct State: Variables {
        var firsts: Set<Int> = [1]
        var isDone = false
      }
      var actions: Actions<State> {
        Action("a", each: \.firsts, each: { s, x in s.firsts.union([x + 2]) }, fairness: fairness) { s, x, y in
          s.firsts.formSymmetricDifference([0])
          if (x, y) == (1, 3) { s.isDone = true }
        }
      }
      var properties: Properties<State> { Eventually("done") { s in s.isDone } }
    }
    let result = try check(Model("alternating", Alternating(isEachFair: isEachFair)))
    #expect(result.distinctStates == 4 && result.holds == isEachFair)
  }

  @Test func subsetsKeepTheKindOfCollection() {
    #expect([3, 1, 2].subsets() == [[], [3], [1], [2], [3, 1], [3, 2], [1, 2], [3, 1, 2]])
    #expect(Set(["a", "b", "c"]).subsets(ofSize: 2...) == [["a", "b"], ["a", "c"], ["b", "c"], ["a", "b", "c"]])
    #expect(["a": 1, "b": 2].keys.subsets(ofSize: ..<2) == [[], ["a"], ["b"]])
    #expect(Member.Set([0, 1, 3]).subsets(ofSize: 2...) == [[0, 1], [0, 3], [1, 3], [0, 1, 3]])
    #expect(Set<Int>().subsets() == [[]] && [1].subsets(ofSize: 2).isEmpty && [1].subsets(ofSize: -1).isEmpty)
    #expect((0..<100).subsets(ofSize: 2).count == 4950 && (0..<100).subsets(ofSize: 99...).count == 101)
  }

  @Test func tooManySubsetsAreAnError() {
    let error = #expect(throws: EvaluationError.self) { try catchingTraps { _ = (0..<200).subsets(ofSize: 100) } }
    #expect(error?.message == "there are too many subsets of 200 elements to enumerate")
  }

  @Test func aDictionaryIsBuiltFromItsKeys() {
    #expect(Dictionary(keys: ["a", "bc", "a"]) { $0.count } == ["a": 1, "bc": 2])
    #expect([Int: String?](keys: 0..<2, repeating: nil).count == 2)
  }
}
