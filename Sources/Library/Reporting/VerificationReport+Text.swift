extension VerificationReport {
  /// The verdict as text, with the reasons if the log is rejected.
  package func text(_ style: Style, isFull: Bool, replayCommand: String?) -> [String] {
    var lines = [headline(style), "  " + counts]
    lines += (fileLines + remarks).map { "  " + style.dim($0) }
    if let rejection {
      lines += rejection.text(style, in: specification, withFile: logs.count > 1, isCertain: verdict == .rejected)
    }
    if let location = broken?.place ?? fault?.place, !location.text.isEmpty {
      lines += ["", "  \(style.dim("\(location.text(withFile: logs.count > 1)):")) \(location.text)"]
    }

    if rejection == nil, !isFull, let trace, let last = trace.steps.last {
      let lead = verdict == .violated ? "The violating step may have been" : "The preceding step was"
      lines.append("  \(lead) \(style.bold(last.title)):")
      lines += trace.presentation.namingAssertions(in: last.changes).prefix(6).map { "    " + $0.text(style) }
    }
    if let trace, isFull {
      lines += ["", "  \(rejection == nil ? "The failing behaviour" : "The longest behaviour that fits"):"]
      lines += trace.text(style, isFull: false).map { "    " + $0 }
    }
    if trace != nil, let replayCommand {
      let title = isFull ? "replay" : rejection == nil ? "replay the failing steps" : "replay the matching steps"
      lines += ["", "  \(title): \(replayCommand)"]
    }

    if !graph.isEmpty { lines += ["", "  Behaviours that fit:"] + graph.map { "    " + $0 } }
    if !coverage.isEmpty { lines += [""] + coverageLines.map { "  " + $0 } }
    return lines
  }

  private var source: String { (logs.count > 4 ? [logs[0], "…", logs.last!] : logs).joined(separator: ", ") }

  package func headline(_ style: Style) -> String { "\(style.bold(source)): \(outcome(style))" }

  /// The headline without the names of the logs.
  package func outcome(_ style: Style) -> String {
    func at(_ place: Place?) -> String? { place?.text(withFile: logs.count > 1) }
    return switch verdict {
    case .accepted: style.green("accepted")
    case .rejected: style.red("rejected at \(at(rejection?.place) ?? "its beginning")")
    case .violated: style.red("violates \"\(broken?.property ?? "")\" at \(at(broken?.place) ?? "its beginning")")
    case .inconclusive: style.yellow("inconclusive: \(reason)")
    case .specificationError:
      style.red("the specification fails at \(at(fault?.place) ?? ""): \(fault?.part ?? ""): \(fault?.message ?? "")")
    }
  }

  private var reason: String {
    // With several processes, more lines may have been read than checked.
    let checked = "the best event order explains \(counted(files.map(\.checked).reduce(0, +), "line"))"
    let progress = ordering.means == [.lines] ? "the earlier lines match" : checked
    return switch stopReason {
    case "names": "the mapping does not say which identity each name in the log stands for"
    case "unchecked" where rejection != nil:
      "\(rejection!.place.text(withFile: logs.count > 1)) does not fit, but a gap in the log may be the cause"
    case "unchecked" where trace != nil: "the log leads to a failure, but a gap in the log may be the cause"
    case "unchecked" where files.allSatisfy({ $0.checked == 0 }): "the log is cut off before its first event"
    case _ where rejection != nil:
      (stopReason == "time" ? "out of time; " : "")
        + "no event order tried so far explains \(rejection!.place.text(withFile: true)), but not all orders were tried"
    case "states":
      "more than \(grouped(limit ?? mostStates)) states fit the next line; \(progress); see --max-states"
    case "memory": "out of memory; \(progress); see --memory"
    case "unchecked": "the checked lines fit, but part of the log was not checked"
    case "time": "out of time; \(progress)"
    case "interrupt": "interrupted; \(progress)"
    default: "not all event orders were tried; \(progress)"
    }
  }

  private var counts: String {
    var parts = [counted(lines, "line")]
    let skipped = files.isEmpty ? skippedLines : files.map(\.skipped).reduce(0, +)
    if skipped > 0 { parts.append("\(grouped(skipped)) skipped") }
    if verdict == .accepted || verdict == .inconclusive {
      let isSingle = strategy == "depth" && verdict == .accepted
      parts.append(isSingle ? "one matching behaviour found" : "\(counted(states, "state")) at the end")
    }
    if mostStates > 1 { parts.append("at most \(grouped(mostStates)) states at a time") }
    parts.append(formatted(seconds: seconds))
    return parts.joined(separator: ", ")
  }

  package var remarks: [String] {
    var notes = notes
    if let possiblyBroken {
      let place = possiblyBroken.place.text(withFile: logs.count > 1)
      let others = verdict == .rejected ? "" : "; others do not"
      notes.append("some behaviours that fit the log violate \"\(possiblyBroken.property)\" at \(place)\(others)")
    }
    if !fieldsNotFound.isEmpty {
      notes.append("the mapping looks for fields that no line has: \(fieldsNotFound.joined(separator: ", "))")
    }
    if !fieldsNotRead.isEmpty {
      let more = fieldsNotRead.count > 10 ? ", and \(fieldsNotRead.count - 10) more" : ""
      notes.append("fields that the mapping does not read: \(fieldsNotRead.prefix(10).joined(separator: ", "))\(more)")
    }
    return notes
  }

  private var coverageLines: [String] {
    var rows = [["action", "lines", "enabled in states", "disabled in states"]]
    for action in coverage {
      rows.append([action.name, grouped(action.taken), grouped(action.enabled), grouped(action.disabled)])
    }
    let never = coverage.filter { $0.taken == 0 && !$0.isOptional }.map(\.name)
    func missed(_ kind: String, _ text: String) -> [String] {
      let names = goals.filter { $0.kind == kind && $0.states == 0 }.map { "\"\($0.property)\"" }
      return names.isEmpty ? [] : ["\(text): \(names.joined(separator: ", "))"]
    }
    return table(rows) + (never.isEmpty ? [] : ["never taken in the log: \(never.joined(separator: ", "))"])
      + missed("sometimes", "never reached") + missed("trigger", "never triggered")
  }
}

