/// Evaluates terms in many states at once, with a column of values for each term.
///
/// Each operation is applied to all states before the next one starts. This lets the processor use SIMD instructions,
/// and makes dispatching on the operation cheap. Most terms are Booleans or bytes, which take one byte each.
package final class ColumnEvaluation {
  static let height = 256

  private struct Step {
    var operation: Terms.Operation
    /// The width of the result. `inner` is the width of the first operand.
    var width: UInt8
    var inner: UInt8
    /// For an extract operation, the position of the first bit.
    var firstBit: UInt8
    /// The column offsets of the result and of the operands.
    var target: Int32
    var a: Int32
    var b: Int32
    var c: Int32
  }

  private let steps: [Step]
  private let variables: [(number: Int, column: Int32, width: Int)]
  /// For each root term, the offset of its column, in multiples of `height` bytes.
  private let offsets: [Int32: Int32]
  private let memory: UnsafeMutableRawPointer

  package init(of roots: [Term], _ terms: Terms) {
    let needed = terms.parts(of: roots)
    // For each term, the last term that uses it. After that, its column can be reused.
    var lastUses = [Int32](repeating: -1, count: terms.count)
    for term in needed {
      terms.node(term).forEachPart { lastUses[Int($0.number)] = term.number }
    }
    for root in roots { lastUses[Int(root.number)] = .max }

    var free: [Int: [Int32]] = [:]
    var size: Int32 = 0
    func column(_ width: Int, isOwn: Bool) -> Int32 {
      let bytes = Self.bytes(width)
      if !isOwn, let offset = free[bytes]?.popLast() { return offset }
      defer { size += Int32(bytes) }
      return size
    }

    var columns = [Int32](repeating: -1, count: terms.count)
    var steps: [Step] = []
    var variables: [(Int, Int32, Int)] = []
    var constants: [(value: UInt64, column: Int32, width: Int)] = []
    for term in needed {
      let node = terms.node(term)
      let width = Int(node.width)
      // Constants and variables keep their values between runs, so their columns must never be shared.
      let target = column(width, isOwn: node.operation == .constant || node.operation == .variable)
      columns[Int(term.number)] = target
      switch node.operation {
      case .constant: constants.append((node.value, target, width))
      case .variable: variables.append((Int(node.value), target, width))
      default:
        // Absent operands use the column of the first operand.
        func operand(_ part: Term) -> Int32 { columns[Int((part.number < 0 ? node.a : part).number)] }
        steps.append(
          Step(
            operation: node.operation, width: node.width, inner: UInt8(terms.width(node.a)),
            firstBit: UInt8(truncatingIfNeeded: node.value), target: target, a: operand(node.a), b: operand(node.b),
            c: operand(node.c)))
        node.forEachPart { part in
          guard lastUses[Int(part.number)] == term.number else { return }
          lastUses[Int(part.number)] = -1
          let operation = terms.node(part).operation
          let width = terms.width(part)
          if operation == .constant || operation == .variable { return }
          free[Self.bytes(width), default: []].append(columns[Int(part.number)])
        }
      }
    }

    self.steps = steps
    self.variables = variables
    offsets = Dictionary(roots.map { ($0.number, columns[Int($0.number)]) }, uniquingKeysWith: { first, _ in first })
    memory = .allocate(byteCount: max(1, Int(size)) * Self.height, alignment: 64)
    memory.initializeMemory(as: UInt8.self, repeating: 0, count: Int(size) * Self.height)
    for constant in constants {
      for row in 0..<Self.height { store(constant.value, constant.column, constant.width, row) }
    }
  }

  deinit { memory.deallocate() }

  private static func bytes(_ width: Int) -> Int { width <= 8 ? 1 : width <= 16 ? 2 : width <= 32 ? 4 : 8 }

  /// - Parameter assignment: The value of each variable in this row's state, indexed by variable number.
  func set(_ assignment: [UInt64], row: Int) {
    assert(row >= 0 && row < Self.height)
    for (number, column, width) in variables { store(assignment[number], column, width, row) }
  }

  private func store(_ value: UInt64, _ column: Int32, _ width: Int, _ row: Int) {
    switch Self.bytes(width) {
    case 1: self.column(column, UInt8.self)[row] = UInt8(truncatingIfNeeded: value)
    case 2: self.column(column, UInt16.self)[row] = UInt16(truncatingIfNeeded: value)
    case 4: self.column(column, UInt32.self)[row] = UInt32(truncatingIfNeeded: value)
    default: self.column(column, UInt64.self)[row] = value
    }
  }

  /// The values of a root term, by row. The term must be a Boolean or a byte.
  package func bytes(of root: Term) -> UnsafePointer<UInt8> { UnsafePointer(column(offsets[root.number]!, UInt8.self)) }

  @inline(__always)
  private func column<T>(_ offset: Int32, _: T.Type) -> UnsafeMutablePointer<T> {
    (memory + Int(offset) &* Self.height).assumingMemoryBound(to: T.self)
  }

  // MARK: Running

  /// Evaluates any number of states, one block at a time. `body` gets the block's range of states, whose values start
  /// at row 0.
  package func run(_ assignments: [[UInt64]], _ body: (Range<Int>) -> Void) {
    for start in stride(from: 0, to: assignments.count, by: Self.height) {
      let block = start..<min(assignments.count, start + Self.height)
      for index in block { set(assignments[index], row: index - start) }
      run()
      body(block)
    }
  }

  func run() {
    for step in steps {
      switch step.operation {
      case .equal, .less, .lessSigned:
        switch Self.bytes(Int(step.inner)) {
        case 1: compare(step, UInt8.self)
        case 2: compare(step, UInt16.self)
        case 4: compare(step, UInt32.self)
        default: compare(step, UInt64.self)
        }
      case .extract, .zeroExtend, .signExtend, .concatenate:
        switch Self.bytes(Int(step.width)) {
        case 1: convert(step, to: UInt8.self)
        case 2: convert(step, to: UInt16.self)
        case 4: convert(step, to: UInt32.self)
        default: convert(step, to: UInt64.self)
        }
      default:
        switch Self.bytes(Int(step.width)) {
        case 1: calculate(step, UInt8.self)
        case 2: calculate(step, UInt16.self)
        case 4: calculate(step, UInt32.self)
        default: calculate(step, UInt64.self)
        }
      }
    }
  }

  private typealias Word = FixedWidthInteger & UnsignedInteger

  private func calculate<T: Word>(_ step: Step, _: T.Type) {
    let target = column(step.target, T.self)
    let a = column(step.a, T.self)
    let b = column(step.b, T.self)
    let mask = T(truncatingIfNeeded: Facts.mask(Int(step.width)))
    switch step.operation {
    case .and: for row in 0..<Self.height { target[row] = a[row] & b[row] }
    case .or: for row in 0..<Self.height { target[row] = a[row] | b[row] }
    case .xor: for row in 0..<Self.height { target[row] = a[row] ^ b[row] }
    case .not: for row in 0..<Self.height { target[row] = ~a[row] & mask }
    case .add: for row in 0..<Self.height { target[row] = (a[row] &+ b[row]) & mask }
    case .multiply: for row in 0..<Self.height { target[row] = (a[row] &* b[row]) & mask }
    case .choose:
      let test = column(step.a, UInt8.self)
      let c = column(step.c, T.self)
      for row in 0..<Self.height {
        // A mask of all ones if the condition is true, and zero otherwise. This avoids a branch.
        let isFirst = 0 &- T(truncatingIfNeeded: test[row])
        target[row] = b[row] & isFirst | c[row] & ~isFirst
      }
    default:
      for row in 0..<Self.height {
        let result = Terms.result(
          of: step.operation, width: Int(step.width), inner: Int(step.inner), UInt64(truncatingIfNeeded: a[row]),
          UInt64(truncatingIfNeeded: b[row]))
        target[row] = T(truncatingIfNeeded: result) & mask
      }
    }
  }

  private func compare<T: Word>(_ step: Step, _: T.Type) {
    let target = column(step.target, UInt8.self)
    let a = column(step.a, T.self)
    let b = column(step.b, T.self)
    switch step.operation {
    case .equal: for row in 0..<Self.height { target[row] = a[row] == b[row] ? 1 : 0 }
    case .less: for row in 0..<Self.height { target[row] = a[row] < b[row] ? 1 : 0 }
    default:
      // Flipping the sign bit turns a signed comparison into an unsigned one.
      let sign = T(1) &<< T(truncatingIfNeeded: step.inner - 1)
      for row in 0..<Self.height { target[row] = a[row] ^ sign < b[row] ^ sign ? 1 : 0 }
    }
  }

  private func convert<T: Word>(_ step: Step, to _: T.Type) {
    switch Self.bytes(Int(step.inner)) {
    case 1: convert(step, UInt8.self, to: T.self)
    case 2: convert(step, UInt16.self, to: T.self)
    case 4: convert(step, UInt32.self, to: T.self)
    default: convert(step, UInt64.self, to: T.self)
    }
    guard step.operation == .concatenate else { return }
    switch Self.bytes(Int(step.width - step.inner)) {
    case 1: join(step, UInt8.self, to: T.self)
    case 2: join(step, UInt16.self, to: T.self)
    case 4: join(step, UInt32.self, to: T.self)
    default: join(step, UInt64.self, to: T.self)
    }
  }

  private func convert<From: Word, To: Word>(_ step: Step, _: From.Type, to _: To.Type) {
    let target = column(step.target, To.self)
    let source = column(step.a, From.self)
    let mask = To(truncatingIfNeeded: Facts.mask(Int(step.width)))
    switch step.operation {
    case .extract:
      let firstBit = From(truncatingIfNeeded: step.firstBit)
      for row in 0..<Self.height { target[row] = To(truncatingIfNeeded: source[row] &>> firstBit) & mask }
    case .signExtend:
      let sign = To(1) &<< To(truncatingIfNeeded: step.inner - 1)
      for row in 0..<Self.height { target[row] = ((To(truncatingIfNeeded: source[row]) ^ sign) &- sign) & mask }
    default: for row in 0..<Self.height { target[row] = To(truncatingIfNeeded: source[row]) }
    }
  }

  /// Stores the second operand in the bits above the first.
  private func join<From: Word, To: Word>(_ step: Step, _: From.Type, to _: To.Type) {
    let target = column(step.target, To.self)
    let source = column(step.b, From.self)
    let shift = To(truncatingIfNeeded: step.inner)
    for row in 0..<Self.height { target[row] |= To(truncatingIfNeeded: source[row]) &<< shift }
  }
}
