import DistCheckKernel
import DistCheckReporting
import DistCheckSystem
import Foundation

/// Finds and stores programs in the cache.
extension SpecificationCompiler {
  // MARK: Lookups

  func cached(_ build: Build) -> Outcome? {
    let inputs = inputs(of: build, main: main(build))
    guard let program = cache.program(for: inputs) else { return nil }

    // The program must only load a shared library that has just been verified as intact.
    if sharesLibrary(build) && cache.program(for: sharedLibraryInputs) == nil { return nil }
    if build.kind != .ir { logBuild(build, inputs: inputs) }
    return Outcome(program: .success(program))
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

  /// Everything that a build depends on. The folder of a source is only included if the source uses its own path.
  /// The processor is included, because a cached program might not run on another machine.
  func inputs(of build: Build, main: String) -> String {
    // A program that uses the shared library contains the library's path, so the cache folder is part of its key.
    let kind = sharesLibrary(build) ? "\(build.kind) in \(cache.folder.path)" : "\(build.kind)"
    let omitted = build.kind == .unoptimized ? "" : CompilerTrial.text(omittedStages)
    let variant = omitted + (file.marksConditions ? " with marked conditions" : "")
    let settings = [identity, Machine.processorIdentity, kind + variant, main, modules.digest, modules.fingerprint]
    let sources = file.sources.flatMap { source in
      let name = source.knowsItsPath ? source.original.standardizedFileURL.path : source.name
      return [name, source.source]
    }
    return (settings + sources).joined(separator: "\n--\n")
  }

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
