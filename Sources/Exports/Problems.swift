import DistCheckReporting

extension Run {
  /// One line for each problem, in a compiler's format, for the problem matchers of editors:
  /// `Specs/raft.swift:120: error: two terms: violates "one leader"`.
  public var problems: [String] {
    models.flatMap { model in
      model.findings.map { finding in
        let location = "\(model.specification):\(finding.line ?? 1)"
        let subject = model.label.map { "\($0): " } ?? ""
        return "\(location): \(finding.isWarning ? "warning" : "error"): \(subject)\(finding.message)".visible()
      }
    }
  }
}
