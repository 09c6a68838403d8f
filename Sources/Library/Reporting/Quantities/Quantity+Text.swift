import DistCheckKernel

/// Formats a number with `count` significant digits: `0.3828125`, `4.482059e-8`.
package func decimal(_ number: Double, digits count: Int = 7, _ rule: FloatingPointRoundingRule = .toNearestOrEven)
  -> String
{
  guard number.isFinite else { return number < 0 ? "-∞" : "∞" }
  if number == 0 { return "0" }
  if number < 0 { return "-" + decimal(-number, digits: count, rule == .up ? .down : rule == .down ? .up : rule) }

  // Swift prints the shortest text that parses back to the same number, which may be slightly too high or too low. When
  // rounding up or down, start from the next `Double` in that direction, so that the result is still a valid bound.
  let isShort = number < 1e15 && (number * 1024).rounded() == number * 1024 && "\(number)".count < 16
  let parts = "\(isShort ? number : rule == .up ? number.nextUp : rule == .down ? number.nextDown : number)".split(
    separator: "e")
  let all = parts[0].filter(\.isNumber)
  var digits = all.drop { $0 == "0" }
  // The decimal exponent of the first significant digit.
  var exponent =
    parts[0].prefix { $0 != "." }.count - 1 - (all.count - digits.count) + (parts.count > 1 ? Int(parts[1]) ?? 0 : 0)

  if digits.count > count {
    let rest = digits.dropFirst(count)
    let goesUp = rule == .up ? rest.contains { $0 != "0" } : rule != .down && rest.first ?? "0" >= "5"
    digits = "\((Int(digits.prefix(count)) ?? 0) + (goesUp ? 1 : 0))"[...]
    if digits.count > count { exponent += 1 }
  }
  while digits.count > 1 && digits.last == "0" { digits.removeLast() }

  if exponent < -5 || exponent >= max(count, 9) {
    return "\(digits.prefix(1))\(digits.count > 1 ? "." : "")\(digits.dropFirst())e\(exponent)"
  }
  if exponent < 0 { return "0." + String(repeating: "0", count: -exponent - 1) + digits }
  guard digits.count > exponent + 1 else { return digits + String(repeating: "0", count: exponent + 1 - digits.count) }
  return "\(digits.prefix(exponent + 1)).\(digits.dropFirst(exponent + 1))"
}

extension Quantity.Interval {
  /// The length of the longest fraction that the text shows. Longer fractions appear only in JSON.
  private static let longest = 40

  /// The interval as text: `48/7 ≈ 6.857143`, `[255.828, 255.8283]`, or `≈ 1 - 9.5e-10`.
  ///
  /// - Parameter isBrief: Whether to show only the decimal number, without the exact fraction.
  package func text(digits: Int = 7, isBrief: Bool = false) -> String {
    if complement != nil {
      guard let exact, rest.lower.isNormal else { return "1 - \(rest.text(digits: digits))" }
      return "\(isBrief || exact.count > Self.longest ? "" : "\(exact) ")≈ 1 - \(decimal(rest.lower, digits: digits))"
    }
    guard let exact else { return "[\(decimal(lower, digits: digits, .down)), \(decimal(upper, digits: digits, .up))]" }
    if !exact.contains("/") && exact.count <= Self.longest { return exact }
    // A number outside the range of Double has only bounds.
    guard lower.isNormal, upper.isNormal else { return Self(lower: lower, upper: upper).text() }
    let rounded = decimal(lower, digits: digits)
    let isDecimal = Fraction(text: exact).map {
      1_000_000_000_000_000_000 % $0.denominator == 0 && abs($0.numerator) < 100_000_000_000_000
    }
    let sign = isDecimal == true && rounded == decimal(lower, digits: 15) ? "=" : "≈"
    if isBrief || exact.count > Self.longest { return sign == "=" ? rounded : "≈ \(rounded)" }
    return "\(exact) \(sign) \(rounded)"
  }
}

extension Quantity {
  private func text(_ range: Range, isBrief: Bool) -> String {
    func text(_ interval: Interval) -> String {
      interval.text(digits: runs == nil ? digits : 4, isBrief: isBrief)
    }
    return range.isSpread ? "from \(text(range.least)) to \(text(range.greatest))" : text(range.whole)
  }

  package func valueText(isBrief: Bool = false) -> String {
    guard let value else { return points.isEmpty ? "not known" : "a distribution" }
    let text = self.text(value, isBrief: isBrief)
    let only = question.schedulers.count == 1 && hasChoices && !isBrief
    if question.kind == .almostSurely && !isBrief {
      return verdict == .holds
        ? "with probability 1" : "with probability \(text)\(hasChoices ? " under some scheduler" : "")"
    }
    guard only else { return text }
    return "\(text), the \(question.schedulers[0] == .least ? "minimum" : "maximum")"
  }

