import DistCheckKernel
import DistCheckRuntime

/// Runs random walks, one after another, and checks the states and steps along the way.
///
/// In each state, all successors are generated as in the exhaustive search, and checked against the step properties,
/// the invariants and the state constraint. Only then does the walk move to a random successor within the constraint.
/// So a violation that is one step away is found whichever step the walk takes.
///
/// An evaluation error leaves these functions by a non-local jump, so values that must survive it are stored behind a
/// pointer.
struct CheckingWalker {
  private static let maxBacktracks = 64
  /// The maximum number of steps in a walk, including backtracking. It bounds the number of states to remember.
  private let maxSteps: Int
  private static let stopCheckInterval = 128

  let system: TransitionSystem
  private let options: SimulationOptions
  /// The value is cached, because comparing strategies is a call into another module.
  private let isSwarm: Bool
  private let packing: Packing
  private let words: Int
  private let invariants: [PropertyChecks.StateCheck]
  private let stepProperties: [PropertyChecks.StepCheck]
  private let goals: [PropertyChecks.StateCheck]

  private let memory: ScratchMemory = ScratchMemory()
  private let state: UnsafeMutablePointer<UInt64>
  private let trail: UnsafeMutablePointer<UInt64>
  private let chosen: UnsafeMutablePointer<UInt64>
  private let packed: UnsafeMutablePointer<UInt64>
  private let scan: SuccessorScan
  /// Only the collections of the successor that a walk takes are added to the pool.
  private let drafts: Drafts?
  private let choices: UnsafeMutablePointer<Path.Choice>
  private let visited: WalkMemory
  /// Nil if temporal properties are not checked.
  let walked: WalkedStates?
  /// Nil if walks do not restart from rare states.
  let guide: RestartGuide?
  private let weights: UnsafeMutablePointer<Double>
  /// For each goal, the last walk that reached it.
  private let reachedBy: UnsafeMutablePointer<Int>
  private let priorities: Priorities?
  private let workerState: UnsafeMutablePointer<WorkerState>

  private struct WorkerState {
    var statistics: WalkStatistics
    var finding: WalkFinding.Kind?
    var site = WalkSite()
    var initial = 0
    var isRestart: Bool = false
    /// The number of states in the walk's current execution, and the maximum of that number so far.
    var length = 0
    var longest = 0
  }

  init(_ system: TransitionSystem, _ options: SimulationOptions, walked: WalkedStates?, guide: RestartGuide?) {
    self.system = system
    self.walked = walked
    self.guide = guide
    self.options = options
    isSwarm = options.strategy == .swarm
    packing = system.packing
    words = system.layout.words

    let checks = PropertyChecks(system)
    invariants = checks.invariants
    stepProperties = checks.steps
    goals = checks.goals

    state = memory.zeros(words)
    trail = memory.allocate(words * options.depth)
    chosen = memory.zeros(words)
    packed = memory.allocate(packing.width)
    scan = SuccessorScan(system)
    drafts = Drafts(system)
    choices = memory.allocate(options.depth)
    maxSteps = options.depth * 4 + 1024
    visited = WalkMemory(capacity: maxSteps + 1, in: memory)
    weights = memory.allocate(system.actions.count)
    weights.initialize(repeating: 1, count: system.actions.count)
    reachedBy = memory.allocate(goals.count)
    reachedBy.initialize(repeating: -1, count: goals.count)
    workerState = .copying([WorkerState(statistics: WalkStatistics(system))])

    if case .priorities(let count) = options.strategy {
      priorities = Priorities(actionCount: system.actions.count, changePoints: count, depth: options.depth, in: memory)
    } else {
      priorities = nil
    }
  }

  func deallocate() {
    workerState.deinitialize(count: 1)
    workerState.deallocate()
    scan.deallocate()
    drafts?.deallocate()
    memory.deallocate()
  }

  func takeStatistics() -> WalkStatistics {
    defer { workerState.pointee.statistics = WalkStatistics(system) }
    return workerState.pointee.statistics
  }

  /// `isOver` is called periodically. An abandoned walk is not counted, but its steps are.
  func walk(_ number: Int, isOver: @escaping () -> Bool) -> WalkFinding? {
    workerState.pointee.finding = nil
    workerState.pointee.site = WalkSite()
    Drafts.using(drafts) {
      do throws(EvaluationError) {
        try catchingEvaluationErrors { [self] in
          if let ending = run(number, isOver) { end(ending) }
        }
      } catch {
        workerState.pointee.finding = .fault(error, workerState.pointee.site)
      }
    }
    drafts?.discard()

    guard let kind = workerState.pointee.finding else { return nil }
    end(\.found)
    let count = workerState.pointee.length - 1
    return WalkFinding(
      walk: number, kind: kind,
      path: Path(
        initial: workerState.pointee.initial, choices: Array(UnsafeBufferPointer(start: choices, count: count))))
  }

