import DistCheckSystem

/// A file or folder that cannot be used.
public struct FileError: Error, Equatable {
  public var path: String
  public var reason: String
  /// Whether it is not the system that fails: somebody else uses the folder, or what lies there is not ours.
  public var isRefusal = false

  package init(_ path: String, code: Int32 = errno) {
    self.path = path
    reason = String(cString: strerror(code))
  }

  public init(_ path: String, reason: String, isRefusal: Bool = false) {
    self.path = path
    self.reason = reason
    self.isRefusal = isRefusal
  }
}

extension FileError: CustomStringConvertible {
  public var description: String { "\(path): \(reason)" }
}

/// Files that are read or written in one piece.
package enum WholeFile {
  /// A name under which to write a file before it is renamed. Machines that share a folder can have equal process numbers.
  package static func draftName(for path: String) -> String { "\(path).\(UInt64.random(in: .min ... .max))" }

  /// Nil if it cannot be read.
  package static func read(_ path: String) -> [UInt8]? { contents(ofFile: path) }

  package static func write(_ text: String, to path: String) throws(FileError) {
    guard let file = fopen(path, "wb") else { throw FileError(path) }
    let isWritten = fwrite(text, 1, text.utf8.count, file) == text.utf8.count
    guard fclose(file) == 0, isWritten else { throw FileError(path) }
  }
}

public enum Folder {
  /// Makes a folder if it is not there yet.
  ///
  /// - Throws: `FileError` when nothing can be written in it.
  public static func make(_ path: String) throws(FileError) {
    var prefix = path.hasPrefix("/") ? "/" : ""
    for part in path.split(separator: "/") {
      prefix += prefix.isEmpty || prefix.hasSuffix("/") ? part : "/" + part
      if mkdir(prefix, 0o755) != 0 && errno != EEXIST { throw FileError(prefix) }
    }
    var status = stat()
    guard stat(path, &status) == 0 else { throw FileError(path) }
    guard status.st_mode & S_IFMT == S_IFDIR else { throw FileError(path, reason: "is no folder") }
    guard access(path, W_OK) == 0 else { throw FileError(path) }
  }
}