  /// The text is empty unless the verdict is violated or inconclusive.
  package var claimText: String {
    guard question.kind != .almostSurely, [.violated, .inconclusive].contains(verdict), !question.claims.isEmpty else {
      return ""
    }
    return "; expected that it " + question.claims.map(\.phrase).joined(separator: " and ")
  }

  fileprivate func lines(_ style: Style, width: Int) -> [String] {
    let head = name + ":" + String(repeating: " ", count: max(0, width - name.count) + 1)
    let value = valueText() + claimText
    let color = verdict == .violated ? style.red : verdict == .inconclusive && runs == nil ? style.yellow : style.cyan
    let times = points.map(\.time).map { time -> String in
      let interval = Interval(lower: time.approximate, upper: time.approximate, exact: "\(time)")
      return "within \(time.denominator == 1 ? "\(time)" : interval.text(isBrief: true)):"
    }
    let column = times.map(\.width).max() ?? 0
    let rows = zip(times, points).map { "  \($0.padded(to: column)) \(text($1.probability, isBrief: false))" }
    return [head + color(value)] + rows
  }
}

extension [Quantity] {
  private var known: [Quantity] { filter { $0.verdict != .leftOut } }

  /// A line for each quantity, followed by the assumptions behind the numbers. A note that all quantities share appears
  /// only once.
  package func text(_ style: Style) -> [String] {
    let common = known.count > 1 ? known[0].notes.filter { note in known.allSatisfy { $0.notes.contains(note) } } : []
    var lines = known.flatMap { quantity in
      quantity.lines(style, width: nameWidth)
        + quantity.notes.filter { !common.contains($0) }.map { style.dim("  \($0)") }
    }
    lines += common.map { style.dim($0) }
    return lines + (schedulerNote.map { [style.dim($0)] } ?? [])
  }

  package func valueLines(_ style: Style) -> [String] {
    known.flatMap { $0.lines(style, width: nameWidth) }
  }

  package var notes: [String] {
    let notes = known.flatMap { quantity in
      quantity.notes.map { note in known.allSatisfy { $0.notes.contains(note) } ? note : "\(quantity.name): \(note)" }
    }
    return notes + (schedulerNote.map { [$0] } ?? [])
  }

  private var nameWidth: Int { Swift.min(40, known.map(\.name.count).max() ?? 0) }

  fileprivate var schedulerNote: String? {
    let chosen = filter { $0.hasChoices && $0.runs == nil }
    guard !chosen.isEmpty else { return nil }
    let fair = chosen.filter(\.assumesFairness).map { "\"\($0.name)\"" }
    let fairness =
      fair.isEmpty
      ? "no fairness was assumed"
      : fair.count == chosen.count
        ? "the actions' declared fairness was assumed" : "fairness was assumed only for \(fair.joined(separator: ", "))"
    return "the values range over all schedulers; \(fairness)"
  }
}

extension Quantity.Schedule {
  /// The heading of the schedule, such as `under the scheduler that makes "loss" greatest`.
  package func title(of name: String) -> String {
    scheduler.map { "under the scheduler that makes \"\(name)\" \($0.rawValue)" } ?? "for \"\(name)\""
  }

  /// The heading of a path, such as `the most probable path to the goal, with probability ≈ 0.25`.
  package func title(ofPath index: Int) -> String {
    let rank = ["", "second ", "third "][min(index, 2)]
    let probability = paths[index].probability
    let chance = probability < 1e-300 ? "below 1e-300" : "≈ \(decimal(probability, digits: 4))"
    return
      "the \(rank)most probable path \(reachesGoal ? "to the goal" : "that misses the goal"), with probability \(chance)"
  }

  var decisionLines: [String] {
    decisions.flatMap { ["in \($0.state)", "  take \($0.step)"] }
      + (omittedDecisions > 0 ? ["… and in \(counted(omittedDecisions, "more state"))"] : [])
  }
}

/// The table of a sweep, with a column for each quantity, followed by the assumptions behind the numbers.
///
/// - Parameter quantities: The quantities of each row. The first entry belongs to the row of headings, and has no
///   cells.
func sweepTable(_ rows: [[String]], _ quantities: [[Quantity]], _ style: Style) -> [String] {
  let all: [Quantity] = Array(quantities.joined())
  let names = all.map(\.name).withoutRepetitions
  let notes = all.flatMap { quantity in quantity.notes.map { "\(quantity.name): \($0)" } }.withoutRepetitions
  let cells = quantities.dropFirst().map { row in
    names.map { name in row.first { $0.name == name }?.valueText(isBrief: true) ?? "" }
  }
  let schedulers = quantities.lazy.compactMap { $0.schedulerNote }.first
  return table(zip(rows, [names] + cells).map { $0 + $1 })
    + (notes + [schedulers].compactMap { $0 }).map { style.dim($0) }
}
