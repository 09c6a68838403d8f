/// Reads one function, or one global.
struct FunctionReader {
  let code: CompiledCode
  let name: String
  private var scanner: CodeScanner
  private var registers: [String: Int] = [:]
  private var labels: [String: Int] = [:]
  private var location: Int?

  init(code: CompiledCode, name: String, range: Range<Int>) {
    self.code = code
    self.name = name
    scanner = CodeScanner(code.text, from: range.lowerBound, to: range.upperBound)
  }

  mutating func read() throws(Untranslatable) -> Function {
    while scanner.position < scanner.end, scanner.text[scanner.position] != UInt8(ascii: "@") {
      if scanner.text[scanner.position] == UInt8(ascii: "\"") { _ = scanner.name() } else { scanner.position += 1 }
    }
    scanner.position += 1
    _ = scanner.name()
    try scanner.expect("(")
    var parameters: [(type: CodeType, register: Int)] = []
    while !scanner.accept(")") {
      let type = try code.type(&scanner)
      skipAttributes()
      if scanner.accept("%") {
        parameters.append((type, register(scanner.name())))
      } else {
        parameters.append((type, register("\(parameters.count)")))
      }
      _ = scanner.accept(",")
    }
    while scanner.text[scanner.position] != 10 { scanner.position += 1 }
    var blocks: [Function.Block] = []
    while true {
      scanner.skipSpaces()
      if scanner.position >= scanner.end { break }
      if let label = label() {
        // Blocks are numbered as they are named; those that are named before they come keep their number.
        let number = block(label)
        while blocks.count <= number { blocks.append(Function.Block()) }
        current = number
        continue
      }
      if blocks.isEmpty {
        blocks.append(Function.Block())
        current = block("")
      }
      try readInstruction(into: &blocks[current])
    }
    while blocks.count < labels.count { blocks.append(Function.Block()) }
    return Function(name: name, parameters: parameters, blocks: blocks, registerCount: registers.count)
  }

  /// `@name = internal constant [2 x i64] zeroinitializer, align 8`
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

  private var current = 0

  private mutating func register(_ name: String) -> Int {
    if let number = registers[name] { return number }
    let number = registers.count
    registers[name] = number
    return number
  }

  private mutating func block(_ label: String) -> Int {
    if let number = labels[label] { return number }
    let number = labels.count
    labels[label] = number
    return number
  }

  /// `entry:` or `12:` at the beginning of a line.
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

  /// Whether the last attributes say that an argument is passed as `self`.
  private var isContext = false

  private mutating func skipAttributes() {
    isContext = false
    while Self.attributes.contains(scanner.peekWord()) {
      let word = scanner.word()
      if word == "swiftself" { isContext = true }
      if word == "align", !(scanner.next == UInt8(ascii: "(")) { _ = scanner.word() }
      // Of constant expressions, the operands are in parentheses.
      if !Self.flags.contains(word) { scanner.skipParentheses() }
    }
  }

  private static let flags: Set<String> = ["inbounds", "nuw", "nsw", "nusw", "exact", "disjoint"]

  // MARK: Operands

  private mutating func typed() throws(Untranslatable) -> (CodeType, Operand) {
    let type = try code.type(&scanner)
    skipAttributes()
    return (type, try operand(type))
  }

