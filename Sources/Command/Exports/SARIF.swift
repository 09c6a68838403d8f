import DistCheckReporting
import DistCheckRuntime

/// The limits of GitHub's code scanning, which rejects the whole file if any limit is exceeded.
package struct SARIFLimits {
  package var results = 25_000
  /// The maximum number of steps in a trace. GitHub accepts 10,000, but displays only 1,000 of them.
  package var steps = 1_000
  /// The file size. GitHub's limit applies to the compressed file, which is never larger than the uncompressed one.
  package var bytes = 9_900_000
  /// The number of Unicode scalars in one message.
  package var text = 20_000

  package init() {}
}

extension Run {
  /// Findings in the Static Analysis Results Interchange Format, version 2.1.0 (OASIS 2020). A counterexample is a code flow
  /// that steps through the declarations of its actions, with the state after each step.
  ///
  /// The file stays within GitHub's limits, and says what it had to leave out to do so.
  package func sarif(version: String) -> String { sarif(version: version, limits: SARIFLimits()) }

  package func sarif(version: String, limits: SARIFLimits) -> String {
    let all = findings
    var rules: [String] = []
    for (_, finding) in all where !rules.contains(finding.rule) { rules.append(finding.rule) }
    let writer = SARIFWriter(rules: rules, limits: limits)
    let driver = JSON.object([
      "name": "distcheck", "version": .string(version), "rules": .array(rules.map(writer.rule)),
    ])

    // Allocate space to errors before warnings, and to all findings before any trace steps.
    var room = limits.bytes - driver.description.utf8.count - 1_000
    var results: [Int: JSON] = [:]
    let order = all.indices.filter { !all[$0].finding.isWarning } + all.indices.filter { all[$0].finding.isWarning }
    for index in order.prefix(limits.results) {
      let result = writer.result(all[index].finding, all[index].model)
      if Self.fits(result, in: &room) { results[index] = result }
    }

    var abridged = 0
    for index in order {
      guard let result = results[index], let trace = all[index].finding.trace else { continue }
      let flow = [true, false].lazy.map { writer.codeFlow(trace, all[index].model, withStates: $0) }.enumerated()
        .first { Self.fits($1, in: &room) }
      if let flow { results[index] = result.with("codeFlows", .array([flow.element])) }
      if flow?.offset != 0 { abridged += 1 }
    }

    var run = JSON.object([
      "tool": .object(["driver": driver]), "columnKind": "unicodeCodePoints",
      "results": .array(all.indices.compactMap { results[$0] }),
    ])

    var notices = gaps.map(writer.notice).filter { Self.fits($0, in: &room) }
    if results.count < all.count || abridged > 0 || notices.count < gaps.count {
      let text =
        "To fit the size limit, \(all.count - results.count) findings are left out, \(abridged) lack states or steps, "
        + "and \(gaps.count - notices.count) notes on skipped work are left out."
      notices.append(.object(["level": "warning", "message": writer.message(text)]))
    }
    if !notices.isEmpty {
      let invocation = JSON.object(["executionSuccessful": true, "toolExecutionNotifications": .array(notices)])
      run = run.with("invocations", .array([invocation]))
    }

    let log = JSON.object([
      "$schema": "https://json.schemastore.org/sarif-2.1.0.json", "version": "2.1.0", "runs": .array([run]),
    ])
    return "\(log)\n"
  }

  /// Subtracts the size of a value, with its key and commas, from `room`. Returns false if the value does not fit.
  private static func fits(_ value: JSON, in room: inout Int) -> Bool {
    let size = value.description.utf8.count + 16
    if size > room { return false }
    room -= size
    return true
  }
}

private struct SARIFWriter {
  let rules: [String]
  let limits: SARIFLimits

  /// In a message, braces enclose placeholders (section 3.11.5), and `[text](target)` is a link (section 3.11.6).
  func message(_ text: String) -> JSON {
    let scalars = text.visible().unicodeScalars
    var result = ""
    for scalar in scalars.prefix(limits.text) {
      if scalar == "(" && result.unicodeScalars.last == "]" { result += "\\" }
      result += String(repeating: String(scalar), count: scalar == "{" || scalar == "}" ? 2 : 1)
    }
    return .object(["text": .string(scalars.count > limits.text ? result + "…" : result)])
  }

  /// GitHub requires all three descriptions of a rule.
  func rule(_ name: String) -> JSON {
    let description = message(Finding.explanation(of: name))
    return .object([
      "id": .string(name), "shortDescription": description, "fullDescription": description,
      "help": message(
        "Run distcheck on the file to see the whole report. For an explanation, run \"distcheck help limits\"."),
    ])
  }

