import Foundation

extension SpecificationCompiler {
  /// Makes a program of LLVM's text, in which guards and properties are inlined and read the state in place.
  ///
  /// `ClosureInlining` says what is to be inlined. LLVM does that, and finds out which arguments are only read; `CopyRemoval` takes
  /// out the copies of them, and LLVM optimises what is left.
  ///
  /// - Parameter program: The text, and then the program.
  /// - Returns: Whether that was possible.
  func optimize(_ program: URL, with optimizer: URL, _ file: SpecificationFile) async throws -> Bool {
    guard let text = try? String(contentsOf: program, encoding: .utf8) else { return false }
    receiveText(text)
    let object = "\(program.path).o"
    defer { for file in [object, "\(program.path).autolink"] { unlink(file) } }
    // Through a file: Subprocess 1.0 traps if a tool ends before it has read its input, as it does after Ctrl-C.
    func translate(_ text: String, _ options: [String]) async throws -> Bool {
      guard (try? Data(text.utf8).write(to: program)) != nil else { return false }
      return try await run(optimizer, options + ["-x", "ir", program.path, "-o", object], file).status.isSuccess
    }
    let prepared = ClosureInlining.apply(to: LLVMText.replacingFunctions(in: text, by: Self.prepared))
    guard try await translate(prepared, ["-O1", "-S", "-emit-llvm"]),
      let inlined = try? String(contentsOfFile: object, encoding: .utf8),
      try await translate(CopyRemoval.apply(to: inlined), ["-O2", "-c"])
    else { return false }
    let link = [object] + linkArguments() + ["-o", program.path]
    return try await run(toolchain.compiler, link, file).status.isSuccess
  }

  /// Lends a program that Swift has optimised and LLVM has not. It is ready several seconds before the optimised one, and
  /// takes about ten times as long to search; the unoptimised one takes some hundred times as long.
  ///
  /// - Parameter body: Is not called where the program could not be made.
  func withDraft(of text: String, _ file: SpecificationFile, _ body: (URL) async -> Void) async throws {
    guard let optimizer = toolchain.optimizer else { return }
    let work = try cache.workFolder()
    defer { try? FileManager.default.removeItem(at: work) }
    let program = work.appending(path: "program")
    let object = "\(program.path).o"
    try Data(text.utf8).write(to: program)
    let compile = ["-O0", "-c", "-x", "ir", program.path, "-o", object]
    let link = [object] + linkArguments(sharing: try await sharedLibrary(for: file)) + ["-o", program.path]
    guard try await run(optimizer, compile, file, inBackground: true).status.isSuccess,
      try await run(toolchain.compiler, link, file, inBackground: true).status.isSuccess
    else { return }
    await body(program)
  }

  /// A function as one that nobody else can call: only of these LLVM trusts what it finds out. Half of the code is there to be
  /// run once at most. It is left as it is, or left out if nobody calls it, which takes half the time.
  private static func prepared(_ function: Substring) -> String {
    let first = LLVMText.head(of: function)
    let isSeldomRun = first.has(" swiftcc ") && isSeldomRun(first)
    var head = String(first)
    if isSeldomRun, let attributes = head.lastIndex(of: "#") {
      head.insert(contentsOf: "noinline optnone ", at: attributes)
    }
    // Proofs call the accessors of types by their names.
    let mayGo = isSeldomRun && !first.has("Ma\"(")
    for linkage in ["linkonce_odr hidden "] + (mayGo ? ["hidden "] : []) where head.hasPrefix(linkage) {
      head = "internal " + head.dropFirst(linkage.count)
    }
    return head + function[first.endIndex...]
  }

  /// Whether it makes a model or the list of them, or is generic, and not specialised for the types of the specification: then
  /// it has arguments for those, which are the only ones with names.
  private static func isSeldomRun(_ head: Substring) -> Bool {
    head.has("6models") || head.has("@\"$s9DistCheck5ModelV")
      || LLVMText.arguments(of: head).contains { argument in
        LLVMText.names(in: argument).last.map { !$0.dropFirst().allSatisfy(\.isNumber) } ?? false
      }
  }
}
