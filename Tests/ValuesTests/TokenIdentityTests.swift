import DistCheckKernel
import DistCheckSearch
import DistCheck
import TestSupport
import Testing

@Suite(.timed) struct TokenIdentityTests {
  struct Settings { var names: [String] = [] }

  /// The state has only bounded types, so reports do not list these constants.
  struct Constants: Specification {
    var amounts: [Int] = [1]
    var members: Set<Int> = [1, 2, 3]
    var weights: [String: Int] = ["a": 1, "b": 2]
    var title: String = ""
    var settings: Settings = Settings()

    struct State: Variables { var sum: Int = 0 }
    var actions: Actions<State> { Action("idle") { _ in } }
    var properties: Properties<State> { return [] }
  }

  private func token(_ fingerprint: UInt32) -> ReplayToken {
    ReplayToken(Path(initial: 0, choices: []), failing: nil, fingerprint: fingerprint)
  }

  private func expectDistinct(_ systems: [TransitionSystem]) {
    for (index, system) in systems.enumerated() {
      #expect(systems.indices.filter { systems[$0].accepts(token(system.fingerprint)) } == [index])
      #expect(system.accepts(token(system.basicFingerprint)), "a token of an earlier release")
    }
  }

  private var variants: [Constants] {
    [
      Constants(), Constants(amounts: [5]), Constants(amounts: [1, 1]), Constants(members: [1, 2]),
      Constants(weights: ["a": 2, "b": 1]), Constants(title: "x"), Constants(settings: Settings(names: ["a", "b"])),
      Constants(settings: Settings(names: ["a, b"])),
    ]
  }

  @Test func everyConstantIdentifiesTheModel() throws {
    expectDistinct(try variants.map { try $0.lowered() })
  }

  @Test func theOrderOfASetDoesNotChangeTheToken() throws {
    var members = Set<Int>(minimumCapacity: 100)
    members.formUnion([3, 2, 1])
    #expect(try Constants(members: members).lowered().fingerprint == Constants().lowered().fingerprint)
  }

  @Test func modelsWithClosuresDifferByName() throws {
    let machine = Machine(Holder(field: 0)) { Action("idle") { _ in } }
    expectDistinct(try ["one", "other"].map { try Model($0, machine).lowered() })
  }
}
