import Foundation
import TestSupport
import Testing

@testable import DistCheckDriver

/// The generated source replaces the assertion functions that a file uses, so that optimised builds keep them.
@Suite(.timed) struct AssertionShadowTests {
  private let workspace: Workspace

  init() throws { workspace = try Workspace() }

  private func shadowsAssert(in code: String) throws -> Bool {
    let file = try SpecificationFile(path: workspace.write("a.swift", "struct A: Specification {}\n" + code).path)
    return GeneratedSource.main(for: file, build: Build(.unoptimized), traits: "", importsPackage: false).contains(
      "public func assert(")
  }

  @Test func aCallAfterANulByteIsFound() throws {
    #expect(try shadowsAssert(in: "// \0\nfunc f() { assert(false) }"))
  }

  @Test func aFileKeepsItsOwnFunction() throws {
    #expect(try shadowsAssert(in: "func assert(_ condition: Bool) {}") == false)
  }
}
