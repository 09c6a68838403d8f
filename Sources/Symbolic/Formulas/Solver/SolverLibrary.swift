import DistCheckSystem
import Synchronization

/// Finds and loads the Z3 library, if it is installed on this machine.
///
/// `DISTCHECK_Z3` can name the library file. Otherwise the folders in `LD_LIBRARY_PATH` are searched in order, followed
/// by the system's folders. The file name contains a version, so the dynamic loader cannot simply be asked for it by
/// name.
package enum SolverLibrary {
  /// The library is loaded once, and never changed or closed.
  nonisolated(unsafe) private static let loaded = load()

  static var handle: UnsafeMutableRawPointer? { loaded.handle }

  /// One line that says why the library that `DISTCHECK_Z3` names cannot be used. No other copy is tried then.
  package static var problem: String? { loaded.problem }

  package static var absence: String {
    problem ?? "proofs need the Z3 library, which was not found; install it with: \(Platform.installZ3)"
  }

  /// After a crash, Z3 answers no more queries in that proof.
  package static var hasCrashed: Bool { SolverThread.hasCrashed.load(ordering: .relaxed) }

  /// The version of Z3, such as `4.8.12`. Nil if the library is not available.
  package static var version: String? {
    typealias GetVersion =
      @convention(c) (
        UnsafeMutablePointer<UInt32>, UnsafeMutablePointer<UInt32>, UnsafeMutablePointer<UInt32>,
        UnsafeMutablePointer<UInt32>
      ) -> Void
    guard let handle, let function = dlsym(handle, "Z3_get_version") else { return nil }
    var major: UInt32 = 0
    var minor: UInt32 = 0
    var build: UInt32 = 0
    var revision: UInt32 = 0
    unsafeBitCast(function, to: GetVersion.self)(&major, &minor, &build, &revision)
    return "\(major).\(minor).\(build)"
  }

  // MARK: Loading

  private typealias Attempt = (handle: UnsafeMutableRawPointer?, problem: String?)

  private static func load() -> Attempt {
    if let chosen = variable("DISTCHECK_Z3") {
      let attempt = load(chosen)
      return (attempt.handle, attempt.problem.map { "DISTCHECK_Z3=\(chosen): \($0)" })
    }
    for path in candidates {
      if let handle = load(path).handle { return (handle, nil) }
    }
    return (nil, nil)
  }

  private static func load(_ path: String) -> Attempt {
    guard let handle = dlopen(path, RTLD_NOW) else {
      let reason = dlerror().map { String(cString: $0) } ?? "unknown reason"
      return (nil, "cannot be loaded: \(reason.trimmingPrefix("\(path): "))")
    }
    guard dlsym(handle, "Z3_eval_smtlib2_string") != nil else {
      dlclose(handle)
      return (nil, "is not a Z3 library, or is older than version 4.8")
    }
    return (handle, nil)
  }

  private static func variable(_ name: String) -> String? {
    getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
  }

  // MARK: Finding

  /// The paths to try, in the dynamic loader's search order. Bare names follow the known folders, to cover folders that
  /// only the loader knows.
  private static var candidates: [String] {
    let chosen = (variable("LD_LIBRARY_PATH") ?? "").split { $0 == ":" || $0 == ";" }.map(String.init)
    let system = [
      "/usr/local/lib", "/usr/lib/x86_64-linux-gnu", "/usr/lib/aarch64-linux-gnu", "/usr/lib64", "/lib64", "/usr/lib",
      "/lib",
    ]
    return chosen.flatMap { libraries(among: files(in: $0)) } + libraries(among: cachedFiles)
      + system.flatMap { libraries(among: files(in: $0)) } + ["libz3.so.4", "libz3.so", "libz3.dylib"]
      + ["/opt/homebrew", "/usr/local", "/opt/local"].map { "\($0)/lib/libz3.dylib" }
  }

  /// The paths whose file names match Z3's library, with the highest version first.
  private static func libraries(among paths: [String]) -> [String] {
    let versions = paths.compactMap { path -> (path: String, version: [Int])? in
      let parts = path.split(separator: "/").last?.split(separator: ".") ?? []
      let version = parts.dropFirst(2).compactMap { Int($0) }
      return parts.starts(with: ["libz3", "so"]) && version.count == parts.count - 2 ? (path, version) : nil
    }
    return versions.sorted { $1.version.lexicographicallyPrecedes($0.version) }.map(\.path)
  }

  private static func files(in folder: String) -> [String] {
    names(inFolder: folder).filter { $0.hasPrefix("libz3") }.map { "\(folder)/\($0)" }
  }

  /// The paths in the cache of glibc's loader. Every format of that file stores them as null-terminated strings.
  private static var cachedFiles: [String] {
    let bytes = contents(ofFile: "/etc/ld.so.cache") ?? []
    return bytes.split(separator: 0).filter { $0.first == UInt8(ascii: "/") }.map {
      String(decoding: $0, as: UTF8.self)
    }
  }
}
