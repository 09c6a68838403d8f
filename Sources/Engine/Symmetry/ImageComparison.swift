import DistCheckKernel
import DistCheckRuntime

/// Tests whether permuted copies of a state (its *images*) satisfy the same properties as the state, and have
/// correspondingly permuted successors. Each thread needs its own instance.
///
/// This is stricter than symmetry requires, but nearly every symmetric specification passes. The test needs no
/// canonical form, and allocates nothing.
struct ImageComparison {
  private final class Condition {
    let holds: (UnsafeRawPointer) -> Bool
    init(_ holds: @escaping (UnsafeRawPointer) -> Bool) { self.holds = holds }
  }

  private struct Image {
    /// The permutation, in the format that `Permuter` uses.
    var identities: UnsafePointer<UInt8>
    var table: UnsafePointer<PermutationTable>?
    /// The checksum that the permuted state's steps must have if the specification is symmetric.
    var steps: UInt64 = 0
  }

  private let permuter: Permuter
  private let packing: Packing
  private let steps: JudgedSteps
  private let renumber: ((UnsafeMutableRawPointer) -> Void)?
  private let memory: ScratchMemory = ScratchMemory()
  /// The predicates about a single state. The state constraint comes last.
  private let conditions: UnsafeMutableBufferPointer<Unmanaged<Condition>>
  /// The invariants and goals, which a search also evaluates in the successors outside the state constraint.
  private let outsideConditions: UnsafeMutableBufferPointer<Unmanaged<Condition>>
  private let mask: UnsafeMutableBufferPointer<UInt64>
  private let salts: UnsafeMutableBufferPointer<UInt64>
  /// The permuted copies of the state. The distinct ones come first, followed by those that equal the state or an
  /// earlier copy.
  private let images: UnsafeMutablePointer<Image>
  /// The original state, followed by its permuted copies.
  private let states: UnsafeMutablePointer<UInt64>
  private let scratch: UnsafeMutablePointer<UInt64>

  init(_ symmetry: Symmetry, _ system: TransitionSystem, capacity: Int) {
    permuter = Permuter(symmetry)
    packing = system.packing
    steps = JudgedSteps(system)
    renumber = system.renumber
    let atoms =
      system.properties.flatMap(\.predicate.atoms) + [.state(system.mayStop), .state(system.isWithinConstraint)]
    conditions = memory.copy(
      of: atoms.compactMap { if case .state(let holds) = $0 { .passRetained(Condition(holds)) } else { nil } })
    let checks = PropertyChecks(system)
    outsideConditions = memory.copy(of: (checks.invariants + checks.goals).map { .passRetained(Condition($0.holds)) })
    mask = memory.copy(of: symmetry.mask)
    salts = memory.copy(of: (0...symmetry.words).map { hash(UInt64($0 + 1)) })
    images = memory.allocate(capacity)
    states = memory.allocate((capacity + 1) * symmetry.words)
    scratch = memory.allocate(symmetry.words)
  }

  func deallocate() {
    permuter.deallocate()
    steps.deallocate()
    for condition in conditions { condition.release() }
    for condition in outsideConditions { condition.release() }
    memory.deallocate()
  }

  /// - Parameter permutations: The permutations, stored one after another in the format that `Permuter` uses.
  func agrees(_ state: UnsafePointer<UInt64>, under permutations: UnsafePointer<UInt8>, count listed: Int) -> Bool {
    let (count, total) = findImages(of: state, under: permutations, count: listed)
    let expected = evaluate(states)
    var agreesOutside = true

    if expected.isExplored {
      forEachStep(of: states) { successor, label in
        // A successor outside the constraint is never explored, so this is the only chance to compare it with its
        // images. A permutation that leaves the state as it is can still change that successor.
        let outside = evaluateOutside(successor)
        for index in 0..<(outside == nil ? count : total) {
          permute(successor, into: scratch, as: images[index])
          if index < count { images[index].steps &+= digest(scratch, label) }

          guard outside != nil, !equal(successor, scratch, width: mask.count) else { continue }
          if evaluateOutside(scratch) != outside { agreesOutside = false }
        }
      }
    }
    guard agreesOutside else { return false }

    return (0..<count).allSatisfy { index in
      let image = states + (index + 1) * mask.count
      guard evaluate(image) == expected else { return false }
      var sum: UInt64 = 0
      if expected.isExplored { forEachStep(of: image) { sum &+= digest($0, $1) } }
      return sum == images[index].steps
    }
  }

