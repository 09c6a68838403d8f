import DistCheckKernel
import DistCheckRuntime

/// A search that keeps the cores explicit, and all networks of a core as one decision diagram.
///
/// It runs on one thread, a little at a time, so that its caller can compare it with an explicit search.
/// Documentation/Engine/Diagrams.md describes the method.
package final class NetworkSetSearch {
  package enum Status: Equatable {
    case running
    /// All states have been explored, or those up to a finding or to the bound on the depth.
    case finished
    /// The search's control has stopped it.
    case stopped
    case outOfMemory
    case givenUp(NetworkSetStatistics.Obstacle)
  }

  package private(set) var status: Status = .running
  /// The memory that this search may use.
  package var maxBytes: Int
  /// The finding that has ended the sweep, and for which the levels have to give a path.
  package private(set) var suspicion: SetFinding.Kind?
  /// The number of all states, if the sweep has found them, and the levels only have to give the depth.
  package private(set) var knownStateCount: UInt64?

  let model: SetModel
  private(set) var sets: ReachedSets
  let options: NetworkSetOptions
  private let extent: SearchExtent
  private let reachedGoals: Set<Int>
  private var pass: any SetPass
  private var levels: LevelPass?
  private var tally: SetTally?
  private var initialStates: ArraySlice<[UInt64]>
  private var excludedInitialStates: UInt64 = 0
  private var workBeforePass: Int = 0
  /// The result of the sweep, which is kept while the levels may still turn out to cost more than `workLimit`.
  private var swept: (sets: ReachedSets, pass: any SetPass, excludedInitialStates: UInt64, workLimit: Int)?
  private var witnessPaths: [[UInt64]: [[UInt64]]] = [:]

  /// - Parameters:
  ///   - reachedGoals: The `sometimes` properties that have a witness already.
  ///   - needsPaths: Whether `path(to:depth:)` may be called for a witness.
  ///   - fairness: Nil unless the temporal properties are to be checked.
  package init(
    _ system: TransitionSystem, _ options: NetworkSetOptions, _ extent: SearchExtent,
    _ control: UnsafeMutablePointer<SearchControl>, maxBytes: Int, reachedGoals: Set<Int>, needsPaths: Bool,
    fairness: FairnessCondition?
  ) throws(OutOfMemory) {
    model = try SetModel(system, options, control, fairness: fairness, maxBytes: maxBytes)
    sets = try ReachedSets(model.diagrams, maxBytes: maxBytes)
    self.options = options
    self.extent = extent
    self.maxBytes = maxBytes
    self.reachedGoals = reachedGoals
    initialStates = system.initialStates[...]
    pass = Sweep(model, sets, SetJudge(model, reachedGoals: reachedGoals))

    let isBounded = extent.maxDepth != nil
    if needsPaths || isBounded || options.depthPass == .always { beginLevels(keeping: true) }
    if !model.atoms.fitLabels {
      model.learner.giveUp(
        NetworkSetStatistics.Obstacle(reason: "the temporal properties have too many step predicates"))
    }
  }

  // MARK: Searching

  /// Does a small amount of work.
  package func advance() {
    guard status == .running else { return }
    if let state = initialStates.popFirst() {
      addInitial(state)
    } else if let swept, work.current > swept.workLimit {
      sets = swept.sets
      pass = swept.pass
      excludedInitialStates = swept.excludedInitialStates
      levels = nil
      beginTally()
    } else if !pass.isFinished {
      pass.advance()
    } else if let tally {
      if tally.isFinished { testItself() } else { tally.advance() }
    } else {
      endPass()
    }
    manageMemory()

    if model.diagrams.isAborted { status = statusAfterAbort }
  }

  var statusAfterAbort: Status {
    model.learner.obstacle.map { .givenUp($0) } ?? (model.diagrams.isOutOfMemory ? .outOfMemory : .stopped)
  }

  private func addInitial(_ state: [UInt64]) {
    guard let (core, list) = model.learner.content(of: state) else {
      return model.learner.giveUp(NetworkSetStatistics.Obstacle(reason: "the model has too many initial states"))
    }
    if !pass.addInitial(list, to: core) { excludedInitialStates += 1 }
  }

  private func endPass() {
    if levels == nil && pass.judge.hasFinalFinding {
      suspicion = pass.judge.findings.last { !isWitness($0.kind) }?.kind
      beginLevels(keeping: true)
    } else if levels == nil, let workLimit = workForDepth,
      let second = try? ReachedSets(model.diagrams, maxBytes: maxBytes)
    {
      knownStateCount = sets.stateCount
      swept = (sets, pass, excludedInitialStates, workLimit)
      sets = second
      beginLevels(keeping: false)
    } else {
      beginTally()
    }
  }

  /// Nil if the depth is not wanted, or would cost too much. The levels hardly ever need fewer operations than the sweep.
  private var workForDepth: Int? {
    let limit = max(options.leastDepthWork, model.work / 4)
    return options.depthPass == .auto && model.diagrams.work < limit ? limit : nil
  }

  private func beginTally() {
    swept = nil
    tally = SetTally(model, sets)
  }

  private func isWitness(_ kind: SetFinding.Kind) -> Bool {
    if case .property(let property) = kind { model.system.properties[property].kind == .sometimes } else { false }
  }

  private func beginLevels(keeping keepsLevels: Bool) {
    sets.removeAll()
    let levels = LevelPass(model, sets, SetJudge(model, reachedGoals: reachedGoals), extent, keepsLevels: keepsLevels)
    self.levels = levels
    pass = levels
    initialStates = model.system.initialStates[...]
    excludedInitialStates = 0
    workBeforePass = model.work
  }

  private func testItself() {
    let witnessed = findings.compactMap { if case .property(let index) = $0.kind { index } else { nil } }
    let test = SetSelfTest(model, sets, reachedGoals: reachedGoals.union(witnessed))
    let steps = min(20_000, options.leastWalkedSteps + model.work / 20_000)
    guard let fact = test.falseFact(steps: steps, depth: isComplete ? .max : depth ?? 0) else {
      return status = .finished
    }

    var obstacle = NetworkSetStatistics.Obstacle(reason: fact.rawValue)
    obstacle.isFailedTest = true
    model.learner.giveUp(obstacle)
  }

  /// - Parameter other: The sets of a liveness check.
  func manageMemory(with other: SetWorkspace? = nil) {
    let diagrams = model.diagrams
    let maxBytes = maxBytes - (other?.byteCount ?? 0)
    diagrams.maxBytes = maxBytes - (byteCount - diagrams.byteCount)
    if diagrams.wantsCollection && !diagrams.isAborted {
      diagrams.collectGarbage { body in
        sets.forEachRoot(body)
        swept?.sets.forEachRoot(body)
        levels?.forEachRoot(body)
        other?.forEachRoot(body)
      }
      model.survey.forget()
    }
    guard status == .running || other != nil else { return }
    if byteCount > maxBytes || model.isNearlyFull { diagrams.abortForLackOfMemory() }
  }

  // MARK: Progress

  package var byteCount: Int {
    model.diagrams.byteCount + model.bytesBesideDiagrams + 2 * sets.byteCount + (levels?.byteCount ?? 0)
  }

  /// A repeatable measure of the time spent in the current pass, and before it. One unit takes a few dozen nanoseconds.
  package var work: (current: Int, earlier: Int) { (model.work - workBeforePass, workBeforePass) }
  /// The part of all work so far that went into running the specification's code.
  package var learningWork: Int { model.learningWork }
  /// The number of actions and properties that pass a network a predicate.
  package var filteringPartCount: Int { model.learner.filteringParts.count }
  /// Why the search may be slow. It names the part of the specification that is responsible for most runs, if one is.
  package var slowness: NetworkSetStatistics.Obstacle {
    guard let (part, _) = model.variants.repetitions.first(where: { 2 * $0.value > model.learner.runCount }) else {
      return .slowness
    }
    return model.learner.obstacle(in: part, "has to run again for each combination of messages")
  }
  /// Whether all states are known, so that the search will finish soon.
  package var isNearlyDone: Bool { tally != nil }
  /// Whether `SetLiveness` can look at the states that have been explored so far.
  package var isExploring: Bool {
    status == .running && initialStates.isEmpty && !pass.isFinished && !pass.judge.hasFinalFinding && suspicion == nil
      && knownStateCount == nil
  }
  package var stateCount: UInt64 { sets.stateCount }
  package var coreCount: Int { sets.coreCount }
  /// Nil unless the search goes level by level.
  package var depth: Int? { levels?.depth }
  /// The part of the specification that was still being evaluated when the search was stopped.
  package var unfinished: SpecificationPart? { model.learner.unfinished }

  // MARK: Results

  package var findings: [SetFinding] { pass.judge.findings }
  package var isCut: Bool { levels?.isCut ?? false }
  package var isComplete: Bool { pass.isFinished && !pass.judge.hasFinalFinding && !isCut }
  package var unexploredCount: UInt64 { sets.unexploredCount }
  package var mayStopEverywhere: Bool { !pass.judge.isRestricted }
  package var sample: StepSample { model.learner.sample }

  // The following counts are those of a finished search. A count that does not fit into `Int` is `Int.max`.

  package var generatedCount: Int {
    Int(clamping: tally?.taken.elements.reduce(model.system.initialStates.count.word) { $0.saturatingSum($1) } ?? 0)
  }

  package var excludedCount: Int { Int(clamping: excludedInitialStates.saturatingSum(tally?.outside ?? 0)) }

  package var coverage: [ActionCoverage] {
    model.parts.actions.indices.map { action in
      var coverage = ActionCoverage()
      coverage.enabled = Int(clamping: tally?.enabled[action] ?? 0)
      coverage.taken = Int(clamping: tally?.taken[action] ?? 0)
      coverage.newStates = Int(clamping: levels?.newStates[action] ?? 0)
      return coverage
    }
  }

  /// The states of a shortest path to a finding.
  package func path(to state: [UInt64], depth: Int) -> [[UInt64]]? {
    witnessPaths[state] ?? levels?.path(to: state, depth: depth)
  }

  /// Finds the paths to the witnesses now, because a liveness check that is stopped leaves the diagrams unusable.
  package func keepWitnessPaths() {
    for finding in findings { witnessPaths[finding.state] = path(to: finding.state, depth: finding.depth) }
  }
}
