import Foundation
import TestSupport
import Testing

/// Programs keep working: specifications, mappings and command lines of each release, and its replay tokens.
///
/// The tests run one after the other, so that each specification is compiled once.
@Suite(.timed, .serialized) struct ProgramTests {
  @Test(arguments: Release.all)
  func commandLines(release: Release) async throws {
    let commands = try ReleasedCommand.all(in: "commands.json", of: release).filter { $0.needsSolver != true }
    #expect(try Set(commands.map { "\($0.exitCode)" }) == Set(release.lines(of: "exit-codes.txt")))
    for command in commands { try await command.check(release) }
  }

  @Test(arguments: Release.all)
  func replayTokens(release: Release) async throws {
    let commands = try ReleasedCommand.all(in: "replays.json", of: release)
    try #require(!commands.isEmpty)
    for command in commands { try await command.check(release) }
  }

  /// With `CI` set, a missing solver is a failure.
  private static var runsProofs: Bool {
    ProcessInfo.processInfo.environment["CI"] != nil
      || ["libz3.so.4", "libz3.so", "libz3.dylib"].contains { (name: String) in dlopen(name, RTLD_LAZY) != nil }
  }

  @Test(.enabled(if: runsProofs, "the library of Z3 is missing"))
  func proofs() async throws {
    let commands = try ReleasedCommand.all(in: "commands.json", of: .second).filter { $0.needsSolver == true }
    try #require(!commands.isEmpty)
    for command in commands { try await command.check(.second) }
  }
}
