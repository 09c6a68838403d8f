import DistCheckKernel
import Foundation
import Synchronization

/// The builds of one specification file. Each is compiled only once, even if several tasks request it concurrently.
package final class Builds: Sendable {
  /// The hashes of the first states of a model, by which two builds are compared.
  package typealias Blocks = (states: Int, hashes: [UInt64], endless: Int?)

  package enum Manner: Sendable {
    /// The user waits for the build, and sees the compiler's diagnostics.
    case shown
    /// No diagnostics are printed. A later request with `shown` prints the diagnostics.
    case quiet
    /// Like `quiet`, but with a low priority.
    case background
  }

  private struct State {
    /// A task returns nil if it is cancelled.
    var tasks: [Build: Task<SpecificationCompiler.Outcome?, Never>] = [:]
    var printed: Set<String> = []
    /// The LLVM IR of the latest optimised build of each scope. It is kept so that `--reduce` or a proof does not have
    /// to run the Swift compiler again.
    var lastIR: [Build.Scope: (build: Build, text: String)] = [:]
    /// For each model, the hashes that the unoptimised build computed for a comparison before the optimised build was
    /// ready.
    var earlyBlocks: [Int: Blocks] = [:]
    /// Set once the rewritten text has failed to compile.
    var flatFailure: Rewriting?
  }

  let compiler: SpecificationCompiler
  private let state = Mutex(State())

  /// What needs an optimised build although the user has asked for none; nil if the user has not.
  private let purpose: String?

  package init(of file: SpecificationFile, optimizesOnlyFor purpose: String? = nil) throws(CommandError) {
    self.purpose = purpose
    try UnboundedNetworks.validate(file)
    compiler = try SpecificationCompiler(file)
  }

  package var file: SpecificationFile { compiler.file }

  package func hasIR(of build: Build) -> Bool { state.withLock { $0.lastIR[build.scope] != nil } }

  package var hasOptimizer: Bool { compiler.toolchain.optimizer != nil }
  package var symbolizer: Symbolizer { Symbolizer(toolchain: compiler.toolchain, modules: compiler.modules) }

  /// The program, if it can be found without building anything, not even a package.
  package func cachedProgram(_ build: Build) -> URL? {
    compiler.package == nil ? try? compiler.cached(build)?.program.get() : nil
  }

  package subscript(earlyBlocksOf model: Int) -> Blocks? {
    get { state.withLock { $0.earlyBlocks[model] } }
    set { state.withLock { $0.earlyBlocks[model] = newValue } }
  }

  package func isCached(_ build: Build) -> Bool { compiler.cached(build) != nil }

  /// Whether searches should use a flat build. Nil if the state seems to have only bounded types.
  package var rewriting: Rewriting? { flatFailure ?? compiler.rewriting }

  package var flatFailure: Rewriting? { state.withLock { $0.flatFailure } }

  /// If the rewritten text of a flat build does not compile, this returns the ordinary optimised build. Cancelling the
  /// caller kills the compiler.
  package func program(_ build: Build, _ manner: Manner = .shown) async throws -> URL {
    var build = build
    if build.kind == .flat && flatFailure != nil { build.kind = .optimized }
    let role: ChildProcess.Role = manner == .background ? .background : .disposable
    let outcome =
      manner == .shown
      ? try await waiting(for: description(of: build)) { [self, build] in try await self.outcome(build, role: role) }
      : try await outcome(build, role: role)
    if let failure = outcome.flatFailure {
      state.withLock { $0.flatFailure = failure }
      return try await program(build, manner)
    }
    if manner == .shown { show(outcome) }
    if case .failure(var error) = outcome.program, !error.compileErrors.isEmpty {
      error.compileErrors = CompilerAdvice.adding(
        to: error.compileErrors, diagnostics: outcome.diagnostics, sources: sourceTexts)
      throw error
    }
    return try outcome.program.get()
  }

  private func waiting<Value: Sendable>(for subject: String, _ work: @escaping @Sendable () async throws -> Value)
    async throws -> Value
  {
    try await CompilerWait.waiting(
      activity: { [file] in
        let place = file.slowExpressions.unlimitedPlace
        return "compiling \(subject)"
          + (place.map { "; the expression at \($0) is slow to type-check, so split it or declare its types" } ?? "")
      },
      notify: { [self] notice in
        // The progress line already says what is being compiled.
        let isShown = Terminal.showsProgress && file.slowExpressions.unlimitedPlace == nil
        if !isShown && isNew(notice) { Terminal.inform(notice) }
      }, work)
  }

  /// The file, changed where the type checker needs that; see `SeparatedClosures`.
  package func fileWithSeparatedClosures() async throws -> SpecificationFile {
    try await compiler.fileWithSeparatedClosures()
  }

  private var sourceTexts: [String: String] { Dictionary(file.sources.map { ($0.path, $0.source) }) { $1 } }

  /// Runs the compiler on this file, or on another version of it, without producing a program.
  package func examine(
    _ version: SpecificationFile, _ arguments: [String], primary: SourceFile? = nil
  ) async throws -> ChildProcess.Result {
    try await compiler.examine(version, arguments, primary: primary)
  }

  package func require(_ feature: CompilerFeature) async throws {
    try await CompilerTrial(compiler.toolchain).require(feature)
  }

  package func sil(of version: SpecificationFile) async throws -> String {
    try await waiting(for: file.path) { [compiler] in try await compiler.sil(of: version) }
  }

  private func outcome(_ build: Build, role: ChildProcess.Role) async throws -> SpecificationCompiler.Outcome {
    while true {
      try Task.checkCancellation()
      let task = state.withLock { state in
        let task = state.tasks[build] ?? Task(executorPreference: .largeStacks) { await self.make(build, role: role) }
        state.tasks[build] = task
        return task
      }
      if let outcome = await withTaskCancellationHandler(operation: { await task.value }, onCancel: { task.cancel() }) {
        return outcome
      }
      // If another caller cancelled the task, this caller starts a new one.
      state.withLock { if $0.tasks[build] == task { $0.tasks[build] = nil } }
    }
  }

  private func make(_ build: Build, role: ChildProcess.Role) async -> SpecificationCompiler.Outcome? {
    var compiler = compiler
    compiler.role = role
    compiler.receiveIR = { [self] ir in state.withLock { $0.lastIR[build.scope] = (build.ir, ir) } }
    compiler.knownIR = state.withLock { $0.lastIR[build.scope].flatMap { $0.build == build ? $0.text : nil } }
    compiler.willCompile = { [self] in explainOptimization(of: build) }
    let outcome = await ProgressLine.compiling(description(of: build)) { await compiler.make(build) }
    return Task.isCancelled ? nil : outcome
  }

  private func description(of build: Build) -> String {
    guard build.kind != .unoptimized else { return file.path }
    let type: String? =
      switch build.scope {
      case .all: build.sizes.map { GeneratedSource.type($0.type, $0.values) }
      case .only(let type): type
      case .allBut: "the other models"
      }
    return "\(file.path) with optimisation\(type.map { " for \($0)" } ?? "")"
  }

  private func explainOptimization(of build: Build) {
    guard let purpose, build.kind != .unoptimized else { return }
    let notice = "\(file.path): optimising despite --optimize never, because \(purpose) needs the optimised code"
    if isNew(notice) { Terminal.inform(notice) }
  }

  private func isNew(_ text: String) -> Bool { !text.isEmpty && state.withLock { $0.printed.insert(text).inserted } }

  /// All builds of a file have the same warnings, so they are printed only once.
  private func show(_ outcome: SpecificationCompiler.Outcome) {
    ProgressLine.clear()
    if !file.isForHistories, isNew(file.path) {
      for part in file.parts {
        SourceHints.ignoredInitialStates(in: part.source, path: part.path).forEach(Terminal.inform)
      }
    }
    if isNew(outcome.diagnostics) {
      if case .failure = outcome.program {
        CompilerAdvice.lines(for: outcome.diagnostics, sources: sourceTexts).forEach(Terminal.complain)
      }
      Terminal.passOn(outcome.diagnostics)
    }
  }
}
