import DistCheckKernel
import DistCheckSystem

/// Memory that can outlast a step.
struct OutsideVariable: Hashable {
  enum Kind: Hashable {
    case global
    case property(ofClass: Substring)
    /// A variable that a closure has captured. The line of its declaration tells it from others of its name.
    case captured(line: Int)
    /// Whatever is behind a pointer, a `Mutex` or an `Atomic`.
    case pointee
  }

  let kind: Kind
  let name: Substring
}

// Follows values back to where they come from.
extension CodeFunction {
  /// The memory that an address is a part of.
  enum Root {
    /// Memory on the stack, a box or an array that this function has made.
    case local(Int)
    case parameter(Int)
    case variable(OutsideVariable)
    case unknown
  }

  private static let conversions: Set<Substring> = [
    "begin_borrow", "convert_escape_to_noescape", "convert_function", "copy_value", "mark_dependence", "move_value",
    "thin_to_thick_function",
  ]

  private static let projections: Set<Substring> = [
    "address_to_pointer", "begin_access", "destructure_tuple", "index_addr", "index_raw_pointer", "init_enum_data_addr",
    "init_existential_addr", "moveonlywrapper_to_copyable_addr", "open_existential_addr", "project_box",
    "ref_tail_addr",
    "struct", "struct_element_addr", "struct_extract", "tuple_element_addr", "tuple_extract", "unchecked_addr_cast",
    "unchecked_inplace_enum_data_addr", "unchecked_ref_cast", "unchecked_take_enum_data_addr", "vector_base_addr",
  ]

  /// The value that a `load` gets from a temporary, if that is written once and otherwise only read.
  func valueStored(for load: CodeInstruction) -> Int? {
    guard load.opcode == "load", definition(of: load.operands[0])?.opcode == "alloc_stack" else { return nil }
    let others = users(of: load.operands[0]).filter { !$0.isBookkeeping && $0.opcode != "load" }
    return others.count == 1 && others[0].opcode == "store" ? others[0].operands[0] : nil
  }

  func callee(_ value: Int) -> Callee {
    guard let instruction = definition(of: value) else { return Callee() }
    switch instruction.opcode {
    case "function_ref", "dynamic_function_ref":
      let symbol = instruction.text.after("@").before(" ")
      // The compiler writes `hashValue` for a type, but its result is a hash value like any other.
      let target = code.function(symbol).flatMap { $0.location == nil && $0.name.includes(".hashValue.") ? nil : $0 }
      return Callee(
        name: instruction.comment, symbol: symbol, targets: target.map { [$0] } ?? [], isForeign: target == nil)
    case "witness_method", "class_method", "super_method", "objc_method":
      let requirement = instruction.text.after(", #").before(" : ")
      let targets = code.implementations(of: requirement)
      let isOwn =
        code.protocols.contains(requirement.before(".")) || instruction.opcode != "witness_method" && !targets.isEmpty
      return Callee(name: requirement, symbol: "", targets: targets, isForeign: !isOwn)
    case "partial_apply":
      // A thunk only changes how the closure in its first argument is called.
      let applied = callee(instruction.operands[0])
      return applied.name.begins(with: "thunk for ") ? callee(instruction.arguments.first ?? -1) : applied
    default: return Self.conversions.contains(instruction.opcode) ? callee(instruction.operands.first ?? -1) : Callee()
    }
  }

  /// The instructions that call a function value or take it for another purpose, and whether it may outlast them.
  func finalUses(of value: Int, mayEscape: Bool = true) -> [(use: CodeInstruction, escapes: Bool)] {
    users(of: value).filter { !$0.isBookkeeping }.flatMap { use -> [(CodeInstruction, Bool)] in
      let isFirst = use.operands.first == value
      let isWrapped =
        use.opcode == "partial_apply" && (isFirst || callee(use.operands[0]).name.begins(with: "thunk for "))
      guard isWrapped || Self.conversions.contains(use.opcode) else {
        return [(use, mayEscape && !(use.isCall && isFirst))]
      }
      guard isFirst || isWrapped, let result = use.results.first else { return [] }

      let stays = use.text.includes("[on_stack]") || use.text.includes(" to $@noescape")
      return finalUses(of: result, mayEscape: mayEscape && !stays)
    }
  }

  func root(of address: Int) -> Root {
    guard let instruction = definition(of: address) else {
      return parameters.contains(address) ? .parameter(address) : .unknown
    }
    let first = instruction.operands.first ?? -1
    switch instruction.opcode {
    case "alloc_stack", "alloc_box": return .local(address)
    case "global_addr": return .variable(OutsideVariable(kind: .global, name: nameOfGlobal(instruction)))
    case "ref_element_addr": return .variable(Self.property(instruction.text.after("#")))
    case "project_box" where parameters.contains(first):
      let name = text.after("// %\(first) \"").before("\"")
      return .variable(OutsideVariable(kind: .captured(line: instruction.location?.line ?? 0), name: name))
    case "pointer_to_address":
      guard case .unknown = root(of: first) else {
        if case .parameter = root(of: first) { return Self.pointee }
        return root(of: first)
      }
      return Self.pointee
    case "apply", "begin_apply": return root(ofResultOf: instruction)
    default:
      let isPart = Self.projections.contains(instruction.opcode) || Self.conversions.contains(instruction.opcode)
      return isPart ? root(of: first) : .unknown
    }
  }

  private static var pointee: Root { .variable(OutsideVariable(kind: .pointee, name: "")) }

  private func root(ofResultOf call: CodeInstruction) -> Root {
    let callee = call.callee
    if callee.name.includes(".unsafeMutableAddressor") {
      return .variable(OutsideVariable(kind: .global, name: callee.name.before(".unsafeMutableAddressor")))
    }
    if callee.name.begins(with: "_allocateUninitializedArray") { return .local(call.results[0]) }
    guard call.opcode == "begin_apply" else { return .unknown }
    // An accessor yields a part of the value that it may change.
    if let owner = call.effects.changed.last { return root(of: owner) }
    return callee.symbol.isEmpty && !callee.isForeign ? .variable(Self.property(callee.name.before("!"))) : .unknown
  }

  private static func property(_ path: Substring) -> OutsideVariable {
    OutsideVariable(kind: .property(ofClass: path.split(separator: ".").dropLast().last ?? path), name: path)
  }

  /// A global is named after its accessor, whose symbol differs only in its ending.
  private func nameOfGlobal(_ address: CodeInstruction) -> Substring {
    let symbol = address.text.after("@").before(" ")
    let stem = symbol.dropLast(symbol.hasSuffix("Z") ? 2 : 1)
    let accessor = code.function(stem + "au") ?? code.function(stem + "auZ")
    return accessor?.name.before(".unsafeMutableAddressor") ?? symbol
  }

  /// The places at which the function reads or changes memory that can outlast a step.
  var accesses: [(variable: OutsideVariable, access: CodeInstruction, isChange: Bool)] {
    let marks = ["unsafeMutableAddressor", "global_addr", "ref_element_addr", "project_box", "pointer_to_address"]
    guard text.includes("begin_access"), marks.contains(where: text.includes) else { return [] }

    return instructions.compactMap { access in
      guard access.opcode == "begin_access", case .variable(let variable) = root(of: access.operands[0]) else {
        return nil
      }
      return (variable, access, access.text.begins(with: "[modify]"))
    }
  }
}
