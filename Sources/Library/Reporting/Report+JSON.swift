import DistCheckKernel

extension Report: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = counts + findings
  private static let counts: [JSONKey<Self>] = [
    .constant("schema", schema.json), .key("spec", \.specification), .key("model", \.model),
    .key("constants", \.constants.object), .key("verdict", \.verdict), .key("complete", \.isComplete),
    .key("stopReason", \.stopReason), .key("unfinished", \.unfinished), .key("distinctStates", \.distinctStates),
    .key("generatedStates", \.generatedStates), .key("depth", \.depth), .key("unexploredStates", \.unexploredStates),
    .key("statesOutsideConstraint", \.statesOutsideConstraint), .key("seconds", \.seconds),
    .key("peakMemoryBytes", \.peakMemory), .key("searchMemoryBytes", \.searchMemory),
    .key("spilledBytes", \.spilledBytes), .key("diskFailure", \.diskFailure), .key("checkpoint", \.checkpoint),
    .key("stateBits", \.stateBits), .key("threads", \.threads), .key("contention", \.contention),
    .later("ranks", \.ranks), .later("sievedStates", \.sievedStates),
  ]
  private static let findings: [JSONKey<Self>] = [
    .key("strategy", \.strategy), .key("reductions", \.reductions), .later("unvalidated", \.unvalidatedParts),
    .later("deadFields", \.facts.deadFields), .later("deadMessages", \.deadMessages),
    .later("reductionNotes", \.reductionNotes), .key("lossy", \.loss), .later("ghosts", \.facts.ghosts),
    .key("view", \.facts.view), .sparse("assumes", \.facts.fixedInputs),
    .key("from", \.facts.start), .key("size", \.facts.size), .key("scenario", \.scenario),
    .key("properties", \.properties),
    .later("quantities", \.quantities), .key("markov", \.markov), .later("chance", \.facts.hasChance),
    .key("actions", \.actions), .key("error", \.fault), .key("faults", \.faults), .key("conditions", \.conditions),
    .later("allocations", \.allocations), .key("expectation", \.expectation), .sparse("tables", \.facts.tables),
    .sparse("stepCache", \.facts.stepCache), .sparse("networkSets", \.facts.networkSets),
    .sparse("links", \.facts.links), .sparse("beyondConstraint", \.facts.beyondConstraint),
    .sparse("livenessWithinConstraint", \.facts.assumesConstraint) { $0.facts.assumesConstraint },
    .sparse("droppedRequests", \.facts.droppedRequests),
    .sparse("mergedSteps", \.facts.mergedSteps), .sparse("coveredFields", \.facts.coveredFields),
    .sparse("remarks", \.specificationRemarks), .sparse("sums", \.sums), .sparse("lemmas", \.facts.lemmas),
    .sparse("unselected", \.facts.unselected), .sparse("declared", \.declaredProperties),
    .sparse("cores", \.facts.coreCount),
    .sparse("lastLevels", \.facts.lastLevels), .sparse("hiddenInputs", \.facts.hiddenInputs),
    .sparse("unfinishedWork", \.facts.unfinishedWork), .sparse("sideSeconds", \.facts.sideSeconds),
    .sparse("plan", \.facts.plan), .sparse("flatCollections", \.facts.rewriting),
    .sparse("stoppedForGrowth", \.facts.isStoppedForGrowth) { $0.facts.isStoppedForGrowth },
    .sparse("mayStopEverywhere", \.facts.mayStopEverywhere) { $0.facts.mayStopEverywhere },
  ]

  package var json: JSON {
    let json = Self.keys.json(of: self)
    guard !hasCountedNewStates else { return json }
    return json.replacing("actions", by: actions.map { $0.json.replacing("newStates", by: .null) }.json)
  }

  /// Decodes the output of `json`. Returns nil for any other value.
  package init?(_ json: JSON) { self.init(json: json) }

  /// The public form of the report, without the fields that only the command needs.
  package var published: JSON {
    var copy = self
    copy.sums = []
    copy.facts.lemmas = []
    copy.facts.unselected = []
    copy.declaredProperties = []
    copy.facts.plan = []
    copy.facts.lastLevels = []
    copy.facts.mayStopEverywhere = false
    copy.scenario?.trace = scenario?.trace?.withoutPresentation
    copy.actions = shownActions
    copy.quantities = quantities.map(\.published)
    copy.fault?.frames = []
    for index in facts.hiddenInputs.indices { copy.facts.hiddenInputs[index].frames = [] }
    copy.facts.networkSets?.obstacle?.frames = []
    copy.fault?.trace = fault?.trace?.published
    for index in allocations.indices { copy.allocations[index].frames = [] }
    for index in properties.indices {
      copy.properties[index].trace = properties[index].trace?.published
      copy.properties[index].image?.lines = []
    }
    return forecast.map { copy.json.with("estimate", $0.json) } ?? copy.json
  }
}

extension Report.Checkpoint: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [.key("written", \.isWritten), .key("failure", \.failure)]
}

extension Report.Remark: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("line", \.line), .key("text", \.text), .sparse("remedy", \.remedy), .sparse("file", \.file),
  ]
}

extension SideWork.Unfinished: JSONRecord {
  package static let blank: Self = Self(.preparation, .share)
  package static let keys: [JSONKey<Self>] = [.key("work", \.work), .key("reason", \.reason)]
}

extension Report.Scenario: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("steps", \.steps), .key("trace", \.trace), .sparse("disabledStep", \.disabledStep),
  ]
}

extension Report.Expectation: JSONRecord {
  package static let blank: Self = Self(outcome: "", mismatches: [])
  package static let keys: [JSONKey<Self>] = [
    .key("verdict", \.outcome), .key("met", \.isMet), .key("mismatches", \.mismatches),
  ]
}

