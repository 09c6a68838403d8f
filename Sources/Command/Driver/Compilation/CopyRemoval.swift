import Foundation

/// Removes memory copies from a function in LLVM IR, so that a guard reads the state in place.
///
/// Swift 6.3 copies an `InlineArray` before reading an element at an unknown index. LLVM only removes such a copy if it
/// copies a whole argument (`InstCombine`, `isOnlyCopiedFromConstantMemory`), not a part of one. In Raft, these copies
/// take nearly half the time of a search.
///
/// A local variable is removed if it only ever holds a copy of one memory location, and that location cannot be written
/// before the variable is read. The instructions that read the variable then read the original instead. Unrecognised
/// code is left unchanged.
struct CopyRemoval {
  /// The function's lines, from the head to the closing brace. A removed line is empty.
  private var lines: [Substring]
  /// For each LLVM value, the line that defines it. `uses` has the lines that use it.
  private var definitions: [Substring: Int] = [:]
  private var uses: [Substring: [Int]] = [:]
  /// The pointer arguments whose memory is not written while the function runs.
  private var constants: Set<Substring> = []
  /// The `define` line of each function in the module, keyed by the function's name.
  private let heads: [Substring: Substring]
  private let patterns: Patterns
  private lazy var flow: ControlFlow = ControlFlow(lines)
  /// For each line, the new lines to insert before it, which compute the addresses that it reads.
  private var addresses: [Int: String] = [:]
  private var addressCount = 0
  /// Variables that have gained readers which are not listed in `uses`.
  private var stale: Set<Substring> = []
  private let parameters: Set<Substring>
  private let takesStates: Bool
  /// Whether the function is worth the more expensive analysis. Functions that allocate are not: they are slow anyway,
  /// and most are long and only set up actions.
  private let isWorthFullAnalysis: Bool

  /// - Parameter text: The IR after LLVM has optimised it, including the attributes that LLVM inferred for arguments.
  static func apply(to text: String) -> String {
    var heads: [Substring: Substring] = [:]
    LLVMIR.forEachFunction(in: text) { function in
      let head = LLVMIR.head(of: function)
      if let name = LLVMIR.symbols(in: head).first { heads[name] = head }
    }
    let patterns = Patterns()
    return LLVMIR.replacingFunctions(in: text) { function in
      function.has("@llvm.memcpy.") ? Self(function, heads, patterns).withoutCopies() : String(function)
    }
  }

  private init(_ function: Substring, _ heads: [Substring: Substring], _ patterns: Patterns) {
    self.heads = heads
    self.patterns = patterns
    lines = LLVMIR.lines(of: function)
    let arguments = LLVMIR.arguments(of: lines[0])
    parameters = Set(arguments.compactMap { LLVMIR.names(in: $0).last })
    takesStates = Self.takesStates(lines[0])
    isWorthFullAnalysis = !function.has("@swift_allocObject(") && !function.has("@swift_initStackObject(")

    for argument in arguments where argument.hasPrefix("ptr ") && argument.hasSyntax(" readonly ") {
      if takesStates || argument.hasSyntax(" noalias "), let name = LLVMIR.names(in: argument).last {
        constants.insert(name)
      }
    }

    if constants.isEmpty && !isWorthFullAnalysis { return }
    for (number, line) in lines.enumerated().dropFirst() {
      var names = LLVMIR.names(in: line)[...]
      if line.hasPrefix("  %"), let name = names.popFirst() { definitions[name] = number }
      for name in Set(names) { uses[name, default: []].append(number) }
    }
  }

  /// Whether the engine calls this function with pointers to states, which it does not change during the call. The IR
  /// does not say so, because Swift promises nothing about raw pointers.
  private static func takesStates(_ head: Substring) -> Bool {
    let symbol = SwiftSymbol(definedBy: head)
    return symbol.isLoopOfAction || symbol.isCondition
  }

  private func withoutCopies() -> String {
    var function = self
    // The source of a copy can be another copy, which has to be removed first.
    let variables = uses.isEmpty ? [] : lines.indices.filter { lines[$0].hasSyntax(" = alloca ") }
    while function.removeCopies(among: variables, isAnywhere: false) {}
    _ = function.removeCopies(among: variables, isAnywhere: true)

    let text = function.lines.enumerated().map { (function.addresses[$0] ?? "") + $1 }.joined(separator: "\n")
    guard !function.addresses.isEmpty else { return text }
    var again = Self(text[...], heads, patterns)
    again.addressCount = function.addressCount
    return again.withoutCopies()
  }

  /// - Parameter isAnywhere: Whether the copy may come from any memory, and not only from a fixed offset in a read-only
  ///   argument.
  private mutating func removeCopies(among variables: [Int], isAnywhere: Bool) -> Bool {
    variables.count { lines[$0].hasSyntax(" = alloca ") && removeCopy(at: $0, isAnywhere: isAnywhere) } > 0
  }

