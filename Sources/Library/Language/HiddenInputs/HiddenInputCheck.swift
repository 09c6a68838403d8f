import DistCheckKernel

/// Tests whether a model's behaviour depends on an iteration order or a bit field. It runs after a search, on one thread,
/// and compares copies of the model. Documentation/Engine/HiddenInputs.md describes the method.
final class HiddenInputCheck {
  /// A part of the specification that behaved differently in two copies.
  struct Difference: Error {
    let place: String
    var location: SourceLocation?
    /// The index of the state in the sample.
    var state: Int?
    var reason: String = ""
    /// The code to blame, which takes precedence over `location`.
    var frames: [UInt64] = []

    /// The same difference, if it has also appeared although nothing was changed.
    var unexplained: Difference {
      var difference = self
      difference.reason = HiddenInputCheck.unknownCause
      return difference
    }
  }

  static let unknownCause: String = """
    its result changed when the model was set up and evaluated again, so it depends on something outside the state, \
    such as a file, an address, a random number from the C library, or the iteration order of a Set or a Dictionary \
    that distcheck cannot control
    """

  enum Test {
    /// Shows that a model which reads the clock depends on it, if the sample can. The model has no verdict either way.
    case clock(HiddenInputUse)
    case bitFields
    /// The constants and the initial states in other orders, and also the states of the sample if that is wanted.
    case iterationOrder(inSample: Bool)
    /// The code that can see an order, in every state of a search.
    case allOrders(HiddenInputs.SearchedStates, CodeFacts.Sight)

    var work: SideWork {
      switch self {
      case .clock: .clock
      case .bitFields: .bitFields
      case .iterationOrder: .iterationOrder
      case .allOrders: .allOrders
      }
    }

    var needsSample: Bool {
      switch self {
      case .clock, .bitFields, .iterationOrder(inSample: true): true
      case .iterationOrder, .allOrders: false
      }
    }
  }

  /// The time for each test after a log has been verified, which often takes less than a second itself.
  private static var timeAfterLog: Duration { .seconds(2) }
  /// The number of steps from which on only a sample of the reachable states is tested.
  static var stepLimit: Int { 1 << 14 }

  let model: Model
  let system: TransitionSystem
  var sample: StateSample = StateSample()
  private let collectSample: (EvaluationLimit) -> StateSample
  let scope: HiddenInputs.Scope
  private let budget: SideBudget
  private var currentLimit: EvaluationLimit?
  /// Nil if the copies share the global variables, as they must if the specification has started a thread. That thread
  /// could use a variable while a copy has replaced it. Taking the sample may start one, so this is decided late.
  private lazy var globals: GlobalVariables? =
    system.layout.holds(.opaque) || !ProgramTraits.isAlone ? nil : GlobalVariables.recorded
  /// Evaluates the model's declaration again, which runs the initialisers of its constants.
  private let declare: (() -> Model?)?
  /// False if the run may have started in a scenario's last state, or in one from a log mapping.
  private let startsWhereModelDoes: Bool
  /// The only instances to test, of the actions that have many.
  private let taken: TakenInstances?
  private var found: HiddenInputs = HiddenInputs()
  /// What the test of iteration orders has learned from the sample.
  var hasSeenTables: Bool = false
  var hasTestedAllOrders: Bool = false
  /// Is called before a test that can take longer than the search.
  var willTestAllStates: () -> Void = {}

  /// The limit of the test that is running.
  var limit: EvaluationLimit { currentLimit! }

  /// - Parameter flat: A faster version of the system, with which to find the states to test.
  init(
    _ model: Model, _ system: TransitionSystem, _ scope: HiddenInputs.Scope, _ steps: StepSample?, _ budget: SideBudget,
    stepLimit: Int, declare: (() -> Model?)?, flat: TransitionSystem?
  ) {
    let taken: TakenInstances? = if case .logged = scope { TakenInstances(steps, of: system) } else { nil }
    let tested = taken?.restricting(system) ?? system
    self.model = model
    self.system = tested
    self.taken = taken
    self.scope = scope
    self.budget = budget
    collectSample = { StateSample(scope, of: flat ?? tested, steps, stepLimit: stepLimit, until: $0) }
    startsWhereModelDoes = (scope.isReachable || scope.isFailure) && system.start == nil

    // A field in `constantFields` is compared by identity, so it has to get the closures and objects of the search.
    self.declare = system.layout.holds(.opaque) ? nil : declare
  }

