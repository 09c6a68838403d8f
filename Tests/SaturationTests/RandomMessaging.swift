import DistCheck
import TestSupport

enum Peers {}

/// Ways to break the search's assumption that other messages in flight never enable a step or change its effect.
enum Misuse: Enumeration { case none, needsMessage, needsTwo, waitsForMessage, scans, countsRest, branches }

/// A symmetric protocol whose rules are drawn from a seed. A node has a phase, and all nodes share a flag.
struct RandomMessaging<let nodes: Int>: Specification {
  typealias Node = ID<Peers, nodes>
  typealias Small = Bounded<0, 3>

  struct State: BitwiseCopyable {
    var phase = Node.Map<Small>(0)
    var flag = false
    var network: Network<24, Packet<Node, Small>>
  }

  var seed = 0
  var transport = Transport.unordered.losing.duplicating
  var maxMessages = 24
  var misuse = Misuse.none
  var crashes = false
  var drops = false

  var initial: Initial<State> { State(network: Network(transport)) }
  var interchangeable: Interchangeable { Node.self }
  func mayStop(_ s: State) -> Bool { true }
  func constraint(_ s: State) -> Bool { s.network.count <= maxMessages }

  private func rule(_ s: State, _ node: Node, _ trigger: Int) -> MessagingRule? {
    MessagingRule(seed: seed, phase: s.phase[node].value, flag: s.flag, trigger: trigger)
  }

  private func apply(_ s: inout State, _ node: Node, _ trigger: Int, peer: Node) {
    guard let rule = rule(s, node, trigger) else { return }
    s.phase[node] = Small(rule.phase)
    s.flag = s.flag || rule.setsFlag

    if drops, let dropped = rule.dropped { s.network.removeAll { $0.to == node && $0.body.value % 2 == dropped } }

    guard let body = rule.body else { return }
    for other in Node.all where other != node && (other == peer || rule.broadcasts) {
      let packet = Packet(from: node, to: other, Small(body))
      if drops || !s.network.contains(packet) { s.network.send(packet) }
    }
  }

  var actions: Actions<State> {
    Action("Act", for: Node.self, Node.self) { s, node, peer in
      node != peer && rule(s, node, MessagingRule.spontaneous) != nil
    } then: { s, node, peer in
      apply(&s, node, MessagingRule.spontaneous, peer: peer)
    }
    Action("Receive", receiving: \.network) { s, m in apply(&s, m.to, m.body.value, peer: m.from) }
    Action("Peek", each: \.network) { s, m in
      rule(s, m.to, MessagingRule.peek + m.body.value) != nil
    } then: { s, m in
      apply(&s, m.to, MessagingRule.peek + m.body.value, peer: m.from)
    }
    Action("Lose", losing: \.network)
    if crashes { Action("Crash", for: Node.self, fault: .crash) { s, node in s.phase[node] = 0 } }

    if misuse != .none {
      Action("Misuse", for: Node.self, Node.self) { s, node, peer in
        node != peer && s.phase[node] == 2 && isMisuseEnabled(s, Packet(from: peer, to: node, 1))
      } then: { s, node, peer in
        if misuse == .countsRest {
          s.network.removeAll { $0.to == node }
          s.flag = s.network.isEmpty
        }
        s.phase[node] = misuse == .branches && s.network.contains(Packet(from: peer, to: node, 1)) ? 0 : 3
      }
    }
  }

  private func isMisuseEnabled(_ s: State, _ packet: Packet<Node, Small>) -> Bool {
    switch misuse {
    case .needsMessage: s.network.contains(packet)
    case .needsTwo: s.network.count == 2
    case .waitsForMessage: !s.network.contains(packet)
    case .scans: s.network.contains { $0.body == 2 }
    case .none, .countsRest, .branches: true
    }
  }

  var properties: Properties<State> { Always("placeholder") { _ in true } }
  static var models: Models { [] }
}

