import DistCheckSystem

/// Ensures that only one search at a time writes its spill files, or its checkpoints, to a folder.
///
/// The lock is a file that is locked with `flock`, holds the process ID, and is removed on release. The system releases
/// the lock if the process dies for any reason, and the next search takes over the leftover file. On a file system
/// without locks, as on some clusters, nothing keeps a second search out.
package final class FolderLock {
  /// One search may lock the same folder for both purposes.
  package enum Purpose: String {
    case spill, checkpoint
  }

  private static let signature = "distcheck "
  /// Locking is retried, because a process that was just killed takes a moment to exit.
  private static let attempts = 20
  private static let retryDelay: UInt32 = 50_000  // microseconds

  private let path: String
  private let descriptor: Int32

  /// - Throws: `FileError`. If another search holds the lock, the error is a refusal that names its process ID.
  package init(_ folder: String, for purpose: Purpose) throws(FileError) {
    path = "\(folder)/.distcheck-\(purpose.rawValue)-lock"
    var taken: Int32?
    for attempt in 1...Self.attempts where taken == nil {
      let descriptor = try Self.open(path)
      if flock(descriptor, LOCK_EX | LOCK_NB) == 0 || [ENOLCK, ENOSYS, EOPNOTSUPP].contains(errno) {
        // The previous holder unlinks the file before releasing it. A lock on an unlinked file would exclude nobody.
        if isFile(descriptor, namedBy: path) { taken = descriptor } else { close(descriptor) }
        continue
      }
      let code = errno
      defer { close(descriptor) }
      guard code == EWOULDBLOCK || code == EINTR else { throw FileError(path, code: code) }
      if attempt == Self.attempts { break }
      usleep(Self.retryDelay)
    }

    guard let taken else {
      throw FileError(
        folder, reason: "another search is using this folder\(Self.holder(path).map { " (process \($0))" } ?? "")",
        isRefusal: true)
    }
    descriptor = taken
    let text = Array("\(Self.signature)\(getpid())\n".utf8)
    guard ftruncate(taken, 0) == 0, pwrite(taken, text, text.count, 0) == text.count else {
      throw FileError(path)
    }
  }

  deinit {
    unlink(path)
    close(descriptor)
  }

  private static func open(_ path: String) throws(FileError) -> Int32 {
    let descriptor = openFile(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else {
      throw errno == ELOOP ? FileError(path, reason: "is a symbolic link", isRefusal: true) : FileError(path)
    }
    var status = stat()
    fstat(descriptor, &status)
    guard status.st_mode & S_IFMT == S_IFREG, status.st_size == 0 || text(descriptor).hasPrefix(signature) else {
      close(descriptor)
      throw FileError(path, reason: "was not created by distcheck", isRefusal: true)
    }
    return descriptor
  }

  private static func text(_ descriptor: Int32) -> String {
    var bytes = [UInt8](repeating: 0, count: 64)
    let count = pread(descriptor, &bytes, bytes.count, 0)
    return String(decoding: bytes.prefix(max(0, count)), as: UTF8.self)
  }

  private static func holder(_ path: String) -> Int? {
    let descriptor = openFile(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    return Int(text(descriptor).dropFirst(signature.count).prefix { $0.isNumber })
  }
}
