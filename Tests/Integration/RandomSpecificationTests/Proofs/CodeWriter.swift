/// Writes the bodies of guards, effects and properties. The code never traps, in any state.
///
/// Each intermediate value gets a `let` with a type, because Swift is slow to infer the types of nested arithmetic. So
/// the methods return a name or another simple expression, and collect the statements that it needs.
struct CodeWriter {
  var random: RandomSource
  private let parts: [StatePart]
  /// Constants and methods that the code needs in its specification.
  var members: [String] = []
  /// The names of the idioms that were written.
  private(set) var used: Set<String> = []
  /// The statements of the body that is being written.
  var statements: [String] = []
  /// Whether the current body has a node parameter `n` in addition to the state `s`.
  private var hasNode = false
  private var nameCount = 0

  init(random: RandomSource, parts: [StatePart]) {
    self.random = random
    self.parts = parts
  }

  /// Returns the statements that `write` emits, followed by the statement that `write` returns.
  mutating func body(hasNode: Bool = false, _ write: (inout CodeWriter) -> String) -> [String] {
    let outerStatements = statements
    let outerHasNode = self.hasNode
    defer {
      statements = outerStatements
      self.hasNode = outerHasNode
    }

    statements = []
    self.hasNode = hasNode
    let last = write(&self)
    return statements + [last]
  }

  mutating func newName(_ stem: String) -> String {
    nameCount += 1
    return "\(stem)\(nameCount)"
  }

  mutating func bind(_ type: String, _ expression: String) -> String {
    let name = newName("v")
    statements.append("let \(name): \(type) = \(expression)")
    return name
  }

  /// Prefers an idiom that is still unused, so that few specifications cover many idioms.
  mutating func idiom<Kind: CaseIterable>(_: Kind.Type) -> Kind {
    let unused = Kind.allCases.filter { !used.contains("\($0)") }
    let idiom = random.pick(unused.isEmpty ? Array(Kind.allCases) : unused)
    used.insert("\(idiom)")
    return idiom
  }

  // MARK: Numbers

  /// A number from -128 to 255 that is read from the state.
  mutating func stateNumber() -> String {
    bind("Int", random.pick(parts.flatMap { $0.numbers + (hasNode ? $0.numbersOfNode : []) }))
  }

  /// Generates an expression that reduces a number to the range `0..<count`.
  mutating func residue(_ number: String, _ count: Int) -> String { bind("Int", "abs(\(number)) % \(count)") }

  /// - Parameter depth: How deeply idioms are nested. Up to 3, no number comes near an overflow.
  mutating func number(_ depth: Int) -> String {
    if depth <= 0 { return stateNumber() }
    let inner = depth - 1
    let expression: String
    switch idiom(Idiom.Number.self) {
    case .scaledDifference: expression = "(\(number(inner)) - \(stateNumber())) * \(random.pick([2, 2, -2, 5]))"
    case .product: expression = "\(number(inner)) * \(stateNumber())"
    case .quotient:
      let divisor = random.chance(0.5) ? "\(random.pick([-3, -2, 2, 3]))" : bind("Int", "abs(\(stateNumber())) + 1")
      expression = "\(number(inner)) / \(divisor)"
    case .remainder: expression = "(\(number(inner)) - \(random.int(1...5))) % \(random.pick([-3, 2, 4]))"
    case .narrowing:
      let type = random.pick(["Int8", "UInt8"])
      expression = "Int(\(bind(type, "\(type)(truncatingIfNeeded: \(number(inner)))")) &* 50) >> 2"
    case .extreme: expression = "\(random.pick(["min", "max"]))(\(number(inner)), \(stateNumber()))"
    case .staticNumber:
      let name = newName("limit")
      // Swift computes the second expression on first use, not at compile time.
      let value = random.chance(0.5) ? "\(random.int(-4...9))" : "(1...\(random.int(2...4))).map { $0 * $0 }.count"
      members.append("static let \(name): Int = \(value)")
      expression = "Self.\(name) - \(number(inner))"
    case .optional:
      expression = "\(bind("Int?", "\(condition(0)) ? \(number(inner)) : nil")) ?? \(random.int(-2...4))"
    case .filterCount: expression = "\(list(inner)).filter { $0 > \(stateNumber()) }.count"
    case .reduce: expression = "\(list(inner)).reduce(\(stateNumber()))\(random.pick([" { $0 + $1 }", " { $1 - $0 }"]))"
    case .arrayExtreme: expression = "\(list(inner)).\(random.pick(["min()", "max()", "first", "last"])) ?? -1"
    case .element:
      let list = self.list(inner)
      let index = residue(stateNumber(), 3)
      expression = "\(index) < \(list).count ? \(list)[\(index)] : -1"
    case .copyOnWrite: expression = copyOnWrite(inner)
    case .pointer: expression = pointerIntoEitherArray()
    case .span: expression = spanOfEitherArray()
    case .capturedVariable: expression = capturedVariable(inner)
    case .copyBeforeChange: expression = copyBeforeChange()
    }
    return bind("Int", expression)
  }

  /// The sum of a few numbers. A long sum covers many idioms, and a short sum is less likely to be refused.
  mutating func sum() -> String {
    let terms = (0..<random.int(1...3)).map { _ in number(random.int(1...2)) }
    return terms.count == 1 ? terms[0] : bind("Int", terms.joined(separator: " + "))
  }

  // MARK: Conditions

  mutating func condition(_ depth: Int) -> String {
    if depth <= 0 {
      return bind("Bool", random.pick(parts.flatMap { $0.conditions + (hasNode ? $0.conditionsOfNode : []) }))
    }
    let expression: String
    switch idiom(Idiom.Condition.self) {
    case .comparison: expression = "\(number(depth)) \(random.pick(["<", "<=", "!=", ">="])) \(random.int(-1...2))"
    case .contains: expression = "\(list(depth - 1)).contains(\(stateNumber()))"
    case .allSatisfy: expression = "\(list(depth - 1)).allSatisfy { $0 <= \(stateNumber()) }"
    case .elementsEqual: expression = "!\(list(depth - 1)).elementsEqual(\(literal(count: 2)))"
    case .either: expression = "\(condition(depth - 1)) || \(condition(0))"
    }
    return bind("Bool", expression)
  }
}
