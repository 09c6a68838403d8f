import DistCheckReporting

extension Exhibit {
  var scenario: [String] {
    var lines = ["Scenario(\("\(model), step by step".swiftLiteral), \(trace.declaration ?? "<#specification#>")) {"]
    lines += trace.earlierSteps.map { "  \($0.swiftLiteral)" }
    for (index, step) in trace.steps.enumerated() {
      if index > 0 { lines.append("  \(step.title.swiftLiteral)") }
      if index == trace.loop {
        lines.append(
          "  // \(index == trace.steps.count - 1 ? "The system stops here forever." : "The rest repeats forever.")")
      }
    }
    return lines + ["}"] + trace.modifiers + (outcome.map { [".expects(\($0))"] } ?? [])
  }

  /// The expected outcome, as Swift source, of a scenario that replays a counterexample. Nil for a temporal property,
  /// since scenarios do not check those.
  static func outcome(violating name: String, _ kind: String) -> String? {
    kind == "deadlock"
      ? ".deadlocks" : ["always", "step", "refinement"].contains(kind) ? ".violates(\(name.swiftLiteral))" : nil
  }
}

extension String {
  fileprivate var swiftLiteral: String {
    let text = unicodeScalars.map {
      [.control, .lineSeparator, .paragraphSeparator].contains($0.properties.generalCategory)
        || $0.properties.isBidiControl || $0.isASCII && "\"\\".unicodeScalars.contains($0)
        ? $0.escaped(asASCII: true) : String($0)
    }
    return "\"\(text.joined())\""
  }
}
