import DistCheckReporting
import Foundation

/// An error that ends the command, or the work on one file. It has one line for standard error, and an exit code.
package struct CommandError: Error {
  package var status: Status
  package var message: String
  /// The message without the model's name, so that it is the same for all models that fail for the same reason.
  package var reason: String
  /// Lines that follow the message.
  package var details: [String] = []
  /// The file and the line with which the message begins, if it names a line.
  package var place: (file: String, line: Int)?
  package var isAboutCheckpoint = false
  /// Whether the time limit was reached before the search could begin.
  package var isOutOfTime: Bool = false
  /// Whether the error is that a Swift file declares no specification.
  var lacksSpecification: Bool = false
  /// The compiler's errors, if a file does not compile. They have been printed already, and are kept for the reports.
  package var compileErrors: [CompileError] = []

  package init(_ status: Status, _ message: String, reason: String? = nil) {
    self.status = status
    self.message = message
    self.reason = reason ?? message
  }

  /// An error whose message begins with `FILE:LINE`.
  package init(_ status: Status, in file: String, line: Int, _ message: String) {
    self.init(status, "\(file):\(line): \(message)")
    place = (file, line)
  }

  package static var noReport: Self { Self(.internalError, "the compiled specification returned no report") }

  /// The error for a program that exits with code 127 before it has answered, as it does if the system cannot load it.
  package static func notLoaded(_ subject: String) -> Self {
    Self(
      .internalError,
      "\(subject): the compiled specification could not start (exit code 127), probably because a shared library is "
        + "missing; if the Swift toolchain has changed, build distcheck again with ./install")
  }

  package init(_ error: any Error) {
    switch error {
    case let error as CommandError:
      self = error
    case let error as CocoaError where error.isFileError:
      let path = error.filePath ?? error.url?.path ?? "a file cannot be read or written"
      self = CommandError(.internalError, "\(path): \(systemReason(error))")
    default:
      self = CommandError(.internalError, "\(error)")
    }
  }
}

extension CommandError {
  /// - Parameter explanation: Continues the message, and also that of the first compile error.
  static func doesNotCompile(_ message: String, diagnostics: String, explanation: String = "") -> Self {
    var error = Self(.notASpecification, message + explanation)
    error.compileErrors = Diagnostics.errors(in: diagnostics)
    if !error.compileErrors.isEmpty { error.compileErrors[0].message += explanation }
    return error
  }

  package func notChecked(
    _ file: String, model: String? = nil, constants: [JSON.Member] = [], values: [(name: String, value: String)] = []
  ) -> RunEvent.NotChecked {
    var event = RunEvent.NotChecked(
      specification: file, model: model, constants: constants, values: values, exitCode: status.rawValue,
      message: message)
    event.line = place?.file == file ? place?.line : nil
    event.compileErrors = compileErrors
    return event
  }
}

package func requireFile(_ path: String) throws(CommandError) {
  var isFolder: ObjCBool = false
  guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else {
    throw CommandError(.usage, "\(path): no such file" + Spelling.suggestion(forPath: path))
  }
  if isFolder.boolValue { throw CommandError(.usage, "\(path): is a folder") }
}

/// Atomically writes the file that an option names.
package func writeOutput(_ data: Data, to path: String, of option: String) throws(CommandError) {
  do { try data.write(to: URL(fileURLWithPath: path), options: .atomic) } catch {
    throw CommandError(.internalError, "\(option) \(path): cannot be written: \(systemReason(error))")
  }
}

package func systemReason(_ error: any Error) -> String {
  let chain = sequence(first: error as NSError) { $0.userInfo[NSUnderlyingErrorKey] as? NSError }
  if let code = chain.first(where: { $0.domain == NSPOSIXErrorDomain })?.code {
    return String(cString: strerror(Int32(code)))
  }
  return switch (error as? CocoaError)?.code {
  case .fileNoSuchFile, .fileReadNoSuchFile: String(cString: strerror(ENOENT))
  case .fileWriteFileExists: String(cString: strerror(EEXIST))
  case .fileWriteNoPermission, .fileReadNoPermission: String(cString: strerror(EACCES))
  case .fileWriteOutOfSpace: String(cString: strerror(ENOSPC))
  default: error.localizedDescription
  }
}
