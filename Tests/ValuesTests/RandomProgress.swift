import DistCheck
import TestSupport

/// A small protocol with many cycles, whose rules, fairness and temporal properties are drawn from a seed.
struct RandomProgress: Specification {
  typealias Node = ID<Nodes, 2>

  struct Note: NetworkMessage, Equatable {
    var to: Int
    var kind: Int
    var age = 0

    var link: Int { to }
  }

  typealias Post = Network<6, Note>

  struct State {
    var x = 0
    var y = 0
    var main: Post
    var side: Post

    subscript(network: Int) -> Post {
      get { network == 0 ? main : side }
      set { if network == 0 { main = newValue } else { side = newValue } }
    }
  }

  static let transports: [Transport] = [Transport.unordered, .fifo, .growing].flatMap {
    $0.isGrowing ? [$0, $0.losing] : [$0, $0.losing, $0.duplicating, $0.losing.duplicating]
  }

  private let seed: Int
  /// The answers to all questions, because a step asks dozens of them.
  private let answers: [Int]

  init() { self.init(seed: 0) }

  init(seed: Int) {
    self.seed = seed
    answers = (0..<1_021).map { SplitMix64.answer(to: [$0], seed: seed, multiplier: 1_000_003, below: 5_040) }
  }

  private func draw(_ question: Int, _ rule: Int = 0, _ node: Int = 0, below limit: Int) -> Int {
    answers[(question * 43 + rule * 2 + node) % 1_021] % limit
  }

  private var networkCount: Int { seed % 7 == 0 ? 2 : 1 }
  private var hasAges: Bool { seed % 6 == 1 }
  /// Whether the state constraint limits the messages, instead of the guards.
  private var leavesConstraint: Bool { seed % 9 == 2 }

  private func transport(_ network: Int) -> Transport { Self.transports[(seed + 3 * network) % Self.transports.count] }
  private func note(_ number: Int) -> Note { Note(to: number % 2, kind: number / 2) }

  var initial: Initial<State> {
    State(main: Post(transport(0)), side: Post(transport(1)))
    if seed % 11 == 3 { State(x: 1, main: Post(transport(0)), side: Post(transport(1))) }
  }

  // MARK: Rules

  private func test(_ s: State, _ rule: Int, _ node: Int) -> Bool {
    let network = draw(1, rule, below: networkCount)
    switch draw(2, rule, node, below: 12) {
    case 0: return s[network].isEmpty
    case 1: return !s[network].contains(note(draw(3, rule, node, below: 4)))
    case 2: return !s[network].contains { $0.to == draw(3, rule, node, below: 2) }
    case 3: return s[network].count { $0.kind == 0 } < 2
    case 4: return s.x == draw(3, rule, node, below: 3)
    case 5: return s.y != draw(3, rule, node, below: 2)
    case 6, 7: return s.x != draw(3, rule, node, below: 3)
    default: return true
    }
  }

  private func act(_ s: inout State, _ rule: Int, _ node: Int, sending count: Int, after received: Note? = nil) {
    switch draw(4, rule, node, below: 9) {
    case 0, 1: s.x = (s.x + 1) % 3
    case 2, 3: s.x = draw(5, rule, node, below: 3)
    case 4: if draw(5, below: 4) == 0 { s.y = s.x % 2 }
    default: break
    }

    let network = draw(6, rule, node, below: networkCount)
    if draw(7, rule, node, below: 12) == 0 { s[network].removeAll { $0.to == node } }
    for index in 0..<count {
      let sent = note(draw(8 + index, rule, node, below: 4))
      if sent != received || !transport(network).isFIFO { s[network].send(sent) }
    }
  }

  private func hasRoom(_ s: State) -> Bool { s.main.count + s.side.count < 2 }

  private func fairness(_ rule: Int) -> Fairness {
    let whole: [Fairness] = [.none, .weak, .strong, .weak.together("weak"), .strong.together("strong")]
    let each: [Fairness] = [.weak.each, .weak.each, .strong.each, .strong.each, .strong.each, .strong.each(0), .strong]
    return (whole + each)[draw(10, rule, below: whole.count + each.count)]
  }

  private func start(_ rule: Int) -> Action<State> {
    let count = draw(11, rule, below: 5) / 2 + (rule == 0 ? 1 : 0)
    let action = Action<State>("Act\(rule)", for: Node.self, fairness: fairness(rule)) { s, node in
      (count == 0 || leavesConstraint || hasRoom(s)) && test(s, rule, node.ordinal)
    } then: { s, node in
      act(&s, rule, node.ordinal, sending: min(count, 2))
    }

    switch draw(12, rule, below: 8) {
    case 0: return action.fair { s in test(s, 10 + rule, 0) }
    case 1: return action.timeout(on: \.main, for: Node.self) { _, node, note in note.to == node.ordinal }
    default: return action
    }
  }

