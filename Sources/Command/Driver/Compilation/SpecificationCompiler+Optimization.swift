import Foundation

extension SpecificationCompiler {
  /// Compiles LLVM IR into a program in which guards and properties are inlined, and read the state in place.
  ///
  /// `ClosureInlining` marks the calls to inline. LLVM inlines them, and infers which arguments are only read.
  /// `CopyRemoval` removes the copies of these arguments, and LLVM then optimises the rest. `ColdCode` takes
  /// no part in this.
  ///
  /// - Parameters:
  ///   - work: The work folder. Its program file holds the IR on entry, and the program on success.
  ///   - reference: For flat code, waits for the object file that completes the program.
  /// - Returns: Whether the program was built.
  func optimize(
    in work: WorkFolder, with optimizer: URL, isFlat: Bool = false,
    linking reference: () async throws -> String? = { nil }
  ) async throws -> Bool {
    guard var ir = try? String(contentsOf: work.program, encoding: .utf8) else { return false }
    if isFlat { ir = Self.keepingFailuresApart(in: ir) } else { receiveIR(ir) }
    let prepared = ClosureInlining.apply(to: LLVMIR.replacingFunctions(in: ir, by: Self.prepared))
    let code = ColdCode(splitting: prepared, use: Self.use)
    async let cold = translate(code.cold ?? "", named: "cold", by: optimizer, Self.withoutOptimizer, in: work)

    let hot = isFlat || file.usesCollections ? ShortStrings.inliningTests(in: code.hot) : code.hot
    guard let output = try await translate(hot, by: optimizer, Self.firstStage, in: work),
      let inlined = try? String(contentsOfFile: output, encoding: .utf8)
    else { return false }
    if isFlat {
      guard let plain = try await translate(CopyRemoval.apply(to: inlined), by: optimizer, Self.lastStage, in: work),
        let cold = try await cold, let reference = try await reference()
      else { return false }
      return try await link([plain, cold, reference], in: work)
    }

    let module = TracedModule(CopyRemoval.apply(to: inlined), isInstrumented: !omittedStages.contains(.tracing))
    async let instrumented = translate(module.traced, named: "traced", by: optimizer, Self.codeGeneration, in: work)
    guard let plain = try await translate(module.plain, by: optimizer, lastStage, in: work),
      let objects = try await cold.map({ [plain, $0] })
    else { return false }

    if let instrumented = try await instrumented, try await link(objects + [instrumented], in: work) { return true }
    return try await link(objects, in: work)
  }

  /// LLVM would merge the calls that report an index out of range, and the merged call would have no line.
  private static func keepingFailuresApart(in ir: String) -> String {
    var result = ""
    var rest = ir[...]
    while let start = rest.first("declare swiftcc void @\"$s15DistCheckKernel20specificationFailure"),
      let attributes = rest[start.upperBound...].first(") #")
    {
      result += rest[..<attributes.lowerBound] + ") nomerge #"
      rest = rest[attributes.upperBound...]
    }
    return result + rest
  }

  /// Splitting off cold code would make hundreds of small functions, each of which costs time in the later stages.
  private static let withoutSplitting: [String] = ["-Xclang", "-fno-split-cold-code"]

  private static let firstStage: [String] = ["-O1", "-S", "-emit-llvm"] + withoutSplitting

  private static let withoutOptimizer: [String] = ["-O0", "-c", "-mllvm", "-fast-isel=false"]

  /// The instrumented copies spend their time in the calls that record accesses, so their own code can be simple.
  private static let codeGeneration: [String] = withoutOptimizer + ["-Xclang", "-disable-llvm-passes"]

  /// The clang options for the last stage, which turn off LLVM's fast instruction selector.
  ///
  /// LLVM 21 would use that selector for functions marked `optnone`. It folds a load of Swift's error register into a
  /// comparison, as if the register were an address. Swift itself never emits such a load, but the first stage leaves
  /// one where it has inlined a call to a function with typed throws.
  private static let lastStage: [String] = ["-O2", "-c", "-mllvm", "-fast-isel=false"] + withoutSplitting

  /// Code on Swift's collections spends its time in the standard library, so a second round of optimisation gains nothing.
  private var lastStage: [String] {
    Self.lastStage + (file.usesCollections ? ["-Xclang", "-disable-llvm-passes"] : [])
  }

  /// - Returns: The path of clang's output, or nil if clang failed.
  private func translate(
    _ ir: String, named name: String = "program", by clang: URL, _ options: [String], in work: WorkFolder
  ) async throws -> String? {
    guard let input = try? work.write(ir, to: "\(name).ll") else { return nil }
    let output = work.scratch.appending(path: "\(name).o").path
    return try await run(clang, options + ["-x", "ir", input, "-o", output], in: work).isSuccess ? output : nil
  }

  func link(_ objects: [String], in work: WorkFolder) async throws -> Bool {
    let arguments =
      objects + modules.linkArguments + linkArguments() + toolchain.library.systemFlags + ["-o", work.program.path]
    return try await run(toolchain.compiler, arguments, in: work).isSuccess
  }

  /// Prepares a function for LLVM by adjusting its linkage and attributes.
  ///
  /// LLVM trusts what it infers about a function only if the function has internal linkage. Half of the code runs at
  /// most once, so that code is left unoptimised, and is dropped if nothing calls it. This halves the compilation time.
  private static func prepared(_ function: Substring) -> String {
    let first = LLVMIR.head(of: function)
    let isSeldomRun = first.hasSyntax(" swiftcc ") && isSeldomRun(first)
    var head = String(first)
    if isSeldomRun, let attributes = head.lastIndex(of: "#") {
      head.insert(contentsOf: "noinline optnone ", at: attributes)
    }
    // Proofs call the accessors of types by their names.
    let isRemovable = isSeldomRun && !SwiftSymbol(definedBy: first).isTypeAccessor
    for linkage in ["linkonce_odr hidden "] + (isRemovable ? ["hidden "] : []) where head.hasPrefix(linkage) {
      head = "internal " + head.dropFirst(linkage.count)
    }
    return head + ArrayCopies.join(in: function[first.endIndex...])
  }

  /// - Parameter head: The first line of a function that has been prepared.
  private static func use(of head: Substring) -> ColdCode.Use {
    let symbol = SwiftSymbol(definedBy: head)
    if symbol.listsDeclarations || head.has(" @objectdestroy") { return .setup }
    // A closure in the list of models can be a constant that guards call.
    return head.hasSyntax(" optnone ") && !symbol.makesModels ? .generic : .searching
  }

  /// Whether a function creates a model or the list of models, or is generic and not specialised for the
  /// specification's types. A generic function is recognised by its type arguments, which are the only named arguments.
  private static func isSeldomRun(_ head: Substring) -> Bool {
    SwiftSymbol(definedBy: head).makesModels
      || LLVMIR.arguments(of: head).contains { argument in
        LLVMIR.names(in: argument).last.map { !$0.dropFirst().allSatisfy(\.isNumber) } ?? false
      }
  }
}
