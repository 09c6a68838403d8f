import DistCheckSystem
import Foundation

/// The folder in which the Swift compiler keeps the C modules that it has compiled. Without one, nothing compiles.
enum ModuleCache {
  static let folderName: String = ".modules"

  /// Whether the compiler can write to its default folder. It cannot under `docker run --user`, for example.
  static let isDefaultUsable: Bool = defaultPath.map(canBeWritten) ?? false

  /// Follows the compiler's rules on Linux. Nil if the environment names no absolute path.
  private static var defaultPath: String? {
    let environment = ProcessInfo.processInfo.environment
    if let path = environment["CLANG_MODULE_CACHE_PATH"] { return path.hasPrefix("/") ? path : nil }
    if let path = environment["XDG_CACHE_HOME"] { return path.hasPrefix("/") ? "\(path)/clang/ModuleCache" : nil }
    guard let home = environment["HOME"], home.hasPrefix("/") else { return nil }
    return "\(home)/.cache/clang/ModuleCache"
  }

  private static func canBeWritten(_ path: String) -> Bool {
    var parts = path.split(separator: "/")
    var existing: String { "/" + parts.joined(separator: "/") }
    var status = stat()
    while lstat(existing, &status) != 0 && !parts.isEmpty { parts.removeLast() }

    // The trailing slash makes `access` fail unless the path is a folder.
    return access("\(existing)/", W_OK | X_OK) == 0
  }
}
