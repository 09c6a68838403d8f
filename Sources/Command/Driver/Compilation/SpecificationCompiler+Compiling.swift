import DistCheckKernel
import DistCheckReporting
import DistCheckSystem
import Foundation

/// Runs the Swift compiler to produce a program, and decides who is to blame if that fails.
///
/// `compile` has three fallbacks: the default linker instead of lld, a type checker without a limit, and Swift's own
/// optimiser instead of clang. Each fallback turns off one setting in a copy of the compiler and compiles again, so it
/// is taken at most once.
extension SpecificationCompiler {
  /// The files that one run of the compiler reads.
  private struct InputFiles {
    /// The path of the generated main file.
    let generated: String
    /// For each source, the path that the user knows and the path that the compiler reads.
    let sources: [(path: String, compiled: String)]
    /// The text of each source.
    let texts: [String]

    var compiledPaths: [String] { sources.map(\.compiled) }
    var textsByCompiledPath: [String: String] { Dictionary(zip(compiledPaths, texts)) { _, last in last } }
  }

  /// Compiles the file into `work.program`. Throws a `Rejection` if the specification has errors.
  ///
  /// - Parameters:
  ///   - texts: What to compile in place of the file's sources.
  ///   - diagnostics: Receives the errors and warnings for the user, even if this method throws.
  func compile(_ build: Build, main: String, texts: [String]? = nil, in work: WorkFolder, _ diagnostics: inout String)
    async throws
  {
    let files = try writeInputFiles(main: main, texts: texts ?? file.sources.map(\.source), in: work)
    let usesOptimizer = build.kind == .optimized && !omittedStages.contains(.inlining)
    let optimizer = usesOptimizer ? toolchain.optimizer : nil
    let product = try await productArguments(for: build, hasOptimizer: optimizer != nil)
    let result = try await typeChecking(files.texts, liftsLimit: false) { texts, limit in
      _ = try writeInputFiles(main: main, texts: texts, in: work)
      let arguments = limit.flatMap { ["-Xfrontend", $0] } + compilerArguments(for: build, files, in: work)
      return try await run(toolchain.compiler, arguments + product, in: work)
    }
    let output = result.output + result.errors

    try await checkDiskAndToolchain(result, output: output)
    if toolchain.usesLLD, !result.isSuccess, output.contains("link command failed") {
      // lld crashes on a full disk, for example. The default linker explains what is wrong.
      var fallback = self
      fallback.toolchain.usesLLD = false
      return try await fallback.compile(build, main: main, texts: texts, in: work, &diagnostics)
    }
    try await checkCompiler(result, output: output)

    // Some warnings are errors in a specification, so a build can be rejected although the compiler has succeeded.
    let promoted = ForgottenEffects.promote(in: output, sources: files.textsByCompiledPath)
    diagnostics = Diagnostics.filter(promoted, sources: files.sources, generated: files.generated)
    if !result.isSuccess, mayMisplaceErrors(in: output) {
      let isSlow = limitsTypeChecker && noteSlowPlace(in: output)
      // Without a role, a limit that the file has exceeded is no sign of a mistake.
      let isOnlySlow = isSlow && !hasPrograms || !limitsTypeChecker && Diagnostics.isTooComplex(output)
      // An unknown name is a mistake in any case, and makes the expression around it slow to check.
      let hasUnknownName = output.contains("error: cannot find '")
      let errors = isOnlySlow ? "" : try await errorsOfIsolatedStatements(main: main, isLimited: hasUnknownName)
      if !errors.isEmpty {
        diagnostics = errors
      } else if limitsTypeChecker, hasPrograms || isSlow {
        // The file may be correct, and merely hard to type-check.
        var fallback = self
        fallback.limitsTypeChecker = false
        diagnostics = ""
        return try await fallback.compile(build, main: main, texts: texts, in: work, &diagnostics)
      }
    }

    guard result.isSuccess, promoted == output else {
      // Without an error at a source location, the specification is not to blame.
      guard promoted.contains(/:\d+:\d+: error:/) else {
        throw CommandError(.internalError, "\(file.path): \(toolchain.compiler.path) failed (\(result.status))")
      }
      throw rejection(diagnostics: diagnostics)
    }

    if let optimizer, try await !optimize(in: work, with: optimizer) {
      // While `CompilerTrial` is testing the compiler, report the failure instead of falling back to another way of
      // building.
      if CompilerTrial.given != nil { throw CommandError(.internalError, "\(file.path): \(optimizer.path) failed") }
      var fallback = self
      fallback.toolchain.optimizer = nil
      try await fallback.compile(build, main: main, texts: texts, in: work, &diagnostics)
    }
  }

