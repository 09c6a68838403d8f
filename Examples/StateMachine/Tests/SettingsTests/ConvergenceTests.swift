import DistCheck
import Testing

@Test func replicasConvergeWithoutDeletes() throws {
  let result = try check(Convergence(deletes: false))
  #expect(result.holds)
}

/// This test fails until the bug in `Replica.apply` is fixed.
@Test func replicasConverge() throws {
  let result = try check(Convergence())
  #expect(result.holds)
}
