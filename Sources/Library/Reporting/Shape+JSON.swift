import DistCheckKernel

extension JSON {
  /// Encodes the type information that the JSON of a state lacks. The command needs it for typed export formats.
  ///
  /// The result is `"integer"`, `"text"`, `"plain"`, or an object with the member `optional`, `cases`, `record`, `map`,
  /// `set` or `list`. A dictionary is a `map` without `keys`.
  init(_ shape: Shape) {
    switch shape {
    case .integer, .counter: self = "integer"
    case .text, .string, .double: self = "text"
    case .dictionary(let key, let value): self = .object(["map": JSON(value), "key": JSON(key)])
    case .boolean, .unknown, .oneOf: self = "plain"
    case .optional(let wrapped): self = .object(["optional": JSON(wrapped)])
    case .cases(let cases):
      self = .object(["cases": .object(cases.map { Member(key: $0.name, value: $0.payload.map { JSON($0) } ?? .null) })]
      )
    case .record(let fields):
      let members = fields.enumerated().map { Member(key: Value.path("", $1.name, $0), value: JSON($1.shape)) }
      self = .object(["record": .object(members)])
    case .packet(let from, let to, let body): self.init(.record([("from", from), ("to", to), ("body", body)]))
    case .map(let keys, let key, let value):
      self = .object(["map": JSON(value), "key": JSON(key), "keys": .array(keys.map { JSON($0) })])
    case .collection(let element, let kind): self = .object([kind == .set ? "set" : "list": JSON(element)])
    }
  }
}
