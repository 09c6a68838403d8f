extension Executor {
  // MARK: Operands

  func value(_ operand: Operand, _ registers: [SymbolicValue?], _ location: Int?) throws(Untranslatable)
    -> SymbolicValue
  {
    switch operand {
    case .register(let number):
      guard let value = registers[number] else { throw Untranslatable("a register without a value", at: location) }
      return value
    case .constant(let value, let type):
      return .scalar(terms.constant(value, try width(of: type, location)))
    case .undefined(let type): return try undefined(type, location)
    case .symbol(let name): return .scalar(terms.constant(try address(of: name), 64))
    case .aggregate(let members, _):
      var values: [SymbolicValue] = []
      for member in members { values.append(try value(member, registers, location)) }
      return .aggregate(values)
    case .address(let type, let base, let indices):
      return .scalar(try address(type, base, indices, registers, location))
    case .computed(let operation, let first, let second, let type):
      let left = try scalar(try value(first, registers, location), location)
      guard let second else { return .scalar(try convert(operation, left, to: type, location)) }
      return .scalar(try calculate(operation, left, try scalar(try value(second, registers, location), location)))
    }
  }

  private func undefined(_ type: CodeType, _ location: Int?) throws(Untranslatable) -> SymbolicValue {
    switch type {
    case .structure(let members, _):
      var values: [SymbolicValue] = []
      for member in members { values.append(try undefined(member, location)) }
      return .aggregate(values)
    case .array(let count, let element):
      return .aggregate(Array(repeating: try undefined(element, location), count: count))
    default: return .scalar(terms.constant(0, try width(of: type, location)))
    }
  }

  func width(of type: CodeType, _ location: Int?) throws(Untranslatable) -> Int {
    switch type {
    case .integer(let bits) where bits <= 64: return bits
    case .pointer: return 64
    case .other("double"), .other("float"): throw Untranslatable(Reason.floatingPoint, at: location)
    case .other(let name): throw Untranslatable(Reason.unknown("a value of type \(name)"), at: location)
    default: throw Untranslatable(Reason.wideNumbers, at: location)
    }
  }

  // MARK: Instructions with a result

  func result(
    of instruction: Instruction, _ registers: [SymbolicValue?], _ memory: Memory
  ) throws(Untranslatable) -> SymbolicValue {
    let location = instruction.location
    func term(_ operand: Operand) throws(Untranslatable) -> Term {
      try scalar(try value(operand, registers, location), location)
    }
    switch instruction.kind {
    case .load(let type, let source): return try load(type, from: try term(source), memory, location)
    case .address(let type, let base, let indices):
      return .scalar(try address(type, base, indices, registers, location))
    case .compare(let predicate, _, let first, let second):
      return .scalar(try compare(predicate, try term(first), try term(second), location))
    case .calculate(let operation, _, let first, let second):
      return .scalar(try calculate(operation, try term(first), try term(second)))
    case .convert(let operation, _, let operand, let type):
      return .scalar(try convert(operation, try term(operand), to: type, location))
    case .choose(let condition, _, let first, let second):
      let test = try term(condition)
      return terms.choose(test, try value(first, registers, location), try value(second, registers, location))
    case .freeze(_, let operand): return try value(operand, registers, location)
    case .extract(_, let operand, let indices):
      var value = try value(operand, registers, location)
      for index in indices {
        guard case .aggregate(let members) = value else {
          throw Untranslatable("a value without members", at: location)
        }
        value = members[index]
      }
      return value
    case .insert(_, let whole, _, let member, let indices):
      return inserting(
        try value(member, registers, location), into: try value(whole, registers, location), indices[...])
    default: throw Untranslatable("an instruction without a translation", at: location)
    }
  }

  private func inserting(_ value: SymbolicValue, into whole: SymbolicValue, _ indices: ArraySlice<Int>) -> SymbolicValue
  {
    guard let index = indices.first, case .aggregate(var members) = whole else { return value }
    members[index] = inserting(value, into: members[index], indices.dropFirst())
    return .aggregate(members)
  }

  private func address(
    _ type: CodeType, _ base: Operand, _ indices: [(CodeType, Operand)], _ registers: [SymbolicValue?], _ location: Int?
  ) throws(Untranslatable) -> Term {
    var address = try scalar(try value(base, registers, location), location)
    var type = type
    for (position, (_, operand)) in indices.enumerated() {
      let index = try scalar(try value(operand, registers, location), location)
      if position > 0, case .structure(let members, _) = type {
        let member = Int(terms.value(index) ?? 0)
        address = terms.add(address, terms.constant(UInt64(type.offset(of: member)), 64))
        type = members[member]
        continue
      }
      if position > 0, case .array(_, let element) = type { type = element }
      address = terms.add(
        address, terms.multiply(terms.signExtend(index, to: 64), terms.constant(UInt64(type.stride), 64)))
    }
    return address
  }

  private func compare(_ predicate: String, _ a: Term, _ b: Term, _ location: Int?) throws(Untranslatable) -> Term {
    switch predicate {
    case "eq": return terms.equal(a, b)
    case "ne": return terms.not(terms.equal(a, b))
    case "ult": return terms.less(a, b)
    case "ugt": return terms.less(b, a)
    case "ule": return terms.not(terms.less(b, a))
    case "uge": return terms.not(terms.less(a, b))
    case "slt": return terms.lessSigned(a, b)
    case "sgt": return terms.lessSigned(b, a)
    case "sle": return terms.not(terms.lessSigned(b, a))
    case "sge": return terms.not(terms.lessSigned(a, b))
    default: throw Untranslatable("the comparison \"\(predicate)\"", at: location)
    }
  }

  func calculate(_ operation: String, _ a: Term, _ b: Term) throws(Untranslatable) -> Term {
    switch operation {
    case "add": return terms.add(a, b)
    case "sub": return terms.subtract(a, b)
    case "mul": return terms.multiply(a, b)
    case "and": return terms.and(a, b)
    case "or": return terms.or(a, b)
    case "xor": return terms.xor(a, b)
    case "shl": return terms.shiftLeft(a, b)
    case "lshr": return terms.shiftRight(a, b)
    case "ashr": return terms.shiftRightSigned(a, b)
    case "udiv": return terms.divide(.unsignedDivide, a, b)
    case "urem": return terms.divide(.unsignedRemainder, a, b)
    case "sdiv": return terms.divide(.signedDivide, a, b)
    case "srem": return terms.divide(.signedRemainder, a, b)
    default: throw Untranslatable("the operation \"\(operation)\"")
    }
  }

  private func convert(
    _ operation: String, _ value: Term, to type: CodeType, _ location: Int?
  ) throws(Untranslatable) -> Term {
    let width = try width(of: type, location)
    if operation == "sext" { return terms.signExtend(value, to: width) }
    return terms.width(value) > width ? terms.extract(value, from: 0, width: width) : terms.zeroExtend(value, to: width)
  }
}
