import DistCheckReporting
import Foundation
import Synchronization

/// The places in a file that are too much for the type checker under its limit. All builds of the file share them.
final class SlowExpressions: Sendable {
  /// The lines, by the name of their source. Nil if the file only compiles as it is written.
  private let found: Mutex<[String: Set<Int>]?> = Mutex([:])
  private let unlimited: Mutex<String?> = Mutex(nil)

  func lines(in source: SourceFile) -> Set<Int> { found.withLock { $0?[source.name] ?? [] } }

  func add(line: Int, in source: SourceFile) { found.withLock { _ = $0?[source.name, default: []].insert(line) } }

  func keepSourcesAsWritten() { found.withLock { $0 = nil } }

  /// The first place that has needed the type checker without its limit, such as `raft.swift:12`.
  var unlimitedPlace: String? {
    get { unlimited.withLock { $0 } }
    set { unlimited.withLock { $0 = newValue } }
  }
}

/// Keeps the type checker from stalling. It first runs under a limit, which an ordinary file is far below. An action that
/// exceeds the limit gets `SeparatedClosures`, and only if that is not enough is the limit lifted.
extension SpecificationCompiler {
  /// The frontend's arguments for the limit. The programs in Examples need less than a tenth of it.
  static var typeCheckerLimit: [String] { Build.savesTime ? ["-solver-scope-threshold=10000"] : [] }

  /// - Parameters:
  ///   - texts: The sources, or versions of them with the same line numbers.
  ///   - liftsLimit: False if the caller first wants to look for a mistake.
  ///   - attempt: Runs the compiler on some texts, with further arguments for its frontend.
  func typeChecking(
    _ texts: [String], liftsLimit: Bool = true,
    _ attempt: (_ texts: [String], _ limit: [String]) async throws -> ChildProcess.Result
  ) async throws -> ChildProcess.Result {
    var isLimited = limitsTypeChecker
    while true {
      let versions = separated(texts)
      var result = try await attempt(versions.map(\.text), isLimited ? Self.typeCheckerLimit : [])
      result.errors = versions.reduce(result.errors) { $1.restored($0) }
      guard isLimited, !result.isSuccess else { return result }

      for (source, line) in slowPlaces(in: result.errors) { file.slowExpressions.add(line: line, in: source) }
      if isOnlySlow(result.errors), separated(texts).map(\.text) != versions.map(\.text) { continue }
      if versions.map(\.text) != texts, mayComeFromSeparation(result.errors) {
        let asWritten = try await attempt(texts, [])
        if asWritten.isSuccess { file.slowExpressions.keepSourcesAsWritten() }
        return asWritten.isSuccess ? asWritten : result
      }
      guard liftsLimit, noteSlowPlace(in: result.errors) else { return result }
      isLimited = false
    }
  }

  /// Runs the compiler on copies of the sources with these texts.
  func runCompiler(_ arguments: [String], on texts: [String], in work: WorkFolder, liftsLimit: Bool = true)
    async throws -> ChildProcess.Result
  {
    try await typeChecking(texts, liftsLimit: liftsLimit) { texts, limit in
      let paths = try zip(file.sources, texts).map { try work.write($1, to: $0.name) }
      let forFrontend = arguments.first == "-frontend" ? limit : limit.flatMap { ["-Xfrontend", $0] }
      return try await run(toolchain.compiler, arguments + forFrontend + paths, in: work)
    }
  }

  /// Returns whether a run has failed only because of the limit, and if so, remembers where for the notice to the user.
  func noteSlowPlace(in output: String) -> Bool {
    guard isOnlySlow(output), let (source, line) = slowPlaces(in: output).first else { return false }
    file.slowExpressions.unlimitedPlace = "\(source.path):\(line)"
    return true
  }

  func separated(_ texts: [String]) -> [SeparatedClosures] {
    zip(file.sources, texts).map { SeparatedClosures($1, actionsAt: file.slowExpressions.lines(in: $0)) }
  }

  private func isOnlySlow(_ output: String) -> Bool {
    Diagnostics.isTooComplex(output)
      && Diagnostics.errors(in: output).allSatisfy { Diagnostics.isConsequence($0.message[...]) }
  }

  /// The type of a literal after `for:` can depend on how a closure uses its values. Unknown names have no such excuse.
  private func mayComeFromSeparation(_ output: String) -> Bool {
    let errors = Diagnostics.errors(in: output).map(\.message)
    return !errors.isEmpty && !isOnlySlow(output) && !errors.contains { $0.contains(/^cannot find |has no member/) }
  }

  private func slowPlaces(in output: String) -> [(source: SourceFile, line: Int)] {
    Diagnostics.errors(in: output).filter { Diagnostics.isTooComplex($0.message) }.compactMap { error in
      file.sources.first { $0.name == URL(fileURLWithPath: error.file).lastPathComponent }.map { ($0, error.line) }
    }
  }

  /// The file with `SeparatedClosures` where it needs them, for a caller that works with its text.
  func fileWithSeparatedClosures() async throws -> SpecificationFile {
    let texts = file.sources.map(\.source)
    _ = try await runCompiler(frontendArguments(["-typecheck"]), on: texts, in: cache.workFolder(), liftsLimit: false)
    return try zip(file.sources, separated(texts)).reduce(file) { file, pair in
      pair.0.source == pair.1.text ? file : try file.with(source: pair.1.text, for: pair.0)
    }
  }

  // MARK: Mistaken calls

  /// Throws a `Rejection` if Swift would take a guard's condition for a value.
  func refuseConditionsAsValues(_ diagnostics: inout String) async throws {
    guard let probes = ConditionsAsValues.probes(for: file.sources.map(\.source)) else { return }
    let output = try await runCompiler(frontendArguments(["-typecheck"]), on: probes, in: cache.workFolder()).errors
    let errors = file.sources.flatMap { source in
      ConditionsAsValues.lines(in: output, of: source.name).withoutRepetitions.map {
        "\(source.path):\($0):1: error: \(ConditionsAsValues.message)"
      }
    }
    guard !errors.isEmpty else { return }
    diagnostics = errors.joined(separator: "\n")
    throw rejection(diagnostics: diagnostics)
  }

  /// Throws a `Rejection` for a mistake on which the compiler would crash, or might spend minutes.
  func refuseMistakenCalls(main: String, _ diagnostics: inout String) async throws {
    let texts = file.sources.map(\.source)
    let keyPaths = zip(file.sources, UnusableKeyPath.all(in: texts)).flatMap { source, tokens in
      tokens.map { "\(source.path):\(SourceTokens(source.source).position(of: $0)): error: \(UnusableKeyPath.message)" }
    }
    if !keyPaths.isEmpty {
      diagnostics = keyPaths.joined(separator: "\n")
      throw rejection(diagnostics: diagnostics)
    }

    let mistakes = CallMistake.all(in: texts)
    guard mistakes.contains(where: { !$0.isEmpty }) else { return }
    let output = try await errorsOfIsolatedStatements(main: main, isLimited: true)
    let errors = Diagnostics.errors(in: output)
    let isConfirmed = zip(file.sources, mistakes).contains { source, mistakes in
      let lines = mistakes.map { SourceTokens(source.source).lines(of: $0.call.tokens) }
      return errors.contains { error in error.file == source.path && lines.contains { $0.contains(error.line) } }
    }
    guard isConfirmed, !Diagnostics.hasSyntaxError(output) else { return }
    diagnostics = output
    throw rejection(diagnostics: output)
  }
}
