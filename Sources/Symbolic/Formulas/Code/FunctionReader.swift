struct FunctionReader {
  let code: CompiledCode
  private var scanner: CodeScanner
  private var registers: [String: Int] = [:]
  private var labels: [String: Int] = [:]

  init(code: CompiledCode, range: Range<Int>) {
    self.code = code
    scanner = CodeScanner(code.text, from: range.lowerBound, to: range.upperBound)
  }

  mutating func read() throws(Untranslatable) -> CompiledFunction {
    _ = scanner.functionName()
    try scanner.expect("(")

    var parameters: [Int] = []
    while !scanner.accept(")") {
      _ = try code.type(&scanner)
      skipAttributes()
      let name = scanner.accept("%") ? scanner.name() : "\(parameters.count)"
      parameters.append(register(name))
      _ = scanner.accept(",")
    }
    while scanner.text[scanner.position] != 10 { scanner.position += 1 }

    var blocks: [CompiledFunction.Block] = []
    var current = 0
    while scanner.next != nil {
      if let label = label() {
        // A block is numbered when its label first appears, even if that is a reference before its definition.
        current = block(label)
        while blocks.count <= current { blocks.append(CompiledFunction.Block()) }
        continue
      }
      if blocks.isEmpty {
        blocks.append(CompiledFunction.Block())
        current = block("")
      }
      try readInstruction(into: &blocks[current])
    }

    while blocks.count < labels.count { blocks.append(CompiledFunction.Block()) }
    return CompiledFunction(parameters: parameters, blocks: blocks, registerCount: registers.count)
  }

  /// Reads a global such as `@name = internal constant [2 x i64] zeroinitializer, align 8`. Returns nil if it is
  /// external.
  mutating func readGlobal() throws(Untranslatable) -> (type: CodeType, value: Operand)? {
    scanner.position += 1
    _ = scanner.name()
    try scanner.expect("=")
    while !["global", "constant"].contains(scanner.peekWord()) {
      if scanner.word() == "external" || scanner.position >= scanner.end { return nil }
      scanner.skipParentheses()
    }
    _ = scanner.word()
    return try typed()
  }

  private mutating func register(_ name: String) -> Int { Self.number(of: name, in: &registers) }
  private mutating func block(_ label: String) -> Int { Self.number(of: label, in: &labels) }

  private static func number(of name: String, in numbers: inout [String: Int]) -> Int {
    if let number = numbers[name] { return number }
    let number = numbers.count
    numbers[name] = number
    return number
  }

  /// Reads a label such as `entry:` or `12:` at the beginning of a line.
  private mutating func label() -> String? {
    var copy = scanner
    let name = copy.name()
    guard !name.isEmpty, copy.position < copy.end, copy.text[copy.position] == UInt8(ascii: ":") else { return nil }
    copy.position += 1
    while copy.position < copy.end, copy.text[copy.position] != 10 { copy.position += 1 }
    scanner = copy
    return name
  }

  // MARK: Attributes

  private static let attributes: Set<String> = [
    "noalias", "captures", "nocapture", "dereferenceable", "dereferenceable_or_null", "sret", "swiftself", "swifterror",
    "swiftasync", "nonnull", "noundef", "align", "readonly", "readnone", "writeonly", "returned", "signext", "zeroext",
    "inreg", "byval", "immarg", "range", "nofree", "noreturn", "nounwind", "memory", "dead_on_unwind", "writable",
    "initializes", "inalloca", "byref", "preallocated", "nest", "allocalign", "allocptr", "inbounds", "nuw", "nsw",
    "exact", "disjoint", "nneg", "samesign", "volatile", "tail", "musttail", "notail", "swiftcc", "fastcc", "ccc",
    "swifttailcc", "coldcc", "dso_local", "nusw", "inrange",
  ]

  /// Returns whether the attributes say that the argument is passed as `self`.
  @discardableResult
  private mutating func skipAttributes() -> Bool {
    var isContext = false
    while Self.attributes.contains(scanner.peekWord()) {
      let word = scanner.word()
      if word == "swiftself" { isContext = true }
      if word == "align", !(scanner.next == UInt8(ascii: "(")) { _ = scanner.word() }
      // Parentheses after a flag hold the operands of a constant expression, so they must not be skipped.
      if !Self.flags.contains(word) { scanner.skipParentheses() }
    }
    return isContext
  }

  private static let flags: Set<String> = ["inbounds", "nuw", "nsw", "nusw", "exact", "disjoint"]

  // MARK: Operands

  private mutating func typed() throws(Untranslatable) -> (CodeType, Operand) {
    let type = try code.type(&scanner)
    skipAttributes()
    return (type, try operand(type))
  }

  private mutating func nextOperand() throws(Untranslatable) -> Operand {
    try scanner.expect(",")
    return try typed().1
  }

  private mutating func operand(_ type: CodeType) throws(Untranslatable) -> Operand {
    if scanner.accept("%") { return .register(register(scanner.name())) }
    if scanner.accept("@") { return .symbol(scanner.name()) }
    if let next = scanner.next, "{[<".utf8.contains(next) { return try aggregate() }
    let word = scanner.word()
    switch word {
    case "c": return text()
    case "true": return .constant(1, type)
    case "false", "null", "none": return .constant(0, type)
    case "undef", "poison", "zeroinitializer": return Self.zero(type)
    case "getelementptr", "ptrtoint", "inttoptr", "trunc", "bitcast", "add", "sub", "xor", "and", "or", "mul", "shl":
      skipAttributes()
      try scanner.expect("(")
      let expression = try kind(of: word, isConstant: true)
      try scanner.expect(")")
      return .expression(expression)
    default:
      if let value = Int64(word) { return .constant(UInt64(bitPattern: value), type) }
      if let value = UInt64(word) { return .constant(value, type) }
      if case .other = type { return Self.zero(type) }
      throw scanner.unexpected("a value")
    }
  }

  /// Reads a string constant such as `"abc\00"`, whose escapes are bytes in hexadecimal.
  private mutating func text() -> Operand {
    let bytes = Array(scanner.name().utf8)
    var members: [Operand] = []
    var index = 0
    while index < bytes.count {
      var value = UInt64(bytes[index])
      if value == UInt64(UInt8(ascii: "\\")), index + 2 < bytes.count {
        value = UInt64(String(decoding: bytes[index + 1...index + 2], as: UTF8.self), radix: 16) ?? value
        index += 2
      }
      members.append(.constant(value, .integer(8)))
      index += 1
    }
    return .aggregate(members)
  }

  private mutating func aggregate() throws(Untranslatable) -> Operand {
    let isPacked = scanner.accept("<")
    guard scanner.accept("{") || scanner.accept("[") else { throw scanner.unexpected("members") }
    var members: [Operand] = []
    while !scanner.accept("}") && !scanner.accept("]") {
      members.append(try typed().1)
      _ = scanner.accept(",")
    }
    if isPacked { try scanner.expect(">") }
    return .aggregate(members)
  }

  static func zero(_ type: CodeType) -> Operand {
    switch type {
    case .structure(let members, _): .aggregate(members.map(zero))
    case .array(let count, let element): .aggregate(Array(repeating: zero(element), count: count))
    default: .constant(0, type)
    }
  }

  private mutating func target() throws(Untranslatable) -> Int {
    guard scanner.accept(word: "label"), scanner.accept("%") else { throw scanner.unexpected("a label") }
    return block(scanner.name())
  }

  private mutating func nextTarget() throws(Untranslatable) -> Int {
    try scanner.expect(",")
    return try target()
  }

  private mutating func indices() -> [Int] {
    var indices: [Int] = []
    while scanner.acceptComma(before: { Int($0.word()) != nil }) { indices.append(Int(scanner.word())!) }
    return indices
  }

  // MARK: Instructions

  private mutating func readInstruction(into block: inout CompiledFunction.Block) throws(Untranslatable) {
    var result: Int?
    if scanner.accept("%") {
      result = register(scanner.name())
      try scanner.expect("=")
    }

    skipAttributes()
    let operation = scanner.word()
    if operation == "phi" {
      let type = try code.type(&scanner)
      var values: [Int: Operand] = [:]
      repeat {
        try scanner.expect("[")
        let value = try operand(type)
        try scanner.expect(",")
        try scanner.expect("%")
        values[self.block(scanner.name())] = value
        try scanner.expect("]")
      } while scanner.acceptComma(before: { $0.accept("[") })
      block.phis.append((result!, values))
      _ = finishLine()
      return
    }

    block.instructions.append(Instruction(result: result, kind: try kind(of: operation), location: finishLine()))
  }

  /// Returns the debug location.
  private mutating func finishLine() -> Int? {
    var location: Int?
    while scanner.position < scanner.end, scanner.text[scanner.position] != 10 {
      let isMetadata = scanner.text[scanner.position] == UInt8(ascii: "!")
      scanner.position += 1
      if isMetadata, scanner.name() == "dbg", scanner.accept("!") { location = Int(scanner.word()) }
    }
    return location
  }

  /// `isConstant` says that the operation is a constant expression, which repeats the type before its second operand.
  private mutating func kind(of operation: String, isConstant: Bool = false) throws(Untranslatable) -> Instruction.Kind
  {
    skipAttributes()

    switch operation {
    case "alloca":
      let type = try code.type(&scanner)
      let hasCount = scanner.acceptComma { $0.word().first == "i" }
      return .allocate(type, hasCount ? try typed().1 : .constant(1, .integer(64)))

    case "load":
      _ = scanner.accept(word: "atomic")
      return .load(try code.type(&scanner), try nextOperand())

    case "store":
      _ = scanner.accept(word: "atomic")
      let (type, value) = try typed()
      return .store(type, value, to: try nextOperand())

    case "getelementptr":
      let type = try code.type(&scanner)
      let base = try nextOperand()
      var indices: [(CodeType, Operand)] = []
      while scanner.acceptComma(before: { !$0.accept("!") }) { indices.append(try typed()) }
      return .address(type, base: base, indices: indices)

    case "zext", "sext", "trunc", "ptrtoint", "inttoptr", "bitcast":
      let (type, value) = try typed()
      guard scanner.accept(word: "to") else { throw scanner.unexpected("to") }
      return .convert(isSigned: operation == "sext", type, value, to: try code.type(&scanner))

    case "select": return .choose(try typed().1, try nextOperand(), try nextOperand())
    case "freeze": return .freeze(try typed().1)
    case "extractvalue": return .extract(try typed().1, indices())
    case "insertvalue": return .insert(try typed().1, member: try nextOperand(), indices())
    case "call": return try call()

    case "br":
      if scanner.peekWord() == "label" { return .branch(try target()) }
      return .conditionalBranch(try typed().1, try nextTarget(), try nextTarget())

    case "switch":
      let (type, value) = try typed()
      let otherwise = try nextTarget()
      try scanner.expect("[")
      var cases: [(UInt64, Int)] = []
      while !scanner.accept("]") {
        guard case .constant(let value, _) = try typed().1 else { throw scanner.unexpected("a number") }
        cases.append((value, try nextTarget()))
      }
      return .switch(type, value, otherwise: otherwise, cases)

    case "ret": return .return(scanner.accept(word: "void") ? nil : try typed().1)
    case "unreachable": return .unreachable

    default:
      let name = operation == "icmp" ? scanner.word() : operation
      guard let binary = BinaryOperator(name) else { return .unknown(operation) }
      let (type, first) = try typed()
      try scanner.expect(",")
      return .calculate(binary, type, first, isConstant ? try typed().1 : try operand(type))
    }
  }

  private mutating func call() throws(Untranslatable) -> Instruction.Kind {
    let result = try code.type(&scanner)
    if scanner.next == UInt8(ascii: "(") { scanner.skipParentheses() }
    if scanner.accept(word: "asm") {
      // Swift emits empty inline assembly to stop LLVM from merging its traps.
      _ = scanner.accept(word: "sideeffect")
      scanner.skipSpaces()
      return scanner.name().isEmpty ? .nothing : .unknown("asm")
    }

    let callee = try operand(.pointer)
    try scanner.expect("(")
    var arguments: [Operand] = []
    var context: Int?
    while !scanner.accept(")") {
      if scanner.accept(word: "metadata") {
        while scanner.next != UInt8(ascii: ","), scanner.next != UInt8(ascii: ")") { scanner.position += 1 }
      } else {
        let type = try code.type(&scanner)
        if skipAttributes() { context = arguments.count }
        arguments.append(try operand(type))
      }
      _ = scanner.accept(",")
    }
    return .call(callee, result: result, arguments, context: context)
  }
}