extension VerificationReport.Place {
  func text(withFile: Bool) -> String { withFile ? "\(file):\(line)" : "line \(line)" }
}

extension VerificationReport.Rejection {
  /// The reason for the rejection as plain text, for programs that validate their own events at run time.
  package var explanation: String { text(.plain, in: "", withFile: false).dropFirst().joined(separator: "\n") }

  package func text(_ style: Style, in specification: String, withFile: Bool, isCertain: Bool = true) -> [String] {
    var lines = ["", "  \(style.dim(withFile ? "\(place.file):\(place.line):" : "\(place.line):")) \(place.text)"]
    if let order {
      let share = "\(grouped(order.followed)) of \(grouped(order.total))"
      lines.append("  The best order explains \(share) events, and this event could come next.")
    }
    func name(_ step: VerificationReport.Step) -> String {
      withFile ? "\(step.file):\(step.line)" : "line \(step.line)"
    }
    if let actor { lines.append("  This is a step of \(actor).") }

    lines.append(
      states == 1
        ? "  One state fits the earlier lines. In that state:"
        : "  \(grouped(states)) states fit the earlier lines. In those states:")
    for candidate in candidates.prefix(8) {
      let some = candidate.states < states ? style.dim(" [in \(grouped(candidate.states)) of them]") : ""
      lines.append("    " + candidate.text(style, in: specification) + some)
      lines += candidate.details.dropFirst().map { "      " + $0 }
      lines += candidate.guardLines(naming: name).map { "      " + $0 }
    }
    if isCut { lines.append("    …") }

    if !allowed.isEmpty {
      let more = furtherAllowed > 0 ? ", and \(grouped(furtherAllowed)) more" : ""
      lines.append("  Enabled at that point: \(allowed.map { cut($0) }.joined(separator: ", "))\(more).")
    } else {
      lines.append("  No action is enabled at that point.")
    }

    if !recent.isEmpty {
      lines.append(actor == nil ? "  The last steps:" : "  The last steps of \(actor!):")
      lines += recent.map { "    \($0.isHidden ? "before " : "")\(name($0)): \(cut($0.step))" }
    }

    for hint in hints.prefix(4) { lines.append("  " + style.cyan(hint + ".")) }
    if processes.count > 1 {
      lines += ["  The processes:"] + standings(style, in: specification, isCertain: isCertain).map { "    " + $0 }
    }
    return lines
  }

  private func standings(_ style: Style, in specification: String, isCertain: Bool) -> [String] {
    let sorted = processes.filter { $0.standing != .finished } + processes.filter { $0.standing == .finished }
    let lines = sorted.prefix(20).map { process in
      let place = process.place?.text(withFile: true) ?? ""
      let name = process.name == process.place?.file ? "" : "\(process.name): "
      switch process.standing {
      case .finished: return "\(process.name): has no more lines"
      case .blamed: return "\(name)\(place) \(isCertain ? "is the rejected line" : "does not fit here")"
      case .waits: return "\(name)\(place) waits for \(process.waitsFor?.text(withFile: true) ?? "another process")"
      case .stuck:
        let candidate = others.first { $0.place == process.place }?.candidates.first
        return "\(name)\(place) does not fit either"
          + (candidate.map { ": " + $0.text(style, in: specification) } ?? "")
      }
    }
    return lines + (processes.count > 20 ? ["and \(grouped(processes.count - 20)) more"] : [])
  }
}

extension VerificationReport.Candidate {
  /// The condition that is false, the values that it has read, and the steps that have last changed them.
  package func guardLines(naming name: (VerificationReport.Step) -> String) -> [String] {
    guard let condition else { return remedy.map { ["it would be enabled if \(cut($0))"] } ?? [] }
    let read = values.isEmpty ? "" : " with " + values.prefix(6).map(cut).joined(separator: ", ")
    return ["\(cut(condition)) is false\(read)"]
      + changesOfValues.prefix(6).map { change in
        let place = "\(change.step.isHidden ? "before" : "at") \(name(change.step))"
        return "\(change.path) was last changed \(place), by \(cut(change.step.step))"
      }
  }

  fileprivate func text(_ style: Style, in specification: String) -> String {
    let name = style.bold(cut(step))
    let location = specification.isEmpty ? "" : line.map { style.dim(" (\(companion ?? specification):\($0))") } ?? ""
    return switch reason {
    case "field": "\(name): \(field ?? ""): log \(logged ?? ""), spec \(specified ?? "")"
    case "no instance": "\(name): \(details.first ?? "there is no value for its parameter")\(location)"
    case "fails": "\(name): fails: \(specified ?? "")\(location)"
    default: "\(name): not enabled\(location)"
    }
  }
}

/// A message with many entries would otherwise fill the screen.
private func cut(_ text: String) -> String { text.count <= 160 ? text : text.prefix(159) + "…" }
