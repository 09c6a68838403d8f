import DistCheckSystem

/// A file or folder that cannot be used.
@usableFromInline
package struct FileError: Error, Equatable {
  @usableFromInline package var path: String
  @usableFromInline package var reason: String
  /// True if distcheck itself refused to proceed, because another search uses the folder or distcheck did not write the
  /// file. False if a system call failed.
  @usableFromInline package var isRefusal = false

  package init(_ path: String, code: Int32 = errno) {
    self.path = path
    reason = String(cString: strerror(code))
  }

  @usableFromInline
  package init(_ path: String, reason: String, isRefusal: Bool = false) {
    self.path = path
    self.reason = reason
    self.isRefusal = isRefusal
  }
}

extension FileError: CustomStringConvertible {
  @usableFromInline package var description: String { "\(path): \(reason)" }
}

package enum WholeFile {
  /// A temporary name for writing a file before renaming it. It is random, because machines that share a folder can
  /// have equal process IDs.
  package static func draftName(for path: String) -> String { "\(path).\(UInt64.random(in: .min ... .max))" }

  /// The contents of a file, or nil if it cannot be read.
  package static func read(_ path: String) -> [UInt8]? { contents(ofFile: path) }

  package static func write(_ text: String, to path: String) throws(FileError) {
    guard let file = fopen(path, "wb") else { throw FileError(path) }
    let isWritten = fwrite(text, 1, text.utf8.count, file) == text.utf8.count
    guard fclose(file) == 0, isWritten else { throw FileError(path) }
  }
}

package enum Folder {
  /// Creates a folder unless it already exists.
  ///
  /// - Throws: `FileError` if the folder is not writable.
  package static func make(_ path: String) throws(FileError) {
    var prefix = path.hasPrefix("/") ? "/" : ""
    for part in path.split(separator: "/") {
      prefix += prefix.isEmpty || prefix.hasSuffix("/") ? part : "/" + part
      if mkdir(prefix, 0o755) != 0 && errno != EEXIST { throw FileError(prefix) }
    }
    var status = stat()
    guard stat(path, &status) == 0 else { throw FileError(path) }
    guard status.st_mode & S_IFMT == S_IFDIR else { throw FileError(path, reason: "is not a folder") }
    guard access(path, W_OK) == 0 else { throw FileError(path) }
  }
}

/// Calls the C library's `open`. Types that have their own `open` method can use this name instead.
func openFile(_ path: String, _ flags: Int32, _ mode: mode_t) -> Int32 { open(path, flags, mode) }

/// Whether a path still leads to an open file. Links are not followed.
func isFile(_ descriptor: Int32, namedBy path: String) -> Bool {
  var own = stat()
  var named = stat()
  guard fstat(descriptor, &own) == 0, lstat(path, &named) == 0 else { return false }
  return own.st_ino == named.st_ino && own.st_dev == named.st_dev
}

/// Writes all bytes at an offset of a file. If it returns false, `errno` says why.
package func writeFully(_ bytes: UnsafeRawBufferPointer, to descriptor: Int32, at offset: Int) -> Bool {
  var done = 0
  while done < bytes.count {
    let written = pwrite(descriptor, bytes.baseAddress! + done, bytes.count - done, off_t(offset + done))
    if written < 0 && errno == EINTR { continue }
    guard written > 0 else { return false }
    done += written
  }
  return true
}
