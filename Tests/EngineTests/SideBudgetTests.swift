import DistCheckKernel
import TestSupport
import Testing

/// Each piece of work in these tests runs until the budget stops it, so no test depends on the machine's speed.
@Suite(.timed) struct SideBudgetTests {
  private func spin(_ work: SideWork, in budget: SideBudget, atMost time: Duration? = nil) {
    budget.run(work, atMost: time) { limit in while !limit.isReached {} }
  }

  @Test func finishedWorkLeavesNoRecord() {
    let budget = SideBudget(timeout: .seconds(3_600))
    #expect(budget.run(.iterationOrder) { _ in 7 } == 7)
    #expect(budget.unfinished.isEmpty)
  }

  @Test func theTimeLimitCostsTheVerdict() {
    let budget = SideBudget(timeout: .zero)
    spin(.iterationOrder, in: budget)

    #expect(budget.unfinished == [.init(.iterationOrder, .timeout)])
    #expect(budget.stopReason == .timeout)
  }

  @Test func adviceDoesNotCostTheVerdict() {
    let budget = SideBudget(timeout: .zero)
    spin(.growth, in: budget)

    #expect(budget.unfinished == [.init(.growth, .timeout)])
    #expect(budget.stopReason == nil)
    #expect(budget.unfinished.notes.isEmpty)
  }

  @Test func aShareThatEndsIsOnlyReported() {
    let budget = SideBudget()
    spin(.iterationOrder, in: budget, atMost: .milliseconds(1))

    #expect(budget.stopReason == nil)
    #expect(budget.unfinished.notes.map { $0.hasPrefix("the test of iteration orders was stopped early") } == [true])
  }

  @Test func aRunThatEndsAtItsTimeLimitCanAllowMoreWork() {
    let budget = SideBudget(timeout: .zero)
    #expect(budget.isExhausted)
    budget.allow(.milliseconds(1))
    spin(.clock, in: budget)

    #expect(budget.unfinished == [.init(.clock, .share)])
  }
}
