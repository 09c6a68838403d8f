import DistCheckKernel
import DistCheckReporting
import DistCheckSystem
import Foundation

/// Runs the Swift compiler's frontend to learn something about a file, without producing a program.
extension SpecificationCompiler {
  // MARK: Arguments

  var moduleArguments: [String] { moduleArguments(named: "CheckedSpecification") }

  func moduleArguments(named name: String) -> [String] {
    ["-module-name", name] + modules.compilerFlags + toolchain.library.compilerFlags
      + moduleCacheArguments
  }

  var moduleCacheArguments: [String] { cache.moduleCache.map { ["-module-cache-path", $0.path] } ?? [] }

  func frontendArguments(_ arguments: [String]) -> [String] {
    ["-frontend"] + toolchain.frontendFlags + arguments + ["-swift-version", "6", "-parse-as-library"]
      + moduleArguments
  }

  /// Whether the file seems to declare a `Role`.
  var hasPrograms: Bool { file.sources.contains { $0.source[...].has("Role(") } }

  // MARK: Examining a file

  /// Runs the compiler on a version of the file and its companions, in place and without producing a program.
  ///
  /// - Parameter primary: If given, the other sources are only checked as far as this one needs them.
  func examine(_ version: SpecificationFile, _ arguments: [String], primary: SourceFile? = nil)
    async throws -> ChildProcess.Result
  {
    let work = try cache.workFolder()
    let paths = version.sources.map(\.url.path)
    let sourceArguments = paths.flatMap { path in path == primary?.url.path ? ["-primary-file", path] : [path] }
    return try await run(toolchain.compiler, frontendArguments(arguments) + sourceArguments, in: work)
  }

  /// The unoptimised SIL (Swift's intermediate language) of a version of the file, from the cache if possible.
  func sil(of version: SpecificationFile) async throws -> String {
    let arguments = ["-emit-silgen", "-Xllvm", "-sil-print-debuginfo", "-o", "-"]
    // SIL contains the paths of its sources.
    let sources = version.sources.flatMap { [$0.url.path, $0.source] }
    let inputs = (arguments + [identity, modules.digest, modules.fingerprint] + sources).joined(separator: "\n--\n")
    if let entry = cache.program(for: inputs), let data = try? Data(contentsOf: entry) {
      return String(decoding: data, as: UTF8.self)
    }

    let result = try await examine(version, arguments)
    guard result.isSuccess else {
      let firstLine = result.errors.prefix { $0 != "\n" }
      throw CommandError(.inconclusive, "\(file.path): the compiler could not produce SIL: \(firstLine)")
    }

    // Cache the result only if it can be reused. The compiler reads the files in place, so one may have been saved
    // since the cache key was computed. And a temporary copy has a path that no later command will use.
    let isReusable = version.sources.allSatisfy { source in
      let isOriginal = source.url == source.original
      return isOriginal && (try? Data(contentsOf: source.url)) == Data(source.source.utf8)
    }
    if isReusable, !modules.areOutdated { try? store(result.output, inputs: inputs) }
    return result.output
  }

  /// Type-checks the statements of the file separately, to locate a mistake that Swift blames on a whole closure.
  func errorsOfIsolatedStatements(main: String, isLimited: Bool) async throws -> String {
    let work = try cache.workFolder()
    let separated = separated(file.sources.map(\.source))
    let texts = separated.map(\.text)
    let versions = zip(texts, StatementSyntax.all(in: texts)).map(IsolatedStatements.init)
    let generated = try work.write(main + IsolatedStatements.support, to: GeneratedSource.mainName)
    let sources = try zip(file.sources, versions).map { source, version in
      (path: source.path, compiled: try work.write(version.text, to: source.name))
    }

    let limit = isLimited ? Self.typeCheckerLimit : []
    let arguments = frontendArguments(["-typecheck", generated] + limit) + sources.map(\.compiled)
    let output = try await run(toolchain.compiler, arguments, in: work).errors
    let errors = zip(versions, sources).map { version, source in version.errors(in: output, path: source.compiled) }
    return Diagnostics.filter(
      zip(separated, errors).map { $0.restored($1) }.joined(), sources: sources, generated: generated)
  }
}
