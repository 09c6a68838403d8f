import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Hashes what each part of a system does in a state, so that copies of a model can be compared.
///
/// A loop over a set may declare actions, instances, properties or the atoms of a formula in any order without changing
/// the behaviour. The hashes therefore do not depend on those orders, and they are the same in every process.
final class BehaviourDigest {
  /// An action, a property, or another function of the specification that affects the verdict.
  struct Part {
    let name: String
    let location: SourceLocation?
    var action: Int?
    /// The hash of a part that is not an action, given a state and its successors.
    fileprivate var hash: (_ state: [UInt64], _ successors: [[UInt64]]) -> UInt64 = { _, _ in 0 }
  }

  struct Behaviour {
    /// A hash for each part. It is 0 for an action that is not enabled.
    var hashes: [UInt64] = []
    var successors: [[UInt64]] = []
    var isWithinConstraint: Bool
  }

  private static let hashOfFailure: UInt64 = .max

  let system: TransitionSystem
  /// The state constraint, the actions and then the other parts, each sorted by their names.
  let parts: [Part]
  private let scan: SuccessorScan
  private let weights: UnsafeMutableBufferPointer<ce_weight> = .allocate(capacity: SuccessorScan.capacity)

  init(_ system: TransitionSystem) {
    self.system = system
    scan = SuccessorScan(system)

    let actions = system.actions.enumerated().map { index, action in
      Part(name: SpecificationPart.action(index).name(in: system), location: action.location, action: index)
    }
    let constraint = Self.part(.constraint, of: system, system.isWithinConstraint)
    parts = [constraint] + [actions, Self.otherParts(of: system)].flatMap { $0.sorted { $0.name < $1.name } }
  }

  deinit {
    scan.deallocate()
    weights.deallocate()
  }

  /// A hash of the parts' names and of the size of a state. Only digests with the same outline can be compared.
  var outline: UInt64 { parts.reduce(system.layout.words.word) { mix($0, $1.name) } }

  /// The parts outside the focus are left out.
  func behaviour(in state: [UInt64], focus: StateSample.Focus = .all) -> Behaviour {
    let isWithin = unlessFailing { [self] in evaluating { system.isWithinConstraint(state) } }
    var behaviour = Behaviour(isWithinConstraint: isWithin == true)
    for part in parts.indices {
      let isWanted: Bool =
        switch focus {
        case .all: true
        case .action(let action): parts[part].action == action
        case .predicates: parts[part].action == nil
        case .named(let names): names.contains(parts[part].name)
        }
      let (hash, successors) = isWanted ? evaluate(part, in: state, given: behaviour) : (0, [])
      behaviour.hashes.append(hash)
      behaviour.successors += successors
    }
    return behaviour
  }

  /// Evaluates a single part. Properties of steps take the successors from the given behaviour.
  func evaluate(_ part: Int, in state: [UInt64], given behaviour: Behaviour) -> (hash: UInt64, successors: [[UInt64]]) {
    guard let action = parts[part].action else {
      let hash = parts[part].hash
      return unlessFailing { (evaluating { hash(state, behaviour.successors) }, []) } ?? (Self.hashOfFailure, [])
    }
    guard behaviour.isWithinConstraint else { return (0, []) }
    defer { ce_current_draws().pointee.weights = nil }
    return unlessFailing { [self] in steps(of: action, from: state) } ?? (Self.hashOfFailure, [])
  }

  private func steps(of index: Int, from state: [UInt64]) -> (hash: UInt64, successors: [[UInt64]]) {
    let steps = weightedSteps(of: index, from: state)
    var sum: UInt64 = 0
    for (choice, target, weight) in steps {
      let rate = evaluating { system.actions[index].rate?(state, choice.ordinal) }
      let isFair = evaluating { system.actions[index].writtenConditions?(state, choice.ordinal) }
      sum &+= [weight, rate].reduce(mix(Self.hash(of: target), Self.hash(of: isFair))) { mix($0, Self.hash(of: $1)) }
    }
    return (sum, steps.map(\.target))
  }

