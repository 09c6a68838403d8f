import DistCheck
@testable import Specs
import Testing

@Test func twoPhaseCommitIsConsistent() throws {
  let result = try check(TwoPhaseCommit<3>())
  #expect(result.holds)
}
