import TestSupport
import Testing

/// The replay tokens and the saved runs of every release can still be replayed.
///
/// The tests run one after the other, so that each specification is compiled once.
@Suite(.timed, .serialized) struct ReplayTests {
  @Test(.needs(.linux), arguments: Release.all + [.eighth])
  func replayTokens(release: Release) async throws {
    let commands = try ReleasedCommand.all(in: "replays.json", of: release)
    try #require(!commands.isEmpty)
    for command in commands where !command.needsPython { try await command.check(release) }
  }

  @Test(.needs(.python), arguments: [Release.fourth, .fifth])
  func savedRunsOfDrivers(release: Release) async throws {
    let commands = try ReleasedCommand.all(in: "replays.json", of: release).filter(\.needsPython)
    try #require(!commands.isEmpty)
    for command in commands { try await command.check(release) }
  }
}

extension ReleasedCommand {
  fileprivate var needsPython: Bool { line.contains("python3") }
}
