import DistCheckKernel

// Compiles the operations on strings and floating-point numbers.
extension ConditionCompiler {
  func isString(_ syntax: ConditionSyntax) -> Bool {
    if case .string? = (try? expression(syntax))?.shape.unwrapped { true } else { false }
  }

  /// Quoted text is a string literal here, although elsewhere it can be a field name.
  func string(_ syntax: ConditionSyntax) throws(Mistake) -> Expression {
    if case .quoted(let text) = syntax { return Expression(shape: .string) { _ in .string(text) } }
    guard isString(syntax) else { throw Mistake(reason: "\(syntax) is not a quoted string") }
    return try expression(syntax)
  }

  func member(_ name: String, _ argument: ConditionSyntax?, ofString base: Expression) throws(Mistake) -> Expression {
    let body: (String, _ argument: String) -> Value
    switch (name, argument) {
    case ("count", nil): body = { text, _ in .integer(text.count) }
    case ("isEmpty", nil): body = { text, _ in .boolean(text.isEmpty) }
    case ("contains", _?): body = { .boolean($0.contains($1)) }
    case ("hasPrefix", _?): body = { .boolean($0.hasPrefix($1)) }
    case ("hasSuffix", _?): body = { .boolean($0.hasSuffix($1)) }
    default:
      throw Mistake(
        reason: "\(name) is not supported; a condition can use count, isEmpty, contains, hasPrefix and hasSuffix "
          + "on a string")
    }

    let other = try string(argument ?? .quoted(""))
    let shape: Shape = name == "count" ? .integer : .boolean
    return Expression(shape: base.shape.isOptional ? .optional(shape) : shape) { scopes in
      guard let text = base.value(scopes).asString, let argument = other.value(scopes).asString else { return .absent }
      return body(text, argument)
    }
  }

  /// Compiles `<`, `<=`, `>` or `>=`. The result is false if an operand is nil.
  func ordering<T: Comparable>(
    _ first: @escaping (Scopes) -> T?, _ sign: String, _ second: @escaping (Scopes) -> T?
  ) -> Expression {
    let isLess = sign.hasPrefix("<")
    let isEqual = sign.hasSuffix("=")
    return Expression(shape: .boolean) { scopes in
      guard let x = first(scopes), let y = second(scopes) else { return .boolean(false) }
      return .boolean(x == y ? isEqual : isLess ? x < y : x > y)
    }
  }

  func real(_ number: Expression, _ syntax: ConditionSyntax) throws(Mistake) -> (Scopes) -> Double? {
    switch number.shape.unwrapped {
    case .double, .integer, .unknown: return { number.value($0).real }
    case .counter: throw Self.counterMistake
    default: throw Mistake(reason: "\(syntax) is not a number")
    }
  }

  func arithmetic(
    _ first: @escaping (Scopes) -> Double?, _ sign: String, _ second: @escaping (Scopes) -> Double?
  ) throws(Mistake) -> Expression {
    let operations: [String: (Double, Double) -> Double] = ["+": (+), "-": (-), "*": (*), "/": (/)]
    guard let operation = operations[sign] else { throw Mistake(reason: "\(sign) needs two integers") }

    return Expression(shape: .double) { scopes in
      guard let x = first(scopes), let y = second(scopes) else { return .absent }
      return .double(operation(x, y))
    }
  }
}

extension Value {
  var real: Double? { if case .integer(let integer) = self { Double(integer) } else { asDouble } }
}

extension Shape {
  var isDouble: Bool { if case .double = unwrapped { true } else { false } }
}
