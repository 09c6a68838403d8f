import TestSupport
import Testing

/// The `--shard` output of each release can still be read.
@Suite(.timed) struct ShardTests {
  /// The first two releases had no shards.
  @Test(arguments: Array(Release.all.dropFirst(2)))
  func storedShardsMerge(release: Release) async throws {
    let commands = try ReleasedCommand.all(in: "merges.json", of: release)
    try #require(!commands.isEmpty)
    for command in commands { try await command.check(release) }
  }
}
