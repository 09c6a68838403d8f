import DistCheckAnySize
import DistCheckDriver

extension SpecificationFile {
  /// Returns one message for each source line that prevents a proof for all sizes, in source order.
  func describe(_ refusals: [Refusal]) -> [String] {
    var lines: [(place: Place, reason: String)] = []
    // Report roles only once. Otherwise every statement of a role would get its own message.
    let firstRole = refusals.firstIndex { $0.cause == .roles }
    for (index, refusal) in refusals.enumerated() where refusal.cause != .roles || index == firstRole {
      let place = place(of: refusal)
      if !lines.contains(where: { $0.place == place }) { lines.append((place, refusal.reason)) }
    }
    return lines.sorted { $0.place < $1.place }
      .map { "\($0.file)\($0.line > 0 ? ":\($0.line)" : ""): no proof for all sizes: \($1)" }
  }

  private func place(of refusal: Refusal) -> Place {
    for file in sources {
      let text = file.source[...]
      guard let found = refusal.member.flatMap(text.declaration) ?? refusal.quote.flatMap(text.firstRange)?.lowerBound
      else { continue }
      return (file.path, text[..<found].count(where: \.isNewline) + 1)
    }
    guard let (file, line) = refusal.place else { return (path, 0) }
    return (sources.first { $0.url.path == file }?.path ?? file, line)
  }
}

extension Substring {
  /// Finds the declaration of a type's member in the source, because SIL gives no location for declarations.
  fileprivate func declaration(of member: (owner: String, name: String)) -> Index? {
    // A wrapped property is stored under its name with an underscore.
    let name = member.name.trimmingPrefix("_")
    let patterns =
      member.owner.split(separator: ".").map { #"(struct|enum|extension) +([\w.]+\.)?\#($0)\b"# }
      + [#"(var|let|case)\b([^/\n]*,)? +_?\#(name)\b"#]
    return patterns.reduce(startIndex) { start, pattern -> Index? in
      guard let start, let regex = try? Regex(pattern).wordBoundaryKind(.simple) else { return nil }
      return self[start...].ranges(of: regex).map(\.upperBound).first { end in
        self[start..<end].reduce(0) { $0 + ($1 == "{" ? 1 : $1 == "}" ? -1 : 0) } <= 1
      }
    }
  }
}
