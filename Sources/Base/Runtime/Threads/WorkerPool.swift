internal import CDistCheckEngine
import DistCheckSystem

/// A pool of threads that run one task together. All start it at the same time, and it is done when the last one
/// finishes.
///
/// The thread that calls `run` is worker 0. The other threads are created on first use, so that a small search does not
/// pay for them, and they sleep between tasks.
package final class WorkerPool {
  package let count: Int
  /// The ID of the search that the worker threads are assigned to; see `ce_work_for`.
  package var identity: UInt64 = 0
  private let shared: UnsafeMutablePointer<Shared> = .filled(with: Shared())
  private var threads: [SystemThread] = []
  private let condition = ConditionVariable()

  private struct Shared {
    /// The number of tasks handed out so far. A worker starts when it sees a new number.
    var round = 0
    var working = 0
    var isOver = false
    var body: ((Int) -> Void)?
    var gainedTime = Duration.zero
    var parallelTime = Duration.zero
    var lostExchanges = 0
  }

  // Read these statistics only while no task is running; see `Contention`.
  package var rendezvousCount: Int { shared.pointee.round }
  package var lostExchanges: Int { shared.pointee.lostExchanges }
  /// The total working time of the other workers, minus the time that the first worker has waited for them.
  package var gainedTime: Duration { shared.pointee.gainedTime }
  /// The total duration of the tasks that ran on all workers.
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

  /// - Parameters:
  ///   - alone: Whether to run only worker 0, because there is too little work to wake the others.
  ///   - whileWaiting: Called periodically by worker 0 while it waits for the others, to report progress.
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

  /// The results are in the order of the workers.
  package func map<Value>(_ body: (_ worker: Int) -> Value) -> [Value] {
    [Value](unsafeUninitializedCapacity: count) { results, initialized in
      run { [results] worker in results.initializeElement(at: worker, to: body(worker)) }
      initialized = count
    }
  }

  /// Divides `0..<count` into ranges of at most `step` elements, and distributes them among the workers.
  ///
  /// - Parameter body: Receives a worker and a range. If it returns false, no worker takes another range.
  /// - Returns: Whether all ranges were completed.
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
