import DistCheckSwift

/// Clerks fill shelves and order more stock. The optimised build keeps these collections flat.
struct Shelves: Specification {
  struct Order: NetworkMessage {
    var shelf: String
    var items: [Int]
  }
  struct State: Variables {
    var shelves: [String: Set<Int>] = ["high": [], "low": []]
    var journal: [Int] = []
    var orders = Network<3, Order>(.unordered)
  }

  var maxOrders = 3
  var maxItems = 4

  var actions: Actions<State> {
    Action("Order", for: ["high", "low"], 0..<4) { s, _, _ in
      s.journal.count < maxOrders && s.orders.count < 2
    } then: { s, shelf, item in
      s.journal.append(item % 2)
      s.orders.send(Order(shelf: shelf, items: [item, (item + 1) % 4]))
    }
    Action("Deliver", receiving: \.orders) { s, order in s.shelves[order.shelf]!.formUnion(order.items) }
  }

  func mayStop(_ s: State) -> Bool { s.journal.count == maxOrders }

  var properties: Properties<State> {
    Always("the items fit") { s in s.shelves.values.allSatisfy { $0.count <= maxItems } }
  }

  static var models: Models {
    Model("roomy", Shelves())
    Model("narrow", Shelves(maxItems: 3)).expects(.violates("the items fit"))
  }
}