  private func end(_ ending: WritableKeyPath<SimulationResult.Endings, Int>) {
    workerState.pointee.statistics.end(length: workerState.pointee.longest, depth: options.depth, ending)
    if workerState.pointee.isRestart { workerState.pointee.statistics.restarts += 1 }
  }

  /// - Returns: The reason why the walk ended, or why it first got stuck. Nil if the walk found a violation or an
  ///   error, or was abandoned.
  private func run(_ number: Int, _ isOver: () -> Bool) -> WritableKeyPath<SimulationResult.Endings, Int>? {
    var random = RandomSource(seed: options.seed, walk: number)
    let prefix = guide?.prefix(ofWalk: number, &random)
    let initial = prefix?.initial ?? random.below(system.initialStates.count)
    workerState.pointee.isRestart = prefix != nil
    workerState.pointee.initial = initial
    var steps = 0
    workerState.pointee.length = 1
    workerState.pointee.longest = 1
    system.initialStates[initial].withUnsafeBufferPointer { state.update(from: $0.baseAddress!, count: words) }
    visited.clear()
    visit(on: number)

    prepare(&random)
    guard check(state, number, last: nil) else { return nil }
    if !isWithin(state, last: nil) { return \.constraint }
    trail.update(from: state, count: words)

    if let prefix { follow(prefix, on: number) }
    guide?.jump(to: state)
    let depth = prefix == nil ? options.depth : min(options.depth, workerState.pointee.length + RestartGuide.maxSteps)

    var backtracks = 0
    var firstEnding: WritableKeyPath<SimulationResult.Endings, Int>?
    while workerState.pointee.length < depth && steps < maxSteps {
      steps += 1
      if steps % Self.stopCheckInterval == 0 && isOver() { return nil }

      var selection = Selection()
      for action in 0..<system.actions.count {
        guard explore(action, number, &selection, &random) else { return nil }
      }
      if let choice = selection.choice {
        take(choice)
        visit(on: number)
        continue
      }

      if !selection.isEnabled {
        workerState.pointee.site = WalkSite(part: .mayStop)
        if !system.mayStop(state) {
          workerState.pointee.finding = .deadlock
          return nil
        }
      } else if notesStandstill() {
        return nil
      }

      if firstEnding == nil {
        if selection.isWithin {
          firstEnding = \.exhausted
        } else if selection.isEnabled {
          firstEnding = \.constraint
        } else {
          firstEnding = \.stopped
        }
      }
      if !isSwarm || prefix != nil || backtracks == Self.maxBacktracks { return firstEnding }
      backtracks += 1
      backtrack(to: random.below(workerState.pointee.length))
    }

    if notesStandstill() { return nil }
    return workerState.pointee.length < depth ? firstEnding ?? \.exhausted : \.depth
  }

  /// Whether the walk ends in a deadlock whose enabled steps change nothing.
  private func notesStandstill() -> Bool {
    guard scan.isDeadlock(Array(UnsafeBufferPointer(start: state, count: words))) else { return false }
    workerState.pointee.finding = .deadlock
    return true
  }

  /// Replays the steps of an earlier walk without checking them again.
  private func follow(_ path: Path, on number: Int) {
    for choice in path.choices {
      workerState.pointee.site = WalkSite(part: .action(choice.action))
      guard scan.generate(choice, from: state) else { return }
      append(choice, scan.successors)
      visit(on: number)
      noteGoals(in: state, number, last: nil)
    }
  }

  private func backtrack(to position: Int) {
    assert(position >= 0 && position < workerState.pointee.length)
    workerState.pointee.length = position + 1
    state.update(from: trail + position * words, count: words)
    guide?.jump(to: state)
  }

  private func prepare(_ random: inout RandomSource) {
    switch options.strategy {
    case .uniform: break
    case .swarm:
      for action in 0..<system.actions.count { weights[action] = Self.weight(random.below(Self.weightCount)) }
    case .priorities: priorities!.begin(&random)
    }
  }

  /// The weights are 1, 1/2, 1/4, … down to 2^-15, and are all equally likely.
  private static let weightCount = 16
  private static func weight(_ number: Int) -> Double { 1 / Double(1 << number) }

  private func stateHash(_ state: UnsafePointer<UInt64>) -> UInt64 {
    packing.pack(state, into: packed)
    return hash(packed, width: packing.width)
  }

  private func visit(on walk: Int) {
    let hash = stateHash(state)
    visited.insert(hash)
    walked?.insert(hash, walk: walk)
  }

