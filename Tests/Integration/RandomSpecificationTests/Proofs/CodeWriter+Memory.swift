/// Generates code that allocates memory, or that accesses the same memory through two aliases.
extension CodeWriter {
  /// An array of numbers. It may be empty, and its length may depend on the state.
  mutating func list(_ depth: Int) -> String {
    switch idiom(Idiom.List.self) {
    case .literal: return literal(count: random.int(1...3), depth: depth)
    case .staticArray:
      let name = newName("table")
      members.append("static let \(name): [Int] = \((0..<random.int(2...4)).map { _ in random.int(-3...6) })")
      return "Self.\(name)"
    case .returned:
      let name = newName("peers")
      let lines = body { "return \($0.condition(0)) ? [\($0.stateNumber())] : \($0.random.pick(["[]", "[2, -1]"]))" }
      members += block("@inline(never) func \(name)(_ s: State) -> [Int] {", lines)
      return bind("[Int]", "\(name)(s)")
    case .appended:
      let name = newName("list")
      statements.append("var \(name): [Int] = [\(random.chance(0.5) ? stateNumber() : "")]")
      for _ in 0..<random.int(1...2) {
        let statement = "if \(condition(0)) { \(name).append(\(stateNumber())) }"
        statements.append(statement)
      }
      return name
    case .mapped: return bind("[Int]", "\(operand(depth)).map { $0 - \(stateNumber()) }")
    case .sorted: return bind("[Int]", "\(operand(depth)).sorted(\(random.pick(["", "by: >"])))")
    }
  }

  private mutating func operand(_ depth: Int) -> String {
    depth > 0 ? list(depth - 1) : literal(count: random.int(2...3))
  }

  /// Generates an array of `count` numbers. If there are several, one is a constant, so that they are not always equal.
  mutating func literal(count: Int, depth: Int = 0) -> String {
    var elements = [number(depth)]
    if count > 1 { elements.append("\(random.int(-2...7))") }
    while elements.count < count { elements.append(stateNumber()) }
    return bind("[Int]", "[\(elements.shuffled(using: &random).joined(separator: ", "))]")
  }

  /// Generates a write to a copy of an array, which must not affect the original.
  mutating func copyOnWrite(_ depth: Int) -> String {
    let old = literal(count: 2, depth: depth)
    let index = residue(stateNumber(), 2)
    let new = newName("copy")
    statements += ["var \(new) = \(old)", "\(new)[\(index)] += \(random.pick([1, 2, 4]))"]
    return "\(old)[\(index)] + \(new)[\(index)]"
  }

  mutating func pointerIntoEitherArray() -> String {
    let first = literal(count: 2)
    let second = literal(count: 3)
    let index = residue(stateNumber(), 2)
    let read = "(\(condition(0)) ? p : q)[\(index)]"
    return "\(first).withUnsafeBufferPointer { p in \(second).withUnsafeBufferPointer { q in \(read) } }"
  }

  mutating func spanOfEitherArray() -> String {
    let chosen = bind("[Int]", "\(condition(0)) ? \(literal(count: 3)) : \(literal(count: 2))")
    return "\(bind("Span<Int>", "\(chosen).span"))[\(residue(stateNumber(), 2))]"
  }

  /// Generates a variable and a closure that modifies it.
  mutating func capturedVariable(_ depth: Int) -> String {
    let start = number(depth)
    let total = newName("total")
    let add = newName("add")
    statements += ["var \(total) = \(start)", "let \(add) = { (x: Int) in \(total) += x }"]
    let calls = ["\(add)(\(stateNumber()))", "if \(condition(0)) { \(add)(\(total)) }"]
    statements += calls
    return total
  }

  /// Generates code that copies a map and then changes the original. distcheck removes copies that it considers
  /// unnecessary, and must keep this one.
  mutating func copyBeforeChange() -> String {
    let value = stateNumber()
    let slot = bind("Slot", "Slot(\(residue(stateNumber(), 8)))")
    let map = newName("map")
    let before = newName("before")
    statements.append("var \(map) = Slot.Map<Int>(\(value))")
    statements += block(
      "@inline(never) func \(before)(_ i: Slot, _ change: () -> Void) -> Int {",
      ["let old = \(map)", "change()", "return old[i]"])
    return "\(before)(\(slot)) { \(map)[\(slot)] += 1 }"
  }
}

/// Indents lines of Swift, and wraps them in an opening and a closing line.
func block(_ opening: String, _ lines: [String], closing: String = "}") -> [String] {
  [opening] + lines.map { "  \($0)" } + [closing]
}
