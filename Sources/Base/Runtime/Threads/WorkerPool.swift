internal import CDistCheckEngine
import DistCheckSystem

/// Threads that work on the same thing: all begin it together, and it is done when the last one is.
///
/// The thread that calls `run` is worker 0. The others are made when they are first wanted and wait in between, so that
/// a small search pays for no thread.
package final class WorkerPool {
  package let count: Int
  /// Identifies the search that the workers serve, see `ce_work_for`.
  package var identity: UInt64 = 0
  private let shared: UnsafeMutablePointer<Shared> = .filled(with: Shared())
  private var threads: [SystemThread] = []
  private let condition = ConditionVariable()

  private struct Shared {
    /// How many times work was handed out; a worker that sees a new number begins.
    var round = 0
    var working = 0
    var isOver = false
    var body: ((Int) -> Void)?
    var gainedTime = Duration.zero
    var parallelTime = Duration.zero
    var lostExchanges = 0
  }

  // To be read while no work is handed out; see `Contention`.
  package var rendezvousCount: Int { shared.pointee.round }
  package var lostExchanges: Int { shared.pointee.lostExchanges }
  /// How long the others have worked, less the time that the first worker has waited for them.
  package var gainedTime: Duration { shared.pointee.gainedTime }
  /// How long work was handed out to all workers.
  package var parallelTime: Duration { shared.pointee.parallelTime }

  package init(count: Int) { self.count = max(1, count) }

  deinit {
    condition.withLock {
      shared.pointee.isOver = true
      condition.broadcast()
    }
    for thread in threads { thread.join() }
    shared.deinitialize(count: 1).deallocate()
  }

  /// Has every worker run the body with its number, and waits for all of them.
  ///
  /// - Parameters:
  ///   - alone: Only worker 0 runs, where the work is too little to wake the others for.
  ///   - whileWaiting: Called now and then by worker 0 when nothing is left for it: to tell how it goes.
  package func run(alone: Bool = false, whileWaiting: (() -> Void)? = nil, _ body: (Int) -> Void) {
    let identity = identity
    func work(_ worker: Int) {
      let before = ce_work_for(identity)
      body(worker)
      _ = ce_work_for(before)
    }
    if alone || count == 1 { return work(0) }
    withoutActuallyEscaping(work) { body in
      startThreads()
      let start = ContinuousClock.now
      condition.withLock {
        shared.pointee.body = body
        shared.pointee.working = count - 1
        shared.pointee.round += 1
        condition.broadcast()
      }
      body(0)
      let done = ContinuousClock.now
      if let whileWaiting {
        while !isDone(within: .milliseconds(1)) { whileWaiting() }
      }
      condition.withLock {
        while shared.pointee.working > 0 { condition.wait() }
        shared.pointee.body = nil
        shared.pointee.gainedTime -= .now - done
        shared.pointee.parallelTime += .now - start
        shared.pointee.lostExchanges += Int(ce_take_lost_exchanges())
      }
    }
  }

  /// Has every worker run the body, and returns the results in the order of the workers.
  package func map<Value>(_ body: (_ worker: Int) -> Value) -> [Value] {
    [Value](unsafeUninitializedCapacity: count) { results, initialized in
      run { [results] worker in results.initializeElement(at: worker, to: body(worker)) }
      initialized = count
    }
  }

  /// Calls the body with ranges of `count` things, each of at most `step`, until all are done.
  ///
  /// - Parameter body: Is given a worker and its range. Where it is false, nobody takes another range.
  /// - Returns: Whether all were done.
  @discardableResult
  package func forEachRange(of count: Int, by step: Int, _ body: (_ worker: Int, _ range: Range<Int>) -> Bool) -> Bool {
    var next: UInt64 = 0
    var isOver: UInt64 = 0
    withUnsafeMutablePointer(to: &next) { next in
      withUnsafeMutablePointer(to: &isOver) { isOver in
        run(alone: count <= 2 * step) { worker in
          while ce_load(isOver) == 0 {
            let first = Int(ce_add(next, 1)) * step
            guard first < count else { return }
            if !body(worker, first..<min(first + step, count)) { ce_store(isOver, 1) }
          }
        }
      }
    }
    return isOver == 0
  }

  private func startThreads() {
    while threads.count < count - 1 {
      let worker = threads.count + 1
      threads.append(SystemThread { [shared, condition] in WorkerPool.serve(as: worker, shared, condition) })
    }
  }

  private static func serve(as worker: Int, _ shared: UnsafeMutablePointer<Shared>, _ condition: ConditionVariable) {
    var round = 0
    condition.lock()
    while true {
      while shared.pointee.round == round && !shared.pointee.isOver {
        condition.wait()
      }
      if shared.pointee.isOver { break }
      round = shared.pointee.round
      let body = shared.pointee.body!
      condition.unlock()
      let time = ContinuousClock().measure { body(worker) }
      condition.lock()
      shared.pointee.gainedTime += time
      shared.pointee.lostExchanges += Int(ce_take_lost_exchanges())
      shared.pointee.working -= 1
      if shared.pointee.working == 0 { condition.broadcast() }
    }
    condition.unlock()
  }

  private func isDone(within time: Duration) -> Bool {
    condition.lock()
    defer { condition.unlock() }
    if shared.pointee.working > 0 { _ = condition.wait(atMost: time) }
    return shared.pointee.working == 0
  }
}
