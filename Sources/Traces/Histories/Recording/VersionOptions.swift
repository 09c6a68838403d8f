/// The user's settings for the versions of a store, as `--versions` gives them.
package struct VersionOptions: Equatable, Sendable {
  /// How a store chooses the version of a new value.
  package enum Kind: String, CaseIterable, Sendable {
    /// Each put adds 1. A new key may start at any number, even if it has existed before.
    case counter
    /// Each put gets a higher number than the key has ever had.
    case increasing
    /// A version can be any token, but it never stands for two different values of a key.
    case opaque
  }

  /// What a placeholder in a condition, such as 0, -1 or null, requires.
  package enum Meaning: String, CaseIterable, Sendable { case absent, any, version }

  var kind: Kind?
  var meanings: [String: Meaning] = [:]

  package init() {}

  /// Adds a setting such as `counter` or `0=absent`, and returns whether it is valid.
  package mutating func add(_ text: String) -> Bool {
    guard let sign = text.lastIndex(of: "=") else {
      guard let new = Kind(rawValue: text), kind ?? new == new else { return false }
      kind = new
      return true
    }
    let token = String(text[..<sign])
    guard let new = Meaning(rawValue: String(text[sign...].dropFirst())), meanings[token] ?? new == new else {
      return false
    }
    meanings[token] = new
    return true
  }
}
