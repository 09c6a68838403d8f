internal import CDistCheckEngine
import DistCheckKernel

extension StateDiagram {
  /// - Parameters:
  ///   - fields: The fields by which states are merged, named as in traces. A name without an index covers all parts of
  ///     the field. An empty array means all fields.
  ///   - limit: The maximum number of states.
  package init(of system: TransitionSystem, by fields: [String], limit: Int) throws(Obstacle) {
    self.init()
    let graph = try Self.graph(system, limit)

    // Look for each field in all states, because a field inside an optional is absent wherever the optional is nil.
    for field in fields {
      let isKnown = (0..<graph.count).contains {
        graph.value(of: $0).lines().contains { Self.belongs($0.path, to: field) }
      }
      if !isKnown { throw .noSuchField(field, graph.value(of: 0).lines().map(\.path)) }
    }

    var indices: [[String]: Int] = [:]
    var nodes: [Int] = []
    for state in 0..<graph.count {
      let parts = graph.value(of: state).lines().filter { line in
        fields.isEmpty || fields.contains { Self.belongs(line.path, to: $0) }
      }
      let text = parts.flatMap { [$0.path, $0.text] }
      let index = indices[text] ?? self.nodes.count
      if index == self.nodes.count {
        indices[text] = index
        self.nodes.append(Node(parts: parts, states: 0, isInitial: false))
      }
      self.nodes[index].states += 1
      nodes.append(index)
    }
    for state in graph.initial { self.nodes[nodes[state]].isInitial = true }

    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var counts = EdgeCounts()
    for state in 0..<graph.count {
      if !graph.outside.contains(state), scan.isDeadlock(graph.states.state(state)) {
        self.nodes[nodes[state]].isDeadlock = true
      }
      for name in graph.violated(at: state) where !self.nodes[nodes[state]].violated.contains(name) {
        self.nodes[nodes[state]].violated.append(name)
      }
      for edge in graph.edges(from: state) {
        let text = system.actions[Int(edge.action)].name
        let target = Int(edge.target)
        var drawn = Edge(from: nodes[state], to: nodes[target], text: text, kind: .step)
        drawn.violated = graph.violated(at: target, after: state)
        counts.add(drawn)
      }
    }

    states = graph.count
    edges = counts.all
  }

  /// A diagram with one node for each action. Edges lead to the actions that it newly enables, and to those that it
  /// disables.
  package init(ofActionsOf system: TransitionSystem, limit: Int) throws(Obstacle) {
    self.init()
    let graph = try Self.graph(system, limit)
    let enabled = (0..<graph.count).map { Set(graph.edges(from: $0).lazy.map { Int($0.action) }) }
    let drawn = system.actions.indices.filter { index in
      !system.actions[index].isImplicit || enabled.contains { $0.contains(index) }
    }
    let node = system.actions.indices.map { drawn.firstIndex(of: $0) ?? -1 }

    nodes = drawn.map { index in
      Node(
        name: system.actions[index].name, states: enabled.count { $0.contains(index) },
        isInitial: graph.initial.contains { enabled[$0].contains(index) })
    }

    var counts = EdgeCounts()
    for state in 0..<graph.count {
      for edge in graph.edges(from: state) where !graph.outside.contains(Int(edge.target)) {
        let after = enabled[Int(edge.target)]
        for other in after.subtracting(enabled[state]) {
          counts.add(Edge(from: node[Int(edge.action)], to: node[other], text: "", kind: .enables))
        }
        for other in enabled[state].subtracting(after) where other != Int(edge.action) {
          counts.add(Edge(from: node[Int(edge.action)], to: node[other], text: "", kind: .disables))
        }
      }
    }

    states = graph.count
    edges = counts.all
  }

  private static func graph(_ system: TransitionSystem, _ limit: Int) throws(Obstacle) -> StateGraph {
    do throws(StateGraph.Obstacle) {
      return try StateGraph(system, limit: limit) { ce_interrupted() }
    } catch {
      switch error {
      case .tooManyStates: throw .tooManyStates
      case .stopped: throw .stopped
      case .fault(let fault): throw .fault(fault)
      }
    }
  }

  /// Whether a path such as `role[n0]` is part of a field such as `role`.
  private static func belongs(_ path: String, to field: String) -> Bool {
    guard path.hasPrefix(field) else { return false }
    return path.count == field.count || "[.".contains(path.dropFirst(field.count).first!)
  }

  /// Counts edges, and keeps them in the order of their first occurrence.
  private struct EdgeCounts {
    var all: [(edge: Edge, count: Int)] = []
    private var indices: [Edge: Int] = [:]

    mutating func add(_ edge: Edge) {
      if let index = indices[edge] {
        all[index].count += 1
      } else {
        indices[edge] = all.count
        all.append((edge, 1))
      }
    }
  }
}

extension StateGraph {
  /// The invariants that a state violates or, if `earlier` is given, the step properties that the step violates. As in
  /// a replay, a property with an evaluation error counts as violated.
  fileprivate func violated(at node: Int, after earlier: Int? = nil) -> [String] {
    system.properties.filter { [states] property in
      switch (property.predicate, earlier) {
      case (.always(let holds), nil): unlessFailing { evaluating { holds(states[node]) } } != true
      case (.step(let holds), let earlier?):
        unlessFailing { evaluating { holds(states[earlier], states[node]) } } != true
      default: false
      }
    }.map(\.name)
  }

  fileprivate func value(of node: Int) -> Value { system.shownValue(of: states.state(node)) }
}