  private mutating func operand(_ type: CodeType) throws(Untranslatable) -> Operand {
    switch scanner.next {
    case UInt8(ascii: "%"):
      scanner.position += 1
      return .register(register(scanner.name()))
    case UInt8(ascii: "@"):
      scanner.position += 1
      return .symbol(scanner.name())
    case UInt8(ascii: "{"), UInt8(ascii: "["), UInt8(ascii: "<"): return try aggregate(type)
    default: break
    }
    let word = scanner.word()
    switch word {
    case "c": return text()
    case "true": return .constant(1, type)
    case "false", "null", "none": return .constant(0, type)
    case "undef", "poison": return .undefined(type)
    case "zeroinitializer": return Self.zero(type)
    case "getelementptr":
      skipAttributes()
      try scanner.expect("(")
      let element = try code.type(&scanner)
      try scanner.expect(",")
      let base = try typed().1
      var indices: [(CodeType, Operand)] = []
      while scanner.accept(",") { indices.append(try typed()) }
      try scanner.expect(")")
      return .address(element, base: base, indices: indices)
    case "ptrtoint", "inttoptr", "trunc", "bitcast":
      try scanner.expect("(")
      let value = try typed().1
      guard scanner.accept(word: "to") else { throw scanner.unexpected("to") }
      let result = try code.type(&scanner)
      try scanner.expect(")")
      return .computed(word, value, nil, result)
    case "add", "sub", "xor", "and", "or", "mul", "shl":
      skipAttributes()
      try scanner.expect("(")
      let first = try typed().1
      try scanner.expect(",")
      let second = try typed().1
      try scanner.expect(")")
      return .computed(word, first, second, type)
    default:
      if let value = Int64(word) { return .constant(UInt64(bitPattern: value), type) }
      if let value = UInt64(word) { return .constant(value, type) }
      if case .other = type { return .undefined(type) }
      throw scanner.unexpected("a value")
    }
  }

