extension Executor {
  // MARK: Operands

  func value(_ operand: Operand, _ registers: [SymbolicValue?]) throws(Untranslatable) -> SymbolicValue {
    switch operand {
    case .register(let number):
      guard let value = registers[number] else {
        throw Untranslatable("the compiled code reads a register that has no value")
      }
      return value
    case .constant(let value, let type): return .scalar(terms.constant(value, try type.width()))
    case .symbol(let name): return .scalar(terms.constant(try address(of: name), 64))
    case .aggregate(let members): return .aggregate(try values(members, registers))
    case .expression(let kind): return try result(of: kind, registers, Memory())
    }
  }

  func values(_ operands: [Operand], _ registers: [SymbolicValue?]) throws(Untranslatable) -> [SymbolicValue] {
    try operands.map { operand throws(Untranslatable) in try value(operand, registers) }
  }

  func scalar(_ operand: Operand, _ registers: [SymbolicValue?]) throws(Untranslatable) -> Term {
    try value(operand, registers).term()
  }

  // MARK: Instructions with a result

  func result(
    of kind: Instruction.Kind, _ registers: [SymbolicValue?], _ memory: Memory
  ) throws(Untranslatable) -> SymbolicValue {
    switch kind {
    case .load(let type, let source): return try load(type, from: try scalar(source, registers), memory)

    case .address(let type, let base, let indices): return .scalar(try address(type, base, indices, registers))

    case .calculate(let operation, _, let first, let second):
      return .scalar(operation.term(try scalar(first, registers), try scalar(second, registers), terms))

    case .convert(let isSigned, _, let operand, let type):
      let term = try scalar(operand, registers)
      let width = try type.width()
      if terms.width(term) > width { return .scalar(terms.extract(term, from: 0, width: width)) }
      return .scalar(isSigned ? terms.signExtend(term, to: width) : terms.zeroExtend(term, to: width))

    case .choose(let test, let first, let second):
      return terms.choose(try scalar(test, registers), try value(first, registers), try value(second, registers))

    case .freeze(let operand): return try value(operand, registers)

    case .extract(let operand, let indices):
      var value = try value(operand, registers)
      for index in indices {
        guard case .aggregate(let members) = value else {
          throw Untranslatable("the compiled code extracts a member from a value that has no members")
        }
        value = members[index]
      }
      return value

    case .insert(let whole, let member, let indices):
      return try value(member, registers).inserted(into: try value(whole, registers), at: indices[...])

    default: throw Untranslatable("the compiled code has an unsupported instruction")
    }
  }

  private func address(
    _ type: CodeType, _ base: Operand, _ indices: [(CodeType, Operand)], _ registers: [SymbolicValue?]
  ) throws(Untranslatable) -> Term {
    var address = try scalar(base, registers)
    var type = type
    for (position, (_, operand)) in indices.enumerated() {
      let index = try scalar(operand, registers)
      if position > 0, case .structure(let members, _) = type {
        let member = Int(terms.value(index) ?? 0)
        address = field(type.offset(of: member), of: address)
        type = members[member]
        continue
      }
      if position > 0, case .array(_, let element) = type { type = element }
      address = terms.add(
        address, terms.multiply(terms.signExtend(index, to: 64), terms.constant(UInt64(type.stride), 64)))
    }
    return address
  }
}
