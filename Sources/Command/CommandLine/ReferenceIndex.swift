import Foundation

/// The declarations of the reference page by name, for `distcheck help ValueSet`.
struct ReferenceIndex {
  /// The whole section of each type.
  private var types: [String: String] = [:]
  /// The descriptions of functions and members. A member is listed both as `send` and as `Network.send`.
  private var members: [String: [String]] = [:]

  init(page: String) {
    var type: String?
    for line in page.components(separatedBy: "\n") {
      if line.hasPrefix("## ") || line.hasPrefix("### ") {
        type = line.wholeMatch(of: /### `(.+)`/).map { String($0.1) }
        continue
      }
      if let type { types[type, default: ""] += line + "\n" }

      guard line.hasPrefix("| `"), let end = line.range(of: "` |"),
        let name = line.prefixMatch(of: /\| `(?:\w+[. ])*?(?:func|var|let|case|typealias) (\w+)/)?.1
      else { continue }

      let signatures = line[..<end.lowerBound].dropFirst(3).replacing("`<br>`", with: "\n")
      let summary = line[end.upperBound...].dropLast().trimmingCharacters(in: .whitespaces)
      let entry = (type.map { "\($0): " } ?? "") + signatures + (summary.isEmpty ? "" : "\n  \(summary)")
      members[String(name), default: []].append(entry)
      if let type { members["\(type).\(name)", default: []].append(entry) }
    }
  }

  /// The names of the types, followed by those of the functions and members.
  var names: [String] { types.keys.sorted() + members.keys.sorted() }

  /// The documentation of a name. Case matters only if it tells two names apart, such as `Always` and `always`.
  func text(for wanted: String) -> String? {
    let names = names
    guard let name = names.contains(wanted) ? wanted : names.first(where: { $0.lowercased() == wanted.lowercased() })
    else { return nil }

    return "# \(name)\n" + (types[name] ?? "\n" + members[name, default: []].joined(separator: "\n\n"))
  }
}
