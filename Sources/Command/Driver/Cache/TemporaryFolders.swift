import DistCheckReporting
import DistCheckSystem
import Foundation
import Synchronization

/// A temporary folder for this process only, which is removed when the command ends.
package enum PrivateFolder {
  private static let made: Mutex<[URL]> = Mutex([])

  /// Creates a folder in `TMPDIR`, or in one of the system's temporary folders if that fails.
  ///
  /// - Parameter forPrograms: Whether programs will be run from the folder, which rules out `noexec` mounts.
  package static func make(forPrograms: Bool = false) throws(CommandError) -> URL {
    let preferred = ProcessInfo.processInfo.environment["TMPDIR"] ?? ""
    let system = ["/tmp", "/var/tmp"]
    let parents = preferred.isEmpty || system.first == preferred ? system : [preferred] + system
    var problems: [String] = []

    for parent in parents {
      if forPrograms && runsNoPrograms(parent) {
        problems.append("\(parent): mounted with noexec")
        continue
      }

      var template = Array("\(parent)/distcheck-XXXXXX".utf8CString)
      guard mkdtemp(&template) != nil else {
        let reason = SystemError()
        problems.append("\(parent): \(reason)")
        continue
      }

      let path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
      let folder = URL(fileURLWithPath: path)
      made.withLock { $0.append(folder) }
      return folder
    }

    let purpose = forPrograms ? "write to and run programs from" : "write to"
    throw CommandError(
      .internalError,
      "cannot create a temporary folder (\(problems.joined(separator: ", "))); "
        + "set TMPDIR to a folder that you can \(purpose)")
  }

  static func write(_ text: String, to name: String) throws(CommandError) -> URL {
    let folder = try make()
    let file = folder.appending(path: name)
    do {
      try Data(text.utf8).write(to: file)
    } catch {
      let parent = folder.deletingLastPathComponent().path
      throw CommandError(
        .internalError,
        "\(parent): cannot write a temporary file: \(systemReason(error)); set TMPDIR to another folder")
    }
    return file
  }

  package static func removeAll() {
    made.withLock { made in
      for folder in made { try? FileManager.default.removeItem(at: folder) }
      made = []
    }
  }
}

/// A folder to compile in, on the same file system as the entries of the cache. It becomes an entry, or is removed.
final class WorkFolder: Sendable {
  let url: URL
  static let scratchName = "scratch"

  init(_ url: URL) {
    // The compiler removes `..` and the like from the paths that it is given, and its messages are recognised by path.
    let resolved = realpath(url.path, nil)
    defer { free(resolved) }
    self.url = resolved.map { URL(fileURLWithPath: String(cString: $0)) } ?? url
    mkdir(scratch.path, 0o700)
  }

  deinit { try? FileManager.default.removeItem(at: url) }

  var program: URL { url.appending(path: "program") }
  /// The folder for everything that is not part of a cache entry: sources, object files and the compiler's temporary
  /// files.
  var scratch: URL { url.appending(path: Self.scratchName) }

  func write(_ text: String, to name: String) throws(CommandError) -> String {
    let file = scratch.appending(path: name)
    do { try Data(text.utf8).write(to: file) } catch {
      throw CommandError(.internalError, "\(url.path): cannot be written: \(systemReason(error))")
    }
    return file.path
  }
}
