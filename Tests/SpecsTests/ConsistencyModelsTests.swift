import DistCheck
import Foundation
import TestSupport
import Testing

@testable import Specs

/// The smallest histories that distinguish consistency models are as small as those that
/// `Tests/Oracles/consistency.py --witnesses` finds.
@Test(.timed) func witnessesAreSmallest() throws {
  struct Witness: Decodable {
    var holds: String
    var fails: String
    var size: Int
  }
  let file = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .appending(path: "HistoriesTests/Fixtures/witnesses.ndjson")
  let witnesses = try String(contentsOf: file, encoding: .utf8).split(separator: "\n").map {
    try JSONDecoder().decode(Witness.self, from: Data($0.utf8))
  }
  let models = ConsistencyModels<1, 1>.models.filter { $0.name.contains(" does not imply ") }
  #expect(models.count == witnesses.count)
  for model in Scale.first(3, of: models) {
    let witness = witnesses.first { model.name == "\($0.holds) does not imply \($0.fails)" }
    let trace = try check(model).counterexample
    let operations = trace?.steps.filter { ["Read", "Write"].contains($0.action) }
    #expect(operations?.count == witness?.size, "\(model.name)")
  }
}