  // MARK: Inputs

  private func writeInputFiles(main: String, texts: [String], in work: WorkFolder) throws -> InputFiles {
    let generated = try work.write(main, to: GeneratedSource.mainName)
    // Compile copies, so that the program matches the text in its cache key even if a file is saved during the build.
    // A source that uses its own path has to be compiled in place.
    let sources = try zip(file.sources, texts).map { source, text in
      let compiled = source.knowsItsPath ? source.url.standardized.path : try work.write(text, to: source.name)
      return (path: source.path, compiled: compiled)
    }
    return InputFiles(generated: generated, sources: sources, texts: texts)
  }

  /// The arguments that say what the compiler produces: LLVM IR, an object file, or linked code.
  private func productArguments(for build: Build, hasOptimizer: Bool) async throws -> [String] {
    if hasOptimizer || build.kind == .ir { return ["-emit-irgen"] }
    if build.kind == .reference { return ["-c"] }
    let library = sharesLibrary(build) ? try await sharedLibrary() : nil
    let kind = build.kind == .object ? ["-emit-library"] : []
    return kind + modules.linkArguments + linkArguments(sharing: library)
  }

  /// All arguments except those of `productArguments`.
  private func compilerArguments(for build: Build, _ files: InputFiles, in work: WorkFolder) -> [String] {
    let flags = build.flags(forCollections: file.usesCollections, mayOptimize: !omittedStages.contains(.optimization))
    let options = flags + moduleArguments + argumentsForSIL(of: build, in: work)
    return options + [files.generated] + files.compiledPaths + ["-o", work.program.path]
  }

  // MARK: Failures of the tools

  /// Throws if the disk is full, or if the compiler has failed because it does not match the library.
  private func checkDiskAndToolchain(_ result: ChildProcess.Result, output: String) async throws {
    // The compiler can succeed even though it could not write everything. The pattern skips quoted source lines, which
    // are indented or numbered.
    if !output.isEmpty, output.contains(/(?m)^[^\s\d].*No space left on device/) {
      throw CommandError(.internalError, "\(cache.folder.path): No space left on device")
    }
    if !result.isSuccess, let mismatch = await toolchain.mismatch { throw CommandError(.internalError, mismatch) }
  }

  /// Throws if the compiler itself has failed, or if distcheck cannot rely on its warnings.
  private func checkCompiler(_ result: ChildProcess.Result, output: String) async throws {
    if let failure = CompilerFailure(output, result.status) {
      throw CommandError(.internalError, "\(file.path): \(failure.message(keptIn: cache, for: file))")
    }

    // Only the compiler that built the library can succeed, so a quiet build need not ask for the compiler's version.
    if result.isSuccess, !output.isEmpty || !CompilerTrial(toolchain).hasBuiltWithTestedCompiler {
      try await CompilerTrial(toolchain).require(.warnings)
    }
  }

  // MARK: Errors in the specification

  /// Whether the compiler may have blamed a whole closure for a mistake in one of its statements.
  private func mayMisplaceErrors(in output: String) -> Bool {
    guard hasPrograms || Diagnostics.mayHideCause(output) else { return false }
    return !Diagnostics.hasSyntaxError(output)
  }

  func rejection(diagnostics: String) -> Rejection {
    let error = CommandError.doesNotCompile(
      "\(file.path): does not compile", diagnostics: diagnostics, explanation: explanation(of: diagnostics))
    return Rejection(error: error)
  }

  /// Advice to append to "does not compile". It is empty if the diagnostics speak for themselves.
  private func explanation(of diagnostics: String) -> String {
    if let name = diagnostics.firstMatch(of: /error: no such module '(\w+)'/)?.1 {
      guard let package else {
        return "; to import \(name), put the file inside the Swift package that has this module"
      }
      return "; no target in \(package.root)/Package.swift is named \(name) or depends on it"
    }

    if diagnostics.contains("error:") { return "" }
    return "; a specification must be a struct at the top level of its file, and must not be private"
  }
}
