import DistCheck
import DistCheckKernel
import DistCheckSearch

@testable import DistCheckLanguage

/// Compares the searches of a `CallDesign` with and without call reduction.
///
/// Comparing only verdicts would be a weak test, so the two searches also have to reach exactly the same observations.
struct CallComparison {
  struct Flag: Variables { var isSet = false }

  /// Collects the observations made since the search last restarted. Observations from earlier attempts or random walks
  /// could hide a missed state.
  private final class Recorder: CallReducing {
    var observations: Set<[Int]> = []
    var reduction: CallReduction!

    var isActive: Bool { reduction.isActive }
    var isOutdated: Bool { reduction.isOutdated }

    func keepPathsShort() { reduction.keepPathsShort() }

    func applied(to system: TransitionSystem) -> TransitionSystem {
      defer { observations = [] }
      return reduction.applied(to: system)
    }

    func lift(_ path: Path, from abstract: TransitionSystem, to concrete: TransitionSystem, isDeadlock: Bool) -> Path? {
      reduction.lift(path, from: abstract, to: concrete, isDeadlock: isDeadlock)
    }

    func refine(after fault: CheckResult.Fault) -> ErasureLesson { reduction.refine(after: fault) }
    func withdraw(after fault: CheckResult.Fault?) -> Bool { reduction.withdraw(after: fault) }
    func describe(in result: inout CheckResult) { reduction.describe(in: &result) }
  }

  private let design: CallDesign
  private let system: TransitionSystem
  private let maxStates: Int
  private(set) var differences: [String] = []
  /// The results of the two searches that check only the observations. `reduced` is nil if the plain
  /// search is too large.
  private(set) var plain: CheckResult?
  private(set) var reduced: CheckResult?
  /// The kinds of the properties that both searches have found to be violated.
  private(set) var violations: [String] = []
  private(set) var notes: [String] = []

  init(_ design: CallDesign, maxStates: Int) throws {
    system = try design.lowered()
    self.design = design
    self.maxStates = maxStates

    compareObservations()
    guard plain?.verdict == .holds else { return }
    for property in system.properties { try compareVerdicts(on: property) }
    try compareVerdicts(on: nil)
  }

  private mutating func compareObservations() {
    // The reduced search also evaluates the invariant at the lines that merged steps skip. Those states may be
    // unreachable, which makes this invariant false. The search must then restart instead of reporting a violation.
    func observe(reachable: Set<[Int]>?) -> (result: CheckResult, observations: Set<[Int]>) {
      let specification = CallSpecification<Flag>(design: design)
      let recorder = Recorder()
      let predicate = PropertyTable.Predicate.always { state in
        let observation = specification.observe(state.load(as: CallSpecification<Flag>.State.self))
        recorder.observations.insert(observation)
        return reachable?.contains(observation) ?? true
      }
      let property = PropertyTable(name: "observed", location: system.actions[0].location, predicate: predicate)
      return (search(checking: property, reachable == nil ? nil : recorder), recorder.observations)
    }

    let whole = observe(reachable: nil)
    plain = whole.result
    guard whole.result.verdict != .inconclusive, whole.result.fault?.fault.message.contains("capacity") != true else {
      return
    }

    let part = observe(reachable: whole.observations)
    reduced = part.result
    notes += part.result.facts.callNotes
    // An evaluation error stops the plain search early, so observations are compared only if the verdict is "holds".
    if part.result.holds != whole.result.holds {
      differences.append("\(whole.result.verdict) became \(part.result.verdict)")
    } else if whole.result.verdict == .holds {
      let missed = whole.observations.symmetricDifference(part.observations)
      if let example = missed.first { differences.append("only one search observes \(example)") }
      if notes.contains(where: { $0.contains("evaluation error") }) { differences.append("a merged step has failed") }
    }
  }

  /// Compares the verdicts of both searches on `property`, or on deadlock if `property` is nil.
  private mutating func compareVerdicts(on property: PropertyTable?) throws {
    let name = property?.name ?? "deadlock"
    let part = search(checking: property, Recorder())
    notes += part.facts.callNotes

    // A trace that replays proves the violation, so only the other verdicts need a plain search.
    guard let trace = part.counterexample else {
      let whole = search(checking: property, nil)
      if whole.verdict != part.verdict { differences.append("\(name): \(whole.verdict) became \(part.verdict)") }
      return
    }

    let replayed = restricted(to: property)
    let isWithin = try trace.path.states(in: replayed).dropLast().allSatisfy { replayed.isWithinConstraint($0) }
    if try Checker(replayed).replay(trace.token).violated != [name] || !isWithin {
      differences.append("\(name): the trace does not replay")
    }
    violations.append(property.map { "\($0.kind)" } ?? name)
  }

  private func restricted(to property: PropertyTable?) -> TransitionSystem {
    var system = system
    system.properties = property.map { [$0] } ?? []
    if property != nil { system.mayStop = { _ in true } }
    return system
  }

  /// Runs the reduced search, or the plain search if `recorder` is nil.
  private func search(checking property: PropertyTable?, _ recorder: Recorder?) -> CheckResult {
    var system = restricted(to: property)
    var options = SearchOptions(threads: 1)
    options.tables.use = .never
    system.reductions.lateRequests?.knowledge = []

    if let recorder, let make = system.reductions.makeCallReduction {
      options.mergesCalls = true
      options.coversStates = design.covers
      options.dropsLateRequests = design.dropsLateRequests
      system.reductions.makeCallReduction = { plan in
        recorder.reduction = make(plan) as? CallReduction
        recorder.reduction.settings.hasSetters = false
        return recorder
      }
    }

    // A property can keep more locals alive, and so add states.
    return Checker(system, bounds: Bounds(maxStates: plain == nil ? maxStates : nil), options: options).check()
  }
}

extension CallDesign {
  /// Lowers the design to a transition system. This invalidates the systems of earlier designs.
  func lowered() throws -> TransitionSystem {
    // Forget the earlier programs. Otherwise, designs would share their observations, and program
    // numbers would run out.
    LineTable.forgetPrograms(of: ID<Clients, 2>.Processes<CallerLocals>.self)
    LineTable.forgetPrograms(of: ID<Replicas, 2>.Processes<ReplicaLocals>.self)

    // The test of iteration orders would take most of the time, and has its own suite.
    var system = try CallSpecification<CallComparison.Flag>(design: self).lowered().withoutHiddenInputTest
    if let budget { system = system.withFaults(budget) }
    return isSymmetric ? try system.symmetric() : system
  }
}
