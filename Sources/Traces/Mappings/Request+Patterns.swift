import DistCheckLogs
import DistCheckMessages

// Chooses the pattern of each file of a log.
extension Request.Log {
  func pattern(ofFile name: String, default common: String?) -> String? {
    guard let own = patterns[name] else { return pattern ?? common }
    return own.isEmpty ? nil : own
  }

  /// Gives each file its pattern: the command's for that file, the command's for all files, or else the mapping's.
  ///
  /// One program may log text and another JSON. So among several files, one that has fields of its own does without a
  /// pattern that matches none of its lines.
  package mutating func choosePatterns(mapped: (_ file: String) -> String?, isStopped: @escaping () -> Bool) {
    for (path, name) in zip(paths, names) where patterns[name] == nil {
      guard let wanted = pattern ?? mapped(name) else {
        patterns[name] = ""
        continue
      }
      // A pipe cannot be read in advance.
      let isForeign = paths.count > 1 && spools[path] == nil && Self.isForeign(path, name, to: wanted, isStopped)
      patterns[name] = isForeign ? "" : wanted
    }
  }

  /// The verification itself reports a file that cannot be read.
  private static func isForeign(_ path: String, _ name: String, to pattern: String, _ isStopped: @escaping () -> Bool)
    -> Bool
  {
    func firstLine(_ pattern: String?) throws(LogError) -> LogReader? {
      let format = LogFormat(path: name, pattern: pattern)
      let reader = try LogReader(path: path, name: name, format: format, isStopped: isStopped)
      reader.isStopped = isStopped
      defer { reader.close() }
      let record = LogRecord()
      while true {
        do { return try reader.next(into: record) ? reader : nil } catch {
          guard error.lostEvents > 0 else { throw error }
          if error.isCutOff { return nil }
        }
      }
    }
    do { return try firstLine(pattern) == nil && firstLine(nil)?.beginsWithFields == true } catch { return false }
  }
}
