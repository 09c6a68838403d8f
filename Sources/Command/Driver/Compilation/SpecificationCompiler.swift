import DistCheckKernel
import DistCheckReporting
import DistCheckSystem
import Foundation
import Synchronization

/// Turns one specification file into programs, or finds them in the cache. It prints no diagnostics.
struct SpecificationCompiler: Sendable {
  let file: SpecificationFile
  let package: SwiftPackage?
  var toolchain: Toolchain
  let cache: SpecificationCache
  var role = ChildProcess.Role.disposable
  /// Called with the LLVM IR of an optimised build, before LLVM processes it.
  var receiveIR: @Sendable (String) -> Void = { _ in }
  var willCompile: @Sendable () -> Void = {}
  /// The LLVM IR from a recent optimised build, if any. Reusing it saves a run of the compiler.
  var knownIR: String?
  let identity: String
  /// Whether the type checker should give up early in a file that declares a `Role`, where diagnosing a mistake can
  /// take a very long time.
  private var limitsTypeChecker = true
  private(set) var dialect: Dialect = []
  /// Every lookup in the cache needs these parts of the generated source, and scanning for them is slow.
  private let traits: LazyText = LazyText()
  private let omissionOfLemmas: LazyText = LazyText()

  struct Outcome: Sendable {
    var program: Result<URL, CommandError>
    /// The compiler's errors and warnings; empty for a program from the cache.
    var diagnostics = ""
    var dialect: Dialect = []
    /// Where the compiler has found errors. Errors that distcheck has added are not included.
    var errors: Set<ErrorLocation> = []
    /// Set if only the rewritten text of a flat build has failed, so that the ordinary build should be used.
    var flatFailure: Rewriting?
  }

  struct Rejection: Error {
    let error: CommandError
    let locations: Set<ErrorLocation>
  }

  init(_ file: SpecificationFile) throws(CommandError) {
    self.file = file
    package = SwiftPackage(around: file)
    toolchain = try Toolchain.shared.get()
    cache = try SpecificationCache.shared.get()
    identity = cache.identity(of: toolchain)
  }

  var omittedStages: Set<CompilerStage> { CompilerTrial(toolchain).omittedStages ?? [] }

  /// The modules that the file imports from its package. The first use builds them, and `make` reports if that fails.
  var modules: ImportedModules { (try? file.packageBuild.modules(of: package)) ?? ImportedModules() }

  func cached(_ build: Build) -> Outcome? {
    guard let entry = entry(for: build) else { return nil }

    // The program must only load a shared library that has just been verified as intact.
    if sharesLibrary(build) && cache.program(for: sharedLibraryInputs) == nil { return nil }
    if build.kind != .ir { log(build, entry.inputs) }
    return Outcome(program: .success(entry.program), dialect: entry.dialect)
  }

  private func entry(for build: Build) -> (program: URL, inputs: String, dialect: Dialect)? {
    let inputs = inputs(build, main: main(build))
    for dialect in Dialect.all {
      guard let program = cache.program(for: key(inputs, dialect)) else { continue }

      file.dialect.value = dialect
      return (program, inputs, dialect)
    }
    return nil
  }

  /// The dialect of an earlier build of the file, by this command or by another one. Without such a build, it is the
  /// dialect that the source calls for.
  private var knownDialect: Dialect {
    file.dialect.value
      ?? (entry(for: Build(.unoptimized)) ?? entry(for: Build(.optimized)) ?? entry(for: Build(.flat)))?.dialect
      ?? DialectChoice(for: file.sources.map(\.source)).evident
  }

  func using(_ dialect: Dialect) -> SpecificationCompiler {
    var compiler = self
    compiler.dialect = dialect
    return compiler
  }

  func make(_ build: Build) async -> Outcome {
    do {
      if package != nil {
        for feature in [CompilerFeature.buildPlan, .disabledPasses] {
          try await CompilerTrial(toolchain).require(feature)
        }
        await onOwnThread { _ = modules }
      }
      _ = try file.packageBuild.modules(of: package)

      if build.kind != .unoptimized { try await CompilerTrial(toolchain).settle() }
      if build.kind == .ir && omittedStages.contains(.translation) {
        throw CommandError(.inconclusive, "\(file.path): this compiler's output cannot be translated into formulas")
      }
    } catch { return Outcome(program: .failure(Interrupts.count > 0 ? interruption : CommandError(error))) }
    if let outcome = cached(build) { return outcome }

    willCompile()
    let first = await using(knownDialect).attempt(build)
    if first.errors.isEmpty { return first }

    do {
      guard let other = try await betterDialect(than: first, for: build) else { return first }
      let second = await using(other).attempt(build)
      return second.errors.isSuperset(of: first.errors) ? first : second
    } catch { return Outcome(program: .failure(CommandError(error))) }
  }

