import DistCheckConformance
import DistCheckMessages
import DistCheckReporting
import DistCheck
import TestSupport

@testable import DistCheckMappings

/// Verifies logs within the test process. The files are called a, b and c.
struct ValueLogVerifier {
  private let workspace: Workspace
  var thresholds = VerificationThresholds()
  var strategy = Request.Verification.Strategy.automatic
  var triesAllOrders = false

  init() throws { workspace = try Workspace() }

  func callAsFunction(_ logs: [String]..., by mapping: some LogMapping) throws -> VerificationReport {
    try self(files: logs, by: mapping)
  }

  func callAsFunction(files: [[String]], by mapping: some LogMapping) throws -> VerificationReport {
    let names = Array(["a", "b", "c"].prefix(files.count))
    let paths = try zip(names, files).map { try workspace.write($0, $1.map { $0 + "\n" }.joined()).path }
    var request = Request.Verification(log: .init(paths: paths, names: names, configurations: []), mapping: "m")
    request.strategy = strategy
    request.triesAllOrders = triesAllOrders
    request.memory = 1 << 40
    return try LogVerification.report(
      of: try mapping.specification.lowered(), request, specification: "s", pattern: nil, thresholds: thresholds
    ) { MappedLog(mapping) }
  }
}

extension VerificationReport {
  func hasNote(_ text: String) -> Bool { notes.contains { $0.contains(text) } }

  /// What the report says about the steps that a rejected line may stand for.
  var details: [String] { rejection?.candidates.flatMap(\.details) ?? [] }
}
