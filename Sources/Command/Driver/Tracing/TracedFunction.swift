/// Generates the instrumented copy of one function. The copy uses *taints*, which are labels that say
/// which part of the state a byte came from; see `tracing.h`.
///
/// A byte that is only copied to the stack carries its taint with it. Every other use of a byte *touches* it, and so
/// does a write to the successor. This is dynamic taint analysis, with copies as the only propagation (Newsome and
/// Song, "Dynamic Taint Analysis for Automatic Detection, Analysis, and Signature Generation of Exploits on Commodity
/// Software", 2005). Swift copies a whole map before it reads one value, so counting loads alone would suggest that
/// every step reads every server.
///
/// An instruction or a callee that is not known to be harmless ends the trace.
struct TracedFunction {
  private(set) var callees: [Substring] = []
  private let symbols: ModuleSymbols
  private let head: Substring
  private let instructions: [LLVMInstruction]
  private let stack: StackPointers
  /// Swift's error registers. These registers look like memory, but have no address.
  private let errors: [Substring]
  /// The loaded values whose only use is to be stored elsewhere, with their addresses.
  private var copies: [Substring: Substring] = [:]
  private var copiedTaints: [Substring: String] = [:]
  private var prologue: [String] = []
  private var body: [String] = []
  /// The LLVM value that holds the taints of the first access to tainted bytes since `ce_tracing` was last updated.
  /// Nil if no taint loads are waiting to be flushed to `ce_tracing`.
  private var touched: String?
  private var valueCount = 0
  private var passedBlocks: Set<Substring> = []

  /// The members of the C struct `ce_trace` that follow `touched`. The raw value is the offset in words.
  private enum TracingMember: Int {
    case origin = 1
    case taints, hasWritten

    var address: String { "getelementptr (i64, ptr @ce_tracing, i64 \(rawValue))" }
  }

  static let declarations = """
    @ce_tracing = external thread_local(initialexec) global [4 x i64]
    declare void @llvm.memset.p0.i64(ptr, i8, i64, i1)
    declare void @ce_touch(ptr, i64)
    declare void @ce_trace_copy(ptr, ptr, i64)
    declare void @ce_trace_store(ptr, ptr, i64, i64)
    declare void @ce_trace_stack_copy(ptr, ptr, i64)
    declare void @ce_end_trace(i1 zeroext)
    declare void @ce_count_round()
    declare ptr @ce_enter_instrumented(ptr)
    """

  /// The size in bytes of the address range in which taints are tracked. It must equal `CE_TRACED_BYTES`.
  private static let window = 1 << 28
  /// The number of zero bytes that pad the end of the taint memory.
  private static let margin = 4096

  init(_ function: Substring, _ symbols: ModuleSymbols) {
    self.symbols = symbols
    let lines = LLVMIR.lines(of: function)
    head = lines[0]
    instructions = lines.dropFirst().filter { !$0.isEmpty }.map(LLVMInstruction.init)
    stack = StackPointers(instructions)

    errors =
      LLVMIR.arguments(of: head).filter { $0.hasSyntax(" swifterror ") }.flatMap(LLVMIR.names)
      + instructions.filter { $0.text.hasPrefix("swifterror ") }.compactMap(\.result)
    for load in instructions where load.opcode == "load" && Self.size(of: load.type) != nil {
      if let result = load.result, !errors.contains(load.address) { copies[result] = load.address }
    }

    for instruction in instructions {
      let isCopy = instruction.opcode == "store" && !errors.contains(instruction.address)
      let used =
        isCopy
        ? instruction.address : instruction.line[(instruction.result?.endIndex ?? instruction.line.startIndex)...]
      for name in LLVMIR.names(in: used) { copies[name] = nil }
    }
  }

  mutating func text(_ references: inout TracedModule.References) -> String {
    prologue = [
      "  %t-origin = load i64, ptr \(TracingMember.origin.address)",
      "  %t-taints = load ptr, ptr \(TracingMember.taints.address)",
      "  %t-base = ptrtoint ptr %t-taints to i64", "  %t-shift = sub i64 %t-base, %t-origin",
    ]
    let hasEntryName = instructions[0].opcode.isEmpty
    if !instructions.allSatisfy(\.isKnown) { endTrace() }
    countIteration()
    for index in instructions.indices.dropFirst(hasEntryName ? 1 : 0) { trace(index, &references) }
    let entryName = hasEntryName ? [String(instructions[0].line)] : []
    return ([instrumentedHead] + entryName + prologue + body).joined(separator: "\n") + "\n"
  }

