import DistCheckCore

extension Report {
  public var json: JSON {
    let json = JSON.object([
      "schema": .integer(Self.schema),
      "spec": .string(specification),
      "model": .string(model),
      "constants": .object(constants),
      "verdict": .string(verdict.rawValue),
      "complete": .boolean(isComplete),
      "stopReason": JSON(stopReason?.rawValue),
      "unfinished": JSON(unfinished),
      "distinctStates": .integer(distinctStates),
      "generatedStates": .integer(generatedStates),
      "depth": .integer(depth),
      "unexploredStates": .integer(unexploredStates),
      "statesOutsideConstraint": .integer(statesOutsideConstraint),
      "seconds": .number(seconds),
      "peakMemoryBytes": .integer(peakMemory),
      "searchMemoryBytes": .integer(searchMemory),
      "spilledBytes": .integer(spilledBytes),
      "diskFailure": JSON(diskFailure),
      "checkpoint": checkpoint.map {
        .object(["written": .boolean($0.isWritten), "failure": JSON($0.failure)])
      } ?? .null,
      "stateBits": .integer(stateBits),
      "threads": .integer(threads),
      "contention": contention?.json ?? .null,
      "ranks": .array(ranks.map { (try? JSON(encoding: $0)) ?? .null }),
      "sievedStates": .integer(sievedStates),
      "strategy": .string(strategy.rawValue),
      "reductions": .array(reductions.map { .string($0) }), "unvalidated": .array(unvalidatedParts.map { .string($0) }),
      "deadFields": .array(deadFields.map { .string($0) }),
      "deadMessages": .array(deadMessages.map { .string($0) }),
      "reductionNotes": .array(reductionNotes.map { .string($0) }),
      "lossy": loss?.json ?? .null,
      "ghosts": .array(ghosts.map { .object(["name": .string($0.name), "stored": .boolean($0.isStored)]) }),
      "view": JSON(view), "from": JSON(start), "size": size?.json ?? .null,
      "scenario": scenario.map { .object(["steps": .integer($0.steps), "trace": $0.trace?.json ?? .null]) } ?? .null,
      "properties": .array(properties.map(\.json)),
      "quantities": .array(quantities.map(\.json)), "markov": markov?.json ?? .null, "chance": .boolean(hasChance),
      "actions": .array(actions.map { $0.json(knowsDepths: spilledBytes == 0) }),
      "error": fault?.json ?? .null,
      "faults": faults?.json ?? .null,
      "conditions": conditions?.json ?? .null,
      "allocations": .array(allocations.map(\.json)),
      "expectation": .object([
        "verdict": .string(expectation.outcome),
        "met": .boolean(expectation.isMet),
        "mismatches": .array(expectation.mismatches.map { .string($0) }),
      ]),
    ])
    let full = tables.map { json.with("tables", $0.json) } ?? json
    return sums.isEmpty ? full : full.with("sums", .array(sums.map { .array($0.map { .string($0) }) }))
  }

