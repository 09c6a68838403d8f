import DistCheckReporting

struct ProofSweep {
  private enum Verdict: String, CaseIterable {
    case proved, violated
    case open = "not proved"
  }

  /// The verdict for each size, with a label such as `nodes=3`.
  private var results: [(label: String, verdict: Verdict)] = []
  /// Each set of inferred invariants, with the sizes at which it completed the proof. It was inferred at the first of
  /// those sizes.
  private var inferences: [(lemmas: [String], labels: [String])] = []

  /// The invariants inferred so far, which the next proof starts from.
  var lemmas: [String] {
    var seen: Set<String> = []
    return inferences.flatMap(\.lemmas).filter { seen.insert($0).inserted }
  }

  /// - Returns: The earlier size whose invariants were enough for this size, if any.
  mutating func add(_ report: ProofReport, as label: String) -> String? {
    results.append((label, report.isProved ? .proved : report.isViolated ? .violated : .open))
    guard report.provesProperties, !report.found.isEmpty else { return nil }
    guard let index = inferences.firstIndex(where: { Set(report.found).isSubset(of: $0.lemmas) }) else {
      inferences.append((report.found, [label]))
      return nil
    }
    inferences[index].labels.append(label)
    return inferences[index].labels[0]
  }

  mutating func addFailure(as label: String) { results.append((label, .open)) }

  var summary: [String] {
    var lines = Verdict.allCases.compactMap { verdict in
      let labels = results.filter { $0.verdict == verdict }.map(\.label)
      return labels.isEmpty ? nil : "\(verdict.rawValue) for \(labels.joined(separator: "; "))"
    }
    lines += inferences.map {
      "the invariants found for \($0.labels[0]) are enough for \($0.labels.joined(separator: "; "))"
    }
    return lines + ["other values were not checked"]
  }
}
