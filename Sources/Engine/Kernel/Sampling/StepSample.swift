public import CDistCheckEngine
public import DistCheckRuntime
import DistCheckSystem
import Synchronization

/// The steps on which a run tests its assumptions: symmetry, determinism, the caches and the absence of hidden inputs.
///
/// A uniform sample of states misses an action that fires ten times, such as a failover. So each action, and each
/// instance of an action, has a *reservoir* of its own. A reservoir keeps all firings while it has room, and then those
/// whose states have the smallest hashes (a bottom-k sample; Cohen and Kaplan 2007). At the end of a level, its contents
/// therefore do not depend on the order in which threads have reached the states.
///
/// Documentation/Engine/Sampling.md describes the method.
@usableFromInline
package final class StepSample: @unchecked Sendable {
  package struct Firing {
    /// The state in which the step is taken, without padding.
    package let state: [UInt64]
    package let hash: UInt64
    package let choice: Path.Choice
    package let origin: Origin
    fileprivate var isTested: Bool = false

    fileprivate func precedes(_ other: Firing) -> Bool {
      hash == other.hash ? state.lexicographicallyPrecedes(other.state) : hash < other.hash
    }
  }

  /// Where a search has found a state, so that it can report a path to it.
  package struct Origin {
    package var depth: Int
    /// The state's entry in the log of a lossy search.
    package var logEntry: UInt64?

    package init(depth: Int = 0, logEntry: UInt64? = nil) {
      self.depth = depth
      self.logEntry = logEntry
    }
  }

  private struct Reservoir {
    let action: Int
    /// Sorted by their hashes.
    var firings: [Firing] = []
    /// Whether the reservoir was full at the end of a level.
    var isSettled: Bool = false
    var isChanged: Bool = false
  }

  package static var firingsPerAction: Int { 64 }
  package static var firingsPerInstance: Int { 12 }
  /// The firings that a settled instance keeps for the test for hidden inputs, and in which a cache is compared with the
  /// compiled code. That comparison takes all steps of a state, so it costs far more than the other tests.
  private static var keptPerInstance: Int { 2 }
  /// The instances of an action with more different arguments than this share the action's reservoir.
  private static var maxInstances: Int { 2_048 }
  /// The number of the reservoir that accepts nothing. The actions' reservoirs follow it.
  @inlinable package static var none: Int { 0 }
  private static var maxReservoirs: Int { indexSize / 2 }
  @inlinable static var indexSize: Int { 1 << 17 }

  package let hash: ContentHash
  /// For each reservoir, the hash below which it accepts a state. It is 0 once the reservoir is closed.
  @usableFromInline package let thresholds: UnsafeMutablePointer<UInt64>
  /// For each reservoir, how often a cache has met one of its steps while it was open.
  @usableFromInline package let cacheHits: UnsafeMutablePointer<UInt64>
  /// For each action, whether its instances have reservoirs. Losing a message is the same for all messages.
  package let tellsInstancesApart: UnsafeMutablePointer<Bool>

  private let actions: UnsafeMutableBufferPointer<InstanceKey>
  /// Whether a full reservoir of an action goes on accepting smaller hashes. The transition cache has no hashes, so
  /// this is only so for the states that it never handles.
  private let followsWholeRun: Bool
  /// A hash table whose entries hold 48 bits of an instance's key, and the number of its reservoir.
  @usableFromInline let index: UnsafeMutablePointer<UInt64>

  // The lock guards the following properties, and all changes to the index.
  private let lock: Mutex<Void> = Mutex(())
  private var reservoirs: [Reservoir]
  private var instanceCounts: [Int]
  /// The reservoirs that have accepted a firing in this level.
  private var changed: [Int] = []

  /// - Parameter hasLevels: False for a run that never calls `endLevel`. Its sample is taken by action only, because
  ///   nothing would limit the number of instances repeatably.
  package init(_ system: TransitionSystem, hasLevels: Bool = true) {
    func zeros(_ count: Int) -> UnsafeMutablePointer<UInt64> {
      calloc(count, MemoryLayout<UInt64>.size)!.bindMemory(to: UInt64.self, capacity: count)
    }

    let count = system.actions.count
    hash = ContentHash(system.layout)
    followsWholeRun = system.hasPooledValues
    actions = .copy(of: system.actions.map { InstanceKey($0.identity) })
    tellsInstancesApart = .copying(
      system.actions.map { hasLevels && $0.identity.parameterCount > 0 && $0.lossOffset == nil })
    thresholds = zeros(count + Self.maxReservoirs)
    cacheHits = zeros(count + Self.maxReservoirs)
    index = zeros(Self.indexSize)
    reservoirs = [Reservoir(action: 0)] + (0..<count).map { Reservoir(action: $0) }
    instanceCounts = Array(repeating: 0, count: count)
    (thresholds + 1).update(repeating: .max, count: count)
  }

  deinit {
    for memory in [thresholds, cacheHits, index] { free(memory) }
    actions.deinitialize()
    actions.deallocate()
    tellsInstancesApart.deallocate()
  }

  // MARK: Reservoirs

  @inlinable @inline(__always)
  package static func reservoir(ofAction action: Int) -> Int { action &+ 1 }

  /// The reservoir of an enabled instance. This runs code of the specification.
  package func reservoir(ofAction action: Int, ordinal: Int, in state: UnsafeRawPointer) -> Int {
    guard tellsInstancesApart[action] else { return Self.none }
    return reservoir(ofAction: action, key: actions.baseAddress.unsafelyUnwrapped[action].of(ordinal, in: state))
  }

  /// The reservoir for the firings of an action that have something in common, such as their arguments.
  @inlinable
  package func reservoir(ofAction action: Int, key: UInt64) -> Int {
    let tag =
      mix(mix(UInt64(truncatingIfNeeded: action &+ 1) &* 0xA076_1D64_78BD_642F, key), 0x9E37_79B9_7F4A_7C15) &>> 16
    let entry = ce_load(index + position(of: tag))
    return entry == 0 ? addReservoir(ofAction: action, tag: tag) : Int(truncatingIfNeeded: entry & 0xFFFF)
  }

  @inlinable @inline(__always)
  func position(of tag: UInt64) -> Int {
    var position = Int(truncatingIfNeeded: tag) & (Self.indexSize &- 1)
    while case let entry = ce_load(index + position), entry != 0, entry &>> 16 != tag {
      position = (position &+ 1) & (Self.indexSize &- 1)
    }
    return position
  }

  @usableFromInline @inline(never)
  func addReservoir(ofAction action: Int, tag: UInt64) -> Int {
    lock.withLock { _ in
      let place = index + position(of: tag)
      if case let entry = ce_load(place), entry != 0 { return Int(entry & 0xFFFF) }

      instanceCounts[action] += 1
      guard instanceCounts[action] <= Self.maxInstances, reservoirs.count < Self.maxReservoirs else { return Self.none }
      let number = reservoirs.count
      reservoirs.append(Reservoir(action: action))
      ce_store(thresholds + number, .max)
      ce_store(place, tag << 16 | number.word)
      return number
    }
  }

  private func isOfAction(_ reservoir: Int) -> Bool { reservoir <= actions.count }

  private func capacity(of reservoir: Int) -> Int {
    isOfAction(reservoir) ? Self.firingsPerAction : Self.firingsPerInstance
  }

  // MARK: Adding firings

  @inlinable @inline(__always)
  package func threshold(of reservoir: Int) -> UInt64 { ce_load(thresholds + reservoir) }

  /// Adds a firing, unless the reservoir is full of smaller hashes, or has this state already.
  ///
  /// - Returns: Whether a cache should be compared with the compiled code in this state.
  @inline(never) @discardableResult
  package func offer(
    _ choice: Path.Choice, in state: UnsafeRawPointer, hash value: UInt64, to number: Int, _ origin: Origin = Origin()
  ) -> Bool {
    guard value < threshold(of: number) else { return false }
    let firing = Firing(state: hash.significantWords(of: state), hash: value, choice: choice, origin: origin)
    return lock.withLock { _ in
      let position = reservoirs[number].firings.indices.bisect { !reservoirs[number].firings[$0].precedes(firing) }
      guard reservoirs[number].firings.dropFirst(position).first?.state != firing.state else { return false }
      if !reservoirs[number].isChanged { changed.append(number) }
      reservoirs[number].isChanged = true

      let capacity = capacity(of: number)
      reservoirs[number].firings.insert(firing, at: position)
      if reservoirs[number].firings.count > capacity { reservoirs[number].firings.removeLast() }
      if reservoirs[number].firings.count == capacity {
        ce_store(thresholds + number, reservoirs[number].firings[capacity - 1].hash &+ 1)
      }
      return !reservoirs[number].isSettled
        && position < (isOfAction(number) ? Self.firingsPerInstance : Self.keptPerInstance)
    }
  }

  /// Offers a firing to the reservoirs of its action and of its instance. This runs code of the specification.
  @discardableResult
  package func offer(_ choice: Path.Choice, in state: UnsafeRawPointer, hash: UInt64, _ origin: Origin = Origin())
    -> Bool
  {
    let instance = reservoir(ofAction: choice.action, ordinal: choice.ordinal, in: state)
    let isFirstOfAction = offer(choice, in: state, hash: hash, to: Self.reservoir(ofAction: choice.action), origin)
    return offer(choice, in: state, hash: hash, to: instance, origin) || isFirstOfAction
  }

  // MARK: Taking firings

  /// Closes the reservoirs that are full. No thread may be offering.
  ///
  /// - Returns: The first firings that this level has added, each with whether its action has at most a dozen so far.
  package func endLevel() -> [(firing: Firing, isRare: Bool)] {
    guard !changed.isEmpty else { return [] }
    for action in actions.indices where instanceCounts[action] > Self.maxInstances && tellsInstancesApart[action] {
      giveUpInstances(of: action)
    }

    var first: [(firing: Firing, isRare: Bool)] = []
    for number in changed.sorted() where !reservoirs[number].isSettled {
      let count = reservoirs[number].firings.count
      first += takeUntested(from: number).map { ($0, isOfAction(number) && count <= Self.firingsPerInstance) }
      if count == capacity(of: number) { settle(number) }
    }
    for number in changed { reservoirs[number].isChanged = false }
    changed = []
    return first
  }

  /// Closes the reservoirs of instances that a cache meets often, although they do not fill. Under symmetry, the
  /// transition cache sees another state of each orbit than the search does, and so other instances.
  package func closeFrequentInstances() {
    for number in actions.count + 1..<reservoirs.count
    where cacheHits[number] >= 8 * Self.firingsPerInstance && !reservoirs[number].isSettled {
      settle(number)
    }
  }

  private func settle(_ number: Int) {
    reservoirs[number].isSettled = true
    if !isOfAction(number) {
      reservoirs[number].firings = Array(reservoirs[number].firings.prefix(Self.keptPerInstance))
    }
    if !(isOfAction(number) && followsWholeRun) { thresholds[number] = 0 }
  }

  /// Which instances have got a reservoir in this level depends on thread timing, so their firings are dropped.
  private func giveUpInstances(of action: Int) {
    tellsInstancesApart[action] = false
    for number in actions.count + 1..<reservoirs.count where reservoirs[number].action == action {
      reservoirs[number].firings.removeAll { !$0.isTested }
      settle(number)
    }
  }

  /// The firings that no call has returned yet. No thread may be offering.
  package func takeUntested() -> [Firing] { reservoirs.indices.flatMap(takeUntested(from:)) }

  private func takeUntested(from number: Int) -> [Firing] {
    let untested = reservoirs[number].firings.filter { !$0.isTested }
    for index in reservoirs[number].firings.indices { reservoirs[number].firings[index].isTested = true }
    return untested
  }

  /// The contents of all reservoirs, in an order that does not depend on thread timing.
  package struct Contents {
    /// For each action that has fired only a few times, all its firings. The rarest action comes first.
    package var ofRareActions: [[Firing]] = []
    /// The same for instances.
    package var ofRareInstances: [[Firing]] = []
    package var ofOthers: [[Firing]] = []

    package init() {}

    package var all: [Firing] { Array((ofRareActions + ofRareInstances + ofOthers).joined()) }
  }

  package var contents: Contents {
    func rank(_ number: Int) -> (Int, Int, UInt64, Int) {
      let firings = reservoirs[number].firings
      let choice = firings[0].choice
      return (isOfAction(number) ? 0 : 1, firings.count, firings[0].hash, choice.action << 32 | choice.ordinal)
    }

    return lock.withLock { _ in
      var contents = Contents()
      for number in reservoirs.indices.filter({ !reservoirs[$0].firings.isEmpty }).sorted(by: { rank($0) < rank($1) }) {
        let reservoir = reservoirs[number]
        if reservoir.isSettled || reservoir.firings.count == capacity(of: number) {
          contents.ofOthers.append(reservoir.firings)
        } else if isOfAction(number) {
          contents.ofRareActions.append(reservoir.firings)
        } else {
          contents.ofRareInstances.append(reservoir.firings)
        }
      }
      return contents
    }
  }
}

