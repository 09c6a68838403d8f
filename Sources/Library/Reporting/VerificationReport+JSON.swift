extension VerificationReport {
  package static let schema = 1

  /// The report in its public JSON format.
  package var json: JSON {
    let what = JSON.object([
      "schema": .integer(Self.schema), "spec": .string(specification), "mapping": JSON(mapping),
      "logs": logs.json, "constants": .object(constants), "verdict": .string(verdict.rawValue),
      "stopReason": JSON(stopReason), "limit": JSON(limit), "strategy": .string(strategy),
    ])
    let counts = JSON.object([
      "lines": .integer(lines), "skippedLines": .integer(skippedLines), "states": .integer(states),
      "mostStates": .integer(mostStates), "seconds": .number(seconds), "peakMemoryBytes": .integer(peakMemory),
    ])
    let found = JSON.object([
      "names": .object(names.map { JSON.Member(key: $0.type, value: $0.names.json) }),
      "fieldsNotRead": fieldsNotRead.json, "fieldsNotFound": fieldsNotFound.json,
      "violated": broken?.json ?? .null, "possiblyViolated": possiblyBroken?.json ?? .null,
      "rejection": rejection?.json ?? .null, "trace": trace?.published.json ?? .null,
      "error": fault?.json ?? .null, "actions": .array(coverage.map(\.json)),
      "goals": .array(goals.map(\.json)), "files": .array(files.map(\.json)), "ordering": ordering.json,
      "notes": notes.json,
    ])
    return .object(what.members + counts.members + found.members)
  }
}

extension VerificationReport.Place {
  fileprivate var json: JSON { .object(["file": .string(file), "line": .integer(line), "text": .string(text)]) }
}

extension VerificationReport.Broken {
  fileprivate var json: JSON {
    .object(["property": .string(property), "at": place.json])
  }
}

extension VerificationReport.Fault {
  fileprivate var json: JSON {
    .object(["message": .string(message), "place": .string(part), "at": place.json])
  }
}

extension VerificationReport.Rejection {
  fileprivate var json: JSON {
    .object([
      "at": place.json, "actor": JSON(actor), "states": .integer(states),
      "candidates": .array(candidates.map(\.json)), "candidatesAreCut": .boolean(isCut),
      "allowed": allowed.json, "furtherAllowed": .integer(furtherAllowed),
      "recent": .array(recent.map(\.json)), "hints": hints.json,
      "order": order.map { .object(["followed": .integer($0.followed), "total": .integer($0.total)]) } ?? .null,
      "others": .array(
        others.map { .object(["at": $0.place.json, "candidates": .array($0.candidates.map(\.json))]) }),
      "processes": .array(processes.map(\.json)),
    ])
  }
}

extension VerificationReport.Candidate {
  fileprivate var json: JSON {
    .object([
      "step": .string(step), "line": JSON(line), "reason": .string(reason),
      "field": JSON(field), "log": JSON(logged), "spec": JSON(specified), "states": .integer(states),
      "condition": JSON(condition), "values": values.json, "details": details.json,
      "changes": .array(changesOfValues.map { .object(["path": .string($0.path), "by": $0.step.json]) }),
    ])
  }
}

extension VerificationReport.File {
  fileprivate var json: JSON {
    .object([
      "file": .string(name), "log": .string(log), "format": .string(format), "read": .integer(read),
      "matched": .integer(matched), "skipped": .integer(skipped), "checked": .integer(checked),
      "other": .integer(other), "otherText": .array(otherText.map(\.json)), "cutOff": cutOff?.json ?? .null,
    ])
  }
}

extension VerificationReport.Ordering {
  fileprivate var json: JSON {
    .object([
      "processes": .integer(processes), "by": means.map(\.rawValue).json, "skew": skew.map { .number($0) } ?? .null,
      "reduced": .boolean(isReduced),
    ])
  }
}

extension VerificationReport.Process {
  fileprivate var json: JSON {
    .object([
      "process": .string(name), "standing": .string(standing.rawValue), "at": place?.json ?? .null,
      "waitsFor": waitsFor?.json ?? .null,
    ])
  }
}

extension VerificationReport.Step {
  fileprivate var json: JSON {
    .object(["file": .string(file), "line": .integer(line), "step": .string(step), "hidden": .boolean(isHidden)])
  }
}

extension VerificationReport.Goal: JSONRecord {
  package static let blank: Self = Self(property: "", kind: "", states: 0)
  package static let keys: [JSONKey<Self>] = [
    .key("property", \.property), .key("kind", \.kind), .key("states", \.states),
  ]

  /// The goal as JSON. Coverage files use the same format.
  package var json: JSON { Self.keys.json(of: self) }
  package init(_ json: JSON) { self.init(partial: json) }
}

extension VerificationReport.Action: JSONRecord {
  package static let blank: Self = Self(name: "", isOptional: false, taken: 0, enabled: 0, disabled: 0)
  package static let keys: [JSONKey<Self>] = [
    .key("name", \.name), .key("optional", \.isOptional), .key("taken", \.taken), .key("enabled", \.enabled),
    .key("disabled", \.disabled),
  ]
}
