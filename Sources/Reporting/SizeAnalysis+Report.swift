import DistCheckCore

extension SizeAnalysis {
  /// More would not be read.
  private static let mostFields = 8

  /// A table of the fields with the most values, and the advice.
  func text(_ style: Style) -> [String] {
    let rows = fields.enumerated().filter { $0 < Self.mostFields || $1.isGrowing }.map { _, field in
      [field.name, grouped(field.values), significant(field.factor)]
    }
    let rest = fields.count - rows.count
    return ["why it is large, as seen in \(grouped(states)) states:"]
      + (table([["field", "values", "multiplies by"]] + rows) + (rest > 0 ? ["and \(rest) more"] : [])).map {
        "  \($0)"
      }
      + advice.map { style.yellow($0) }
  }

  var json: JSON {
    .object([
      "states": .integer(states),
      "fields": .array(
        fields.map {
          .object([
            "name": .string($0.name), "values": .integer($0.values), "factor": .number($0.factor),
            "growing": .boolean($0.isGrowing),
          ])
        }),
      "advice": .array(advice.map { .string($0) }),
    ])
  }

  init(_ json: JSON) {
    self.init(
      states: json["states"].integer ?? 0,
      fields: json["fields"].array.map {
        Field(
          name: $0["name"].string ?? "", values: $0["values"].integer ?? 0, factor: $0["factor"].number ?? 1,
          isGrowing: $0["growing"].boolean ?? false)
      }, advice: json["advice"].array.compactMap(\.string))
  }
}
