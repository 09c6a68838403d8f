/// Makes LLVM inline guards and effects into the loops of their actions, and conditions into their callers.
///
/// Swift 6.3 does that itself for closures that capture nothing. But a guard that reads a constant such as `quorumSize`
/// captures its specification. Without this pass it is called for every instance, with the parameters and a copy of the
/// state in memory. In Paxos, those calls took a third of the time.
///
/// A closure keeps its captures in a context, and is called through a forwarder that unpacks the context. A forwarder
/// belongs to the single place in the program that creates its context. If that place visibly stores other functions in
/// the context, the forwarder is changed to name them directly instead of loading them. Unrecognised code is left
/// unchanged.
struct ClosureInlining {
  /// For each closure forwarder, the function that is stored in each field of the closure's context. The entry is empty
  /// if more than one place uses the forwarder.
  private var captured: [Substring: [Substring: Substring]] = [:]

  /// - Parameter text: The IR as Swift emits it, with `optnone` on the functions that LLVM should not optimise.
  static func apply(to text: String) -> String {
    var inlining = Self()
    LLVMIR.forEachFunction(in: text) { inlining.note($0) }
    var result = LLVMIR.replacingFunctions(in: text) { inlining.inlining(in: $0) }
    // Swift marks the thunks that convert a closure's arguments as `noinline`.
    if let thunks = result[...].first(" = { noinline }\n") {
      result.replaceSubrange(thunks, with: " = { alwaysinline }\n")
    }
    return result
  }

  /// A quick test of whether a text may mention a forwarder. A forwarder's name ends in `TA`, followed by a number if
  /// several have the same name.
  private static func mayNameForwarder(_ text: Substring) -> Bool { text.has("TA\"") || text.has("TA.") }

  /// Finds the places that store functions in a context, and then pass the context together with its forwarder.
  private mutating func note(_ function: Substring) {
    guard Self.mayNameForwarder(function) else { return }

    var places = FunctionPlaces()
    var functions: [Substring: [Substring: Substring]] = [:]
    var contexts: [Substring: Substring] = [:]
    let lines = LLVMIR.lines(of: function)
    for (number, line) in lines.enumerated().dropFirst() {
      places.note(line)
      if !functions.isEmpty && !LLVMInstruction(line).isKnown { functions = [:] }
      if line.hasPrefix("  store ptr @"), let place = LLVMIR.names(in: line).last.flatMap({ places[$0] }) {
        functions[place.context, default: [:]][place.field] = LLVMIR.symbols(in: line)[0]
      } else if line.hasSyntax(" = ptrtoint ptr %") {
        let names = LLVMIR.names(in: line)
        contexts[names[0]] = names[1]
      }

      guard Self.mayNameForwarder(line) else { continue }
      for symbol in LLVMIR.symbols(in: line) where SwiftSymbol(symbol).isForwarder {
        let isKnown = captured[symbol] != nil
        // The context follows the forwarder, either as a pointer or as an integer.
        let rest = line[symbol.endIndex...]
        let isBeside = rest.hasPrefix(", ptr %") || rest.hasPrefix(" to i64), i64 %")
        let next = Self.context(storedAfter: number, in: lines) ?? (isBeside ? LLVMIR.names(in: rest).first : nil)
        captured[symbol] = isKnown ? [:] : next.flatMap { functions[contexts[$0] ?? $0] } ?? [:]
      }
    }
  }

  /// The context of a closure that is stored inside another closure's context, such as the guard of an `On` action.
  ///
  /// - Parameter number: The line that stores the closure's function.
  private static func context(storedAfter number: Int, in lines: [Substring]) -> Substring? {
    guard number + 2 < lines.count, lines[number].hasPrefix("  store ptr @"),
      lines[number + 2].hasPrefix("  store ptr %")
    else { return nil }
    func closure(storedAt line: Int, half: String) -> Substring? {
      let address = LLVMInstruction(lines[line - 1])
      let isHalf =
        address.text.hasPrefix("inbounds nuw %swift.function, ") && address.text.hasSuffix(", i32 0, i32 \(half)")
      return isHalf && address.result == LLVMInstruction(lines[line]).address ? address.address : nil
    }
    guard let pair = closure(storedAt: number, half: "0"), pair == closure(storedAt: number + 2, half: "1") else {
      return nil
    }
    return LLVMInstruction(lines[number + 2]).storedValue
  }

  private func inlining(in function: Substring) -> String {
    let head = LLVMIR.head(of: function)
    if head.hasSyntax(" optnone ") { return String(function) }
    // The loop of an action receives the guard and the effect as arguments.
    if let name = LLVMIR.symbols(in: head).first, SwiftSymbol(name).isForwarder {
      return Self.inliningCalls(in: naming(captured[name] ?? [:], in: function)[...], of: " @")
    }
    let symbol = SwiftSymbol(definedBy: head)
    return symbol.isLoopOfAction || symbol.isPartOfOn ? Self.inliningCalls(in: function, of: " %") : String(function)
  }

  private func naming(_ functions: [Substring: Substring], in forwarder: Substring) -> String {
    let context = LLVMIR.arguments(of: LLVMIR.head(of: forwarder)).last { $0.hasSyntax(" swiftself ") }
    guard !functions.isEmpty, let context = context.flatMap({ LLVMIR.names(in: $0).last }) else {
      return String(forwarder)
    }
    var places = FunctionPlaces()
    return LLVMIR.lines(of: forwarder).map { line in
      places.note(line)
      guard line.hasSyntax(" = load ptr, "),
        let place = places[LLVMIR.names(in: line)[1]], place.context == context,
        let function = functions[place.field]
      else { return line }
      return "  \(LLVMIR.names(in: line)[0]) = bitcast ptr \(function) to ptr"
    }.joined(separator: "\n")
  }

  /// - Parameter called: The start of the callee, which follows the result type.
  static func inliningCalls(in function: Substring, of called: StaticString) -> String {
    guard function.has(" call swiftcc ") else { return String(function) }
    return LLVMIR.lines(of: function).map { line in
      // A call with its own attributes may be one that must not be inlined.
      guard let call = line.firstSyntax(" call swiftcc "), let arguments = line[call.upperBound...].firstSyntax("("),
        line[call.upperBound..<arguments.lowerBound].has(called), let end = line.lastIndex(of: ")"),
        !line[end...].hasSyntax(" #")
      else { return line }
      return line[...end] + " alwaysinline" + line[end...].dropFirst()
    }.joined(separator: "\n")
  }
}

/// Tracks the addresses in a closure context from which function pointers are loaded, or at which they are stored.
private struct FunctionPlaces {
  struct Place {
    var context: Substring
    var field: Substring
  }
  private var fields: [Substring: Place] = [:]
  private var functions: [Substring: Place] = [:]

  subscript(address: Substring) -> Place? { functions[address] }

  mutating func note(_ line: Substring) {
    guard line.hasSyntax(" = getelementptr inbounds nuw ") else { return }
    let names = LLVMIR.names(in: line)
    if line.hasSyntax("nuw <{ %swift.refcounted, "), let index = line.firstSyntax(", i32 0, i32 ") {
      fields[names[0]] = Place(context: names.last!, field: line[index.upperBound...].prefix { $0.isNumber })
    } else if line.hasSyntax("nuw %swift.function, "), line.hasSyntax(", i32 0, i32 0") {
      functions[names[0]] = fields[names.last!]
    }
  }
}
