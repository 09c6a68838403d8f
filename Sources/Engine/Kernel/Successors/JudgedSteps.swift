internal import CDistCheckEngine
import DistCheckRuntime

/// Enumerates the steps of single states, and evaluates conditions on each step, without reference counting. Each
/// thread needs its own.
///
/// If the state has counters, evaluating a step property normally recomputes all successors of the source state
/// (`judgingSteps`). This type avoids that by evaluating the conditions before the counters are renumbered.
package struct JudgedSteps {
  private final class Action {
    let expand: ActionTable.Expand
    init(_ expand: @escaping ActionTable.Expand) { self.expand = expand }
  }

  private final class Condition {
    let holds: (UnsafeRawPointer, UnsafeRawPointer) -> Bool
    init(_ holds: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Bool) { self.holds = holds }
  }

  private static var capacity: Int { 16 }
  /// Whether the caller still has to renumber the counters in each successor.
  package let areUnnumbered: Bool
  private let memory: ScratchMemory = ScratchMemory()
  private let actions: UnsafeMutableBufferPointer<Unmanaged<Action>>
  private let conditions: UnsafeMutableBufferPointer<Unmanaged<Condition>>
  private let words: Int
  private let successors: UnsafeMutablePointer<UInt64>
  private let ordinals: UnsafeMutablePointer<UInt32>

  /// Uses the step properties and the step atoms of the temporal properties as the conditions.
  package init(_ system: TransitionSystem) {
    let areUnnumbered = system.renumbersLast
    self.areUnnumbered = areUnnumbered
    actions = memory.copy(
      of: system.actions.map { .passRetained(areUnnumbered ? Action($0.unnumbered!) : Action($0.expand)) })
    let atoms = system.properties.flatMap { ((areUnnumbered ? $0.writtenPredicate : nil) ?? $0.predicate).atoms }
    conditions = memory.copy(
      of: atoms.compactMap { if case .step(let holds) = $0 { .passRetained(Condition(holds)) } else { nil } })
    words = system.layout.words
    successors = memory.zeros(Self.capacity * words)
    ordinals = memory.allocate(Self.capacity)
  }

  package func deallocate() {
    for action in actions { action.release() }
    for condition in conditions { condition.release() }
    memory.deallocate()
  }

  /// - Parameter body: Receives a successor whose unused payload bytes are not cleared, and a hash of the conditions
  ///   that are false. The hash is 0 exactly if all conditions are true.
  package func forEach(
    of state: UnsafePointer<UInt64>, _ body: (_ action: Int, UnsafeMutablePointer<UInt64>, _ failures: UInt64) -> Void
  ) {
    for action in 0..<actions.count {
      var next = 0
      while next >= 0 {
        var buffer = SuccessorBuffer(next: successors, room: Self.capacity, stride: 8 &* words, ordinals: ordinals)
        ce_enter()
        next = actions[action]._withUnsafeGuaranteedRef { $0.expand(state, &buffer, next, .max) }
        ce_leave()
        for k in 0..<Self.capacity &- buffer.room {
          let successor = successors + k &* words
          body(action, successor, failures(state, successor))
        }
      }
    }
  }

  private func failures(_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> UInt64 {
    var failures: UInt64 = 0
    ce_enter()
    for index in 0..<conditions.count where !conditions[index]._withUnsafeGuaranteedRef({ $0.holds(before, after) }) {
      failures = mix(failures, UInt64(index + 1)) | 1
    }
    ce_leave()
    return failures
  }
}

extension TransitionSystem {
  /// Whether renumbering counters is the only change that is made to a successor after the action has run.
  package var renumbersLast: Bool {
    renumber != nil && reductions.abstractView == nil && reductions.flawOfView == nil && reductions.deadFields.isEmpty
      && actions.allSatisfy { $0.unnumbered != nil && $0.bare != nil }
  }
}