  /// Reads what `json` has written; nil for any other value.
  public init?(_ json: JSON) {
    guard json["schema"].integer == Self.schema,
      let verdict = json["verdict"].named(CheckResult.Verdict.self)
    else { return nil }
    let properties = json["properties"].array.compactMap { Property($0) }
    guard properties.count == json["properties"].array.count else { return nil }
    self.properties = properties
    specification = json["spec"].string ?? ""
    model = json["model"].string ?? ""
    constants = json["constants"].members
    self.verdict = verdict
    isComplete = json["complete"].boolean ?? false
    stopReason = json["stopReason"].named()
    unfinished = json["unfinished"].string
    distinctStates = json["distinctStates"].integer ?? 0
    generatedStates = json["generatedStates"].integer ?? 0
    depth = json["depth"].integer ?? 0
    unexploredStates = json["unexploredStates"].integer ?? 0
    statesOutsideConstraint = json["statesOutsideConstraint"].integer ?? 0
    seconds = json["seconds"].number ?? 0
    peakMemory = json["peakMemoryBytes"].integer ?? 0
    searchMemory = json["searchMemoryBytes"].integer ?? 0
    spilledBytes = json["spilledBytes"].integer ?? 0
    diskFailure = json["diskFailure"].string
    checkpoint =
      json["checkpoint"].isNull
      ? nil
      : Checkpoint(
        isWritten: json["checkpoint"]["written"].boolean ?? false, failure: json["checkpoint"]["failure"].string)
    stateBits = json["stateBits"].integer ?? 0
    threads = json["threads"].integer ?? 1
    contention = Contention(json["contention"])
    ranks = json["ranks"].array.compactMap { try? $0.decoded(as: RankStatistics.self) }
    sievedStates = json["sievedStates"].integer ?? 0
    tables = TableStatistics(json["tables"])
    reductions = json["reductions"].array.compactMap(\.string)
    unvalidatedParts = json["unvalidated"].array.compactMap(\.string)
    deadFields = json["deadFields"].array.compactMap(\.string)
    deadMessages = json["deadMessages"].array.compactMap(\.string)
    reductionNotes = json["reductionNotes"].array.compactMap(\.string)
    loss = Loss(json["lossy"])
    ghosts = json["ghosts"].array.map {
      GhostField(name: $0["name"].string ?? "", isStored: $0["stored"].boolean ?? true)
    }
    (view, start) = (json["view"].string, json["from"].string)
    size = json["size"].isNull ? nil : SizeAnalysis(json["size"])
    scenario = json["scenario"]["steps"].integer.map {
      Scenario(steps: $0, trace: json["scenario"]["trace"].isNull ? nil : Trace(json["scenario"]["trace"]))
    }
    quantities = json["quantities"].array.map { Quantity($0) }
    (markov, hasChance) = (MarkovSummary(json["markov"]), json["chance"].boolean ?? false)
    strategy = json["strategy"].named() ?? .breadthFirst
    sums = json["sums"].array.map { $0.array.compactMap(\.string) }
    actions = json["actions"].array.map { Action($0) }
    fault = json["error"].isNull ? nil : Fault(json["error"])
    faults = json["faults"].isNull ? nil : FaultFindings(json["faults"])
    conditions = json["conditions"].isNull ? nil : ConditionCoverage(json["conditions"])
    allocations = json["allocations"].array.map { Allocation($0) }
    expectation = Expectation(
      outcome: json["expectation"]["verdict"].string ?? "",
      mismatches: json["expectation"]["mismatches"].array.compactMap(\.string))
  }
}

extension JSON {
  /// The enum case whose raw value is this string.
  func named<T: RawRepresentable>(_ type: T.Type = T.self) -> T? where T.RawValue == String {
    string.flatMap { T(rawValue: $0) }
  }

  public func replacing(_ key: String, by value: JSON) -> JSON {
    .object(members.map { $0.key == key ? JSON.Member(key: key, value: value) : $0 })
  }

  public func without(_ key: String) -> JSON { .object(members.filter { $0.key != key }) }

  /// An object with one more member.
  public func with(_ key: String, _ value: JSON) -> JSON {
    .object(members + [Member(key: key, value: value)])
  }
}

extension Loss {
  fileprivate var json: JSON {
    .object([
      "kind": .string(kind.rawValue), "bits": .integer(bits), "expectedOmissions": .number(expectedOmissions),
      "omissionProbability": .number(omissionProbability), "fill": .number(fill),
    ])
  }

  fileprivate init?(_ json: JSON) {
    guard let kind = json["kind"].named(Kind.self) else { return nil }
    self.init(
      kind: kind, bits: json["bits"].integer ?? 0, expectedOmissions: json["expectedOmissions"].number ?? 0,
      fill: json["fill"].number ?? 0)
  }
}

extension FaultFindings {
  fileprivate var json: JSON {
    .object([
      "budget": .string(budget.description), "limited": .boolean(isLimited),
      "fewest": fewest.map { .array($0.map(\.json)) } ?? .null,
      "occurring": .array(occurring.map { .string($0.name) }),
    ])
  }

  fileprivate init(_ json: JSON) {
    self.init(
      budget: FaultBudget(json["budget"].string ?? "") ?? .unlimited, isLimited: json["limited"].boolean ?? false,
      fewest: json["fewest"].isNull ? nil : json["fewest"].array.map { FaultCount($0) },
      occurring: json["occurring"].array.compactMap { $0.string.map { FaultKind($0) } })
  }
}

extension FaultCount {
  var json: JSON { .object(counts.map { JSON.Member(key: $0.kind.name, value: .integer($0.count)) }) }

  init(_ json: JSON) { self.init(json.members.map { (FaultKind($0.key), $0.value.integer ?? 0) }) }
}

extension Report.Property {
  fileprivate var json: JSON {
    let json = JSON.object([
      "name": .string(name), "line": JSON(line), "kind": .string(kind.rawValue),
      "verdict": .string(verdict.rawValue),
      "temporal": temporal?.json ?? .null, "trace": trace?.json ?? .null,
    ])
    return kind == .refinement ? json.with("abstract", image?.json ?? .null) : json
  }

