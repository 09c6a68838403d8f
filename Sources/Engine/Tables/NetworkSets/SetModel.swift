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
  let parts: CompiledParts
  let diagrams: Diagrams
  let filters: MessageFilters
  let effects: Effects
  let learner: SetLearner
  let steps: SetSteps
  private let numbers: ContentNumbers
  private let variants: Variants
  /// For each core, a chain for each predicate.
  private var predicates: PagedList<Variants.Chain>
  private let memory: ScratchMemory

  init(
    _ system: TransitionSystem, _ options: NetworkSetOptions, _ control: UnsafeMutablePointer<SearchControl>,
    maxBytes: Int
  ) throws(OutOfMemory) {
    let memory = ScratchMemory()
    self.memory = memory
    self.system = system
    checks = PropertyChecks(system)
    parts = CompiledParts(system, checks, in: memory)
    numbers = try ContentNumbers(system.layout, maxValues: options.maxCores, maxMessages: MessageKey.messageLimit)
    diagrams = try Diagrams(numbers.messages, control, maxBytes: maxBytes, leastCollected: options.leastCollected)
    filters = try MessageFilters(numbers.messages, maxBytes: maxBytes)
    effects = try Effects(diagrams, filters, maxBytes: maxBytes)

    let coder = ContentCoder(numbers, stateWords: system.layout.words, in: memory)
    learner = SetLearner(
      system, parts, coder, diagrams, filters, effects, control, maxCandidates: options.maxCandidates, in: memory)
    variants = try Variants(diagrams, filters, learner, maxBytes: maxBytes)
    steps = try SetSteps(diagrams, effects, variants, learner, maxBytes: maxBytes)
    predicates = try PagedList(maxBytes: maxBytes)
  }

  deinit {
    predicates.deallocate()
    memory.deallocate()
  }

  /// A repeatable measure of the time spent so far.
  var work: Int {
    diagrams.work + steps.work + variants.work + Self.workPerRun * learner.runCount
      + Self.workPerOffer * learner.offerCount + learner.queries.evaluationCount
  }

  var bytesBesideDiagrams: Int {
    numbers.byteCount + filters.numbers.byteCount + effects.numbers.byteCount + variants.byteCount + steps.byteCount
      + predicates.byteCount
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
    variants.partition(set, by: job, in: core, receiving: nil, chain(of: predicate, in: core)) { lists, result in
      body(lists, SetLearner.Status(rawValue: result[0]).unsafelyUnwrapped)
    }
  }

  /// The lists of a set in which a predicate is true.
  func lists(of set: Diagram, satisfying predicate: Int, in core: Int) -> Diagram {
    var rest = set
    partition(set, by: predicate, in: core) { lists, status in
      if status != .holds { rest = diagrams.subtracting(lists, from: rest) }
    }
    return rest
  }
}
