import CDistCheckEngine
import DistCheckKernel
import DistCheckSystem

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
  }

  /// The number of steps from which on only a sample of the reachable states is tested.
  static var stepLimit: Int { 1 << 14 }
  private static var timeLimit: Duration { .seconds(60) }

  let model: Model
  let system: TransitionSystem
  let sample: StateSample
  let limit: EvaluationLimit
  let globals: GlobalVariables?
  /// Evaluates the model's declaration again, which runs the initialisers of its constants.
  private let declare: (() -> Model?)?
  /// False if the run may have started in a scenario's last state, or in one from a log mapping.
  private let startsWhereModelDoes: Bool
  private(set) var remarks: [(location: SourceLocation, text: String)] = []

  fileprivate init(
    _ model: Model, _ system: TransitionSystem, _ scope: HiddenInputs.Scope, stepLimit: Int, declare: (() -> Model?)?
  ) {
    self.model = model
    self.system = system
    startsWhereModelDoes = (scope.isReachable || scope.isOnlyRandomNumbers) && system.start == nil
    limit = EvaluationLimit(Self.timeLimit)
    sample = StateSample(scope, of: system, stepLimit: stepLimit, until: limit)

    // A field in `constantFields` is compared by identity, so it has to get the closures and objects of the search.
    let keepsConstants = system.layout.holds(.opaque)
    self.declare = keepsConstants ? nil : declare
    globals = keepsConstants ? nil : GlobalVariables.recorded
  }

  fileprivate func run(_ scope: HiddenInputs.Scope, testsOrder: Bool) -> HiddenInputs {
    var found = HiddenInputs()
    defer { limit.end() }

    do throws(Difference) {
      // Every other test would take a random difference for one of its own.
      try RandomNumberCheck(check: self).run()
      if scope.isOnlyRandomNumbers { return found }
      try BitFieldCheck(self).run()
      // A global that changes would make the copies of the next test differ, so this test comes first.
      if ProgramTraits.mayShareState && runsInitializers { try SharedStateCheck(self).run() }
      if testsOrder { try testOrder() }
    } catch {
      // An evaluation that was cut short by the limit looks like a difference.
      if !limit.isReached { found.fault = fault(error) }
    }

    noteUntestedParts()
    found.remarks = remarks
    found.isInterrupted = limit.isReached && ce_interrupted()
    return found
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
    ModelCopy(globals: globals) { (declare == nil ? model : declare?()?.withSettings(of: model)).map(change) }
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

  // MARK: Remarks

  func remark(_ text: String, at location: SourceLocation? = nil) {
    if !remarks.contains(where: { $0.text == text }) { remarks.append((location ?? model.location, text)) }
  }

  private func noteUntestedParts() {
    if limit.isReached && !ce_interrupted() {
      remark(
        "the test for iteration order and global variables was stopped after \(Self.timeLimit.components.seconds) s")
    }

    let isSuspect = ProgramTraits.hasHashTables || ProgramTraits.mayShareState
    if let field = system.layout.pooledTypes.first(where: { $0.type.form == .opaque })?.field, isSuspect {
      remark(
        "the field \(field) is compared by identity, so its contents, the initialisers of constants and all global "
          + "variables were not tested for dependence on iteration order or on earlier steps",
        at: ProgramTraits.location(ofField: field, in: system.layout))
    } else if ProgramTraits.hasGlobals && globals == nil {
      remark("global and static variables were not tested, because the program's symbols cannot be read")
    }
  }
}

extension Model {
  /// Looks for a dependence on iteration order, on a random number, on a variable outside the state, or on a bit field.
  ///
  /// - Parameters:
  ///   - system: This model's system, without reductions.
  ///   - declare: Evaluates this model's declaration again. Without it, the initialisers of constants are not tested.
  package func hiddenInputs(
    in system: TransitionSystem, _ scope: HiddenInputs.Scope, stepLimit: Int? = nil, declare: (() -> Model?)? = nil
  ) -> HiddenInputs {
    let hasCStructs = system.layout.has { $0 == .paddedCStruct }
    let explainsError = scope.isOnlyRandomNumbers && !ImportedCode.modules.isEmpty
    if scope.isOnlyRandomNumbers && !explainsError { return HiddenInputs() }
    // A counterexample among bounded states is real in some order, and a run keeps no sample of such states.
    guard system.hasPooledValues || hasCStructs || scope.isReachable || explainsError else { return HiddenInputs() }

    let testsOrder =
      system.hasPooledValues || ProgramTraits.hasHashTables
      || unlessFailing { !constantsWithHashTables.isEmpty } == true
    // In somebody else's process, the numbers may have been drawn by another model.
    let hasDrawn = ProgramTraits.ownsProcess && ce_has_drawn_randomness()
    guard testsOrder || hasCStructs || ProgramTraits.mayShareState || hasDrawn else { return HiddenInputs() }

    return SystemThread.withLargeStack {
      ValueCache.current.whileComparingCopies {
        HiddenInputCheck(self, system, scope, stepLimit: stepLimit ?? HiddenInputCheck.stepLimit, declare: declare)
          .run(scope, testsOrder: testsOrder)
      }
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
