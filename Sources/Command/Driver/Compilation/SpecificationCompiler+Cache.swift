import DistCheckKernel
import DistCheckReporting
import DistCheckSystem
import Foundation

/// Finds and stores programs in the cache.
///
/// A cache key is a dialect followed by the build's *inputs*. They are separate because the right dialect is only known
/// once the file has compiled, so a lookup tries every dialect with the same inputs.
extension SpecificationCompiler {
  // MARK: Lookups

  func cached(_ build: Build) -> Outcome? {
    guard let entry = entry(for: build) else { return nil }

    // The program must only load a shared library that has just been verified as intact.
    if sharesLibrary(build) && cache.program(for: sharedLibraryInputs) == nil { return nil }
    if build.kind != .ir { logBuild(build, inputs: entry.inputs) }
    return Outcome(program: .success(entry.program), dialect: entry.dialect)
  }

  /// Finds a build in any dialect, and remembers that dialect for the other builds of the file.
  private func entry(for build: Build) -> (program: URL, inputs: String, dialect: Dialect)? {
    let inputs = inputs(of: build, main: main(build))
    for dialect in Dialect.all {
      guard let program = cache.program(for: cacheKey(inputs, dialect)) else { continue }

      file.dialect.value = dialect
      return (program, inputs, dialect)
    }
    return nil
  }

  /// The dialect of an earlier build of the file, by this command or by another one. Without such a build, it is the
  /// dialect that the source calls for.
  var knownDialect: Dialect {
    if let dialect = file.dialect.value { return dialect }
    for build in [Build(.unoptimized), Build(.optimized), Build(.flat)] {
      if let entry = entry(for: build) { return entry.dialect }
    }
    return DialectChoice(for: file.sources.map(\.source)).evident
  }

  // MARK: Storing

  func store(_ text: String, inputs: String) throws {
    let work = try cache.workFolder()
    try Data(text.utf8).write(to: work.program)
    _ = try store(work, inputs: inputs, isText: true)
  }

  func store(_ work: WorkFolder, inputs: String, isText: Bool) throws -> URL {
    // Cache entries must be executable, even those that are never run.
    if isText { chmod(work.program.path, 0o700) }
    return try cache.add(work, inputs: inputs)
  }

  // MARK: Keys

  /// Everything that a build depends on, except its dialect. The folder of a source is only included if the source uses
  /// its own path. The processor is included, because a cached program might not run on another machine.
  func inputs(of build: Build, main: String) -> String {
    // A program that uses the shared library contains the library's path, so the cache folder is part of its key.
    let kind = sharesLibrary(build) ? "\(build.kind) in \(cache.folder.path)" : "\(build.kind)"
    let omitted = build.kind == .unoptimized ? "" : CompilerTrial.text(omittedStages)
    let settings = [identity, Machine.processorIdentity, kind + omitted, main, modules.digest, modules.fingerprint]
    let sources = file.sources.flatMap { source in
      let name = source.knowsItsPath ? source.original.standardizedFileURL.path : source.name
      return [name, source.source]
    }
    return (settings + sources).joined(separator: "\n--\n")
  }

  func cacheKey(_ inputs: String, _ dialect: Dialect) -> String { "dialect \(dialect.rawValue)\n\(inputs)" }

  var sharedLibraryInputs: String { "\(identity)\n--\nshared library" }

  // MARK: The compilation log

  /// Logs a build, so that CI can limit the number of builds. Cache hits are logged too, because they would have to be
  /// compiled if the cache were empty.
  func logBuild(_ build: Build, inputs: String) {
    appendToLog("\(build.kind) \(Checksum.name(of: cache.folder.path + inputs))")
  }

  func appendToLog(_ line: @autoclosure () -> String) {
    guard let path = getenv("DISTCHECK_COMPILATION_LOG"), let log = fopen(path, "a") else { return }
    fputs(line() + "\n", log)
    fclose(log)
  }
}
