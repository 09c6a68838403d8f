import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Tells the types and functions of the modules that a specification imports from its package from all others. Only the
/// command knows those modules, so nothing counts as imported under `check` and `simulate`.
package enum ImportedCode {
  nonisolated(unsafe) package static var modules: [String] = []
  /// Whether the optimiser may have copied code that creates a set or a dictionary into the specification's functions.
  nonisolated(unsafe) package static var inlinesHashTables: Bool = false
  /// The sets and dictionaries that the modules declare, in the format of `ProgramTraits.declarations`.
  nonisolated(unsafe) package static var declarations: String = ""

  static func declares(_ type: Any.Type) -> Bool {
    guard !modules.isEmpty else { return false }
    // A type in another module's extension is called `(extension in Module):Swift.Array<…>.Name`.
    let name = String(reflecting: type).trimmingPrefix("(extension in ")
    return modules.contains(String(name.prefix { $0 != "." && $0 != ")" }))
  }

  static func location(ofField field: String) -> SourceLocation? {
    guard let dot = field.lastIndex(of: ".") else { return nil }
    let type = field[..<dot].prefix { $0 != "<" }
    return ProgramTraits.location(of: field[dot...].dropFirst(), in: type, among: declarations)
  }

  /// Whether a frame of a stack trace is in a function of the modules.
  static func contains(frame: UInt64) -> Bool {
    !modules.isEmpty
      && functions.contains { ce_offset_in_image($0.start) <= frame && frame < ce_offset_in_image($0.end) }
  }

  /// The sorted addresses of the modules' functions. There are none if the executable's symbols cannot be read.
  nonisolated(unsafe) static let functions: UnsafeBufferPointer<ce_code_range> = {
    guard let symbols = OwnExecutable.symbols()?.all.sorted(by: { $0.address < $1.address })
    else { return UnsafeBufferPointer(start: nil, count: 0) }

    // A symbol begins with the module of its type, and names the module of an extension before an `E`.
    let marks = modules.map { "\($0.utf8.count)\($0)" }.map { (prefix: "$s\($0)", infix: "\($0)E") }
    let ranges = zip(symbols, symbols.dropFirst()).filter { symbol, _ in
      marks.contains {
        strncmp(symbol.name, $0.prefix, $0.prefix.utf8.count) == 0 || strstr(symbol.name, $0.infix) != nil
      }
        && strstr(symbol.name, "20CheckedSpecificationE") == nil
    }
    return UnsafeBufferPointer(lasting: ranges.map { ce_code_range(start: UInt($0.address), end: UInt($1.address)) })
  }()
}
