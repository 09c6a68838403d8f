import Foundation

extension Programs {
  /// All reachable states of a design, without any reduction, in breadth-first order.
  struct Graph {
    typealias Edge = (step: Step, target: Int)

    /// The maximum number of requests and replies in flight at once.
    private static let mostInService = 6

    /// Caches the results of `count`, because many models and runs call it with the same arguments.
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

    /// Explores a design. Returns nil if it has too many states, too many messages in flight, or an unintended error.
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

    /// Whether the counter `cell` after the step is smaller than the counter `other` before it.
    func lowers(_ cell: Cell, below other: Cell, from node: Int, by step: Step) -> Bool {
      var before = Evaluation(design, states[node])
      var after = Evaluation(design, step.state)
      return after.value(cell) < before.value(other)
    }

    /// The edges from a state whose title matches `title`. An edge's title can contain wildcards.
    func edges(from node: Int, titled title: String) -> [Edge] {
      edges[node].filter { $0.step.title == title || fnmatch($0.step.title, title, 0) == 0 }
    }

    /// The ghost field and locals that any step, or any of the given conditions, reads from outside their process.
    func observed(by conditions: [Condition]) -> Set<Observed> {
      states.reduce(into: interpreter.usage.observed) { observed, state in
        var evaluation = Evaluation(design, state)
        for condition in conditions { _ = evaluation.holds(condition) }
        observed.formUnion(evaluation.observed)
      }
    }

    /// The number of states (or orbits, under symmetry) that a search stores if it drops the late requests of the
    /// services in `dropping`.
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
