import Foundation
import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct CompanionDeclarationTests {
  private let workspace: Workspace

  init() throws { workspace = try Workspace() }

  @Test func aTypeParameterHidesOnlyItsOwnStruct() throws {
    let main = try workspace.write("a.swift", "struct A: Specification {}")
    let companion = try workspace.write(
      "b.swift", "struct Generic<Value>: Specification {}\nstruct Ring<let nodes: Int>: Specification {}")

    let found = try SpecificationFile(path: main.path, with: [companion.path]).specificationsOfCompanions
    #expect(found == [SpecificationFile.Declaration(name: "Ring", sizeNames: ["nodes"])])
  }
}
