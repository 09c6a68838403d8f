import DistCheckSystem
import Synchronization

/// The library of Z3, if there is one on this machine.
///
/// `DISTCHECK_Z3` names the file. Without that variable, the first folder of `LD_LIBRARY_PATH` that has the library
/// provides it, and then the system. The name of the file has a version in it, so the loader cannot be asked by name.
public enum SolverLibrary {
  /// Loaded once, and never changed or closed.
  nonisolated(unsafe) private static let loaded = load()

  static var handle: UnsafeMutableRawPointer? { loaded.handle }

  /// One line that says why the library that `DISTCHECK_Z3` names cannot be used. No other copy is tried then.
  package static var problem: String? { loaded.problem }

  /// What to say if a proof finds no solver.
  package static var absence: String {
    problem ?? "proofs need the library of Z3; install the package libz3-4, or libz3-dev"
  }

  /// Whether Z3 has crashed in this process. It then answers no query of that proof any more.
  package static var hasCrashed: Bool { SolverThread.hasCrashed.load(ordering: .relaxed) }

  /// `4.8.12`; nil where there is none.
  public static var version: String? {
    typealias GetVersion =
      @convention(c) (
        UnsafeMutablePointer<UInt32>, UnsafeMutablePointer<UInt32>, UnsafeMutablePointer<UInt32>,
        UnsafeMutablePointer<UInt32>
      ) -> Void
    guard let handle, let function = dlsym(handle, "Z3_get_version") else { return nil }
    var (major, minor, build, revision): (UInt32, UInt32, UInt32, UInt32) = (0, 0, 0, 0)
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
      return (nil, "is not the library of Z3 in version 4.8 or later")
    }
    return (handle, nil)
  }

  private static func variable(_ name: String) -> String? {
    getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
  }

  // MARK: Finding

  /// In the order of the loader. The bare names come last, for the folders that only the loader knows of.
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

  /// The paths that are named as Z3's library is, the highest version first.
  private static func libraries(among paths: [String]) -> [String] {
    let versions = paths.compactMap { path -> (path: String, version: [Int])? in
      let parts = path.split(separator: "/").last?.split(separator: ".") ?? []
      let version = parts.dropFirst(2).compactMap { Int($0) }
      return parts.starts(with: ["libz3", "so"]) && version.count == parts.count - 2 ? (path, version) : nil
    }
    return versions.sorted { $1.version.lexicographicallyPrecedes($0.version) }.map(\.path)
  }

  /// The paths in a folder that can be the library.
  private static func files(in folder: String) -> [String] {
    names(inFolder: folder).filter { $0.hasPrefix("libz3") }.map { "\(folder)/\($0)" }
  }

  /// The paths in the cache of glibc's loader. Every format of that file holds them as strings that end with a zero.
  private static var cachedFiles: [String] {
    let bytes = contents(ofFile: "/etc/ld.so.cache") ?? []
    return bytes.split(separator: 0).filter { $0.first == UInt8(ascii: "/") }.map {
      String(decoding: $0, as: UTF8.self)
    }
  }
}
