internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem
import Synchronization

/// Stores the networks of a state by their content, and remembers what each step does to the rest of the state.
///
/// A state is a pair of numbers: one for its *core*, which is everything except the messages in flight, and one for its
/// list of messages. A protocol has far fewer cores than states, and a step normally depends only on the core and on the
/// message that it receives. So the specification's code has to run only once for each such pair.
///
/// The workers share the numbers. Each remembers its own steps. Documentation/Engine/StepCache.md describes the method.
package final class StepCache {
  static var numberBits: Int { 28 }

  package let thresholds: TableThresholds
  package private(set) var workers: [StepCacheWorker] = []
  let system: TransitionSystem
  let sample: StepSample
  let numbers: ContentNumbers

  /// - Parameter maxBytes: The memory limit for the remembered steps of all workers together.
  package init(_ system: TransitionSystem, workers count: Int, maxBytes: Int, _ thresholds: TableThresholds)
    throws(OutOfMemory)
  {
    self.system = system
    sample = system.sample ?? StepSample(system)
    self.thresholds = thresholds
    numbers = try ContentNumbers(system.layout, maxValues: thresholds.maxValues)
    for _ in 0..<count { workers.append(try StepCacheWorker(self, maxBytes: maxBytes / count)) }
  }

  /// Whether a core, a list or a message could not get a number. The search has to do without the cache from then on.
  package var isExhausted: Bool { numbers.isExhausted }

  package var bytesOfNumbers: Int { numbers.byteCount }
  package var byteCount: Int { workers.reduce(numbers.byteCount) { $0 + $1.steps.byteCount } }

  /// Whether the specification's code has run less than once for every 20 explored states.
  package var hardlyRunsCode: Bool {
    20 * workers.reduce(0) { $0 + $1.parts.callCount.pointee } < workers.reduce(0) { $0 + $1.exploredStates }
  }

  package var statistics: TableStatistics {
    var statistics = TableStatistics()
    statistics.values = numbers.count
    for worker in workers {
      statistics.states += worker.exploredStates
      statistics.lookups += worker.steps.lookups
      statistics.rows += worker.steps.filledRows
    }
    statistics.direct = system.actions.indices.filter { action in workers.contains { $0.ranDirectly[action] } }
      .map { system.actions[$0].name }
    return statistics
  }
}

final class ContentNumbers {
  let messages: MessageNumbers
  let lists: ListNumbers
  private let cores: UnsafeMutablePointer<ValueTable>
  /// Keeps the networks' links alive for `messages`.
  private let layout: Layout
  private let coreLock: Mutex<Void> = Mutex(())
  private let messageLock: Mutex<Void> = Mutex(())
  private let listLock: Mutex<Void> = Mutex(())
  private let hasFailed: Atomic<Bool> = Atomic(false)

  init(_ layout: Layout, observing sets: [Layout.SetSite] = [], maxValues: Int, maxMessages: Int = Int(UInt16.max))
    throws(OutOfMemory)
  {
    var coreBits = Packing.significantBits(layout)
    coreBits.withUnsafeMutableBytes { bytes in
      for network in layout.networks { for byte in network.bytes { bytes[byte] = 0 } }
      for set in sets { bytes.storeBytes(of: 0, toByteOffset: set.offset, as: UInt64.self) }
    }

    let cores = try ValueTable(bits: coreBits, capacity: min(maxValues, 1 << StepCache.numberBits))
    let lists = try? ListNumbers()
    let messages = try? MessageNumbers(layout, observing: sets, capacity: min(maxValues, maxMessages))
    guard let lists, let messages else {
      cores.deallocate()
      lists?.deallocate()
      messages?.deallocate()
      throw OutOfMemory()
    }
    self.layout = layout
    self.cores = .filled(with: cores)
    self.lists = lists
    self.messages = messages
  }

  deinit {
    messages.deallocate()
    lists.deallocate()
    cores.pointee.deallocate()
    cores.deallocate()
  }

  var isExhausted: Bool { hasFailed.load(ordering: .relaxed) }
  var coreCount: Int { cores.pointee.count }
  var count: Int { coreCount + messages.count + lists.count }
  var byteCount: Int { cores.pointee.count * cores.pointee.bytesPerValue + lists.byteCount }

  private func noting<Number>(_ number: Number?) -> Number? {
    if number == nil { hasFailed.store(true, ordering: .relaxed) }
    return number
  }

  // The following methods give a new value a number. They return nil if there is no room for it.

  func core(of state: UnsafePointer<UInt64>) -> Int? {
    if let known = cores.pointee.number(in: state) { return known }

    var number: Int?
    coreLock.withLock { _ in
      number = cores.pointee.number(in: state)
      if number == nil && cores.pointee.count < cores.pointee.capacity { number = cores.pointee.add(state) }
    }
    return noting(number)
  }

  func message(of record: UnsafePointer<UInt64>) -> UInt16? {
    if let known = messages.number(of: record) { return known }

    let link = messages.link(of: record)
    var number: UInt16?
    messageLock.withLock { _ in number = messages.add(record, link: link) }
    return noting(number)
  }

  func list(_ list: MessageList) -> Int? {
    let hash = list.hash
    var number = lists.number(of: list, hash: hash)
    guard number == nil else { return number }

    _ = addingLists {
      number = lists.add(list, hash: hash)
      return number != nil
    }
    return number
  }

  /// Runs a body that adds lists, and that returns whether there was room for them.
  func addingLists(_ body: () -> Bool) -> Bool {
    var hasRoom = false
    listLock.withLock { _ in hasRoom = body() }
    if !hasRoom { hasFailed.store(true, ordering: .relaxed) }
    return hasRoom
  }

  func hash(ofCore core: Int) -> UInt64 { cores.pointee.hash(of: core) }

  /// The state's words must be zero.
  func write(core: Int, to state: UnsafeMutablePointer<UInt64>) { cores.pointee.write(core, to: state) }
}
