import Foundation
import TestSupport
import Testing

/// Programs keep working: specifications, mappings and command lines of each release, and its replay tokens.
///
/// The tests run one after the other, so that each specification is compiled once.
@Suite(.timed, .serialized) struct ProgramTests {
  @Test(.needs(.slow), arguments: Release.all)
  func commandLines(release: Release) async throws {
    let commands = try ReleasedCommand.all(in: "commands.json", of: release).filter { $0.needsSolver != true }
    #expect(try Set(commands.map { "\($0.exitCode)" }) == Set(release.lines(of: "exit-codes.txt")))
    for command in commands { try await command.check(release) }
  }

  @Test(.needs(.slow), arguments: Release.all)
  func replayTokens(release: Release) async throws {
    let commands = try ReleasedCommand.all(in: "replays.json", of: release)
    try #require(!commands.isEmpty)
    for command in commands { try await command.check(release) }
  }

  @Test(.needs(.z3, .slow))
  func proofs() async throws {
    let commands = try ReleasedCommand.all(in: "commands.json", of: .second).filter { $0.needsSolver == true }
    try #require(!commands.isEmpty)
    for command in commands { try await command.check(.second) }
  }
}
