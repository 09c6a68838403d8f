import Foundation
import TestSupport
import Testing

/// Tests `Examples/Postgres`: each recording satisfies the consistency model of its isolation level, and violates the
/// next stronger model. These tests do not need PostgreSQL; `Tests/nightly postgres` runs a real server.
@Suite(.timed) struct PostgresExampleTests {
  private static let recordings = Checkout.root.appending(path: "Examples/Postgres/recordings").path

  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
  }

  @Test(arguments: [
    ("read-committed", "read-committed", 0),
    ("read-committed", "strong-session-monotonic-atomic-view", 0),
    ("read-committed", "read-atomic", 12),
    ("read-committed", "snapshot-isolation", 12),
    ("repeatable-read", "snapshot-isolation", 0),
    ("repeatable-read", "strong-snapshot-isolation", 0),
    ("repeatable-read", "serializable", 12),
    ("serializable", "serializable", 0),
    ("serializable", "strict-serializable", 0),
  ])
  func verdicts(level: String, model: String, code: Int32) async throws {
    let file = "\(Self.recordings)/\(level).ndjson"
    let outcome = try await workspace.shell("\"$distcheck\" history '\(file)' --model \(model)")
    #expect(outcome.code == code, "\(outcome.output)\(outcome.errors)")
  }
}
