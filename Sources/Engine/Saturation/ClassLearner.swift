import DistCheckKernel
import DistCheckRuntime

/// Learns which messages are equivalent (`MessageClasses`) by partition refinement on the `LocalGraph`. It verifies the
/// result in every *core*, which is a state without its messages.
///
/// `learn()` only guesses, because it tries the messages in a few *example* cores for each local state. `verify()` tries
/// them in all cores, and turns the cores that disagree into further examples.
final class ClassLearner {
  private(set) var version: Int32 = 0

  private let classes: MessageClasses
  private let possible: PossibleMessages
  private let workers: [SaturationWorker]
  private let pool: WorkerPool
  private let control: UnsafeMutablePointer<SearchControl>
  private var graph: LocalGraph { classes.graph }
  private var messages: MessageTable { classes.messages }

  /// For each local state, a partition of the receiver's messages into equivalence classes. Position 0 stands for no
  /// message, and position i + 1 for message i of the inbox. Each position is labelled with the first position in its
  /// class.
  private let labels: FlatList<Int32> = FlatList()
  private let starts: FlatList<Int> = FlatList()
  /// For each local state, the last version that split one of its classes, or a class of a successor.
  private let splitVersions: FlatList<Int32> = FlatList()
  /// For each local state, the cores in which `learn()` tries the messages, besides the first core with that local
  /// state.
  private var examples: [Int: [Int]] = [:]
  private var exampleCount: Int = 0
  private var learnedFacts: Int = 0

  /// For each pair of a core and a receiver, whether the message classes have been verified.
  private let isVerified: FlatList<Bool> = FlatList()
  private let possibleCounts: FlatList<Int32> = FlatList()

  init(
    _ store: CoverStore, _ workers: [SaturationWorker], _ pool: WorkerPool,
    _ control: UnsafeMutablePointer<SearchControl>
  ) {
    classes = store.classes
    possible = store.possible
    self.workers = workers
    self.pool = pool
    self.control = control
  }

  deinit {
    labels.deallocate()
    starts.deallocate()
    splitVersions.deallocate()
    isVerified.deallocate()
    possibleCounts.deallocate()
  }

  /// A predicate of `removeAll` can tell messages apart that have the same effect. Only dead ones are then ignored.
  private var allowsEquivalence: Bool { !workers.contains(where: \.hasRemovedMessages) }

  /// A number that changes whenever there is something new to learn from. A sum is enough, because none of its terms
  /// ever decreases.
  private var facts: Int {
    graph.localCount + graph.edgeCount + messages.count + exampleCount + (allowsEquivalence ? 0 : 1)
  }
  var isUpToDate: Bool { facts == learnedFacts }
  /// An estimate of the cost of `learn()`, as the number of message deliveries that it has to evaluate.
  var cost: Int { (graph.localCount + exampleCount) * messages.count / graph.receiverCount }
  /// An estimate of the bytes that the labels and the classes will take after the next `learn()`.
  var byteCount: Int {
    max(8 * cost, labels.byteCount + classes.byteCount) + isVerified.byteCount + possibleCounts.byteCount
  }

  /// Whether a state was expanded with message classes that may since have been split.
  func isOutdated(_ state: CoverStore.State) -> Bool {
    (0..<graph.receiverCount).contains { receiver in
      let local = graph.local(of: receiver, in: Int(state.core))
      return local < splitVersions.count && splitVersions[local] > state.version
    }
  }

  // MARK: Learning

  func learn() {
    labels.removeAll()
    starts.removeAll()
    for local in 0..<graph.localCount {
      starts.append(labels.count)
      _ = labels.extend(by: 1 + inbox(of: local).count)
    }

    groupByEffects()
    refineAlongEdges()
    if control.pointee.isStopped { return }

    version += 1
    learnedFacts = facts
    noteSplits()
    publish()
  }

  private func inbox(of local: Int) -> FlatList<Int32> { messages.inboxes[graph.receiver(of: local)] }

  private func partition(of local: Int) -> UnsafeMutablePointer<Int32> {
    assert(starts[local] + inbox(of: local).count < labels.count)
    return labels.base + starts[local]
  }

  /// Groups positions by key: each position is labelled with the first position that has the same key.
  @inline(never)
  private static func group(_ keys: UnsafePointer<UInt64>, count: Int, into labels: UnsafeMutablePointer<Int32>) {
    var slots = [Int32](repeating: -1, count: 3 * count)
    for position in 0..<count {
      var index = slot(hash: hash(keys[position]), of: 2 * count)
      while slots[index] >= 0 && keys[Int(slots[index])] != keys[position] { index += 1 }
      if slots[index] < 0 { slots[index] = Int32(position) }
      labels[position] = slots[index]
    }
  }

  private func groupByEffects() {
    pool.forEachRange(of: graph.localCount, by: 16) { worker, locals in
      let hashes = UnsafeMutablePointer<UInt64>.allocate(capacity: 1 + messages.count)
      defer { hashes.deallocate() }

      for local in locals where !control.pointee.isStopped {
        let count = 1 + inbox(of: local).count
        hashes.initialize(repeating: 0, count: count)
        for core in [Int(graph.firstCores[local])] + (examples[local] ?? []) {
          workers[worker].comparison.hashEffects(on: graph.receiver(of: local), in: core, into: hashes + 1)
        }
        Self.group(hashes, count: count, into: partition(of: local))
      }
      return !control.pointee.isStopped
    }
  }

