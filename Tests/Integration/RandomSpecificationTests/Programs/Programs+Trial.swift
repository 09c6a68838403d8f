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
    /// A condition that is true after the steps.
    var check = Condition.always
    /// The title of a final step that must not be enabled.
    var impossible: String?
  }

  /// One test case: the design generated from a seed, its state graph, and the models and scenarios to run on it.
  struct Trial {
    private static let sizes = 12...400

    let graph: Graph
    let alive: (least: Usage.Alive, most: Usage.Alive)
    private(set) var design: Design
    private(set) var models: [Model] = []
    var scenarios: [Scenario] = []

    init(seed: Int) { self.init(seed: seed) { _ in true } }

    /// Generates designs from the seed until one is suitable and satisfies `isWanted`.
    init(seed: Int, where isWanted: @escaping (Design) -> Bool) {
      // Later attempts give smaller designs. Varying the first attempt by seed lets some seeds find
      // a small design at once.
      let designs = ((seed / 1000 % 16)...).lazy.map { Generator(seed: seed, attempt: $0).design }
      graph = designs.compactMap { isWanted($0) ? Self.graph(of: $0) : nil }.first { _ in true }!
      design = graph.design
      alive = graph.interpreter.usage.alive()
      // Give each service the smallest sufficient capacity, so that it overflows if distcheck takes an impossible step.
      for index in design.services.indices {
        design.services[index].channel.capacity = graph.states.reduce(1) { max($0, room(for: index, in: $1)) }
      }
      models = design.properties.map { Model(name: "\(seed) \($0.name)", property: $0) }
      guard !graph.interpreter.mistakes.isCertain else {
        models = [models[0]]
        return
      }
      models.append(Model(name: "\(seed) deadlock", property: design.properties[0], checksDeadlock: true))
      if design.clients > 1 && !design.features.contains(.asymmetry) {
        models += design.properties.prefix(4).map {
          Model(name: "\(seed) \($0.name) symmetric", property: $0, isSymmetric: true)
        }
      }
      var random = RandomSource(seed: seed)
      scenarios = [walk("\(seed) walk", &random), walk("\(seed) stumble", &random, stumbles: true)]
    }

    private func room(for service: Int, in state: State) -> Int {
      let requests = state.requests[service].count
      let replies = state.replies[service].count
      let held = state.threads.count { $0.held?.service == service }
      var targets = 0
      for thread in state.threads where thread.stack.next?.call?.service == service {
        targets += thread.asked.values.reduce(0) { $0 + max(1, $1) }
      }
      if design.services[service].kind == .store { return max(requests, replies, state.holders.count) }
      return design.services[service].kind == .service ? requests + replies : max(requests, replies, held, targets)
    }

    /// Returns the design's state graph, or nil unless it has a suitable size, reaches its goal and
    /// uses all its channels.
    static func graph(of design: Design) -> Graph? {
      guard let graph = Graph(design, limit: sizes.upperBound), sizes.contains(graph.states.count) else { return nil }
      var lists = [(design.network, \State.network), (design.packets, \.packets)]
      for (index, service) in design.services.enumerated() { lists.append((service.channel, \.replies[index])) }
      let isUsed = lists.allSatisfy { channel, list in
        channel == nil || graph.states.contains { !$0[keyPath: list].isEmpty }
      }
      let hasOrder =
        !design.features.contains(.counters) || design.hasStore
        || graph.states.contains { design.counters(in: $0).count > 2 }
      return isUsed && hasOrder && design.goal.map(graph.reaches) != false ? graph : nil
    }

    private func walk(_ name: String, _ random: inout RandomSource, stumbles: Bool = false) -> Scenario {
      var scenario = Scenario(name: name)
      var node = 0
      for _ in 0..<random.int(1...14) {
        // A title with the wildcard `*` can match more steps in a scenario than it does here.
        let edges = graph.edges[node].filter { !stumbles || !$0.step.title.contains("*") }
        guard !edges.isEmpty else { break }
        let edge = random.pick(edges)
        scenario.titles.append(edge.step.title)
        node = edge.target
      }

      let values = Shared.plain.map { Condition.equal(.cell(.shared($0)), .constant(graph.states[node].shared[$0])) }
      scenario.check = .and(values[0], values[1])
      guard stumbles else { return scenario }

      /// Whether a title in a scenario matches a step. A title without arguments matches every instance of its action,
      /// and a title without `#` matches every thread.
      func names(_ title: String, _ step: Step) -> Bool {
        let shared = step.title.replacing(/#[2-4]/, with: "")
        return step.title.hasPrefix(title + "(") || shared == title || shared.hasPrefix(title + "(")
      }

      func targets(_ nodes: Set<Int>, _ title: String) -> Set<Int> {
        let edges = nodes.flatMap {
          graph.edges(from: $0, titled: title) + graph.edges[$0].filter { names(title, $0.step) }
        }
        return Set(edges.map(\.target))
      }

      let ends = scenario.titles.reduce([0], targets)
      let others = Set(graph.edges.joined().map(\.step.title)).sorted().filter {
        !$0.contains("*") && targets(ends, $0).isEmpty
      }
      scenario.impossible = others.isEmpty ? nil : random.pick(others)
      return scenario
    }
  }
}