  private var instrumentedHead: String {
    var rest = head
    let linkages = ["internal ", "private ", "linkonce_odr ", "weak_odr ", "dso_local ", "hidden ", "protected "]
    while let linkage = linkages.first(where: rest.hasPrefix) { rest = rest.dropFirst(linkage.count) }
    let parameters = rest[LLVMIR.symbols(in: rest)[0].endIndex...]
    let ends = [parameters.firstSyntax(" section "), parameters.firstSyntax(" comdat"), parameters.firstSyntax(" !")]
    return "define internal \(rest[..<(ends.compactMap { $0?.lowerBound }.min() ?? rest.dropLast(2).endIndex)]) {"
  }

  // MARK: Instructions

  private mutating func trace(_ index: Int, _ references: inout TracedModule.References) {
    var instruction = LLVMInstruction(linking(instructions[index].line, &references))
    switch instruction.opcode {
    case "load" where errors.contains(instruction.address), "store" where errors.contains(instruction.address),
      "alloca" where errors.contains(instruction.result ?? ""):
      break
    case "load": load(instruction)
    case "store": store(instruction)
    case "call":
      // A call that cannot return is an evaluation error, which the uninstrumented code will report.
      guard let line = call(instruction, fails: instructions[index + 1].opcode == "unreachable", &references) else {
        return
      }
      instruction = LLVMInstruction(line)
    case "alloca":
      body.append(String(instruction.line))
      if let name = instruction.result, !stack.hasLifetime(name), let size = stack.size(at: name) { clear(name, size) }
      return
    case "br", "switch":
      let cases = instructions[(index + 1)...].prefix { $0.line.hasPrefix("    i") }
      if symbols.hasScans && ([instruction] + cases).contains(where: jumpsBack) { countIteration() }
      flush()
    case "ret", "unreachable": flush()
    case "" where symbols.hasScans:
      if let colon = instruction.line.lastIndex(of: ":") { passedBlocks.insert("%" + instruction.line[..<colon]) }
    default: break  // The other known instructions compute a value from their operands.
    }

    body.append(String(instruction.line))
  }

  private func jumpsBack(_ jump: LLVMInstruction) -> Bool {
    LLVMIR.names(in: jump.line).contains(where: passedBlocks.contains)
  }

  /// Emits code that counts a loop iteration. A traced search of a list also applies its predicate to elements that are
  /// not in the list, and for those the predicate might not terminate.
  private mutating func countIteration() { if symbols.hasScans { emit("ce_count_round()") } }

  /// Rewrites a line to use the variables and function addresses of the uninstrumented module. A callee is left
  /// unchanged.
  private mutating func linking(_ line: Substring, _ references: inout TracedModule.References) -> Substring {
    guard line.has("@") else { return line }
    var result = ""
    var end = line.startIndex
    for name in LLVMIR.symbols(in: line) where !LLVMIR.isCalled(name, in: line) {
      result += line[end..<name.startIndex]
      end = name.endIndex
      if symbols.functions[name] == nil {
        references.globals.insert(name)
        result += TracedModule.exportedName(of: name)
      } else {
        let address = newValue()
        let entry = "getelementptr (ptr, ptr @ce_plain_functions, i64 \(references.index(of: name)))"
        prologue.append("  \(address) = load ptr, ptr \(entry)")
        result += address
      }
    }
    return (result + line[end...])[...]
  }

  private mutating func load(_ load: LLVMInstruction) {
    guard let size = Self.size(of: load.type) else {
      return emit("ce_touch(ptr \(load.address), i64 \(load.typeSize))")
    }
    if let result = load.result, copies[result] != nil {
      // The taints may already have a name, because the store that uses them can be in a block that comes earlier
      // in the text.
      body.append("  \(taintsOfCopy(result)) = load i\(8 * size), ptr \(taintAddress(load.address)), align 1")
    } else {
      touch(load.address, size)
    }
  }

