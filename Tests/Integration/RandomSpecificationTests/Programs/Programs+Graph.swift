import Foundation

extension Programs {
  /// All reachable states of a design, without any reduction, in breadth-first order.
  struct Graph {
    typealias Edge = (step: Step, target: Int)

    /// The most requests and replies that may be in flight together.
    private static let mostInService = 6

    /// The results of `count`, which many models and runs ask for with the same arguments.
    private final class KnownCounts {
      struct Key: Hashable {
        var observed: Set<Observed>
        var alive: Usage.Alive?
        var isSymmetric: Bool
        var dropping: [Int]
      }

      var values: [Key: Int] = [:]
    }

    private let knownCounts: KnownCounts = KnownCounts()
    let interpreter: Interpreter
    private(set) var states: [State]
    /// The number of states on a shortest path to each state.
    private(set) var lengths = [1]
    private(set) var edges: [[Edge]] = []

    var design: Design { interpreter.design }

    /// Fails if there are more states than the limit, if the services fill up, or at an unwanted mistake.
    init?(_ design: Design, limit: Int) {
      interpreter = Interpreter(design)
      states = [interpreter.initial]
      var numbers = [states[0]: 0]
      while edges.count < states.count {
        var row: [Edge] = []
        for step in interpreter.steps(from: states[edges.count]) {
          let state = design.canonical(step.state)
          let target = numbers[state] ?? states.count
          if target == states.count {
            guard target < limit, (state.requests + state.replies).joined().count <= Self.mostInService else {
              return nil
            }
            numbers[state] = target
            states.append(state)
            lengths.append(lengths[edges.count] + 1)
          }
          row.append((step, target))
        }
        edges.append(row)
        if interpreter.mistakes.isPossible && design.goal != .mistake { return nil }
      }
    }

    func holds(_ condition: Condition, at node: Int) -> Bool {
      var evaluation = Evaluation(design, states[node])
      return evaluation.holds(condition)
    }

    func isDeadlock(_ node: Int) -> Bool {
      edges[node].allSatisfy { $0.step.fault == .crash } && !interpreter.mayStop(states[node])
    }

    /// Whether a step makes a counter smaller than another one was.
    func lowers(_ cell: Cell, below other: Cell, from node: Int, by step: Step) -> Bool {
      var before = Evaluation(design, states[node])
      var after = Evaluation(design, step.state)
      return after.value(cell) < before.value(other)
    }

    /// The edges from a state whose title matches `title`. An edge's title can contain wildcards.
    func edges(from node: Int, titled title: String) -> [Edge] {
      edges[node].filter { $0.step.title == title || fnmatch($0.step.title, title, 0) == 0 }
    }

    /// What the steps and some conditions read from outside a process, in any state.
    func observed(by conditions: [Condition]) -> Set<Observed> {
      states.reduce(into: interpreter.usage.observed) { observed, state in
        var evaluation = Evaluation(design, state)
        for condition in conditions { _ = evaluation.holds(condition) }
        observed.formUnion(evaluation.observed)
      }
    }

    /// How many states or orbits a search stores, if it drops all late requests of some services.
    func count(observed: Set<Observed>, alive: Usage.Alive?, isSymmetric: Bool, dropping: [Int] = []) -> Int {
      let key = KnownCounts.Key(observed: observed, alive: alive, isSymmetric: isSymmetric, dropping: dropping)
      let count = knownCounts.values[key] ?? computeCount(for: key)
      knownCounts.values[key] = count
      return count
    }

    private func computeCount(for key: KnownCounts.Key) -> Int {
      var rest: Set<State> = []
      for var state in states {
        for service in key.dropping { state.requests[service].removeAll { $0.number == 0 } }
        if !key.dropping.isEmpty { state = design.tidied(state) }
        rest.insert(design.stored(state, observed: key.observed, alive: key.alive))
      }
      guard key.isSymmetric else { return rest.count }

      var count = 0
      while let state = rest.first {
        rest.subtract(design.orbit(of: state) + [state])
        count += 1
      }
      return count
    }
  }
}
