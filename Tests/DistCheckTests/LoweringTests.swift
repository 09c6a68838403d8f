import DistCheck
import TestSupport
import Testing

/// A specification that cannot be checked throws an error instead of ending the test process.
@Suite(.timed) struct LoweringTests {
  /// A state with one field.
  struct Part<Value: BitwiseCopyable>: BitwiseCopyable { var part: Value }

  struct Uncounted: Finite {
    static var count: Int { [2][Int(CommandLine.argc)] }
    init(ordinal: Int) {}
    var ordinal: Int { 0 }
  }

  private func check<Value: BitwiseCopyable>(_ value: Value) throws {
    _ = try DistCheck.check(
      Sketch(Part(part: value)) {
        Action("Stay") { _ in
          true
        } then: { _ in
        }
      })
  }

  @Test func faultsOfTypes() throws {
    for isTrap in [false, true] {
      do {
        if isTrap { try check(Subset<Uncounted>()) } else { try check(Subset<Subset<Bounded<0, 30>>>()) }
        Issue.record("the type is not refused")
      } catch SpecificationError.typeFault(let type, let fault) {
        #expect(type.hasPrefix("State.part, of type Subset<"))
        #expect(fault.isTrap == isTrap)
      }
    }
  }

  @Test func faultOfAFairParameter() {
    #expect {
      try DistCheck.check(
        Sketch(0) {
          Action("Go", for: Uncounted.self, fairness: .weak.each) { _, _ in
            true
          } then: { _, _ in
          }
        })
    } throws: { error in
      if case SpecificationError.typeFault(let type, _) = error { type == "a parameter of action Go" } else { false }
    }
  }

  struct Sized<let n: Int>: Specification {
    enum Kind {}
    var leader: ID<Kind, n> = 0
    var names: [String] = []
    struct State: BitwiseCopyable { var isOn = false }
    var assumptions: Assumptions { Assume("the names are kept") { names == ["a", "b"] } }
    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Switch") { s in
        true
      } then: { s in
        s.isOn.toggle()
      }
    }
  }

  struct Configured<let n: Int>: Specification {
    struct Configuration: Equatable {
      var name = "cluster"
      var limit = 2
      static func == (left: Self, right: Self) -> Bool { left.name == right.name }
    }
    struct State: Variables { var count = 0 }

    var configuration = Configuration()
    var next: ((Int) -> Int)?
    var actions: Actions<State> {
      Action("Count") { s in s.count = min(next?(s.count) ?? s.count + 1, configuration.limit) }
    }
  }

  @Test func resizingDoesNotTrustTheEqualityOfAConstant() throws {
    let model = Model("nine", Configured<3>(configuration: .init(limit: 9)))
    #expect(try DistCheck.check(model.resized(to: Configured<4>.self)).distinctStates == 10)
  }

  @Test func aSmallModelKeepsEverythingWhenItIsSpecialized() throws {
    let model = Model("threes", small: Configured<3>(configuration: .init(limit: 9), next: { $0 + 3 }))
      .expects(.holds, distinctStates: 4)
    let specialized = model.resized(to: Configured<3>.self)
    #expect(specialized.expectation == model.expectation)
    #expect(try DistCheck.check(specialized).distinctStates == 4)
  }

  @Test func otherSizes() throws {
    let model = Model("three", Sized<3>(leader: 1, names: ["a", "b"]))
    #expect(try DistCheck.check(model.resized(to: Sized<4>.self)).holds)
    #expect(try DistCheck.check(model.resized(to: Sized<2>.self).resized(to: Sized<5>.self)).holds)
    #expect(throws: SpecificationError.constant("leader", reason: "1 is not a value of ID<Kind, 1>")) {
      try DistCheck.check(model.resized(to: Sized<1>.self))
    }
  }
}
