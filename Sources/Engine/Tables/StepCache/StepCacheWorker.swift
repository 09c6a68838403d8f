internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry
import Synchronization

/// One thread's access to the `StepCache`: it converts between states and keys, and finds the successors of keys.
package final class StepCacheWorker {
  package struct Tally {
    package var enabled: Int = 0
    package var taken: Int = 0
    /// The last source state in which the action was enabled.
    var source: Int = -1
  }

  /// What the deadlock check needs to know about a source state.
  package struct Source: BitwiseCopyable {
    /// The index after the source's last successor.
    var end: Int = 0
    /// Whether the state has a step other than a crash, and whether such a step leads to another state.
    package var hasStep: Bool = false
    package var leadsElsewhere: Bool = false
    /// The actions that may have a step which the `StepSample` wants; see `RememberedSteps.bit(of:)`.
    var sampledActions: UInt64 = 0

    package var isSampled: Bool { sampledActions != 0 }
    package func isSampled(action: Int) -> Bool { sampledActions & RememberedSteps.bit(of: action) != 0 }
  }

  private struct Unnumbered {
    var successor: Int
    var position: Int
    var hash: UInt64
  }

  /// A successor whose list is that of its source without one message, and is not known to `ListNumbers.shorter` yet.
  private struct Removal {
    var successor: Int
    /// The successor in `unnumbered` with the same list. Receiving and losing a message often give the same list.
    var original: Int
    var number: UnsafePointer<Atomic<UInt32>>
  }

  /// A row that applies to the current source state, and the position of its message in that state's list.
  private struct Match {
    var row: UnsafePointer<RememberedSteps.Row>
    var position: Int
  }

  // The results of `explore`.
  package let sources: FlatList<Source> = FlatList()
  package let keys: FlatList<UInt64> = FlatList()
  package let actions: FlatList<UInt16> = FlatList()
  package let tallies: UnsafeMutableBufferPointer<Tally>
  /// The number of steps that lead back to their source.
  package private(set) var unchangedCount: Int = 0
  /// The search adds to this when it has used the results for a block.
  package var exploredStates: Int = 0

  package let predicates: RememberedPredicates
  unowned(unsafe) let cache: StepCache
  let steps: RememberedSteps
  let coder: ContentCoder
  let parts: CompiledParts
  let ranDirectly: UnsafeMutablePointer<Bool>
  /// `parts` does not retain the closures of these checks.
  private let checks: PropertyChecks
  private let memory: ScratchMemory = ScratchMemory()
  /// Reading it from the system would copy the whole system.
  private let packing: Packing
  private let maxBytes: Int
  private let smallestCapacity: Int
  private unowned(unsafe) let sample: StepSample
  private let thresholds: UnsafeMutablePointer<UInt64>

  private let unnumbered: FlatList<Unnumbered> = FlatList()
  private let removals: FlatList<Removal> = FlatList()
  private let lists: FlatList<UInt64> = FlatList()
  private let matches: FlatList<Match> = FlatList()
  private let batch: SuccessorBatch
  private let sourceState: UnsafeMutablePointer<UInt64>
  private let scratch: UnsafeMutablePointer<UInt64>
  private let scratchList: UnsafeMutablePointer<UInt64>
  private var canonicalizer: Canonicalizer?
  /// Whether there is a `canonicalizer`. Comparing that large value with nil is slow.
  private var usesSymmetry: Bool = false
  private var source: Source = Source()
  private var sourceKey: UInt64 = 0

  init(_ cache: StepCache, maxBytes: Int) throws(OutOfMemory) {
    let system = cache.system
    self.cache = cache
    self.maxBytes = maxBytes
    packing = system.packing
    checks = PropertyChecks(system)
    parts = CompiledParts(system, checks, in: memory)
    coder = ContentCoder(cache.numbers, stateWords: system.layout.words, in: memory)
    steps = try RememberedSteps(parts, coder, cache.sample, in: memory)
    predicates = RememberedPredicates(parts, coder, steps, in: memory)

    sample = cache.sample
    thresholds = cache.sample.thresholds
    smallestCapacity = coder.messages.networks.reduce(.max) { min($0, $1.capacity) }
    tallies = memory.copy(of: system.actions.map { _ in Tally() })
    ranDirectly = memory.copy(of: system.actions.map { _ in false }).baseAddress!
    batch = SuccessorBatch(stateWords: coder.stateWords, in: memory)
    sourceState = memory.zeros(coder.stateWords)
    scratch = memory.zeros(coder.stateWords)
    scratchList = memory.zeros(coder.listWords)
  }

  deinit {
    sources.deallocate()
    keys.deallocate()
    actions.deallocate()
    unnumbered.deallocate()
    removals.deallocate()
    lists.deallocate()
    matches.deallocate()
    memory.deallocate()
  }

  package var lastPart: SpecificationPart { parts.lastPart.pointee }

  package func forgetSteps() { steps.trim(toBytes: 0, rows: 0) }

  // MARK: Keys

  /// Returns nil if a part of the state has no number.
  package func key(of packed: UnsafePointer<UInt64>) -> UInt64? {
    packing.unpack(packed, into: scratch)
    guard let content = coder.content(of: scratch, listAt: scratchList),
      let list = coder.numbers.list(content.list)
    else { return nil }
    return ContentCoder.key(core: content.core, list: list)
  }

  package func restore(_ key: UInt64, into packed: UnsafeMutablePointer<UInt64>) {
    coder.write(coder.content(of: key), to: scratch)
    packing.pack(scratch, into: packed)
  }

  // MARK: Successors

  /// Finds the keys of the successors of some states. An evaluation error can jump out of this method.
  ///
  /// - Returns: False if the compiled code has to explore these states, because it will find an error in them or
  ///   because the cache has no room.
  package func explore(_ sourceKeys: UnsafePointer<UInt64>, count: Int, _ canonicalizer: Canonicalizer?) -> Bool {
    self.canonicalizer = canonicalizer
    usesSymmetry = canonicalizer != nil
    steps.trim(toBytes: maxBytes, rows: cache.thresholds.maxRows)
    sources.removeAll()
    keys.removeAll()
    actions.removeAll()
    unnumbered.removeAll()
    removals.removeAll()
    lists.removeAll()
    unchangedCount = 0
    tallies.update(repeating: Tally())

    for index in 0..<count { coder.lists.prefetch(ContentCoder.list(of: sourceKeys[index])) }
    for index in 0..<count {
      sourceKey = sourceKeys[index]
      source = Source()
      guard addSuccessors(of: coder.content(of: sourceKey)) else { return false }
      source.end = keys.count
      sources.append(source)
    }
    guard numberLists() else { return false }
    for removal in removals.elements {
      let list = ContentCoder.list(of: keys.base[removal.original])
      keys.base[removal.successor] |= UInt64(truncatingIfNeeded: list)
      removal.number.pointee.store(UInt32(truncatingIfNeeded: list), ordering: .releasing)
    }
    return true
  }

  private func addSuccessors(of content: ContentCoder.Content) -> Bool {
    let facts = coder.messages.facts
    var direct: UInt64 = 0
    matches.removeAll()
    guard let own = match(content, receiving: nil, at: -1, &direct) else { return false }

    var hash = own.pointee.hash
    var queue = -1
    for (position, message) in content.list.messages.enumerated() {
      hash &+= facts[Int(message)].hash
      guard Int(facts[Int(message)].queue) != queue else { continue }
      queue = Int(facts[Int(message)].queue)
      guard match(content, receiving: message, at: position, &direct) != nil else { return false }
    }

    for match in matches.elements {
      let row = match.row
      for step in row.pointee.steps where direct & RememberedSteps.bit(of: Int(step.action)) == 0 {
        noteIfSampled(Int(step.action), Int(step.reservoir), hash: hash)
        if step.sentCount == 0 && !usesSymmetry {
          let list = step.takesMessage ? number(of: content.list, without: match.position) : sourceList
          add(core: Int(step.target), list: list, by: Int(step.action))
        } else if !take(step, sending: row.pointee.sent.unsafelyUnwrapped, from: content, at: match.position) {
          return false
        }
      }
    }
    return direct == 0 || run(direct, in: content, hash: hash)
  }

  @inline(__always)
  private func noteIfSampled(_ action: Int, _ reservoir: Int, hash: UInt64) {
    guard hash < max(ce_load(thresholds + reservoir), ce_load(thresholds + StepSample.reservoir(ofAction: action)))
    else { return }
    source.sampledActions |= RememberedSteps.bit(of: action)
    _ = ce_add(sample.cacheHits + reservoir, 1)
  }

  /// Adds the rows for one message, or for none, to `matches`. Returns the first of them.
  @inline(__always)
  private func match(
    _ content: ContentCoder.Content, receiving message: UInt16?, at position: Int, _ direct: inout UInt64
  )
    -> UnsafePointer<RememberedSteps.Row>?
  {
    guard let row = steps.row(in: content, receiving: message) else { return nil }
    matches.append(Match(row: row, position: position))
    direct |= row.pointee.direct

    for index in row.pointee.branches.indices {
      let branch = row.pointee.branches.baseAddress.unsafelyUnwrapped + index
      guard let variant = steps.row(of: branch, in: content, receiving: message) else { return nil }
      matches.append(Match(row: variant, position: position))
      direct |= variant.pointee.direct
    }
    return row
  }

  private var sourceList: Int { ContentCoder.list(of: sourceKey) }

  /// The number of the source's list without one message, or 0 if `numberLists` has to find it for the next successor.
  @inline(__always)
  private func number(of list: MessageList, without position: Int) -> Int {
    let number = coder.lists.shorter(than: sourceList, without: position)
    if case let known = number.pointee.load(ordering: .acquiring), known != 0 { return Int(known) }

    var removal = Removal(successor: keys.count, original: keys.count, number: number)
    if let last = removals.elements.last, last.number == number {
      removal.original = last.original
    } else {
      let start = lists.count
      postpone(list.removing(at: position, into: lists.extend(by: list.width)), at: start)
    }
    removals.append(removal)
    return 0
  }

  @inline(__always)
  private func take(
    _ step: RememberedStep, sending sent: UnsafePointer<UInt16>, from content: ContentCoder.Content, at position: Int
  ) -> Bool {
    let start = lists.count
    let words = lists.extend(by: MessageList.width(count: content.list.count &+ Int(step.sentCount)))
    var builder = MessageList.Builder(at: words, copying: content.list, removed: step.takesMessage ? position : -1)
    for index in 0..<Int(step.sentCount) { builder.send(sent[Int(step.firstSent) &+ index], coder.messages.facts) }

    let successor = ContentCoder.Content(core: Int(step.target), list: builder.finish())
    if step.sentCount > 0 && successor.list.count > smallestCapacity && coder.overflows(successor.list) { return false }
    guard usesSymmetry else {
      add(successor, at: start, action: Int(step.action), from: content)
      return true
    }

    coder.write(successor, to: scratch)
    lists.truncate(to: start)
    return add(state: scratch, action: Int(step.action), from: content)
  }

  @inline(never)
  private func run(_ direct: UInt64, in content: ContentCoder.Content, hash: UInt64) -> Bool {
    coder.write(content, to: sourceState)
    for action in parts.actions.indices where direct & RememberedSteps.bit(of: action) != 0 {
      ranDirectly[action] = true
      let isComplete = parts.forEachSuccessor(of: sourceState, action: action, 0..<Int.max, batch) {
        successor, ordinal in
        noteIfSampled(action, sample.reservoir(ofAction: action, ordinal: ordinal, in: sourceState), hash: hash)
        return add(state: successor, action: action, from: content)
      }
      guard isComplete else { return false }
    }
    return true
  }

  @inline(never)
  private func add(state: UnsafeMutablePointer<UInt64>, action: Int, from content: ContentCoder.Content) -> Bool {
    canonicalizer?.canonicalize(state)
    let start = lists.count
    guard let successor = coder.content(of: state, listAt: lists.extend(by: coder.listWords)) else {
      return false
    }
    add(successor, at: start, action: action, from: content)
    return true
  }

  /// - Parameter start: The position of the successor's list, which is the last one in `lists`.
  @inline(__always)
  private func add(_ successor: ContentCoder.Content, at start: Int, action: Int, from content: ContentCoder.Content) {
    if successor.list.equals(content.list) {
      lists.truncate(to: start)
      add(core: successor.core, list: sourceList, by: action)
    } else {
      lists.truncate(to: start &+ successor.list.width)
      postpone(successor.list, at: start)
      add(core: successor.core, list: 0, by: action)
    }
  }

  /// Leaves it to `numberLists` to look up the list of the next successor.
  @inline(__always)
  private func postpone(_ list: MessageList, at start: Int) {
    let hash = list.hash
    coder.lists.prefetchSlot(hash: hash)
    unnumbered.append(Unnumbered(successor: keys.count, position: start, hash: hash))
  }

  /// - Parameter list: The number of the successor's list, or 0 if `numberLists` will find it.
  @inline(__always)
  private func add(core: Int, list: Int, by action: Int) {
    tallies[action].taken &+= 1
    tallies[action].enabled &+= tallies[action].source == sources.count ? 0 : 1
    tallies[action].source = sources.count
    actions.append(UInt16(truncatingIfNeeded: action))

    let key = ContentCoder.key(core: core, list: list)
    keys.append(key)
    if key == sourceKey { unchangedCount &+= 1 }
    guard !parts.actions[action].isCrash else { return }
    source.hasStep = true
    source.leadsElsewhere = source.leadsElsewhere || key != sourceKey
  }

  /// The new lists are added together, to take the lock only once.
  private func numberLists() -> Bool {
    let numbers = coder.lists
    let all = unnumbered.elements
    let distance = 16
    for entry in all.prefix(distance) { numbers.prefetchList(hash: entry.hash) }

    var newCount = 0
    for index in all.indices {
      if index &+ distance < all.count { numbers.prefetchList(hash: all[index &+ distance].hash) }
      let entry = all[index]
      if let number = numbers.number(of: MessageList(words: lists.base + entry.position), hash: entry.hash) {
        keys.base[entry.successor] |= UInt64(truncatingIfNeeded: number)
      } else {
        all[newCount] = entry
        newCount &+= 1
      }
    }

    return newCount == 0
      || coder.numbers.addingLists {
        all.prefix(newCount).allSatisfy { entry in
          guard let number = numbers.add(MessageList(words: lists.base + entry.position), hash: entry.hash) else {
            return false
          }
          keys.base[entry.successor] |= UInt64(number)
          return true
        }
      }
  }
}
