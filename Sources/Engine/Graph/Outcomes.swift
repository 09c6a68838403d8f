import DistCheckGraphs
import DistCheckTemporal

/// Which of several goals can still be reached from each state: what Fischer, Lynch and Paterson (1985) call the valence of a
/// configuration, for any number of outcomes.
///
/// A choice is *open* in a state from which at least two of them can be reached.
public struct Outcomes {
  public struct Goal {
    public var name: String
    /// States on a shortest path to it; nil where it cannot be reached.
    public var depth: Int?
    /// Messages that are sent until then; nil where the state has no network, or the goal cannot be reached.
    public var cost: MessageCost?

    public init(name: String, depth: Int?, cost: MessageCost?) {
      self.name = name
      self.depth = depth
      self.cost = cost
    }
  }

  /// The states from which just these goals can be reached.
  public struct Valence {
    public var goals: [String]
    public var states: Int
    public var initialStates: Int

    public init(goals: [String], states: Int, initialStates: Int) {
      self.goals = goals
      self.states = states
      self.initialStates = initialStates
    }
  }

  /// How many steps of an action leave fewer outcomes open than there were.
  public struct Decision {
    public var action: String
    public var decides: Int
    public var steps: Int

    public init(action: String, decides: Int, steps: Int) {
      self.action = action
      self.decides = decides
      self.steps = steps
    }
  }

  public var states: Int
  /// States outside the state constraint. Nothing is known of what follows them, so everything counts as possible there.
  public var statesOutsideConstraint: Int
  public var transitions: Int
  public var goals: [Goal]
  /// The most outcomes first.
  public var valences: [Valence]
  public var decisions: [Decision]
  /// Pairs of a state with an open choice and a step that is enabled there, and those of them of which the step can be put off
  /// until it leaves the choice open (lemma 3 of the paper); nil where there are too many to look at.
  public var postponable: (pairs: Int, open: Int)?
  /// A fair behaviour in which a choice stays open for ever.
  public var undecided: Trace?

  public init(
    states: Int, statesOutsideConstraint: Int, transitions: Int, goals: [Goal], valences: [Valence],
    decisions: [Decision],
    postponable: (pairs: Int, open: Int)?, undecided: Trace?
  ) {
    self.states = states
    self.statesOutsideConstraint = statesOutsideConstraint
    self.transitions = transitions
    self.goals = goals
    self.valences = valences
    self.decisions = decisions
    self.postponable = postponable
    self.undecided = undecided
  }
}

extension Checker {
  /// Explores all states and says what can become of them.
  ///
  /// - Parameter names: The properties that are goals: `sometimes`, and `temporal` ones that say that something comes true. Where
  ///   there are none, all of them; but the latter are then no outcomes that others could take the place of.
  /// - Throws: `OutcomesFailure`.
  public func outcomes(of names: [String], isStopped: () -> Bool) throws(OutcomesFailure) -> Outcomes {
    let goals = try goals(names)
    let graph: StateGraph
    do throws(StateGraph.Obstacle) {
      graph = try StateGraph(
        system, limit: bounds.maxStates ?? .max, memory: bounds.memory, isStopped: isStopped)
    } catch {
      switch error {
      case .tooManyStates: throw .tooManyStates
      case .stopped: throw .stopped
      case .fault(let fault): throw .fault(fault)
      }
    }
    let weights = graph.messageCounts()
    var reachable = [UInt64](repeating: 0, count: graph.count)
    var described: [Outcomes.Goal] = []
    for (number, goal) in goals.enumerated() {
      let holds = graph.holding(goal.holds)
      if goal.isOutcome {
        var goals = holds
        for node in graph.outside { goals[node] = true }
        for (node, reaches) in graph.reaching(goals).enumerated() where reaches {
          reachable[node] |= 1 << UInt64(number)
        }
      }
      described.append(
        Outcomes.Goal(
          name: goal.name, depth: holds.firstIndex(of: true).map { graph.path(to: $0).choices.count + 1 },
          cost: weights.flatMap { graph.cost(until: holds, weights: $0) }))
    }
    let isOpen = reachable.map { $0.nonzeroBitCount > 1 }
    let decisions = decisions(reachable, graph)
    // Goals that do not rule each other out are no choice.
    let isChoice = decisions.contains { $0.decides > 0 }
    return Outcomes(
      states: graph.count - graph.outside.count, statesOutsideConstraint: graph.outside.count,
      transitions: graph.edges.count, goals: described,
      valences: valences(reachable, graph, goals.map(\.name)), decisions: isChoice ? decisions : [],
      postponable: isChoice ? graph.postponable(isOpen) : nil, undecided: isChoice ? undecided(isOpen, graph) : nil)
  }

