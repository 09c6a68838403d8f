import DistCheckKernel

extension PlanEntry: JSONRecord {
  package static let blank: Self = Self(feature: "", reason: nil)
  package static let keys: [JSONKey<Self>] = [.key("feature", \.feature), .key("reason", \.reason)]
}

extension [PlanEntry] {
  var lines: [String] {
    guard !isEmpty else { return [] }
    let active = filter { $0.reason == nil }.map(\.feature).joined(separator: ", ")
    return ["plan: \(active)"] + compactMap(\.note).map { "  \($0)" }
  }
}
