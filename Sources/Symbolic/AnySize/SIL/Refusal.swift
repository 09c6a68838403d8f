package typealias Place = (file: String, line: Int)

/// The reason why a specification cannot be translated into formulas for all sizes.
package struct Refusal: Error {
  package var reason: String
  package var place: Place?
  /// A piece of source text by which to find the line, for a declaration that has no source location in SIL.
  package var quote: String?
  /// The stored property or the enum case whose type is not supported.
  package var member: (owner: String, name: String)?
  /// Whether to stop looking for more unsupported code, because that could take very long, as with a recursive function
  /// or type.
  var endsSurvey: Bool
  package var cause: Cause?

  /// The causes that have many refusals as their consequence.
  package enum Cause { case roles, unusableValue }

  init(
    _ reason: String, at place: Place? = nil, quoting quote: String? = nil, endsSurvey: Bool = false,
    cause: Cause? = nil
  ) {
    self.reason = reason
    self.place = place
    self.quote = quote
    self.endsSurvey = endsSurvey
    self.cause = cause
  }

  static let roles: Refusal = Refusal(
    "roles and calls are not supported; use actions and a Network, or prove one size at a time", cause: .roles)

  static func concernsRoles(_ type: Substring) -> Bool {
    ["Role", "Process", "Procedure", "Serv", "Call", "Method"].contains(where: type.hasPrefix)
  }

  static func unknown(_ text: some StringProtocol) -> Refusal {
    Refusal(
      "this code compiles to \"\(text.prefix(60))\", which is not supported; "
        + "use only structs, enums, if, switch, for and plain functions"
    )
  }

  static func ambiguous(_ name: some StringProtocol, quoting quote: String? = nil) -> Refusal {
    Refusal("two types are called \(name); rename the one in your specification", quoting: quote)
  }
}
