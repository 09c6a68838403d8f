indirect enum Operand {
  case register(Int)
  case constant(UInt64, CodeType)
  /// The address of a function or a variable.
  case symbol(String)
  case aggregate([Operand])
  /// An instruction on constants, such as the address of a member of a global.
  case expression(Instruction.Kind)
}

/// The content of a register: a number of up to 64 bits, or an aggregate of such numbers.
enum RegisterValue<Scalar: Equatable>: Equatable {
  case scalar(Scalar)
  case aggregate([RegisterValue])

  func inserted(into whole: RegisterValue, at indices: ArraySlice<Int>) -> RegisterValue {
    guard let index = indices.first, case .aggregate(var members) = whole else { return self }
    members[index] = inserted(into: members[index], at: indices.dropFirst())
    return .aggregate(members)
  }
}

struct Instruction {
  enum Kind {
    /// Allocates stack memory, given a type and a number of values.
    case allocate(CodeType, Operand)
    case load(CodeType, Operand)
    case store(CodeType, Operand, to: Operand)
    case address(CodeType, base: Operand, indices: [(CodeType, Operand)])
    /// The `CodeType` is the type of the operands.
    case calculate(BinaryOperator, CodeType, Operand, Operand)
    case convert(isSigned: Bool, CodeType, Operand, to: CodeType)
    case choose(Operand, Operand, Operand)
    case extract(Operand, [Int])
    case insert(Operand, member: Operand, [Int])
    /// `context` is the index of the argument that is passed as Swift's `self`.
    case call(Operand, result: CodeType, [Operand], context: Int?)
    case freeze(Operand)
    case nothing
    /// An unsupported instruction. It causes an error only if a path reaches it.
    case unknown(String)

    case branch(Int)
    case conditionalBranch(Operand, Int, Int)
    case `switch`(CodeType, Operand, otherwise: Int, [(UInt64, Int)])
    case `return`(Operand?)
    case unreachable
  }

  var result: Int?
  var kind: Kind
  /// The metadata number of the instruction's debug location.
  var location: Int?
}

final class CompiledFunction {
  struct Block {
    /// The phi nodes at the start of the block. Each has its result register, and a value for each predecessor.
    var phis: [(result: Int, values: [Int: Operand])] = []
    var instructions: [Instruction] = []

    var successors: [Int] {
      switch instructions.last?.kind {
      case .branch(let next): [next]
      case .conditionalBranch(_, let first, let second): [first, second]
      case .switch(_, _, let otherwise, let cases): [otherwise] + cases.map(\.1)
      default: []
      }
    }
  }

  let parameters: [Int]
  let blocks: [Block]
  let registerCount: Int
  let order: BlockOrder

  init(parameters: [Int], blocks: [Block], registerCount: Int) {
    self.parameters = parameters
    self.blocks = blocks
    self.registerCount = registerCount
    order = BlockOrder(successors: blocks.map(\.successors))
  }
}
