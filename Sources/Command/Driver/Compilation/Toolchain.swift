import DistCheckReporting
import DistCheckSystem
import Foundation
import Synchronization

/// The installed Swift compiler, and the parts of distcheck that a specification is compiled against.
package struct Toolchain: Sendable {
  package var compiler: URL
  let library: CompiledLibrary
  /// The clang that optimises the LLVM IR of a specification; nil if Swift does all optimisation.
  package var optimizer: URL?
  /// Whether to link with LLD. The default linker needs more time than compiling a small specification does.
  var usesLLD = false

  package static let shared = Result { () throws(CommandError) in try Toolchain() }

  private static let knownVersionText: Mutex<String?> = Mutex(nil)

  private init() throws(CommandError) {
    guard let compiler = Self.find("swiftc") else {
      throw CommandError(.internalError, "swiftc is not on PATH; specifications are compiled with the Swift toolchain")
    }
    self.compiler = compiler
    library = try CompiledLibrary()
    guard Platform.hasMatchingLLVM else { return }
    usesLLD = companion("ld.lld") != nil
    optimizer = companion("clang")
  }

  var files: [String] { [Installation.executable] + library.files }

  /// The parts of distcheck that determine a program: the library, and the code that compiles specifications.
  ///
  /// In a build folder, that code has its own object files. So a change to another part of the command, such as its help
  /// text, leaves the compiled specifications valid.
  var programInputs: [String] { (Installation.driverObjects ?? [Installation.executable]) + library.files }

  /// The compiler's part of the cache key, which is its resolved path. The version is not needed, because only the
  /// compiler that built the library can import it. With a version manager, all toolchains have the same path, so the
  /// cache also checks a program's `SwiftRuntime`.
  var compilerIdentity: String { compiler.resolvingSymlinksInPath().path }

  /// The compiler and the SDK, as a part of a cache key.
  var identity: String { ([compilerIdentity] + [library.sdk?.identity].compactMap(\.self)).joined(separator: "\n") }

  /// The compiler's version, such as `Swift version 6.3.1 (swift-6.3.1-RELEASE)`. Nil if the compiler does not report
  /// it.
  package var version: String? { get async { Self.version(in: await versionText) } }

  /// What the compiler prints about its version and its target; empty if it cannot be run.
  var versionText: String {
    get async {
      if let known = Self.knownVersionText.withLock({ $0 }) { return known }
      guard let result = try? await ChildProcess(compiler.path, ["--version"], role: .disposable).run() else {
        return ""
      }
      if result.isSuccess { Self.knownVersionText.withLock { $0 = result.output } }
      return result.output
    }
  }

  static func version(in text: String) -> String? {
    // In a module file, the version is followed by the language mode (`effective-…`), which is dropped here.
    text.firstMatch(of: /Swift version (\S+)(?: effective-\S+)? (\([^)]*\))/).map { "Swift version \($0.1) \($0.2)" }
  }

  /// An error message if the library was built by a different compiler; nil if the compilers match, or if that is
  /// unknown.
  package var mismatch: String? { get async { mismatch(withVersion: await version) } }

  func mismatch(withVersion found: String?) -> String? {
    guard let built = library.compilerVersion, let found, built != found else { return nil }
    return "distcheck was built with \(built), but \(compiler.path) is \(found); "
      + "put the toolchain that built distcheck first on PATH, or build distcheck again with ./install"
  }

  /// The flags that swiftc would add, for running its frontend directly. They locate the toolchain's own macros, such
  /// as `@TaskLocal`.
  var frontendFlags: [String] {
    guard let frontend = companion("swift-frontend") else { return [] }
    let host = frontend.deletingLastPathComponent().deletingLastPathComponent().path + "/lib/swift/host"
    let servers: [String] = ["so", "dylib"].map { "\(host)/libSwiftInProcPluginServer.\($0)" }
    guard let server = servers.first(where: FileManager.default.fileExists) else { return [] }
    return ["-in-process-plugin-server-path", server, "-plugin-path", "\(host)/plugins"]
  }

  package static func find(_ name: String) -> URL? {
    (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":")
      .map { URL(fileURLWithPath: String($0)).appending(path: name) }
      .first { FileManager.default.isExecutableFile(atPath: $0.path) }
  }

  package func companion(_ name: String) -> URL? {
    let file = compiler.resolvingSymlinksInPath().deletingLastPathComponent().appending(path: name)
    return FileManager.default.isExecutableFile(atPath: file.path) ? file : nil
  }
}
