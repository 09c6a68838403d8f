import DistCheck
@testable import Specs
import TestSupport
import Testing

@Test(.timed) func twoPhaseCommitIsConsistent() throws {
  #expect(try check(TwoPhaseCommit<3>()).holds)
}
