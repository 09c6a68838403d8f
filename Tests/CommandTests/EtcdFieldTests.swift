import Foundation
import TestSupport
import Testing

/// Each field that the mapping of etcd's log reads, changed one at a time: the log is then rejected at that very line. It takes
/// some minutes of one processor, and needs the log, which is not part of the package, and Python.
@Suite(.timed) struct EtcdFieldTests {
  private static let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent()
  private static let log = root.appending(path: "../shared/traces/etcd-raft/first-1000.ndjson").path

  @Test(.needs(.nightly, .python, .shared("traces/etcd-raft/first-1000.ndjson"))) func everyFieldMatters() async throws
  {
    let workspace = try Workspace()
    let outcome = try await workspace.shell(
      """
      cd '\(Self.root.path)' && python3 Tests/Oracles/etcd-mutations.py "$distcheck" Specs/etcd-raft.swift \
        Specs/Logs/etcd-raft-go.swift '\(Self.log)' --count 378 --last 250 -D entries=16 -D messages=32 -D outbox=12
      """, environment: Workspace.optimized, limit: .seconds(7200))
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("378 kinds of mutations\n") && outcome.output.hasSuffix("\n0 wrong\n"))
  }
}
