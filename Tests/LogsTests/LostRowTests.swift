import DistCheck
import DistCheckMessages
import TestSupport
import Testing

/// Tests model-based testing with a driver whose replies omit some entries from a map of structs.
@Suite(.timed) struct LostRowTests {
  private struct Table: Specification {
    typealias Key = ID<Keys, 2>
    struct Row: Variables { var isSet: Bool = false }
    struct State: Variables { var row: Key.Map<Row> = Key.Map(Row()) }

    var actions: Actions<State> { Action("Set", for: Key.self) { s, key in s.row[key].isSet = true } }
    var properties: Properties<State> { Step("a row stays set") { s, next in !s.row[0].isSet || next.row[0].isSet } }
  }

  private struct TableDriver: Driver {
    var losesRows: Bool
    var more: Reply = [:]
    var rows: [Int: Any] = [:]

    mutating func reset(seed: Int, initial: LogValue) -> Reply {
      rows = [:]
      return more
    }

    mutating func take(_ action: String, _ arguments: [LogValue]) throws -> Reply {
      if losesRows { rows = [:] }
      rows[try arguments[0].integer] = ["isSet": true]
      return more.merging(["state": ["row": rows]]) { $1 }
    }
  }

  private func run(_ driver: TableDriver) throws -> DriveReport { try drive(Table(), driver, DriveOptions(walks: 2)) }

  @Test func onlyAnInitialRowMayBeOmitted() throws {
    #expect(try run(TableDriver(losesRows: false)).agrees)
    #expect(try run(TableDriver(losesRows: true, more: ["partial": true])).agrees)
    let report = try run(TableDriver(losesRows: true))
    #expect(report.verdict == .inconclusive && report.stopReason?.hasPrefix("a reply omits row[") == true)
  }

  @Test func aThinDriverHasToSayThatItReportsOnlyChanges() throws {
    let steps: [Driver.Reply] = [0, 1].map { ["action": "Set", "args": [$0]] }
    let report = try run(TableDriver(losesRows: true, more: ["steps": steps]))
    #expect(report.verdict == .inconclusive && report.stopReason?.hasPrefix("a reply omits row[") == true)
    #expect(try run(TableDriver(losesRows: true, more: ["steps": steps, "partial": true])).agrees)
  }
}
