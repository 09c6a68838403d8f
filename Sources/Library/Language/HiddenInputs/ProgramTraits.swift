import CDistCheckEngine
import DistCheckKernel

/// What the command knows about the hidden inputs of a compiled specification. The library functions `check` and
/// `simulate` run inside somebody else's program, and keep the defaults.
package enum ProgramTraits {
  /// Whether the process runs nothing but the specification, so that a test can take over its allocator.
  nonisolated(unsafe) package static var ownsProcess: Bool = false
  /// Whether, moreover, the specification has started no thread that could be running during a test.
  static var isAlone: Bool { ownsProcess && !ce_has_started_thread() }
  /// The facts about the code of each specification.
  nonisolated(unsafe) package static var codeFacts: [CodeFacts] = []
  /// Whether the source may create a `Set` or a `Dictionary`.
  nonisolated(unsafe) package static var hasHashTables: Bool = false
  /// The same without the imported modules. It is set only if there are any.
  nonisolated(unsafe) package static var hasOwnHashTables: Bool = false
  /// Whether the source defines `==`, but no `hash(into:)`.
  nonisolated(unsafe) package static var hasEqualityWithoutHash: Bool = false
  /// Whether the source may have global or static variables.
  nonisolated(unsafe) package static var hasGlobals: Bool = false
  /// The properties and the globals of the source, one per line: the enclosing type, the name, the line and the file,
  /// separated by tabs.
  nonisolated(unsafe) package static var declarations: String = ""

  /// Where a property of a type is declared. For a global, the type's name is empty.
  static func location(
    of name: some StringProtocol, in type: some StringProtocol, among declarations: String = declarations
  ) -> SourceLocation? {
    let rows = declarations.split(separator: "\n").map {
      $0.split(separator: "\t", maxSplits: 3, omittingEmptySubsequences: false)
    }
    guard let row = rows.first(where: { $0.count == 4 && $0[0] == type && $0[1] == name }) else { return nil }
    return Int(row[2]).map { SourceLocation(file: String(row[3]), line: $0) }
  }

  /// Where a field of the state is declared. For a nested field, this is the outermost field of its path.
  static func location(ofField path: String, in state: Layout) -> SourceLocation? {
    location(of: path.prefix { $0 != "." }, in: state.typeName.prefix { $0 != "<" })
  }
}
