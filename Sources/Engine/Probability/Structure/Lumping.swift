/// The coarsest partition of states in which states of one class have the same choices, up to the classes of their
/// targets: probabilistic bisimulation (Larsen and Skou 1991). States of one class have the same value.
///
/// Exact fractions are so expensive that it pays to find the classes first. For example, Herman's ring with 11
/// processes has 2,048 states but only 63 classes.
struct Lumping {
  /// The class of each state. Classes are numbered in the order of their first states.
  private(set) var classes: [Int32]
  private(set) var count: Int

  /// - Parameter distinct: The number of leading states that each keep a class of their own.
  init(_ model: MarkovModel, _ rewards: Rewards, distinct: Int, _ budget: inout Budget) throws(Budget.Spent) {
    classes = (0..<model.stateCount).map { Int32(min($0, distinct)) }
    count = min(model.stateCount, distinct + 1)
    var numbers = model.numbers
    while true {
      try budget.spend(40 * model.branches.count + 300 * model.choiceCount)
      var known: [[UInt32]: Int32] = [:]
      let refined = (0..<model.stateCount).map { state in
        let choices = Set(model.choices(of: state).map { [rewards.indices[$0]] + weights(of: $0, model, &numbers) })
        let signature = choices.sorted { $0.lexicographicallyPrecedes($1) }
          .reduce(into: [UInt32(classes[state])]) { $0 += [UInt32($1.count)] + $1 }
        if known[signature] == nil { known[signature] = Int32(known.count) }
        return known[signature]!
      }
      if known.count == count { return }
      classes = refined
      count = known.count
    }
  }

  /// A flat list of pairs: each class that the choice leads to, and the index of the total weight of its branches into
  /// that class.
  private func weights(of choice: Int, _ model: MarkovModel, _ numbers: inout NumberTable) -> [UInt32] {
    var pairs = model.branches[model.branchIndices(of: choice)].map {
      UInt64(classes[Int($0.target)]) << 32 | UInt64($0.weight)
    }
    pairs.sort()
    var weights: [UInt32] = []
    for pair in pairs {
      let target = UInt32(pair >> 32)
      let weight = UInt32(truncatingIfNeeded: pair)
      if weights.count >= 2 && weights[weights.count - 2] == target {
        weights[weights.count - 1] = numbers.sum(weights[weights.count - 1], weight)
      } else {
        weights += [target, weight]
      }
    }
    return weights
  }

  /// The quotient model, in which each class has the choices of its first state.
  ///
  /// - Returns: The model, and for each of its choices the original choice that it was made from.
  func quotient(of model: MarkovModel) -> (model: MarkovModel, origins: [Int]) {
    var quotient = MarkovModel(numbers: model.numbers)
    var origins = [Int]()
    for state in 0..<model.stateCount where classes[state] == quotient.stateCount {
      for choice in model.choices(of: state) {
        let weights = weights(of: choice, model, &quotient.numbers)
        for index in stride(from: 0, to: weights.count, by: 2) {
          quotient.append(MarkovModel.Branch(to: Int(weights[index]), weight: weights[index + 1]))
        }
        quotient.endChoice()
        origins.append(choice)
      }
      quotient.endState()
    }
    return (quotient, origins)
  }

  /// For each state, the choice that matches the one chosen for its class, or -1 if the class has none.
  func choices(like chosen: [Int32], in model: MarkovModel, _ rewards: Rewards) -> [Int32] {
    var numbers = model.numbers
    return (0..<model.stateCount).map { state in
      let choice = Int(chosen[Int(classes[state])])
      guard choice >= 0 else { return -1 }
      let wanted = weights(of: choice, model, &numbers)
      let like = model.choices(of: state).first {
        rewards.indices[$0] == rewards.indices[choice] && weights(of: $0, model, &numbers) == wanted
      }
      return Int32(like!)
    }
  }
}
