extension Programs {
  /// Compares the executable's results for a trial with the interpreter's.
  struct Judge {
    let trial: Trial
    /// In a reduced search, counts are smaller and counterexamples need not be shortest.
    var isReduced = false

    private var graph: Graph { trial.graph }

    func differences(_ results: [String: Result]) -> [String] {
      let models = trial.models.map { model in
        (model.name, results[model.name].map { difference(model, $0) } ?? "no result")
      }
      let scenarios = trial.scenarios.map { scenario in
        (scenario.name, results[scenario.name].map { difference(scenario, $0) } ?? "no result")
      }
      return (models + scenarios).compactMap { name, difference in difference.map { "\(name): \($0)" } }
    }

    private func difference(_ scenario: Scenario, _ result: Result) -> String? {
      let verdict = scenario.impossible == nil ? "holds" : "violated"
      if result.verdict == verdict && result.taken == scenario.titles.count { return nil }
      return "\(result.verdict) after \(result.taken ?? 0) steps, not \(verdict) after \(scenario.titles.count): "
        + (result.error ?? result.violated ?? "")
    }

    func difference(_ model: Model, _ result: Result) -> String? {
      if graph.interpreter.mistakes.isCertain {
        let isNamed = ["thread", "repl"].contains { result.error?.contains($0) == true }
        return isNamed ? nil : "the mistake is not reported: \(result.error ?? result.verdict)"
      }
      let (isViolated, length) = expectation(model)
      guard result.verdict == (isViolated ? "violated" : "holds") else {
        return "the verdict is \(result.verdict) \(result.error ?? result.steps.map(\.title).description)"
      }
      guard isViolated else { return isReduced ? nil : countDifference(model, result) }
      if let length, !isReduced, result.steps.count != length {
        return "the counterexample has \(result.steps.count) states, not \(length): \(result.steps.map(\.title))"
      }
      return traceDifference(model, result)
    }

    /// Whether the model's property is violated and, if so, the length of a shortest counterexample (nil for a lasso).
    func expectation(_ model: Model) -> (isViolated: Bool, length: Int?) {
      let nodes = graph.states.indices
      var length: Int?
      switch model.property.claim {
      case .always where model.checksDeadlock: length = nodes.first(where: graph.isDeadlock).map { graph.lengths[$0] }
      case .always(let condition): length = nodes.first { !graph.holds(condition, at: $0) }.map { graph.lengths[$0] }
      case .step(let cell, let other):
        let source = nodes.first { node in
          graph.edges[node].contains { graph.lowers(cell, below: other, from: node, by: $0.step) }
        }
        length = source.map { graph.lengths[$0] + 1 }
      case .eventually, .leadsTo:
        return (FairBehaviours(graph, observed: observed(model)).violate(model.property.claim), nil)
      }
      return (length != nil, length)
    }

    private func observed(_ model: Model) -> Set<Observed> {
      switch model.property.claim {
      case .always(let condition), .eventually(let condition): graph.observed(by: [condition])
      case .leadsTo(let trigger, let goal): graph.observed(by: [trigger, goal])
      case .step: graph.observed(by: [])
      }
    }

    /// Checks the state count. It must match exactly, unless late requests were dropped or several threads need the
    /// same local variable (see `Usage`).
    private func countDifference(_ model: Model, _ result: Result) -> String? {
      let observed = observed(model)
      func count(_ alive: Usage.Alive?, dropping: [Int] = []) -> Int {
        graph.count(observed: observed, alive: alive, isSymmetric: model.isSymmetric, dropping: dropping)
      }
      let services = graph.design.services
      let least = count(
        trial.alive.least, dropping: services.indices.filter { result.dropped.contains(services[$0].path) })
      if result.distinct == least { return nil }
      let most =
        switch model.property.claim {
        // To check fairness, distcheck keeps more locals, and one bit that distinguishes a renumbered step
        // from stuttering.
        case .eventually, .leadsTo: 2 * count(nil)
        // The documentation does not say at which lines the locals of an assertion are kept.
        case .always(.asserted): count(nil)
        case .always, .step: count(trial.alive.most)
        }
      if least...most ~= result.distinct { return nil }
      return "\(result.distinct) states, not \(least) to \(most); \(count(nil)) without resets"
    }

    private func traceDifference(_ model: Model, _ result: Result) -> String? {
      guard let first = result.steps.first, graph.design.shows(first.state, graph.states[0]) else {
        return "the trace does not begin in the initial state"
      }
      var paths: [[Int]] = [[0]]
      for (index, shown) in result.steps.enumerated().dropFirst() {
        let longer = paths.flatMap { path in
          graph.edges(from: path.last!, titled: shown.title)
            .filter { $0.step.fault?.rawValue == shown.fault && graph.design.shows(shown.state, $0.step.state) }
            .map { path + [$0.target] }
        }
        guard !longer.isEmpty else {
          let enabled = graph.edges[paths[0].last!].map(\.step.title)
          return "step \(index) of \(result.steps.dropFirst().map(\.title)) is not one of \(enabled), or ends elsewhere"
        }
        paths = Array(Set(longer))
      }
      return paths.contains { violates(model, $0, loop: result.loop) } ? nil : "the trace violates nothing"
    }

    private func violates(_ model: Model, _ path: [Int], loop: Int?) -> Bool {
      let end = path[path.count - 1]
      switch model.property.claim {
      case .always(let condition):
        return model.checksDeadlock ? graph.isDeadlock(end) : !graph.holds(condition, at: end)
      case .step(let cell, let other):
        guard let source = path.dropLast().last else { return false }
        return graph.edges[source].contains {
          $0.target == end && graph.lowers(cell, below: other, from: source, by: $0.step)
        }
      case .eventually(let goal): return closes(path, at: loop) && !path.contains { graph.holds(goal, at: $0) }
      case .leadsTo(let trigger, let goal):
        guard let loop, closes(path, at: loop) else { return false }
        let start = path.lastIndex { graph.holds(goal, at: $0) }.map { $0 + 1 } ?? 0
        return start <= loop && path[start...].contains { graph.holds(trigger, at: $0) }
      }
    }

    /// Whether a path ends where its loop begins, apart from the ghost and dead locals.
    private func closes(_ path: [Int], at loop: Int?) -> Bool {
      guard let loop else { return false }
      let alive = trial.alive.least
      let ends = [path[loop], path[path.count - 1]]
      return Set(ends.map { graph.design.stored(graph.states[$0], observed: [], alive: alive) }).count == 1
    }
  }
}
