import DistCheckSystem
import Foundation

/// A failure of the Swift compiler itself: it crashed instead of reporting an error.
struct CompilerFailure {
  private var output: String
  /// How the compiler ended, such as `signal 6` or `exit code 1`.
  private var cause: String

  /// Returns nil if the compiler succeeded, or reported an error at a source location.
  init?(_ output: String, _ status: SystemProcess.Termination) {
    guard status != .exited(0), !output.contains(/:\d+:\d+: error:/) else { return nil }
    self.output = output
    // If the Swift frontend crashes, the compiler driver prints the number of the signal.
    if let signal = output.firstMatch(of: /failed due to signal (\d+)/)?.output.1 {
      cause = "signal \(signal)"
      return
    }
    // SIGKILL means that something else killed the compiler, so it is not a crash.
    if status == .signaled(SIGKILL) { return nil }
    if case .exited = status, !output.lowercased().contains(/please submit a bug report|stack dump/) { return nil }
    cause = status.text
  }

  /// Swift 6.3 cannot emit a key path to a computed member of a type that has a size parameter.
  private var advice: String {
    guard output.contains("emitKeyPathComponent") else { return "" }
    return #"; replace each key path through a bounded type, such as \.log.last, with a closure: { $0.log.last }"#
  }

  /// Returns a one-line message, and saves the compiler's lengthy output to a file.
  func message(keptIn cache: SpecificationCache, for file: SpecificationFile) -> String {
    let name = "\(CacheFolder.logPrefix)\(Checksum.name(of: file.url.standardizedFileURL.path)).txt"
    let log = cache.folder.appending(path: name)
    let message = "the Swift compiler crashed on this file (\(cause))\(advice)"
    do {
      try Data(output.utf8).write(to: log)
      return "\(message); its output is in \(log.path)"
    } catch { return "\(message); its output could not be saved: \(systemReason(error))" }
  }
}