  private func attempt(_ build: Build) async -> Outcome {
    var diagnostics = ""
    do {
      let main = main(build)
      let inputs = inputs(build, main: main)
      let work = try cache.workFolder()
      if let knownIR {
        try Data(knownIR.utf8).write(to: work.program)
      } else {
        log(build, inputs)
        let declarations =
          try await dialect.declarations(for: file.sources.map(\.source)) + declarationsForBoundedNetworks(in: build)
        if build.kind == .flat {
          try await compileFlat(build, declarations: declarations, in: work, &diagnostics)
        } else if try await !compileWithoutKeyPaths(build, main: main + declarations, in: work) {
          try await compile(build, main: main + declarations, in: work, &diagnostics)
        }
      }

      if modules.areOutdated {
        throw CommandError(.inconclusive, "\(file.path): its package has changed during the run; run distcheck again")
      }

      let program = try store(work, inputs: key(inputs, dialect), isText: build.kind == .ir)
      // Log that the build had warnings. A cached program does not show them again, so CI must not keep it for its next
      // run.
      if !diagnostics.isEmpty { log("warned \(program.path)") }
      return Outcome(program: .success(program), diagnostics: diagnostics, dialect: dialect)
    } catch let failure as FlatFailure {
      return Outcome(
        program: .failure(CommandError(.internalError, failure.rewriting.text)), flatFailure: failure.rewriting)
    } catch let rejection as Rejection {
      return Outcome(
        program: .failure(rejection.error), diagnostics: diagnostics, dialect: dialect, errors: rejection.locations)
    } catch {
      return Outcome(program: .failure(CommandError(error)), diagnostics: diagnostics, dialect: dialect)
    }
  }

  /// Logs a build, so that CI can limit the number of builds. Cache hits are logged too, because they would have to be
  /// compiled if the cache were empty.
  private func log(_ build: Build, _ inputs: String) {
    log("\(build.kind) \(Checksum.name(of: cache.folder.path + inputs))")
  }

  private func log(_ line: @autoclosure () -> String) {
    guard let path = getenv("DISTCHECK_COMPILATION_LOG"), let log = fopen(path, "a") else { return }
    fputs(line() + "\n", log)
    fclose(log)
  }

  /// Runs the compiler on a version of the file and its companions, in place and without producing a program.
  ///
  /// - Parameter primary: If given, the other sources are only checked as far as this one needs them.
  func examine(_ version: SpecificationFile, _ arguments: [String], primary: SourceFile? = nil)
    async throws -> ChildProcess.Result
  {
    let work = try cache.workFolder()
    let dialect = knownDialect
    let texts = version.sources.map(\.source)
    let declarations = dialect.declarations(for: texts)
    let generated = declarations.isEmpty ? [] : [try work.write(declarations, to: GeneratedSource.mainName)]
    let paths = version.sources.map(\.url.path)
    let inputs = paths.flatMap { $0 == primary?.url.path ? ["-primary-file", $0] : [$0] } + generated
    let overlay = try using(dialect).overlayArguments(for: texts, at: paths, in: work)
    return try await run(toolchain.compiler, frontendArguments(arguments) + overlay + inputs, in: work)
  }

