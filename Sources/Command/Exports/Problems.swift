import DistCheckReporting

// Formats that list the findings at their source lines.
extension Run {
  var findings: [(model: ModelRun, finding: Finding)] {
    models.flatMap { model in model.findings.map { (model: model, finding: $0) } }
  }

  /// One line for each problem, in a compiler's format, for the problem matchers of editors:
  /// `Specs/raft.swift:120: error: two terms: violates "one leader"`.
  package var problems: [String] {
    findings.map { model, finding in
      "\(finding.source(in: model)):\(finding.line ?? 1): \(finding.level): \(finding.text(in: model))".visible()
    }
  }

  /// The findings as a GitLab Code Quality report, which merge requests show next to the source lines. The format is a
  /// subset of Code Climate's.
  package var codeQuality: String {
    let issues = findings.map { model, finding -> JSON in
      let lines = JSON.object(["begin": .integer(max(1, finding.line ?? 1))])
      return .object([
        "description": .string(finding.text(in: model).visible()),
        "check_name": .string("distcheck/\(finding.rule)"), "fingerprint": .string(finding.fingerprint(in: model)),
        "severity": finding.isWarning ? "minor" : "critical",
        "location": .object(["path": .string(model.path(of: finding.file)), "lines": lines]),
      ])
    }
    return "\(JSON.array(issues))\n"
  }

  /// The findings as GitHub Actions workflow commands, one per line. GitHub shows them at their lines in the changed
  /// files.
  package var annotations: [String] {
    func escaped(_ text: String) -> String { text.replacingScalars(["%": "%25", "\r": "%0D", "\n": "%0A"]) }
    func property(_ text: String) -> String { escaped(text.visible()).replacingScalars([":": "%3A", ",": "%2C"]) }
    return findings.map { model, finding in
      let location = "file=\(property(model.path(of: finding.file))),line=\(max(1, finding.line ?? 1))"
      let steps = finding.trace.map { "\n" + $0.steps.map { $0.title.visible() }.joined(separator: "\n") } ?? ""
      return "::\(finding.level) \(location),title=\(property(model.label ?? "distcheck"))::"
        + escaped(finding.message.visible() + steps)
    }
  }
}
