import Foundation

extension SpecificationCompiler {
  /// What makes the compiler link a specification with the library.
  ///
  /// - Parameter library: What `sharedLibrary` has made; nil for a program with a copy of its own.
  func linkArguments(sharing library: URL? = nil) -> [String] {
    let linker = toolchain.usesLLD ? ["-use-ld=lld", "-Xlinker", "--build-id=none"] : []
    return linker + (library.map { ["-Xlinker", $0.path] } ?? toolchain.objects + Self.watchesAllocations)
  }

  /// Has what the specification allocates go through a function of the engine's, which can say where that was. The linkers
  /// of other systems have no such option.
  #if os(Linux)
    private static let watchesAllocations = ["-Xlinker", "--wrap=swift_allocObject"]
  #else
    private static let watchesAllocations: [String] = []
  #endif

  /// The library as a shared object, from the cache or newly linked in the background; nil where there can be none.
  ///
  /// A program is linked with it in less than half the time. But it cannot tell the line of a fault or of an allocation, so
  /// this is for builds that run in the background.
  func sharedLibrary(for file: SpecificationFile) async throws -> URL? {
    // The loader would replace `$LIB` and the like in its path.
    guard toolchain.usesLLD, !cache.folder.path.contains("$") else { return nil }
    let inputs = "\(toolchain.identity)\n--\nshared library"
    if let library = cache.program(for: inputs) { return library }
    let work = try cache.workFolder()
    defer { try? FileManager.default.removeItem(at: work) }
    let arguments = ["-emit-library", "-Xlinker", "--strip-all", "-o", "\(work.path)/program"] + linkArguments()
    let status = try await run(toolchain.compiler, arguments, file, inBackground: true).status
    return status.isSuccess ? try cache.add(work, inputs: inputs) : nil
  }
}
