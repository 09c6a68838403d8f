import DistCheckSystem
import Foundation

extension SpecificationCompiler {
  /// What makes the compiler link a specification with the library.
  ///
  /// - Parameter library: What `sharedLibrary` has made; nil for a program with a copy of its own.
  func linkArguments(sharing library: URL? = nil) -> [String] {
    let linker = toolchain.usesLLD ? ["-use-ld=lld", "-Xlinker", "--build-id=none"] : []
    let flags = library.map { [$0.path] } ?? toolchain.library.linkerFlags + Platform.linkerFlagsForAllocations
    return linker + (library == nil ? toolchain.library.objects : []) + flags.flatMap { ["-Xlinker", $0] }
  }

  /// The loader would replace `$LIB` and the like in the library's path.
  var canShareLibrary: Bool { toolchain.usesLLD && !cache.folder.path.contains("$") }

  /// The library as a shared object, from the cache or newly linked; nil where there can be none.
  ///
  /// A program is linked with it in less than half the time. But calls into it are slower, and it cannot tell where a
  /// specification allocates, so the optimised build has a copy of its own.
  func sharedLibrary() async throws -> URL? {
    guard canShareLibrary else { return nil }
    if let library = cache.program(for: sharedLibraryInputs) { return library }
    let work = try cache.workFolder()
    // The compiler wants an input of its own, and an archive goes straight to the linker.
    let input =
      toolchain.library.objects.isEmpty ? [try work.write("", to: "Empty.swift"), "-module-name", "Empty"] : []
    let arguments = ["-emit-library", "-Xlinker", "--strip-all", "-o", work.program.path] + input + linkArguments()
    guard try await run(toolchain.compiler, arguments, in: work).isSuccess else { return nil }
    return try cache.add(work, inputs: sharedLibraryInputs)
  }
}
