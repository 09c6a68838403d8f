import DistCheckKernel

extension PlanEntry: JSONRecord {
  package static let blank: Self = Self(.tables, reason: nil)
  package static let keys: [JSONKey<Self>] = [.key("feature", \.subject), .key("reason", \.reason)]
}

extension PlanEntry.Subject: JSONRepresentable {
  package var json: JSON { .string(title) }

  package init?(json: JSON) {
    guard let title = json.string else { return nil }
    self = SearchFeature.allCases.first { $0.title == title }.map(Self.feature) ?? .retired(title: title)
  }
}

extension [PlanEntry] {
  var lines: [String] {
    guard !isEmpty else { return [] }
    let active = filter { $0.reason == nil }.map(\.subject.title).joined(separator: ", ")
    return ["plan: \(active)"] + compactMap(\.note).map { "  \($0)" }
  }
}
