import DistCheck
import TestSupport

/// Three interchangeable nodes whose actions are random tables. Some actions touch only their node, so
/// that events commute.
struct NodeRules {
  struct State: Hashable {
    var local = [0, 0, 0]
    var shared = 0
    var owner: Int?
  }

  /// The values that an action assigns. The value 3 is out of range.
  struct Effect {
    var local: Int
    var shared: Int?
    /// Whether the node takes the lock, or frees it.
    var owns: Bool?
  }

  static let actionCount = 4

  /// The effects, indexed by action and then by row. A row combines the node's value, the shared value and the lock's
  /// owner (nobody, this node or another node).
  var effects: [[Effect?]] = []
  /// The largest number of nodes that may have the value 2.
  var mostAtTwo = 3
  /// A change of the shared value that no step may make.
  var forbiddenChange = (from: -1, to: -1)

  static func row(local: Int, shared: Int, owner: Int?, node: Int) -> Int {
    (local * 3 + shared) * 3 + (owner == nil ? 0 : owner == node ? 1 : 2)
  }

  static func random(using generator: inout SplitMix64) -> NodeRules {
    var rules = NodeRules()
    let overflow = generator.chance(0.3) ? 0.25 : 0
    for _ in 0..<actionCount {
      let readsShared = generator.chance(0.3)
      let readsOwner = generator.chance(0.2)
      let writesShared = generator.chance(0.3)
      let table = (0..<27).map { _ -> Effect? in
        guard generator.chance(0.75) else { return nil }
        return Effect(
          local: generator.chance(overflow) ? 3 : Int.random(in: 0...2, using: &generator),
          shared: writesShared ? Int.random(in: 0...2, using: &generator) : nil,
          owns: readsOwner && generator.chance(0.6) ? generator.chance(0.5) : nil)
      }
      rules.effects.append(
        (0..<27).map { table[$0 / 9 * 9 + (readsShared ? $0 / 3 % 3 * 3 : 0) + (readsOwner ? $0 % 3 : 0)] })
    }
    if generator.chance(0.3) { rules.mostAtTwo = Int.random(in: 1...2, using: &generator) }
    if generator.chance(0.2) { rules.forbiddenChange = (Int.random(in: 0...1, using: &generator), 2) }
    return rules
  }

  /// Returns the next state, or nil if the action is disabled. The state may contain an out-of-range value.
  func successor(of state: State, action: Int, node: Int) -> State? {
    let row = Self.row(local: state.local[node], shared: state.shared, owner: state.owner, node: node)
    guard let effect = effects[action][row] else { return nil }
    var next = state
    next.local[node] = effect.local
    next.shared = effect.shared ?? state.shared
    if let owns = effect.owns { next.owner = owns ? node : nil }
    return next
  }

  func breaks(_ before: State, _ after: State) -> Bool {
    after.local.count { $0 == 2 } > mostAtTwo || (before.shared, after.shared) == forbiddenChange
  }
}

struct RandomNodes: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, 3>
  typealias Value = Bounded<0, 2>

  var rules = NodeRules()

  struct State: BitwiseCopyable {
    var local = Node.Map<Value>(0)
    var shared: Value = 0
    var owner: Node?
  }

  var initial: Initial<State> { State() }
  var interchangeable: Interchangeable { Node.self }

  private func effect(_ action: Int, _ s: State, _ n: Node) -> NodeRules.Effect? {
    rules.effects[action][
      NodeRules.row(local: s.local[n].value, shared: s.shared.value, owner: s.owner?.index, node: n.index)]
  }

  var actions: Actions<State> {
    for action in 0..<NodeRules.actionCount {
      Action("A\(action)", for: Node.self) { s, n in
        effect(action, s, n) != nil
      } then: { s, n in
        let effect = effect(action, s, n)!
        s.local[n] = Value(effect.local)
        if let shared = effect.shared { s.shared = Value(shared) }
        if let owns = effect.owns { s.owner = owns ? n : nil }
      }
    }
  }

  var properties: Properties<State> {
    Always("few at two") { s in s.local.count { $0 == 2 } <= rules.mostAtTwo }
    Step("no forbidden change") { before, after in (before.shared.value, after.shared.value) != rules.forbiddenChange }
  }

  static var models: Models {}
}

struct RandomNodesLog: LogMapping {
  typealias Spec = RandomNodes

  var specification = RandomNodes()
  var hidden = HiddenActions()
  var order = LogOrder.file
  var identitiesComeFromLines = false

  mutating func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
    if line["process"].isPresent { event.process = try line["process"].string }
    if line["time"].isPresent { event.time = try line["time"].number }
    if line["clock"].isPresent {
      event.clock = Dictionary(uniqueKeysWithValues: try line["clock"].fields.map { ($0.name, try $0.value.integer) })
    }
    for id in try line["sends"].names { event.sends(id) }
    for id in try line["receives"].names { event.receives(id) }
    guard line["action"].isPresent else { return event.skip() }
    let node = try line["node"].optional(Spec.Node.self)
    event.is("A\(try line["action"].integer)", node)
    if let node, let local = try line["local"].optional(Spec.Value.self) {
      event.after("local", is: local) { s in s.local[node] }
    }
    if let shared = try line["shared"].optional(Spec.Value.self) { event.after("shared", is: shared) { s in s.shared } }
  }
}
