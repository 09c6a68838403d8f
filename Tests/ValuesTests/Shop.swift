import DistCheck
import TestSupport

/// A front end takes orders, and a warehouse ships or refuses them.
struct Shop: Specification {
  enum Message: NetworkMessage {
    case order(id: String, item: Int, count: Int)
    case reply(id: String, isShipped: Bool)
  }

  struct State {
    var used: Set<String> = []
    var waiting: [String: Int] = [:]
    var stock = [Shop.opening, Shop.opening]
    var network = UnboundedNetwork<Message>(.unordered)
  }

  static let opening = 300

  var actions: Actions<State> {
    Action("Order", for: ["o1", "o2"], 0..<2, 1...2) { s, id, _, _ in
      !s.used.contains(id)
    } then: { s, id, item, count in
      s.used.insert(id)
      s.waiting[id] = count
      s.network.send(.order(id: id, item: item, count: count))
    }
    On("Ship", \.network, Message.order) { s, _, item, count in
      s.stock[item] >= count
    } then: { s, id, item, count in
      s.stock[item] -= count
      s.network.send(.reply(id: id, isShipped: true))
    }
    On("Refuse", \.network, Message.order) { s, id, _, _ in s.network.send(.reply(id: id, isShipped: false)) }
    On("Answer", \.network, Message.reply) { s, id, _ in s.waiting[id] = nil }
    Action("Forget", each: \.used) { s, id in
      s.waiting[id] == nil
    } then: { s, id in
      s.used.remove(id)
    }
  }

  var initial: Initial<State> { State() }
  var properties: Properties<State> { Always("stock is not negative") { s in s.stock.allSatisfy { $0 >= 0 } } }
}

struct ShopLog: LogMapping {
  typealias Spec = Shop

  var openParameters = ["Order": [0, 2]]
  var hidden = HiddenActions()
  var order = LogOrder.file

  func read(_ line: LogValue, _ event: inout LogEvent<Shop>) throws {
    if line["time"].isPresent { event.time = try line["time"].number }
    let step = try line["step"].string
    let id = try line["id"].string
    switch step {
    case "Order": event.is(step, id, try line["item"].integer, try line["count"].optional(Int.self))
    case "Answer": event.is(step, Shop.Message.reply(id: id, isShipped: try line["ok"].boolean))
    case "Forget": event.is(step, id)
    default:
      event.is(step, Shop.Message.order(id: id, item: try line["item"].integer, count: try line["count"].integer))
    }
  }
}

/// One line of a shop's log.
struct ShopEvent: Hashable {
  var step: String
  var id: String
  var item = 0
  var count = 1
  var isShipped = true

  var isOfWarehouse: Bool { step == "Ship" || step == "Refuse" }
  var text: String { "step=\(step) id=\(id) item=\(item) count=\(count) ok=\(isShipped)" }
}

/// The rules of `Shop` on plain values, which share no code with the engine.
struct PlainShop: Hashable {
  private var used: Set<String> = []
  private var stock = [Shop.opening, Shop.opening]
  private var orders: [String: [Int]] = [:]
  private var replies: [String: Bool] = [:]

  func after(_ event: ShopEvent) -> PlainShop? {
    var next = self
    switch event.step {
    case "Order":
      guard next.used.insert(event.id).inserted, event.item < 2 else { return nil }
      next.orders[event.id] = [event.item, event.count]
    case "Answer": guard next.replies.removeValue(forKey: event.id) == event.isShipped else { return nil }
    case "Forget":
      guard next.used.remove(event.id) != nil, orders[event.id] == nil, replies[event.id] == nil else { return nil }
    default:
      guard next.orders.removeValue(forKey: event.id) == [event.item, event.count] else { return nil }
      next.replies[event.id] = event.step == "Ship"
      if event.step == "Ship" { next.stock[event.item] -= event.count }
    }
    return next.stock.allSatisfy { $0 >= 0 } ? next : nil
  }

  /// The steps of the warehouse that are possible now, if the stock allows them.
  func decisions(_ step: String) -> [ShopEvent] {
    orders.sorted { $0.key < $1.key }.map { ShopEvent(step: step, id: $0, item: $1[0], count: $1[1]) }
  }

  /// A correct run with random ids and amounts.
  static func run(length: Int, forgets: Double = 0.1, using random: inout SplitMix64) -> [ShopEvent] {
    var shop = PlainShop()
    var events: [ShopEvent] = []
    while events.count < length {
      let id = String(random.next() >> (random.chance(0.5) ? 0 : 40), radix: 16)
      let count = Int.random(in: 1...150, using: &random)
      var choices = [ShopEvent(step: "Order", id: "o\(id)", item: Int(random.next() % 2), count: count)]
      choices += shop.decisions("Ship") + shop.decisions("Refuse")
      choices += shop.replies.sorted { $0.key < $1.key }.map { ShopEvent(step: "Answer", id: $0, isShipped: $1) }
      if random.chance(forgets), let old = shop.used.min() { choices = [ShopEvent(step: "Forget", id: old)] }

      let event = choices.randomElement(using: &random)!
      guard let next = shop.after(event) else { continue }
      shop = next
      events.append(event)
    }
    return events
  }

  /// Changes, drops or repeats one event. The result may still be correct.
  static func damage(_ events: inout [ShopEvent], using random: inout SplitMix64) {
    let index = Int.random(in: events.indices, using: &random)
    switch random.next() % 5 {
    case 0: events[index].count += 1
    case 1: events[index].isShipped.toggle()
    case 2: events[index].id = events.randomElement(using: &random)!.id
    case 3: events.remove(at: index)
    default: events.insert(events[index], at: index)
    }
  }
}
