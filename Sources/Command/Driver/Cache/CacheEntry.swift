import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckSystem
import Foundation

/// A compiled specification in the cache: a folder with the program, a manifest, and cached facts about its models.
///
/// The folder's name is a hash of the inputs. The manifest holds the full inputs, and the program's size and checksum.
/// It is checked before the program is used, so a hash collision or a damaged file causes a recompilation, never a
/// wrong verdict. A folder without such a manifest is never treated as an entry, and never evicted.
package struct CacheEntry {
  let folder: URL

  package static let notePrefix = "compared-"
  package static let reductionPrefix = "reduction-"
  private static let magic = "distcheck entry 1"

  private var program: URL { folder.appending(path: "program") }
  private var manifest: URL { folder.appending(path: "manifest") }

  init(inputs: String, in cache: URL) { folder = cache.appending(path: Checksum.name(of: inputs)) }
  init(_ folder: URL) { self.folder = folder }

  static func isName(_ name: String) -> Bool {
    (1...13).contains(name.utf8.count) && name.utf8.allSatisfy { (48...57).contains($0) || (97...122).contains($0) }
  }

  // MARK: Using an entry

  /// A program that is in use. No distcheck process removes the program while its lease exists.
  struct Lease: Sendable {
    let program: URL
    /// The open manifest file, which holds a shared lock on the cache entry.
    let manifest: Descriptor
  }

  /// Leases the program. Returns nil unless the entry is intact, was built from these inputs, and belongs to this user.
  func lease(inputs: String) -> Lease? {
    guard isOwn(folder, S_IFDIR), isOwn(program, S_IFREG), access(program.path, X_OK) == 0,
      let descriptor = openManifest(lock: LOCK_SH),
      let data = try? Data(contentsOf: program, options: .alwaysMapped),
      text(descriptor) == Self.manifest(inputs: inputs, program: data, in: folder)
    else { return nil }
    utimensat(AT_FDCWD, folder.path, nil, 0)
    return Lease(program: program, manifest: descriptor)
  }

  static func writeManifest(inputs: String, in work: URL) throws {
    let program = try Data(contentsOf: work.appending(path: "program"), options: .alwaysMapped)
    try Data(manifest(inputs: inputs, program: program, in: work).utf8).write(to: work.appending(path: "manifest"))
  }

  private static func manifest(inputs: String, program: Data, in folder: URL) -> String {
    // A program whose runtime has been removed or replaced no longer matches its manifest, and is compiled again.
    let runtime = SwiftRuntime.identity(loadedBy: program).map { " \(Checksum.name(of: $0))" } ?? ""
    let facts = (try? Data(contentsOf: folder.appending(path: factsName))).map { " \(Checksum.ofFile($0))" } ?? ""
    return "\(magic)\nprogram \(program.count) \(Checksum.ofFile(program))\(runtime)\(facts)\n\(inputs)"
  }

  /// Whether the file has the given type and belongs to this user. A folder must also not be writable by anyone else.
  /// Symbolic links are not followed.
  private func isOwn(_ file: URL, _ kind: mode_t) -> Bool {
    var status = stat()
    guard lstat(file.path, &status) == 0, status.st_mode & S_IFMT == kind, status.st_uid == geteuid() else {
      return false
    }
    return kind != S_IFDIR || status.st_mode & 0o022 == 0
  }

  private func openManifest(lock: Int32) -> Descriptor? {
    // NFS can lock a file only if it is open for writing. But the cache may be read-only, so fall back to reading.
    let flags = O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC
    var descriptor = open(manifest.path, O_RDWR | flags)
    if descriptor < 0 { descriptor = open(manifest.path, O_RDONLY | flags) }
    guard descriptor >= 0 else { return nil }
    let file = Descriptor(descriptor)
    var status = stat()
    // A process that removes an entry holds the lock until the manifest is unlinked. On a file system without locks, an
    // entry counts as in use for a day after its last use.
    let isFree = flock(descriptor, lock) == 0 || errno != EWOULDBLOCK && (lock & LOCK_SH != 0 || !wasUsedToday)
    guard isFree, fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
    return status.st_nlink > 0 ? file : nil
  }

  private var wasUsedToday: Bool {
    var status = stat()
    return lstat(folder.path, &status) == 0 && status.modificationTime.tv_sec > time(nil) - 86_400
  }

  private func text(_ descriptor: Descriptor) -> String? {
    let handle = FileHandle(fileDescriptor: descriptor.number, closeOnDealloc: false)
    return (try? handle.readToEnd()).flatMap { String(validating: $0, as: UTF8.self) }
  }

  // MARK: Facts about the code

  private static let factsName: String = "facts"

  static func write(_ facts: [CodeFacts], in work: URL) throws {
    try Data(try JSON(encoding: facts).description.utf8).write(to: work.appending(path: factsName))
  }

  /// What was found in the code of a program. The manifest covers these facts, because a verdict relies on them.
  package static func codeFacts(of program: URL) throws(CommandError) -> [CodeFacts] {
    let file = program.deletingLastPathComponent().appending(path: factsName)
    guard let text = try? String(contentsOf: file, encoding: .utf8),
      let facts = try? JSON(parsing: text)?.decoded(as: [CodeFacts].self)
    else { throw CommandError(.internalError, "\(file.path): cannot be read") }
    return facts
  }

  // MARK: Cached model descriptions

  package static func models(of program: URL) -> [Event.ModelDescription]? {
    guard let text = try? String(contentsOf: modelsFile(program), encoding: .utf8) else { return nil }
    return try? JSON(parsing: text)?.decoded(as: [Event.ModelDescription].self)
  }

  package static func keep(_ models: [Event.ModelDescription], of program: URL) {
    guard let json = try? JSON(encoding: models) else { return }
    try? Data(json.description.utf8).write(to: modelsFile(program), options: .atomic)
  }

  private static let modelsName = "models"

  private static func modelsFile(_ program: URL) -> URL {
    program.deletingLastPathComponent().appending(path: modelsName)
  }

  // MARK: Removal

  /// Whether the folder has a valid manifest, written by this version of distcheck or an earlier one.
  var isEntry: Bool { validManifest(lock: LOCK_SH | LOCK_NB) != nil }

  private func validManifest(lock: Int32) -> Descriptor? {
    guard isOwn(folder, S_IFDIR), let file = openManifest(lock: lock), let text = text(file) else { return nil }
    // The inputs follow the line that describes the program. Earlier versions had no magic line before it.
    let lines = text.split(separator: "\n", maxSplits: text.hasPrefix("\(Self.magic)\n") ? 2 : 1)
    guard let inputs = lines.last, lines.dropLast().last?.hasPrefix("program ") == true else { return nil }
    return Checksum.name(of: inputs) == folder.lastPathComponent ? file : nil
  }

  /// Removes the entry's files if it is a valid entry that is not in use. Any other files are left alone, and so is the
  /// folder that contains them.
  func remove() {
    if let locked = validManifest(lock: LOCK_EX | LOCK_NB) { withExtendedLifetime(locked) { removeFiles() } }
  }

  /// Removes or renames whatever occupies the path of a new entry, such as a damaged entry or a symbolic link.
  func clear() {
    var status = stat()
    guard lstat(folder.path, &status) == 0 else { return }
    if status.st_mode & S_IFMT == S_IFLNK {
      unlink(folder.path)
      return
    }
    if status.st_mode & S_IFMT == S_IFDIR { removeFiles() }
    let aside = folder.deletingLastPathComponent().appending(path: "damaged-\(UInt32.random(in: 0...UInt32.max))")
    rename(folder.path, aside.path)
  }

  private func removeFiles() {
    unlink(manifest.path)
    if unlink(program.path) != 0 { rmdir(program.path) }
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    let prefixes = [Self.notePrefix, Self.reductionPrefix]
    for name in names
    where [Self.modelsName, Self.factsName].contains(name) || prefixes.contains(where: name.hasPrefix) {
      unlink(folder.appending(path: name).path)
    }
    rmdir(folder.path)
  }
}
