import DistCheck

/// Maps the gateway's text log and the ledger's JSON log to the steps of ``Payments``.
struct PaymentsLog: LogMapping {
  typealias Spec = Payments

  var specification = Payments()
  var openParameters: [String: [Int]] { ["Pay": [0, 1]] }
  var order: LogOrder { .partial(skew: 0.01) }

  static func pattern(for file: String) -> String? {
    file.hasSuffix(".log") ? #"^(?<time>\S+) (?<event>\w+) (?<id>\w+) for (?<amount>\d+)$"# : nil
  }

  mutating func begin(_ log: LogPreview) throws {
    try log.forEachLine { line in
      guard line["event"] == "opened" else { return true }
      specification.opening = try line["balance"].integer
      return false
    }
  }

  func read(_ line: LogValue, _ event: inout LogEvent<Payments>) throws {
    event.time = try line["time"].time
    if line["event"] == "opened" { return event.skip() }

    let id = try line["id"].string
    let amount = try line["amount"].integer
    if line["event"] == "accepted" {
      event.is("Pay", id, amount)
    } else {
      event.is("Charge", Payments.Message.charge(id: id, amount: amount))
      event.after("balance", is: try line["balance"].integer) { s in s.balance }
    }
  }
}
