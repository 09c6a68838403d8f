import DistCheckDriver
import DistCheckHistories
import DistCheckLogs
import DistCheckReporting
import DistCheckSystem
import Foundation

/// The user's mapping for `distcheck history --mapping`, compiled to a shared library and loaded into the command.
final class MappingLibrary {
  private typealias Receiver = @convention(c) (UnsafeMutableRawPointer?, Int, Int, UnsafePointer<CChar>) -> Bool
  private typealias Map =
    @convention(c) (
      UnsafePointer<CChar>, UnsafePointer<CChar>, UnsafePointer<CChar>?, Bool, UnsafeMutableRawPointer?, Receiver
    ) -> Void

  private let map: Map
  private let watchdog: UserCodeGuard
  private var lines: [MappedLine] = []
  private var isStopped: () -> Bool = { false }

  static func load(_ path: String) async throws -> MappingLibrary {
    let library = try await Builds(of: SpecificationFile(objectAt: path)).program(Build(.object))
    return try MappingLibrary(path: path, library: library)
  }

  private init(path: String, library: URL) throws(CommandError) {
    guard let handle = openLibraryWithCopies(library.path) else {
      throw CommandError(.internalError, "\(path): cannot be loaded: \(dlerror().map { String(cString: $0) } ?? "")")
    }
    guard let map = dlsym(handle, "distcheck_map") else {
      throw CommandError(.notASpecification, "\(path): --mapping needs a \"struct Name: HistoryMapping\"")
    }
    self.map = unsafeBitCast(map, to: Map.self)
    watchdog = UserCodeGuard(subject: "\(path): the mapping")
  }

  /// What the mapping makes of the lines of a file.
  func lines(
    of file: (path: String, name: String), _ options: ReadingOptions, until deadline: ContinuousClock.Instant?,
    isStopped: @escaping () -> Bool
  ) -> [MappedLine] {
    self.isStopped = isStopped
    watchdog.place = { " at \(file.name):\($0)" }
    watchdog.begin(until: deadline)
    defer {
      watchdog.finish()
      lines = []
    }

    map(file.path, file.name, options.pattern, options.workload == .object, Unmanaged.passUnretained(self).toOpaque()) {
      context, kind, line, text in
      Unmanaged<MappingLibrary>.fromOpaque(context!).takeUnretainedValue().receive(.init(rawValue: kind)!, line, text)
    }
    return misspelling().map { [MappedLine(.error, number: 0, text: Array($0.utf8))] } ?? lines
  }

  /// A mapping may look for a field that this file happens to lack, but hardly for one so like a field that it ignores.
  private func misspelling() -> String? {
    func names(_ kind: MappedLine.Kind) -> [String] {
      lines.filter { $0.kind == kind }.map { String(decoding: $0.text, as: UTF8.self) }
    }
    let unread = names(.unreadField)
    for name in names(.missedField) {
      guard let meant = Spelling.closest(to: name, among: unread) else { continue }
      return "the mapping looks for the field \(name), which no line has; did you mean \(meant)?"
    }
    return nil
  }

  private func receive(_ kind: MappedLine.Kind, _ line: Int, _ text: UnsafePointer<CChar>) -> Bool {
    switch kind {
    case .entersMapping: watchdog.enter(line)
    case .progress:
      watchdog.leave()
      return !isStopped()
    default:
      let bytes = UnsafeRawBufferPointer(start: text, count: strlen(text))
      lines.append(MappedLine(kind, number: line, text: Array(bytes)))
    }
    return true
  }
}
