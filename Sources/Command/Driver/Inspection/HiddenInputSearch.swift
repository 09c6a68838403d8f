import DistCheckKernel
import DistCheckSystem

/// Finds the places at which the clock, a random number, a hash value, a variable outside the state or a call of the system
/// can affect what a specification does.
struct HiddenInputSearch {
  private typealias Source = (use: HiddenInputUse, instruction: CodeInstruction)

  let reach: CodeReach
  let influence: Influence

  func add(to facts: inout CodeFacts) {
    let inSteps = reach.steps.flatMap(sources)
    for (use, instruction) in inSteps + sourcesOfVariables + sourcesOfKeyPaths + sourcesInSetup {
      let isKnown = facts.hiddenInputs.contains {
        ($0.input, $0.name, $0.isImported) == (use.input, use.name, use.isImported)
      }
      if isKnown { continue }
      if influence.canAffectResult(instruction) {
        facts.hiddenInputs.append(use)
      } else if !use.isImported && !facts.printedInputs.contains(use.input) {
        facts.printedInputs.append(use.input)
      }
    }
    facts.unreadCall = unreadCall
  }

  private var unreadCall: HiddenInputUse? {
    guard reach.code.importsPackage else { return nil }
    let call = reach.steps.lazy.flatMap(\.calls).first { call in
      let callee = call.callee
      let isUnread =
        callee.isOfDependency || callee.input(signature: call.signature, trustsUnknown: false) == .externalCall
      return isUnread && influence.canAffectResult(call)
    }
    return call.map { source(.externalCall, named: $0.callee.path, at: $0).use }
  }

  private func source(_ input: HiddenInput, named name: String?, at instruction: CodeInstruction) -> Source {
    var use = HiddenInputUse(input, name: name, at: instruction.location)
    use.isImported = instruction.function.isImported
    return (use, instruction)
  }

  private func sources(in function: CodeFunction) -> [Source] {
    let calls = function.calls.compactMap { call -> Source? in
      let callee = call.callee
      guard let input = callee.input(signature: call.signature, trustsUnknown: reach.code.importsPackage) else {
        return nil
      }
      // A lock inside imported code protects that code's own values as often as shared ones.
      if input == .variable && !isMadeInSetup(callee.owner) { return nil }

      let name = input == .externalCall ? callee.path : input == .variable ? "a \(callee.owner)" : nil
      return source(input, named: name, at: call)
    }
    // The operations of an `Atomic` or a `Mutex`, and key paths to `hashValue`, are not calls.
    let others = function.instructions.compactMap { instruction -> Source? in
      if instruction.opcode == "keypath" && instruction.text.includes("9hashValue") {
        return source(.hashValue, named: nil, at: instruction)
      }
      guard instruction.opcode == "builtin", instruction.text.begins(with: "\"addressOfRawLayout") else { return nil }
      // The lock of a `Mutex` is an `Atomic` too, but only the value behind it can affect a result.
      let field = function.definition(of: instruction.operands[0])?.text.after("#") ?? ""
      if field.begins(with: "_MutexHandle.") { return nil }
      return source(.variable, named: field.begins(with: "Mutex.") ? "a Mutex" : "an Atomic", at: instruction)
    }
    return calls + others
  }

  // MARK: Variables

  private var sourcesOfVariables: [Source] {
    let accesses = reach.steps.flatMap(\.accesses)
    let written = classesWrittenByKeyPaths
    func isChanged(_ variable: OutsideVariable) -> Bool {
      if case .property(let name) = variable.kind { written.contains(name) } else { false }
    }
    let changed = Set(accesses.filter { $0.isChange || isChanged($0.variable) }.map(\.variable)).filter(outlastsSteps)
    return accesses.filter { changed.contains($0.variable) }.map { variable, access, _ in
      let name = variable.kind == .pointee ? "memory behind a pointer or a Mutex" : "the variable \(variable.name)"
      return source(.variable, named: name, at: access)
    }
  }

