import DistCheckRuntime

/// A count with its noun, such as `1,204 operations` or `1 operation`.
func counted(_ count: Int, _ noun: String) -> String {
  "\(groupedDigits(count)) \(noun)\(count == 1 ? "" : noun.hasSuffix("s") ? "es" : "s")"
}

/// Joins words as a list: `a`, `a and b`, or `a, b and c`.
func enumerated(_ words: [String]) -> String {
  guard words.count > 1 else { return words.first ?? "" }
  return words.dropLast().joined(separator: ", ") + " and " + words.last!
}

/// A duration with its unit, such as `500 ns` or `1.5 ms`.
func formatted(nanoseconds: Int) -> String {
  var unit = 1
  var name = "ns"
  for (next, text) in [(1000, "µs"), (1_000_000, "ms"), (1_000_000_000, "s")] where nanoseconds >= next {
    unit = next
    name = text
  }
  let tenths = unit == 1 ? 0 : nanoseconds / (unit / 10) % 10
  return "\(nanoseconds / unit)\(tenths == 0 ? "" : ".\(tenths)") \(name)"
}
