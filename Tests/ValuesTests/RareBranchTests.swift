import DistCheckSwift
import TestSupport
import Testing

/// A search with any number of messages tests orders and symmetry in every core, and with every message.
@Suite(.timed, .needs(.fullSize)) struct RareBranchTests {
  /// The server does something else with a request at only one of its 15³ loads.
  private struct Server: Specification {
    typealias Node = ID<Nodes, 3>
    enum Branch { case harmless, order, identity }
    struct Request: NetworkMessage { var from: Node }
    struct State {
      var owner: Node
      var load: [Int] = [0, 0, 0]
      var items: Set<Int> = [1, 2]
      var pick: Int = 0
      var network: Network<2, Request> = Network(.unordered)
    }

    var branch: Branch = .harmless

    private func pick(_ s: State, _ request: Request) -> Int {
      switch branch {
      case .harmless: s.items.reduce(0, +)
      case .order: s.items.first!
      case .identity: Node.all.first { $0 != s.owner } == request.from ? 1 : 2
      }
    }

    var initial: Initial<State> { for node in Node.all { State(owner: node) } }
    var actions: Actions<State> {
      Action("Ask", for: Node.self) { s, node in s.network.send(Request(from: node)) }
      Action("Work", for: 0..<3) { s, queue in if s.pick == 0 && s.load[queue] < 14 { s.load[queue] += 1 } }
      Action("Serve", receiving: \.network) { s, request in
        if s.load == [12, 9, 11] { s.pick = pick(s, request) } else { s.items = [1, 2] }
      }
    }
    var properties: Properties<State> { Always("small") { s in s.pick < 4 } }
    var interchangeable: Interchangeable { Node.self }
  }

  @Test func aHarmlessBranchHolds() throws {
    #expect(try check(Model("", Server(branch: .harmless)).symmetric().anyMessages()).holds)
  }

  /// A test's sets have random orders, so the search may meet two of them before the test of orders begins.
  @Test func anOrderIsFound() throws {
    let fault = try #require(try check(Model("", Server(branch: .order)).anyMessages()).fault).fault
    #expect(fault.message.contains("iteration order") || fault.message.contains("not deterministic"))
  }

  @Test func anAsymmetryIsFound() throws {
    let fault = try #require(try check(Model("", Server(branch: .identity)).symmetric().anyMessages()).fault).fault
    #expect(fault.message.contains("not symmetric"))
  }
}
