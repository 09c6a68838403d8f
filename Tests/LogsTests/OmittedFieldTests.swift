import DistCheck
import DistCheckMessages
import TestSupport
import Testing

/// Tests model-based testing with a driver whose serialiser omits zeros.
@Suite(.timed) struct OmittedFieldTests {
  enum Place: String, CaseIterable { case balance, account, entries }

  /// Keeps the same amount in a field, in a struct, and in a struct inside a queue.
  private struct Bank: Specification {
    struct Entry: Variables { var amount: Int = 0 }
    struct State: Variables {
      var balance: Int = 0
      var account: Entry = Entry()
      var entries: Queue<1, Entry> = Queue()
    }

    var actions: Actions<State> {
      Action("Deposit") { s in
        s.balance = 1
        s.account.amount = 1
        if s.entries.isEmpty { s.entries.append(Entry(amount: 1)) }
      }
      Action("Print") { _ in }
    }
  }

  private struct BankDriver: Driver {
    let place: Place
    let losesAmount: Bool
    var isPartial: Bool = false
    var amount: Int = 0
    var hasEntry: Bool = false

    private var reply: Reply {
      let entry: Reply = amount == 0 ? [:] : ["amount": amount]
      let state: Reply =
        switch place {
        case .balance: amount == 0 ? [:] : ["balance": amount]
        case .account: ["account": entry]
        case .entries: ["entries": hasEntry ? [entry] : [Reply]()]
        }
      return ["state": state, "partial": isPartial]
    }

    mutating func reset(seed: Int, initial: LogValue) -> Reply {
      amount = 0
      hasEntry = false
      return reply
    }

    mutating func take(_ action: String, _ arguments: [LogValue]) -> Reply {
      if action == "Deposit" { amount = 1 } else if losesAmount { amount = 0 }
      hasEntry = hasEntry || action == "Deposit"
      return reply
    }
  }

  @Test(arguments: Place.allCases) func onlyAZeroMayBeOmitted(place: Place) throws {
    func run(_ driver: BankDriver) throws -> DriveReport { try drive(Bank(), driver, DriveOptions(seed: 1, walks: 2)) }
    #expect(try run(BankDriver(place: place, losesAmount: false)).agrees)
    #expect(try run(BankDriver(place: place, losesAmount: true, isPartial: true)).agrees)

    let report: DriveReport = try run(BankDriver(place: place, losesAmount: true))
    #expect(report.verdict == .inconclusive && report.stopReason?.hasPrefix("a reply omits \(place)") == true)
  }
}