  /// Returns the number of images that differ from the state and from each other, and the number of all images.
  private func findImages(
    of state: UnsafePointer<UInt64>, under permutations: UnsafePointer<UInt8>, count: Int
  ) -> (distinct: Int, total: Int) {
    let words = mask.count
    let length = permuter.identityCount
    for word in 0..<words { states[word] = state[word] & mask[word] }

    var distinct = 0
    var total = 0
    for index in 0..<count {
      // Skip duplicate permutations. With few identities, the random one often equals a generator.
      let identities = permutations + index * length
      let isListed = (0..<total).contains { earlier in
        (0..<length).allSatisfy { images[earlier].identities[$0] == identities[$0] }
      }
      if isListed { continue }

      let image = states + (distinct + 1) * words
      images[total] = Image(identities: identities, table: permuter.compiled?[identities])
      permute(states, into: image, as: images[total])
      if !(0...distinct).contains(where: { equal(states + $0 * words, image, width: words) }) {
        let candidate = images[total]
        images[total] = images[distinct]
        images[distinct] = candidate
        distinct += 1
      }
      total += 1
    }
    return (distinct, total)
  }

  private func permute(_ state: UnsafePointer<UInt64>, into target: UnsafeMutablePointer<UInt64>, as image: Image) {
    if let table = image.table { return permuter.permute(state, into: target, by: table) }
    permuter.images.update(from: image.identities, count: permuter.identityCount)
    permuter.interpret(state, into: target)
  }

  private func evaluate(_ state: UnsafeRawPointer) -> (digest: UInt64, isExplored: Bool) {
    conditions.reduce((digest: 0, isExplored: true)) { earlier, condition in
      let holds = condition._withUnsafeGuaranteedRef { $0.holds(state) }
      return (mix(earlier.digest, holds ? 1 : 2), holds)
    }
  }

  /// A hash of the values of the invariants and goals in a state outside the constraint. Nil for a state within the
  /// constraint.
  private func evaluateOutside(_ state: UnsafeRawPointer) -> UInt64? {
    evaluating {
      let constraint = conditions[conditions.count - 1]
      if constraint._withUnsafeGuaranteedRef({ $0.holds(state) }) { return nil }
      return outsideConditions.reduce(0 as UInt64) { digest, condition in
        mix(digest, condition._withUnsafeGuaranteedRef { $0.holds(state) } ? 1 : 2)
      }
    }
  }

  /// - Parameter body: Called with each successor in canonical bytes, and with a hash of its action and of the
  ///   properties' values for the step.
  @inline(__always)
  private func forEachStep(of state: UnsafePointer<UInt64>, _ body: (UnsafePointer<UInt64>, UInt64) -> Void) {
    steps.forEach(of: state) { action, successor, failures in
      if steps.areUnnumbered { renumber?(successor) }
      packing.clearUnusedPayloads(successor)
      for word in 0..<mask.count { successor[word] &= mask[word] }
      body(successor, mix(failures, UInt64(action + 1)))
    }
  }

  /// Hashes a state with NH, the almost universal hash function of UMAC (Black and others, 1999). It needs one
  /// multiplication for two words, and the processor can overlap them.
  @inline(__always)
  private func digest(_ state: UnsafePointer<UInt64>, _ label: UInt64) -> UInt64 {
    var sum: UInt128 = 0
    func add(_ first: UInt64, _ second: UInt64) {
      sum &+= UInt128(truncatingIfNeeded: first) &* UInt128(truncatingIfNeeded: second)
    }

    let words = mask.count
    var word = 0
    while word &+ 1 < words {
      add(state[word] &+ salts[word], state[word &+ 1] &+ salts[word &+ 1])
      word &+= 2
    }
    if word < words { add(state[word] &+ salts[word], salts[words]) }

    let low = UInt64(truncatingIfNeeded: sum)
    let high = UInt64(truncatingIfNeeded: sum >> 64)
    return hash(mix(mix(label, low), high))
  }
}
