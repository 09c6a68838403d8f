import DistCheckFormulas

/// Proves invariants for any number of steps. An invariant that is true initially, and that no action makes false, is
/// true forever.
///
/// Invariants support each other. If an action can make an invariant false from a state in which they all hold, that
/// invariant is dropped. This repeats until the rest are inductive. (Floyd 1967; the greatest inductive subset:
/// Flanagan and Leino, "Houdini, an Annotation Assistant for ESC/Java", 2001.)
struct Induction {
  /// An invariant or a step property.
  struct Claim {
    var number: Int
    /// The condition that the claim holds in the state before a step.
    var value: Term
    /// The condition that the claim holds after the step.
    var next: Term
  }

  struct Transition {
    var action: Int
    var ordinal: Int
    var isEnabled: Term
    /// The condition that the step's successor is the state that `Claim.next` refers to.
    var leadsToNext: Term
  }

  /// Why an invariant was dropped: either a step breaks it from a state in which all invariants hold, or a query timed
  /// out.
  struct Failure {
    var claim: Int
    var transition: Transition
    /// The solver's value for each variable, indexed by variable number. Nil if the solver gave no answer.
    var state: [UInt64]?
  }

  struct Result {
    var kept: [Claim]
    var failures: [Failure] = []
    /// If the induction was stopped, the number of steps that had been shown to preserve all of `kept`. Nil if it
    /// finished, in which case `kept` is inductive.
    var shownSteps: Int?
  }

  let transitions: [Transition]
  let solving: Solving
  let isStopped: () -> Bool
  private var terms: Terms { solving.terms }

  /// A larger query takes longer than several smaller ones.
  private static let maxGroupSize: Int = 8

  /// Finds the largest subset of the invariants that is inductive.
  ///
  /// - Parameters:
  ///   - given: Assumptions on the state before a step.
  ///   - preferred: The values that the state before the step should have, if possible.
  func run(_ invariants: [Claim], given: [Term], preferred: [(term: Term, value: UInt64)]) -> Result {
    var kept = invariants
    var failures: [Failure] = []
    // The number of steps that have been checked since an invariant was last dropped.
    var shownSteps = 0
    let roots = transitions.flatMap { [$0.isEnabled, $0.leadsToNext] } + invariants.map(\.next)
    var evaluation = Evaluation(of: roots, terms)
    var maxSize = Self.maxGroupSize

    // A dropped invariant was a premise of the earlier queries, so they have to be repeated.
    var isStable = false
    while !isStable && !kept.isEmpty {
      isStable = true

      var groups = stride(from: 0, to: transitions.count, by: Self.maxGroupSize).map {
        transitions[$0..<min($0 + Self.maxGroupSize, transitions.count)]
      }
      while let group = groups.popLast(), !kept.isEmpty {
        if isStopped() { return Result(kept: kept, failures: failures, shownSteps: shownSteps) }
        if group.count > maxSize {
          groups += [group.prefix(group.count / 2), group.suffix(group.count - group.count / 2)]
          continue
        }

        let answer = ask(group, kept, given, preferred)
        // An interrupted query proves nothing.
        if case .unknown = answer, isStopped() {
          return Result(kept: kept, failures: failures, shownSteps: shownSteps)
        }

        switch answer {
        case .impossible: shownSteps = min(transitions.count, shownSteps + group.count)
        case .possible(let values):
          evaluation.run(values)
          let transition = group.first { evaluation[$0.isEnabled] == 1 && evaluation[$0.leadsToNext] == 1 }
          let broken = kept.filter { evaluation[$0.next] == 0 }
          guard let transition, !broken.isEmpty else {
            // The solver's model does not satisfy the query, so nothing counts as proved.
            failures += kept.map { Failure(claim: $0.number, transition: group.first!) }
            return Result(kept: [], failures: failures)
          }
          failures += broken.map { Failure(claim: $0.number, transition: transition, state: values) }
          kept.removeAll { invariant in broken.contains { $0.number == invariant.number } }
          isStable = false
          shownSteps = 0
          groups.append(group)
        case .unknown where group.count > 1:
          // The other groups are unlikely to be easier, so use smaller groups from now on.
          maxSize = group.count / 2
          groups.append(group)
        case .unknown:
          // Ask about each invariant separately, to find out which ones cannot be proved.
          let lost = kept.filter { invariant in
            !ask(group, kept, given, [], breaking: [invariant]).isImpossible
          }
          if isStopped() { return Result(kept: kept, failures: failures, shownSteps: shownSteps) }
          failures += lost.map { Failure(claim: $0.number, transition: group.first!) }
          kept.removeAll { invariant in lost.contains { $0.number == invariant.number } }
          if !lost.isEmpty {
            isStable = false
            shownSteps = 0
          }
        }
      }
    }
    return Result(kept: kept, failures: failures)
  }

  func isTaken(_ steps: some Sequence<Transition>) -> Term {
    terms.any(steps.lazy.map { terms.and($0.isEnabled, $0.leadsToNext) })
  }

  /// Asks whether any step in `group` can falsify any claim in `breaking`, which defaults to all the kept claims.
  private func ask(
    _ group: ArraySlice<Transition>, _ kept: [Claim], _ given: [Term], _ preferred: [(term: Term, value: UInt64)],
    breaking: [Claim]? = nil
  ) -> SolverAnswer {
    let step = isTaken(group)
    let isBroken = terms.any((breaking ?? kept).lazy.map { terms.not($0.next) })
    let comment = "can a step make an invariant false? (steps: \(group.count), invariants: \((breaking ?? kept).count))"
    return solving.canHold(given + kept.map(\.value) + [step, isBroken], comment, preferred: preferred)
  }
}