  /// - Parameter tests: In this order, each test rules out a cause that would confuse the later ones.
  func run(_ tests: [Test]) -> HiddenInputs {
    if tests.contains(where: \.needsSample) { budget.run(.stateSample, fraction: 0.25) { sample = collectSample($0) } }

    for (index, test) in tests.enumerated() where found.fault == nil {
      budget.run(
        test.work, atMost: taken == nil ? nil : Self.timeAfterLog, fraction: 1 / Double(tests.count - index)
      ) { limit in
        currentLimit = limit
        do throws(Difference) { try run(test) } catch {
          // An evaluation that was cut short by the limit looks like a difference.
          if !limit.isReached { found.fault = fault(error) }
        }
      }
    }
    noteUntestedParts()
    return found
  }

  private func run(_ test: Test) throws(Difference) {
    switch test {
    case .clock(let use): try testClock(use)
    case .bitFields: try BitFieldCheck(self).run()
    case .iterationOrder(let inSample): try testOrder { check throws(Difference) in try check.run(inSample: inSample) }
    case .allOrders(let searched, let sight):
      try testOrder { check throws(Difference) in try check.run(inAllOf: searched, sight) }
      if limit.isReached { found.warnings.append((sight.location ?? model.location, Self.adviceOnSlowOrders)) }
    }
  }

  private func testClock(_ use: HiddenInputUse) throws(Difference) {
    let digest = BehaviourDigest(system)
    for (index, entry) in sample.entries.prefix(1_024).enumerated() where !limit.isReached {
      let now = digest.behaviour(in: entry.state).hashes
      let later = FixedClock.muchLater { digest.behaviour(in: entry.state).hashes }
      do { try compare(now, later, of: digest.parts, inState: index) } catch {
        var difference = error
        difference.reason =
          "its result depends on the real clock; keep the time in the state, and advance it in an action"
        difference.frames = AmbientReads.all.first { $0.input == .clock }?.frames ?? use.frames
        throw difference
      }
    }
  }

  /// Whether each counterexample is also an execution of a copy whose variables outside the state are new.
  func repeatsInNewCopies(_ traces: [Trace]) -> Bool {
    runsInitializers
      && traces.allSatisfy { trace in
        guard let copy = unverifiedCopy(), case let expected = trace.lastReachedState(in: system) else { return false }
        return copy.run { digest in
          guard let state = unlessFailing({ try? trace.path.states(in: digest.system).last }) else { return false }
          return digest.system.canonical(state) == expected.map { system.canonical($0.state) }
        }
      }
  }

  private func fault(_ difference: Difference) -> CheckResult.Fault {
    let error = EvaluationError(message: difference.reason, frames: difference.frames, isTrap: false)
    let trace = difference.state.flatMap { sample.entries[$0].trace() }
    var fault = CheckResult.Fault(fault: error, place: difference.place, trace: trace)
    fault.location = difference.location
    return fault
  }

  // MARK: Copies

  var runsInitializers: Bool { declare != nil }

  func unverifiedCopy(_ change: (Model) -> Model = { $0 }) -> ModelCopy? {
    ModelCopy(globals: globals, taken) { (declare == nil ? model : declare?()?.withSettings(of: model)).map(change) }
  }

