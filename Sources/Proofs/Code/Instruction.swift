/// A value as an instruction names it.
indirect enum Operand {
  case register(Int)
  case constant(UInt64, CodeType)
  case undefined(CodeType)
  /// The address of a function or a variable.
  case symbol(String)
  case aggregate([Operand], CodeType)
  /// An address from other constants: where a member begins, or a difference.
  case address(CodeType, base: Operand, indices: [(CodeType, Operand)])
  case computed(String, Operand, Operand?, CodeType)
}

struct Instruction {
  enum Kind {
    /// A type, and how many of it.
    case allocate(CodeType, Operand)
    case load(CodeType, Operand)
    case store(CodeType, Operand, to: Operand)
    case address(CodeType, base: Operand, indices: [(CodeType, Operand)])
    case compare(String, CodeType, Operand, Operand)
    /// An operation on two numbers, by LLVM's name.
    case calculate(String, CodeType, Operand, Operand)
    case convert(String, CodeType, Operand, to: CodeType)
    case choose(Operand, CodeType, Operand, Operand)
    case extract(CodeType, Operand, [Int])
    case insert(CodeType, Operand, CodeType, Operand, [Int])
    /// `context` says which of the arguments is passed as Swift passes `self`.
    case call(Operand, result: CodeType, [(CodeType, Operand)], context: Int?)
    case freeze(CodeType, Operand)
    case nothing
    /// One that nobody can execute here: it is refused where a path comes to it.
    case unknown(String)

    case branch(Int)
    case conditionalBranch(Operand, Int, Int)
    case `switch`(CodeType, Operand, otherwise: Int, [(UInt64, Int)])
    case `return`(CodeType, Operand?)
    case unreachable
  }

  var result: Int?
  var kind: Kind
  /// The number of its debug location.
  var location: Int?
}

/// A function of a compiled specification.
final class Function {
  struct Block {
    /// By predecessor, the value that each of the first registers gets.
    var phis: [(result: Int, type: CodeType, values: [Int: Operand])] = []
    var instructions: [Instruction] = []
  }

  let name: String
  let parameters: [(type: CodeType, register: Int)]
  let blocks: [Block]
  let registerCount: Int
  /// In which order blocks are executed, see ``BlockOrder``.
  let order: BlockOrder

  init(name: String, parameters: [(type: CodeType, register: Int)], blocks: [Block], registerCount: Int) {
    self.name = name
    self.parameters = parameters
    self.blocks = blocks
    self.registerCount = registerCount
    order = BlockOrder(successors: blocks.map(\.successors))
  }
}

extension Function.Block {
  var successors: [Int] {
    switch instructions.last?.kind {
    case .branch(let next): [next]
    case .conditionalBranch(_, let first, let second): [first, second]
    case .switch(_, _, let otherwise, let cases): [otherwise] + cases.map(\.1)
    default: []
    }
  }
}
