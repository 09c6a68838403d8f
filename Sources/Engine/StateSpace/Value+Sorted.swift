import DistCheckKernel

extension Value {
  /// The value with its fields, keys, links and the elements of its sets in alphabetical order, at any depth. Without
  /// sorting, their order would depend on the order of declarations, which has no effect on behaviour.
  var sorted: Value {
    switch self {
    case .integer, .identity, .boolean, .name: self
    case .variant(let name, let payload): .variant(name, payload.sorted)
    case .record(let fields): .record(Self.sorted(fields))
    case .map(let entries):
      .map(entries.map { Entry(key: $0.key.sorted, value: $0.value.sorted) }.ordered(by: \.key.description))
    case .set(let elements): .set(elements.map(\.sorted).ordered(by: \.description))
    case .sequence(let elements): .sequence(elements.map(\.sorted))
    case .links(let links): .links(links.map { $0.map(\.sorted) }.ordered(by: { Value.sequence($0).description }))
    case .packet(let from, let to, let body): .packet(from: from.sorted, to: to.sorted, body: body.sorted)
    }
  }

  /// Unlabelled fields are identified by position, so they keep their order and come before the others.
  private static func sorted(_ fields: [Field]) -> [Field] {
    let fields = fields.map { Field(name: $0.name, value: $0.value.sorted) }
    return fields.filter { !$0.isLabeled } + fields.filter(\.isLabeled).ordered(by: \.name)
  }
}

extension Array {
  fileprivate func ordered(by text: (Element) -> String) -> [Element] {
    map { (text: text($0), element: $0) }.sorted { $0.text < $1.text }.map(\.element)
  }
}
