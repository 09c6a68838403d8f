internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Workers that check one temporal property together, each with what it needs for itself.
final class LivenessWorkerPool<Store: NumberedStore> {
  let members: [Member]
  private let pool: WorkerPool
  private let store: Store
  private let frontierRuns: [FrontierRun]
  /// The next part of the states that nobody has taken yet.
  private let next: UnsafeMutablePointer<UInt64>
  /// Whether nobody is to take another part, and whether the specification has failed.
  private let isOver: UnsafeMutablePointer<UInt64>
  private let hasFailed: UnsafeMutablePointer<UInt64>
  /// Called by the first worker while it waits for others, to tell how it goes.
  private let report: () -> Void

  struct Member {
    let expansion: NumberedExpansion<Store>
    /// The same for all, but which there are becomes known to each on its own way.
    let conditions: FairnessConditions
    /// Called now and then with the bytes in use; true to give up.
    let pause: (Int) -> Bool
  }

  init(
    _ pool: WorkerPool, _ store: Store, _ frontierRuns: [FrontierRun], _ expansions: [NumberedExpansion<Store>],
    report: @escaping () -> Void, pause: @escaping (_ worker: Int, _ bytes: Int) -> Bool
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
        ce_load(isOver) != 0 || pause(worker, $0)
      }
    }
  }

  deinit { next.deallocate() }

  /// Goes through all states, or through those that are given.
  ///
  /// - Parameter visit: Is given a worker and the number of a state. Where it is false, nobody goes on.
  /// - Returns: false where the specification failed meanwhile. What it was doing is left as it was then.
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
