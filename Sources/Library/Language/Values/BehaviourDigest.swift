import DistCheckKernel
import DistCheckRuntime

/// Hashes what each action and property of a system does in a state, so that copies of a model can be compared.
///
/// A loop over a set may declare actions, instances, properties or the atoms of a formula in any order without changing
/// the behaviour. The hashes therefore do not depend on those orders.
final class BehaviourDigest {
  private let system: TransitionSystem
  private let scan: SuccessorScan
  /// The indices of the actions, in the order of the original system's actions.
  private let actions: [Int]
  private let properties: [(index: Int, atoms: [TemporalProperty.Atom])]

  /// Returns nil if the system lacks an action or a property of the original, has extra actions, or has states of a
  /// different size.
  init?(of system: TransitionSystem, like original: TransitionSystem) {
    let actions = original.actions.compactMap { action in system.actions.firstIndex { $0.name == action.name } }
    let properties = original.properties.compactMap { property in
      system.properties.firstIndex { $0.name == property.name }
    }
    guard actions.count == original.actions.count, actions.count == system.actions.count,
      properties.count == original.properties.count, system.layout.words == original.layout.words
    else { return nil }

    self.system = system
    self.actions = actions
    self.properties = properties.map { ($0, system.properties[$0].predicate.atoms) }
    scan = SuccessorScan(system)
  }

  deinit { scan.deallocate() }

  /// Names the part that has this index in the result of `hashes(in:)`.
  func name(ofPart index: Int) -> String {
    var parts: [SpecificationPart] = [.constraint]
    parts += actions.map { .action($0) }
    parts += properties.map { .property($0.index) }
    parts.append(.mayStop)
    return parts[index].name(in: system)
  }

  /// A hash for each part of the specification. It is nil if the part has an evaluation error.
  func hashes(in state: [UInt64]) -> [UInt64?] {
    let isWithin = unlessFailing { [self] in evaluating { system.isWithinConstraint(state) } }
    var hashes: [UInt64?] = [isWithin.map { $0 ? 1 : 0 }]

    var successors: [[UInt64]] = []
    for action in actions {
      let found = isWithin == true ? unlessFailing { [self] in steps(of: action, from: state) } : (hash: 0, targets: [])
      hashes.append(found?.hash)
      successors += found?.targets ?? []
    }

    for (_, atoms) in properties {
      hashes.append(
        unlessFailing { [successors] in evaluating { atoms.reduce(0) { $0 &+ Self.hash(of: $1, state, successors) } } })
    }

    hashes.append(unlessFailing { [self] in evaluating { system.mayStop(state) } ? 1 : 0 })
    return hashes
  }

  private func steps(of action: Int, from state: [UInt64]) -> (hash: UInt64, targets: [[UInt64]]) {
    let steps = scan.steps(from: state, action: action)
    var sum: UInt64 = 0
    for (choice, target) in steps {
      let rate = evaluating { system.actions[action].rate?(state, choice.ordinal) } ?? 1
      sum &+= mix(Self.hash(of: target), mix(rate.numerator.word, rate.denominator.word))
    }
    return (sum, steps.map(\.target))
  }

  private static func hash(of atom: TemporalProperty.Atom, _ state: [UInt64], _ successors: [[UInt64]]) -> UInt64 {
    switch atom {
    case .state(let holds): holds(state) ? 1 : 0
    case .step(let holds): successors.reduce(0) { $0 &+ (holds(state, $1) ? hash(of: $1) : 0) }
    }
  }

  private static func hash(of state: [UInt64]) -> UInt64 { state.hashValue.word }
}