  private struct Goal {
    var name: String
    var holds: (UnsafeRawPointer) -> Bool
    /// Whether it is one of several things that can become of a state.
    var isOutcome: Bool
  }

  private func goals(
    _ names: [String]
  ) throws(OutcomesFailure) -> [Goal] {
    let all = system.properties.compactMap { property -> Goal? in
      switch property.predicate {
      case .sometimes(let holds): Goal(name: property.name, holds: holds, isOutcome: true)
      case .temporal(let temporal):
        temporal.goal.map { Goal(name: property.name, holds: $0, isOutcome: !names.isEmpty) }
      case .always, .step, .possible: nil
      }
    }
    for name in names where !all.contains(where: { $0.name == name }) {
      throw .noSuchGoal(name, others: all.map(\.name))
    }
    let chosen = names.isEmpty ? all : all.filter { names.contains($0.name) }
    if chosen.isEmpty { throw .noGoals }
    if chosen.count > 64 { throw .tooManyGoals }
    return chosen
  }

  private func valences(_ reachable: [UInt64], _ graph: StateGraph, _ names: [String]) -> [Outcomes.Valence] {
    var counts: [UInt64: (states: Int, initial: Int)] = [:]
    for node in 0..<graph.count where !graph.outside.contains(node) {
      counts[reachable[node], default: (0, 0)].states += 1
    }
    for node in graph.initial where !graph.outside.contains(node) {
      counts[reachable[node], default: (0, 0)].initial += 1
    }
    return counts.sorted { ($1.key.nonzeroBitCount, $0.key) < ($0.key.nonzeroBitCount, $1.key) }.map { goals, count in
      Outcomes.Valence(
        goals: names.indices.filter { goals >> UInt64($0) & 1 == 1 }.map { names[$0] }, states: count.states,
        initialStates: count.initial)
    }
  }

  private func decisions(_ reachable: [UInt64], _ graph: StateGraph) -> [Outcomes.Decision] {
    var decisions = system.actions.map { Outcomes.Decision(action: $0.name, decides: 0, steps: 0) }
    for node in 0..<graph.count where reachable[node].nonzeroBitCount > 1 {
      for edge in graph.edges(from: node) {
        decisions[Int(edge.action)].steps += 1
        if reachable[Int(edge.target)] != reachable[node] { decisions[Int(edge.action)].decides += 1 }
      }
    }
    return decisions.filter { $0.steps > 0 }
  }

  /// Looks for a fair behaviour that begins with an open choice and keeps it.
  private func undecided(_ isOpen: [Bool], _ graph: StateGraph) -> Trace? {
    // Read by several threads: an immutable copy.
    let open = Set(isOpen.indices.filter { isOpen[$0] }.map { graph.state($0) })
    let (words, packing) = (system.layout.words, system.packing)
    let isDecided = { (state: UnsafeRawPointer) -> Bool in
      var state = Array(UnsafeBufferPointer(start: state.assumingMemoryBound(to: UInt64.self), count: words))
      packing.clearPadding(&state)
      return !open.contains(state)
    }
    var checker = self
    checker.system.properties = [
      PropertyTable(
        name: "the choice is made", location: SourceLocation(file: "", line: 0),
        predicate: .temporal(TemporalProperty(formula: .eventually(.atom(0)), atoms: [.state(isDecided)])))
    ]
    checker.system.mayStop = { _ in true }
    return checker.check().properties.first?.trace
  }
}

