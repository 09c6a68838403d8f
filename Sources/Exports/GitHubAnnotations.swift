import DistCheckReporting

extension Run {
  /// Workflow commands of GitHub Actions, one a line: findings appear at their lines in the changed files.
  public var annotations: [String] {
    models.flatMap { model in
      model.findings.map { finding in
        let line = "\(max(1, finding.line ?? 1))"
        let values = [("file", model.specification), ("line", line), ("title", model.label ?? "distcheck")]
        let properties = values.map { "\($0)=\(Self.escaped($1, isProperty: true))" }.joined(separator: ",")
        let steps = finding.trace.map { "\n" + $0.steps.map { $0.title.visible() }.joined(separator: "\n") } ?? ""
        return "::\(finding.isWarning ? "warning" : "error") \(properties)::"
          + Self.escaped(finding.message.visible() + steps, isProperty: false)
      }
    }
  }

  /// Escapes the characters that are special in a workflow command.
  private static func escaped(_ text: String, isProperty: Bool) -> String {
    let text = (isProperty ? text.visible() : text).replacingScalars(["%": "%25", "\r": "%0D", "\n": "%0A"])
    return isProperty ? text.replacingScalars([":": "%3A", ",": "%2C"]) : text
  }
}
