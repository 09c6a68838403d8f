extension Programs {
  struct Model {
    var name: String
    var property: Property
    var checksDeadlock = false
    var isSymmetric = false
  }

  struct Scenario {
    var name: String
    var titles: [String] = []
    /// It is true after the steps.
    var check = Condition.always
    /// A further step, which is not enabled.
    var impossible: String?
  }

  /// The design of a seed, its states, and the models and scenarios that are run on it.
  struct Trial {
    private static let sizes = 12...400

    let graph: Graph
    private(set) var design: Design
    private(set) var models: [Model] = []
    private(set) var scenarios: [Scenario] = []

    init(seed: Int) {
      graph = Self.graph(seed: seed)
      design = graph.design
      // The service is just large enough, so that a step that cannot happen would overflow it.
      design.service?.capacity = graph.states.reduce(1) { max($0, $1.requests.count + $1.replies.count) }
      models = design.properties.map { Model(name: "\(seed) \($0.name)", property: $0) }
      models.append(Model(name: "\(seed) deadlock", property: design.properties[0], checksDeadlock: true))
      if design.clients > 1 && !design.features.contains(.asymmetry) {
        models += design.properties.prefix(4).map {
          Model(name: "\(seed) \($0.name) symmetric", property: $0, isSymmetric: true)
        }
      }
      var random = RandomSource(seed: seed)
      scenarios = [walk("\(seed) walk", &random), walk("\(seed) stumble", &random, stumbles: true)]
    }

    /// The first design of a seed that has a fitting size, and that uses its networks, its service and its counters.
    private static func graph(seed: Int) -> Graph {
      var attempt = 0
      while true {
        let design = Generator(seed: seed, attempt: attempt).design
        attempt += 1
        guard let graph = Graph(design, limit: sizes.upperBound), sizes.contains(graph.states.count) else { continue }
        let lists = [(design.network, \State.network), (design.packets, \.packets), (design.service, \.replies)]
        let isUsed = lists.allSatisfy { channel, list in
          channel == nil || graph.states.contains { !$0[keyPath: list].isEmpty }
        }
        let hasOrder =
          !design.features.contains(.counters) || graph.states.contains { design.counters(in: $0).count > 2 }
        if isUsed && hasOrder { return graph }
      }
    }

    private func walk(_ name: String, _ random: inout RandomSource, stumbles: Bool = false) -> Scenario {
      var scenario = Scenario(name: name)
      var node = 0
      for _ in 0..<random.int(1...14) {
        // A title with `*` can stand for more steps in a scenario than it does here.
        let edges = graph.edges[node].filter { !stumbles || !$0.step.title.contains("*") }
        guard !edges.isEmpty else { break }
        let edge = random.pick(edges)
        scenario.titles.append(edge.step.title)
        node = edge.target
      }
      let values = Shared.plain.map { Condition.equal(.cell(.shared($0)), .constant(graph.states[node].shared[$0])) }
      scenario.check = .and(values[0], values[1])
      guard stumbles else { return scenario }
      let ends = scenario.titles.reduce(Set([0])) { nodes, title in
        Set(nodes.flatMap { graph.edges(from: $0, titled: title).map(\.target) })
      }
      let others = Set(graph.edges.joined().map(\.step.title)).sorted().filter { title in
        !title.contains("*") && ends.allSatisfy { graph.edges(from: $0, titled: title).isEmpty }
      }
      scenario.impossible = others.isEmpty ? nil : random.pick(others)
      return scenario
    }
  }
}