/// Why outcomes cannot be told.
public enum OutcomesFailure: Error {
  case noGoals, tooManyGoals, tooManyStates, stopped
  case noSuchGoal(String, others: [String])
  case fault(SpecificationFault)
}

extension TemporalProperty {
  /// Of a property that says that something comes true, what that is.
  fileprivate var goal: ((UnsafeRawPointer) -> Bool)? {
    guard formula == .eventually(.atom(0)), case .state(let holds) = atoms[0] else { return nil }
    return holds
  }
}

extension StateGraph {
  func state(_ node: Int) -> [UInt64] { Array(UnsafeBufferPointer(start: states[node], count: states.words)) }

  private static let mostWork = 500_000_000

  /// A step between two open states, reversed.
  private struct Predecessor: GraphEdge {
    var targetNode: Int
    var step: Int
  }

  /// For how many pairs of an open state and a step that is no fault there is a way that ends with the step, does not take it before,
  /// and leaves the choice open.
  func postponable(_ isOpen: [Bool]) -> (pairs: Int, open: Int)? {
    let nodes = isOpen.indices.filter { isOpen[$0] }
    var numbers: [[UInt8]: Int] = [:]
    /// By place among the open states: the steps from there, and whether and where each stays among them.
    var steps: [[(step: Int, target: Int?)]] = []
    var places: [Int: Int] = [:]
    for (place, node) in nodes.enumerated() { places[node] = place }
    for node in nodes {
      steps.append(
        edges(from: node).map { edge in
          // A fault can come first, but nobody waits for one.
          if system.actions[Int(edge.action)].isAlwaysFault { return (-1, places[Int(edge.target)]) }
          let key = system.actions[Int(edge.action)].key(of: edge.choice, in: states[node])
          let number = numbers[key] ?? numbers.count
          numbers[key] = number
          return (number, places[Int(edge.target)])
        })
    }
    var predecessors = [[Predecessor]](repeating: [], count: nodes.count)
    for (place, list) in steps.enumerated() {
      for (step, target) in list {
        if let target { predecessors[target].append(Predecessor(targetNode: place, step: step)) }
      }
    }
    let size = predecessors.reduce(nodes.count) { $0 + $1.count }
    guard size * numbers.count <= Self.mostWork else { return nil }
    let backwards = CompressedRows<Int, Predecessor>(predecessors) { $0 }
    var (pairs, open) = (0, 0)
    for step in 0..<numbers.count {
      // From the states where the step keeps the choice open, backwards without it.
      let keepsOpen = steps.map { $0.contains { $0.step == step && $0.target != nil } }
      let isGood = backwards.reachable(from: keepsOpen) { backwards.elements[$0].step != step }
      for place in steps.indices where steps[place].contains(where: { $0.step == step }) {
        pairs += 1
        if isGood[place] { open += 1 }
      }
    }
    return (pairs, open)
  }
}

extension ActionTable {
  /// What makes an instance the same step in every state.
  fileprivate func key(of choice: Path.Choice, in state: UnsafeRawPointer) -> [UInt8] {
    var key = withUnsafeBytes(of: Int32(choice.action)) { Array($0) }
    switch identity {
    case .ordinals: withUnsafeBytes(of: Int64(choice.ordinal)) { key += $0 }
    case .bytes(let parameters, let limit, let write):
      withUnsafeTemporaryAllocation(byteCount: max(8, limit), alignment: 16) { bytes in
        for parameter in 0..<parameters {
          let count = write(state, choice.ordinal, parameter, bytes.baseAddress!)
          key += bytes[..<max(0, count)]
        }
      }
    }
    return key
  }
}
