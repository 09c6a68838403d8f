import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// The engine's marks on a network must not follow the values that a specification copies.
@Suite(.timed) struct CopiedNetworkTests {
  private struct Note: NetworkMessage {
    var text: String
    var link: Int { 0 }
  }

  /// The notes "1" and "2" are sent in that order, and one further action may run once.
  private struct Board {
    var sent = 0
    var isDone = false
    var saved = Transport.growing
    var network: Network<3, Note>
  }

  private func machine(_ transport: Transport, _ action: Action<Board>) -> Machine<Board> {
    Machine(Board(network: Network(transport))) {
      Action("Send") { s in
        s.sent < 2 && !s.isDone
      } then: { s in
        s.sent += 1
        s.network.send(Note(text: "\(s.sent)"))
      }
      action
    } claims: {
      Always("few") { s in s.sent <= 2 }
    }
  }

  /// The number of states, which must be the same with the step cache.
  private func states(_ transport: Transport, _ action: Action<Board>) throws -> Int {
    var cached = TableThresholds(rows: .max)
    cached.comparisonInterval = .max
    let results = try [TableThresholds.never, cached].map { thresholds in
      var options = SearchOptions(threads: 1)
      options.tables = thresholds
      return Checker(try machine(transport, action).lowered(), options: options).check()
    }
    #expect(results[0].holds && results[1].comparableParts == results[0].comparableParts)
    #expect(results[1].facts.stepCache?.states == results[0].distinctStates)
    return results[0].distinctStates
  }

  private var restart: Action<Board> {
    Action("Restart") { s in
      s.sent == 2 && !s.network.isEmpty
    } then: { s in
      s.network = Network(s.network.transport)
    }
  }

  @Test(arguments: [true, false]) func aNewNetworkWithTheSameTransportIsEmpty(isFIFO: Bool) throws {
    #expect(try states(isFIFO ? .fifo : .unordered, restart) == 4)
  }

  @Test func aSavedTransportHasNoMarks() throws {
    let save = Action<Board>("Save") { s in s.saved = [s].map(\.network.transport)[0] }
    #expect(try states(.fifo, save) == 2 * 3)
  }

  @Test func aKeyPathReadsTheTransportOfAnyCapacity() {
    func transports<let capacity: Int>(_ networks: [Network<capacity, Note>]) -> [Transport] {
      networks.map(\.transport)
    }
    #expect(transports([Network<2, Note>(.fifo.losing), Network(.growing)]) == [.fifo.losing, .growing])
  }

  @Test func aRestoredMessageStaysAtTheHeadOfItsLink() throws {
    let peek = Action<Board>("Peek", receiving: \.network) { s, _ -> Board? in
      copy s
    } then: { s, _, old in
      s = old
    }
    #expect(try states(.fifo, peek) == 3)
  }

  @Test func aResentMessageGoesToTheEndOfItsLink() throws {
    let postpone = Action<Board>("Postpone", receiving: \.network) { s, note in s.network.send(note) }
    #expect(try states(.fifo, postpone) == 4)
  }

  @Test func anyMessagesRefusesANewNetwork() throws {
    let replace = Action<Board>("Replace") { s in s.network = Network(s.network.transport) }
    let result = try check(Model("", machine(.unordered, replace)).anyMessages())
    #expect(result.isRefused && result.fault?.place == "action Replace")
  }

  @Test(arguments: [true, false]) func anyMessagesRefusesANetworkInAnExistential(isOwn: Bool) throws {
    struct Archive {
      var copy: Any = 0
      var network = Network<2, Note>(.unordered)
    }
    let machine = Machine(Archive()) {
      Action("Save") { s in s.copy = [isOwn ? s.network : Network(.unordered)] }
    } claims: {
      Always("is saved") { s in s.copy is Int || s.copy is [Network<2, Note>] }
    }
    let result = try check(Model("", machine).anyMessages())
    #expect(isOwn ? result.isRefused : result.verdict == .holds, "\(result)")
  }
}
