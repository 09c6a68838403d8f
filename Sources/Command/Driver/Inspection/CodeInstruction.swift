import DistCheckKernel
import DistCheckSystem

/// One instruction of a `CodeFunction`.
final class CodeInstruction {
  unowned let function: CodeFunction
  let block: Int
  let opcode: Substring
  let results: [Int]
  let operands: [Int]
  /// Everything between the opcode and the location.
  let text: Substring
  /// For `function_ref`, the name of the function.
  let comment: Substring
  private let line: Substring

  init(_ line: Substring, comment: Substring, block: Int, in function: CodeFunction) {
    let assignment = line.begins(with: "%") || line.begins(with: "(") ? line.cut(at: " = ") : nil
    let rest = assignment?.after ?? line
    self.line = line
    self.comment = comment
    self.block = block
    self.function = function
    results = assignment?.before.numbers(after: "%") ?? []
    opcode = rest.before(" ").before(",")
    text = opcode == "string_literal" ? "" : rest.after(" ").before(", loc ").before(", scope ").before(" // ")
    operands = (opcode.hasSuffix("apply") ? text.before(" : $") : text).numbers(after: "%")
  }

  /// The user's line. Inlined code of a library has the line of its call.
  var location: SourceLocation? {
    SourceLocation(after: line).flatMap { $0.file == function.location?.file || function.location == nil ? $0 : nil }
      ?? function.location
  }

  var successors: [Int] { opcode == "br" ? Array(text.numbers(after: "bb").prefix(1)) : text.numbers(after: " bb") }
  var leavesFunction: Bool { ["return", "throw", "throw_addr", "unwind"].contains(opcode) }

  /// The values that the instruction defines, including those that it passes to the next block.
  var outputs: [Int] { results + (opcode == "br" ? [] : successors.flatMap { function.blocks[$0].parameters }) }

  /// Whether the instruction only manages the lifetime of its operand.
  var isBookkeeping: Bool { Self.bookkeeping.contains(opcode) }

  private static let bookkeeping: Set<Substring> = [
    "dealloc_box", "dealloc_stack", "destroy_addr", "destroy_not_escaped_closure", "destroy_value", "end_access",
    "end_apply", "abort_apply", "end_borrow", "end_lifetime", "fix_lifetime", "ignored_use", "mark_dependence_addr",
    "release_value", "retain_value", "strong_release", "strong_retain",
  ]

  /// The address to which the instruction writes, if it is a store of some kind.
  var destination: Int? {
    switch opcode {
    case "store", "store_weak", "store_unowned", "store_borrow", "assign", "copy_addr", "explicit_copy_addr",
      "mark_unresolved_move_addr", "checked_cast_addr_br", "unconditional_checked_cast_addr", "unchecked_ref_cast_addr":
      operands.dropFirst().first
    case "inject_enum_addr", "tuple_addr_constructor": operands.first
    default: nil
    }
  }

  // MARK: Calls

  var isCall: Bool { opcode == "apply" || opcode == "try_apply" || opcode == "begin_apply" }
  var arguments: ArraySlice<Int> { operands.dropFirst() }
  private(set) lazy var callee: Callee = function.callee(operands.first ?? -1)

  /// The generic arguments of a call, with the names that they have in its `signature`.
  private(set) lazy var substitutions: [(parameter: String, type: Substring)] = {
    let types = text.before(" : $").group("<")?.inside.pieces() ?? []
    let names = signature.pieces(" ").prefix { $0 != "@substituted" && $0 != "->" }.flatMap(\.genericParameters)
    return Array(zip(names, types))
  }()

  var signature: Substring { text.after(" : $").before(", normal bb") }

  /// What a call returns directly or through an address, and the arguments that it may change.
  private(set) lazy var effects: (hasResult: Bool, changed: [Int]) = {
    let words = signature.pieces(" ")
    guard let arrow = words.firstIndex(of: "->"), arrow > 0,
      let parameters = words[arrow - 1].group("(")?.inside.pieces()
    else { return (false, Array(arguments)) }

    let resultCount = max(0, arguments.count - parameters.count)
    let changed = zip(arguments.dropFirst(resultCount), parameters).filter { $1.begins(with: "@inout") }.map(\.0)
    let isVoid = words.dropFirst(arrow + 1).first.map { $0 == "()" || $0.begins(with: "@error") } ?? true
    return (!isVoid, arguments.prefix(resultCount) + changed)
  }()
}

/// The function that a value stands for.
struct Callee {
  /// Empty if the function comes from a variable or a parameter.
  var name: Substring = ""
  var symbol: Substring = ""
  /// The user's functions that it may be.
  var targets: [CodeFunction] = []
  /// Whether it may be a function whose code has not been read.
  var isForeign: Bool = false
  /// For `Set.Iterator.next()`, these are `Set` and `next`.
  private(set) var owner: Substring = ""
  private(set) var member: Substring = ""

  init() {}

  init(name: Substring, symbol: Substring, targets: [CodeFunction], isForeign: Bool) {
    var plain = name
    for prefix in ["specialized ", "@objc ", "protocol witness for ", "dispatch thunk of ", "static "]
    where plain.begins(with: prefix) { plain = plain.after(prefix) }
    let path = plain.before("(").before("!").split(separator: ".").map { $0.begins(with: "<") ? $0 : $0.before("<") }
    let accessors: [Substring] = ["getter", "setter", "modify", "read", "unsafeMutableAddressor"]

    self.name = plain
    self.symbol = symbol
    self.targets = targets
    self.isForeign = isForeign
    owner = plain.cut(at: " in conformance ")?.after.before("<") ?? (path.count > 1 ? path[0] : "")
    member = (path.count > 1 && accessors.contains(path[path.count - 1]) ? path[path.count - 2] : path.last) ?? ""
  }

  var isOfLibrary: Bool { symbol.includes("DistCheck") || member.begins(with: "ce_") }
}
