import Foundation

extension SpecificationCompiler {
  /// Makes a program of LLVM IR, in which guards and properties are inlined and read the state in place.
  ///
  /// `ClosureInlining` says what is to be inlined. LLVM does that, and finds out which arguments are only read; `CopyRemoval` takes
  /// out the copies of them, and LLVM optimises what is left.
  ///
  /// - Parameter work: Its program is the IR, and then the program.
  /// - Returns: Whether that was possible.
  func optimize(in work: WorkFolder, with optimizer: URL) async throws -> Bool {
    guard let ir = try? String(contentsOf: work.program, encoding: .utf8) else { return false }
    receiveIR(ir)
    let prepared = ClosureInlining.apply(to: LLVMIR.replacingFunctions(in: ir, by: Self.prepared))
    guard let output = try await translate(prepared, by: optimizer, ["-O1", "-S", "-emit-llvm"], in: work),
      let inlined = try? String(contentsOfFile: output, encoding: .utf8)
    else { return false }
    let module = TracedModule(CopyRemoval.apply(to: inlined), hasTwins: !omittedStages.contains(.tracing))
    async let twins = translate(module.traced, named: "traced", by: optimizer, Self.codeGeneration, in: work)
    guard let object = try await translate(module.plain, by: optimizer, Self.lastStage, in: work) else { return false }
    if let twins = try await twins, try await link([object, twins], in: work) { return true }
    return try await link([object], in: work)
  }

  /// For code that the first stage has optimised.
  private static let codeGeneration = ["-O1", "-c", "-Xclang", "-disable-llvm-passes", "-mllvm", "-fast-isel=false"]

  /// For a function that is marked `optnone`, LLVM 21 would use its fast instruction selector. That one folds a load of
  /// Swift's error register into a comparison, as if the register were an address. Swift itself never writes such a load,
  /// but the first stage leaves one where it has inlined the call of a function with typed throws.
  private static let lastStage = ["-O2", "-c", "-mllvm", "-fast-isel=false"]

  /// - Returns: The path of what clang has made of the IR; nil where it has failed.
  private func translate(
    _ ir: String, named name: String = "program", by clang: URL, _ options: [String], in work: WorkFolder
  ) async throws -> String? {
    guard let input = try? work.write(ir, to: "\(name).ll") else { return nil }
    let output = work.scratch.appending(path: "\(name).o").path
    return try await run(clang, options + ["-x", "ir", input, "-o", output], in: work).isSuccess ? output : nil
  }

  private func link(_ objects: [String], in work: WorkFolder) async throws -> Bool {
    let arguments = objects + linkArguments() + ["-o", work.program.path]
    return try await run(toolchain.compiler, arguments, in: work).isSuccess
  }

  /// A function as one that nobody else can call: only of these LLVM trusts what it finds out. Half of the code is there to be
  /// run once at most. It is left as it is, or left out if nobody calls it, which takes half the time.
  private static func prepared(_ function: Substring) -> String {
    let first = LLVMIR.head(of: function)
    let isSeldomRun = first.hasSyntax(" swiftcc ") && isSeldomRun(first)
    var head = String(first)
    if isSeldomRun, let attributes = head.lastIndex(of: "#") {
      head.insert(contentsOf: "noinline optnone ", at: attributes)
    }
    // Proofs call the accessors of types by their names.
    let mayGo = isSeldomRun && !SwiftSymbol(definedBy: first).isTypeAccessor
    for linkage in ["linkonce_odr hidden "] + (mayGo ? ["hidden "] : []) where head.hasPrefix(linkage) {
      head = "internal " + head.dropFirst(linkage.count)
    }
    return head + ArrayCopies.join(in: function[first.endIndex...])
  }

  /// Whether it makes a model or the list of them, or is generic, and not specialised for the types of the specification: then
  /// it has arguments for those, which are the only ones with names.
  private static func isSeldomRun(_ head: Substring) -> Bool {
    SwiftSymbol(definedBy: head).makesModels
      || LLVMIR.arguments(of: head).contains { argument in
        LLVMIR.names(in: argument).last.map { !$0.dropFirst().allSatisfy(\.isNumber) } ?? false
      }
  }
}
