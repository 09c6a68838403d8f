import DistCheckKernel
import DistCheckRuntime

/// Finds asymmetries in a specification by comparing states with their permuted images.
///
/// Exploring one state per orbit is sound if all states of an orbit satisfy the same properties, and have successors in
/// the same orbits. This check compares exactly that, but only for the states that it is given, so it is a test and not
/// a proof. It misses a difference that appears only in other states or other images.
///
/// `ImageComparison` is enough for most states. Orbits are compared only if that test fails.
package final class SymmetryCheck {
  private let symmetry: Symmetry
  private let system: TransitionSystem
  private let packing: Packing
  private let permuter: Permuter
  private let packer: StatePacker
  private let scan: SuccessorScan
  private let comparison: ImageComparison
  private let drafts: Drafts?
  /// The permutations of a thorough comparison.
  private let listed: [[Exchange]]
  /// Those permutations, followed by the latest shuffle, each in the format that `Permuter` uses.
  private let permutations: UnsafeMutablePointer<UInt8>
  private var isInterrupted: Bool = false

  package init(_ symmetry: Symmetry, _ system: TransitionSystem, _ choice: Permutations = .generators) {
    listed = choice.exchanges(in: symmetry)
    self.symmetry = symmetry
    self.system = system
    packing = system.packing
    permuter = Permuter(symmetry, compiles: false)
    packer = StatePacker(packing, symmetry)
    scan = SuccessorScan(system)
    comparison = ImageComparison(symmetry, system, capacity: listed.count + 1)
    drafts = Drafts(system)
    permutations = .allocateLines(capacity: (listed.count + 1) * symmetry.identityCount)
    for (index, exchanges) in listed.enumerated() { setPermutation(index, to: exchanges) }
  }

  package func deallocate() {
    permuter.deallocate()
    packer.deallocate()
    scan.deallocate()
    comparison.deallocate()
    drafts?.deallocate()
    permutations.deallocate()
  }

  /// Compares a state with its images. The comparison covers the properties, the constraint, `mayStop`, the orbits of
  /// each action's successors, and the values of the step properties for those steps. A state outside the constraint is
  /// not expanded.
  ///
  /// The search evaluates invariants and goals just outside the constraint too, so successors there are compared as
  /// well.
  ///
  /// - Parameters:
  ///   - state: The unpacked state.
  ///   - thorough: Whether to compare with the images under all of the check's `Permutations`.
  ///   - seed: Selects one more permutation to compare with.
  /// - Returns: Nil if no difference is found.
  package func asymmetry(of state: UnsafePointer<UInt64>, thorough: Bool, seed: Int?) -> Flaw? {
    guard !symmetry.kinds.isEmpty else { return nil }
    isInterrupted = false

    if let seed { setPermutation(listed.count, to: shuffle(seed: seed)) }
    let used = (thorough ? 0 : listed.count)..<listed.count + (seed == nil ? 0 : 1)
    let first = permutations + used.lowerBound * symmetry.identityCount
    let agrees = Drafts.using(drafts) {
      attempt { [self] in comparison.agrees(state, under: first, count: used.count) }
    }
    drafts?.discard()
    if agrees == true { return nil }

    let words = Array(UnsafeBufferPointer(start: state, count: symmetry.words))
    var flaw = compareOrbits(words, thorough: thorough, seed: seed)
    for successor in successorsOutsideConstraint(of: words) where flaw == nil {
      flaw = compareOrbits(successor, thorough: thorough, seed: seed)
    }
    return isInterrupted ? nil : flaw
  }

  /// If an action fails, this returns the successors found so far, and the search reports the error itself.
  private func successorsOutsideConstraint(of state: [UInt64]) -> [[UInt64]] {
    var found: [[UInt64]] = []
    _ = attempt { [self] in
      guard system.isWithinConstraint(state) else { return }
      scan.forEachSuccessor(of: state) { _, successor in
        if system.isWithinConstraint(successor) { return true }
        found.append(system.canonical(Array(UnsafeBufferPointer(start: successor, count: state.count))))
        return true
      }
    }
    return found
  }

  /// Returns nil after an evaluation error.
  private func attempt<Value>(_ body: @escaping () -> Value) -> Value? {
    guard !isInterrupted else { return nil }
    var value: Value?
    do { try catchingTraps(wantsFrames: false) { value = body() } } catch { isInterrupted = error.isEndless }
    return value
  }

  private func compareOrbits(_ state: [UInt64], thorough: Bool, seed: Int?) -> Flaw? {
    let before = observe(state)
    let permutations = (thorough ? listed : []) + (seed.map { [shuffle(seed: $0)] } ?? [])
    for exchanges in permutations {
      if let difference = difference(state, before, exchanges) { return difference }
    }
    return nil
  }

  private func difference(_ state: [UInt64], _ before: Observation, _ exchanges: [Exchange]) -> Flaw? {
    guard let last = exchanges.last else { return nil }
    var images = [state]
    for exchange in exchanges { images.append(image(of: images.last!, under: exchange)) }
    guard difference(before, observe(images.last!), last) != nil else { return nil }
    // If the whole permutation makes a difference, so does one of its swaps.
    for (k, exchange) in exchanges.enumerated() {
      if let difference = difference(observe(images[k]), observe(images[k + 1]), exchange) { return difference }
    }
    return nil
  }

  /// Returns a flaw if the initial states are not closed under permutation, or if one of them is outside the state
  /// constraint and differs from its images. The search never explores such a state, so no later test would see it.
  package func asymmetryOfInitialStates() -> Flaw? {
    let initial = Set(system.initialStates.map { packing.pack($0) })
    for state in system.initialStates {
      for exchange in neighbours where !initial.contains(packing.pack(image(of: state, under: exchange))) {
        let remedy = "add the missing initial states, or remove \(name(exchange)) from `interchangeable`"
        let field = asymmetricField(of: state, under: exchange).map {
          "\($0); if that is only a placeholder, start with nil; otherwise, "
        }
        return Flaw(
          place: "initial states",
          message: "the initial states are not symmetric: swapping \(describe(exchange)) in one of them gives a state "
            + "that is not initial\(field.map { ", because \($0)" } ?? "; ")\(remedy)")
      }
    }

    isInterrupted = false
    for state in system.initialStates where attempt({ [self] in system.isWithinConstraint(state) }) == false {
      if let flaw = compareOrbits(state, thorough: true, seed: 0), !isInterrupted { return flaw }
    }
    return nil
  }

  /// Names a field that holds the same identity in all initial states: `the field leader starts as n0`.
  private func asymmetricField(of state: [UInt64], under exchange: Exchange) -> String? {
    func parts(_ words: [UInt64]) -> [(path: String, value: Value)] {
      words.withUnsafeBytes { system.layout.value(at: $0.baseAddress!) }.parts()
    }
    let others = system.initialStates.prefix(100).map(parts)
    for (index, (own, swapped)) in zip(parts(state), parts(image(of: state, under: exchange))).enumerated() {
      guard case .identity = own.value, own.value != swapped.value,
        others.allSatisfy({ $0.indices.contains(index) && $0[index].value == own.value })
      else { continue }
      return "the field \(Value.field(of: own.path)) starts as \(own.value)"
    }
    return nil
  }

  // MARK: Permutations

  private func setPermutation(_ index: Int, to exchanges: [Exchange]) {
    assert(index >= 0 && index <= listed.count)
    let images = UnsafeMutableBufferPointer(
      start: permutations + index * symmetry.identityCount, count: symmetry.identityCount)
    images.baseAddress?.update(from: permuter.images, count: images.count)
    for exchange in exchanges.reversed() {
      let base = symmetry.bases[exchange.kind]
      images.swapAt(base + exchange.first, base + exchange.second)
    }
  }

  private var neighbours: [Exchange] {
    symmetry.kinds.indices.flatMap { Exchange.ofNeighbours(kind: $0, count: symmetry.kinds[$0].count) }
  }

  /// A uniformly random permutation (Fisher–Yates). In a small group, consecutive seeds enumerate all permutations.
  private func shuffle(seed: Int) -> [Exchange] {
    var random = UInt64(truncatingIfNeeded: seed)
    let isLarge = !symmetry.isSmallGroup
    return symmetry.kinds.indices.flatMap { kind in
      (1..<symmetry.kinds[kind].count).reversed().compactMap { second in
        let first = Int(random % UInt64(second + 1))
        random = isLarge ? hash(random) : random / UInt64(second + 1)
        return first == second ? nil : Exchange(kind: kind, first: first, second: second)
      }
    }
  }

  private func image(of state: [UInt64], under exchange: Exchange) -> [UInt64] {
    permuter.exchanging(exchange.first, exchange.second, base: symmetry.bases[exchange.kind], in: state)
  }

  private func name(_ exchange: Exchange) -> String { symmetry.kinds[exchange.kind].name }

  private func describe(_ exchange: Exchange) -> String {
    "\(name(exchange)) \(exchange.first) and \(name(exchange)) \(exchange.second)"
  }

  // MARK: Comparison

  /// The results that must be equal in all states of an orbit. A result is nil if its evaluation fails.
  ///
  /// Each result can fail separately. The search does not evaluate them all, so a failure that it would never hit must
  /// not hide the other results.
  private struct Observation {
    /// For each property, one bit for each of its predicates about a single state.
    var holds: [UInt64?]
    var isWithinConstraint: Bool?
    var mayStop: Bool?
    var steps: Steps?

    /// Whether an evaluation fails here but not in `other`. The search never explores a permuted state, so it would
    /// miss an error that occurs only there.
    func fails(unlike other: Observation, in system: TransitionSystem) -> Bool {
      func isLost<Value>(_ own: Value?, _ theirs: Value?) -> Bool { own == nil && theirs != nil }
      let isStuck = steps.map { steps in system.isStuck { steps.counts[$0] > 0 } } ?? false
      return zip(holds, other.holds).contains(where: isLost) || isLost(isWithinConstraint, other.isWithinConstraint)
        || isLost(steps, other.steps) || isStuck && isLost(mayStop, other.mayStop)
    }
  }

  /// A summary of a state's steps, in which a sum of hashes represents a set of successors.
  private struct Steps {
    /// For each action, the number of successors, and a hash of their orbits.
    var counts: [Int]
    var successors: [UInt64]
    /// For each property about steps, a hash of its values together with the successors' orbits.
    var verdicts: [UInt64]
  }

  private func observe(_ state: [UInt64]) -> Observation {
    let isWithinConstraint = attempt { self.system.isWithinConstraint(state) }
    // Outside the constraint, only invariants and goals count.
    let isOutside = isWithinConstraint == false
    return Observation(
      holds: system.properties.map { property in
        attempt { () -> UInt64 in
          switch property.predicate {
          case .always(let holds), .sometimes(let holds): holds(state) ? 1 : 0
          case .step: 0
          case _ where isOutside: 0
          case .possible(let holds): holds(state) ? 1 : 0
          case .temporal(let property): property.atoms.reduce(0) { $0 << 1 | ($1.value(state) ?? false ? 1 : 0) }
          }
        }
      },
      isWithinConstraint: isWithinConstraint, mayStop: isOutside ? nil : attempt { self.system.mayStop(state) },
      steps: isWithinConstraint == true ? attempt { self.steps(of: state) } : nil)
  }

  private func steps(of state: [UInt64]) -> Steps {
    var steps = Steps(
      counts: system.actions.map { _ in 0 }, successors: system.actions.map { _ in 0 },
      verdicts: system.properties.map { _ in 0 })
    var packed = [UInt64](repeating: 0, count: packing.width)

    scan.forEachSuccessor(of: state) { choice, successor in
      packer.pack(successor, into: &packed)
      let orbit = hash(packed, width: packing.width)
      steps.counts[choice.action] += 1
      steps.successors[choice.action] &+= orbit
      for (index, property) in system.properties.enumerated() {
        switch property.predicate {
        case .step(let holds): steps.verdicts[index] &+= mix(orbit, holds(state, successor) ? 3 : 1)
        case .temporal(let property) where property.hasSteps:
          steps.verdicts[index] &+= mix(orbit, property.letter(state, successor) &* 2 &+ 1)
        default: break
        }
      }
      return true
    }
    return steps
  }

  private func difference(_ before: Observation, _ after: Observation, _ exchange: Exchange) -> Flaw? {
    func message(_ subject: String, _ effect: String) -> String {
      "\(subject) is not symmetric: swapping \(describe(exchange)) \(effect); treat all identities alike "
        + "(do not use their index, next, previous or order), or remove \(name(exchange)) from `interchangeable`"
    }
    func asymmetry(_ part: SpecificationPart, _ effect: String) -> Flaw {
      Flaw(in: part, of: system, message: message("it", effect))
    }

    if let old = before.isWithinConstraint, after.isWithinConstraint == !old {
      return asymmetry(.constraint, "changes its value from \(old) to \(!old)")
    }
    if after.fails(unlike: before, in: system) {
      return Flaw(place: "symmetry", message: message("the specification", "causes an evaluation error"))
    }

    // Check actions before properties. An asymmetric action also affects the properties, where the cause is harder to
    // see.
    for index in system.actions.indices {
      guard let old = before.steps?.counts[index], let new = after.steps?.counts[index],
        old != new || before.steps?.successors[index] != after.steps?.successors[index]
      else { continue }
      return asymmetry(
        .action(index),
        old == new ? "changes its result" : "changes the number of its enabled instances from \(old) to \(new)")
    }

    for (index, property) in system.properties.enumerated() {
      if let old = before.holds[index], old != after.holds[index] {
        let effect =
          property.isTemporal
          ? "changes the value of one of its conditions" : "changes its value from \(old == 1) to \(old != 1)"
        return asymmetry(.property(index), effect)
      }
      if let old = before.steps?.verdicts[index], old != after.steps?.verdicts[index] {
        return asymmetry(.property(index), "changes its value for a step")
      }
    }
    if let old = before.mayStop, after.mayStop == !old {
      return asymmetry(.mayStop, "changes its value from \(old) to \(!old)")
    }
    return nil
  }
}