  private func receive(_ rule: Int, from network: WritableKeyPath<State, Post>) -> Action<State> {
    Action("Receive\(rule)", receiving: network, fairness: fairness(rule)) { (s: State, note: Note) -> Bool in
      guard note.kind == rule % 2, leavesConstraint || s.main.count + s.side.count < 4 else { return false }
      return draw(13, rule, note.to, below: 3) > 0 || test(s, rule, note.to)
    } then: { s, note in
      act(&s, rule, note.to, sending: draw(14, rule, note.to, below: 2), after: note)
    }
  }

  private var tick: Action<State> {
    Action("Tick", fairness: [.none, .weak, .strong][draw(10, 8, below: 3)]) { (s: State) -> Bool in
      draw(15, below: 2) == 0 || s.main.allSatisfy { $0.age < 1 }
    } then: { s in
      if draw(16, below: 3) == 0 { s.main.removeAll { $0.age == 1 } }
      if draw(17, below: 2) == 0 { s.x = 0 }
      let alternates = draw(18, below: 4) == 0
      s.main.updateAll { $0.age = alternates ? 1 - $0.age : 1 }
    }
  }

  /// Only the lists themselves can show whether a cycle disables this action, because its guard asks about the network.
  private var finish: Action<State> {
    Action("Finish", fairness: draw(23, below: 6) == 0 ? .strong : .weak) { (s: State) -> Bool in
      switch draw(24, below: 4) {
      case 0: !s.main.contains(note(draw(25, below: 4)))
      case 1: s.main.count { $0.to == 0 } < 3
      case 2: s.main.count { $0.kind == 1 } < 2
      default: !s.main.contains { $0.kind == 1 && $0.to == s.x }
      }
    } then: { s in
      s.y = 1
    }
  }

  var actions: Actions<State> {
    for rule in 0..<3 { start(rule) }
    for rule in 3..<5 { receive(rule, from: \.main) }
    for rule in 5..<7 where networkCount == 2 { receive(rule, from: \.side) }
    if hasAges { tick }
    finish
    Action("Lose", losing: \.main)
    Action("LoseSide", losing: \.side)
  }

  func constraint(_ s: State) -> Bool {
    leavesConstraint ? s.main.count + s.side.count < 3 : seed % 9 != 5 || s.x != 2 || s.y == 0
  }

  func mayStop(_ s: State) -> Bool { true }

  // MARK: Properties

  private func goal(_ s: State, _ rule: Int) -> Bool {
    switch draw(19, rule, below: 8) {
    case 0: s.x == draw(20, rule, below: 3)
    case 1: s.x != draw(20, rule, below: 3)
    case 2: s.y == 1 || s.x == 2
    case 3: !s.main.contains(note(draw(20, rule, below: 4)))
    case 4: s.main.contains { $0.kind == draw(20, rule, below: 2) }
    case 5, 6: s.y == 1
    default: s.x > 0 && test(s, rule, 1)
    }
  }

  private func formula(_ position: Int) -> Formula<State> {
    let left = 2 * position
    let right = 2 * position + 1
    let action = ["Act0", "Act1", "Receive3", "Receive4"][draw(21, position, below: 4)]
    switch draw(22, position, below: 8) + (position < 8 ? 0 : 8) {
    case 0, 1: return always(eventually(formula(8 + position)))
    case 2: return eventually(always(formula(left)))
    case 3: return formula(left) ~> formula(right)
    case 4: return until(formula(left), formula(right))
    case 5: return formula(left) || formula(right)
    case 6: return formula(left) && next(formula(right))
    case 7: return !formula(left)
    case 8: return enabled(action)
    case 9 where seed % 2 == 0: return seed % 4 == 0 ? taken(action) : taken("Act0", Node(uncheckedOrdinal: 1))
    case 10: return step { before, after in before.x != after.x || !before.main.contains(note(0)) }
    default: return now { s in goal(s, position) }
    }
  }

  var properties: Properties<State> {
    Eventually("eventually") { s in goal(s, 0) }
    LeadsTo("leads to") { s in
      !goal(s, 1)
    } then: { s in
      goal(s, 2)
    }
    AlwaysEventually("always eventually") { s in goal(s, 3) }
    EventuallyAlways("eventually always") { s in goal(s, 4) }
    Until("until") { s in
      goal(s, 5) || s.y == 0
    } until: { s in
      goal(s, 6)
    }
    Temporal("formula", formula(1))
    AlwaysPossible("possible") { s in goal(s, 7) }
  }

  static var models: Models { [] }
}