extension Report.Property: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("name", \.name), .key("line", \.line), .key("kind", \.kind), .key("verdict", \.verdict),
    .key("temporal", \.temporal), .key("trace", \.trace), .sparse("abstract", \.image) { $0.kind == .refinement },
    .sparse("file", \.file),
  ]
}

extension Report.Image: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("spec", \.specification), .key("changes", \.changes), .key("state", \.state), .sparse("lines", \.lines),
  ]
}

extension Report.Action: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("name", \.name), .key("line", \.line), .key("optional", \.isOptional), .key("fault", \.fault),
    .key("enabled", \.coverage.enabled), .key("taken", \.coverage.taken), .later("newStates", \.coverage.newStates),
    .sparse("implicit", \.isImplicit) { $0.isImplicit }, .sparse("file", \.file),
  ]
}

extension Report.Fault: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("message", \.message), .key("place", \.place), .key("line", \.line), .key("trace", \.trace),
    .sparse("frames", \.frames), .sparse("file", \.file), .sparse("full", \.capacityError),
    .sparse("origin", \.origin), .sparse("lacksReason", \.lacksReason) { $0.lacksReason },
  ]
}

extension Report.Allocation: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("place", \.place), .key("line", \.line), .sparse("frames", \.frames),
  ]
}

extension Report.ConditionCoverage: JSONRecord {
  package static let blank: Self = Self(states: 0, conditions: [])
  package static let keys: [JSONKey<Self>] = [.key("states", \.states), .key("constant", \.conditions)]
}

extension Report.ConditionCoverage.Condition: JSONRecord {
  package static let blank: Self = Self(line: 0, condition: "", outcome: .neverEvaluated, part: "")
  package static let keys: [JSONKey<Self>] = [
    .key("line", \.line), .key("condition", \.condition), .key("outcome", \.outcome), .key("part", \.part),
  ]
}

extension Report.Trace: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("token", \.token), .key("loop", \.loop), .key("steps", \.steps), .later("reasons", \.reasons),
    .key("declaration", \.declaration), .sparse("modifiers", \.modifiers), .sparse("earlierSteps", \.earlierSteps),
    .sparse("shape", \.shape), .sparse("omittedSteps", \.omittedSteps), .sparse("simplicity", \.simplicity),
    .sparse("overtaking", \.overtaking),
    .sparse("presentation", \.presentation) { $0.presentation != .blank },
  ]

  package var json: JSON {
    var rest = self
    rest.steps = []
    // Share the JSON of consecutive steps, because their states are mostly the same, and a trace can have millions of
    // steps.
    var shared: [JSON] = []
    for step in steps { shared.append(step.json.sharing(with: shared.last ?? .null)) }
    return Self.keys.json(of: rest).replacing("steps", by: .array(shared))
  }

  package init(_ json: JSON) {
    self.init(partial: json.without("steps"))
    steps = json["steps"].array.map { step in
      Report.Step(partial: step.replacing("changes", by: step["changes"].array.map { Report.Change(partial: $0) }.json))
    }
  }

  /// The trace without the text form and the type of its states.
  package var published: Report.Trace {
    var copy = withoutPresentation
    copy.shape = .null
    for index in steps.indices { copy.steps[index].lines = [] }
    return copy
  }

  /// The trace without presentation hints. A request whose caller has stopped waiting appears in step titles as
  /// `too late`, as it does in the step's arguments, because scripts may compare titles.
  var withoutPresentation: Report.Trace {
    var copy = self
    copy.presentation = .blank
    for (index, step) in steps.enumerated() where step.arguments.contains(JSON(Value.lateRequest)) {
      guard let range = step.title.ranges(of: TransitionSystem.lateRequestTitle).last else { continue }
      copy.steps[index].title.replaceSubrange(range, with: Value.lateRequest.description)
    }
    return copy
  }
}

extension TracePresentation: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("irrelevant", \.irrelevant), .key("bookkeeping", \.bookkeeping), .key("networks", \.networks),
    .key("roles", \.roles), .key("origins", \.origins), .key("defaults", \.defaults),
    .key("assertions", \.assertions), .sparse("labels", \.labels), .sparse("duplications", \.duplications),
    .sparse("unnamed", \.unnamed), .sparse("assumed", \.assumed),
  ]
}

extension Report.Step: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("action", \.action), .key("arguments", \.arguments), .key("title", \.title), .key("fault", \.fault),
    .key("changes", \.changes), .key("fairness", \.fairness), .key("process", \.interaction.process),
    .later("sent", \.interaction.sent), .later("received", \.interaction.received),
    .later("dropped", \.interaction.dropped), .later("tick", \.isTick), .key("state", \.state),
    .sparse("lines", \.lines), .sparse("notes", \.notes),
  ]
}

extension Report.Change: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("path", \.path), .key("before", \.before), .key("after", \.after), .key("added", \.added),
    .key("removed", \.removed),
  ]
}

extension Report.Line: JSONRepresentable {
  package var json: JSON { ([path, text] + elements).json }

  package init?(json: JSON) {
    guard let texts = [String](json: json), texts.count >= 2 else { return nil }
    self.init(path: texts[0], text: texts[1], elements: Array(texts.dropFirst(2)))
  }
}

extension Report.ConditionCoverage.Outcome: JSONScalar {}
extension FixedInput: JSONScalar {}
extension HiddenInput: JSONScalar {}

extension HiddenInputUse: JSONRecord {
  package static let blank: Self = Self(.clock)
  package static let keys: [JSONKey<Self>] = [
    .key("input", \.input), .key("name", \.name), .key("file", \.file), .key("line", \.line),
    .sparse("frames", \.frames),
  ]
}
extension SideWork: JSONScalar {}
extension SideWork.Reason: JSONScalar {}
