package import CDistCheckEngine
import DistCheckRuntime
import DistCheckSystem

/// Tells a trap of the engine from one of the specification, so that a specification is not blamed for a bug of ours.
package enum EngineBug {
  /// Ends the process by a signal, for which the command exits with 70.
  package static func endProcess(ifItCaused fault: ce_fault) {
    guard [CE_TRAP, CE_MEMORY, CE_ARITHMETIC, CE_ABORT].contains(fault.kind), !fault.isInEvaluation else { return }
    // Not every call of the specification is marked as an evaluation, so the stack has the last word.
    let error = EvaluationError(fault)
    guard let functions = functions(at: error.frames),
      !functions.prefix(while: { $0 != "ce_guard" }).contains(where: isOfSpecification)
    else { return }
    endProcess(because: error.message)
  }

  /// An assertion that the optimiser keeps, and that no guard takes for an evaluation error.
  @inline(__always)
  package static func require(_ invariant: Bool, _ violation: StaticString) {
    if !invariant { endProcess(because: violation.description) }
  }

  private static func endProcess(because reason: String) -> Never {
    let line = "distcheck: a bug in the engine: \(reason)\n"
    _ = write(2, line, line.utf8.count)
    // An outer guard would catch it.
    signal(SIGABRT, SIG_DFL)
    abort()
  }

  /// With their addresses relative to the start of the executable. Nil where the system tells no frames or names.
  private static let symbols: [(name: String, address: UInt64)]? = {
    guard loadedSymbol("backtrace") != nil, let file = WholeFile.read(OwnExecutable.path),
      let headers = OwnExecutable.headers,
      let all = ExecutableSymbols(file, headers: headers % UInt64(Pages.size))?.all, !all.isEmpty
    else { return nil }
    return all.sorted { $0.address < $1.address }
  }()

  private static func functions(at frames: [UInt64]) -> [String]? {
    guard let symbols else { return nil }
    return frames.compactMap { frame in symbols[..<symbols.indices.bisect { symbols[$0].address > frame }].last?.name }
  }

  /// A mangled name begins with `$s`, the length of its module's name, and that name. Those of Swift's own library have no length.
  private static func isOfSpecification(_ function: String) -> Bool {
    let digits = function.dropFirst(2).prefix(while: \.isNumber)
    guard function.hasPrefix("$s"), let length = Int(digits) else { return false }
    let module = function.dropFirst(2 + digits.count).prefix(length)
    // The optimiser inlines a specification's closures into those of the language.
    return !module.hasPrefix("DistCheck") || ["DistCheck", "DistCheckLanguage", "DistCheckMappings"].contains(module)
  }
}