  private mutating func store(_ store: LLVMInstruction) {
    let isOnStack = stack.contains(store.address)
    if !isOnStack { noteWrite() }
    guard let size = Self.size(of: store.type) else {
      if !isOnStack { emit("ce_touch(ptr \(store.address), i64 \(store.typeSize))") }
      return
    }

    guard let source = copies[store.storedValue] else {
      // The stored value is not a plain copy, so its read was already recorded when it was loaded.
      if !isOnStack { touch(store.address, size) }
      return
    }

    let taints = taintsOfCopy(store.storedValue)
    if isOnStack { return body.append("  store i\(8 * size) \(taints), ptr \(taintAddress(store.address)), align 1") }
    let from = source.hasPrefix("%") ? source : "null"
    emit("ce_trace_store(ptr \(store.address), ptr \(from), i64 \(size), i64 \(widened(taints, size)))")
  }

  /// Returns the instrumented version of a call, or nil if the instrumented function omits the call.
  private mutating func call(
    _ call: LLVMInstruction, fails: Bool, _ references: inout TracedModule.References
  ) -> Substring? {
    flush()
    // Swift writes empty assembly so that LLVM does not merge traps.
    if call.text.hasPrefix("void asm sideeffect \"\", \"n\"(") { return nil }
    // Only the library's scan functions may begin a scan. In any other function, a predicate could write to that
    // function's own variables.
    if call.callee == "@ce_begin_scan" && !SwiftSymbol(definedBy: head).isScan { endTrace() }
    guard let callee = call.callee, !call.line.hasSyntax(" byval(") else {
      endTrace()
      return call.callee.map { call.calling("null", for: $0) } ?? call.line
    }

    if callee.hasPrefix("@llvm.") { return intrinsic(call, callee, &references) }

    if fails || callee == "@ce_begin_failure" {
      endTrace(isFailure: true)
    } else if callee.hasPrefix("%") {
      return call.calling(value("call ptr @ce_enter_instrumented(ptr \(callee))"), for: callee)
    } else if symbols.isTraceable(callee) {
      callees.append(callee)
      return call.line
    } else if symbols.declarations[callee] != nil, let read = LibraryFunction.arguments(readBy: callee),
      case let sizes = read.compactMap({ size(ofArgument: call.arguments[$0], in: call) }), sizes.count == read.count
    {
      for (index, size) in zip(read, sizes) { emit("ce_touch(ptr \(call.arguments[index]), i64 \(size))") }
      references.globals.insert(callee)
      return call.line
    } else {
      endTrace()
    }
    return call.calling("null", for: callee)
  }

  /// The number of bytes that a library function can read through a pointer.
  private func size(ofArgument pointer: Substring, in call: LLVMInstruction) -> String? {
    if call.callee == "@memcmp" || call.callee == "@bcmp" { return String(call.arguments[2]) }
    if let size = stack.size(at: pointer) { return size }
    let parameter = LLVMIR.arguments(of: head).first { LLVMIR.names(in: $0).last == pointer } ?? ""
    if let result = parameter.firstSyntax(" sret(") {
      let type = LLVMIR.operands(in: parameter[result.upperBound...])[0]
      return "ptrtoint (ptr getelementptr (\(type), ptr null, i32 1) to i64)"
    }
    return parameter.first(" dereferenceable(").map { String(parameter[$0.upperBound...].prefix(while: \.isNumber)) }
  }

