import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// Puts one error at each position of a block in turn. There are enough states to fill blocks of 64 for one worker.
@Suite(.timed) struct BlockPlaceTests {
  private typealias Leaf = Bounded<0, 640>

  /// The root has a step to every leaf, and each leaf has one back.
  private func system(
    deadlock: Int? = nil, outside: Int? = nil, @PropertiesBuilder<Leaf> properties: () -> Properties<Leaf> = { [] }
  ) -> Sketch<Leaf> {
    Sketch(
      0, constraint: { s in s.value != outside }, mayStop: { _ in false },
      actions: {
        Action("Go", for: Leaf.self) { s, leaf in
          s == 0 && leaf != 0
        } then: { s, leaf in
          s = leaf
        }
        Action("Return") { s in
          s.value != deadlock
        } then: { s in
          s = 0
        }
      },
      properties: properties)
  }

  private func result(_ system: Sketch<Leaf>) throws -> CheckResult {
    Checker(try system.lowered(), options: SearchOptions(threads: 1, storage: .full)).check()
  }

  @Test func everyPlace() throws {
    // Tries the positions near block boundaries first.
    let leaves = (1...640).filter { ($0 + 1) % 64 < 4 } + (1...640).filter { ($0 + 1) % 64 >= 4 }
    for leaf in Scale.every(small: 3, of: Scale.first(small: 6, ci: 40, of: leaves)) {
      let deadlock = try result(system(deadlock: leaf))
      #expect(deadlock.properties.last?.trace?.steps.last?.state == .integer(leaf), "deadlock at \(leaf)")
      let invariant = try result(system { Always("not there") { s in s.value != leaf } })
      #expect(invariant.properties[0].trace?.steps.last?.state == .integer(leaf), "invariant at \(leaf)")
      let step = try result(system { Step("not to there") { _, t in t.value != leaf } })
      #expect(step.properties[0].trace?.steps.last?.state == .integer(leaf), "step to \(leaf)")
      let goal = try result(system { Sometimes("there") { s in s.value == leaf } })
      #expect(goal.holds, "witness at \(leaf)")
      let constraint = try result(system(outside: leaf))
      #expect(constraint.distinctStates == 640 && constraint.statesOutsideConstraint == 1, "outside at \(leaf)")
    }
  }
}
