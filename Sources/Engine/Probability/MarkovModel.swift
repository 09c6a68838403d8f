import DistCheckGraphs

/// A Markov decision process: each state has choices, and each choice has weighted branches to other states.
///
/// With one choice in each state, the model is a Markov chain. The weights of a choice are probabilities or, in
/// continuous time, rates. Every state has at least one choice, which may be a self-loop.
package struct MarkovModel: Sendable {
  package struct Branch: Sendable, BitwiseCopyable {
    package var target: Int32
    /// The weight is always positive.
    package var weight: NumberTable.Index

    package init(to target: Int, weight: NumberTable.Index) {
      self.target = Int32(target)
      self.weight = weight
    }
  }

  package var numbers: NumberTable
  /// The index of each state's first choice, followed by the total number of choices.
  private(set) var firstChoices: [UInt32] = [0]
  /// The index of each choice's first branch, followed by the total number of branches.
  private(set) var firstBranches: [UInt32] = [0]
  private(set) var branches: [Branch] = []

  package init(numbers: NumberTable = NumberTable()) { self.numbers = numbers }

  package init(numbers: NumberTable, firstChoices: [UInt32], firstBranches: [UInt32], branches: [Branch]) {
    self.numbers = numbers
    self.firstChoices = firstChoices
    self.firstBranches = firstBranches
    self.branches = branches
  }

  /// Makes room for a model that is about as large as another. Pages that are not used cost nothing.
  mutating func reserve(like other: MarkovModel) {
    firstChoices.reserveCapacity(other.firstChoices.count + 2)
    firstBranches.reserveCapacity(other.firstBranches.count)
    branches.reserveCapacity(other.branches.count)
  }

  package mutating func append(_ branch: Branch) { branches.append(branch) }
  /// Completes a choice, which consists of the branches appended since the previous choice.
  package mutating func endChoice() { firstBranches.append(UInt32(branches.count)) }
  /// Completes a state, which consists of the choices completed since the previous state.
  package mutating func endState() { firstChoices.append(UInt32(choiceCount)) }

  mutating func addSink() {
    append(Branch(to: stateCount, weight: NumberTable.one))
    endChoice()
    endState()
  }

  package var branchCount: Int { branches.count }
  package var stateCount: Int { firstChoices.count - 1 }
  package var choiceCount: Int { firstBranches.count - 1 }
  package var isChain: Bool { choiceCount == stateCount && (0..<stateCount).allSatisfy { choices(of: $0).count == 1 } }

  package func choices(of state: Int) -> Range<Int> { Int(firstChoices[state])..<Int(firstChoices[state + 1]) }
  func branchIndices(of choice: Int) -> Range<Int> { Int(firstBranches[choice])..<Int(firstBranches[choice + 1]) }

  func allTargets(of choice: Int, satisfy isWanted: (Int) -> Bool) -> Bool {
    branchIndices(of: choice).allSatisfy { isWanted(Int(branches[$0].target)) }
  }

  /// The states with more than one choice that a scheduler can reach from `start`, nearest first.
  ///
  /// - Parameter isFinal: For each state, whether the search stops there.
  package func choosingStates(from start: Int, under scheduler: [Int32], isFinal: [Bool]) -> [Int] {
    var order = [start]
    var isSeen = [Bool](repeating: false, count: stateCount)
    var next = 0
    isSeen[start] = true
    while next < order.count {
      for index in branchIndices(of: Int(scheduler[order[next]]))
      where !isFinal[order[next]] && !isSeen[target(ofEdge: index)] {
        isSeen[target(ofEdge: index)] = true
        order.append(target(ofEdge: index))
      }
      next += 1
    }
    return order.filter { !isFinal[$0] && choices(of: $0).count > 1 }
  }

  var widestChoice: Int { (0..<choiceCount).reduce(0) { max($0, branchIndices(of: $1).count) } }
}

extension MarkovModel: DirectedGraph {
  package var nodeCount: Int { stateCount }
  package func target(ofEdge index: Int) -> Int { Int(branches[index].target) }

  package func edgeIndices(from node: Int) -> Range<Int> {
    Int(firstBranches[Int(firstChoices[node])])..<Int(firstBranches[Int(firstChoices[node + 1])])
  }
}

/// The reward that each choice of a model earns: per step or, in continuous time, per unit of time.
package struct Rewards: Sendable {
  package var numbers = NumberTable()
  package var indices: [NumberTable.Index]

  /// Gives every choice the same reward: 0, or 1 to count steps or time.
  package init(_ index: NumberTable.Index, in model: MarkovModel) {
    indices = Array(repeating: index, count: model.choiceCount)
  }

  package init(_ indices: [NumberTable.Index], among numbers: NumberTable) {
    self.indices = indices
    self.numbers = numbers
  }

  /// Gives the reward 1 to each true entry, and 0 to the others.
  package init(of truths: [Bool]) { indices = truths.map { $0 ? NumberTable.one : NumberTable.zero } }

  var values: [Rational] {
    var isUsed = [Bool](repeating: false, count: numbers.exact.count)
    for index in indices { isUsed[Int(index)] = true }
    return isUsed.indices.filter { isUsed[$0] }.map { numbers.exact[$0] }
  }

  package var hasLosses: Bool { values.contains(where: \.isNegative) }

  package init(_ values: some Sequence<Rational>) {
    indices = []
    for value in values { indices.append(numbers.index(of: value)) }
  }

  subscript(choice: Int) -> Rational { numbers[indices[choice]] }
  func approximate(_ choice: Int) -> Double { numbers.approximate[Int(indices[choice])] }
  func isZero(_ choice: Int) -> Bool { indices[choice] == NumberTable.zero }

  func map(_ transform: (Rational) -> Rational) -> Rewards {
    var rewards = Rewards([])
    let new = numbers.exact.map { rewards.numbers.index(of: transform($0)) }
    rewards.indices = indices.map { new[Int($0)] }
    return rewards
  }
}

/// Whether a question asks for the minimum or the maximum over all schedulers. A scheduler picks a choice in each
/// state.
package enum Optimum: Sendable, CaseIterable {
  case least, greatest

  package var opposite: Optimum { self == .least ? .greatest : .least }

  @inline(__always) func prefers<T: Comparable>(_ a: T, to b: T) -> Bool { self == .least ? a < b : a > b }
}