  /// - Parameter number: The number of the IR line that allocates the variable.
  private mutating func removeCopy(at number: Int, isAnywhere: Bool) -> Bool {
    let variable = LLVMIR.names(in: lines[number])[0]
    guard !stale.contains(variable) else { return false }

    var pointers = [variable]
    var copies: [Int] = []
    var marks: [Int] = []
    var readers: [Int] = []
    var isPassedToCall = false
    var next = 0

    while next < pointers.count {
      let pointer = pointers[next]
      next += 1
      for use in uses[pointer] ?? [] where !lines[use].isEmpty {
        let line = lines[use]
        if line.hasSyntax(" call void @llvm.lifetime.") {
          marks.append(use)
        } else if line.hasSyntax(" call void @llvm.memcpy.") {
          let places = LLVMIR.arguments(of: line).prefix(2).map { LLVMIR.names(in: $0).last }
          if places[0] != pointer {
            readers.append(use)
          } else if pointer == variable {
            copies.append(use)
          } else {
            return false
          }
        } else if line.hasSyntax(" = load "), !line.hasSyntax(" load volatile "), !line.hasSyntax(" load atomic ") {
          readers.append(use)
        } else if line.hasSyntax(" = getelementptr ") {
          pointers.append(LLVMIR.names(in: line)[0])
        } else if isOnlyRead(pointer, by: line) {
          readers.append(use)
          isPassedToCall = true
        } else {
          return false
        }
      }
    }

    guard let first = copies.first, let source = source(of: first), source.size == size(marks),
      copies.allSatisfy({ self.source(of: $0) == source }),
      // A called function relies on the alignment of the variable's type.
      !isPassedToCall || source.alignment >= Self.alignment(lines[number])
    else { return false }

    if constants.contains(source.base) {
      lines[number] = "  \(variable) = getelementptr i8, ptr \(source.base), i64 \(source.offset)"
    } else {
      guard isAnywhere, isUnchanged(source, from: copies, to: readers), source.root != variable else { return false }
      stale.insert(source.root)
      for reader in Set(readers) { redirect(reader, from: pointers, to: source) }
      for pointer in pointers { lines[definitions[pointer]!] = "" }
    }

    for gone in copies + marks { lines[gone] = "" }
    for reader in readers { lines[reader] = reading(lines[reader], alignment: source.alignment) }
    return true
  }

  /// Whether every reader runs after a copy, with the source's address and bytes unchanged since that copy.
  private mutating func isUnchanged(_ source: Source, from copies: [Int], to readers: [Int]) -> Bool {
    let isConstant = constants.contains(source.root)
    guard isConstant || isWorthFullAnalysis, let between = flow.lines(from: copies, to: readers),
      !(definitions[source.base].map(between.contains) ?? false)
    else { return false }
    return isConstant || between.union(readers).allSatisfy { !mayWrite(LLVMInstruction(lines[$0]), to: source.root) }
  }

  private func mayWrite(_ instruction: LLVMInstruction, to root: Substring) -> Bool {
    let target: Substring
    if instruction.opcode == "store" {
      target = instruction.address
    } else if instruction.opcode != "call" {
      return !instruction.isKnown
    } else if let callee = instruction.callee, callee.hasPrefix("@llvm.") {
      if callee.hasPrefix("@llvm.stack") { return true }
      if LibraryFunction.isHarmless(intrinsic: callee) || callee == "@llvm.experimental.noalias.scope.decl" {
        return false
      }
      guard callee.hasPrefix("@llvm.mem") || callee.hasPrefix("@llvm.lifetime.") else {
        return callee != "@llvm.assume"
      }
      target = callee.hasPrefix("@llvm.mem") ? instruction.arguments[0] : instruction.arguments.last ?? ""
    } else {
      return !SwiftSymbol(instruction.callee ?? "").looksForElement || instruction.text.hasSyntax(" sret(")
    }

    let other = path(from: target).root
    return other == root
      || !(isVariable(other) && (isVariable(root) || isOutside(root)) || isVariable(root) && isOutside(other))
  }

  private func isVariable(_ name: Substring) -> Bool {
    definitions[name].map { lines[$0].hasSyntax(" = alloca ") } ?? false
  }

  /// A closure loads the addresses of its captures. They can point anywhere, so `mayWrite` takes every write for theirs.
  private func isLoaded(_ name: Substring) -> Bool {
    definitions[name].map { LLVMInstruction(lines[$0]).opcode == "load" } ?? false
  }

  /// Whether a pointer existed before the function began: an argument, or the successor in the engine's buffer.
  private func isOutside(_ name: Substring) -> Bool {
    guard takesStates, let load = definitions[name].map({ LLVMInstruction(lines[$0]) }), load.opcode == "load" else {
      return parameters.contains(name)
    }
    return parameters.contains(load.address)
  }

