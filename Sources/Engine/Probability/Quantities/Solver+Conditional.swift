extension Solver {
  /// The conditional probability of reaching the goal, given that the condition is reached before or after it. Only
  /// schedulers that reach the condition with positive probability count.
  ///
  /// Runs that can no longer reach the condition are restarted, which reduces the problem to an unconditional
  /// probability (Baier, Klein, Klüppelholz, Märcker 2014).
  package func probability(of goal: [Bool], given condition: [Bool], _ optimum: Optimum) throws(Refusal) -> Enclosure {
    let isPossible = attractors.canReach(condition).contains
    guard starts.contains(where: { isPossible[$0] }) else { throw .impossibleCondition }

    let product = Product(goal: goal, condition: condition)
    let plain = product.model(of: model, starts, canStay: { _ in false })
    let staying = EndComponents(Attractors(plain)) { _ in true }
    let restarting = product.model(of: model, starts, canStay: { staying.ofState[$0] >= 0 })
    let problem = PathProblem(
      restarting, nil, known: { $0 <= PathProblem.one ? Int32($0) : nil },
      collapsing: EndComponents(Attractors(restarting)) { _ in true })
    return Solver(restarting, starts: [Product.start], effort: effort).solve(problem, optimum, ceiling: 1).value
  }
}

/// Three copies of a model: one for runs that have reached neither the goal nor the condition, one for runs that have
/// reached only the goal, and one for runs that have reached only the condition. The copies are preceded by the two
/// final states of a `PathProblem`, and by a state that picks the start state.
private struct Product {
  static let start = 2
  private static let sawGoal: Int = 1
  private static let sawCondition: Int = 2

  var goal: [Bool]
  var condition: [Bool]

  private func index(of state: Int, after seen: Int) -> Int {
    let seen = seen | (goal[state] ? Self.sawGoal : 0) | (condition[state] ? Self.sawCondition : 0)
    return seen == Self.sawGoal | Self.sawCondition ? Int(PathProblem.one) : Self.start + 1 + seen * goal.count + state
  }

  /// - Parameter canStay: Whether a run can continue forever from a state of the product without reaching anything new.
  func model(of model: MarkovModel, _ starts: [Int], canStay: (Int) -> Bool) -> MarkovModel {
    var product = MarkovModel(numbers: model.numbers)
    func addChoice(to target: Int) {
      product.append(MarkovModel.Branch(to: target, weight: NumberTable.one))
      product.endChoice()
    }

    for _ in 0..<Self.start { product.endState() }
    for start in starts { addChoice(to: index(of: start, after: 0)) }
    product.endState()

    for seen in [0, Self.sawGoal, Self.sawCondition] {
      for state in 0..<model.stateCount {
        for choice in model.choices(of: state) {
          for branch in model.branches[model.branchIndices(of: choice)] {
            product.append(MarkovModel.Branch(to: index(of: Int(branch.target), after: seen), weight: branch.weight))
          }
          product.endChoice()
        }
        if canStay(product.stateCount) { addChoice(to: seen == Self.sawCondition ? Int(PathProblem.zero) : Self.start) }
        product.endState()
      }
    }
    return product
  }
}
