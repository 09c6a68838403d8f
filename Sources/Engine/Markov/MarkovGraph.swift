import DistCheckKernel
import DistCheckRuntime
import DistCheckSearch

/// The states of a system with their choices, weighted branches and rewards, in the layout of a `MarkovFile`.
final class MarkovGraph {
  struct Branch: BitwiseCopyable {
    var target: Int32
    var weight: NumberPool.Index
  }

  struct Counts: BitwiseCopyable {
    var enabled = 0
    var taken = 0
    var newStates = 0

    var coverage: ActionCoverage {
      var coverage = ActionCoverage()
      coverage.enabled = enabled
      coverage.taken = taken
      coverage.newStates = newStates
      return coverage
    }
  }

  /// The values of one reward, indexed by choice.
  private struct RewardColumn {
    /// Indices into the amounts that a recorder holds for each state and for each branch.
    var state: Int?
    var step: Int?
    var ofAction: [NumberPool.Index]
    let numbers = Column<NumberPool.Index>()
    /// For a conditional quantity, step rewards are kept per branch, because the target of a step matters.
    var ofBranch: Column<NumberPool.Index>?
  }

  let system: TransitionSystem
  let parts: MarkovParts
  let states: StateNumbers
  private(set) var starts: [Int32] = []
  let firstChoices = Column<UInt32>()
  let firstBranches = Column<UInt32>()
  let branches = Column<Branch>()
  let marks = Column<MarkovFile.Marks>()
  private let pool = NumberPool()
  private let truths: [Column<Bool>]
  private let values: [(amount: Int, numbers: Column<NumberPool.Index>)]
  private let rewards: [RewardColumn]
  private let earnsByBranch: Bool
  private let fairness: FairnessConditions?
  private let conditions = Column<Int32>()
  private let hasRate: [Bool]
  private let isContinuous: Bool
  /// For each state, the last branch that leads to it. Branches from one choice to the same state are merged.
  private let lastBranches = Column<UInt32>()
  private let unpacked: UnsafeMutablePointer<UInt64>
  let coverage = Column<Counts>()
  /// The depth of the state that is being added, and the number of the first deeper state.
  @exclusivity(unchecked) private(set) var level = (depth: 0, end: 0)
  @exclusivity(unchecked) private var recent = (numerator: 1 as Int64, denominator: 1 as Int64, index: NumberPool.one)

  init(_ system: TransitionSystem, starts packed: [[UInt64]]) {
    self.system = system
    parts = MarkovParts(system)
    states = StateNumbers(width: system.packing.width)
    hasRate = system.actions.map { $0.rate != nil }
    isContinuous = system.isInContinuousTime
    fairness = parts.needsFairness ? FairnessConditions(system) : nil
    unpacked = .allocate(capacity: system.packing.stateWords)
    truths = parts.predicates.map { _ in Column() }

    var values: [(Int, Column<NumberPool.Index>)] = []
    var rewards: [RewardColumn] = []
    var amounts: Int = 0
    var steps: Int = 0
    func next(_ counter: inout Int) -> Int {
      counter += 1
      return counter - 1
    }
    for quantity in system.quantities {
      if quantity.value != nil { values.append((next(&amounts), Column())) }
      for case let reward? in [quantity.reward, quantity.per] where !reward.isTime {
        rewards.append(
          RewardColumn(
            state: reward.state.map { _ in next(&amounts) }, step: reward.step.map { _ in next(&steps) },
            ofAction: reward.counts(of: system.actions).map { [pool] in pool.index($0, 1) },
            ofBranch: quantity.condition.map { _ in Column() }))
      }
    }

    self.values = values
    self.rewards = rewards
    earnsByBranch = rewards.contains { $0.step != nil || $0.ofBranch != nil }

    for state in packed where states.number(of: state) == starts.count { starts.append(Int32(starts.count)) }
    for _ in system.actions { coverage.append(Counts()) }
    firstChoices.append(0)
    firstBranches.append(0)
  }

  deinit {
    for column in [firstChoices, firstBranches, lastBranches] + values.map(\.numbers) + rewards.map(\.numbers) {
      column.deallocate()
    }
    for reward in rewards { reward.ofBranch?.deallocate() }
    for column in truths { column.deallocate() }
    branches.deallocate()
    marks.deallocate()
    conditions.deallocate()
    coverage.deallocate()
    unpacked.deallocate()
  }

