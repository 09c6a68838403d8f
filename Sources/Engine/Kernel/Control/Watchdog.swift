internal import CDistCheckEngine
import DistCheckRuntime
import DistCheckSystem

/// A thread that watches for signals and the deadline during a search. It tells the workers through a flag in
/// `SearchControl`.
///
/// After a request to stop, workers get a moment to finish their current work, so that a checkpoint can be written.
/// After that they abandon it. A worker that is still stuck in the same evaluation of the specification is forced out
/// of it.
package final class Watchdog {
  private static let tick = 50
  /// The grace period, in watchdog ticks, between a stop request and the workers abandoning their work. A single
  /// evaluation gets the same time to finish.
  private static let patience = 8
  /// The ticks for a speculative evaluation.
  private static let speculationPatience: Int32 = 20

  private let shared: UnsafeMutablePointer<Shared>
  private var thread: SystemThread?
  /// Identifies the search that the workers belong to; see `ce_work_for`.
  package let identity: UInt64

  private struct Shared {
    let condition = ConditionVariable()
    var isOver = false
    let control: UnsafeMutablePointer<SearchControl>
    let deadline: ContinuousClock.Instant?
    let identity: UInt64
    let maxResidentBytes: Int
    let obeysInterrupts: Bool
  }

  /// - Parameter maySpeculate: Whether the search may set `SearchControl.isSpeculating`.
  package init(
    _ control: UnsafeMutablePointer<SearchControl>, deadline: ContinuousClock.Instant?, maxResidentBytes: Int = .max,
    obeysInterrupts: Bool = true, maySpeculate: Bool = false
  ) {
    identity = UInt64(UInt(bitPattern: control))
    shared = .copying([
      Shared(
        control: control, deadline: deadline, identity: identity, maxResidentBytes: maxResidentBytes,
        obeysInterrupts: obeysInterrupts)
    ])
    // A search that is called as a library and has no deadline usually needs no watchdog.
    guard deadline != nil || maySpeculate || ce_catches_interrupts() else { return }
    thread = SystemThread { [shared] in Watchdog.main(shared) }
  }

  package func end() {
    guard let thread else { return }
    shared.pointee.condition.lock()
    shared.pointee.isOver = true
    shared.pointee.condition.broadcast()
    shared.pointee.condition.unlock()
    thread.join()
    self.thread = nil
  }

  deinit {
    end()
    shared.deinitialize(count: 1)
    shared.deallocate()
  }

  private static func main(_ shared: UnsafeMutablePointer<Shared>) {
    let control = shared.pointee.control
    var ticksSinceStop = 0
    var phase = control.pointee.phase

    shared.pointee.condition.lock()
    while !shared.pointee.isOver {
      if ce_interrupted() && shared.pointee.obeysInterrupts { control.pointee.request(.interrupt) }
      if shared.pointee.maxResidentBytes != .max && ce_memory_footprint() > shared.pointee.maxResidentBytes {
        control.pointee.request(.memory)
      }
      if let deadline = shared.pointee.deadline, ContinuousClock.now >= deadline { control.pointee.request(.timeout) }
      if phase != control.pointee.phase {
        phase = control.pointee.phase
        ticksSinceStop = 0
      }
      if control.pointee.isStopped {
        ticksSinceStop += 1
        if ticksSinceStop == patience { control.pointee.leave() }
        if ticksSinceStop > 1 { ce_free_endless(shared.pointee.identity, Int32(patience)) }
      } else if control.pointee.isSpeculating {
        ce_free_endless(shared.pointee.identity, speculationPatience)
      }

      var wait = Duration.milliseconds(tick)
      if let deadline = shared.pointee.deadline, !control.pointee.isStopped {
        wait = max(.zero, min(wait, deadline - ContinuousClock.now))
      }
      _ = shared.pointee.condition.wait(atMost: wait)
    }
    shared.pointee.condition.unlock()
  }
}