/// Hashes the arguments of an action's instances. An ordinal may only be a position, such as a slot of a network.
private struct InstanceKey {
  private let parameterCount: Int
  private let wordCount: Int
  private let write: ((UnsafeRawPointer, Int, Int, UnsafeMutableRawPointer) -> Int)?

  init(_ identity: InstanceIdentity) {
    parameterCount = identity.parameterCount
    if case .bytes(_, let limit, let write) = identity {
      wordCount = limit / 8 + 1
      self.write = write
    } else {
      wordCount = 0
      write = nil
    }
  }

  @inline(__always)
  func of(_ ordinal: Int, in state: UnsafeRawPointer) -> UInt64 {
    guard let write else { return ordinal.word }
    return withUnsafeTemporaryAllocation(of: UInt64.self, capacity: wordCount) { buffer in
      let words = buffer.baseAddress.unsafelyUnwrapped
      var key: UInt64 = 1
      var parameter = 0
      while parameter < parameterCount {
        let size = max(0, evaluating { write(state, ordinal, parameter, words) })
        words[size &>> 3] &= 1 &<< UInt64(truncatingIfNeeded: 8 &* (size & 7)) &- 1
        key = mix(key, hash(words, width: size &>> 3 &+ 1))
        parameter &+= 1
      }
      return key
    }
  }
}