  /// The steps of an action, each with the probability of its random draws if it has any.
  private func weightedSteps(of action: Int, from state: [UInt64])
    -> [(choice: Path.Choice, target: [UInt64], weight: Fraction?)]
  {
    var steps: [(choice: Path.Choice, target: [UInt64], weight: Fraction?)] = []
    weights.update(repeating: ce_weight())
    ce_current_draws().pointee.weights = weights.baseAddress

    scan.forEachSuccessor(of: state, action: action) { choice, successor in
      // Each batch of successors writes its weights from the start of the buffer.
      ce_current_draws().pointee.weights = weights.baseAddress
      let drawn = weights[(successor - UnsafePointer(scan.successors)) / state.count]
      let target = system.canonical(Array(UnsafeBufferPointer(start: successor, count: state.count)))
      steps.append(
        (choice, target, drawn.denominator > 0 ? Fraction(Int(drawn.numerator), Int(drawn.denominator)) : nil))
      return true
    }
    return steps
  }

  private static func part(
    _ part: SpecificationPart, of system: TransitionSystem, _ holds: @escaping (UnsafeRawPointer) -> Bool
  ) -> Part {
    Part(name: part.name(in: system), location: nil) { state, _ in hash(of: holds(state)) }
  }

  private static func otherParts(of system: TransitionSystem) -> [Part] {
    var parts = system.properties.enumerated().map { index, property in
      let atoms = property.predicate.atoms
      let name = SpecificationPart.property(index).name(in: system)
      return Part(name: name, location: property.location) { state, successors in
        let abstractState = property.refinement.map { hash(of: $0.image(of: state)) } ?? 0
        return atoms.reduce(abstractState) { $0 &+ hash(of: $1, state, successors) }
      }
    }
    parts.append(part(.mayStop, of: system, system.mayStop))

    parts += system.quantities.map { quantity in
      Part(name: "quantity \"\(quantity.question.name)\"", location: quantity.location) { hash(of: quantity, $0, $1) }
    }

    guard let view = system.reductions.abstractView else { return parts }
    return parts + [
      Part(name: "view \"\(view.name)\"", location: nil) { state, _ in
        var representative = state
        view.represent(&representative)
        return hash(of: system.canonical(representative))
      }
    ]
  }

  // MARK: Hashes

  static func hash(of state: [UInt64]) -> UInt64 { DistCheckRuntime.hash(state, width: state.count) }

  private static func hash(of flag: Bool?) -> UInt64 { flag == true ? 1 : 2 }

  private static func hash(of fraction: Fraction?) -> UInt64 {
    fraction.map { mix(DistCheckRuntime.hash($0.numerator.word), $0.denominator.word) } ?? 0
  }

  private static func hash(of atom: TemporalProperty.Atom, _ state: [UInt64], _ successors: [[UInt64]]) -> UInt64 {
    switch atom {
    case .state(let holds): hash(of: holds(state))
    case .step(let holds): successors.reduce(0) { $0 &+ (holds(state, $1) ? hash(of: $1) : 0) }
    }
  }

  private static func hash(of quantity: QuantityTable, _ state: [UInt64], _ successors: [[UInt64]]) -> UInt64 {
    var hashes = [quantity.goal, quantity.condition].map { hash(of: $0?(state)) } + [hash(of: quantity.value?(state))]
    for reward in [quantity.reward, quantity.per] {
      hashes.append(hash(of: reward?.state?(state)))
      hashes.append(successors.reduce(0) { $0 &+ mix(hash(of: $1), hash(of: reward?.step?(state, $1))) })
    }
    return hash(of: hashes)
  }
}

extension TransitionSystem {
  var hashOfInitialStates: UInt64 { Set(initialStates).reduce(0) { $0 &+ BehaviourDigest.hash(of: $1) } }
}
