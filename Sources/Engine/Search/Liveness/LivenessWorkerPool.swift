internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Workers that check one temporal property together, each with its own working data.
final class LivenessWorkerPool<Store: NumberedStore> {
  let members: [Member]
  private let pool: WorkerPool
  private let store: Store
  private let frontierRuns: [FrontierRun]
  private let next: UnsafeMutablePointer<UInt64>
  /// Whether workers should stop taking slices, and whether the specification has had an evaluation error.
  private let isOver: UnsafeMutablePointer<UInt64>
  private let hasFailed: UnsafeMutablePointer<UInt64>
  /// Reports progress. The first worker calls it while waiting for the others.
  private let report: () -> Void

  struct Member {
    let expansion: NumberedExpansion<Store>
    /// This member's fairness conditions. All members have the same conditions, but each discovers and numbers them
    /// separately.
    let conditions: FairnessConditions
    /// Called periodically with the bytes in use. Returns true if the worker should give up.
    let shouldStop: (Int) -> Bool
  }

  init(
    _ pool: WorkerPool, _ store: Store, _ frontierRuns: [FrontierRun], _ expansions: [NumberedExpansion<Store>],
    report: @escaping () -> Void, shouldStop: @escaping (_ worker: Int, _ bytes: Int) -> Bool
  ) {
    self.pool = pool
    self.store = store
    self.frontierRuns = frontierRuns
    self.report = report
    next = .filled(with: 0, count: 3)
    hasFailed = next + 1
    let isOver = next + 2
    self.isOver = isOver
    members = expansions.enumerated().map { worker, expansion in
      Member(expansion: expansion, conditions: FairnessConditions(expansion.system)) {
        ce_load(isOver) != 0 || shouldStop(worker, $0)
      }
    }
  }

  deinit { next.deallocate() }

  /// Visits all states, or only the given ones.
  ///
  /// - Parameter visit: Receives a worker and the number of a state. If it returns false, all workers stop.
  /// - Returns: False if the specification had an evaluation error. The interrupted visit is then left unfinished.
  func forEachNumber(among given: [Int]? = nil, _ visit: @escaping (_ worker: Int, _ number: Int) -> Bool) -> Bool {
    for word in [next, isOver, hasFailed] { ce_store(word, 0) }
    pool.run(alone: members.count == 1, whileWaiting: report) { [self] worker in
      guard worker < members.count else { return }
      do throws(EvaluationError) {
        try catchingEvaluationErrors { [self] in
          while ce_load(isOver) == 0 {
            let slice = Int(ce_add(next, 1))
            guard slice < given?.count ?? Store.numberSlices else { return }
            if let given {
              if !visit(worker, given[slice]) { ce_store(isOver, 1) }
              continue
            }
            store.forEachNumber(frontierRuns: frontierRuns, slice: slice, of: Store.numberSlices) { [self] number in
              if !visit(worker, number) { ce_store(isOver, 1) }
              return ce_load(isOver) == 0
            }
          }
        }
      } catch {
        ce_store(hasFailed, 1)
        ce_store(isOver, 1)
      }
    }
    ce_store(isOver, 0)
    return ce_load(hasFailed) == 0
  }
}
