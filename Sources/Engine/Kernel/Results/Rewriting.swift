/// What became of the attempt to compile a specification against flat collections.
package struct Rewriting: Equatable, Sendable {
  package var isUsed: Bool
  /// Why the search used Swift's own collections.
  package var reason: String?
  /// The line of the specification that the reason is about.
  package var line: Int?

  package static let used: Rewriting = Rewriting(isUsed: true)

  package static func unused(because reason: String, line: Int? = nil) -> Rewriting {
    Rewriting(isUsed: false, reason: reason, line: line)
  }

  package var text: String {
    guard let reason else { return "compiled against flat collections" }
    return "no flat collections, because \(reason)\(line.map { " (line \($0))" } ?? "")"
  }
}
