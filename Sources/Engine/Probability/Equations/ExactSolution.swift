/// The values of a path problem as fractions.
struct ExactSolution {
  private let lumping: Lumping?
  /// The value of each class of equivalent states, or of each state if lumping the states into classes was too
  /// expensive.
  private var values: [Rational]
  /// A best choice for each state, or -1 if the state is not reachable from the start.
  private(set) var policy: [Int32]

  /// - Parameter guess: For each state, a choice that is probably best, or -1.
  /// - Throws: If the solution takes more work than the effort allows.
  init(_ problem: PathProblem, _ optimum: Optimum, from starts: [Int], guess: [Int32], _ effort: Effort)
    throws(Budget.Spent)
  {
    guard problem.model.branches.count <= effort.exactWork / 100 else { throw Budget.Spent() }

    var budget = Budget(effort.exactWork / 4, effort)
    let lumping = try? Lumping(problem.model, problem.rewards, distinct: Int(PathProblem.one) + 1, &budget)
    let (model, origins) = lumping?.quotient(of: problem.model) ?? (problem.model, Array(0..<problem.model.choiceCount))

    let guessed = Set(guess)
    let components = OrderedComponents(of: model, from: starts.map { Int(lumping?.classes[$0] ?? Int32($0)) })
    var best = [Int32](repeating: -1, count: model.stateCount)
    var values = [Rational](repeating: 0, count: model.stateCount)
    values[Int(PathProblem.one)] = 1
    budget = Budget(effort.exactWork, effort)

    for component in components.indices {
      let block = components.block(component, numbers: model.numbers.exact)
      var constants: [Rational] = []
      for choice in block.origins.map({ Int($0) }) {
        let inflow = components.inflow(of: choice, in: component, numbers: model.numbers.exact, values: values)
        try budget.spend(2 * model.branchIndices(of: choice).count * inflow.cost)
        constants.append(problem.rewards[origins[choice]] + inflow)
      }

      var policy = (0..<block.stateCount).map { state in
        let choices = block.choices(of: state)
        return choices.first { guessed.contains(Int32(origins[Int(block.origins[$0])])) } ?? choices.lowerBound
      }
      let found = try block.values(optimum, constants: constants, policy: &policy, &budget)
      for (place, state) in components.members[component].enumerated() {
        values[Int(state)] = found[place]
        best[Int(state)] = Int32(origins[Int(block.origins[policy[place]])])
      }
    }

    self.lumping = lumping
    self.values = values
    policy = lumping?.choices(like: best, in: problem.model, problem.rewards) ?? best
  }

  subscript(state: Int) -> Rational { values[Int(lumping?.classes[state] ?? Int32(state))] }
}