  func sil(of version: SpecificationFile) async throws -> String {
    let arguments = ["-emit-silgen", "-Xllvm", "-sil-print-debuginfo", "-o", "-"]
    // SIL contains the paths of its sources.
    let sources = version.sources.flatMap { [$0.url.path, $0.source] }
    let declarations = knownDialect.declarations(for: version.sources.map(\.source))
    let inputs = (arguments + [identity, modules.digest, modules.fingerprint, declarations] + sources)
      .joined(separator: "\n--\n")
    if let entry = cache.program(for: inputs), let data = try? Data(contentsOf: entry) {
      return String(decoding: data, as: UTF8.self)
    }

    let result = try await examine(version, arguments)
    guard result.isSuccess else {
      throw CommandError(
        .inconclusive, "\(file.path): the compiler could not produce SIL: \(result.errors.prefix { $0 != "\n" })")
    }

    // Cache the result only if it can be reused. The compiler reads the files in place, so one may have been saved
    // since the cache key was computed. And a temporary copy has a path that no later command will use.
    let isReusable = version.sources.allSatisfy {
      $0.url == $0.original && (try? Data(contentsOf: $0.url)) == Data($0.source.utf8)
    }
    if isReusable, !modules.areOutdated { try? store(result.output, inputs: inputs) }
    return result.output
  }

  func store(_ text: String, inputs: String) throws {
    let work = try cache.workFolder()
    try Data(text.utf8).write(to: work.program)
    _ = try store(work, inputs: inputs, isText: true)
  }

  private func store(_ work: WorkFolder, inputs: String, isText: Bool) throws -> URL {
    // Cache entries must be executable, even those that are never run.
    if isText { chmod(work.program.path, 0o700) }
    return try cache.add(work, inputs: inputs)
  }

  // MARK: The cache key

  func main(_ build: Build) -> String {
    let importsPackage = !modules.isEmpty
    let traits = traits.value { GeneratedSource.traits(of: file, importsPackage: importsPackage) }
    return GeneratedSource.main(for: file, build: build, traits: traits, importsPackage: importsPackage)
      + additions(to: build)
  }

  /// The declarations that shadow the library's in a build, whatever its dialect.
  func additions(to build: Build) -> String {
    (build.kind == .unoptimized ? "" : omissionOfLemmas.value { GeneratedSource.omissionOfLemmas(in: file) })
      + UnboundedNetworks.declarations(for: file, capacity: build.networkCapacity)
  }

  /// Everything that a build depends on, except its dialect. The folder of a source is only included if the source uses its own path. The
  /// processor is included, because a cached program might not run on another machine.
  private func inputs(_ build: Build, main: String) -> String {
    // A program that uses the shared library contains the library's path, so the cache folder is part of its key.
    let kind = sharesLibrary(build) ? "\(build.kind) in \(cache.folder.path)" : "\(build.kind)"
    let omitted = build.kind == .unoptimized ? "" : CompilerTrial.text(omittedStages)
    return
      ([identity, Machine.processorIdentity, kind + omitted, main, modules.digest, modules.fingerprint]
      + file.sources.flatMap { [$0.knowsItsPath ? $0.original.standardizedFileURL.path : $0.name, $0.source] })
      .joined(separator: "\n--\n")
  }

  private func key(_ inputs: String, _ dialect: Dialect) -> String { "dialect \(dialect.rawValue)\n\(inputs)" }

  private var sharedLibraryInputs: String { "\(identity)\n--\nshared library" }

  private func sharesLibrary(_ build: Build) -> Bool {
    [.unoptimized, .object].contains(build.kind) && canShareLibrary
  }

  // MARK: Compiling

  private var moduleArguments: [String] { moduleArguments(named: "CheckedSpecification") }

  func moduleArguments(named name: String) -> [String] {
    ["-module-name", name] + modules.compilerFlags + toolchain.library.compilerFlags
      + moduleCacheArguments
  }

  private var moduleCacheArguments: [String] { cache.moduleCache.map { ["-module-cache-path", $0.path] } ?? [] }

  func frontendArguments(_ arguments: [String]) -> [String] {
    ["-frontend"] + toolchain.frontendFlags + arguments + ["-swift-version", "6", "-parse-as-library"]
      + moduleArguments
  }

  private var hasPrograms: Bool { file.sources.contains { $0.source[...].has("Role(") } }

  /// The frontend's arguments that limit the type checker's work, so that it reports mistakes quickly. The programs in
  /// Examples need less than a tenth of this limit.
  var typeCheckerLimit: [String] {
    hasPrograms && limitsTypeChecker && Build.savesTime ? ["-solver-scope-threshold=10000"] : []
  }

