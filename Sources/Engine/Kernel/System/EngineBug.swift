package import CDistCheckEngine
import DistCheckRuntime
import DistCheckSystem

/// Distinguishes traps in the engine from traps in the specification, so that a specification is not blamed for a bug
/// in distcheck.
package enum EngineBug {
  /// If the engine caused a trap, ends the process with a signal, which makes the command exit with code 70.
  package static func endProcess(ifItCaused fault: ce_fault) {
    guard [CE_TRAP, CE_MEMORY, CE_ARITHMETIC, CE_ABORT].contains(fault.kind), !fault.isInEvaluation else { return }
    // Not every call into the specification is marked as an evaluation, so use the stack trace to see whose code
    // failed.
    let error = EvaluationError(fault)
    guard let functions = functions(at: error.frames),
      !functions.prefix(while: { $0 != "ce_guard" }).contains(where: isOfSpecification)
    else { return }
    endProcess(because: error.message)
  }

  /// An assertion that survives optimisation, and that is never caught as an evaluation error.
  @inline(__always)
  package static func require(_ invariant: Bool, _ violation: StaticString) {
    if !invariant { endProcess(because: violation.description) }
  }

  private static func endProcess(because reason: String) -> Never {
    ce_release_trap_messages(true)
    let line = "distcheck: a bug in the engine: \(reason)\n"
    _ = write(2, line, line.utf8.count)
    // Reset the handler, or an enclosing `ce_guard` would catch the abort.
    signal(SIGABRT, SIG_DFL)
    abort()
  }

  /// The executable's symbols, with addresses relative to its start. Nil if the system provides no backtraces or symbol
  /// names.
  private static let symbols: [(name: String, address: UInt64)]? = {
    guard loadedSymbol("backtrace") != nil, let all = OwnExecutable.symbols(areRelative: true)?.all, !all.isEmpty
    else { return nil }
    return all.sorted { $0.address < $1.address }
  }()

  private static func functions(at frames: [UInt64]) -> [String]? {
    guard let symbols else { return nil }
    return frames.compactMap { frame in symbols[..<symbols.indices.bisect { symbols[$0].address > frame }].last?.name }
  }

  /// Whether a function belongs to the specification. A mangled name begins with `$s`, the length of the module name,
  /// and that name. Names from the standard library have no length.
  private static func isOfSpecification(_ function: String) -> Bool {
    let digits = function.dropFirst(2).prefix(while: \.isNumber)
    guard function.hasPrefix("$s"), let length = Int(digits) else { return false }
    let module = function.dropFirst(2 + digits.count).prefix(length)
    // The optimiser inlines a specification's closures into the language library's closures.
    return !module.hasPrefix("DistCheck") || ["DistCheck", "DistCheckLanguage", "DistCheckMappings"].contains(module)
  }
}
