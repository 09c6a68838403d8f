import DistCheckHistories
import DistCheckLogs

/// A compact notation for histories. Steps are separated by semicolons, and values are EDN.
///
///     0 write 1            process 0 invokes a write, which then ends as ok with the same value
///     0 read nil -> 1      it ends with another value
///     0 write 1 ?          it ends as info; with `!` it fails
///     0 write 1 (          only the invocation
///     0 read 1 )           only the completion
enum Script {
  static func edn(_ script: String) -> String {
    script.split(separator: ";").flatMap { step in
      let words = step.split(separator: " ", maxSplits: 2)
      let end = words[2].suffix(2).first == " " && "?!()".contains(words[2].last!) ? words[2].last : nil
      let values = words[2].dropLast(end == nil ? 0 : 2).split(separator: " -> ")
      func event(_ type: String, _ value: Substring) -> String {
        "{:process \(words[0]), :type :\(type), :f :\(words[1]), :value \(value)}"
      }
      let type = end == "?" ? "info" : end == "!" ? "fail" : "ok"
      return (end == ")" ? [] : [event("invoke", values[0])]) + (end == "(" ? [] : [event(type, values.last!)])
    }.joined(separator: "\n")
  }

  static func history(_ script: String, _ options: ReadingOptions = ReadingOptions()) throws(LogError)
    -> RecordedHistory
  {
    try RecordedHistory(parsing: edn(script), options: options)
  }
}

extension RecordedHistory {
  func report(_ models: String...) -> HistoryReport {
    HistoryReport(checking: self, file: "text", models: models.map { ConsistencyModel(resolving: $0)! })
  }

  /// Returns `holds`, `violated` or `inconclusive`, or `refused` if the verdict depends on information
  /// that the file lacks.
  func answer(_ model: String) -> String {
    let report = report(model)
    return report.refusal == nil ? report.summary.rawValue : "refused"
  }
}

extension HistoryReport {
  /// One summary for each kind of anomaly, with its count and witnesses, such as `lost 2: 5, 7`.
  var listed: [String] {
    anomalies.map {
      "\($0.name) \($0.count)" + ($0.witnesses.isEmpty ? "" : ": \($0.witnesses.joined(separator: ", "))")
    }
  }

  /// The anomalies that the report prints, although a model that forbids them is not violated.
  ///
  /// - Parameter isViolated: Whether a model is violated. Defaults to the report's own verdict.
  func contradictions(isViolated: ((ConsistencyModel) -> Bool?)? = nil) -> [String] {
    anomalies.flatMap { anomaly in
      findings.filter { finding in
        anomaly.violates(finding.model, in: lattice)
          && !(isViolated?(finding.model) ?? (finding.verdict.holds == false))
      }.map { "\(anomaly.name), but \($0.model.name) is not violated" }
    }
  }
}