  /// - Parameter texts: What to compile in place of the file's sources.
  func compile(_ build: Build, main: String, texts: [String]? = nil, in work: WorkFolder, _ diagnostics: inout String)
    async throws
  {
    let texts = texts ?? file.sources.map(\.source)
    let generated = try work.write(main, to: GeneratedSource.mainName)
    // Compile copies, so that the program matches the text in its cache key even if a file is saved during the build.
    let sources = try zip(file.sources, texts).map {
      (path: $0.path, compiled: $0.knowsItsPath ? $0.url.standardized.path : try work.write($1, to: $0.name))
    }

    let optimizer = build.kind == .optimized && !omittedStages.contains(.inlining) ? toolchain.optimizer : nil
    let product: [String]
    if optimizer != nil || build.kind == .ir {
      product = ["-emit-irgen"]
    } else if build.kind == .reference {
      product = ["-c"]
    } else {
      let library = sharesLibrary(build) ? try await sharedLibrary() : nil
      product =
        (build.kind == .object ? ["-emit-library"] : []) + modules.linkArguments + linkArguments(sharing: library)
    }
    let limit = typeCheckerLimit.flatMap { ["-Xfrontend", $0] }
    let overlay = try overlayArguments(for: texts, at: sources.map(\.compiled), in: work)

    let result = try await run(
      toolchain.compiler,
      build.flags(in: dialect, mayOptimize: !omittedStages.contains(.optimization)) + limit + overlay + moduleArguments
        + [generated]
        + sources.map(\.compiled) + ["-o", work.program.path]
        + product,
      in: work)
    let output = withOriginalNames(result.output + result.errors)

    // The compiler can succeed even though it could not write everything. The pattern skips quoted source lines, which
    // are indented or numbered.
    if !output.isEmpty, output.contains(/(?m)^[^\s\d].*No space left on device/) {
      throw CommandError(.internalError, "\(cache.folder.path): No space left on device")
    }
    if !result.isSuccess, let mismatch = await toolchain.mismatch { throw CommandError(.internalError, mismatch) }

    var plain = self
    if toolchain.usesLLD, !result.isSuccess, output.contains("link command failed") {
      // lld crashes on a full disk, for example. The default linker explains what is wrong.
      plain.toolchain.usesLLD = false
      return try await plain.compile(build, main: main, in: work, &diagnostics)
    }

    if let failure = CompilerFailure(output, result.status) {
      throw CommandError(.internalError, "\(file.path): \(failure.message(keptIn: cache, for: file))")
    }

    // Only the compiler that built the library can succeed, so a quiet build need not ask for the compiler's version.
    if result.isSuccess, !output.isEmpty || !CompilerTrial(toolchain).hasBuiltWithTestedCompiler {
      try await CompilerTrial(toolchain).require(.warnings)
    }

    let checked = ForgottenEffects.promote(in: output, sources: Dictionary(zip(sources.map(\.compiled), texts)) { $1 })
    diagnostics = Diagnostics.filter(checked, sources: sources, generated: generated)
    if !result.isSuccess, hasPrograms || Diagnostics.mayHideCause(output), !Diagnostics.hasSyntaxError(output) {
      let errors = try await errorsOfIsolatedStatements(main: main)
      if errors.isEmpty, hasPrograms, limitsTypeChecker {
        // The file may be correct, and merely hard to type-check.
        plain.limitsTypeChecker = false
        return try await plain.compile(build, main: main, in: work, &diagnostics)
      }
      if !errors.isEmpty { diagnostics = errors }
    }

    guard result.isSuccess, checked == output else {
      // Without an error at a source location, the specification is not to blame.
      guard checked.contains(/:\d+:\d+: error:/) else {
        throw CommandError(.internalError, "\(file.path): \(toolchain.compiler.path) failed (\(result.status))")
      }
      let error = CommandError.doesNotCompile(
        "\(file.path): does not compile", diagnostics: diagnostics, explanation: explanation(of: diagnostics))
      throw Rejection(error: error, locations: ErrorLocation.all(in: output))
    }

    // Another build may use this one's IR before it is finished, and has to know the dialect by then.
    file.dialect.value = dialect

    if let optimizer, try await !optimize(in: work, with: optimizer) {
      // While `CompilerTrial` is testing the compiler, report the failure instead of falling back to another way of
      // building.
      if CompilerTrial.given != nil { throw CommandError(.internalError, "\(file.path): \(optimizer.path) failed") }
      plain.toolchain.optimizer = nil
      try await plain.compile(build, main: main, in: work, &diagnostics)
    }
  }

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

