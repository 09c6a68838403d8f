// row: `isFull` or `capacity` of an `UnboundedNetwork`
// options:
// row: `distcheck prove`, and an `UnboundedNetwork`
// command: prove
// options:
import DistCheck

struct Flood: Specification {
  struct Ping: NetworkMessage { var isUrgent = false }
  typealias Link = UnboundedNetwork<Ping>
  struct State: Variables { var network = Link(.unordered), bounded = Network<32, Ping>(.unordered) }
  var actions: Actions<State> {
    Action("Send") { s in
      [s.network].allSatisfy { !$0.isFull }
    } then: { s in
      s.network.send(Ping())
    }
  }
  static var models: Models { Model("flood", Flood()) }
}
