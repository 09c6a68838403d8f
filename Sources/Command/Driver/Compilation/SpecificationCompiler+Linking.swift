import DistCheckKernel
import DistCheckReporting
import DistCheckSystem
import Foundation

/// Links a program with distcheck's library, either as a copy of its own or as a shared object in the cache.
extension SpecificationCompiler {
  /// - Parameter library: The result of `sharedLibrary`, or nil to link a copy of the library into the program.
  func linkArguments(sharing library: URL? = nil) -> [String] {
    let linker = toolchain.usesLLD ? ["-use-ld=lld", "-Xlinker", "--build-id=none"] : []
    let flags: [String]
    if let library {
      flags = [library.path] + WrappedFunctions.linkerFlagsForSharing
    } else {
      flags = toolchain.library.linkerFlags + WrappedFunctions.linkerFlags
    }
    return linker + flags.flatMap { ["-Xlinker", $0] }
  }

  func sharesLibrary(_ build: Build) -> Bool {
    [.unoptimized, .object].contains(build.kind) && canShareLibrary
  }

  /// Whether programs can use the shared library. Its path must not contain `$`, because the loader expands names like
  /// `$LIB`.
  private var canShareLibrary: Bool { toolchain.usesLLD && !cache.folder.path.contains("$") }

  /// The library as a shared object, from the cache or newly linked. Nil if it cannot be shared.
  ///
  /// Linking against the shared object takes less than half the time. But calls into it are slower, and it cannot
  /// detect where a specification allocates, so the optimised build links its own copy.
  func sharedLibrary() async throws -> URL? {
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