  /// `"abc\\00"`, with bytes in hexadecimal.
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
    return .aggregate(members, .array(members.count, .integer(8)))
  }

  private mutating func aggregate(_ type: CodeType) throws(Untranslatable) -> Operand {
    let isPacked = scanner.accept("<")
    guard scanner.accept("{") || scanner.accept("[") else { throw scanner.unexpected("members") }
    var members: [Operand] = []
    while !scanner.accept("}") && !scanner.accept("]") {
      members.append(try typed().1)
      _ = scanner.accept(",")
    }
    if isPacked { try scanner.expect(">") }
    return .aggregate(members, type)
  }

  static func zero(_ type: CodeType) -> Operand {
    switch type {
    case .structure(let members, _): .aggregate(members.map(zero), type)
    case .array(let count, let element): .aggregate(Array(repeating: zero(element), count: count), type)
    default: .constant(0, type)
    }
  }

  private mutating func target() throws(Untranslatable) -> Int {
    guard scanner.accept(word: "label"), scanner.accept("%") else { throw scanner.unexpected("a label") }
    return block(scanner.name())
  }

  private mutating func indices() -> [Int] {
    var indices: [Int] = []
    while true {
      var copy = scanner
      guard copy.accept(","), let index = Int(copy.word()) else { return indices }
      scanner = copy
      indices.append(index)
    }
  }

  // MARK: Instructions

  private mutating func readInstruction(into block: inout Function.Block) throws(Untranslatable) {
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
      } while isFollowedByBracket()
      block.phis.append((result!, type, values))
      finishLine()
      return
    }
    let kind = try kind(of: operation)
    finishLine()
    block.instructions.append(Instruction(result: result, kind: kind, location: location))
  }

  private mutating func isFollowedByBracket() -> Bool {
    var copy = scanner
    guard copy.accept(","), copy.next == UInt8(ascii: "[") else { return false }
    scanner = copy
    return true
  }

  /// Skips alignments and metadata, and notes the debug location.
  private mutating func finishLine() {
    location = nil
    while scanner.position < scanner.end, scanner.text[scanner.position] != 10 {
      if scanner.text[scanner.position] == UInt8(ascii: "!") {
        scanner.position += 1
        if scanner.name() == "dbg", scanner.accept("!") { location = Int(scanner.word()) }
      } else {
        scanner.position += 1
      }
    }
  }

  private mutating func kind(of operation: String) throws(Untranslatable) -> Instruction.Kind {
    skipAttributes()
    switch operation {
    case "alloca":
      let type = try code.type(&scanner)
      var copy = scanner
      guard copy.accept(","), copy.peekWord().first == "i" else { return .allocate(type, .constant(1, .integer(64))) }
      scanner = copy
      return .allocate(type, try typed().1)
    case "load":
      _ = scanner.accept(word: "atomic")
      let type = try code.type(&scanner)
      try scanner.expect(",")
      return .load(type, try typed().1)
    case "store":
      _ = scanner.accept(word: "atomic")
      let (type, value) = try typed()
      try scanner.expect(",")
      return .store(type, value, to: try typed().1)
    case "getelementptr":
      let type = try code.type(&scanner)
      try scanner.expect(",")
      let base = try typed().1
      var indices: [(CodeType, Operand)] = []
      while true {
        var copy = scanner
        guard copy.accept(","), copy.next != UInt8(ascii: "!") else { break }
        scanner = copy
        indices.append(try typed())
      }
      return .address(type, base: base, indices: indices)
    case "icmp":
      let predicate = scanner.word()
      let (type, first) = try typed()
      try scanner.expect(",")
      return .compare(predicate, type, first, try operand(type))
    case "add", "sub", "mul", "udiv", "sdiv", "urem", "srem", "and", "or", "xor", "shl", "lshr", "ashr":
      let (type, first) = try typed()
      try scanner.expect(",")
      return .calculate(operation, type, first, try operand(type))
    case "zext", "sext", "trunc", "ptrtoint", "inttoptr", "bitcast":
      let (type, value) = try typed()
      guard scanner.accept(word: "to") else { throw scanner.unexpected("to") }
      return .convert(operation, type, value, to: try code.type(&scanner))
    case "select":
      let condition = try typed().1
      try scanner.expect(",")
      let (type, first) = try typed()
      try scanner.expect(",")
      return .choose(condition, type, first, try typed().1)
    case "freeze":
      let (type, value) = try typed()
      return .freeze(type, value)
    case "extractvalue":
      let (type, value) = try typed()
      return .extract(type, value, indices())
    case "insertvalue":
      let (type, whole) = try typed()
      try scanner.expect(",")
      let (memberType, member) = try typed()
      return .insert(type, whole, memberType, member, indices())
    case "call": return try call()
    case "br":
      if scanner.peekWord() == "label" { return .branch(try target()) }
      let condition = try typed().1
      try scanner.expect(",")
      let first = try target()
      try scanner.expect(",")
      return .conditionalBranch(condition, first, try target())
    case "switch":
      let (type, value) = try typed()
      try scanner.expect(",")
      let otherwise = try target()
      try scanner.expect("[")
      var cases: [(UInt64, Int)] = []
      while !scanner.accept("]") {
        guard case .constant(let value, _) = try typed().1 else { throw scanner.unexpected("a number") }
        try scanner.expect(",")
        cases.append((value, try target()))
      }
      return .switch(type, value, otherwise: otherwise, cases)
    case "ret":
      if scanner.accept(word: "void") { return .return(.void, nil) }
      let (type, value) = try typed()
      return .return(type, value)
    case "unreachable": return .unreachable
    default: return .unknown(operation)
    }
  }

  private mutating func call() throws(Untranslatable) -> Instruction.Kind {
    let result = try code.type(&scanner)
    if scanner.next == UInt8(ascii: "(") { scanner.skipParentheses() }
    if scanner.accept(word: "asm") {
      // Swift keeps its traps apart with empty assembler code.
      _ = scanner.accept(word: "sideeffect")
      scanner.skipSpaces()
      return scanner.name().isEmpty ? .nothing : .unknown("asm")
    }
    let callee = try operand(.pointer)
    try scanner.expect("(")
    var arguments: [(CodeType, Operand)] = []
    var context: Int?
    while !scanner.accept(")") {
      if scanner.accept(word: "metadata") {
        while scanner.next != UInt8(ascii: ","), scanner.next != UInt8(ascii: ")") { scanner.position += 1 }
      } else {
        let type = try code.type(&scanner)
        skipAttributes()
        if isContext { context = arguments.count }
        arguments.append((type, try operand(type)))
      }
      _ = scanner.accept(",")
    }
    return .call(callee, result: result, arguments, context: context)
  }
}
