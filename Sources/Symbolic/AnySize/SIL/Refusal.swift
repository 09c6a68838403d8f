package typealias Place = (file: String, line: Int)

/// Why a specification has no formulas for all sizes.
package struct Refusal: Error {
  package var reason: String
  package var place: Place?
  /// Some text of the line, for a declaration to which SIL gives no place.
  package var quote: String?

  init(_ reason: String, at place: Place? = nil, quoting quote: String? = nil) {
    (self.reason, self.place, self.quote) = (reason, place, quote)
  }

  static func unknown(_ text: some StringProtocol) -> Refusal {
    Refusal(
      "the compiler's \"\(text.prefix(60))\" is not understood; use structs, enums, if, switch, for and plain functions"
    )
  }

  static func ambiguous(_ name: some StringProtocol, quoting quote: String? = nil) -> Refusal {
    Refusal("two types are called \(name); rename yours", quoting: quote)
  }
}
