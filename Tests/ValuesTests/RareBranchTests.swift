import DistCheckSwift
import TestSupport
import Testing

/// Orders and symmetry are tested in every state, or in every core and with every message.
@Suite(.timed, .needs(.fullSize)) struct RareBranchTests {
  /// The server does something else with a request at only one of its 20³ loads. At the others, serving has an effect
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

    var branch: Branch
    var usesNetwork: Bool

    init() { self.init(.harmless, usesNetwork: false) }

    init(_ branch: Branch, usesNetwork: Bool) {
      self.branch = branch
      self.usesNetwork = usesNetwork
    }

    private func serve(_ s: inout State, _ client: Node) {
      guard s.load == [18, 15, 17] else { return s.pick = 3 }
      s.pick =
        switch branch {
        case .harmless: s.items.reduce(0, +)
        case .order: s.items.first!
        case .identity: Node.all.first { $0 != s.owner } == client ? 3 : 0
        }
    }

    var initial: Initial<State> { for node in Node.all { State(owner: node) } }
    var actions: Actions<State> {
      Action("Work", for: 0..<3) { s, queue in if s.pick == 0 && s.load[queue] < 19 { s.load[queue] += 1 } }
      if usesNetwork {
        Action("Ask", for: Node.self) { s, node in s.network.send(Request(from: node)) }
        Action("Serve", receiving: \.network) { s, request in serve(&s, request.from) }
      } else {
        Action("Serve", for: Node.self) { s, node in serve(&s, node) }
      }
    }
    func mayStop(_ s: State) -> Bool { true }
    var properties: Properties<State> { Always("small") { s in s.pick < 4 } }
    var interchangeable: Interchangeable { Node.self }
  }

  private func model(_ branch: Server.Branch, usesNetwork: Bool) -> Model {
    let model = Model("", Server(branch, usesNetwork: usesNetwork))
    return usesNetwork ? model.anyMessages() : model
  }

  @Test func aHarmlessBranchHolds() throws {
    #expect(try check(model(.harmless, usesNetwork: true).symmetric()).holds)
  }

  /// A test's sets have random orders, so the search may meet two of them before the test of orders begins.
  @Test func anOrderIsFound() throws {
    let fault = try #require(try check(model(.order, usesNetwork: true)).fault).fault
    #expect(fault.message.contains("iteration order") || fault.message.contains("not deterministic"))
  }

  @Test(arguments: [true, false]) func anAsymmetryIsFound(usesNetwork: Bool) throws {
    let fault = try #require(try check(model(.identity, usesNetwork: usesNetwork).symmetric()).fault).fault
    #expect(fault.message.hasPrefix("it is not symmetric"))
  }
}