  /// Follows an address back through its `getelementptr` instructions. Returns those instructions and the base pointer.
  private func path(from address: Substring) -> (steps: [LLVMInstruction], root: Substring) {
    var steps: [LLVMInstruction] = []
    var root = address
    // Limit the number of steps, because in unreachable code a value can be defined in terms of itself.
    while steps.count < 100, let step = definitions[root].map({ LLVMInstruction(lines[$0]) }),
      step.opcode == "getelementptr"
    {
      steps.append(step)
      root = step.address
    }
    return (steps, root)
  }

  /// Rewrites a line to read the original memory instead of the copy. The addresses are computed again, because LLVM
  /// hoists a variable's address computations above the copy.
  ///
  /// - Parameter pointers: The variable, and then the addresses within it.
  private mutating func redirect(_ reader: Int, from pointers: [Substring], to source: Source) {
    func redirected(_ text: Substring) -> String {
      var result = ""
      var end = text.startIndex
      for name in LLVMIR.names(in: text) where pointers.contains(name) {
        let definition =
          name == pointers[0]
          ? "i8, ptr \(source.base), i64 \(source.offset)" : redirected(LLVMInstruction(lines[definitions[name]!]).text)
        addressCount += 1
        // The hyphen prevents a clash with values that are named after the user's fields.
        addresses[reader, default: ""] += "  %c-\(addressCount) = getelementptr \(definition)\n"
        result += text[end..<name.startIndex] + "%c-\(addressCount)"
        end = name.endIndex
      }
      return result + text[end...]
    }
    lines[reader] = redirected(lines[reader])[...]
  }

  /// Whether a line calls a function that only reads through the pointer, and does not capture it.
  private func isOnlyRead(_ pointer: Substring, by line: Substring) -> Bool {
    guard line.hasSyntax(" call "), let name = LLVMIR.symbols(in: line).first, line[name.endIndex...].hasPrefix("("),
      let head = heads[name]
    else { return false }
    let arguments = LLVMIR.arguments(of: line)
    let parameters = LLVMIR.arguments(of: head)
    return arguments.count == parameters.count
      && zip(arguments, parameters).allSatisfy { argument, parameter in
        LLVMIR.names(in: argument).last != pointer
          || parameter.hasSyntax(" readonly ") && parameter.hasSyntax(" captures(none) ")
      }
  }

  private static func alignment(_ line: Substring) -> Int {
    line.firstSyntax(" align ").flatMap { Int(line[$0.upperBound...].prefix(while: \.isNumber)) } ?? 1
  }

  private struct Source: Equatable {
    var root: Substring
    /// The pointer that the offset is relative to: the root pointer, or an address at a non-constant offset from it.
    var base: Substring
    var offset: Int
    var size: Int
    var alignment: Int
  }

  /// The source of a `memcpy`; nil if its address is not understood.
  private func source(of copy: Int) -> Source? {
    let arguments = LLVMIR.arguments(of: lines[copy])
    guard arguments.count == 4, let size = Int(arguments[2].dropFirst(4)), arguments[3] == "i1 false",
      case let name = LLVMInstruction(lines[copy]).arguments[1], case let path = path(from: name),
      isVariable(path.root) || isOutside(path.root) || isLoaded(path.root)
    else { return nil }
    var source = Source(root: path.root, base: name, offset: 0, size: size, alignment: Self.alignment(arguments[1]))
    for step in path.steps {
      guard let bytes = step.text.wholeMatch(of: patterns.offset).flatMap({ Int($0.1) }) else { break }
      source.base = step.address
      source.offset += bytes
    }
    return source
  }

  /// The size of a variable according to its lifetime markers, or nil if they give no single size.
  private func size(_ marks: [Int]) -> Int? {
    let sizes = Set(marks.map { LLVMIR.arguments(of: lines[$0])[0] })
    return sizes.count == 1 ? Int(sizes.first!.dropFirst(4)) : nil
  }

  /// Adapts a line that now reads the source. The source may be less aligned, and the variable's aliasing metadata does
  /// not apply to it.
  private func reading(_ line: Substring, alignment: Int) -> Substring {
    let aligned = line.replacing(patterns.alignment) { match in
      match.1.map { " align \(min(Int($0) ?? 1, alignment))" } ?? String(match.0)
    }
    guard aligned.has("alias") || aligned.has("!tbaa") else { return aligned }
    return aligned.replacing(patterns.aliasing) { $0.1 ?? "" }
  }
}

/// All functions share these regular expressions, because each is compiled on its first use.
private struct Patterns {
  let offset = /[a-z ]*i8, ptr (?:%"[^"]*"|%[\w.$-]+), i64 (-?\d+)/
  // These two patterns also match quoted names, so that text inside quotes is skipped instead of rewritten.
  let alignment = /"[^"]*"| align (\d+)/
  let aliasing = /("[^"]*")|, !(?:noalias|alias\.scope|tbaa|tbaa\.struct) !\d+/
}
