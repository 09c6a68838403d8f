import TestSupport

/// A run of `NodeRules` as processes would log it, sometimes with a wrong line.
struct RandomLog {
  struct Line {
    var process: Int
    /// The logged action, or nil if the mapping skips this line.
    var action: Int?
    var node: Int?
    var local: Int?
    var shared: Int?
    var time: Double?
    var clock: [Int]?
    var sends: [Int] = []
    var receives: [Int] = []
  }

  var rules: NodeRules
  var lines: [Line] = []
  /// How often action 0, which is hidden from the log, may occur between two lines.
  var hiddenLimit: Int
  /// Whether the lines are in the order in which they happened.
  var isTotal: Bool
  var skew: Double?

  init(using generator: inout SplitMix64) {
    rules = NodeRules.random(using: &generator)
    hiddenLimit = generator.chance(0.3) ? Int.random(in: 1...2, using: &generator) : 0
    isTotal = generator.chance(0.35)
    if !isTotal, generator.chance(0.5) { skew = [0, 1, 2, 4].randomElement(using: &generator)! }
    let hasClocks = !isTotal && generator.chance(0.3)
    let hasMessages = !isTotal && generator.chance(0.4)
    let namesNodes = [1, 1, 0.7, 0].randomElement(using: &generator)!
    let showsValues = Double.random(in: 0...1, using: &generator)

    var state = NodeRules.State()
    var clocks = [[Int]](repeating: [0, 0, 0], count: 3)
    var sent: [Int] = []
    for step in 0..<Int.random(in: 1...22, using: &generator) {
      for _ in 0..<hiddenLimit where generator.chance(0.3) { _ = walk(&state, actions: 0..<1, &generator) }
      var line = Line(process: Int.random(in: 0..<3, using: &generator))
      if !(hasMessages && generator.chance(0.25)) {
        guard let (action, node) = walk(&state, actions: 0..<NodeRules.actionCount, &generator) else { break }
        line = Line(process: node, action: action, node: generator.chance(namesNodes) ? node : nil)
        if line.node != nil, generator.chance(showsValues) { line.local = state.local[node] }
        if generator.chance(showsValues / 2) { line.shared = state.shared }
      }

      // Each timestamp is off by up to half the clock skew, so timestamps can go backwards.
      line.time = skew.map { Double(step) + Double(Int.random(in: 0...Int($0), using: &generator)) }
      if hasClocks {
        if generator.chance(0.4) {
          clocks[line.process] = zip(clocks[line.process], clocks.randomElement(using: &generator)!).map { max($0, $1) }
        }
        clocks[line.process][line.process] += 1
        line.clock = clocks[line.process]
      }

      if hasMessages, generator.chance(0.5) {
        line.receives = [generator.chance(0.1) ? 1000 + step : sent.randomElement(using: &generator) ?? 1000 + step]
      }
      if hasMessages, generator.chance(0.5) {
        line.sends = [step]
        sent.append(step)
      }
      lines.append(line)
    }

    if generator.chance(0.55), let index = lines.indices.randomElement(using: &generator), lines[index].action != nil {
      switch Int.random(in: 0..<3, using: &generator) {
      case 0: lines[index].action = Int.random(in: 0..<NodeRules.actionCount, using: &generator)
      case 1: lines[index].shared = Int.random(in: 0...2, using: &generator)
      default: lines[index].local = lines[index].node.map { _ in Int.random(in: 0...2, using: &generator) }
      }
    }
  }

  private func walk(_ state: inout NodeRules.State, actions: Range<Int>, _ generator: inout SplitMix64) -> (Int, Int)? {
    let steps = actions.flatMap { action in
      (0..<3).compactMap { node in rules.successor(of: state, action: action, node: node).map { (action, node, $0) } }
    }
    guard let step = steps.filter({ !$0.2.local.contains(3) }).randomElement(using: &generator) else { return nil }
    state = step.2
    return (step.0, step.1)
  }

  func text(of lines: [Line]) -> String {
    lines.map { line in
      var fields = ["\"process\": \"p\(line.process)\"", "\"sends\": \(line.sends)", "\"receives\": \(line.receives)"]
      for (name, value) in [
        ("action", line.action), ("node", line.node), ("local", line.local), ("shared", line.shared),
      ] {
        if let value { fields.append("\"\(name)\": \(value)") }
      }
      if let time = line.time { fields.append("\"time\": \(time)") }
      if let clock = line.clock {
        fields.append("\"clock\": {\"p0\": \(clock[0]), \"p1\": \(clock[1]), \"p2\": \(clock[2])}")
      }
      return "{" + fields.joined(separator: ", ") + "}\n"
    }.joined()
  }
}

/// A naive reference for trace validation. It tries every event order and every hidden step, on plain values.
struct LogOracle {
  private struct Node: Hashable {
    var done: Set<Int>
    var state: NodeRules.State
    var isBroken: Bool
  }

  /// The largest number of lines that a behaviour without violations matches. `most` also allows violations.
  private(set) var mostWhole = 0
  private(set) var most = 0
  /// Whether any step produced an out-of-range value.
  private(set) var hasOverflow = false
  private let log: RandomLog
  private let lines: [RandomLog.Line]

  var count: Int { lines.count }

  init(_ log: RandomLog) {
    self.log = log
    // A skipped line matters only through its messages.
    lines = log.lines.filter { $0.action != nil || !$0.sends.isEmpty || !$0.receives.isEmpty }
    var level: Set = [Node(done: [], state: NodeRules.State(), isBroken: false)]
    while !level.isEmpty {
      most = level.first!.done.count
      if level.contains(where: { !$0.isBroken }) { mostWhole = most }
      var next: Set<Node> = []
      for node in level {
        for index in lines.indices where !node.done.contains(index) {
          guard lines.indices.allSatisfy({ node.done.contains($0) || $0 == index || !isBefore($0, index) }) else {
            continue
          }
          next.formUnion(successors(of: node, index))
        }
      }
      level = next
    }
  }

  private func isBefore(_ first: Int, _ second: Int) -> Bool {
    let one = lines[first]
    let other = lines[second]
    if log.isTotal || one.process == other.process { return first < second }
    if let skew = log.skew, one.time! < other.time! - skew { return true }
    if one.action != nil, other.action != nil, let own = one.clock, own[one.process] <= other.clock![one.process] {
      return true
    }
    return one.sends.contains(where: other.receives.contains)
  }

  private mutating func successors(of start: Node, _ index: Int) -> [Node] {
    let line = lines[index]
    var nodes = [start]
    if let action = line.action {
      for _ in 0..<log.hiddenLimit { nodes = Array(Set(nodes + nodes.flatMap { steps(from: $0, action: 0, by: nil) })) }
      nodes = nodes.flatMap { steps(from: $0, action: action, by: line.node) }.filter { node in
        line.shared ?? node.state.shared == node.state.shared
          && (line.local.map { $0 == node.state.local[line.node!] } ?? true)
      }
    }
    return nodes.map { Node(done: $0.done.union([index]), state: $0.state, isBroken: $0.isBroken) }
  }

  private mutating func steps(from node: Node, action: Int, by actor: Int?) -> [Node] {
    (actor.map { [$0] } ?? [0, 1, 2]).compactMap { actor in
      guard let next = log.rules.successor(of: node.state, action: action, node: actor) else { return nil }
      if next.local.contains(3) { hasOverflow = true }
      if next.local.contains(3) { return nil }
      return Node(done: node.done, state: next, isBroken: node.isBroken || log.rules.breaks(node.state, next))
    }
  }
}