  func result(_ finding: Finding, _ model: ModelRun) -> JSON {
    .object([
      "ruleId": .string(finding.rule), "ruleIndex": JSON(rules.firstIndex(of: finding.rule)),
      "level": .string(finding.level),
      "message": message(finding.text(in: model)),
      "locations": .array([location(model.path(of: finding.file), finding.line)]),
      "partialFingerprints": .object(["distcheck/v1": .string(finding.fingerprint(in: model))]),
    ])
  }

  /// Reports skipped work as a SARIF tool notification, because it is not a problem in the specification.
  func notice(_ gap: Ledger.Gap) -> JSON {
    .object(["level": gap.isSkipped ? "note" : "warning", "message": message("\(gap.file): \(gap.sentence)")])
  }

  private func location(_ path: String, _ line: Int?) -> JSON {
    .object([
      "physicalLocation": .object([
        "artifactLocation": .object(["uri": .string(Self.uri(of: path))]),
        "region": .object(["startLine": .integer(max(1, line ?? 1))]),
      ])
    ])
  }

  /// If the trace is too long, only its two ends are kept.
  func codeFlow(_ trace: Report.Trace, _ model: ModelRun, withStates: Bool) -> JSON {
    let omitted = max(0, trace.steps.count - limits.steps)
    let gap = limits.steps / 2..<limits.steps / 2 + omitted
    let steps = trace.steps.indices.filter { !gap.contains($0) }.map { index -> JSON in
      let step = trace.presentation.namingAssertions(in: trace.steps[index])
      let action = model.actions.first { $0.name == step.action }
      let place = location(model.path(of: action?.file), action?.line)
      let isLoop = index == trace.loop && index < trace.steps.count - 1
      let parts =
        (omitted > 0 && index == gap.upperBound ? ["(\(grouped(omitted)) earlier steps omitted)"] : [])
        + [step.title] + step.changes.map { $0.text(.plain) } + (isLoop ? ["then, again and again:"] : [])
      let json = JSON.object([
        "executionOrder": .integer(index + 1),
        "location": place.with("message", message(parts.joined(separator: "; "))),
      ])
      guard withStates else { return json }
      // Use the whole path as the key, because a JSON parser keeps only one of two members with the same key.
      return json.with("state", .object(step.lines.map { .init(key: $0.path.visible(), value: message($0.text)) }))
    }
    return .object(["threadFlows": .array([.object(["locations": .array(steps)])])])
  }

  /// The path as a URI reference: relative, or with the scheme `file`.
  private static func uri(of path: String) -> String {
    let allowed = Set("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~/".utf8)
    let encoded = path.utf8.map { (byte: UInt8) -> String in
      allowed.contains(byte) ? String(UnicodeScalar(byte)) : "%\(String(hexadecimal: byte, digits: 2))"
    }.joined()
    return encoded.hasPrefix("/") ? "file://\(encoded)" : encoded
  }
}

extension Finding {
  /// A fingerprint that identifies the finding across runs, even if lines have moved.
  func fingerprint(in model: ModelRun) -> String {
    let parts = [model.specification, model.label ?? "", rule, message] + (repetition > 0 ? ["\(repetition)"] : [])
    let text = parts.joined(separator: "\n")
    // Among ten thousand findings, a collision has a probability of 3 in 10^12.
    return String(hexadecimal: fnv1a(text.utf8), digits: 16, uppercase: false)
  }

  static func explanation(of rule: String) -> String {
    switch rule {
    case "always": "An invariant is false in a reachable state."
    case "step": "A step violates a Step property."
    case "refinement": "The system takes a step that the abstract specification does not allow."
    case "sometimes": "No reachable state satisfies a Sometimes property."
    case "possible": "The system can enter a state from which a goal is unreachable."
    case "temporal": "A fair behaviour violates a temporal property."
    case "deadlock": "The system can reach a state in which no action is enabled."
    case "quantity": "A probability or an expected value does not meet its claimed value or bound."
    case "fault": "The specification has an evaluation error, such as an overflow."
    case "driver": "The code does not behave as the specification says."
    case "log": "A log is not a behaviour of the specification."
    case "history": "A recorded history violates a consistency model."
    case "mutant": "A small change to the specification was not detected by any property."
    case "expectation": "The result differs from the model's expected result."
    case "inconclusive": "The search was stopped before everything was checked."
    default: "The specification could not be checked."
    }
  }
}