  var exploredCount: Int { marks.count }

  /// An estimate of the memory that the solver needs for this graph, in bytes.
  var solverMemory: Int { 100 * states.count + (32 + 8 * rewards.count) * firstBranches.count + 36 * branches.count }

  /// Adds the rows of a recorder, which must belong to the next unexplored states.
  ///
  /// - Returns: An action with a rate and an action without one, if a state enables both. That state is not added.
  func append(_ recorder: ChoiceRecorder) -> (rated: Int, plain: Int)? {
    var first = 0
    for index in 0..<recorder.rows.count {
      var row = recorder.rows[index]
      let instances = first..<row.end
      let amounts = recorder.amounts.start + index &* parts.amounts.count
      first = row.end
      if marks.count == level.end { level = (level.depth + 1, states.count) }

      for instance in instances
      where instance == instances.lowerBound
        || recorder.instances[instance].action != recorder.instances[instance &- 1].action
      {
        coverage[recorder.instances[instance].action].enabled &+= 1
      }

      if isContinuous, let plain = instances.first(where: { !hasRate[recorder.instances[$0].action] }) {
        if let rated = instances.first(where: { hasRate[recorder.instances[$0].action] }) {
          return (recorder.instances[rated].action, recorder.instances[plain].action)
        }
        row.marks.insert(.instantaneous)
      }

      for k in truths.indices { truths[k].append(recorder.truths[index &* truths.count &+ k]) }
      for (amount, numbers) in values { numbers.append(pool.index(amounts[amount])) }

      if instances.isEmpty {
        addLoop(row.marks == .stopped ? amounts : nil)
      } else if isContinuous && row.marks.isEmpty {
        addChoice(instances, of: recorder, amounts)
      } else {
        if fairness != nil { system.packing.unpack(states[marks.count], into: unpacked) }
        for instance in instances { addChoice(instance..<instance &+ 1, of: recorder, isContinuous ? nil : amounts) }
        if row.marks.contains(.idle) { addLoop(amounts) }
      }
      endState(row.marks)
    }
    return nil
  }

  /// Marks the states that were found but not explored, and gives each a self-loop.
  func close() {
    while exploredCount < states.count {
      for column in truths { column.append(false) }
      for (_, numbers) in values { numbers.append(NumberPool.zero) }
      addLoop(nil)
      endState(.unexplored)
    }
  }

  @inline(__always)
  private func endState(_ own: MarkovFile.Marks) {
    marks.append(own)
    firstChoices.append(UInt32(truncatingIfNeeded: firstBranches.count &- 1))
  }

  /// - Parameter amounts: The state's reward values, or nil if no time passes in the state.
  @inline(__always)
  private func beginRewards(_ amounts: UnsafeMutablePointer<Fraction>?) {
    for k in rewards.indices {
      var earned = NumberPool.zero
      if let amounts, let state = rewards[k].state { earned = pool.index(amounts[state]) }
      rewards[k].numbers.append(earned)
    }
  }

  private func addLoop(_ amounts: UnsafeMutablePointer<Fraction>?) {
    beginRewards(amounts)
    branches.append(Branch(target: Int32(marks.count), weight: NumberPool.one))
    firstBranches.append(UInt32(branches.count))
    if fairness != nil { conditions.append(-1) }
  }

  @inline(__always)
  private func addChoice(
    _ instances: Range<Int>, of recorder: ChoiceRecorder, _ amounts: UnsafeMutablePointer<Fraction>?
  ) {
    beginRewards(amounts)
    let begin = branches.count
    let choice = firstBranches.count &- 1
    var branch = instances.lowerBound == 0 ? 0 : recorder.instances[instances.lowerBound &- 1].end
    let isAlone = branch &+ 1 == recorder.instances[instances.upperBound &- 1].end

    for index in instances {
      let instance = recorder.instances[index]
      // Only rates need adding up. The probabilities of an action without a rate are known to sum to 1.
      var total = hasRate[instance.action] ? NumberPool.zero : NumberPool.one
      coverage[instance.action].taken &+= instance.end &- branch
      while branch < instance.end {
        let weight = weight(of: branch, recorder)
        var target = Int(recorder.targets[branch])
        if target < 0 { target = states.number(of: recorder.packed.start + branch &* states.width) }
        coverage[instance.action].newStates &+= target >= level.end ? 1 : 0
        if isAlone {
          branches.append(Branch(target: Int32(target), weight: weight))
        } else {
          add(weight, target, begin)
        }
        if isContinuous && hasRate[instance.action] { total = pool.sum(total, weight) }
        if earnsByBranch {
          let own = isAlone ? begin : Int(lastBranches[target])
          earn(
            recorder.stepAmounts.start + branch &* parts.stepAmounts.count, weight, action: instance.action, branch: own
          )
        }
        branch &+= 1
      }

      for k in rewards.indices where rewards[k].ofBranch == nil {
        let numbers = rewards[k].numbers
        numbers[choice] = pool.sum(numbers[choice], pool.product(total, rewards[k].ofAction[instance.action]))
      }
    }

    firstBranches.append(UInt32(truncatingIfNeeded: branches.count))
    guard let fairness else { return }
    let instance = recorder.instances[instances.lowerBound]
    let isFair = instance.changesState && !hasRate[instance.action]
    conditions.append(isFair ? Int32(fairness.condition(of: instance.action, instance.ordinal, in: unpacked)) : -1)
  }