  fileprivate init?(_ json: JSON) {
    guard let kind = json["kind"].named(CheckResult.Property.Kind.self),
      let verdict = json["verdict"].named(CheckResult.Property.Verdict.self)
    else { return nil }
    name = json["name"].string ?? ""
    line = json["line"].integer
    self.kind = kind
    self.verdict = verdict
    temporal = json["temporal"].isNull ? nil : CheckResult.Temporal(json["temporal"])
    trace = json["trace"].isNull ? nil : Report.Trace(json["trace"])
    image = json["abstract"].isNull ? nil : Report.Image(json["abstract"])
  }
}

extension CheckResult.Temporal {
  fileprivate var json: JSON {
    .object([
      "productStates": .integer(productStates), "cut": .boolean(isCut), "vacuous": .boolean(isVacuous),
      "needs": needs.map { .array($0.map { .string($0) }) } ?? .null,
      "excludedBy": .array(excludedBy.map { .string($0) }), "obstacle": JSON(obstacle),
    ])
  }

  fileprivate init(_ json: JSON) {
    self.init(
      productStates: json["productStates"].integer ?? 0, isCut: json["cut"].boolean ?? false,
      isVacuous: json["vacuous"].boolean ?? false,
      needs: json["needs"].isNull ? nil : json["needs"].array.compactMap(\.string),
      excludedBy: json["excludedBy"].array.compactMap(\.string), obstacle: json["obstacle"].string)
  }
}

extension Report.Action {
  /// - Parameter knowsDepths: Whether the search knows which states were new. It does not after spilling.
  fileprivate func json(knowsDepths: Bool) -> JSON {
    .object([
      "name": .string(name), "line": .integer(line), "optional": .boolean(isOptional),
      "fault": JSON(fault), "enabled": .integer(coverage.enabled), "taken": .integer(coverage.taken),
      "newStates": knowsDepths ? .integer(coverage.newStates) : .null,
    ])
  }

  fileprivate init(_ json: JSON) {
    name = json["name"].string ?? ""
    line = json["line"].integer ?? 0
    isOptional = json["optional"].boolean ?? false
    fault = json["fault"].string
    coverage = ActionCoverage()
    coverage.enabled = json["enabled"].integer ?? 0
    coverage.taken = json["taken"].integer ?? 0
    coverage.newStates = json["newStates"].integer ?? 0
  }
}

extension Report.Fault {
  var json: JSON {
    let json = JSON.object([
      "message": .string(message), "place": .string(place), "line": JSON(line),
      "trace": trace?.json ?? .null,
    ])
    return frames.isEmpty ? json : json.with("frames", .array(frames.map { .integer(Int($0)) }))
  }

  init(_ json: JSON) {
    message = json["message"].string ?? ""
    place = json["place"].string ?? ""
    line = json["line"].integer
    frames = json["frames"].array.compactMap { $0.integer.map { UInt64($0) } }
    trace = json["trace"].isNull ? nil : Report.Trace(json["trace"])
  }
}

extension Report.Allocation {
  var json: JSON {
    let json = JSON.object(["place": .string(place), "line": JSON(line)])
    return frames.isEmpty ? json : json.with("frames", .array(frames.map { .integer(Int($0)) }))
  }

  init(_ json: JSON) {
    place = json["place"].string ?? ""
    line = json["line"].integer
    frames = json["frames"].array.compactMap { $0.integer.map { UInt64($0) } }
  }
}

extension Report.Trace {
  public var json: JSON {
    var last = JSON.null
    let steps = steps.map { step in
      last = step.json.sharing(with: last)
      return last
    }
    var json = JSON.object([
      "token": .string(token), "loop": JSON(loop), "steps": .array(steps),
      "reasons": .array(reasons.map { .string($0) }), "declaration": JSON(declaration),
    ])
    for (key, texts) in [("modifiers", modifiers), ("earlierSteps", earlierSteps)] where !texts.isEmpty {
      json = json.with(key, .array(texts.map { .string($0) }))
    }
    if !shape.isNull { json = json.with("shape", shape) }
    if omittedSteps > 0 { json = json.with("omittedSteps", .integer(omittedSteps)) }
    return simplicity.map { json.with("simplicity", $0.json) } ?? json
  }

  public init(_ json: JSON) {
    token = json["token"].string ?? ""
    reasons = json["reasons"].array.compactMap(\.string)
    (loop, declaration) = (json["loop"].integer, json["declaration"].string)
    (modifiers, earlierSteps) = (
      json["modifiers"].array.compactMap(\.string), json["earlierSteps"].array.compactMap(\.string)
    )
    (omittedSteps, shape) = (json["omittedSteps"].integer ?? 0, json["shape"])
    simplicity = json["simplicity"].isNull ? nil : Simplicity(json["simplicity"])
    steps = json["steps"].array.map { Report.Step($0) }
  }
}

