import Foundation
import TestSupport
import Testing

/// Tests the recordings in `Examples/ZooKeeper`, and the option `--versions` on them. These tests do not need ZooKeeper;
/// `Tests/nightly zookeeper` runs a real server.
@Suite(.timed) struct ZooKeeperExampleTests {
  private static let recordings = Checkout.root.appending(path: "Examples/ZooKeeper/recordings").path

  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
  }

  @Test(arguments: [
    ("careful", "--model linearizable", 0, "Versions are read as counters"),
    ("careful", "--model linearizable --versions opaque", 0, "Versions are read as opaque tokens"),
    ("careful", "--model linearizable --versions 0=absent", 12, "The condition 0 means that the key is missing"),
    ("careful", "--versions sometimes", 64, "write one of counter, increasing and opaque"),
    ("careful", "--versions counter --versions opaque", 64, "write one of counter, increasing and opaque"),
    ("forgetful", "--model linearizable", 12, "(lost update)"),
    ("forgetful", "--model sequential", 12, "(lost update)"),
  ])
  func verdicts(client: String, options: String, code: Int32, text: String) async throws {
    let outcome = try await workspace.shell("\"$distcheck\" history '\(Self.recordings)/\(client).ndjson' \(options)")
    let printed = "\(outcome.output)\(outcome.errors)"
    #expect(outcome.code == code && printed.contains(text), "\(printed)")
  }
}