  @inline(__always)
  private func weight(of branch: Int, _ recorder: ChoiceRecorder) -> NumberPool.Index {
    let top = recorder.weights[branch].numerator
    let bottom = recorder.weights[branch].denominator
    if top == bottom && bottom != 0 { return NumberPool.one }
    if bottom == 0 { return recorder.longWeights[Int(top)].reduce(NumberPool.one) { pool.product($0, pool.index($1)) } }
    if top != recent.numerator || bottom != recent.denominator {
      recent = (top, bottom, pool.index(Int(top), Int(bottom)))
    }
    return recent.index
  }

  /// - Parameter begin: The first branch of the choice.
  @inline(__always)
  private func add(_ weight: NumberPool.Index, _ target: Int, _ begin: Int) {
    while lastBranches.count <= target { lastBranches.append(.max) }
    let last = Int(lastBranches[target])
    if last >= begin && last < branches.count {
      branches[last].weight = pool.sum(branches[last].weight, weight)
    } else {
      lastBranches[target] = UInt32(truncatingIfNeeded: branches.count)
      branches.append(Branch(target: Int32(truncatingIfNeeded: target), weight: weight))
    }
  }

  private func earn(_ amounts: UnsafePointer<Fraction>, _ weight: NumberPool.Index, action: Int, branch: Int) {
    for reward in rewards {
      var amount = reward.step.map { pool.index(amounts[$0]) } ?? NumberPool.zero
      var column = reward.numbers
      var index = reward.numbers.count - 1
      if let own = reward.ofBranch {
        fill(own)
        column = own
        index = branch
        amount = pool.sum(amount, reward.ofAction[action])
      }
      column[index] = pool.sum(column[index], pool.product(weight, amount))
    }
  }

  private func fill(_ ofBranch: Column<NumberPool.Index>) {
    while ofBranch.count < branches.count { ofBranch.append(NumberPool.zero) }
  }

  func write(to path: String) throws(FileError) {
    let file = try ArrayFile(path, isNew: true)
    func write<T>(_ isThere: Bool, _ columns: inout ArraySlice<Column<T>>) throws(FileError) {
      try file.write(isThere ? columns.removeFirst().all : UnsafeBufferPointer(start: nil, count: 0))
    }

    try file.write(pool.numbers.all)
    try starts.withUnsafeBufferPointer(file.write)
    try file.write(marks.all)
    try file.write(firstChoices.all)
    try file.write(firstBranches.all)
    try file.write(branches.all)
    try file.write(conditions.all)

    let isStrong: [Bool] = fairness.map { all in all.owners.map { all.assumptions[$0].strength == .strong } } ?? []
    try isStrong.withUnsafeBufferPointer(file.write)

    var steps = rewards.compactMap(\.ofBranch)[...]
    steps.forEach(fill)
    var truths = truths[...]
    var values = values.map(\.numbers)[...]
    var rewards = rewards.map(\.numbers)[...]
    for quantity in system.quantities {
      for holds in [quantity.goal, quantity.condition] { try write(holds != nil, &truths) }
      try write(quantity.value != nil, &values)
      for reward in [quantity.reward, quantity.per] { try write(reward?.isTime == false, &rewards) }
      try write(quantity.condition != nil && quantity.reward?.isTime == false, &steps)
    }
  }
}
