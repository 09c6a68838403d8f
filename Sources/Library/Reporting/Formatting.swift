import DistCheckRuntime

/// Formats a number with thousands separators: 1,745,408.
package func grouped(_ number: Int) -> String { groupedDigits(number) }

/// Formats a count with its noun: `1 model`, `3 models`.
package func counted(_ count: Int, _ one: String, _ many: String? = nil) -> String {
  "\(grouped(count)) \(count == 1 ? one : many ?? one + "s")"
}

/// Formats a number with two significant digits: 0.00031, 2.4, 1,300.
package func significant(_ number: Double) -> String {
  guard number.isFinite, number > 0 else { return number == 0 ? "0" : "\(number)" }
  if number >= 1e15 { return "more than 1,000,000,000,000,000" }

  var scaled = number
  var exponent = 0
  while scaled < 9.95 {
    scaled *= 10
    exponent -= 1
  }
  while scaled >= 99.5 {
    scaled /= 10
    exponent += 1
  }

  let rounded = Double("\(Int(scaled.rounded()))e\(exponent)") ?? number
  return rounded == rounded.rounded() ? grouped(Int(rounded)) : "\(rounded)"
}

/// Formats a duration: 0.04 s, 12.3 s, 3 min 20 s.
package func formatted(seconds: Double) -> String {
  if seconds >= 60 { return "\(Int(seconds) / 60) min \(Int(seconds) % 60) s" }
  return "\(fixed(seconds, digits: seconds < 10 ? 2 : 1)) s"
}

/// Formats an estimated duration: `about 40 s`, `about 3 min`, `about 2 h`.
package func approximate(seconds: Double) -> String {
  let units: [(name: String, seconds: Double)] = [("days", 86_400), ("h", 3_600), ("min", 60), ("s", 1)]
  guard seconds < 365 * 86_400 else { return "more than a year" }
  guard let unit = units.first(where: { seconds >= 1.5 * $0.seconds }) else { return "about a second" }
  return "about \(significant((seconds / unit.seconds).rounded())) \(unit.name)"
}

/// Formats an amount of memory: 812 kB, 46.3 MB, 1.2 GB.
package func formatted(bytes: Int) -> String {
  switch bytes {
  case ..<1_000_000: "\(bytes / 1000) kB"
  case ..<1_000_000_000: "\(fixed(Double(bytes) / 1e6, digits: 1)) MB"
  default: "\(fixed(Double(bytes) / 1e9, digits: 1)) GB"
  }
}

package func fixed(_ number: Double, digits: Int) -> String {
  let factor = digits == 2 ? 100 : 10
  let scaled = Int((number * Double(factor)).rounded())
  let fraction = String(scaled % factor)
  return "\(scaled / factor).\(String(repeating: "0", count: digits - fraction.count))\(fraction)"
}

/// Lays out rows as a table. The first column is left-aligned, and the others are right-aligned.
package func table(_ rows: [[String]]) -> [String] {
  let widths = (rows.first ?? []).indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
  return rows.map { row in
    row.indices.map { column in
      let padding = String(repeating: " ", count: widths[column] - row[column].count)
      return column == 0 ? row[column] + padding : padding + row[column]
    }.joined(separator: "  ")
  }
}

extension JSON.Member {
  /// The constant in the form that `-D` accepts: `maxTerm=4`.
  package var setting: String {
    if value.integer == Int.max { return "\(key)=Int.max" }
    guard let text = value.string, !Self.needsQuotes(text) else { return "\(key)=\(value.description)".visible() }
    return "\(key)=\(text)"
  }

  /// Whether `-D` would read a bare text as something else, such as a sweep or nil, or a reader could not see its end.
  private static func needsQuotes(_ text: String) -> Bool {
    ["", "nil", "null"].contains(text) || text != text.visible() || text.contains("...")
      || text.contains { $0.isWhitespace || ",'\"[]{}".contains($0) }
  }
}
