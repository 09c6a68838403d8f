import DistCheckSystem

/// Decides whether a value can affect the result of a step or a property, or is at most printed.
///
/// It follows the value forwards: into other values, into memory, through calls, and into the branches that it decides.
/// It does not tell the calls of a function apart, nor the fields of a value. Whatever it cannot follow affects a result.
final class Influence {
  private enum Node: Hashable {
    case value(Int, CodeFunction)
    /// Whether a block runs.
    case block(Int, CodeFunction)
    case result(CodeFunction)
    /// The memory of a parameter has been changed.
    case output(Int, CodeFunction)
    case variable(OutsideVariable)
  }

  private let reach: CodeReach
  /// The functions whose results go to the library.
  private let entries: Set<CodeFunction>
  private var seen: Set<Node> = []
  private var open: [Node] = []
  private var matters: Bool = false

  init(in reach: CodeReach) {
    self.reach = reach
    let protocols: [Substring] = ["Specification", "Variables", "NetworkMessage", "Volatile", "LogMapping"]
    let declared = reach.tables.flatMap(\.methods).filter { protocols.contains($0.requirement.before(".")) }
    entries = Set(reach.entries.map(\.function) + declared.map(\.function))
  }

  /// - Parameter source: An instruction whose results, and whatever else it writes, are hidden inputs.
  func canAffectResult(_ source: CodeInstruction) -> Bool {
    seen = []
    open = []
    matters = false
    if source.isCall { passThrough(source, isSource: true) } else { mark(source.results, in: source.function) }

    while !matters, let node = open.popLast() {
      switch node {
      case .value(let value, let function): for user in function.users(of: value) { affect(user, by: value) }
      case .block(let block, let function):
        for instruction in function.blocks[block].instructions { control(instruction) }
      case .result(let function): follow(resultOf: function)
      case .output(let parameter, let function): follow(output: parameter, of: function)
      case .variable(let variable):
        for (read, access, _) in reach.steps.flatMap(\.accesses) where read == variable {
          mark(access.results, in: access.function)
        }
      }
    }
    return matters
  }

  private func mark(_ node: Node) { if seen.insert(node).inserted { open.append(node) } }
  private func mark(_ values: some Sequence<Int>, in function: CodeFunction) {
    for value in values { mark(.value(value, function)) }
  }

  private func markAllBlocks(of function: CodeFunction) {
    for block in function.blocks.indices { mark(.block(block, function)) }
  }

  // MARK: Within a function

  private func affect(_ instruction: CodeInstruction, by value: Int) {
    let function = instruction.function
    // The checks for overflow are in all arithmetic, including that of a counter which is only printed.
    guard !instruction.isBookkeeping, instruction.opcode != "cond_fail" else { return }

    if instruction.isCall {
      pass(value, to: instruction)
    } else if instruction.opcode == "partial_apply" {
      capture(value, in: instruction)
    } else if instruction.opcode == "br" {
      let parameters = function.blocks[instruction.successors[0]].parameters
      mark(zip(instruction.operands, parameters).filter { $0.0 == value }.map(\.1), in: function)
    } else if instruction.leavesFunction || instruction.opcode == "yield" {
      mark(.result(function))
    } else {
      if let destination = instruction.destination { write(to: destination, in: function) }
      markOutputs(of: instruction)
    }
  }

  private func markOutputs(of instruction: CodeInstruction) {
    let function = instruction.function
    mark(instruction.outputs, in: function)
    guard instruction.successors.count > 1 else { return }
    for block in function.blocks(controlledBy: instruction.block) { mark(.block(block, function)) }
  }

  /// The value decides whether the instruction runs.
  private func control(_ instruction: CodeInstruction) {
    let function = instruction.function
    if let destination = instruction.destination {
      write(to: destination, in: function)
    } else if instruction.opcode == "br" {
      mark(function.blocks[instruction.successors[0]].parameters, in: function)
    } else if instruction.opcode.begins(with: "throw") {
      mark(.result(function))
    } else if instruction.isCall {
      let callee = instruction.callee
      for target in callee.targets { markAllBlocks(of: target) }
      if callee.name.isEmpty || callee.member == "ce_fail" { matters = true }
      if callee.isForeign { passThrough(instruction) }
    }
  }

  private func write(to address: Int, in function: CodeFunction) {
    switch function.root(of: address) {
    case .local(let value): mark(.value(value, function))
    case .parameter(let parameter):
      mark(.value(parameter, function))
      mark(.output(parameter, function))
    case .variable(let variable):
      mark(.variable(variable))
      guard function.initializesGlobal else { return }
      // Code reads a global constant through its accessor, without a `begin_access`.
      for accessor in reach.all where accessor.references.contains(function) { mark(.result(accessor)) }
    case .unknown: matters = true
    }
  }

