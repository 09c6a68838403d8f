import Foundation

/// Compares the formulas that proofs use with the compiled code. `Tests/agreement --random` runs this comparison.
extension Comparison {
  /// The differences between the formulas and the compiled code, in reachable and random states. Parts that cannot be
  /// translated are left out.
  ///
  /// - Parameter mayRefuse: Whether it is acceptable for the command to refuse a model.
  func formulaDifferences(_ batch: [(seed: Int, expected: Expected)], mayRefuse: Bool = true) async throws
    -> [Difference]
  {
    // Use the same file name as `differences`, so that both comparisons share their cached builds.
    let name = "random-\(batch.map { "\($0.seed)" }.joined(separator: "-")).swift"
    let file = command.folder.appending(path: name)
    let sources = batch.map { Renderer($0.expected.specification).source() }
    try Data(("import DistCheck\n\n" + sources.joined(separator: "\n")).utf8).write(to: file)
    defer { try? FileManager.default.removeItem(at: file) }
    var found: [Difference] = []
    for (seed, expected) in batch {
      for (model, _) in expected.models {
        let arguments = ["--model", model.name, "--self-check", "2000", "--timeout", "20s", "--json"]
        let outcome = try await command.run(["prove", name] + arguments)
        let report = try? JSONSerialization.jsonObject(with: Data(outcome.output.utf8)) as? [String: Any]
        // Other comparisons check that the model compiles, and that a refusal is justified.
        let differences = report?["differences"] as? [String] ?? (mayRefuse ? [] : ["no report: \(outcome.errors)"])
        for difference in differences.prefix(1) {
          found.append(Difference(seed: seed, model: model.name, run: "", kind: "formulas", details: difference))
        }
      }
    }
    return found
  }
}
