import Foundation
import TestSupport
import Testing

/// Tests a folder that two searches share, or that contains the user's files.
@Suite(.timed) struct SharedFolderTests {
  private let workspace: Workspace

  init() async throws {
    try await Library.compiled.wait(for: .long)
    workspace = try Workspace(in: Library.workspace)
  }

  /// Only the nightly limit is large enough to make the search spill states to disk.
  private static let limit = Scale.size(4, nightly: 45)
  /// With n nodes and limit m, there are (m+1)^n states.
  private static let states = (limit + 1) * (limit + 1) * (limit + 1) * (limit + 1)
  private static let search = "\"$distcheck\" ../long.swift --model narrow -D limit=\(limit) --threads 1 --memory 16M"
  /// A shell command that waits until the background search has reached its last state.
  private static let untilItWaits = Hooks.until("[ -e waits ]")

  private func shell(_ line: String, environment: [String: String?] = Hooks.waiting) async throws -> Outcome {
    try await workspace.shell(line, environment: Fixture.long.environment + environment)
  }

  /// The second search is refused and told who holds the folder. The first finishes with the right counts.
  @Test(
    arguments: [
      "--spill disk", "--spill disk --checkpoint CK", "--spill . --checkpoint saved", "--checkpoint saved",
    ])
  func twoAtOnce(folders: String) async throws {
    let first = folders.replacing("CK", with: "saved")
    let second = folders.replacing("CK", with: "other")
    let search = folders.contains("--spill") ? Self.search : Self.search.replacing("16M", with: "256M")
    let outcome = try await shell(
      """
      \(search) \(first) --json > first &
      \(Self.untilItWaits)
      \(search) \(second) > second 2> errors
      echo $?
      touch go
      wait $!
      echo $?
      """)
    #expect(outcome.output == "64\n0\n")
    let errors = try workspace.contents(of: "errors")
    #expect(errors.contains(/another search is using this folder \(process \d+\)\n$/))
    #expect(errors.split(separator: "\n").count == 1)
    let report = try JSONSerialization.jsonObject(with: Data(try workspace.contents(of: "first").utf8))
    #expect((report as? [String: Any])?["distinctStates"] as? Int == Self.states)
    #expect(!workspace.names().contains { $0.hasPrefix(".distcheck") })
  }

  @Test func twoResumptions() async throws {
    let first = try await shell(
      "\(Self.search) --spill disk --checkpoint saved --timeout 200ms", environment: Hooks.pausing)
    #expect(first.code == 20)
    let outcome = try await shell(
      """
      "$distcheck" resume saved --threads 1 --json > first &
      \(Self.untilItWaits)
      "$distcheck" resume saved > second 2> errors
      echo $?
      touch go
      wait $!
      echo $?
      """)
    #expect(outcome.output == "64\n0\n")
    #expect(try workspace.contents(of: "errors").contains("saved: another search is using this folder (process "))
    let report = try JSONSerialization.jsonObject(with: Data(try workspace.contents(of: "first").utf8))
    #expect((report as? [String: Any])?["distinctStates"] as? Int == Self.states)
    #expect(workspace.names(in: "saved").isEmpty && workspace.names(in: "disk").isEmpty)
  }

  /// The user's files in the folder, and the targets of links there, stay unchanged.
  @Test(arguments: ["states", "items", "checkpoint", "checkpoint.new"], [false, true])
  func filesOfTheUser(name: String, isLink: Bool) async throws {
    if isLink {
      try workspace.write("victim", "precious\n")
      try FileManager.default.createDirectory(
        at: workspace.folder.appending(path: "here"), withIntermediateDirectories: true)
      try FileManager.default.createSymbolicLink(
        atPath: workspace.folder.appending(path: "here/\(name)").path, withDestinationPath: "../victim")
    } else {
      try workspace.write("here/\(name)", "precious\n")
    }
    let outcome = try await shell(
      "cd here && \(Self.search.replacing("../", with: "../../")) --spill . --checkpoint .")
    #expect(outcome.code == 64)
    #expect(outcome.errors.contains("\(name): already exists and "))
    #expect(outcome.errors.split(separator: "\n").count == 1)
    #expect(workspace.names(in: "here") == [name])
    #expect(try workspace.contents(of: "here/\(name)") == "precious\n")
  }

  /// If a spilled state is lost during the search, the search gives no verdict.
  @Test(.needs(.nightly)) func changedMeanwhile() async throws {
    let outcome = try await shell(
      """
      \(Self.search) --spill disk --checkpoint saved > out 2>&1 &
      \(Self.untilItWaits)
      dd if=/dev/zero of=disk/states bs=1 seek=65000 count=8 conv=notrunc 2> /dev/null
      touch go
      wait $!
      echo $?
      """)
    #expect(outcome.output == "20\n")
    #expect(try workspace.contents(of: "out").contains("disk/states: has changed since it was written;"))
  }
}
