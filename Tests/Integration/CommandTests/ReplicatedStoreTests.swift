import Foundation
import TestSupport
import Testing

/// Validates `Examples/ReplicatedStore` against its specification, both while it runs and afterwards with
/// `distcheck verify`.
@Suite(.timed, .serialized) struct ReplicatedStoreTests {
  private static let example = Checkout.root.appending(path: "Examples/ReplicatedStore").path

  private let workspace: Workspace

  init() throws { workspace = try Workspace() }

  private func run(_ arguments: String) async throws -> Outcome {
    let program = Executable.folder.appending(path: "ReplicatedStore").path
    return try await workspace.shell("\"$store\" \(arguments)", environment: ["store": program])
  }

  private func verify() async throws -> Outcome {
    try await workspace.shell(
      """
      cd logs && "$distcheck" verify '\(Self.example)/replicated-store.swift' \
        --log '\(Self.example)/replicated-store-log.swift' *.ndjson
      """)
  }

  @Test func models() async throws {
    let outcome = try await workspace.run("\(Self.example)/replicated-store.swift")
    #expect(outcome.code == 0, "\(outcome.output)")
  }

  @Test func behavesAsSpecified() async throws {
    let run = try await run("logs")
    #expect(run.code == 0 && run.errors.isEmpty, "\(run.output)\(run.errors)")
    #expect(run.output.contains(#/^\d+ lines; the monitor took \d+\.\d µs for one \(median\), /#), "\(run.output)")
    // Check that some replicas were killed and restarted.
    #expect(try workspace.contents(of: "logs/replica-0.ndjson").hasPrefix("{\"event\":\"Start\""))
    let starts = try (0..<3).map { replica in
      try workspace.contents(of: "logs/replica-\(replica).ndjson").components(separatedBy: "\"Start\"").count - 1
    }
    #expect(starts.reduce(0, +) > 3, "\(starts)")
    let outcome = try await verify()
    #expect(outcome.code == 0 && outcome.output.contains(".ndjson: accepted\n"), "\(outcome.output)\(outcome.errors)")
  }

  /// A replica acknowledges data that it loses in a crash. Both checks name the line at which it restarts.
  @Test func bug() async throws {
    let run = try await run("logs --bug")
    #expect(run.code == 1 && run.errors.isEmpty, "\(run.output)\(run.errors)")
    let place = try #require(run.output.firstMatch(of: #/^(replica-\d\.ndjson:\d+): rejected\n/#), "\(run.output)")
      .output.1
    #expect(run.output.contains(#/\n    Start\(replica-\d\): version: log \d+, spec \d+\n/#), "\(run.output)")
    let outcome = try await verify()
    #expect(outcome.code == 12, "\(outcome.errors)")
    #expect(outcome.output.contains(": rejected at \(place)\n"), "\(place): \(outcome.output)")
    #expect(outcome.output.contains(#/\n    Start\(replica-\d\): version: log \d+, spec \d+\n/#), "\(outcome.output)")
  }

  @Test func usage() async throws {
    let outcome = try await run("--bug")
    #expect(outcome.code == 64 && outcome.output == "usage: ReplicatedStore FOLDER [--bug] [--seed NUMBER]\n")
  }
}
