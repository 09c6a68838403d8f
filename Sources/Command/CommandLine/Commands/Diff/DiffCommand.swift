import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

struct DiffCommand: AsyncParsableCommand, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "diff",
    abstract: "Show which verdicts, actions, states and steps differ between two versions of a specification.",
    discussion: """
      Each version is a file, or a file at a git revision, as in HEAD~1:Specs/raft.swift. For models with up to \
      200,000 states, the states are also compared, using the fields that both versions have.
      """)

  @Argument(help: "The old version.", completion: .swiftFile)
  var old: String

  @Argument(help: "The new version.", completion: .swiftFile)
  var new: String

  @OptionGroup var models: ModelsOption

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "The time limit for each model, such as 90s or 5m. (default: 60s)"
  var limit: TimeLimit { timeout.limit ?? TimeLimit(seconds: 60, "60s") }

  @OptionGroup var optimization: OptimizationOption

  func run() async throws {
    let old = try await SpecificationVersion(self.old, optimization.value)
    let new = try await SpecificationVersion(self.new, optimization.value)
    let names = new.models.map(\.name)
    let all = names + old.models.map(\.name).filter { !names.contains($0) }
    for name in models.names where !all.contains(name) {
      throw CommandError(.usage, "--model: neither version has a model named \"\(name)\"")
    }

    var isSettled = true
    for name in all where models.names.isEmpty || models.names.contains(name) {
      if Interrupts.count > 0 { throw CommandError(.inconclusive, "interrupted") }
      guard let before = try await old.model(named: name) else {
        Terminal.print("\(name): only in \(new.name)")
        continue
      }
      guard let after = try await new.model(named: name) else {
        Terminal.print("\(name): only in \(old.name)")
        continue
      }
      if try await !compare(before, after) { isSettled = false }
    }
    if !isSettled { throw ExitCode(.inconclusive) }
  }

  /// - Returns: Whether both versions have a verdict, and few enough states to be compared.
  private func compare(_ old: ModelVersion, _ new: ModelVersion) async throws -> Bool {
    let first = try await old.check(milliseconds: limit.millisecondsLeft)
    let second = try await new.check(milliseconds: limit.millisecondsLeft)

    var lines: [String] = []
    if first.finding != second.finding {
      lines.append("\(first.finding) → \(second.finding)")
      lines += counterexample(of: second, in: new) ?? counterexample(of: first, in: old) ?? []
    }
    lines += difference("actions", first.shownActions.map(\.name), second.shownActions.map(\.name))
    lines += difference("properties", first.properties.map(\.name), second.properties.map(\.name))
    lines += difference("quantities", first.quantities.valueLines(.plain), second.quantities.valueLines(.plain))
    let states = try await self.states(old, new)
    lines += states ?? ["there are too many states to compare"]

    let title = Terminal.outputStyle.bold(new.compiled.model.name)
    Terminal.print(lines.isEmpty ? "\(title): the same, \(second.finding)" : "\(title):")
    let notes = [first, second].map(\.facts.fixedInputs.notes)
    lines +=
      notes[0] == notes[1]
      ? notes[0] : notes[0].map { "in \(old.name), \($0)" } + notes[1].map { "in \(new.name), \($0)" }
    for line in lines { Terminal.print("  \(line)") }
    return first.verdict != .inconclusive && second.verdict != .inconclusive && states != nil
  }

  private func counterexample(of report: Report, in version: ModelVersion) -> [String]? {
    guard let trace = report.counterexample else { return nil }
    let lines = trace.text(Terminal.outputStyle, columns: Terminal.columns - 4)
    return ["\(report.finding) in \(version.name):"] + (lines + trace.explanation).map { "  \($0)" }
  }

  /// Describes how the states and steps of the two versions differ. Returns nil if there are too many states.
  private func states(_ old: ModelVersion, _ new: ModelVersion) async throws -> [String]? {
    let summaries = (old: try await old.summary(), new: try await new.summary())
    let failures = [(old, summaries.old), (new, summaries.new)].compactMap { version, summary in
      summary?.failure.map { "the states are not compared, because \(version.name) fails: \($0)" }
    }
    guard failures.isEmpty else { return failures }
    guard var first = summaries.old, var second = summaries.new else { return nil }

    var lines = difference("fields", first.fields, second.fields)
    if !lines.isEmpty {
      let common = first.fields.filter { second.fields.contains($0) }
      guard !common.isEmpty, let one = try await old.summary(fields: common),
        let other = try await new.summary(fields: common)
      else { return lines }
      first = one
      second = other
    }

    lines += try await missing(from: first, in: second, new, "new")
    lines += try await missing(from: second, in: first, old, "gone")
    lines += try await initial(of: second, butNotOf: first, new)
    lines += try await initial(of: first, butNotOf: second, old)
    guard lines.isEmpty else { return lines }

    let old = Set(first.transitions)
    let new = Set(second.transitions)
    if old == new { return [] }
    let added = grouped(new.subtracting(old).count)
    let removed = grouped(old.subtracting(new).count)
    return ["the states are the same, but the steps between them differ: \(added) added, \(removed) removed"]
  }

  private func difference(_ what: String, _ old: [String], _ new: [String]) -> [String] {
    let changes =
      new.filter { !old.contains($0) }.map { "+ \($0)" } + old.filter { !new.contains($0) }.map { "− \($0)" }
    return changes.isEmpty ? [] : ["\(what): \(changes.joined(separator: ", "))"]
  }

  private func missing(
    from others: Event.Summary, in summary: Event.Summary, _ version: ModelVersion, _ word: String
  ) async throws -> [String] {
    let known = Set(others.states)
    let count = Set(summary.states).subtracting(known).count
    guard let index = summary.states.firstIndex(where: { !known.contains($0) }) else { return [] }
    let head =
      "\(grouped(count)) \(count == 1 ? "state is" : "states are") \(word); a shortest path to one, in \(version.name):"
    return try await [head] + version.traceLines(to: index)
  }

  private func initial(
    of summary: Event.Summary, butNotOf others: Event.Summary, _ version: ModelVersion
  ) async throws -> [String] {
    let states = Set(summary.states.prefix(summary.initialCount)).intersection(others.states)
      .subtracting(others.states.prefix(others.initialCount))
    guard let index = summary.states.firstIndex(where: states.contains) else { return [] }
    let head =
      states.count == 1
      ? "1 state is initial only in \(version.name):"
      : "\(grouped(states.count)) states are initial only in \(version.name), for example:"
    return try await [head] + version.traceLines(to: index)
  }
}
