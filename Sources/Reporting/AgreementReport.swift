/// The result of translation validation: whether the formulas of a model agree with its compiled code.
public struct AgreementReport: Sendable {
  public static let schema = 1

  public var specification: String
  public var model: String
  public var reachedStates: Int
  public var randomStates: Int
  public var comparisons: Int
  /// The first differences.
  public var differences: [String]
  /// Parts without a translation, and why.
  public var gaps: [String]
  public var seconds: Double

  public init(
    specification: String, model: String, reachedStates: Int, randomStates: Int, comparisons: Int,
    differences: [String], gaps: [String], seconds: Double
  ) {
    self.specification = specification
    self.model = model
    self.reachedStates = reachedStates
    self.randomStates = randomStates
    self.comparisons = comparisons
    self.differences = differences
    self.gaps = gaps
    self.seconds = seconds
  }

  public func text(_ style: Style) -> [String] {
    let verdict =
      differences.isEmpty
      ? style.green("formulas and compiled code agree") : style.red("formulas and compiled code differ")
    let states = "\(grouped(reachedStates)) reached and \(grouped(randomStates)) random states"
    return [
      style.heading(specification), "  \(style.bold(model)): \(verdict)",
      "    \(states), \(grouped(comparisons)) comparisons, \(formatted(seconds: seconds))",
    ] + differences.map { "    \($0)" } + gaps.map { "    " + style.yellow("no translation: \($0)") }
  }

  public var json: JSON {
    .object([
      "schema": .integer(Self.schema), "spec": .string(specification), "model": .string(model),
      "reachedStates": .integer(reachedStates), "randomStates": .integer(randomStates),
      "comparisons": .integer(comparisons), "differences": .array(differences.map { .string($0) }),
      "untranslated": .array(gaps.map { .string($0) }), "seconds": .number(seconds),
    ])
  }

  public init?(_ json: JSON) {
    guard json["schema"].integer == Self.schema else { return nil }
    self.init(
      specification: json["spec"].string ?? "", model: json["model"].string ?? "",
      reachedStates: json["reachedStates"].integer ?? 0, randomStates: json["randomStates"].integer ?? 0,
      comparisons: json["comparisons"].integer ?? 0, differences: json["differences"].array.compactMap(\.string),
      gaps: json["untranslated"].array.compactMap(\.string), seconds: json["seconds"].number ?? 0)
  }
}
