import DistCheckReporting
import Foundation

/// A folder to compile in, on the same file system as the entries of the cache. It becomes an entry, or is removed.
final class WorkFolder: Sendable {
  let url: URL
  static let scratchName = "scratch"

  init(_ url: URL) {
    self.url = url
    mkdir(scratch.path, 0o700)
  }

  deinit { try? FileManager.default.removeItem(at: url) }

  var program: URL { url.appending(path: "program") }
  /// For sources, objects and the compiler's temporary files: all that is no part of an entry.
  var scratch: URL { url.appending(path: Self.scratchName) }

  /// Writes a file of `scratch`, and returns its path.
  func write(_ text: String, to name: String) throws(CommandError) -> String {
    let file = scratch.appending(path: name)
    do { try Data(text.utf8).write(to: file) } catch {
      throw CommandError(.internalFault, "\(url.path): cannot be written: \(systemReason(error))")
    }
    return file.path
  }
}
