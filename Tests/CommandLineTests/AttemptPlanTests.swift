import DistCheckDriver
import DistCheckKernel
import DistCheckReporting
import TestSupport
import Testing

@testable import DistCheckCommandLine

@Suite(.timed) struct AttemptPlanTests {
  private static let finished: Attempt.Reason = .analysisFinished(after: .seconds(2))
  private static let reasons: [Attempt.Reason] =
    [.needsOptimizedBuild, .cannotMergeCalls, finished] + [2, 3, 4, 8].map { .networkIsFull(capacity: $0) }

  /// The attempts that follow the first, if each ends with the next reason.
  private func attempts(of plan: AttemptPlan, _ reasons: Attempt.Reason...) -> [Attempt?] {
    var attempt: Attempt? = plan.first
    return reasons.map { reason in
      attempt = attempt.flatMap { plan.next(after: $0, because: reason) }
      return attempt
    }
  }

  @Test func aPlainSearchHasOneAttempt() {
    let plan = AttemptPlan()
    #expect(plan.first == Attempt(build: .requested, networkCapacity: nil, reduction: .none))
    for reason in Self.reasons { #expect(plan.next(after: plan.first, because: reason) == nil, "\(reason)") }
  }

  @Test func aTrialIsFollowedByTheRequestedBuild() {
    let plan = AttemptPlan(hasTrial: true)
    #expect(plan.first.build == .trial)
    #expect(attempts(of: plan, .needsOptimizedBuild, .needsOptimizedBuild) == [Attempt(build: .requested), nil])
  }

  @Test func flatCodeIsFollowedByOrdinaryCodeOnce() {
    let early = Attempt.Reason.flatCodeHasFailed(because: "layout", hasSearched: false)
    let late = Attempt.Reason.flatCodeHasFailed(because: "results", hasSearched: true)
    #expect(attempts(of: AttemptPlan(), late, late) == [Attempt(build: .ordinary(because: "results")), nil])

    // The checkpoint of the first search would be in the way.
    let plan = AttemptPlan(mayRepeatSearch: false)
    #expect(attempts(of: plan, early) == [Attempt(build: .ordinary(because: "layout"))])
    #expect(attempts(of: plan, late) == [nil])
  }

  @Test func reductionsAreTriedInOrder() {
    #expect(
      attempts(of: AttemptPlan(firstReduction: .mergedCalls), .cannotMergeCalls, Self.finished, Self.finished) == [
        Attempt(reduction: .whileAnalyzing), Attempt(reduction: .analyzed(after: .seconds(2))),
        nil,
      ])
  }

  @Test func aNetworkGrowsToTheLastCapacity() {
    let plan = AttemptPlan(networkCapacities: [2, 4, 8])
    #expect(
      attempts(of: plan, .networkIsFull(capacity: 2), .networkIsFull(capacity: 4), .networkIsFull(capacity: 8)) == [
        Attempt(networkCapacity: 4), Attempt(networkCapacity: 8), nil,
      ])
    #expect(plan.first.settings.isEmpty && Attempt(networkCapacity: 4).settings == ["networkCapacity=4"])
  }

  @Test func aNetworkWithItsOwnCapacityDoesNotGrow() {
    let plan = AttemptPlan(networkCapacities: [2, 4, 8])
    #expect(attempts(of: plan, .networkIsFull(capacity: 4)) == [nil])
    #expect(attempts(of: plan, .networkIsFull(capacity: 2), .networkIsFull(capacity: 2)).last == .some(nil))
  }

  @Test func aLargerNetworkIsAnalysedAgain() {
    let plan = AttemptPlan(firstReduction: .mergedCalls, networkCapacities: [2, 4])
    let all = attempts(of: plan, .cannotMergeCalls, Self.finished, .networkIsFull(capacity: 2))
    #expect(all.last == Attempt(networkCapacity: 4, reduction: .mergedCalls))
  }

  @Test func noSequenceOfReasonsRepeatsAnAttempt() {
    let plan = AttemptPlan(hasTrial: true, firstReduction: .mergedCalls, networkCapacities: [2, 4, 8])
    func longest(after path: [Attempt]) -> Int {
      let next = Self.reasons.compactMap { plan.next(after: path.last!, because: $0) }
      #expect(!next.contains(where: path.contains))
      return next.filter { !path.contains($0) }.map { longest(after: path + [$0]) }.max() ?? path.count
    }
    // A trial, and three reductions for each of three capacities.
    #expect(longest(after: [plan.first]) == 10)
  }

  @Test func theLoopEndsWithAReportOrWithTheLastResult() async throws {
    let plan = AttemptPlan(hasTrial: true)
    let reported = try await plan.run("m") { $0.build == .trial ? .retry(.needsOptimizedBuild) : .report("holds") }
    #expect(reported.result == "holds" && reported.attempt.build == .requested)

    let kept = try await plan.run("m") { _ in Attempt.Outcome("fails", unless: .networkIsFull(capacity: 2)) }
    #expect(kept.result == "fails" && kept.attempt == plan.first)

    await #expect(throws: CommandError.self) {
      try await plan.run("m") { _ in Attempt.Outcome<String>.retry(.cannotMergeCalls) }
    }
  }

  @Test func aFullNetworkIsNotRecognisedByItsMessage() {
    var fault = Report.Fault(message: "a network of capacity 32 is full", line: nil, frames: [])
    #expect(Attempt.Reason(fault) == nil)

    fault.message = "no room"
    fault.capacityError = CapacityError(.network, capacity: 32)
    #expect(Attempt.Reason(Report.Fault(json: fault.json)) == .networkIsFull(capacity: 32))
  }
}
