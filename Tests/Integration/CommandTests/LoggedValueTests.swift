import Foundation
import TestSupport
import Testing

/// Runs the manual's example with open parameters on other logs.
@Suite(.timed) struct LoggedValueTests {
  private static let folder = Checkout.root.appending(path: "Examples/Logs/payments").path

  private let workspace = try! Workspace()

  private func verify(_ arguments: String, after setUp: String) async throws -> Outcome {
    try await workspace.shell(
      """
      cp '\(Self.folder)/gateway.log' '\(Self.folder)/ledger.json' . && \(setUp) &&
      "$distcheck" verify '\(Self.folder)/payments.swift' --log '\(Self.folder)/mapping.swift' \(arguments)
      """)
  }

  @Test(
    arguments: [
      // The opening balance comes from `begin`.
      ("sed -i s/5000/5001/ ledger.json", "gateway.log ledger.json", 12, "balance: log 900, spec 901"),
      ("sed -i s/75/76/ gateway.log", "gateway.log ledger.json", 12, #"in flight: charge(id: "c15e0d39", amount: 76)"#),
      ("mv gateway.log other", "other ledger.json", 20, "give it a pattern with --pattern"),
      (
        "mv gateway.log other",
        #"other ledger.json --pattern 'other=(?<time>\S+) (?<event>\w+) (?<id>\w+) for (?<amount>.*)'"#,
        0, "accepted"
      ),
      ("mv ledger.json ledger.log", "gateway.log ledger.log", 0, "accepted"),
      ("sed -i s/02.630/01.100/ gateway.log", "gateway.log ledger.json", 65, ".partial(skew: 0.11)"),
    ] as [(String, String, Int32, String)])
  func editedLogs(setUp: String, arguments: String, code: Int32, text: String) async throws {
    let outcome = try await verify(arguments, after: setUp)
    #expect(outcome.code == code && (outcome.output + outcome.errors).contains(text), "\(outcome)")
  }

  /// The versions of the set of ids outgrow `--memory` several times, so the old ones have to be freed.
  @Test func aLateFaultInALongLog() async throws {
    let count = 6_000
    var gateway = ""
    var ledger = #"{"time": 1700000000, "event": "opened", "balance": 100000000}"# + "\n"
    var balance = 100_000_000
    var random = SplitMix64(seed: 1)
    let ids = (0..<count).map { _ in String(random.next(), radix: 16) }
    for (index, id) in (ids + [ids[7]]).enumerated() {
      let time = 1_700_000_001 + index
      balance -= index
      gateway += "\(time) accepted \(id) for \(index)\n"
      ledger +=
        #"{"time": \#(time).5, "event": "charged", "id": "\#(id)", "amount": \#(index), "balance": \#(balance)}"#
      ledger += "\n"
    }
    try workspace.write("long.log", gateway)
    try workspace.write("long.json", ledger)

    let outcome = try await verify("long.log long.json", after: "true")
    #expect(outcome.code == 12 && outcome.output.contains("long.log:\(count + 1)"), "\(outcome)")
  }
}
