import DistCheckReporting

/// What has come of the proofs of one model at several sizes.
struct ProofSweep {
  /// `nodes=3`, and whether it was proved.
  private var results: [(label: String, isProved: Bool)] = []
  /// Each set of invariants that was found: where, and for which sizes it was enough.
  private var inferences: [(lemmas: [String], labels: [String])] = []

  /// The next proof begins with these.
  var lemmas: [String] {
    var seen: Set<String> = []
    return inferences.flatMap(\.lemmas).filter { seen.insert($0).inserted }
  }

  /// - Returns: The size whose invariants were enough for this one, if there is one.
  mutating func add(_ report: ProofReport, as label: String) -> String? {
    results.append((label, report.isProved))
    guard report.isProved, !report.found.isEmpty else { return nil }
    guard let index = inferences.firstIndex(where: { Set(report.found).isSubset(of: $0.lemmas) }) else {
      inferences.append((report.found, [label]))
      return nil
    }
    inferences[index].labels.append(label)
    return inferences[index].labels[0]
  }

  mutating func addFailure(as label: String) { results.append((label, false)) }

  var summary: [String] {
    let list = { (isProved: Bool) in results.filter { $0.isProved == isProved }.map(\.label).joined(separator: "; ") }
    var lines = [("proved for", list(true)), ("not proved for", list(false))].filter { !$1.isEmpty }.map {
      "\($0) \($1)"
    }
    lines += inferences.map {
      "the invariants that were found for \($0.labels[0]) are enough for \($0.labels.joined(separator: "; "))"
    }
    return lines + ["nothing is claimed for other values"]
  }
}
