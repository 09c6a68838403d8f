// Policy iteration (Howard, Dynamic Programming and Markov Processes, 1960). A policy picks one choice in each state,
// which gives a Markov chain. We solve that chain exactly, change the policy wherever another choice is strictly
// better, and repeat.
extension Block<Rational> {
  /// For each state, the optimal expected value that a run accumulates until it leaves the component.
  ///
  /// - Parameters:
  ///   - constants: The constant of each choice.
  ///   - policy: An initial guess, which is replaced with the best policy.
  func values(
    _ optimum: Optimum, constants: [Rational], policy: inout [Int], _ budget: inout Budget
  ) throws(Budget.Spent) -> [Rational] {
    // Strict improvement never turns a policy that leaves the component into one that does not.
    if !isChain && stateCount > 1 { policy = repaired(policy) }
    if stateCount == 1, exits[policy[0]].isZero { policy[0] = exits.firstIndex { !$0.isZero }! }
    while true {
      var elimination = try Elimination(policy.map { equation(of: $0, constants: (constants[$0], 0)) }, &budget)
      let values = try elimination.solutions(&budget).map(\.0)
      if try !improve(&policy, optimum, constants, values, &budget) { return values }
    }
  }

  /// The best long-run ratio of two rewards, if the block is an end component.
  ///
  /// - Precondition: Every end component within the block has a choice whose `per` is nonzero.
  func gain(_ optimum: Optimum, of earned: [Rational], per: [Rational], _ budget: inout Budget) throws(Budget.Spent)
    -> Rational
  {
    var policy = (0..<stateCount).map { choices(of: $0).lowerBound }
    while true {
      var best: (gain: Rational, members: [Int])?
      for members in recurrentClasses(of: policy) {
        let places = Dictionary(uniqueKeysWithValues: zip(members, Int32(0)...))
        let equations = members.map { state in
          var equation = equation(of: policy[state], constants: (earned[policy[state]], per[policy[state]]))
          equation.entries = equation.entries.map { (places[Int($0.target)]!, $0.weight) }
          return equation
        }
        let sums = try Elimination(equations, &budget).last.constants
        if best.map({ optimum.prefers(sums.0 / sums.1, to: $0.gain) }) ?? true { best = (sums.0 / sums.1, members) }
      }

      let (gain, members) = best!
      if isChain { return gain }

      // With a single recurrent class, a state's bias is its expected reward in excess of the gain until it reaches a
      // fixed state of that class.
      policy = repaired(policy, toReach: members)
      let equations = policy.map { equation(of: $0, constants: (earned[$0], per[$0])) }
      var elimination = try Elimination(equations, last: members[0], &budget)
      let bias = try elimination.solutions(&budget).map { $0.0 - gain * $0.1 }
      if try !improve(&policy, optimum, zip(earned, per).map { $0 - gain * $1 }, bias, &budget) { return gain }
    }
  }

  /// - Returns: Whether the policy has changed.
  private func improve(
    _ policy: inout [Int], _ optimum: Optimum, _ constants: [Rational], _ values: [Rational], _ budget: inout Budget
  ) throws(Budget.Spent) -> Bool {
    var isChanged = false
    for state in 0..<stateCount {
      // The advantage of a choice is how much it beats the current choice, whose advantage is 0.
      var best: Int = policy[state]
      var bestAdvantage: Rational = 0
      for choice in choices(of: state) where choice != policy[state] {
        try budget.spend(2 * (entries(of: choice).count + 1) * values[state].cost)
        let sum = entries(of: choice).reduce(constants[choice]) { $0 + weights[$1] * values[Int(targets[$1])] }
        let advantage = sum - total(of: choice) * values[state]
        if optimum.prefers(advantage, to: bestAdvantage) {
          best = choice
          bestAdvantage = advantage
          isChanged = true
        }
      }
      policy[state] = best
    }
    return isChanged
  }

  /// The bottom strongly connected components of a policy's chain, each in ascending order.
  private func recurrentClasses(of policy: [Int]) -> [[Int]] {
    var chain = MarkovModel()
    for choice in policy {
      for index in entries(of: choice) { chain.append(.init(to: Int(targets[index]), weight: NumberTable.one)) }
      chain.endChoice()
      chain.endState()
    }
    let members = EndComponents(Attractors(chain)) { _ in true }.members
    return (0..<members.rowCount).map { members[$0].map { Int($0) } }
  }
}