  // MARK: Into calls

  private func pass(_ value: Int, to call: CodeInstruction) {
    let callee = call.callee
    if value == call.operands[0] {
      markOutputs(of: call)
      if callee.targets.isEmpty { for address in call.effects.changed { write(to: address, in: call.function) } }
      return
    }

    for target in callee.targets {
      mark(zip(call.arguments, target.parameters).filter { $0.0 == value }.map(\.1), in: target)
    }
    if callee.name.isEmpty { matters = true }
    if callee.isForeign { passThrough(call) }
  }

  private func capture(_ value: Int, in closure: CodeInstruction) {
    let targets = closure.function.callee(closure.operands[0]).targets
    guard value != closure.operands[0], !targets.isEmpty else { return mark(closure.results, in: closure.function) }
    for target in targets {
      mark(
        zip(closure.arguments.reversed(), target.parameters.reversed()).filter { $0.0 == value }.map(\.1), in: target)
    }
  }

  /// A function whose code is unknown passes its arguments on to its results, and to the closures that it gets.
  ///
  /// - Parameter isSource: Whether the function is known to read a hidden input, rather than to keep its arguments.
  private func passThrough(_ call: CodeInstruction, isSource: Bool = false) {
    let function = call.function
    let callee = call.callee
    // An assertion's message is only printed.
    guard !callee.onlyPrints, !callee.member.begins(with: "ce_") else { return }

    let (hasResult, changed) = call.effects
    markOutputs(of: call)
    for address in changed { write(to: address, in: function) }
    for argument in call.arguments {
      for closure in function.callee(argument).targets {
        mark(closure.parameters.filter { !closure.parameter($0, has: "@closureCapture") }, in: closure)
        markAllBlocks(of: closure)
      }
      if function.parameter(argument, has: "@callee_") && !seen.contains(.value(argument, function)) { matters = true }
    }

    // A function without a result has some other effect. So do the operations of a process, and random draws.
    let hasOtherEffect = !hasResult && changed.isEmpty || callee.isOfLibrary && ["Me", "Chance"].contains(callee.owner)
    let fillsPointer = isSource && call.signature.includes("UnsafeMutable")
    if fillsPointer { for argument in call.arguments { write(throughPointer: argument, in: function) } }
    if hasOtherEffect && !isSource { matters = true }
  }

  /// A C function may return its result through a pointer, which may be nil or wrapped in an optional.
  private func write(throughPointer value: Int, in function: CodeFunction) {
    guard let definition = function.definition(of: value) else { return matters = true }
    if let stored = function.valueStored(for: definition) { return write(throughPointer: stored, in: function) }
    if definition.opcode == "address_to_pointer" { return write(to: definition.operands[0], in: function) }
    guard ["enum", "struct", "integer_literal", "mark_dependence"].contains(definition.opcode) else {
      return matters = true
    }
    for operand in definition.operands.prefix(1) { write(throughPointer: operand, in: function) }
  }

  // MARK: Out of calls

  /// The instructions whose results stand for a function.
  private func references(to function: CodeFunction) -> [CodeInstruction] {
    reach.all.filter { $0.references.contains(function) }.flatMap(\.instructions).filter { instruction in
      (instruction.opcode.hasSuffix("function_ref") || instruction.opcode.hasSuffix("_method"))
        && instruction.function.callee(instruction.results[0]).targets.contains(function)
    }
  }

  private func follow(resultOf function: CodeFunction) {
    if entries.contains(function) { matters = true }
    for reference in references(to: function) { mark(reference.results, in: reference.function) }
    guard reach.descriptions.contains(function) else { return }
    for call in reach.steps.flatMap(\.calls) where Callee.makesText(named: call.callee.name) { passThrough(call) }
  }

  private func follow(output parameter: Int, of function: CodeFunction) {
    guard let position = function.parameters.firstIndex(of: parameter) else { return }
    // Whoever calls a closure gets its other parameters back, as if they were its result.
    if !function.parameter(parameter, has: "@closureCapture") && entries.contains(function) { matters = true }

    for reference in references(to: function) {
      let caller = reference.function
      for (use, _) in caller.finalUses(of: reference.results[0]) {
        if use.isCall, use.callee.targets.contains(function) {
          if let argument = use.arguments.dropFirst(position).first { write(to: argument, in: caller) }
        } else if !function.parameter(parameter, has: "@closureCapture") {
          mark(.result(function))
        }
      }
      for closure in caller.users(of: reference.results[0]) where closure.opcode == "partial_apply" {
        let index = position - (function.parameters.count - closure.arguments.count)
        if index >= 0 { write(to: closure.operands[1 + index], in: caller) }
      }
    }
  }
}
