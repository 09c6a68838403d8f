internal import CDistCheckEngine
import DistCheckKernel

/// Interprets compiled functions in this process's memory, and records which of the specification's conditions were
/// evaluated.
///
/// The interpreter is a hundred times slower than the compiled code, but it can explain why a guard was false. It can
/// also invert any condition as it runs.
package final class Interpreter {
  private typealias NativeValue = RegisterValue<UInt64>

  private let code: CompiledCode
  private let symbols: SymbolTable
  private let stack: UnsafeMutableRawPointer
  private var top = 0
  private static let stackSize = 1 << 22
  private var positions: [Int: SourcePosition?] = [:]
  private var depth = 0
  private var steps = 0

  /// The source positions at which the last call computed truth values, in order.
  package private(set) var truths: [SourcePosition] = []
  /// The offsets in the watched memory that the last call read, in order.
  package private(set) var reads: [Int] = []
  package var watched: Range<UInt> = 0..<0
  /// The places to which parts of the watched memory were copied. Reads from these copies are recorded too.
  private var copies: [(range: Range<UInt>, offset: Int)] = []
  /// The truth values to invert, given by their indices in `truths`.
  package var flipped: Set<Int> = []

  package init(_ program: ProgramCode) {
    code = program.code
    symbols = program.symbols
    stack = .allocate(byteCount: Self.stackSize, alignment: 16)
  }

  deinit { stack.deallocate() }

  /// Calls a closure with word-sized arguments. Returns nil if the closure never returns.
  package func call(_ closure: Closure, _ arguments: [UInt64]) throws(Untranslatable) -> UInt64? {
    truths = []
    reads = []
    copies = []
    top = 0
    depth = 0
    steps = 0
    guard let name = symbols.symbol(at: UInt64(closure.code)), let function = try code.function(named: name) else {
      throw Untranslatable("its code is not in the executable's symbol table")
    }
    let values = (arguments + [UInt64(closure.context)]).map { NativeValue.scalar($0) }
    guard let result = try call(function, values, nil) else { return nil }
    if case .scalar(let word) = result { return word }
    return 0
  }

  // MARK: Functions

  /// `position` is where the specification called into the library. It is nil while in the specification's own code.
  private func call(
    _ function: CompiledFunction, _ arguments: [NativeValue], _ position: SourcePosition?
  ) throws(Untranslatable) -> NativeValue? {
    let frame = top
    depth += 1
    defer {
      top = frame
      depth -= 1
    }
    if depth > 200 { throw Untranslatable("its function calls are nested more than 200 deep") }

    var registers = [NativeValue?](repeating: nil, count: function.registerCount)
    for (parameter, argument) in zip(function.parameters, arguments) { registers[parameter] = argument }

    var block = 0
    var previous = 0
    while true {
      let phis = function.blocks[block].phis
      if !phis.isEmpty {
        var values: [NativeValue] = []
        for phi in phis { values.append(try value(phi.values[previous]!, registers)) }
        for (phi, value) in zip(phis, values) { registers[phi.result] = value }
      }

      previous = block
      instructions: for instruction in function.blocks[block].instructions {
        steps += 1
        if steps > 5_000_000 {
          throw Untranslatable("evaluating it takes more than 5,000,000 instructions", at: instruction.location)
        }
        switch instruction.kind {
        case .branch(let target): block = target
        case .conditionalBranch(let condition, let first, let second):
          block = try word(condition, registers) & 1 == 1 ? first : second
        case .switch(let type, let operand, let otherwise, let cases):
          let mask = Facts.mask(type.bits)
          let subject = try word(operand, registers) & mask
          block = cases.first { $0.0 & mask == subject }?.1 ?? otherwise
        case .return(let operand): return try value(operand ?? .aggregate([]), registers)
        case .unreachable: return nil
        default:
          guard let result = try result(of: instruction, registers, position) else { return nil }
          if let register = instruction.result { registers[register] = result }
          continue instructions
        }
        break instructions
      }
    }
  }

  private func specificationPosition(_ location: Int?) -> SourcePosition? {
    guard let location else { return nil }
    if let known = positions[location] { return known }
    let found = code.specificationPosition(of: location)
    positions[location] = .some(found)
    return found
  }

  private func noted(_ value: NativeValue, _ instruction: Instruction, _ position: SourcePosition?) -> NativeValue {
    guard case .scalar(let word) = value, let position = position ?? specificationPosition(instruction.location) else {
      return value
    }
    let isFlipped = flipped.contains(truths.count)
    let truth = (word & 1 == 1) != isFlipped
    truths.append(position)
    return .scalar(truth ? 1 : 0)
  }

  // MARK: Instructions

  /// Returns nil if the instruction calls a function that never returns.
  private func result(
    of instruction: Instruction, _ registers: [NativeValue?], _ position: SourcePosition?
  ) throws(Untranslatable) -> NativeValue? {
    switch instruction.kind {
    case .allocate(let type, let count):
      let size = (max(1, type.stride) * Int(try word(count, registers)) + 15) / 16 * 16
      guard top + size <= Self.stackSize else { throw Untranslatable("evaluating it needs too much stack space") }
      defer { top += size }
      return .scalar(UInt64(UInt(bitPattern: stack + top)))

    case .store(let type, let operand, let target):
      store(try value(operand, registers), type, to: try word(target, registers))
      return .aggregate([])

    case .load(let type, let source):
      let address = try word(source, registers)
      if let offset = watchedOffset(UInt(address)) { reads.append(offset) }
      let value = load(type, from: address)
      return type == .integer(1) ? noted(value, instruction, position) : value

    case .address(let type, let base, let indices): return .scalar(try address(type, base, indices, registers))

    case .calculate(let operation, let type, let first, let second):
      let result = operation.value(try word(first, registers), try word(second, registers), width: type.bits)
      return operation.isComparison || type.bits == 1 ? noted(.scalar(result), instruction, position) : .scalar(result)

    case .convert(let isSigned, let from, let operand, let type):
      let word = try word(operand, registers)
      let extended = isSigned ? UInt64(bitPattern: Terms.signed(word, from.bits)) : word
      let result = NativeValue.scalar(extended & Facts.mask(type.bits))
      return type == .integer(1) ? noted(result, instruction, position) : result

    case .choose(let condition, let first, let second):
      return try value(try word(condition, registers) & 1 == 1 ? first : second, registers)

    case .freeze(let operand): return try value(operand, registers)

    case .extract(let operand, let indices):
      var value = try value(operand, registers)
      for index in indices { if case .aggregate(let members) = value { value = members[index] } }
      return value

    case .insert(let whole, let member, let indices):
      return try value(member, registers).inserted(into: try value(whole, registers), at: indices[...])

    case .call(let callee, let type, let arguments, let context):
      let values = try arguments.map { argument throws(Untranslatable) in try value(argument, registers) }
      guard let result = try call(callee, values, context, type, instruction.location, registers, position) else {
        return nil
      }
      return type == .integer(1) ? noted(result, instruction, position) : result

    case .unknown(let name): throw .instruction(name, at: instruction.location)
    default: return .aggregate([])
    }
  }

  // MARK: Operands

  private func word(_ operand: Operand, _ registers: [NativeValue?]) throws(Untranslatable) -> UInt64 {
    guard case .scalar(let word) = try value(operand, registers) else {
      throw Untranslatable("the compiled code has an aggregate where a single value was expected")
    }
    return word
  }

  private func value(_ operand: Operand, _ registers: [NativeValue?]) throws(Untranslatable) -> NativeValue {
    switch operand {
    case .register(let number):
      guard let value = registers[number] else {
        throw Untranslatable("the compiled code reads a register that has no value")
      }
      return value
    case .constant(let value, let type): return .scalar(value & Facts.mask(type.bits))
    case .symbol(let name): return .scalar(try address(of: name))
    case .aggregate(let members):
      return .aggregate(try members.map { member throws(Untranslatable) in try value(member, registers) })
    case .expression(let kind): return try result(of: Instruction(kind: kind), registers, nil) ?? .aggregate([])
    }
  }

  private func address(
    _ type: CodeType, _ base: Operand, _ indices: [(CodeType, Operand)], _ registers: [NativeValue?]
  ) throws(Untranslatable) -> UInt64 {
    var address = try word(base, registers)
    var type = type
    for (level, (indexType, operand)) in indices.enumerated() {
      let index = Terms.signed(try word(operand, registers), indexType.bits)
      if level > 0, case .structure(let members, _) = type {
        address &+= UInt64(type.offset(of: Int(index)))
        type = members[Int(index)]
        continue
      }
      if level > 0, case .array(_, let element) = type { type = element }
      address &+= UInt64(bitPattern: index &* Int64(type.stride))
    }
    return address
  }

  // MARK: Memory

  /// The addresses of recreated constants, by name. The optimiser has removed these constants from the executable.
  private var constants: [String: UInt64] = [:]

  private func address(of symbol: String) throws(Untranslatable) -> UInt64 {
    if let known = symbols.address(of: symbol) ?? constants[symbol] ?? ProcessMemory.address(of: symbol) {
      return known
    }
    guard let (type, value) = try code.global(named: symbol) else { return 0 }
    let storage = UnsafeMutableRawPointer.allocate(byteCount: max(1, type.stride), alignment: 16)
    storage.initializeMemory(as: UInt8.self, repeating: 0, count: max(1, type.stride))
    let address = UInt64(UInt(bitPattern: storage))
    constants[symbol] = address
    store(try self.value(value, []), type, to: address)
    return address
  }

  private func watchedOffset(_ address: UInt) -> Int? {
    if watched.contains(address) { return Int(address - watched.lowerBound) }
    return copies.last { $0.range.contains(address) }.map { $0.offset + Int(address - $0.range.lowerBound) }
  }

  private func load(_ type: CodeType, from address: UInt64) -> NativeValue {
    if let members = type.members {
      return .aggregate(members.map { load($0.type, from: address + UInt64($0.offset)) })
    }
    var word: UInt64 = 0
    let source = UnsafeRawPointer(bitPattern: UInt(address))!
    withUnsafeMutableBytes(of: &word) { $0.copyMemory(from: UnsafeRawBufferPointer(start: source, count: type.size)) }
    return .scalar(word & Facts.mask(type.bits))
  }

  private func store(_ value: NativeValue, _ type: CodeType, to address: UInt64) {
    switch value {
    case .aggregate(let values):
      for (value, member) in zip(values, type.members ?? []) {
        store(value, member.type, to: address + UInt64(member.offset))
      }
    case .scalar(let word):
      withUnsafeBytes(of: word) {
        UnsafeMutableRawPointer(bitPattern: UInt(address))!.copyMemory(from: $0.baseAddress!, byteCount: type.size)
      }
    }
  }

  // MARK: Calls

  private func call(
    _ callee: Operand, _ arguments: [NativeValue], _ context: Int?, _ result: CodeType, _ location: Int?,
    _ registers: [NativeValue?], _ position: SourcePosition?
  ) throws(Untranslatable) -> NativeValue? {
    let words = arguments.map { if case .scalar(let word) = $0 { word } else { UInt64(0) } }
    var name: String?
    var address: UInt64 = 0
    if case .symbol(let symbol) = callee {
      name = symbol
      if symbol.hasPrefix("llvm.") { return try callIntrinsic(symbol, words, result) }
    } else {
      address = try word(callee, registers)
      name = symbols.symbol(at: address)
    }

    if let name {
      if name == "ce_begin_failure" || name == "ce_filter_network" { return nil }
      if name.hasPrefix("$s15DistCheckKernel11raiseSignal") { return nil }
      if ["$s15DistCheckKernel20specificationFailure", "$ss17_assertionFailure"].contains(where: name.hasPrefix) {
        return nil
      }
      if let function = try code.function(named: name) {
        return try call(function, arguments, position ?? specificationPosition(location))
      }
      if address == 0 { address = try self.address(of: name) }
    }

    guard address != 0 else {
      throw Untranslatable("it calls \(name ?? "a function"), whose code cannot be found", at: location)
    }
    var rest = words
    let own = context.map { rest.remove(at: $0) } ?? 0
    guard rest.count <= 4 else {
      throw Untranslatable(
        "it calls \(name ?? "a function") with more than four arguments, which is not supported", at: location)
    }
    rest += Array(repeating: 0, count: 4 - rest.count)

    let found = ce_call(UnsafeRawPointer(bitPattern: UInt(address))!, rest, UnsafeRawPointer(bitPattern: UInt(own)))
    if case .structure(let members, _) = result, members.count == 2 {
      return .aggregate([
        .scalar(found.first & Facts.mask(members[0].bits)), .scalar(found.second & Facts.mask(members[1].bits)),
      ])
    }
    return .scalar(found.first & Facts.mask(result.bits))
  }

  private func callIntrinsic(
    _ name: String, _ words: [UInt64], _ result: CodeType
  ) throws(Untranslatable) -> NativeValue? {
    func pointer(_ index: Int) -> UnsafeMutableRawPointer { UnsafeMutableRawPointer(bitPattern: UInt(words[index]))! }
    let parts = name.split(separator: ".")
    let width = result.bits

    switch parts[1] {
    case "trap": return nil
    case "expect": return .scalar(words[0])

    case "memcpy", "memmove":
      if words[2] > 0 { pointer(0).copyMemory(from: pointer(1), byteCount: Int(words[2])) }
      if let offset = watchedOffset(UInt(words[1])) {
        copies.append((UInt(words[0])..<UInt(words[0]) + UInt(words[2]), offset))
      }

    case "memset":
      pointer(0).initializeMemory(as: UInt8.self, repeating: UInt8(truncatingIfNeeded: words[1]), count: Int(words[2]))

    case "cttz": return .scalar(UInt64(min(width, words[0].trailingZeroBitCount)))
    case "ctlz": return .scalar(UInt64(words[0].leadingZeroBitCount - (64 - width)))
    case "ctpop": return .scalar(UInt64(words[0].nonzeroBitCount))
    case "umax": return .scalar(max(words[0], words[1]))
    case "umin": return .scalar(min(words[0], words[1]))

    case "smax", "smin":
      let isLess = Terms.signed(words[0], width) < Terms.signed(words[1], width)
      return .scalar(isLess == (parts[1] == "smax") ? words[1] : words[0])

    case "abs": return .scalar(UInt64(bitPattern: abs(Terms.signed(words[0], width))) & Facts.mask(width))

    case "sadd", "uadd", "ssub", "usub", "smul", "umul":
      guard case .structure(let members, _) = result else { return nil }
      return Self.calculateWithOverflow(parts[1], words[0], words[1], members[0].bits)

    case "is": return .scalar(0)
    default: break
    }
    return .aggregate([])
  }

  private static func calculateWithOverflow(
    _ operation: Substring, _ a: UInt64, _ b: UInt64, _ width: Int
  ) -> NativeValue {
    let isSigned = operation.first == "s"
    func wide(_ word: UInt64) -> Int128 { isSigned ? Int128(Terms.signed(word, width)) : Int128(word) }
    let exact: Int128 =
      switch operation.dropFirst() {
      case "add": wide(a) + wide(b)
      case "sub": wide(a) - wide(b)
      default: wide(a) &* wide(b)
      }
    let value = UInt64(truncatingIfNeeded: exact) & Facts.mask(width)
    return .aggregate([.scalar(value), .scalar(wide(value) == exact ? 0 : 1)])
  }
}
