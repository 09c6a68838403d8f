import DistCheckKernel

/// Tests whether a model's behaviour depends on anything but its state. It runs after a search, on one thread, and
/// compares copies of the model on a `StateSample`. Documentation/Engine/HiddenInputs.md describes the method.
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
    case ambient(AmbientInput)
    case bitFields
    case sharedState
    case iterationOrder

    var work: SideWork {
      switch self {
      case .ambient(let input): input.work
      case .bitFields: .bitFields
      case .sharedState: .sharedState
      case .iterationOrder: .iterationOrder
      }
    }
  }

  /// The time for each test after a log has been verified, which often takes less than a second itself.
  private static var timeAfterLog: Duration { .seconds(2) }
  /// The number of steps from which on only a sample of the reachable states is tested.
  static var stepLimit: Int { 1 << 14 }

  let model: Model
  let system: TransitionSystem
  private(set) var sample: StateSample = StateSample()
  /// Nil once the sample has been taken.
  private var collectSample: ((EvaluationLimit) -> StateSample)?
  private let scope: HiddenInputs.Scope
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

  /// Evaluates every part in the states of the sample. A clock or a random number is tested only once an evaluation has
  /// used it, so a check that comes before the run needs this.
  func revealAmbientInputs() {
    takeSample { limit in
      let digest = BehaviourDigest(system)
      for entry in sample.entries where !limit.isReached { _ = digest.behaviour(in: entry.state) }
    }
  }

  private func takeSample(then body: (EvaluationLimit) -> Void = { _ in }) {
    guard let collect = collectSample.take() else { return }
    budget.run(.stateSample, fraction: 0.25) { limit in
      sample = collect(limit)
      body(limit)
    }
  }

  /// - Parameter tests: In this order, each test rules out a cause that would confuse the later ones.
  func run(_ tests: [Test]) -> HiddenInputs {
    takeSample()

    let followers = scope.isReachable && ProgramTraits.hashSeedCount > 0 ? 1 : 0
    for (index, test) in tests.enumerated() where found.fault == nil {
      budget.run(
        test.work, atMost: taken == nil ? nil : Self.timeAfterLog, fraction: 1 / Double(tests.count + followers - index)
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
    case .ambient(let input): try AmbientInputCheck(input: input, check: self).run()
    case .bitFields: try BitFieldCheck(self).run()
    case .sharedState: if runsInitializers { try SharedStateCheck(self).run() }
    case .iterationOrder: try testOrder()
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
    let isSuspect = ProgramTraits.hasHashTables || ProgramTraits.mayShareState
    if let field = system.layout.pooledTypes.first(where: { $0.type.form == .opaque })?.field, isSuspect {
      assume(
        "the field \(field) is compared by identity, so its contents, the initialisers of constants and all global "
          + "variables were not tested for dependence on iteration order or on earlier steps",
        at: ProgramTraits.location(ofField: field, in: system.layout))
    } else if ProgramTraits.hasGlobals && !ProgramTraits.isAlone {
      assume("global and static variables were not tested, because the specification starts threads")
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
