/// What `prove --any-size` adds to the report of a proof.
package struct AnySizeReport: Sendable {
  package var isProved: Bool = false
  package var openSizes: [String] = []
  /// What the types demand of the sizes: `nodes ≥ 1`.
  package var conditions: [String] = []
  /// Constants with their values, and types whose size is a literal.
  package var fixed: [String] = []
  /// Constants that are computed from the sizes.
  package var derived: [String] = []
  package var axioms: [String] = []
  /// The sizes at which formulas and compiled code were compared.
  package var compared: [String] = []
  /// The sizes at which a search has explored all states, and found no violation.
  package var searched: [String] = []
  package var leftOut: [String] = []
  /// Why there is no proof for all sizes.
  package var obstacles: [String] = []

  package init() {}

  var lines: [String] {
    guard isProved else {
      return obstacles
        + (searched.isEmpty ? [] : ["a complete search finds no violation at \(searched.joined(separator: "; "))"])
    }
    let lists: [(String, [String])] = [
      ("open", conditions), ("fixed", fixed), ("computed from the sizes", derived),
      ("not part of this proof", leftOut.map { "\"\($0)\"" }),
    ]
    return lists.filter { !$1.isEmpty }.map { "\($0): \($1.joined(separator: ", "))" }
      + (axioms.isEmpty ? ["axioms: none"] : axioms.map { "axiom: \($0)" }) + [
        "compared with the compiled code at \(compared.joined(separator: "; "))"
      ]
  }
}

extension AnySizeReport: JSONRecord {
  package static let blank: Self = Self()
  package static let keys: [JSONKey<Self>] = [
    .key("proved", \.isProved), .key("openSizes", \.openSizes), .key("conditions", \.conditions),
    .key("fixed", \.fixed), .key("derived", \.derived),
    .key("axioms", \.axioms), .key("compared", \.compared), .key("searched", \.searched), .key("leftOut", \.leftOut),
    .key("obstacles", \.obstacles),
  ]
}
