import Foundation
import TestSupport
import Testing

/// `Documentation/Reference.md` has every public declaration of the library, with its docstring.
///
/// It is made of the symbol graph that comes with the compiler. After a change to a declaration or a docstring:
/// `DISTCHECK_WRITE_REFERENCE=1 swift test --package-path Tests/Integration --filter ReferenceTests`.
@Suite(.timed) struct ReferenceTests {
  private static let page = Package.root.appending(path: "Documentation/Reference.md")

  @Test func isThatOfTheLibrary() async throws {
    let page = ReferencePage(
      try await SymbolGraph.extracted("DistCheck", "DistCheckLanguage", "DistCheckMappings"),
      engine: try await SymbolGraph.extracted(
        "DistCheckKernel", "DistCheckLogs", "DistCheckSearch", "DistCheckSimulation"))
    #expect(page.foldersWithoutSection == [])
    let text = page.markdown
    for type in ["Clocks", "CrashPoint", "Disk", "FaultBudget", "FaultKind", "Links", "Volatile"] {
      #expect(text.contains("\n### `\(type)`\n"))
    }
    if ProcessInfo.processInfo.environment["DISTCHECK_WRITE_REFERENCE"] != nil {
      try Data(text.utf8).write(to: Self.page)
    }
    let written = try String(contentsOf: Self.page, encoding: .utf8).split(separator: "\n")
    let made = text.split(separator: "\n")
    let difference = zip(written, made).first { $0 != $1 } ?? (written.count == made.count ? nil : ("its length", ""))
    #expect(difference == nil, "Documentation/Reference.md is not that of the library")
  }
}
