import Foundation
import TestSupport
import Testing

/// The specifications, mappings, command lines and replay tokens of every release must keep working.
///
/// The tests run one after the other, so that each specification is compiled once.
@Suite(.timed, .serialized) struct ProgramTests {
  @Test(.needs(.linux), arguments: Release.all)
  func commandLines(release: Release) async throws {
    let commands = try ReleasedCommand.all(in: "commands.json", of: release).filter { $0.needsSolver != true }
    // A release does not repeat the command lines of earlier releases.
    let releases: ArraySlice<Release> = Release.all.prefix { $0.commit != release.commit }
    let earlier: [ReleasedCommand] = try releases.flatMap { try ReleasedCommand.all(in: "commands.json", of: $0) }
    let codes = Set((earlier + commands).map { "\($0.exitCode)" })
    #expect(try codes == Set(release.lines(of: "exit-codes.txt")))
    for command in commands where !command.needsPython { try await command.check(release) }
  }

  @Test(.needs(.linux), arguments: Release.all)
  func replayTokens(release: Release) async throws {
    let commands = try ReleasedCommand.all(in: "replays.json", of: release)
    try #require(!commands.isEmpty)
    for command in commands where !command.needsPython { try await command.check(release) }
  }

  /// The command lines and replays that run a driver written in Python.
  @Test(.needs(.python)) func drivers() async throws {
    var count = 0
    for release in Release.all {
      for name in ["commands.json", "replays.json"] {
        for command in try ReleasedCommand.all(in: name, of: release) where command.needsPython {
          try await command.check(release)
          count += 1
        }
      }
    }
    #expect(count > 0)
  }

  /// The first release had no proofs.
  @Test(.needs(.z3), arguments: Array(Release.all.dropFirst()))
  func proofs(release: Release) async throws {
    let commands = try ReleasedCommand.all(in: "commands.json", of: release).filter { $0.needsSolver == true }
    try #require(!commands.isEmpty)
    for command in commands { try await command.check(release) }
  }
}

extension ReleasedCommand {
  fileprivate var needsPython: Bool { line.contains("python3") }
}
