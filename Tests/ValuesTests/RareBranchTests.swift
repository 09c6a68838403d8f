import DistCheck
import TestSupport
import Testing

/// Orders and symmetry are tested in every state, or in every core and with every message.
@Suite(.timed, .needs(.fullSize)) struct RareBranchTests {
  /// The server does something else with a request at only one of its many loads. At the others, serving has an effect
  /// too, so that no sample takes it for a rare action.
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
    var usesNetwork: Bool = true
    var maxLoad: Int = 13

    private func serve(_ s: inout State) {
      guard s.load == [maxLoad - 1, maxLoad - 4, maxLoad - 2] else { return s.pick = 3 }
      s.pick =
        switch branch {
        case .harmless: s.items.reduce(0, +)
        case .order: s.items.first!
        case .identity: Node.all.first == s.owner ? 3 : 0
        }
    }

    var initial: Initial<State> { for node in Node.all { State(owner: node) } }
    var actions: Actions<State> {
      Action("Work", for: 0..<3) { s, queue in if s.pick == 0 && s.load[queue] < maxLoad { s.load[queue] += 1 } }
      if usesNetwork {
        Action("Ask", for: Node.self) { s, node in s.network.send(Request(from: node)) }
        Action("Serve", receiving: \.network) { s, _ in serve(&s) }
      } else {
        Action("Serve") { s in serve(&s) }
      }
    }
    func mayStop(_ s: State) -> Bool { true }
    var properties: Properties<State> { Always("small") { s in s.pick < 4 } }
    var interchangeable: Interchangeable { Node.self }
  }

  @Test func aHarmlessBranchHolds() throws {
    #expect(try check(Model("", Server(maxLoad: 5)).symmetric().anyMessages()).holds)
  }

  /// A test's sets have random orders, so the search may meet two of them before the test of orders begins.
  @Test func anOrderIsFound() throws {
    let fault = try #require(try check(Model("", Server(branch: .order, maxLoad: 9)).anyMessages()).fault).fault
    #expect(fault.message.contains("iteration order") || fault.message.contains("not deterministic"))
  }

  @Test func anAsymmetryIsFoundInACore() throws {
    let result = try check(Model("", Server(branch: .identity)).symmetric().anyMessages())
    #expect(result.fault?.fault.message.hasPrefix("it is not symmetric") == true, "\(result)")
  }

  /// The branch lies beyond the first 10,000 states, which the sample covers whole.
  @Test func anAsymmetryIsFoundInAState() throws {
    let result = try check(Model("", Server(branch: .identity, usesNetwork: false, maxLoad: 19)).symmetric())
    #expect(result.fault?.fault.message.hasPrefix("it is not symmetric") == true, "\(result)")
  }
}
