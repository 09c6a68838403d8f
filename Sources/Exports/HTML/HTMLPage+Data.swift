import DistCheckReporting

// What the viewer draws: for each execution its processes, messages, and states.
extension HTMLPage {
  /// An object with a member for each execution, named `model.number`, as text that can stand in a `script` element.
  var data: String {
    let members = run.models.enumerated().flatMap { number, model in
      model.exhibits.enumerated().map { JSON.Member(key: "\(number).\($0)", value: Self.data(of: $1.trace)) }
    }
    // Without angle brackets, the text cannot end the element or begin a comment.
    return JSON.object(members).description.replacing("<", with: "\\u003c").replacing(">", with: "\\u003e")
  }

  /// A trace as the viewer reads it. Each state is a difference from the previous one, so the size grows only with the
  /// changes.
  public static func data(of trace: Report.Trace) -> JSON {
    let shown = shown(trace.steps.count)
    let shownIndices = Dictionary(uniqueKeysWithValues: shown.enumerated().map { ($1, $0) })
    let diagram = SequenceDiagram(trace)
    var paths: [String: Int] = [:]
    var names: [JSON] = []
    var values: [String] = []
    let steps = shown.map { index -> JSON in
      let step = trace.steps[index]
      var changes: [JSON] = []
      for line in step.lines {
        let pathIndex = paths[line.path] ?? names.count
        if pathIndex == names.count {
          paths[line.path] = pathIndex
          names.append(.string(line.path.visible()))
          values.append("")
        } else if values[pathIndex] == line.text {
          continue
        }
        values[pathIndex] = line.text
        let change = step.changes.first { $0.path == line.path }
        let remark = change?.remark.visible() ?? ""
        changes.append(.array([.integer(pathIndex), .string(line.text.visible()), .string(remark)]))
      }
      var members: [JSON.Member] = [
        .init(key: "n", value: .integer(index + 1)), .init(key: "title", value: .string(step.title.visible())),
        .init(key: "changes", value: .array(changes)),
      ]
      if let owner = diagram.owners[index] { members.append(.init(key: "owner", value: .integer(owner))) }
      if let fault = step.fault { members.append(.init(key: "fault", value: .string(fault.visible()))) }
      if step.state.isNull { members.append(.init(key: "fails", value: true)) }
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
        .string(message.text.visible()), .boolean(message.isLost),
      ])
    }
    return .object([
      "processes": .array(diagram.processes.map { .string($0.visible()) }), "paths": .array(names),
      "steps": .array(steps), "messages": .array(messages),
      "loop": JSON(trace.loop.flatMap { shownIndices[$0] }),
    ])
  }
}

extension Report.Change {
  /// A note on the old value, shown beside the new one.
  fileprivate var remark: String {
    if let before { return "was \(before)" }
    return (removed.map { "− \($0)" } + added.map { "+ \($0)" }).joined(separator: ", ")
  }
}
