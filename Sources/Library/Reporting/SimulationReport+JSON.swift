import DistCheckKernel

extension SimulationReport: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .constant("schema", schema.json), .constant("kind", "simulation"), .key("spec", \.specification),
    .key("model", \.model), .key("constants", \.constants.object), .key("verdict", \.verdict),
    .constant("complete", false), .key("stopReason", \.stopReason), .key("strategy", \.strategy),
    .key("changePoints", \.changePoints), .key("seed", \.seed), .key("maxDepth", \.depth), .key("walks", \.walks),
    .later("restarts", \.restarts), .key("steps", \.steps), .key("checkedStates", \.checkedStates),
    .key("statesOutsideConstraint", \.statesOutsideConstraint), .key("seconds", \.seconds),
    .key("peakMemoryBytes", \.peakMemory), .key("threads", \.threads), .later("lassos", \.checksLiveness),
    .key("lengths", \.lengths), .key("endings", \.endings), .key("found", \.origin), .key("properties", \.properties),
    .key("actions", \.actions), .later("quantities", \.quantities), .key("error", \.fault),
    .key("expectation", \.expectation), .sparse("assumes", \.fixedInputs), .sparse("links", \.links),
    .sparse("notes", \.notes), .sparse("flatCollections", \.rewriting),
  ]

  package var json: JSON { Self.keys.json(of: self) }

  /// Decodes the output of `json`. Returns nil for any other value.
  package init?(_ json: JSON) { self.init(json: json) }

  /// The public form of the report, without the fields that only the command needs.
  package var published: JSON {
    var copy = self
    copy.fault?.frames = []
    copy.fault?.trace = fault?.trace?.published
    for index in properties.indices { copy.properties[index].trace = properties[index].trace?.published }
    return copy.json
  }
}

extension SimulationReport.Property: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("name", \.name), .key("line", \.line), .key("kind", \.kind), .key("verdict", \.verdict),
    .key("walks", \.walks), .key("trace", \.trace), .sparse("file", \.file),
  ]
}

extension SimulationReport.Action: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("name", \.name), .key("line", \.line), .key("optional", \.isOptional), .key("enabled", \.enabled),
    .key("taken", \.taken), .sparse("file", \.file),
  ]
}

extension SimulationResult.Lengths: JSONRecord {
  package static let blank: Self = Self(shortest: 0, mean: 0, longest: 0, histogram: [])
  package static let keys: [JSONKey<Self>] = [
    .key("shortest", \.shortest), .key("mean", \.mean), .key("longest", \.longest), .key("histogram", \.histogram),
  ]
}

extension SimulationResult.Endings: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("depth", \.depth), .key("stopped", \.stopped), .key("constraint", \.constraint),
    .key("exhausted", \.exhausted), .key("found", \.found),
  ]
}

extension SimulationResult.Origin: JSONRecord {
  package static let blank: Self = Self(walk: 0, length: 0)
  package static let keys: [JSONKey<Self>] = [.key("walk", \.walk), .key("length", \.length)]
}
