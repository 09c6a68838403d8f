import DistCheckGraphs

/// Finds the states that reach a goal with probability 0 or 1, from the graph of a model alone.
///
/// Baier, Katoen: Principles of Model Checking, 2008.
struct Attractors: @unchecked Sendable {
  /// A set of states, each with a witness: the choice that a scheduler makes there to achieve the set's property.
  struct Region {
    var contains: [Bool]
    /// The choice for each state, or -1 if any choice will do.
    var choices: [Int32]
  }

  let model: MarkovModel
  let owners: [Int32]
  private let predecessors: CompressedRows<UInt32, Int32>

  init(_ model: MarkovModel) {
    self.model = model
    owners = Array(unsafeUninitializedCapacity: model.choiceCount) { owners, count in
      for state in 0..<model.stateCount { for choice in model.choices(of: state) { owners[choice] = Int32(state) } }
      count = model.choiceCount
    }
    var choice = 0
    predecessors = CompressedRows(rowCount: model.stateCount, count: model.branches.count, row: model.target(ofEdge:)) {
      while model.firstBranches[choice + 1] <= $0 { choice += 1 }
      return Int32(choice)
    }
  }

  /// The states from which some scheduler can reach the goal by allowed choices, each with a choice that leads closer
  /// to the goal.
  func canReach(_ goal: [Bool], by isAllowed: (Int) -> Bool = { _ in true }) -> Region {
    var choices = [Int32](repeating: -1, count: goal.count)
    let contains = grow(goal) { choice, state in
      guard isAllowed(choice) else { return false }
      choices[state] = Int32(choice)
      return true
    }
    return Region(contains: contains, choices: choices)
  }

  /// The states from which some scheduler avoids the goal forever, using only allowed choices. The result includes that
  /// scheduler's choices.
  func canAvoid(_ goal: [Bool], by isAllowed: (Int) -> Bool = { _ in true }) -> Region {
    var isSafe = (0..<model.choiceCount).map(isAllowed)
    var safeCounts = (0..<model.stateCount).map { Int32(model.choices(of: $0).count { isSafe[$0] }) }
    let isLost = grow(goal.indices.map { goal[$0] || safeCounts[$0] == 0 }) { choice, state in
      guard isSafe[choice] else { return false }
      isSafe[choice] = false
      safeCounts[state] -= 1
      return safeCounts[state] == 0
    }
    let choices = goal.indices.map { isLost[$0] ? -1 : Int32(model.choices(of: $0).first { isSafe[$0] }!) }
    return Region(contains: isLost.map { !$0 }, choices: choices)
  }

  /// In a Markov chain, the result is simply the states that have no path to the goal.
  func canAlwaysAvoid(_ goal: [Bool]) -> Region {
    guard model.isChain else { return canAvoid(goal) }
    return Region(contains: grow(goal) { _, _ in true }.map { !$0 }, choices: Array(repeating: -1, count: goal.count))
  }

  /// The states from which some scheduler misses the goal with positive probability. The result includes that
  /// scheduler's choices.
  ///
  /// - Parameter known: The result of `canAlwaysAvoid`, if the caller already has it.
  func canMiss(_ goal: [Bool], avoiding known: Region? = nil) -> Region {
    let avoiding = known ?? canAlwaysAvoid(goal)
    var region = canReach(avoiding.contains) { !goal[Int(owners[$0])] }
    for state in goal.indices where avoiding.contains[state] { region.choices[state] = avoiding.choices[state] }
    return region
  }

  /// The states from which some scheduler reaches the goal with probability 1. The result includes that scheduler's
  /// choices.
  func canAlmostSurelyReach(_ goal: [Bool], avoiding: [Bool]? = nil) -> Region {
    var region = canReach(goal) { avoiding?[Int(owners[$0])] != true }
    while region.contains.contains(false) {
      var isSafe = [Bool](repeating: true, count: model.choiceCount)
      var safeCounts = (0..<model.stateCount).map { Int32(model.choices(of: $0).count) }
      let isLost = grow(region.contains.map { !$0 }) { choice, state in
        guard isSafe[choice], !goal[state] else { return false }
        isSafe[choice] = false
        safeCounts[state] -= 1
        return safeCounts[state] == 0
      }
      let next = canReach(goal) { isSafe[$0] && !isLost[Int(owners[$0])] }
      if next.contains == region.contains { return next }
      region = next
    }
    return region
  }

  /// Grows a set of states backwards along the branches.
  ///
  /// - Parameter joins: Whether a state joins the set, given that this choice of the state has a branch into the set.
  @inline(__always)
  private func grow(_ start: [Bool], joins: (_ choice: Int, _ state: Int) -> Bool) -> [Bool] {
    var contains = start
    var queue: [Int32] = []
    var head: Int = 0
    queue.reserveCapacity(start.count)
    for state in start.indices where start[state] { queue.append(Int32(state)) }
    while head < queue.count && queue.count < start.count {
      for index in predecessors.indices(ofRow: Int(queue[head])) {
        let choice = Int(predecessors.elements[index])
        let state = Int(owners[choice])
        guard !contains[state], joins(choice, state) else { continue }
        contains[state] = true
        queue.append(Int32(state))
      }
      head += 1
    }
    return contains
  }
}