  /// Sets the model up again, and compares its outline and its initial states with the model's.
  ///
  /// - Parameter original: An earlier copy, whose parts the new one must have too.
  func makeCopy(like original: ModelCopy?, _ change: (Model) -> Model = { $0 }) throws(Difference) -> ModelCopy {
    guard let copy = unverifiedCopy(change), copy.digest.system.layout.words == system.layout.words,
      copy.digest.outline == (original ?? copy).digest.outline
    else { throw Difference(place: "specification", location: model.location) }

    let expected = startsWhereModelDoes ? system.hashOfInitialStates : original?.digest.system.hashOfInitialStates
    // Initial states that hold closures cannot be compared, because each copy creates new ones.
    if let expected, !system.layout.holds(.opaque), copy.digest.system.hashOfInitialStates != expected {
      throw Difference(place: "initial", location: model.location)
    }
    return copy
  }

  /// The system that was searched, if it can be compared with a copy. It cannot if the state holds objects, because a
  /// copy has other objects in its constants, which `===` would tell apart.
  func searchedDigest(comparableWith copy: ModelCopy) -> BehaviourDigest? {
    let searched = BehaviourDigest(system)
    let hasOtherObjects = runsInitializers && system.layout.holds(.object)
    return !hasOtherObjects && searched.outline == copy.digest.outline ? searched : nil
  }

  func compare(_ left: [UInt64], _ right: [UInt64], of parts: [BehaviourDigest.Part], inState index: Int)
    throws(Difference)
  {
    guard left != right, let part = parts.indices.first(where: { left[$0] != right[$0] }) else { return }
    throw Difference(place: parts[part].name, location: parts[part].location, state: index)
  }

  /// Whether a difference also appears between fresh copies that are treated alike, so that no test can name its cause.
  ///
  /// - Parameter fromSearch: Whether the copies are compared with the system that was searched, too.
  func differsByItself(_ difference: Difference, fromSearch: Bool) -> Bool {
    guard let first = try? makeCopy(like: nil) else { return true }
    let state = difference.state.map { sample.entries[$0].state }
    func hashes(_ copy: ModelCopy) -> [UInt64]? { state.map { state in copy.run { $0.behaviour(in: state).hashes } } }

    let expected = hashes(first)
    if fromSearch, let state, let searched = searchedDigest(comparableWith: first),
      searched.behaviour(in: state).hashes != expected
    {
      return true
    }
    return (0..<16).contains { _ in (try? makeCopy(like: first)).map { hashes($0) != expected } ?? true }
  }

  // MARK: Remarks

  func assume(_ text: String, at location: SourceLocation? = nil) {
    if !found.assumptions.contains(where: { $0.text == text }) {
      found.assumptions.append((location ?? model.location, text))
    }
  }

  func noteGap(_ text: String, at location: SourceLocation? = nil) {
    if !found.gaps.contains(where: { $0.text == text }) { found.gaps.append((location ?? model.location, text)) }
  }

  private func noteUntestedParts() {
    let isSuspect = ProgramTraits.hasHashTables
    if let field = system.layout.pooledTypes.first(where: { $0.type.form == .opaque })?.field, isSuspect {
      assume(
        "the field \(field) is compared by identity, so its contents, the initialisers of constants and all global "
          + "variables were not tested for dependence on iteration order",
        at: ProgramTraits.location(ofField: field, in: system.layout))
    } else if isSuspect && ProgramTraits.hasGlobals && !ProgramTraits.isAlone {
      assume(
        "global and static variables were not tested in other iteration orders, because the specification starts threads"
      )
    }
  }
}

extension Layout {
  func holds(_ form: PooledType.Form) -> Bool { pooledTypes.contains { $0.type.form == form } }

  var mayHoldHashTables: Bool { pooledTypes.contains(where: \.type.form.mayBeHashTable) }

  var hasImportedParts: Bool {
    func isFound(in layout: Layout) -> Bool {
      switch layout.kind {
      case _ where layout.isImported: true
      case .map(_, let value): isFound(in: value)
      case .list(let list): isFound(in: list.element)
      default: layout.storedFields.contains { isFound(in: $0.layout) }
      }
    }
    return ([self] + pooledElements).contains(where: isFound)
  }
}

extension PooledType.Form {
  /// An existential can hold anything, and a `StateRepresentable` type may build a table from its content.
  var mayBeHashTable: Bool { [.set, .dictionary, .existential, .wrapper].contains(self) }
}