  /// Splits classes until messages that are equivalent before an edge are also equivalent after it.
  private func refineAlongEdges() {
    var keys = [UInt64](repeating: 0, count: 1 + messages.count)
    var lastChanges = [Int](repeating: 0, count: graph.localCount)
    var sweep = 0
    var hasChanged = true
    while hasChanged {
      hasChanged = false
      for index in (0..<graph.edgeCount).reversed() {
        if control.pointee.isStopped { return }
        let edge = graph.edge(index)
        guard lastChanges[Int(edge.target)] >= sweep, refine(along: edge, keys: &keys) else { continue }
        lastChanges[Int(edge.source)] = sweep + 1
        hasChanged = true
      }
      sweep += 1
    }
  }

  /// - Returns: Whether a class of the edge's source was split.
  private func refine(along edge: LocalGraph.Edge, keys: UnsafeMutablePointer<UInt64>) -> Bool {
    let messages = messages
    let inbox = inbox(of: Int(edge.source))
    let before = partition(of: Int(edge.source))
    let after = partition(of: Int(edge.target))

    var splits = false
    for index in inbox.indices {
      let image = messages.addresses[messages.image(of: Int(inbox[index]), under: edge.permutation)].index
      let label = Int(before[index &+ 1])
      keys[index &+ 1] = label.word << 32 | Int(after[image &+ 1]).word
      if keys[index &+ 1] != keys[label] { splits = true }
    }

    if splits { Self.group(keys, count: 1 + inbox.count, into: before) }
    return splits
  }

  private func noteSplits() {
    splitVersions.append(repeating: -1, count: graph.localCount - splitVersions.count)
    let allowsEquivalence = allowsEquivalence
    var isSplit = [Bool](repeating: false, count: graph.localCount)
    for local in 0..<graph.localCount {
      let ring = classes.ring(in: local)
      let labels = partition(of: local)
      isSplit[local] = ring.indices.contains { index in
        if !allowsEquivalence && ring[index] != MessageClasses.dead { return ring[index] != inbox(of: local)[index] }
        let next = ring[index] == MessageClasses.dead ? 0 : messages.addresses[Int(ring[index])].index + 1
        return labels[index + 1] != labels[next]
      }
      if isSplit[local] { splitVersions[local] = version }
    }

    // Mark the predecessors too, because their expansion used the old classes to decide whether a successor was
    // covered.
    for index in 0..<graph.edgeCount where isSplit[Int(graph.edge(index).target)] {
      splitVersions[Int(graph.edge(index).source)] = version
    }
  }

  private func publish() {
    let allowsEquivalence = allowsEquivalence
    classes.starts.removeAll()
    classes.nextMembers.removeAll()
    classes.starts.append(0)
    for local in 0..<graph.localCount {
      let inbox = inbox(of: local)
      let labels = partition(of: local)
      let ring = classes.nextMembers.extend(by: inbox.count)
      for index in inbox.indices {
        let first = Int(labels[index + 1]) - 1
        ring[index] = first < 0 ? Int32(MessageClasses.dead) : inbox[index]
        if first >= 0 && first != index && allowsEquivalence { swap(&ring[index], &ring[first]) }
      }
      classes.starts.append(classes.nextMembers.count)
    }
  }

  // MARK: Verification

  /// Verifies the message classes in all cores. The classes must be up to date. A core that contradicts them becomes a
  /// new example, so they then have to be learned again.
  ///
  /// - Returns: False if a contradicting core is already an example, in which case learning again would not help.
  func verify(onProgress: () -> Void) -> Bool {
    possible.propagate { control.pointee.isStopped }
    isVerified.append(repeating: false, count: graph.cores.count * graph.receiverCount - isVerified.count)
    possibleCounts.append(repeating: 0, count: graph.cores.count - possibleCounts.count)

    pool.forEachRange(of: graph.cores.count, by: 64) { worker, cores in
      verify(cores, by: workers[worker])
      if worker == 0 { onProgress() }
      return !control.pointee.isStopped
    }
    return control.pointee.isStopped || addExamples()
  }

  private func verify(_ cores: Range<Int>, by worker: SaturationWorker) {
    let receiverCount = graph.receiverCount
    let sets = MessageSets(messages)
    defer { sets.deallocate() }
    sets.extend(to: cores.count)

    // Splitting a verified class keeps it correct, so a core is verified again only if more messages have become
    // possible in it.
    for (index, core) in cores.enumerated() {
      possible.write(in: core, to: sets[index])
      let count = Int32(sets[index].count)
      if exchange(&possibleCounts[core], with: count) == count { continue }
      for receiver in 0..<receiverCount { isVerified[core * receiverCount + receiver] = false }
    }

    // If an evaluation error occurs, the current pair of core and receiver stays unverified.
    var pair = cores.lowerBound * receiverCount
    let end = cores.upperBound * receiverCount
    while pair < end && !control.pointee.isStopped {
      _ = worker.runner.guarded(isTrial: true) { [isVerified, comparison = worker.comparison] in
        while pair < end {
          let (core, receiver) = pair.quotientAndRemainder(dividingBy: receiverCount)
          if !isVerified[pair] {
            isVerified[pair] = comparison.confirmsClasses(of: receiver, in: core, among: sets[core - cores.lowerBound])
          }
          pair += 1
        }
      }
      pair += 1
    }
  }

  /// Adds cores that failed verification as examples to learn from, roughly doubling the examples of each local state.
  private func addExamples() -> Bool {
    var added = [Int](repeating: 0, count: graph.localCount)
    for pair in isVerified.indices where !isVerified[pair] {
      let core = pair / graph.receiverCount
      let local = graph.local(of: pair % graph.receiverCount, in: core)
      let known = examples[local] ?? []
      guard 2 * added[local] <= known.count else { continue }
      if core == graph.firstCores[local] || known.contains(core) { return false }

      examples[local] = known + [core]
      added[local] += 1
      exampleCount += 1
    }
    return true
  }
}
