import Foundation
import TestSupport
import Testing

/// Checkpoints that each release wrote in the middle of a search can still be resumed.
@Suite(.timed, .serialized) struct CheckpointTests {
  @Test(arguments: Release.all, ["in-memory", "spilled"])
  func resumesToTheCountsOfAWholeSearch(release: Release, kind: String) async throws {
    let workspace = try Workspace()
    try await unpack(kind, of: release, in: workspace)
    // Once two-phase commit has ended, its steps change nothing, which these releases did not call a deadlock.
    // The specification has been edited, because it imported a module that is gone.
    let outcome = try await release.shell(
      #"distcheck resume "$scratch/saved" --edited --may-stop-anywhere --json"#, workspace)
    try #require(outcome.code == 0, "\(outcome.errors)")
    let values = try PrintedJSON(outcome.output).values
    // TLC and Stateright give these counts for two-phase commit with five resource managers.
    #expect(values[".distinctStates"] == ["8832"])
    #expect(values[".generatedStates"] == ["58146"])
    #expect(values[".depth"] == ["17"])
    #expect(values[".complete"] == ["true"])
    #expect(values[".properties[].name"] == ["consistent", "aborts at once", "can commit", "deadlock"])
    #expect(values[".properties[].verdict"] == ["holds", "holds", "holds", "holds"])
    // Format 1 could lose findings, so its states are not trusted.
    #expect(outcome.errorLines(containing: "searching again") == (release.checkpointFormat == 1 ? 1 : 0))
  }

  /// Under symmetry, releases can choose different representative states. A resumed search must keep the
  /// original choice.
  @Test(arguments: Array(Release.all.dropFirst()))
  func resumesWithTheRepresentativesOfItsRelease(release: Release) async throws {
    let workspace = try Workspace()
    try await unpack("symmetric", of: release, in: workspace)
    let outcome = try await release.shell(#"distcheck resume "$scratch/saved" --json"#, workspace)
    try #require(outcome.code == 0, "\(outcome.errors)")
    // By Burnside's lemma: (40³ + 3 · 800 + 2 · 40) / 6.
    #expect(try PrintedJSON(outcome.output).values[".distinctStates"] == ["11080"])
  }

  /// The stored states omit dead locals and a ghost field, and the checkpoint records what was omitted.
  @Test func resumesASearchOfARole() async throws {
    let workspace = try Workspace()
    try await unpack("role", of: .third, in: workspace)
    let outcome = try await Release.third.shell(
      #"distcheck resume "$scratch/saved" --optimize never --json"#, workspace)
    try #require(outcome.code == 0, "\(outcome.errors)")
    let values = try PrintedJSON(outcome.output).values
    // These are that release's counts for an uninterrupted search.
    #expect(values[".distinctStates"] == ["2268"])
    #expect(values[".generatedStates"] == ["5941"])
  }

  /// The stored states contain requests whose callers are no longer waiting for a reply.
  @Test func resumesASearchOfQuorumCalls() async throws {
    let workspace = try Workspace()
    try await unpack("calls", of: .fourth, in: workspace)
    let outcome = try await Release.fourth.shell(
      #"distcheck resume "$scratch/saved" --optimize never --json"#, workspace)
    try #require(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    let values = try PrintedJSON(outcome.output).values
    // These are that release's counts for an uninterrupted search.
    #expect(values[".distinctStates"] == ["653"])
    #expect(values[".generatedStates"] == ["2189"])
  }

  /// These releases missed the violation, because they did not model closed connections or a crash before a reply.
  @Test(arguments: [("connections", Release.third), ("corrected", .fourth)])
  func resumesASearchThatLeftStepsOut(kind: String, release: Release) async throws {
    let workspace = try Workspace()
    try await unpack(kind, of: release, in: workspace)
    let outcome = try await release.shell(
      #"distcheck resume "$scratch/saved" --optimize never"#, workspace)
    #expect(outcome.code == 12, "\(outcome.output)\(outcome.errors)")
  }

  /// If a later release gives these handlers more steps, it must not trust the checkpoint's explored states.
  ///
  /// Release aa9174d5 gives wrong results for the last three models, so the test compares with a fresh search
  /// by the current build.
  @Test(
    arguments: ["concurrency", "late requests", "watch", "one step", "counter", "effect in the reply", "connections"])
  func resumesASearchOfHandlersToTheResultOfANewSearch(model: String) async throws {
    try await compareWithANewSearch(model, in: "handlers.swift", of: .fifth)
  }

  /// Release 994b3caf kept all messages of this `.fifo` network in one queue, although they have different senders.
  @Test func resumesASearchOfAddressedMessagesToTheResultOfANewSearch() async throws {
    try await compareWithANewSearch("addressed", in: "values.swift", of: .sixth)
  }

  private func compareWithANewSearch(_ model: String, in file: String, of release: Release) async throws {
    let workspace = try Workspace()
    try await unpack(model.replacing(" ", with: "-"), of: release, in: workspace)

    let options = "--threads 1 --optimize never --json"
    let resumed = try await release.shell(#"distcheck resume "$scratch/saved" \#(options)"#, workspace)
    let whole = try await release.shell(
      #"distcheck "$1" --model "$2" \#(options)"#, workspace, arguments: [file, model])
    try #require([0, 12].contains(whole.code), "\(whole.output)\(whole.errors)")
    try #require(resumed.code == whole.code, "\(resumed.output.prefix(1000))\(resumed.errors)")

    // A violation ends a search within a level, so only a complete search has comparable counts.
    let counts: [String] = whole.code == 0 ? [".distinctStates", ".generatedStates", ".depth"] : []
    let found = try PrintedJSON(resumed.output).values
    let expected = try PrintedJSON(whole.output).values
    for path in [".model", ".verdict", ".properties[].verdict"] + counts {
      #expect(expected[path] != nil && found[path] == expected[path], "\(path)")
    }
  }

  /// The stored states refer to a pool of arrays, sets, dictionaries and strings, which the checkpoint contains too.
  ///
  /// The counts are that release's distinct states, generated states and depth for an uninterrupted search.
  @Test(arguments: [
    ("documents", [1501, 3213, 7]), ("documents-spilled", [1501, 3213, 7]), ("appends-spilled", [3146, 6691, 19]),
    ("rumours", [153, 298, 7]),
  ])
  func resumesASearchOfSwiftValues(kind: String, counts: [Int]) async throws {
    try await expect(counts, resuming: kind, of: .sixth)
  }

  /// The stored states hold networks whose links come from addresses, networks without a capacity, or both.
  @Test(
    .needs(.linux),
    arguments: [
      ("letters", [477, 1087, 9]), ("preloaded", [170, 311, 7]), ("writes", [1380, 5157, 12]),
      ("regions", [52, 91, 7]),
      ("gossip", [124, 351, 7]),
    ])
  func resumesASearchOfNetworks(model: String, counts: [Int]) async throws {
    try await expect(counts, resuming: model, of: .seventh)
  }

  /// Flat code has written this pool, and both builds can read it. A search written in Python gives the same counts.
  @Test(arguments: ["always", "never"])
  func resumesASearchOfFlatCollections(optimization: String) async throws {
    try await expect([1801, 3377, 7], resuming: "flat", of: .eighth, optimization: optimization)
  }

  /// The same search, in format 5.
  @Test func resumesASearchWithTheKeysOfTheStepCache() async throws {
    try await expect([1801, 3377, 7], resuming: "../../../StepCache", of: .eighth, format: 5)
  }

  private func expect(
    _ counts: [Int], resuming kind: String, of release: Release, optimization: String = "never", format: UInt64? = nil
  ) async throws {
    let workspace = try Workspace()
    try await unpack(kind, of: release, format: format, in: workspace)
    let outcome = try await release.shell(
      #"distcheck resume "$scratch/saved" --optimize \#(optimization) --json"#, workspace)
    try #require(outcome.code == 0, "\(outcome.output.prefix(1000))\(outcome.errors)")
    let values = try PrintedJSON(outcome.output).values
    #expect([".distinctStates", ".generatedStates", ".depth"].map { values[$0] } == counts.map { ["\($0)"] })
    #expect(values[".complete"] == ["true"])
  }

  /// These checkpoints have format 4. One was written by three ranks before release 4f62dfaa, and the
  /// other by one rank of that release.
  @Test(arguments: ["Distributed", "Released/4f62dfaa/Checkpoints/distributed"])
  func resumesADistributedSearchOnOneMachine(folder: String) async throws {
    let workspace = try Workspace()
    let unpacked = try await Release.second.shell(
      """
      set -e; umask 077; cd "../../../$1"; mkdir "$scratch/saved"
      for file in *.gz; do gzip -dc $file > "$scratch/saved/${file%.gz}"; done
      """, workspace, arguments: [folder])
    try #require(unpacked.code == 0, "\(unpacked.errors)")
    try relocate(format: 4, of: .second, in: workspace)
    let outcome = try await Release.second.shell(
      #"distcheck resume "$scratch/saved" --edited --may-stop-anywhere --json"#, workspace)
    try #require(outcome.code == 0, "\(outcome.errors)")
    let values = try PrintedJSON(outcome.output).values
    #expect(
      [values[".distinctStates"], values[".generatedStates"], values[".depth"]] == [["8832"], ["58146"], ["17"]])
  }

  /// Puts a checkpoint into the folder `saved` of a workspace, and its spilled states into `disk`.
  private func unpack(_ kind: String, of release: Release, format: UInt64? = nil, in workspace: Workspace) async throws
  {
    let unpacked = try await release.shell(
      """
      set -e; umask 077; cd "../Checkpoints/$1"; mkdir "$scratch/saved" "$scratch/disk"
      gzip -dc checkpoint.gz > "$scratch/saved/checkpoint"
      if [ -e states.gz ]; then for file in states items; do gzip -dc $file.gz > "$scratch/disk/$file"; done; fi
      """, workspace, arguments: [kind])
    try #require(unpacked.code == 0, "\(unpacked.errors)")
    try relocate(format: format ?? release.checkpointFormat, of: release, in: workspace)
  }

  /// Rewrites the checkpoint in `saved` to refer to the files of this checkout.
  private func relocate(format: UInt64, of release: Release, in workspace: Workspace) throws {
    let file = workspace.folder.appending(path: "saved/checkpoint")
    let written = try Data(contentsOf: file)
    let checkpoint = StoredCheckpoint(written)
    try #require(checkpoint.format == format)
    try #require(checkpoint.data(replacing: [:]) == written)
    let files = try FileManager.default.contentsOfDirectory(atPath: release.files.path).map {
      ("/var/tmp/distcheck-released/\($0)", release.files.appending(path: $0))
    }
    let moved = checkpoint.data(
      replacing: [
        "/var/tmp/distcheck-released/qualified.swift": release.folder.appending(path: "../qualified.swift")
          .standardized,
        "/var/tmp/distcheck-released/pointers.swift": release.folder.appending(
          path: "Checkpoints/symmetric/pointers.swift"),
        "/var/tmp/distcheck-released/disk": workspace.folder.appending(path: "disk"),
      ].merging(files) { $1 }.mapValues(\.path))
    try moved.write(to: file)
  }
}
