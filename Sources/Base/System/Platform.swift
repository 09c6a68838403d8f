/// The flags, programs and hints that differ between Linux and macOS.
package enum Platform {
  #if os(Linux)
    /// Whether LLVM's linker and clang come with the Swift compiler, and are built from the same LLVM.
    package static let hasMatchingLLVM = true
    /// Routes a specification's allocations through a function of the engine, which can report where they happen.
    package static let linkerFlagsForAllocations = ["--wrap=swift_allocObject"]
    /// Flags that link all objects of an archive. Some objects hold only conformances, which nothing refers to.
    package static func linkerFlags(wholeArchive path: String) -> [String] {
      ["--whole-archive", path, "--no-whole-archive"]
    }
    package static let compilerFlags: [String] = []
    /// The program that prints the path of the SDK, or nil if the platform needs none.
    package static let sdkFinder: String? = nil
    /// The program that opens a URL in the user's browser, or nil if there is no display.
    package static var opener: String? {
      getenv("DISPLAY") != nil || getenv("WAYLAND_DISPLAY") != nil ? "/usr/bin/xdg-open" : nil
    }
    package static let installZ3 = "apt-get install libz3-4"
    package static let installGraphviz = "apt-get install graphviz"
    package static let installMPI = "apt-get install mpich libmpich-dev"
    package static let standardMPILibrary = "libmpi_abi.so.1"
  #else
    package static let hasMatchingLLVM = false
    package static let linkerFlagsForAllocations: [String] = []
    package static func linkerFlags(wholeArchive path: String) -> [String] { ["-force_load", path] }
    /// Targets the macOS release that the package names, because a compiler may assume an older one.
    package static let compilerFlags = ["-target", "\(isARM ? "arm64" : "x86_64")-apple-macosx26.0"]
    package static let sdkFinder: String? = "/usr/bin/xcrun"
    package static let opener: String? = "/usr/bin/open"
    package static let installZ3 = "brew install z3"
    package static let installGraphviz = "brew install graphviz"
    package static let installMPI = "brew install mpich"
    package static let standardMPILibrary = "libmpi_abi.1.dylib"
  #endif

  #if arch(x86_64)
    private static let isARM = false
  #else
    private static let isARM = true
  #endif

  /// Flags that compile a specification for this machine's processor only.
  ///
  /// On arm64, `-mcpu=native` can choose SVE instructions that the system has disabled. The default target already has
  /// the vector instructions that a specification can use.
  package static let nativeProcessorFlags: [String] = isARM ? [] : ["-Xcc", "-march=native"]
}

/// A trivial type with the same unused bit patterns as an `Array`. With Objective-C, an array has no spare bits.
#if os(Linux)
  @usableFromInline package typealias TrivialArrayLookalike = Unmanaged<NativeObject>
  @usableFromInline package final class NativeObject {}
#else
  @usableFromInline package typealias TrivialArrayLookalike = @convention(c) () -> Void
#endif
