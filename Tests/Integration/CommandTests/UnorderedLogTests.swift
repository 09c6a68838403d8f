import TestSupport
import Testing

/// Logs of several processes whose timestamps do not decide the order.
@Suite(.timed) struct UnorderedLogTests {
  let workspace = try! Workspace()

  private func verify(_ logs: [[String]]) async throws -> Outcome {
    try workspace.write(
      "shared.swift",
      """
      import DistCheck
      struct Shared: Specification {
        struct State: Variables { var queue: [Int] = [], holder: Int? = nil }
        var actions: Actions<State> {
          Action("Push", for: 0..<100) { s, n in s.queue.append(n) }
          Action("Pop", for: 0..<100) { s, n in s.queue.first == n } then: { s, _ in s.queue.removeFirst() }
          Action("Lock", for: 0..<3) { s, _ in s.holder == nil } then: { s, n in s.holder = n }
          Action("Unlock", for: 0..<3) { s, n in s.holder == n } then: { s, _ in s.holder = nil }
        }
        static var models: Models { Model("any", Shared()) }
      }
      """)
    try workspace.write(
      "mapping.swift",
      """
      import DistCheck
      struct SharedLog: LogMapping {
        typealias Spec = Shared
        var order: LogOrder { .partial() }
        func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
          event.is(try line["do"].string, try line["n"].integer)
        }
      }
      """)
    let names = logs.indices.map { "\($0).log" }
    for (name, lines) in zip(names, logs) { try workspace.write(name, lines.map { "do=\($0)\n" }.joined()) }
    return try await workspace.run(
      arguments: ["verify", "shared.swift", "--log", "mapping.swift", "--max-states", "5000"] + names)
  }

  @Test func pushesAreOrderedToSuitThePops() async throws {
    let pushes = [0, 1].map { parity in (0..<40).map { "Push n=\(2 * $0 + parity)" } }
    let outcome = try await verify(pushes + [(0..<60).map { "Pop n=0x" + String($0 ^ 1, radix: 16) }])
    #expect(outcome.code == 0, "\(outcome)")
  }

  @Test func aProcessCanContradictItself() async throws {
    var logs = (0..<3).map { n in (0..<200).flatMap { _ in ["Lock n=\(n)", "Unlock n=\(n)"] } }
    logs[1].insert("Unlock n=1", at: 390)
    let outcome = try await verify(logs)
    #expect(outcome.code == 12 && outcome.output.contains("rejected at 1.log:391"), "\(outcome)")
  }

  /// The damaged line may be the one that takes the lock.
  @Test func aLostLineKeepsALineFromBeingRuledOut() async throws {
    var logs = (1..<3).map { n in (0..<200).flatMap { _ in ["Lock n=\(n)", "Unlock n=\(n)"] } }
    logs[1].insert("Lock n=\"0", at: 398)
    let outcome = try await verify([["Unlock n=0"]] + logs)
    #expect(outcome.code == 20, "\(outcome)")
  }

  @Test func aLineIsNotCalledRejectedWithoutAVerdict() async throws {
    let pushes = [0, 1].map { parity in (0..<40).map { "Push n=\(2 * $0 + parity)" } }
    let outcome = try await verify(pushes + [["Pop n=99"]])
    #expect(outcome.code == 20 && !outcome.output.contains("rejected"), "\(outcome)")
    #expect(outcome.output.contains("was still open: 0.log, 1.log"), "\(outcome)")
  }
}
