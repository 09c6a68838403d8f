import DistCheckKernel
import DistCheckRuntime

/// A search that keeps the cores explicit, and all networks of a core as one decision diagram.
///
/// It runs a little at a time, so that its caller can compare it with an explicit search.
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

  /// The threads that a sweep of many cores may use.
  package struct Threads {
    let count: Int
    let identity: UInt64

    /// - Parameter identity: That of the search's `Watchdog`.
    package init(count: Int, identity: UInt64) {
      self.count = min(count, SharedSweep.maxThreads)
      self.identity = identity
    }
  }

  package private(set) var status: Status = .running
  /// The memory that this search may use.
  package var maxBytes: Int
  /// The finding that has ended the sweep, and for which the levels have to give a path.
  package private(set) var suspicion: SetFinding.Kind?
  /// The number of all states, if the sweep has found them, and the levels only have to give the depth.
  package private(set) var knownStateCount: UInt64?

  /// The number of threads that the sweep has used.
  package private(set) var threadCount: Int = 1

  private(set) var model: SetModel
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
  private let control: UnsafeMutablePointer<SearchControl>
  private let threads: Threads?
  /// Whether the sweep has become worth sharing. The results must be the same if it has only one thread.
  private var hasManyCores: Bool = false
  private var shared: SharedSweep?
  /// The shares of the other threads.
  private var helpers: ArraySlice<SharedSweep.Share> = []
  /// The work in models that have been dropped.
  private var droppedWork: Int = 0
  private var witnessPaths: [[UInt64]: [[UInt64]]] = [:]

  /// - Parameters:
  ///   - reachedGoals: The `sometimes` properties that have a witness already.
  ///   - needsPaths: Whether `path(to:depth:)` may be called for a witness.
  ///   - fairness: Nil unless the temporal properties are to be checked.
  ///   - threads: Nil if a `SetLiveness` may follow, which needs all cores in one model.
  package init(
    _ system: TransitionSystem, _ options: NetworkSetOptions, _ extent: SearchExtent,
    _ control: UnsafeMutablePointer<SearchControl>, maxBytes: Int, reachedGoals: Set<Int>, needsPaths: Bool,
    fairness: FairnessCondition?, threads: Threads? = nil
  ) throws(OutOfMemory) {
    model = try SetModel(system, options, control, fairness: fairness, maxBytes: maxBytes)
    sets = try ReachedSets(model.diagrams, maxBytes: maxBytes)
    self.options = options
    self.extent = extent
    self.control = control
    self.threads = threads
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
    if let shared { return advance(shared) }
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

    if model.diagrams.isAborted { return status = statusAfterAbort }
    if !hasManyCores && sets.coreCount >= options.leastSharedCores { shareIfWorthwhile() }
  }

  var statusAfterAbort: Status {
    if let obstacle = models.lazy.compactMap(\.learner.obstacle).first { return .givenUp(obstacle) }
    return models.contains(where: \.diagrams.isOutOfMemory) ? .outOfMemory : .stopped
  }

  private func addInitial(_ state: [UInt64]) {
    guard let (core, list) = model.learner.content(of: state) else {
      return model.learner.giveUp(NetworkSetStatistics.Obstacle(reason: "the model has too many initial states"))
    }
    if !pass.addInitial(list, to: core) { excludedInitialStates += 1 }
  }

  private func endPass() {
    if levels == nil && judges.contains(where: \.hasFinalFinding) {
      suspicion = findings.last { !isWitness($0.kind) }?.kind
      if hasManyCores && !replaceModel() { return model.diagrams.abortForLackOfMemory() }
      beginLevels(keeping: true)
    } else if levels == nil, !hasManyCores, let workLimit = workForDepth,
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
    workBeforePass = totalWork
  }

  private func testItself() {
    let witnessed = findings.compactMap { if case .property(let index) = $0.kind { index } else { nil } }
    let goals = reachedGoals.union(witnessed)
    let test = SetSelfTest(model, sets, reachedGoals: goals)
    let others = helpers.map { SetSelfTest($0.model, $0.sets, reachedGoals: goals) }
    let steps = min(20_000, options.leastWalkedSteps + totalWork / 20_000)
    guard let fact = test.falseFact(steps: steps, depth: isComplete ? .max : depth ?? 0, helpers: others) else {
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

  // MARK: Threads

  private var models: [SetModel] { [model] + helpers.map(\.model) }
  private var judges: [SetJudge] { [pass.judge] + helpers.map(\.sweep.judge) }
  private var tallies: [SetTally] { shared?.shares.compactMap(\.tally) ?? tally.map { [$0] } ?? [] }

  private func makeModel() -> SetModel? {
    try? SetModel(model.system, options, control, fairness: nil, maxBytes: maxBytes)
  }

  /// Passing large diagrams between threads would cost as much as computing them.
  private func shareIfWorthwhile() {
    guard let threads, let sweep = pass as? Sweep, initialStates.isEmpty, !sweep.isFinished, workForDepth == nil,
      model.work / sets.coreCount <= options.maxWorkPerSharedCore
    else { return }
    hasManyCores = true

    guard case let others = (1..<threads.count).compactMap({ _ in makeModel() }), !others.isEmpty else { return }
    shared = try? SharedSweep(
      model, sets, sweep, helpers: others, reachedGoals: reachedGoals, control, identity: threads.identity,
      workPerRound: options.workPerRound, maxBytes: maxBytes)
    helpers = shared?.shares.dropFirst() ?? []
    threadCount += helpers.count
  }

  private func advance(_ shared: SharedSweep) {
    if shared.hasFinalFinding {
      endPass()
    } else if shared.isCounted {
      for model in models { model.learner.queries.marksSpeculation = true }
      testItself()
    } else {
      shared.advance(maxBytes: maxBytes)
    }
    if models.contains(where: \.diagrams.isAborted) { status = statusAfterAbort }
  }

  /// The numbers in a model depend on the threads of its sweep, and they decide which counterexample the levels find.
  private func replaceModel() -> Bool {
    guard let new = makeModel(), let newSets = try? ReachedSets(new.diagrams, maxBytes: maxBytes) else { return false }
    droppedWork = totalWork
    shared = nil
    helpers = []
    model = new
    sets = newSets
    return true
  }

  // MARK: Progress

  private var totalWork: Int { helpers.reduce(droppedWork + model.work) { $0 + $1.model.work } }

  package var byteCount: Int {
    shared?.shares.reduce(0) { $0 + $1.byteCount }
      ?? model.diagrams.byteCount + model.bytesBesideDiagrams + 2 * sets.byteCount + (levels?.byteCount ?? 0)
  }

  /// A repeatable measure of the time spent in the current pass, and before it. One unit takes a few dozen nanoseconds.
  package var work: (current: Int, earlier: Int) { (totalWork - workBeforePass, workBeforePass) }
  /// The part of all work so far that went into running the specification's code.
  package var learningWork: Int { helpers.reduce(model.learningWork) { $0 + $1.model.learningWork } }
  /// The number of actions and properties that pass a network a predicate.
  package var filteringPartCount: Int { model.learner.filteringParts.count }
  /// Why the search may be slow. It names the part of the specification that is responsible for most runs, if one is.
  package var slowness: NetworkSetStatistics.Obstacle {
    guard let (part, _) = model.variants.repetitions.first(where: { 2 * $0.value > model.learner.runCount }) else {
      return .slowness
    }
    return model.learner.obstacle(
      in: part, "has to run again for each combination of messages, unless it filters them first")
  }
  /// Whether all states are known, so that the search will finish soon.
  package var isNearlyDone: Bool { tally != nil || shared?.isExplored ?? false }
  /// Whether `SetLiveness` can look at the states that have been explored so far.
  package var isExploring: Bool {
    status == .running && initialStates.isEmpty && !pass.isFinished && !pass.judge.hasFinalFinding && suspicion == nil
      && knownStateCount == nil
  }
  package var stateCount: UInt64 { helpers.reduce(sets.stateCount) { $0.saturatingSum($1.sets.stateCount) } }
  package var coreCount: Int { helpers.reduce(sets.coreCount) { $0 + $1.sets.coreCount } }
  /// Nil unless the search goes level by level.
  package var depth: Int? { levels?.depth }
  /// The part of the specification that was still being evaluated when the search was stopped.
  package var unfinished: SpecificationPart? { models.lazy.compactMap(\.learner.unfinished).first }

  // MARK: Results

  /// The first finding of each kind.
  package var findings: [SetFinding] {
    judges.flatMap(\.findings).reduce(into: []) { all, new in
      if !all.contains(where: { $0.kind == new.kind }) { all.append(new) }
    }
  }
  package var isCut: Bool { levels?.isCut ?? false }
  package var isComplete: Bool {
    (shared?.isExplored ?? pass.isFinished) && !judges.contains(where: \.hasFinalFinding) && !isCut
  }
  package var unexploredCount: UInt64 {
    helpers.reduce(sets.unexploredCount) { $0.saturatingSum($1.sets.unexploredCount) }
  }
  package var mayStopEverywhere: Bool { !judges.contains(where: \.isRestricted) }
  package var sampledSteps: [StepSample.Firing] { models.flatMap(\.learner.sample.contents.all) }

  // The following counts are those of a finished search. A count that does not fit into `Int` is `Int.max`.

  private func count(from start: UInt64 = 0, _ part: (SetTally) -> UInt64) -> Int {
    Int(clamping: tallies.reduce(start) { $0.saturatingSum(part($1)) })
  }

  package var generatedCount: Int {
    count(from: model.system.initialStates.count.word) { $0.taken.elements.reduce(0) { $0.saturatingSum($1) } }
  }

  package var excludedCount: Int { count(from: excludedInitialStates, \.outside) }

  package var coverage: [ActionCoverage] {
    model.parts.actions.indices.map { action in
      var coverage = ActionCoverage()
      coverage.enabled = count { $0.enabled[action] }
      coverage.taken = count { $0.taken[action] }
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
