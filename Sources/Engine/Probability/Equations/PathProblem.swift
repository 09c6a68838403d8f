/// The numerical problem behind a probabilistic query: finding the optimal expected reward until a final state is
/// reached. There are two final states, with the values 0 and 1. This is a stochastic shortest path problem (Bertsekas
/// and Tsitsiklis 1991).
///
/// The equations have a unique solution, provided that every end component in which staying would be optimal is
/// collapsed into a single state (Haddad and Monmege 2014).
struct PathProblem {
  /// The final states, named after their values. They have no choices.
  static let zero: Int32 = 0
  static let one: Int32 = 1
  /// Stands for a state with an infinite value. Choices that lead there are left out.
  static let infinite: Int32 = -1

  private(set) var model: MarkovModel
  private(set) var rewards: Rewards
  /// For each state of the whole model, the corresponding state of this problem.
  private(set) var states: [Int32]
  /// For each choice, the corresponding choice of the whole model, or -1 for staying in an end component.
  private(set) var origins: [Int32] = []

  /// - Parameters:
  ///   - known: The final state that a state becomes, or `infinite`; nil for a state whose value is to be found.
  ///   - staying: For each end component, the reward for staying in it forever. Nil if staying is not allowed.
  @inline(__always)
  init(
    _ whole: MarkovModel, _ earned: Rewards?, known: (Int) -> Int32?, collapsing components: EndComponents,
    staying: [Rational]? = nil
  ) {
    model = MarkovModel(numbers: whole.numbers)
    rewards = Rewards([])
    model.reserve(like: whole)
    rewards.indices.reserveCapacity(whole.choiceCount)
    origins.reserveCapacity(whole.choiceCount)
    if let earned { rewards.numbers = earned.numbers }

    states = Array(repeating: Self.infinite, count: whole.stateCount)
    let members = components.members
    // A collapsed component takes the position of its first state.
    var firsts: [Int32] = []
    var count: Int32 = 2
    for state in 0..<whole.stateCount {
      let component = Int(components.ofState[state])
      if let value = known(state) {
        states[state] = value
      } else if component >= 0, let first = members[component].first, first != state {
        states[state] = states[Int(first)]
      } else {
        states[state] = count
        count += 1
        firsts.append(Int32(state))
      }
    }

    for _ in [Self.zero, Self.one] { model.endState() }
    for first in firsts {
      let component = Int(components.ofState[Int(first)])
      if component < 0 {
        addChoices(of: Int(first), whole, earned)
      } else {
        for member in members[component] { addChoices(of: Int(member), whole, earned) }
        if let staying {
          model.append(MarkovModel.Branch(to: Int(Self.zero), weight: NumberTable.one))
          endChoice(origin: -1, earning: rewards.numbers.index(of: staying[component]))
        }
      }
      model.endState()
    }
  }

  /// A choice that cannot leave the state or its component is never the best, and is left out.
  private mutating func addChoices(of state: Int, _ whole: MarkovModel, _ earned: Rewards?) {
    for choice in whole.choices(of: state) {
      guard whole.allTargets(of: choice, satisfy: { states[$0] != Self.infinite }),
        !whole.allTargets(of: choice, satisfy: { states[$0] == states[state] })
      else { continue }
      for index in whole.branchIndices(of: choice) {
        let target = states[whole.target(ofEdge: index)]
        if target != states[state] { model.append(.init(to: Int(target), weight: whole.branches[index].weight)) }
      }
      endChoice(origin: choice, earning: earned?.indices[choice] ?? NumberTable.zero)
    }
  }

  private mutating func endChoice(origin: Int, earning reward: NumberTable.Index) {
    model.endChoice()
    origins.append(Int32(origin))
    rewards.indices.append(reward)
  }
}