  /// The runtime applies a key path, so the code names only the class whose property changes.
  private var classesWrittenByKeyPaths: Set<Substring> {
    Set(keyPathCalls.filter { $0.call.callee.symbol.includes("ReferenceWritable") }.map(\.root).filter(isMadeInSetup))
  }

  private var keyPathCalls: [(call: CodeInstruction, root: Substring)] {
    reach.steps.flatMap(\.calls).compactMap { call in
      guard call.callee.symbol.begins(with: "swift_"), call.callee.symbol.hasSuffix("KeyPath") else { return nil }
      return call.substitutions.first?.type.pieces(".").last.map { (call, $0.before("<")) }
    }
  }

  private var sourcesOfKeyPaths: [Source] {
    let written = classesWrittenByKeyPaths
    return keyPathCalls.filter { written.contains($0.root) }.map { call, root in
      source(.variable, named: "a property of \(root)", at: call)
    }
  }

  /// Whether the variable exists before the search. Otherwise, each step makes its own.
  private func outlastsSteps(_ variable: OutsideVariable) -> Bool {
    switch variable.kind {
    case .global: return true
    case .captured(let line):
      return reach.setup.contains { function in
        function.text.includes("alloc_box")
          && function.instructions.contains { $0.opcode == "alloc_box" && $0.location?.line == line }
      }
    case .property(let name):
      // A value type that keeps its data in a class copies the object before it changes a shared one.
      let isCopiedOnWrite = reach.steps.contains { $0.text.includes("= is_unique ") && $0.text.mentions(name) }
      return !isCopiedOnWrite && isMadeInSetup(name)
    case .pointee: return ["Mutex", "allocate", "malloc"].contains(where: isMadeInSetup)
    }
  }

  /// The initial value of a task-local variable does not count, because each step binds an object of its own.
  private func isMadeInSetup(_ type: Substring) -> Bool {
    reach.setup.contains { function in
      !function.text.includes("TaskLocal<") && !function.name.begins(with: "\(type).")
        && (function.calleeNames.contains { $0.mentions(type) } || function.text.includes("$\(type)<"))
    }
  }

  // MARK: Constants

  /// Any starting time would do, and files or variables of the environment are the same throughout a run. But a constant
  /// that is drawn at random makes the verdict a matter of luck, if a step or an initial state depends on it.
  private var sourcesInSetup: [Source] {
    let drawn = reach.setup.filter { !$0.isImported }.flatMap(sources).filter { use, call in
      [.randomNumber, .hashValue].contains(use.input)
        || use.input == .externalCall && call.callee.member.includes("rand")
    }
    return drawn.flatMap { use, instruction -> [Source] in
      guard let reads = reads(ofConstantWith: instruction) else { return [(use, instruction)] }
      return reads.map { (use, $0) }
    }
  }

  /// The reads of the property or the global variable whose default value has this call. Nil if it is in other code.
  private func reads(ofConstantWith call: CodeInstruction) -> [CodeInstruction]? {
    let functions = reach.steps + reach.setup
    if call.function.initializesGlobal {
      let accessors = reach.all.filter { $0.references.contains(call.function) }
      return functions.flatMap(\.calls).filter { $0.callee.targets.contains(where: accessors.contains) }
    }

    let prefix = "variable initialization expression of "
    let declaration = reach.code.functions.first { function in
      function.name.begins(with: prefix) && function.calls.contains { $0.location == call.location }
    }
    // The fields of a state matter even if no code reads them.
    guard let property = declaration?.name.after(prefix), !reach.initial.contains(call.function) else { return nil }
    // An initialiser can compute other properties from the default value without reading the property again.
    guard !call.function.text.includes("begin_access [read]") else { return nil }
    let readers = functions.filter { !$0.name.includes(".init(") }
    let isRead = { (instruction: CodeInstruction) in instruction.text.after("#").before(" ").before(",") == property }
    return readers.filter { $0.text.includes("#\(property)") }.flatMap(\.instructions).filter(isRead)
  }
}
