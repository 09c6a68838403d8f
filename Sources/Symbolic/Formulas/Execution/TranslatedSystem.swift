import DistCheckKernel

/// A whole specification as formulas, as far as it can be translated.
package struct TranslatedSystem {
  /// Identifies an action or a property by its index, because user-chosen names need not be unique.
  package typealias Part = SpecificationPart

  package struct Instance {
    package var action: Int
    package var ordinal: Int
    package var step: SystemFormulas.Step
  }

  package struct Predicate {
    package var part: Part
    package var holds: (UnsafeRawPointer) -> Bool
    /// The condition that the predicate is true. It is false if evaluating the predicate fails.
    package var term: Term
    package var failures: [Failure]
  }

  /// A part of the specification that could not be translated.
  package struct Gap: Error {
    package var name: String
    package var reason: String
    package var line: Int?
  }

  package let formulas: SystemFormulas
  package private(set) var instances: [Instance] = []
  /// Keyed by action index.
  private(set) var instanceLimits: [Int: Int] = [:]
  package private(set) var predicates: [Predicate] = []
  package private(set) var gaps: [(part: Part, gap: Gap)] = []
  /// For each part, the conditions under which its code takes each of its branches.
  private(set) var branches: [(part: Part, conditions: [Term])] = []
  private var taken: [Executor.Branch: [[Term]]] = [:]

  package var system: TransitionSystem { formulas.system }
  package var terms: Terms { formulas.terms }

  /// - Parameters:
  ///   - instancesPerAction: If an action has more instances than this, only an evenly spaced sample is translated.
  ///   - maxInstances: An action is not translated if it would take the total number of instances above this limit.
  ///   - patience: The CPU time in seconds that translating one instance or property may take.
  package init(
    _ system: TransitionSystem, _ program: ProgramCode, instancesPerAction: Int = .max, maxInstances: Int = 100_000,
    patience: Double = .infinity, isStopped: @escaping () -> Bool
  ) {
    formulas = SystemFormulas(system, program, isStopped: isStopped)
    formulas.executor.patience = patience
    for index in system.actions.indices {
      translate(.action(index)) { translation throws(Untranslatable) in
        try translation.translate(action: index, atMost: instancesPerAction, maxInstances: maxInstances)
      }
    }
    for (index, property) in system.properties.enumerated() {
      switch property.predicate {
      case .always(let holds), .sometimes(let holds), .possible(let holds): translate(.property(index), holds)
      case .step, .temporal: break
      }
    }
    translate(.constraint, system.isWithinConstraint)
    translate(.mayStop, system.mayStop)
  }

  package func predicate(_ part: Part) -> Predicate? { predicates.first { $0.part == part } }

  /// The state constraint. If it could not be translated, it excludes nothing, which only makes a proof harder.
  package var constraint: Term { predicate(.constraint)?.term ?? terms.isTrue }

  package func name(of part: Part) -> String {
    switch part {
    case .action(let index): "the action \(system.actions[index].name)"
    case .property(let index): "\"\(system.properties[index].name)\""
    case .constraint: "the state constraint"
    case .mayStop: "mayStop"
    }
  }

  /// If the error has no line number, the part's declaration is used.
  package func gap(_ part: Part, _ error: Untranslatable) -> Gap {
    // The error would name a detail of the library's own listing, which the user cannot change.
    if case .action(let index) = part, case let action = system.actions[index], action.listsChoices {
      return Gap(name: name(of: part), reason: Reason.listedChoices, line: action.location.line)
    }

    var line = formulas.line(of: error.location)
    if case .action(let index) = part { line = line ?? system.actions[index].location.line }
    if case .property(let index) = part { line = line ?? system.properties[index].location.line }
    return Gap(name: name(of: part), reason: error.reason, line: line)
  }

  /// Adds to each instance the steps that only a ghost field would prevent. The compiled code does not take these steps
  /// unless ghosts are erased, so call this after validating the formulas against that code.
  ///
  /// - Returns: A condition that is true in the source state of every such step.
  package mutating func addSteps(of ghosts: GhostSteps) throws(Gap) -> Term {
    var mayOverflow = terms.isFalse
    for (index, instance) in instances.enumerated() {
      do {
        let action = system.actions[instance.action]
        guard let step = try ghosts.extending(instance.step, action, instance.ordinal, from: formulas.state.bytes)
        else { continue }
        instances[index].step = step
        mayOverflow = terms.or(mayOverflow, terms.any(step.failures.map(\.condition)))
      } catch { throw gap(.action(instance.action), error) }
    }
    return mayOverflow
  }

  // MARK: Parts

  private mutating func translate(action index: Int, atMost limit: Int, maxInstances: Int) throws(Untranslatable)
    -> [Term]
  {
    let action = system.actions[index]
    let count = try formulas.instanceLimit(of: action)
    guard min(count, limit) <= maxInstances - instances.count else {
      throw Untranslatable(
        "the actions have more than \(maxInstances) instances in total; use parameter types with fewer values")
    }
    var found: [Instance] = []
    for ordinal in stride(from: 0, to: count, by: max(1, count / limit)) {
      found.append(Instance(action: index, ordinal: ordinal, step: try formulas.step(action, ordinal)))
      noteBranches()
    }
    instances += found
    instanceLimits[index] = count
    return [terms.any(found.map(\.step.isEnabled))]
  }

  private mutating func translate(_ part: Part, _ holds: @escaping (UnsafeRawPointer) -> Bool) {
    translate(part) { translation throws(Untranslatable) in
      let formulas = translation.formulas
      let term = try formulas.holds(holds, in: formulas.state.bytes)
      translation.predicates.append(Predicate(part: part, holds: holds, term: term, failures: formulas.lastErrors))
      translation.noteBranches()
      return [term, formulas.terms.not(term)]
    }
  }

  /// Translates one action or property, and records the error if that fails.
  ///
  /// - Parameter body: Translates the part, and returns the conditions that validation should cover in addition to its
  ///   branches.
  private mutating func translate(_ part: Part, _ body: (inout TranslatedSystem) throws(Untranslatable) -> [Term]) {
    taken = [:]
    do throws(Untranslatable) {
      let outcomes = try body(&self)
      // Sort the paths, so that every run creates the same terms.
      let paths = taken.values.sorted { $0.joined().lexicographicallyPrecedes($1.joined()) }
      branches.append((part, outcomes + paths.map { terms.any($0.map(terms.all)) }))
    } catch { gaps.append((part, gap(part, error))) }
  }

  /// A branch can be on thousands of paths, so only the first ones are kept.
  private mutating func noteBranches() {
    for (branch, paths) in formulas.executor.branches where taken[branch, default: []].count < 64 {
      taken[branch, default: []] += paths
    }
  }
}
