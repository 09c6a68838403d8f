internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckTemporal

/// The automaton that accepts the violations of a property, laid out for building its product with a system's states.
///
/// A node of the product is a pair of a state and an automaton state; see `ProductNumbering`.
final class ProductAutomaton {
  let property: TemporalProperty
  let automaton: BuchiAutomaton
  let stateCount: Int
  /// For each automaton state, the index of its first transition, followed by the total number of transitions.
  let starts: UnsafeMutablePointer<Int>
  let transitions: UnsafeMutablePointer<BuchiAutomaton.Transition>
  /// The automaton's entries. They are kept in a buffer, because threads would contend for an array's reference count.
  let entries: UnsafeMutableBufferPointer<BuchiAutomaton.Entry>
  let degree: Int
  let stateAtoms: UInt64
  /// One function evaluates all atoms, because reading functions from an array would cost reference counting for each
  /// state.
  private let ofState: (UnsafeRawPointer) -> UInt64
  private let ofStep: (UnsafeRawPointer, UnsafeRawPointer) -> UInt64
  let hasSteps: Bool
  /// Whether every accepting cycle passes through an entry. If so, the search only has to follow steps that can be on a
  /// cycle.
  let entersCycles: Bool
  /// Whether the automaton may have no transition for some combination of atoms, so that successors can be discarded
  /// early.
  let dismissesMany: Bool
  private let memory: ScratchMemory = ScratchMemory()

  /// - Throws: `AutomatonError` if the formula is too large.
  convenience init(violating property: TemporalProperty) throws(AutomatonError) {
    let automaton = try property.automatonOfViolations()
    self.init(property, automaton, entersCycles: false)
  }

  private init(_ property: TemporalProperty, _ automaton: BuchiAutomaton, entersCycles: Bool) {
    self.entersCycles = entersCycles
    dismissesMany = !automaton.isTotal
    self.property = property
    self.automaton = automaton
    stateAtoms = property.stateAtoms
    stateCount = automaton.states.count

    transitions = memory.copy(of: automaton.states.flatMap { $0 }).baseAddress!
    starts = memory.zeros(stateCount + 1)
    for (index, state) in automaton.states.enumerated() { starts[index + 1] = starts[index] + state.count }
    entries = memory.copy(of: automaton.entries)
    degree = automaton.states.map(\.count).max() ?? 0

    var ofState: ((UnsafeRawPointer) -> UInt64)?
    var ofStep: (UnsafeRawPointer, UnsafeRawPointer) -> UInt64 = { _, _ in 0 }
    for (index, atom) in property.atoms.enumerated() {
      let bit: UInt64 = 1 << UInt64(index)
      switch atom {
      case .state(let holds): ofState = { [ofState] in (ofState?($0) ?? 0) | (holds($0) ? bit : 0) }
      case .step(let holds): ofStep = { [ofStep] in ofStep($0, $1) | (holds($0, $1) ? bit : 0) }
      }
    }
    self.ofState = ofState ?? { _ in 0 }
    self.ofStep = ofStep
    hasSteps = property.atoms.contains { if case .step = $0 { true } else { false } }
  }

  deinit { memory.deallocate() }

  /// A copy for another thread; see `TransitionSystem.copy`.
  func copy() -> ProductAutomaton {
    var property = property
    property.atoms = property.atoms.map { atom in
      switch atom {
      case .state(let holds): .state { holds($0) }
      case .step(let holds): .step { holds($0, $1) }
      }
    }
    return ProductAutomaton(property, automaton, entersCycles: entersCycles)
  }

  /// Whether the automaton can be entered at any point of a behaviour, but only in states with certain atoms.
  var hasGuardedEntries: Bool {
    automaton.entersAnywhere && automaton.entries.allSatisfy { $0.positive | $0.negative != 0 }
  }

  var recurring: ProductAutomaton? {
    automaton.recurring(entryAtoms: stateAtoms).map { ProductAutomaton(property, $0, entersCycles: true) }
  }

  /// The state atoms that are true in a state.
  @inline(__always)
  func letter(_ state: UnsafeRawPointer) -> UInt64 {
    ce_enter()
    defer { ce_leave() }
    return ofState(state)
  }

  /// The step atoms that are true of a step.
  @inline(__always)
  func letter(_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> UInt64 {
    if !hasSteps { return 0 }
    ce_enter()
    defer { ce_leave() }
    return ofStep(before, after)
  }

  /// Whether these state atoms allow a transition. Step atoms are not considered.
  @inline(__always)
  func admits(_ transition: BuchiAutomaton.Transition, ofState letter: UInt64) -> Bool {
    let positive = transition.positive & stateAtoms
    return letter & positive == positive && letter & transition.negative == 0
  }

  /// Whether these state atoms allow any transition from a range of automaton states.
  @inline(__always)
  func admitsAny(from states: Range<Int>, ofState letter: UInt64) -> Bool {
    assert(states.lowerBound >= 0 && states.upperBound <= stateCount)
    return (starts[states.lowerBound]..<starts[states.upperBound]).contains { admits(transitions[$0], ofState: letter) }
  }

  /// Whether a behaviour that stops with these atoms true is accepted from any automaton state.
  func mayViolate(stoppingWith letter: UInt64) -> Bool {
    (0..<stateCount).contains { automaton.accepts(constant: letter, from: $0) }
  }

  /// Whether a behaviour that stops in a state is accepted from an automaton state.
  func acceptsStop(_ state: UnsafeRawPointer, from automatonState: Int) -> Bool {
    automaton.accepts(constant: letter(state) | letter(state, state), from: automatonState)
  }
}
