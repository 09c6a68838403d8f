import DistCheckReporting
import DistCheckSystem
import Foundation

/// The cache of compiled specifications, keyed by all their inputs: contents, sizes, flags, compiler and distcheck
/// itself.
///
/// An entry is created by renaming a finished folder, so it is never half-written, and several distcheck processes can
/// share one cache. Changes are made under a lock on the folder, and an entry is never removed while another process
/// uses it. If the folder cannot be used, this command uses a private temporary folder instead.
final class SpecificationCache: @unchecked Sendable {
  /// The limits on the number of entries and on the total size of their programs. The least recently used entries are
  /// evicted first. A program that is linked with a debug build of the library is much larger.
  private static let maxEntries = 1000
  private static let maxBytes: Int = (Product.isOptimized ? 4 : 8) << 30

  static let shared = Result { try SpecificationCache() }.mapError(CommandError.init)

  private let lock = NSLock()
  private var current: URL
  private var isPrivate = false
  private var toolchainIdentity: String?
  /// The entries that this command has verified or made. Only the last few are kept, since each holds a file open.
  private var leases: [(inputs: String, lease: CacheEntry.Lease)] = []
  private static let leaseLimit = 32

  private init() throws {
    do {
      let path = try CacheFolder.path()
      try CacheFolder.prepare(path)
      current = URL(fileURLWithPath: path)
    } catch let error as CacheFolder.Unusable {
      current = try Self.privateFolder(error.reason)
      isPrivate = true
    }
  }

  private static func privateFolder(_ reason: String) throws(CommandError) -> URL {
    Terminal.complain("\(reason); using a temporary folder instead; set DISTCHECK_CACHE to choose a folder")
    return try PrivateFolder.make(forPrograms: true)
  }

  var folder: URL { lock.withLock { current } }

  /// The folder for the compiler's module cache, or nil to use the compiler's default.
  ///
  /// The default is also avoided when distcheck's own cache folder is unusable, because it is then likely to be
  /// unusable for the same reason.
  var moduleCache: URL? {
    lock.withLock { isPrivate || !ModuleCache.isDefaultUsable ? current.appending(path: ModuleCache.folderName) : nil }
  }

  /// A string that changes when the compiler or the contents of `Toolchain.programInputs` change. The timestamps of
  /// those files do not affect it.
  func identity(of toolchain: Toolchain) -> String {
    lock.withLock {
      if let toolchainIdentity { return toolchainIdentity }

      let digest = ContentDigest.of(toolchain.programInputs, rememberedIn: current)
      let identity = "\(toolchain.identity)\ndistcheck \(digest)"
      toolchainIdentity = identity
      return identity
    }
  }

  func program(for inputs: String) -> URL? {
    if let found = lock.withLock({ leases.last { $0.inputs == inputs } }) { return found.lease.program }
    return CacheEntry(inputs: inputs, in: folder).lease(inputs: inputs).map { keep($0, inputs) }
  }

  private func keep(_ lease: CacheEntry.Lease, _ inputs: String) -> URL {
    lock.withLock {
      if leases.count == Self.leaseLimit { leases.removeFirst() }
      leases.append((inputs, lease))
    }
    return lease.program
  }

  func workFolder() throws(CommandError) -> WorkFolder {
    let work = folder.appending(path: CacheFolder.workName)
    if mkdir(work.path, 0o700) == 0 { return WorkFolder(work) }
    let reason = String(cString: strerror(errno))
    if !lock.withLock({ isPrivate }) {
      let fallback = try Self.privateFolder("\(folder.path): cannot cache compiled specifications here: \(reason)")
      lock.withLock {
        current = fallback
        isPrivate = true
      }
      return try workFolder()
    }
    throw CommandError(.internalError, "\(folder.path): cannot cache compiled specifications here: \(reason)")
  }

  /// Turns a work folder into a cache entry, and returns the new location of its program.
  func add(_ work: WorkFolder, inputs: String) throws(CommandError) -> URL {
    do { try CacheEntry.writeManifest(inputs: inputs, in: work.url) } catch { throw cannotBeKept(systemReason(error)) }
    Self.removeScratch(in: work.url)
    let (lease, reason) = locked { () -> (CacheEntry.Lease?, String) in
      let entry = CacheEntry(inputs: inputs, in: folder)
      // The lock may not work across machines. But renaming never replaces an existing entry, so the second process to
      // finish uses the entry of the first.
      _ = rename(work.url.path, entry.folder.path)
      if let lease = entry.lease(inputs: inputs) { return (lease, "") }
      entry.clear()
      let reason =
        rename(work.url.path, entry.folder.path) == 0
        ? "the file changed after it was written" : String(cString: strerror(errno))
      return (entry.lease(inputs: inputs), reason)
    }
    guard let lease else { throw cannotBeKept(reason) }
    defer { locked { evict() } }
    return keep(lease, inputs)
  }

  private func cannotBeKept(_ reason: String) -> CommandError {
    CommandError(.internalError, "\(folder.path): the compiled specification cannot be saved: \(reason)")
  }

  /// Runs `body` while other distcheck processes are locked out of changing the folder. If the folder cannot be locked,
  /// the cache relies on atomic renames alone.
  private func locked<T>(_ body: () -> T) -> T {
    let descriptor = open(folder.path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    defer { if descriptor >= 0 { close(descriptor) } }
    if descriptor >= 0 { flock(descriptor, LOCK_EX) }
    return body()
  }

  private func evict() {
    let path = folder.path
    let names = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
    func lastUse(_ name: String) -> Int {
      var status = stat()
      let isFolder = lstat("\(path)/\(name)", &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
      return isFolder ? status.modificationTime.tv_sec : Int.max
    }

    for name in names {
      // Remove work folders that killed processes have left behind, on this machine or on another that shares the
      // cache.
      guard let worker = CacheFolder.worker(name), kill(worker, 0) != 0, errno == ESRCH else { continue }
      if lastUse(name) < time(nil) - 3600 { removeWork(name) }
    }

    let entries = names.filter(CacheEntry.isName).map { (name: $0, time: lastUse($0)) }.sorted { $0.time > $1.time }
    var bytes = 0
    for (count, entry) in entries.enumerated() {
      var status = stat()
      if lstat("\(path)/\(entry.name)/program", &status) == 0 { bytes += Int(status.st_size) }
      if count >= Self.maxEntries || bytes > Self.maxBytes { CacheEntry(folder.appending(path: entry.name)).remove() }
    }
  }

  /// On macOS, the compiler also leaves a folder of debug information.
  private static func removeScratch(in work: URL) {
    for name in [WorkFolder.scratchName, "program.dSYM"] {
      try? FileManager.default.removeItem(at: work.appending(path: name))
    }
  }

  /// Removes the files that a compilation leaves in its work folder. Any other files are left alone.
  private func removeWork(_ name: String) {
    let work = folder.appending(path: name)
    Self.removeScratch(in: work)
    for file in ["program", "manifest"] { unlink(work.appending(path: file).path) }
    rmdir(work.path)
  }
}