  private mutating func intrinsic(
    _ call: LLVMInstruction, _ callee: Substring, _ references: inout TracedModule.References
  ) -> Substring? {
    func isOne(of names: String...) -> Bool { names.contains { callee.hasPrefix("@llvm.\($0)") } }
    let arguments = call.arguments
    if isOne(of: "mem") && !stack.contains(arguments[0]) { noteWrite() }

    if isOne(of: "lifetime.start") {
      // Clear the new variable's taints. Stale taints from an earlier variable would be mistaken for reads of the
      // state.
      if let size = stack.size(at: arguments[arguments.count - 1]) { clear(arguments[arguments.count - 1], size) }
      return nil
    }
    if isOne(of: "lifetime.end", "assume", "experimental.noalias", "dbg.") { return nil }

    if isOne(of: "memcpy.p0.p0.i64", "memmove.p0.p0.i64") {
      let operands = "(ptr \(arguments[0]), ptr \(arguments[1]), i64 \(arguments[2]))"
      if !stack.contains(arguments[0]) {
        emit("ce_trace_copy" + operands)
      } else if Int(arguments[2]) ?? .max <= Self.margin {
        let target = taintAddress(arguments[0])
        let source = taintAddress(arguments[1])
        emit("\(callee.dropFirst())(ptr \(target), ptr \(source), i64 \(arguments[2]), i1 false)")
      } else {
        emit("ce_trace_stack_copy" + operands)
      }
    } else if isOne(of: "memset.p0.i64") {
      if !stack.contains(arguments[0]) { emit("ce_touch(ptr \(arguments[0]), i64 \(arguments[2]))") }
      return call.line  // The callee is in `declarations`.
    } else if !LibraryFunction.isHarmless(intrinsic: callee) {
      endTrace()
    }

    references.globals.insert(callee)
    return call.line
  }

  // MARK: Taints

  /// The size in bytes of a type whose taints fit in a register, or nil for other types.
  private static func size(of type: Substring) -> Int? {
    if type == "ptr" { return 8 }
    guard type.hasPrefix("i"), let bits = Int(type.dropFirst()), bits <= 64 else { return nil }
    return (bits + 7) / 8
  }

  private mutating func taintAddress(_ pointer: Substring) -> String {
    if stack.contains(pointer) { return value("getelementptr i8, ptr \(pointer), i64 %t-shift") }
    let offset = value("sub i64 \(value("ptrtoint ptr \(pointer) to i64")), %t-origin")
    let isInside = value("icmp ult i64 \(offset), \(Self.window)")
    let index = value("select i1 \(isInside), i64 \(offset), i64 \(Self.window)")
    return value("getelementptr i8, ptr %t-taints, i64 \(index)")
  }

  private mutating func taintsOfCopy(_ copy: Substring) -> String {
    let name = copiedTaints[copy] ?? newValue()
    copiedTaints[copy] = name
    return name
  }

  private mutating func touch(_ pointer: Substring, _ size: Int) {
    // A global variable has no taints.
    guard pointer.hasPrefix("%") else { return }
    let taints = widened(value("load i\(8 * size), ptr \(taintAddress(pointer)), align 1"), size)
    touched = touched.map { firstOf($0, taints) } ?? taints
  }

  /// Emits code that sets a flag after a write outside the stack. The flag is only needed if the module scans lists.
  private mutating func noteWrite() {
    if symbols.hasScans { body.append("  store i8 1, ptr \(TracingMember.hasWritten.address)") }
  }

  private mutating func flush() {
    guard let taints = touched else { return }
    touched = nil
    body.append("  store i64 \(firstOf(value("load i64, ptr @ce_tracing"), taints)), ptr @ce_tracing")
  }

  private mutating func firstOf(_ earlier: String, _ later: String) -> String {
    value("select i1 \(value("icmp eq i64 \(earlier), 0")), i64 \(later), i64 \(earlier)")
  }

  private mutating func widened(_ taints: String, _ size: Int) -> String {
    size == 8 ? taints : value("zext i\(8 * size) \(taints) to i64")
  }

  private mutating func clear(_ variable: Substring, _ size: String) {
    body.append("  call void @llvm.memset.p0.i64(ptr \(taintAddress(variable)), i8 0, i64 \(size), i1 false)")
  }

  private mutating func endTrace(isFailure: Bool = false) { emit("ce_end_trace(i1 zeroext \(isFailure))") }

  private mutating func emit(_ call: String) {
    flush()
    body.append("  call void @\(call)")
  }

  private mutating func value(_ expression: String) -> String {
    let name = newValue()
    body.append("  \(name) = \(expression)")
    return name
  }

  /// The hyphen prevents a clash with values that Swift names after the user's fields.
  private mutating func newValue() -> String {
    valueCount += 1
    return "%t-\(valueCount)"
  }
}