extension Simplicity {
  fileprivate var json: JSON {
    .object([
      "processes": .integer(processes), "switches": .integer(switches), "faults": .integer(faults),
      "changes": .integer(changes),
      "exact": .boolean(isExact),
    ])
  }

  fileprivate init(_ json: JSON) {
    self.init(
      processes: json["processes"].integer ?? 0, switches: json["switches"].integer ?? 0,
      faults: json["faults"].integer ?? 0, changes: json["changes"].integer ?? 0,
      isExact: json["exact"].boolean ?? false)
  }
}

extension Report.Step {
  fileprivate var json: JSON {
    let json = JSON.object([
      "action": JSON(action), "arguments": .array(arguments), "title": .string(title),
      "fault": JSON(fault), "changes": .array(changes.map(\.json)), "fairness": .array(fairness.map { .string($0) }),
      "process": JSON(interaction.process), "sent": .array(interaction.sent.map(\.json)),
      "received": .array(interaction.received.map(\.json)), "dropped": .array(interaction.dropped.map(\.json)),
      "tick": .boolean(isTick), "state": state,
    ])
    return lines.isEmpty
      ? json : json.with("lines", .array(lines.map(\.json)))
  }

  fileprivate init(_ json: JSON) {
    action = json["action"].string
    arguments = json["arguments"].array
    title = json["title"].string ?? ""
    fault = json["fault"].string
    changes = json["changes"].array.map { Report.Change($0) }
    fairness = json["fairness"].array.compactMap(\.string)
    interaction.process = json["process"].string
    interaction.sent = json["sent"].array.map { Interaction.Message($0) }
    interaction.received = json["received"].array.map { Interaction.Message($0) }
    interaction.dropped = json["dropped"].array.map { Interaction.Message($0) }
    isTick = json["tick"].boolean ?? false
    state = json["state"]
    lines = json["lines"].array.map { Report.Line($0) }
  }
}

extension Report.Line {
  /// Path, text and elements.
  var json: JSON { .array(([path, text] + elements).map { .string($0) }) }

  init(_ json: JSON) {
    let texts = json.array.map { $0.string ?? "" }
    self.init(path: texts.first ?? "", text: texts.dropFirst().first ?? "", elements: Array(texts.dropFirst(2)))
  }
}

extension Interaction.Message {
  fileprivate var json: JSON { .object(["from": JSON(sender), "to": JSON(receiver), "message": .string(text)]) }

  fileprivate init(_ json: JSON) {
    self.init(sender: json["from"].string, receiver: json["to"].string, text: json["message"].string ?? "")
  }
}

extension Report.Change {
  var json: JSON {
    .object([
      "path": .string(path), "before": JSON(before), "after": JSON(after),
      "added": .array(added.map { .string($0) }), "removed": .array(removed.map { .string($0) }),
    ])
  }

  init(_ json: JSON) {
    path = json["path"].string ?? ""
    before = json["before"].string
    after = json["after"].string
    added = json["added"].array.compactMap(\.string)
    removed = json["removed"].array.compactMap(\.string)
  }
}

// MARK: For the public

extension Report {
  /// The public form of the report, without the fields that only the command needs.
  public var published: JSON {
    var copy = self
    copy.sums = []
    copy.quantities = quantities.map(\.published)
    copy.fault?.frames = []
    copy.fault?.trace = fault?.trace?.published
    for index in allocations.indices { copy.allocations[index].frames = [] }
    for index in properties.indices {
      copy.properties[index].trace = properties[index].trace?.published
      copy.properties[index].image?.lines = []
    }
    return copy.json
  }
}

extension Report.Trace {
  /// The trace without the text form and the type of its states.
  public var published: Report.Trace {
    var copy = self
    copy.shape = .null
    for index in steps.indices { copy.steps[index].lines = [] }
    return copy
  }
}

extension Contention {
  fileprivate var json: JSON {
    .object([
      "meetings": .integer(meetings), "idleSeconds": .number(idleSeconds), "lostExchanges": .integer(lostExchanges),
    ])
  }

  fileprivate init?(_ json: JSON) {
    guard let meetings = json["meetings"].integer else { return nil }
    self.init(
      meetings: meetings, idleSeconds: json["idleSeconds"].number ?? 0,
      lostExchanges: json["lostExchanges"].integer ?? 0)
  }
}
