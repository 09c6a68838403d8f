import DistCheckKernel
import DistCheckRuntime
import DistCheckTemporal

/// Decides whether a behaviour still owes something to a temporal property when it leaves the state constraint.
///
/// It does if a violation is in progress in the first state outside, or if staying in that state would be a violation.
/// For example, the goal of an `Eventually` has not been reached, or a `LeadsTo` has not been answered. Fairness does
/// not matter, because every finite path is the beginning of a fair behaviour.
final class Obligations {
  let automaton: ProductAutomaton
  private let isOpen: [Bool]
  /// For the atoms of a state outside the constraint, the answer for each automaton state, and then for `waiting`.
  private var known: [UInt64: [Bool]] = [:]

  init(_ automaton: ProductAutomaton) {
    self.automaton = automaton
    isOpen = automaton.automaton.statesWithObligations
  }

  /// The automaton state which means that the automaton has not been entered yet.
  var waiting: Int { automaton.stateCount }

  /// The automaton states in which a step out of the state constraint leaves something owed.
  func states(leaving source: UnsafeRawPointer, for target: UnsafeRawPointer) -> [Int] {
    let step = unlessFailing { [automaton] in automaton.letter(source) | automaton.letter(source, target) }
    guard let step, let owes = answers(in: target) else { return Array(0...waiting) }
    let entered = (0..<waiting).filter { state in
      automaton.automaton.states[state].contains { $0.admits(step) && owes[$0.target] }
    }
    return entered + (automaton.automaton.entersAnywhere && owes[waiting] ? [waiting] : [])
  }

  /// A path without steps to an initial state that is outside the state constraint, and owes something.
  func startOutside(in system: TransitionSystem) -> Path? {
    let index = system.initialStates.firstIndex { state in
      !evaluating { system.isWithinConstraint(state) } && answers(in: state)?[waiting] ?? true
    }
    return index.map { Path(initial: $0, choices: []) }
  }

  /// Adds the step that leaves the state constraint to a path on which the automaton has reached `state`.
  func extending(_ path: Path, in state: Int, of system: TransitionSystem) -> Path? {
    guard let last = try? path.states(in: system).last else { return nil }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    let exit = scan.steps(from: last).first { _, target in
      !evaluating { system.isWithinConstraint(target) } && states(leaving: last, for: target).contains(state)
    }
    return exit.map { path.appending($0.choice) }
  }

  /// Returns nil if a predicate fails. It need not work outside the state constraint, so that is not an error.
  private func answers(in state: UnsafeRawPointer) -> [Bool]? {
    let found = unlessFailing { [automaton] in automaton.letter(state) | automaton.letter(state, state) }
    return found.map(answers(for:))
  }

  /// For the atoms of a state outside the constraint, whether something is owed in each automaton state.
  func answers(for letter: UInt64) -> [Bool] {
    if let answers = known[letter] { return answers }

    let buchi = automaton.automaton
    let entered = buchi.states.indices.map { state in
      buchi.accepts(constant: letter, from: state)
        || buchi.states[state].contains { $0.admits(letter) && isOpen[$0.target] }
    }
    let answers = entered + [buchi.entries.contains { $0.admits(letter) && entered[$0.state] }]
    known[letter] = answers
    return answers
  }
}
