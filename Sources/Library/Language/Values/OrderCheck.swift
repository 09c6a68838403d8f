import CDistCheckEngine
import DistCheckKernel

/// Tests whether a model behaves differently when its sets and dictionaries iterate in other orders.
///
/// `RepetitionTest` runs during a search, but needs a pooled state, and cannot change the constants that closures have
/// captured. This check lowers several copies of the model, each with reordered constants, and compares them on a
/// `StateSample`. It runs after the search, because it changes the hash seeds of new sets for all threads.
final class OrderCheck {
  enum Outcome {
    /// The copies behaved the same in all reachable states.
    case independent
    /// The copies behaved the same in the sampled states, but other states were not tested.
    case sampled
    case dependent(CheckResult.Fault)
  }

  private static let copyCount: Int = 8
  private static let batchSize: Int = 32
  private static let ordersOfFirstBatch: Int = 24

  private let system: TransitionSystem
  private let limit: EvaluationLimit = EvaluationLimit(.seconds(20))
  private var copies: [BehaviourDigest] = []
  /// Memory that stays allocated so that new sets get different addresses. A set's address is its hash seed.
  private var blocks: [UnsafeMutableRawPointer] = []

  private init(_ system: TransitionSystem) { self.system = system }

  /// - Parameter model: The system's model, which rebuilds its constants each time it is lowered.
  static func run(on system: TransitionSystem, model: Model, stepLimit: Int) -> Outcome {
    let check = OrderCheck(system)
    defer { check.limit.end() }

    let sample = StateSample(of: system, stepLimit: stepLimit, until: check.limit)
    RepetitionTest.end(in: .current)
    let difference = check.firstDifference(in: sample, model)
    check.restoreOrder()

    // An evaluation that was cut short by the time limit would look like a difference, so ignore the result.
    if check.limit.isReached { return .sampled }
    guard let (place, entry) = difference else { return sample.isComplete ? .independent : .sampled }

    let trace: Trace? = entry.flatMap { entry in unlessFailing { try? Trace(sample.path(to: entry), of: system) } }
    let error = EvaluationError(message: RepetitionTest.failureMessage, frames: [], isTrap: false)
    return .dependent(CheckResult.Fault(fault: error, place: place, trace: trace))
  }

  private func firstDifference(in sample: StateSample, _ model: Model) -> (place: String, entry: StateSample.Entry?)? {
    if let place = lowerCopies(of: model) { return (place, nil) }

    for start in stride(from: 0, to: sample.entries.count, by: Self.batchSize) where !limit.isReached {
      let batch = Array(sample.entries[start...].prefix(Self.batchSize))
      // Compare fewer copies if the state has Swift collections. Such steps are slow, and `RepetitionTest` also tests
      // them.
      let usualCount = system.hasPooledValues ? Self.copyCount / 2 : Self.copyCount
      let first = start / Self.batchSize * usualCount % Self.copyCount
      let digests = (first..<first + (start == 0 ? Self.ordersOfFirstBatch : usualCount)).map { round in
        select(order: 1 + round)
        return batch.map { copies[round % Self.copyCount].hashes(in: $0.state) }
      }
      releaseBlocks()

      for (index, entry) in batch.enumerated() {
        let expected = digests[0][index]
        let part = expected.indices.first { part in digests.contains { $0[index][part] != expected[part] } }
        if let part { return (copies[0].name(ofPart: part), entry) }
      }
    }
    return nil
  }

  /// Returns the part of the specification in which the copies differ before their first step, if there is one.
  private func lowerCopies(of model: Model) -> String? {
    // Initial states that hold closures or objects cannot be compared, because each copy of the model creates new ones.
    let comparesInitialStates = !system.layout.pooledTypes.contains { $0.type.form == .opaque }
    var initial: Set<[UInt64]>?

    for number in 1...Self.copyCount where !limit.isReached {
      // Use the higher-numbered orders, which also vary the first element of larger sets.
      select(order: RepetitionTest.usualOrders + number)
      guard let copy = unlessFailing({ try? model.lowered() }), let digest = BehaviourDigest(of: copy, like: system)
      else { return "specification" }
      copies.append(digest)

      let own = Set(copy.initialStates)
      if comparesInitialStates, let initial, own != initial { return "initial" }
      initial = own
    }
    return nil
  }

  private func select(order: Int) {
    for size in stride(from: 72, through: 1032, by: 16) { blocks.append(.allocate(byteCount: size, alignment: 8)) }
    ce_vary_hash_seeds(true)
    ValueCache.current.order = order
  }

  private func releaseBlocks() {
    for block in blocks { block.deallocate() }
    blocks = []
  }

  private func restoreOrder() {
    releaseBlocks()
    ce_vary_hash_seeds(false)
    ValueCache.current.order = 0
    // Empty the cache, because `inRepeatableOrder` takes a non-empty cache to mean that the state has Swift
    // collections.
    ValueCache.current.trim(to: 0)
  }
}
