import DistCheckDriver
import DistCheckHistories
import DistCheckLogs
import DistCheckReporting
import DistCheckSystem
import Foundation

/// The user's type for `distcheck history --object`, compiled to a shared library and loaded into the command.
///
/// The search calls the type once for each step, which would be too slow in a separate process. So if the user's code
/// traps or never returns, the command names the operation and exits.
final class ObjectLibrary: ExternalObject {
  private typealias Add = @convention(c) (UnsafePointer<CChar>, UnsafeMutablePointer<Int>) -> UnsafePointer<CChar>
  private typealias Forget = @convention(c) (Bool) -> Void
  private typealias Step = @convention(c) (Int, Int) -> Int

  let name: String
  private let addOperation: Add
  private let forget: Forget
  private let step: Step

  private let watchdog: UserCodeGuard

  /// Only one thread checks histories. The watchdog reads these properties only while the user's code is running.
  nonisolated(unsafe) private var lines: [Int] = []
  nonisolated(unsafe) private var history = ""

  static func load(_ path: String) async throws -> ObjectLibrary {
    let file = try SpecificationFile(objectAt: path)
    guard let object = file.object else {
      throw CommandError(.notASpecification, "\(path): --object needs a \"struct Name: RecordedObject\"")
    }
    let library = try await Builds(of: file).program(Build(.object))
    return try ObjectLibrary(name: object.name, path: path, library: library)
  }

  private init(name: String, path: String, library: URL) throws(CommandError) {
    guard let handle = openLibraryWithCopies(library.path), let add = dlsym(handle, "distcheck_add"),
      let forget = dlsym(handle, "distcheck_forget"), let step = dlsym(handle, "distcheck_step")
    else {
      throw CommandError(.internalError, "\(path): cannot be loaded: \(dlerror().map { String(cString: $0) } ?? "")")
    }
    self.name = name
    addOperation = unsafeBitCast(add, to: Add.self)
    self.forget = unsafeBitCast(forget, to: Forget.self)
    self.step = unsafeBitCast(step, to: Step.self)
    watchdog = UserCodeGuard(subject: "\(path): \(name)")
    watchdog.place = { [unowned self] in " in the operation at \(history):\(lines[$0])" }
  }

  /// This must be called on the thread that checks the history.
  func beginHistory(_ file: String, limit: Duration) {
    history = file
    lines = []
    watchdog.begin(until: .now + limit)
    forget(true)
  }

  func endHistory() { watchdog.finish() }

  func add(_ json: String, line: Int) throws(LogError) -> (key: String, isReadOnly: Bool) {
    lines.append(line)
    var kind = 0
    let text = String(cString: working(on: lines.count - 1) { addOperation(json, &kind) })
    guard kind >= 0 else { throw LogError(text, file: history, line: line) }
    return (text, kind == 1)
  }

  func forgetStates() { forget(false) }

  func state(after operation: Int, in state: Int) -> Int? {
    let after = working(on: operation) { step(operation, state) }
    if after == -2 {
      watchdog.end(.evaluationError, "changed its state, although isReadOnly is true,", operation)
    }
    return after < 0 ? nil : after
  }

  @inline(__always) private func working<Result>(on operation: Int, _ body: () -> Result) -> Result {
    watchdog.enter(operation)
    defer { watchdog.leave() }
    return body()
  }
}