/// The step that a node takes in a given phase, either spontaneously or in response to a message.
struct MessagingRule {
  static let spontaneous = 4
  static let peek = 5

  var phase: Int
  var setsFlag: Bool
  var body: Int?
  var broadcasts: Bool
  /// The parity of the messages to the node that it drops, in a protocol that drops any.
  var dropped: Int?

  /// - Parameter trigger: The body of a received message, `spontaneous`, or `peek` plus a body.
  init?(seed: Int, phase: Int, flag: Bool, trigger: Int) {
    // In half of the protocols, the effect of a message depends on more than the state of its receiver.
    let usesFlag = seed & 1 == 1
    var random = SplitMix64(seed: seed << 12 | phase << 8 | trigger << 1 | (usesFlag && flag ? 1 : 0))
    func chance(_ percent: UInt64) -> Bool { random.next() % 100 < percent }

    let isFirst = phase == 0 && trigger == Self.spontaneous
    guard isFirst || chance(trigger >= Self.peek ? 8 : 45) else { return nil }
    self.phase = chance(30) ? phase : chance(10) ? 0 : min(3, phase + (chance(70) ? 1 : 2))
    setsFlag = usesFlag && phase > 0 && chance(25)
    broadcasts = chance(20)
    body = isFirst || chance(55) ? Int(random.next() % 4) : nil
    dropped = chance(50) ? Int(random.next() % 2) : nil
  }
}

/// A state without its messages.
struct MessagingCore: Hashable {
  var phases: [Int]
  var flag = false

  var orbit: MessagingCore { MessagingCore(phases: phases.sorted(), flag: flag) }

  /// The cores that the rules reach if receiving never removes a message. This search shares no code with the engine.
  static func reachable(nodes: Int, seed: Int, crashes: Int, drops: Bool) -> Set<MessagingCore> {
    struct Key: Hashable {
      var core: MessagingCore
      var crashes: Int
    }
    func bit(_ from: Int, _ to: Int, _ body: Int) -> UInt64 { 1 << UInt64((from * nodes + to) * 4 + body) }

    var seen: [Key: [UInt64]] = [:]
    var stack = [(Key(core: MessagingCore(phases: Array(repeating: 0, count: nodes)), crashes: crashes), UInt64(0))]
    while let (key, sent) = stack.popLast() {
      if seen[key, default: []].contains(where: { sent & ~$0 == 0 }) { continue }
      seen[key] = seen[key, default: []].filter { $0 & ~sent != 0 } + [sent]

      var successors: [(Key, UInt64)] = []
      var larger = sent
      for node in 0..<nodes {
        var crashed = Key(core: key.core, crashes: key.crashes - 1)
        crashed.core.phases[node] = 0
        if key.crashes > 0 { successors.append((crashed, sent)) }

        for peer in 0..<nodes where peer != node {
          let bodies = (0..<4).filter { sent & bit(peer, node, $0) != 0 }
          for trigger in [MessagingRule.spontaneous] + bodies + bodies.map({ $0 + MessagingRule.peek }) {
            guard
              let rule = MessagingRule(seed: seed, phase: key.core.phases[node], flag: key.core.flag, trigger: trigger)
            else { continue }
            var next = key
            next.core.phases[node] = rule.phase
            next.core.flag = key.core.flag || rule.setsFlag

            var more = sent
            for other in 0..<nodes where drops {
              for body in 0..<4 where body % 2 == rule.dropped { more &= ~bit(other, node, body) }
            }
            for other in 0..<nodes where other != node && (other == peer || rule.broadcasts) {
              if let body = rule.body { more |= bit(node, other, body) }
            }
            successors.append((next, more))
            if next == key && !(drops && rule.dropped != nil) { larger |= more }
          }
        }
      }

      stack += larger == sent ? successors : [(key, larger)]
    }
    return Set(seen.keys.map(\.core))
  }
}
