import DistCheckReporting

// The data that the viewer draws: the processes, messages and states of each execution.
extension HTMLPage {
  /// A JSON object with a member for each execution, named `model.number`. The text is safe to embed in a `script`
  /// element.
  var data: String {
    let members = run.models.enumerated().flatMap { number, model in
      model.exhibits.enumerated().map { JSON.Member(key: "\(number).\($0)", value: Self.data(of: $1.trace)) }
    }
    // Without angle brackets, the text cannot end the element or begin a comment.
    return JSON.object(members).description.replacingScalars(["<": "\\u003c", ">": "\\u003e"])
  }

  /// A trace as the viewer reads it. Each state is a difference from the previous one, so the size grows only with the
  /// changes.
  package static func data(of trace: Report.Trace) -> JSON {
    let shown = shown(trace.steps.count)
    let shownIndices = Dictionary(uniqueKeysWithValues: shown.enumerated().map { ($1, $0) })
    let diagram = SequenceDiagram(trace)
    var parts = StateParts()

    let steps = shown.map { index -> JSON in
      let step = trace.steps[index]
      let changes = step.state.isNull ? [] : parts.update(to: trace.presentation.namingAssertions(in: step))
      var members: [JSON.Member] = [
        .init(key: "n", value: .integer(index + 1)), .init(key: "title", value: .string(step.title.visible())),
        .init(key: "changes", value: .array(changes)),
      ]
      if let owner = diagram.owners[index] { members.append(.init(key: "owner", value: .integer(owner))) }
      if let fault = step.fault { members.append(.init(key: "fault", value: .string(fault.visible()))) }
      if step.state.isNull { members.append(.init(key: "fails", value: true)) }
      if !step.notes.isEmpty { members.append(.init(key: "notes", value: .array(step.notes.map(JSON.string)))) }
      if !step.fairness.isEmpty {
        members.append(.init(key: "fair", value: .array(step.fairness.map { .string($0.visible()) })))
      }
      return .object(members)
    }

    let messages = diagram.messages.compactMap { message -> JSON? in
      guard let sent = shownIndices[message.sentAt] else { return nil }
      let received = message.receivedAt.flatMap { shownIndices[$0] }
      return .array([
        .integer(sent), .integer(message.sender), JSON(received), .integer(message.receiver),
        .string(trace.brief(message.text)), .boolean(message.isLost),
      ])
    }

    return .object([
      "processes": .array(diagram.headings.map { .string($0.visible()) }),
      "paths": .array(parts.paths.map { .string($0.visible()) }),
      "order": .array(parts.order.map { .integer($0) }),
      "networks": .array(
        parts.paths.indices.filter { trace.presentation.networks.covers(parts.paths[$0]) }.map { .integer($0) }),
      "advice": .array(trace.diagramAdvice.map { .string($0.visible()) }),
      "steps": .array(steps), "messages": .array(messages),
      "loop": JSON(trace.loop.flatMap { shownIndices[$0] }),
    ])
  }
}

/// Tracks the parts of the states in a trace. Parts can appear and disappear: an optional struct is one part while it
/// is nil, and otherwise has a part for each field.
private struct StateParts {
  /// The paths of the parts, in order of first appearance. A part's number is its index in this array.
  private(set) var paths: [String] = []
  /// The part numbers, in the order in which a state lists the parts.
  private(set) var order: [Int] = []
  private var numbers: [String: Int] = [:]
  private var texts: [Int: String] = [:]

  /// - Returns: For each part that changed: its number, its new text (or null if it has disappeared), and a remark.
  mutating func update(to step: Report.Step) -> [JSON] {
    var changes: [JSON] = []
    var new: [Int: String] = [:]
    var previous: Int?
    for line in step.lines {
      let number = numbers[line.path] ?? add(line.path, after: previous)
      new[number] = line.text
      previous = number
      if texts[number] == line.text { continue }
      let remark = Self.remark(on: line, step.changes) ?? (texts[number] == nil ? "was nil" : "")
      changes.append(
        .array([.integer(number), .string(line.text.visible()), .string(texts.isEmpty ? "" : remark.visible())]))
    }
    changes += texts.keys.filter { new[$0] == nil }.sorted().map { .array([.integer($0), .null, ""]) }
    texts = new
    return changes
  }

  private mutating func add(_ path: String, after previous: Int?) -> Int {
    let number = paths.count
    paths.append(path)
    numbers[path] = number
    order.insert(number, at: previous.flatMap { order.lastIndex(of: $0) }.map { $0 + 1 } ?? 0)
    return number
  }

  /// Describes all changes to one line of a state. An array or a dictionary takes one line, but each of its elements
  /// can have its own change.
  private static func remark(on line: Report.Line, _ changes: [Report.Change]) -> String? {
    let remarks = changes.compactMap { change -> String? in
      if change.path == line.path { return remark(on: change) }
      return change.path.hasPrefix(line.path + "[")
        ? "\(change.path.dropFirst(line.path.count)) \(remark(on: change))" : nil
    }
    return remarks.isEmpty ? nil : remarks.joined(separator: "; ")
  }

  /// A note on the old value, shown beside the new one.
  private static func remark(on change: Report.Change) -> String {
    if let before = change.before { return "was \(before)" }
    return (change.removed.map { "− \($0)" } + change.added.map { "+ \($0)" }).joined(separator: ", ")
  }
}
