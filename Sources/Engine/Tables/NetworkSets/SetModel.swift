import DistCheckKernel
import DistCheckRuntime

/// A transition system whose states are handled as sets: everything that the search has learned, and the diagrams.
final class SetModel {
  /// The time of one run of the specification's code, and of adding a step to the sample, in the unit of `Diagrams.work`.
  private static var workPerRun: Int { 6 }
  private static var workPerOffer: Int { 40 }

  let system: TransitionSystem
  /// `parts` does not retain the closures of these checks.
  let checks: PropertyChecks
  let atoms: TemporalAtoms
  /// Nil unless temporal properties are checked.
  let labeller: StepLabeller?
  let parts: CompiledParts
  let diagrams: Diagrams
  let filters: MessageFilters
  let survey: MessageSurvey
  let effects: Effects
  let learner: SetLearner
  let steps: SetSteps
  private let numbers: ContentNumbers
  let variants: Variants
  /// For each core, a chain for each predicate.
  private var predicates: PagedList<Variants.Chain>
  /// The chains of the predicates that `receive`, by core, predicate and message.
  private var receiptChains: [[Int]: Variants.Chain] = [:]
  private let memory: ScratchMemory

  init(
    _ system: TransitionSystem, _ options: NetworkSetOptions, _ control: UnsafeMutablePointer<SearchControl>,
    fairness: FairnessCondition?, maxBytes: Int
  ) throws(OutOfMemory) {
    let memory = ScratchMemory()
    self.memory = memory
    self.system = system
    checks = PropertyChecks(system)
    atoms = TemporalAtoms(system, includingTemporal: fairness != nil)
    labeller = fairness.map { [atoms] in StepLabeller(system, atoms, fairness: $0) }
    parts = CompiledParts(system, checks, atoms: atoms.predicates, in: memory)
    numbers = try ContentNumbers(
      system.layout, observing: system.reductions.observedSets, maxValues: options.maxCores,
      maxMessages: MessageKey.messageLimit)
    diagrams = try Diagrams(numbers.messages, control, maxBytes: maxBytes, leastCollected: options.leastCollected)
    filters = try MessageFilters(numbers.messages, maxBytes: maxBytes)
    survey = MessageSurvey(diagrams)
    effects = try Effects(diagrams, filters, maxBytes: maxBytes)

    let coder = ContentCoder(numbers, stateWords: system.layout.words, in: memory)
    learner = SetLearner(
      system, parts, coder, diagrams, filters, survey, effects, control, maxCandidates: options.maxCandidates,
      labeller: labeller, in: memory)
    variants = try Variants(diagrams, filters, survey, learner, maxBytes: maxBytes)
    steps = try SetSteps(diagrams, survey, effects, variants, learner, maxBytes: maxBytes)
    predicates = try PagedList(maxBytes: maxBytes)
  }

  deinit {
    predicates.deallocate()
    memory.deallocate()
  }

  /// A repeatable measure of the time spent so far.
  var work: Int {
    diagrams.work + survey.work + steps.work + variants.work + learningWork
      + Self.workPerOffer * learner.offerCount + learner.queries.evaluationCount
  }

  /// The part of `work` that went into running the specification's code.
  var learningWork: Int { Self.workPerRun * learner.runCount + (learner.views?.work ?? 0) }

  var bytesBesideDiagrams: Int {
    numbers.byteCount + filters.numbers.byteCount + effects.numbers.byteCount + variants.byteCount + steps.byteCount
      + predicates.byteCount + 96 * receiptChains.count
  }

  var isNearlyFull: Bool {
    filters.numbers.isNearlyFull || effects.numbers.isNearlyFull || variants.isNearlyFull || steps.isNearlyFull
      || predicates.isNearlyFull
  }

  // MARK: Predicates

  @inline(__always)
  private func chain(of predicate: Int, in core: Int) -> UnsafeMutablePointer<Variants.Chain> {
    predicates.grow(to: (core &+ 1) &* parts.predicates.count)
    return predicates.base + (core &* parts.predicates.count &+ predicate)
  }

  /// Nil unless a predicate is known to have the same value in all states with this core.
  @inline(__always)
  func plainStatus(of predicate: Int, in core: Int) -> SetLearner.Status? {
    chain(of: predicate, in: core).pointee.plainStatus
  }

  /// Divides a set by the value of one of `CompiledParts.predicates`.
  func partition(_ set: Diagram, by predicate: Int, in core: Int, _ body: (Diagram, SetLearner.Status) -> Void) {
    let job = SealedRunner.Job(index: predicate, isPredicate: true)
    if parts.predicates[predicate].receives { return partition(set, byReceiving: job, in: core, body) }
    let situation = Situation(core: core, message: nil, others: set, isSurveyed: set == survey.set)
    variants.partition(situation, by: job, chain(of: predicate, in: core)) { lists, result in
      body(lists, SetLearner.Status(rawValue: result[0]).unsafelyUnwrapped)
    }
  }

  /// Such a predicate is true if it is true with no message shown, or with any message that can be received.
  private func partition(
    _ set: Diagram, byReceiving job: SealedRunner.Job, in core: Int, _ body: (Diagram, SetLearner.Status) -> Void
  ) {
    var heads: Set<UInt16> = []
    diagrams.forEachMessage(in: set) { message, isHead in if isHead { heads.insert(message) } }

    var holding = Diagram.empty
    var failing = Diagram.empty
    for message in [nil] + heads.sorted() {
      let key = [core, job.index, message.map(Int.init) ?? -1]
      var chain = receiptChains[key] ?? Variants.Chain()
      variants.partition(Situation(core: core, message: message, among: set), by: job, &chain) { lists, result in
        let sources = steps.sources(lists, receiving: message)
        if result[0] == SetLearner.Status.holds.rawValue { holding = diagrams.union(holding, sources) }
        if result[0] == SetLearner.Status.isError.rawValue { failing = diagrams.union(failing, sources) }
      }
      receiptChains[key] = chain
    }

    let decided = diagrams.subtracting(failing, from: set)
    for (lists, status) in [
      (failing, SetLearner.Status.isError), (diagrams.intersection(holding, decided), .holds),
      (diagrams.subtracting(holding, from: decided), .isFalse),
    ] where !lists.isEmpty {
      body(lists, status)
    }
  }

  /// The lists of a set in which a predicate is true.
  func lists(of set: Diagram, satisfying predicate: Int, in core: Int) -> Diagram {
    if plainStatus(of: predicate, in: core) == .holds { return set }
    var rest = set
    partition(set, by: predicate, in: core) { lists, status in
      if status != .holds { rest = diagrams.subtracting(lists, from: rest) }
    }
    return rest
  }
}
