import DistCheckKernel
import DistCheckReporting
import DistCheckSystem
import Foundation
import Synchronization

/// Turns one specification file into programs, or finds them in the cache. It prints no diagnostics.
///
/// `make` is the entry point. Unless the build is cached, it compiles the file together with a generated main file in a
/// work folder, and moves the program into the cache.
///
/// The extensions have the details: cache keys (`+Cache`), one run of the Swift compiler (`+Compiling`), runs that
/// produce no program (`+Frontend`), `+Optimization`, `+Linking`, `+TypeChecking`, `+Flat`, `+Conditions` and `+Inspection`.
///
/// The compiler keeps these invariants:
///
/// - A cache key covers everything that a program depends on. Add any new input to `inputs(of:main:)`.
/// - Only a finished program enters the cache.
/// - A compiler is a value. To fall back to another tool, a method changes a copy, so other builds are not affected.
///   The copies share only the package's modules and the lazy texts.
struct SpecificationCompiler: Sendable {
  let file: SpecificationFile
  let package: SwiftPackage?
  var toolchain: Toolchain
  let cache: SpecificationCache
  var role: ChildProcess.Role = .disposable
  /// Called with the LLVM IR of an optimised build, before LLVM processes it.
  var receiveIR: @Sendable (String) -> Void = { _ in }
  /// Called when a build is not in the cache, before it is compiled.
  var willCompile: @Sendable () -> Void = {}
  /// The LLVM IR from a recent optimised build, if any. Reusing it saves a run of the compiler.
  var knownIR: String?
  /// The part of every cache key that identifies distcheck and the toolchain.
  let identity: String
  /// Whether the type checker should give up early; see `typeChecking`.
  var limitsTypeChecker: Bool = true
  /// Whether the facts about the code may come from the text that is compiled.
  var writesSIL: Bool = true
  /// Every lookup in the cache needs these parts of the generated source, and scanning for them is slow.
  private let traits: LazyText = LazyText()
  private let omissionOfLemmas: LazyText = LazyText()

  /// The result of a build, whether it has succeeded or not.
  struct Outcome: Sendable {
    var program: Result<URL, CommandError>
    /// The compiler's errors and warnings; empty for a program from the cache.
    var diagnostics: String = ""
    /// Set if only the rewritten text of a flat build has failed, so that the ordinary build should be used.
    var flatFailure: Rewriting?
  }

  /// Thrown if the specification itself has errors.
  struct Rejection: Error { let error: CommandError }

  init(_ file: SpecificationFile) throws(CommandError) {
    self.file = file
    package = SwiftPackage(around: file)
    toolchain = try Toolchain.shared.get()
    cache = try SpecificationCache.shared.get()
    identity = cache.identity(of: toolchain)
  }

  /// The stages of a build that do not work with this Swift compiler.
  var omittedStages: Set<CompilerStage> { CompilerTrial(toolchain).omittedStages ?? [] }

  /// The modules that the file imports from its package. The first use builds them, and `make` reports if that fails.
  var modules: ImportedModules { (try? file.packageBuild.modules(of: package)) ?? ImportedModules() }

  var interruption: CommandError {
    CommandError(.inconclusive, "\(file.path): interrupted during compilation")
  }

  // MARK: Making a program

  func make(_ build: Build) async -> Outcome {
    do { try await prepare(for: build) } catch {
      let failure = Interrupts.count > 0 ? interruption : CommandError(error)
      return Outcome(program: .failure(failure))
    }
    if let outcome = cached(build) { return outcome }

    willCompile()
    return await makeAnew(build)
  }

  /// Builds the modules that the file imports from its package, and checks that the toolchain supports this build.
  private func prepare(for build: Build) async throws {
    if package != nil {
      for feature in [CompilerFeature.buildPlan, .disabledPasses] {
        try await CompilerTrial(toolchain).require(feature)
      }
      await onOwnThread { _ = modules }
    }
    // `modules` hides a failure of the package's build, so ask again to throw it.
    _ = try file.packageBuild.modules(of: package)

    if build.kind != .unoptimized { try await CompilerTrial(toolchain).settle() }
    if build.kind == .ir && omittedStages.contains(.translation) {
      throw CommandError(.inconclusive, "\(file.path): this compiler's output cannot be translated into formulas")
    }
  }

  /// Builds the program, and adds it to the cache.
  private func makeAnew(_ build: Build) async -> Outcome {
    var diagnostics = ""
    do {
      let main = main(build)
      let inputs = inputs(of: build, main: main)
      let work = try cache.workFolder()
      if let knownIR {
        try Data(knownIR.utf8).write(to: work.program)
      } else {
        logBuild(build, inputs: inputs)
        // An optimised build has no SIL that is still close to the source, so another core makes that meanwhile.
        async let early = build.kind == .optimized || build.kind == .mutated ? try? codeFacts() : nil
        try await writeProgram(build, main: main, in: work, &diagnostics)
        _ = await early
      }

      if build.kind != .ir && build.kind != .object {
        try CacheEntry.write(try await codeFacts(from: work), in: work.url)
      }

      if modules.areOutdated {
        throw CommandError(.inconclusive, "\(file.path): its package has changed during the run; run distcheck again")
      }

      let program = try store(work, inputs: inputs, isText: build.kind == .ir)
      // Log that the build had warnings. A cached program does not show them again, so CI must not keep it for its next
      // run.
      if !diagnostics.isEmpty { appendToLog("warned \(program.path)") }
      return Outcome(program: .success(program), diagnostics: diagnostics)
    } catch let failure as FlatFailure {
      return Outcome(
        program: .failure(CommandError(.internalError, failure.rewriting.text)), flatFailure: failure.rewriting)
    } catch let rejection as Rejection {
      return Outcome(program: .failure(rejection.error), diagnostics: diagnostics)
    } catch {
      return Outcome(program: .failure(CommandError(error)), diagnostics: diagnostics)
    }
  }

  /// Compiles the file into `work.program`, in the way that suits the kind of build.
  private func writeProgram(_ build: Build, main: String, in work: WorkFolder, _ diagnostics: inout String)
    async throws
  {
    try await refuseMistakenCalls(main: main, &diagnostics)
    try await refuseConditionsAsValues(&diagnostics)
    let declarations = try await declarationsForBoundedNetworks(in: build)
    if build.kind == .flat {
      return try await compileFlat(build, declarations: declarations, in: work, &diagnostics)
    }
    if try await compileWithMarkedConditions(build, main: main + declarations, in: work, &diagnostics) { return }
    if try await compileWithoutKeyPaths(build, main: main + declarations, in: work) { return }
    try await compile(build, main: main + declarations, in: work, &diagnostics)
  }

  // MARK: The generated source

  /// The text of the generated main file.
  func main(_ build: Build) -> String {
    let importsPackage = !modules.isEmpty
    let traits = traits.value { GeneratedSource.traits(of: file, importsPackage: importsPackage) }
    return GeneratedSource.main(for: file, build: build, traits: traits, importsPackage: importsPackage)
      + additions(to: build)
  }

  /// The declarations that shadow the library's in a build.
  func additions(to build: Build) -> String {
    let lemmas = build.kind == .unoptimized ? "" : omissionOfLemmas.value { GeneratedSource.omissionOfLemmas(in: file) }
    return lemmas + UnboundedNetworks.declarations(for: file, capacity: build.networkCapacity)
  }

  // MARK: Running tools

  /// Runs a tool of the toolchain. Throws if the tool cannot start or the user interrupts, but not if the tool fails.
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
