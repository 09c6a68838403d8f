import Foundation
import TestSupport
import Testing

/// No released interface may be removed. `Released/lists.py` records and compares the interfaces.
@Suite(.timed, .serialized, .needs(.python)) struct InterfaceTests {
  private func compare(_ kind: String, of releases: [Release], build: URL = Release.build) async throws -> Outcome {
    try await releases[0].shell(
      #"python3 -B ../../lists.py compare "$@""#, Workspace(),
      arguments: releases.map(\.folder.path) + [Release.root.path, build.path, "--kind", kind])
  }

  @Test(arguments: ["symbols", "options", "exit-codes"])
  func nothingIsMissing(kind: String) async throws {
    let outcome = try await compare(kind, of: Release.all)
    #expect(outcome.code == 0, "missing:\n\(outcome.output)\(outcome.errors)")
  }

  /// The files of releases import `DistCheckSwift`.
  @Test(arguments: ["package-code.swift", "994b3caf/Files/values.swift", "1ceec305/Files/networks.swift"])
  func packageCodeCompilesWithoutWarnings(file: String) async throws {
    let outcome = try await Release.first.shell(
      #"swiftc -typecheck -warnings-as-errors -swift-version 6 -parse-as-library "$@""#,
      Workspace(),
      arguments: [
        "-module-name", "Client", "-I", Executable.modules.path, "-I",
        Release.root.path + "/Sources/Base/CEngine/include", "../../\(file)",
      ])
    #expect(outcome.code == 0, "\(outcome.errors)")
  }

  /// The first release had neither the explorer nor `distcheck serve`.
  @Test(arguments: Array(Release.all.dropFirst()))
  func noRouteIsMissing(release: Release) async throws {
    let outcome = try await compare("routes", of: [release])
    #expect(outcome.code == 0, "missing:\n\(outcome.output)\(outcome.errors)")
  }

  @Test func aModuleThatCannotBeReadIsAFailure() async throws {
    let build = try Workspace()
    let modules = Executable.modules.path
    for name in try FileManager.default.contentsOfDirectory(atPath: modules) where name.hasSuffix(".swiftmodule") {
      try build.write("Modules/\(name)", "no module")
    }
    let outcome = try await compare("symbols", of: [.first], build: build.folder)
    withExtendedLifetime(build) {}
    #expect(outcome.code != 0)
    #expect(outcome.errors.contains("swift-symbolgraph-extract"))
  }

  /// The comparison reports breaking changes, and no other changes.
  @Test func rulesOfTheComparison() async throws {
    let outcome = try await Release.first.shell("python3 -B ../../test_symbols.py", Workspace())
    #expect(outcome.code == 0, "\(outcome.errors)")
  }
}
