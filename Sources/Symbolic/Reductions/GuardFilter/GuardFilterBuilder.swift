import DistCheckFormulas
import DistCheckKernel

/// Builds the guard filter (`--sieve`) of a system from the formulas of its compiled code.
///
/// Anything that cannot be translated, or whose gates would cost more time than they save, is left to the compiled
/// code.
package struct GuardFilterBuilder {
  private typealias Literal = Circuit.Literal

  /// The cost of evaluating one guard in compiled code, measured in gate evaluations per state.
  private static let gatesForGuard = 1_500.0
  /// The cost of generating and checking one successor in compiled code, measured in gate evaluations per state.
  private static let gatesForSuccessor = 30_000.0
  private static let maxInstances = 8_192
  private static let maxGates = 4_000_000

  private let formulas: SystemFormulas
  private let circuit: Circuit
  private var blaster: BitBlaster
  private let source: StateWires
  private let sample: GuardFilterSample
  /// The gates that the outputs so far depend on.
  private var used: Set<Int> = []
  private lazy var exclusion = makeExclusion()

  private var system: TransitionSystem { formulas.system }
  private var terms: Terms { formulas.terms }

  /// The system must not have a fault budget.
  package static func guardFilter(of system: TransitionSystem, _ program: ProgramCode) -> GuardFilter {
    var guardFilter = GuardFilter(inputWords: system.packing.width)
    let plan = SearchPlan(RequestedFeatures(SearchOptions(), system))
    guard plan.isOn(.guardFilter), 64 * guardFilter.inputWords < GuardFilter.maxWires / 2 else { return guardFilter }

    var builder = GuardFilterBuilder(system, program)
    let firstOutput = 1 + 64 * guardFilter.inputWords
    var outputs = [!builder.source.isCovered]
    func wire(for literals: [Literal]) -> Int {
      defer { outputs += literals }
      return firstOutput + outputs.count
    }

    for index in system.actions.indices {
      var action = GuardFilter.Action()
      defer { guardFilter.actions.append(action) }
      guard var runs = try? builder.guards(of: index, atMost: maxInstances - outputs.count) else { continue }
      var skipsAny = Literal.off
      for ordinal in runs.indices {
        guard let skip = try? builder.skip(index, ordinal), skip != .off else { continue }
        guardFilter.skips.append(GuardFilter.Skip(action: index, ordinal: ordinal, wire: wire(for: [skip])))
        runs[ordinal] = builder.circuit.and(runs[ordinal], !skip)
        skipsAny = builder.circuit.or(skipsAny, skip)
      }

      action.instanceCount = runs.count
      action.runs = wire(for: runs + repeatElement(.off, count: 64 * action.groupCount - runs.count))
      action.runsAny = wire(for: [builder.circuit.any(runs)])
      action.skipsAny = wire(for: [skipsAny])
    }

    guard outputs.count > 1,
      let assignment = WireAssignment(builder.circuit, outputs: outputs, firstOutput: firstOutput)
    else { return GuardFilter(inputWords: guardFilter.inputWords) }
    guardFilter.gates = assignment.gates
    guardFilter.wireCount = assignment.wireCount
    guardFilter.isForeign = firstOutput
    return guardFilter
  }

  private init(_ system: TransitionSystem, _ program: ProgramCode) {
    formulas = SystemFormulas(system, program) { false }
    formulas.executor.patience = 2
    // The first half of the inputs holds a state, and the second half its successor.
    circuit = Circuit(inputCount: 2 * system.packing.bits)
    var blaster = BitBlaster(formulas.terms, circuit)
    let any = StateWires(formulas, first: 0, circuit, &blaster)
    let isWithin = try? formulas.holds(system.isWithinConstraint, in: any.bytes)
    let constraint = isWithin.flatMap { try? blaster.bits(of: $0, maxGates: 20_000)[0] }
    source = StateWires(formulas, first: 0, constraint: constraint, circuit, &blaster)
    self.blaster = blaster
    sample = GuardFilterSample(system)
  }

  private mutating func literal(_ term: Term) throws(Untranslatable) -> Literal {
    try blaster.bits(of: term, maxGates: Self.maxGates)[0]
  }

  /// Throws if the number of new gates exceeds the budget `gates`.
  private mutating func afford(_ outputs: [Literal], gates: Double) throws(Untranslatable) {
    let new = circuit.cone(of: outputs, without: used.contains)
    guard Double(new.count) <= gates else { throw Untranslatable(Reason.tooLarge, kind: .limit) }
    used.formUnion(new)
  }

  // MARK: Guards

  /// For each instance, whether it is enabled or its guard fails.
  private mutating func guards(of index: Int, atMost limit: Int) throws(Untranslatable) -> [Literal] {
    let action = system.actions[index]
    let count = try formulas.instanceLimit(of: action)
    guard count > 0, count <= limit else { throw Untranslatable(Reason.tooLarge, kind: .limit) }
    var runs: [Literal] = []
    for ordinal in 0..<count {
      runs.append(try !literal(formulas.isDisabled(action, ordinal, in: source.bytes)))
    }
    try afford(runs, gates: Self.gatesForGuard * (2 + sample.instances(of: index)))
    return runs
  }

  // MARK: Successors outside the constraint

  /// The condition that an action instance is enabled, but that the search only needs to count its successor, and not
  /// to compute it.
  private mutating func skip(_ index: Int, _ ordinal: Int) throws(Untranslatable) -> Literal {
    let share = sample.exclusions(of: index, ordinal)
    guard share >= 0.005, let exclusion else { return .off }
    let step = try formulas.step(system.actions[index], ordinal, from: source.bytes)
    let isTaken = try literal(terms.and(step.isEnabled, terms.not(terms.any(step.strays.map(\.condition)))))
    let inputs = try (0..<system.packing.bits).map(circuit.input) + packed(step.successor)
    let after = circuit.substituting(inputs, in: exclusion.conditions, cone: exclusion.cone)
    let skip = circuit.all([isTaken] + zip(after, exclusion.inSource).map { $0 == $1 ? .on : $0 })
    try afford([skip], gates: Self.gatesForSuccessor * share)
    return skip
  }

  private mutating func packed(_ state: [Term]) throws(Untranslatable) -> [Literal] {
    var packed: [Literal] = []
    for (byte, mask) in zip(state, StateWires.masks(system.layout)) where mask != 0 {
      let bits = try blaster.bits(of: byte, maxGates: Self.maxGates)
      packed += bits.indices.filter { mask >> $0 & 1 == 1 }.map { bits[$0] }
    }
    return packed
  }

  /// The conditions on a source and its successor under which the successor is skipped.
  private struct Exclusion {
    var conditions: [Literal] = []
    /// Each condition as evaluated on the source state. If a step leaves a condition equal to this literal, the
    /// condition is known to hold.
    var inSource: [Literal] = []
    var cone: [Int] = []
  }

  /// Returns nil if some property cannot be translated.
  private mutating func makeExclusion() -> Exclusion? {
    let successor = StateWires(formulas, first: system.packing.bits, circuit, &blaster)
    var exclusion = Exclusion()
    func add(_ condition: Literal, inSource: Literal = .on) {
      exclusion.conditions.append(condition)
      exclusion.inSource.append(inSource)
    }

    do throws(Untranslatable) {
      let asSource = try (0..<system.packing.bits).map(circuit.input) + packed(source.bytes)
      func inSource(_ condition: Literal) -> Literal {
        circuit.substituting(asSource, in: [condition], cone: circuit.cone(of: [condition]))[0]
      }
      add(successor.isCovered, inSource: inSource(successor.isCovered))
      add(try literal(formulas.isFalse(system.isWithinConstraint, in: successor.bytes)))
      // The search has already checked the source state. So that state satisfies the invariants, and if it satisfies a
      // `sometimes` property, the search no longer needs an example of that property.
      for property in system.properties {
        switch property.predicate {
        case .always(let holds):
          let isKept = try literal(formulas.holds(holds, in: successor.bytes))
          add(isKept, inSource: inSource(isKept))
        case .sometimes(let holds):
          let isMissed = try literal(formulas.isFalse(holds, in: successor.bytes))
          add(circuit.or(isMissed, !inSource(isMissed)))
        case .step(let holds): add(try literal(formulas.holds(holds, from: source.bytes, to: successor.bytes)))
        case .possible, .temporal: break
        }
      }
    } catch { return nil }

    exclusion.cone = circuit.cone(of: exclusion.conditions)
    return exclusion
  }
}
