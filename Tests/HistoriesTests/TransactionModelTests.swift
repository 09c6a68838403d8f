import DistCheckHistories
import TestSupport
import Testing

/// Checks histories from simulated stores that provide one isolation level by construction, but not a stronger one.
@Suite(.timed) struct TransactionModelTests {
  @Test(.needs(.fullSize), arguments: [RecordedHistory.ObjectType.rwRegister, .listAppend])
  func construction(type: RecordedHistory.ObjectType) throws {
    for (isolation, level, stronger) in [
      (StoreSimulation.Isolation.serial, "strict-serializable", nil),
      (.snapshot, "strong-snapshot-isolation", "serializable"),
      (.forgetful, "strong-session-prefix", "snapshot-isolation"),
      (.committed, "strong-session-read-committed", "read-atomic"),
    ] {
      var violations = 0
      for seed in Scale.first(3, of: 0..<10) {
        var generator = SplitMix64(seed: seed)
        let history = try StoreSimulation.history(isolation, type: type, using: &generator)
        let checks = TransactionChecks()
        for model in Lattice.transactions.entries.map(\.model)
        where Lattice.transactions.implies(ConsistencyModel(level), model) {
          #expect(checks.verdict(of: history, for: model).holds == true, "\(type) \(isolation) \(seed) \(model.name)")
        }
        guard let stronger,
          case .violated(let violation) = checks.verdict(of: history, for: ConsistencyModel(stronger))
        else { continue }
        violations += 1
        #expect((1...8).contains(violation.core.count), "\(type) \(isolation) \(seed): \(violation.core)")
      }
      // Not every run happens to violate the stronger level.
      #expect(stronger == nil || violations > Scale.share(of: 5), "\(type) \(isolation)")
    }
  }
}