  private func append(_ choice: Path.Choice, _ successor: UnsafePointer<UInt64>) {
    assert(workerState.pointee.length < options.depth)
    drafts?.keep(successor, count: 1, words: words)
    drafts?.discard()
    choices[workerState.pointee.length - 1] = choice
    state.update(from: successor, count: words)
    (trail + workerState.pointee.length * words).update(from: state, count: words)
    workerState.pointee.length += 1
    workerState.pointee.longest = max(workerState.pointee.longest, workerState.pointee.length)
  }

  private func take(_ choice: Path.Choice) {
    priorities?.take(choice.action, depth: workerState.pointee.length)
    append(choice, chosen)
    workerState.pointee.statistics.steps += 1
    workerState.pointee.statistics.taken[choice.action] += 1
    guide?.step(
      to: state, initial: workerState.pointee.initial,
      choices: UnsafeBufferPointer(start: choices, count: workerState.pointee.length - 1))
  }

  // MARK: One step

  private struct Selection {
    var choice: Path.Choice?
    var isEnabled = false
    /// Whether any successor was within the state constraint, even one that was already visited.
    var isWithin = false
    /// The number of candidates seen so far, either for all actions or for the current action, depending on the
    /// strategy.
    var count = 0
    /// The total weight of the actions that had a candidate.
    var weight = 0.0
    /// Whether the current action was chosen among the actions that had a candidate.
    var isChosen = false
    var priority: UInt64 = 0
  }

  /// Returns false if there is a finding.
  private func explore(
    _ action: Int, _ number: Int, _ selection: inout Selection, _ random: inout RandomSource
  ) -> Bool {
    if isSwarm { selection.count = 0 }
    var isEnabled = false
    workerState.pointee.site = WalkSite(part: .action(action))

    let isDone = scan.forEachSuccessor(of: state, action: action) { choice, successor in
      isEnabled = true
      for property in stepProperties {
        workerState.pointee.site = WalkSite(part: .property(property.index), last: choice)
        if !property.holds(state, successor) {
          workerState.pointee.finding = .violation(property: property.index, last: choice)
          return false
        }
      }

      guard check(successor, number, last: choice) else { return false }
      if isWithin(successor, last: choice) {
        selection.isWithin = true
        if !visited.contains(stateHash(successor)) { consider(choice, successor, &selection, &random) }
      }
      workerState.pointee.site = WalkSite(part: .action(action))
      return true
    }

    if !isDone { return false }
    if isEnabled {
      selection.isEnabled = true
      workerState.pointee.statistics.enabled[action] += 1
    }
    return true
  }

  /// This is reservoir sampling, so only the selected successor is stored.
  @inline(__always)
  private func consider(
    _ choice: Path.Choice, _ successor: UnsafePointer<UInt64>, _ selection: inout Selection,
    _ random: inout RandomSource
  ) {
    switch options.strategy {
    case .uniform:
      selection.count &+= 1
      if random.below(selection.count) != 0 { return }
    case .swarm:
      selection.count &+= 1
      if selection.count == 1 {
        let weight = weights[choice.action]
        selection.weight += weight
        selection.isChosen = random.fraction() * selection.weight < weight
        if !selection.isChosen { return }
      } else if !selection.isChosen || random.below(selection.count) != 0 {
        return
      }
    case .priorities:
      let priority = priorities!.priority(of: choice.action)
      if priority < selection.priority { return }
      if priority > selection.priority {
        selection.priority = priority
        selection.count = 0
      }
      selection.count &+= 1
      if random.below(selection.count) != 0 { return }
    }

    selection.choice = choice
    chosen.update(from: successor, count: words)
  }

  // MARK: Properties

  private func check(_ state: UnsafeRawPointer, _ number: Int, last: Path.Choice?) -> Bool {
    workerState.pointee.statistics.checkedStates &+= 1
    for property in invariants {
      workerState.pointee.site = WalkSite(part: .property(property.index), last: last)
      if !property.holds(state) {
        workerState.pointee.finding = .violation(property: property.index, last: last)
        return false
      }
    }
    noteGoals(in: state, number, last: last)
    return true
  }

  @inline(__always)
  private func noteGoals(in state: UnsafeRawPointer, _ number: Int, last: Path.Choice?) {
    for k in 0..<goals.count where reachedBy[k] != number {
      workerState.pointee.site = WalkSite(part: .property(goals[k].index), last: last)
      if goals[k].holds(state) {
        reachedBy[k] = number
        workerState.pointee.statistics.reached[goals[k].index] += 1
      }
    }
  }

  private func isWithin(_ state: UnsafeRawPointer, last: Path.Choice?) -> Bool {
    workerState.pointee.site = WalkSite(part: .constraint, last: last)
    let isWithin = system.isWithinConstraint(state)
    if !isWithin { workerState.pointee.statistics.statesOutsideConstraint &+= 1 }
    return isWithin
  }
}
