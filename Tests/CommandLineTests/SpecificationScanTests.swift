import DistCheckDriver
import Foundation
import TestSupport
import Testing

/// Tests which files count as specifications. This is decided before the compiler runs.
@Suite(.timed) struct SpecificationScanTests {
  /// Returns the names of the specifications in `source`, or the exit code and reason if the source is refused.
  private func scan(_ source: String) throws -> String {
    let workspace = try Workspace()
    defer { withExtendedLifetime(workspace) {} }
    let path = try workspace.write("a.swift", source).path

    do {
      return try SpecificationFile(path: path).specifications.map(\.name).joined(separator: ", ")
    } catch {
      return "\(error.status.exitCode)\(error.message.trimmingPrefix(path))"
    }
  }

  @Test(arguments: [
    "struct A: Specification {", "struct A:Specification{", "struct A<let n: Int>: Specification\n{",
    "struct A\r\n  : Specification\r\n{", "struct /* of */ A : Sendable, DistCheck.Specification {",
    "let s = \"\\(f(\"struct B: X {\"))\"\nstruct A: Specification {",
    "let s = #\"\"struct\"#; struct A: Specification {",
    "/* /* */ struct B: Specification { */\nstruct A: Specification {",
    "struct B: Other {} struct A: Specification {",
  ])
  func aDeclarationIsFound(source: String) throws { #expect(try scan(source) == "A") }

  @Test(arguments: [
    "", "let x = 1", "// struct A: Specification {}", "enum A: Specification {}",
    "struct A: Other.Specification {}", "struct A { struct B: C {} } // : Specification",
    "let s = \"struct A: Specification {\"", "let s = #\"\"struct A: Specification {\"#",
    "let s = \"\"\"\nstruct A: Specification {\n\"\"\"",
  ])
  func otherTextIsRefused(source: String) throws {
    #expect(try scan(source) == "65: is not a specification: it does not declare a \"struct Name: Specification\"")
  }
}
