import DistCheckKernel

// JSON conformances for the engine's result types that reports contain unchanged.

extension CheckResult.Verdict: JSONScalar {}
extension CheckResult.Property.Kind: JSONScalar {}
extension CheckResult.Property.Verdict: JSONScalar {}
extension Loss.Kind: JSONScalar {}
extension SearchOptions.Strategy: JSONScalar {}
extension StopReason: JSONScalar {}
extension TableStatistics.Reason: JSONScalar {}

extension Loss: JSONRecord {
  package static let blank: Self = Self(kind: .bitstate, bits: 0, expectedOmissions: 0, fill: 0)
  package static let keys: [JSONKey<Self>] = [
    .key("kind", \.kind), .key("bits", \.bits), .later("expectedOmissions", \.expectedOmissions),
    .key("omissionProbability", \.omissionProbability), .key("fill", \.fill),
  ]
}

extension FaultFindings: JSONRecord {
  package static let blank: Self = Self(budget: .unlimited, isLimited: false)
  package static let keys: [JSONKey<Self>] = [
    .key("budget", \.budget), .key("limited", \.isLimited), .key("fewest", \.fewest), .key("occurring", \.occurring),
  ]
}

extension FaultBudget: JSONScalar {
  package var json: JSON { description.json }
  package static func value(of json: JSON) -> Self? { json.string.map { Self($0) ?? .unlimited } }
}

extension FaultKind: JSONScalar {
  package var json: JSON { name.json }
  package static func value(of json: JSON) -> Self? { json.string.map { Self($0) } }
}

extension FaultCount: JSONRepresentable {
  package var json: JSON { .object(counts.map { JSON.Member(key: $0.kind.name, value: $0.count.json) }) }

  package init?(json: JSON) {
    guard let counts = [Int](json: json.members.map(\.value).json) else { return nil }
    self.init(zip(json.members, counts).map { (FaultKind($0.key), $1) })
  }
}

extension RankStatistics: JSONScalar {
  package var json: JSON { (try? JSON(encoding: self)) ?? .null }
  package static func value(of json: JSON) -> Self? { try? json.decoded(as: Self.self) }
}

extension CheckResult.Temporal: JSONRecord {
  package static let blank: Self = Self(
    productStates: 0, isCut: false, isVacuous: false, needs: nil, excludedBy: [], obstacle: nil)
  package static let keys: [JSONKey<Self>] = [
    .key("productStates", \.productStates), .key("cut", \.isCut), .key("vacuous", \.isVacuous), .key("needs", \.needs),
    .key("excludedBy", \.excludedBy), .key("obstacle", \.obstacle), .sparse("remedies", \.remedies),
  ]
}

extension FairnessRemedy.Scope: JSONScalar {}

extension FairnessRemedy: JSONRecord {
  package static let blank: Self = Self(action: "", isStrong: false, scope: .action)
  package static let keys: [JSONKey<Self>] = [
    .key("action", \.action), .key("strong", \.isStrong), .key("scope", \.scope),
  ]
}

extension Simplicity: JSONRecord {
  package static let blank: Self = Self(processes: 0, switches: 0, changes: 0)
  package static let keys: [JSONKey<Self>] = [
    .key("processes", \.processes), .key("switches", \.switches), .key("faults", \.faults), .key("changes", \.changes),
    .key("exact", \.isExact),
  ]
}

extension Interaction.Message: JSONRecord {
  package static let blank: Self = Self(sender: nil, receiver: nil, text: "")
  package static let keys: [JSONKey<Self>] = [.key("from", \.sender), .key("to", \.receiver), .key("message", \.text)]
}

extension Contention: JSONRecord {
  package static let blank: Self = Self(meetings: 0, idleSeconds: 0, serialSeconds: 0, lostExchanges: 0)
  package static let keys: [JSONKey<Self>] = [
    .key("meetings", \.meetings), .key("idleSeconds", \.idleSeconds), .key("lostExchanges", \.lostExchanges),
    .later("serialSeconds", \.serialSeconds),
  ]
}

extension GhostField: JSONRecord {
  package static let blank: Self = Self(name: "", isStored: true)
  package static let keys: [JSONKey<Self>] = [.key("name", \.name), .key("stored", \.isStored)]
}

extension TableStatistics: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("states", \.states), .key("lookups", \.lookups), .key("rows", \.rows), .key("values", \.values),
    .key("givenUp", \.givenUp), .sparse("obstacle", \.obstacle), .sparse("direct", \.direct),
  ]
}

extension Rewriting: JSONRecord {
  package static let blank: Self = .used
  package static let keys: [JSONKey<Self>] = [
    .key("used", \.isUsed), .sparse("reason", \.reason), .sparse("line", \.line),
  ]
}

extension SizeAnalysis: JSONRecord {
  package static let blank: Self = Self(states: 0, fields: [], advice: [])
  package static let keys: [JSONKey<Self>] = [
    .key("states", \.states), .key("fields", \.fields), .key("advice", \.advice),
    .later("suggestions", \.suggestions),
  ]
}

extension SizeAnalysis.Field: JSONRecord {
  package static let blank: Self = Self(name: "", values: 0, factor: 1, isGrowing: false)
  package static let keys: [JSONKey<Self>] = [
    .key("name", \.name), .key("values", \.values), .later("factor", \.factor), .key("growing", \.isGrowing),
  ]
}

extension Suggestion: JSONRecord {
  package static let blank: Self = Self(effect: "", options: [])
  package static let keys: [JSONKey<Self>] = [
    .key("effect", \.effect), .key("options", \.options), .key("command", \.command),
  ]
}