  private func errorsOfIsolatedStatements(main: String) async throws -> String {
    let work = try cache.workFolder()
    let texts = file.sources.map(\.source)
    let versions = zip(texts, StatementSyntax.all(in: texts)).map(IsolatedStatements.init)
    let generated = try work.write(main + IsolatedStatements.support, to: GeneratedSource.mainName)
    let sources = try zip(file.sources, versions).map {
      (path: $0.path, compiled: try work.write($1.text, to: $0.name))
    }
    let overlay = try overlayArguments(for: versions.map(\.text), at: sources.map(\.compiled), in: work)
    let arguments = frontendArguments(["-typecheck", generated]) + overlay + sources.map(\.compiled)
    let output = withOriginalNames(try await run(toolchain.compiler, arguments, in: work).errors)
    let errors = zip(versions, sources).map { $0.errors(in: output, path: $1.compiled) }.joined()
    return Diagnostics.filter(errors, sources: sources, generated: generated)
  }

  private var interruption: CommandError {
    CommandError(.inconclusive, "\(file.path): interrupted during compilation")
  }

  func run(_ tool: URL, _ arguments: [String], in work: WorkFolder) async throws -> ChildProcess.Result {
    var process = ChildProcess(tool.path, arguments, role: role)
    // A compiler that is killed leaves its temporary files behind.
    process.environment = ["TMPDIR": work.scratch.path]
    // The compilers spend a tenth of their time in malloc. Larger caches and huge pages save about half of that.
    if getenv("GLIBC_TUNABLES") == nil {
      process.environment["GLIBC_TUNABLES"] = "glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=4096"
    }

    let result: ChildProcess.Result
    do { result = try await process.run() } catch {
      throw CommandError(.internalError, "\(tool.path): cannot be run: \(error)")
    }
    if Interrupts.count > 0 { throw interruption }
    return result
  }

  // MARK: Linking

  /// - Parameter library: The result of `sharedLibrary`, or nil to link a copy of the library into the program.
  func linkArguments(sharing library: URL? = nil) -> [String] {
    let linker = toolchain.usesLLD ? ["-use-ld=lld", "-Xlinker", "--build-id=none"] : []
    let flags =
      library.map { [$0.path] + WrappedFunctions.linkerFlagsForSharing } ?? toolchain.library.linkerFlags
      + WrappedFunctions.linkerFlags
    return linker + flags.flatMap { ["-Xlinker", $0] }
  }

  /// Whether programs can use the shared library. Its path must not contain `$`, because the loader expands names like
  /// `$LIB`.
  private var canShareLibrary: Bool { toolchain.usesLLD && !cache.folder.path.contains("$") }

  /// The library as a shared object, from the cache or newly linked. Nil if it cannot be shared.
  ///
  /// Linking against the shared object takes less than half the time. But calls into it are slower, and it cannot
  /// detect where a specification allocates, so the optimised build links its own copy.
  private func sharedLibrary() async throws -> URL? {
    guard canShareLibrary else { return nil }
    if let library = cache.program(for: sharedLibraryInputs) { return library }
    let work = try cache.workFolder()
    // The compiler needs at least one source file.
    let input =
      [try work.write("", to: "Empty.swift"), "-module-name", "Empty"] + moduleCacheArguments
      + toolchain.library.systemFlags
    let arguments = ["-emit-library", "-Xlinker", "--strip-all", "-o", work.program.path] + input + linkArguments()

    // Linking succeeds even with the wrong toolchain, so check for a mismatch. Otherwise the result would load that
    // toolchain's runtime, and would stay in the cache after the user has switched back to the right one.
    async let mismatch = toolchain.mismatch
    guard try await run(toolchain.compiler, arguments, in: work).isSuccess, await mismatch == nil else { return nil }
    return try cache.add(work, inputs: sharedLibraryInputs)
  }
}

/// A text that is computed on first use, and shared by all copies of a compiler.
private final class LazyText: Sendable {
  private let text: Mutex<String?> = Mutex(nil)

  func value(_ compute: () -> String) -> String {
    text.withLock { text in
      let value = text ?? compute()
      text = value
      return value
    }
  }
}
