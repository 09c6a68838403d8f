extension ProofComparison {
  /// `diff` must report "the same" if and only if two versions have the same initial states and the same steps.
  mutating func compareVersions(of specifications: [ProofSpecification]) async throws {
    try write(specifications, .second, to: Self.secondFile)
    let cases = specifications.flatMap { specification in
      // A stricter guard can only remove steps, so equal step counts mean that the steps are the same.
      let steps = [.opposites, .otherGuard].map { (role: ProofSpecification.Role) in
        plain[specification.model(role)]?.generatedStates
      }
      let expectations: [(role: ProofSpecification.Role, isSame: Bool)] = [
        (.opposites, true), (.otherStart, false), (.otherGuard, steps[0] == steps[1]),
      ]
      return expectations.map { (specification: specification, model: specification.model($0.role), isSame: $0.isSame) }
    }

    let outcome = try await command.run(
      ["diff", Self.firstFile, Self.secondFile, "--optimize", "never"] + cases.flatMap { ["--model", $0.model] }
        + Self.timeout)

    // `diff` has no JSON output. For each model, it prints a line that starts with the name,
    // followed by indented lines.
    let lines = outcome.output.split(separator: "\n")
    for (specification, model, isSame) in cases {
      guard let start = lines.firstIndex(where: { $0.hasPrefix("\(model):") }) else {
        differs(specification, model, "diff", "no report", Self.summary(of: outcome))
        continue
      }

      count(isSame ? .same : .changed)
      if lines[start].hasPrefix("\(model): the same") != isSame {
        let said = [lines[start]] + lines[(start + 1)...].prefix { $0.hasPrefix(" ") }.prefix(1)
        differs(specification, model, "diff", isSame ? "nothing has changed" : "a change is missed", said.joined())
      }
    }
  }
}
