internal import CDistCheckEngine
import DistCheckRuntime

extension TransitionSystem {
  /// A copy of the system in which faults happen no more often than the budget allows.
  ///
  /// The fault counts are stored after the state, in words that the specification's actions cannot see. Two states that
  /// differ only in these counts are distinct, because different faults can still happen in each.
  ///
  /// - Complexity: One extra state for each fault count with which a state can be reached, and a few instructions per
  ///   successor.
  package func withFaults(_ budget: FaultBudget) -> TransitionSystem {
    let kinds = faultKinds
    if kinds.isEmpty { return self }
    let limits = FaultLimits(kinds, budget)
    let offset = layout.words * 8
    let fields = limits.counters.enumerated().map { index, limit in
      Layout.Field(
        name: "\(index)", offset: index,
        layout: Layout(typeName: "faults", size: 1, stride: 1, kind: .ordinal((0...limit).map { .integer($0) })))
    }

    var system = self
    system.addHiddenField(Layout(typeName: "faults", size: fields.count, stride: fields.count, kind: .record(fields)))
    for (index, action) in actions.enumerated() {
      system.actions[index].expand = limits.limiting(action, offset: offset)
      if faultLimits == nil, let bare = action.bare {
        system.actions[index].bare = bare
      } else if action.unnumbered == nil {
        system.actions[index].bare = action.expand
      }
      guard let expand = action.unnumbered else { continue }
      var unnumbered = action
      unnumbered.expand = expand
      system.actions[index].unnumbered = limits.limiting(unnumbered, offset: offset)
    }

    if let renumber {
      // When counters are renumbered, a step property recomputes the steps from the source state. Those steps must
      // respect the fault budget too.
      system.properties = properties.map { property in
        var written = property
        written.predicate = property.writtenPredicate ?? property.predicate
        return written.judgingSteps(of: system.actions.compactMap(\.unnumbered), system.packing, normalizedBy: renumber)
      }
    }

    system.reductions.relation = nil
    system.faultLimits = limits
    return system
  }

  /// The kinds of faults that the system has, in the order of their first action.
  package var faultKinds: [FaultKind] { actions.compactMap(\.fault).withoutRepetitions }
}

/// Enforces a fault budget in one system, and records the kinds of faults that it has refused.
///
/// The counters follow the state, one byte each. There is one for each kind that has a limit, and one for the total.
package final class FaultLimits: @unchecked Sendable {
  package let budget: FaultBudget
  package let kinds: [FaultKind]
  /// The limit of each counter.
  package let counters: [Int]
  /// The offset of each kind's counter. A kind has no counter if the budget allows none or any number of its faults.
  private let counterOffsets: [Int?]
  private let totalOffset: Int?
  /// Bit k is set once a fault of kind k has been refused, and `takenBit(k)` once one has happened. Threads only ever
  /// set bits.
  private let refusals: UnsafeMutablePointer<UInt64> = .copying([0])

  init(_ kinds: [FaultKind], _ budget: FaultBudget) {
    precondition(kinds.count <= 64, "there are more than 64 kinds of faults")
    self.kinds = kinds
    self.budget = budget
    var counters: [Int] = []
    counterOffsets = kinds.map { kind in
      let limit = budget.limit(of: kind)
      guard limit > 0 && limit <= FaultBudget.maxOfOneKind else { return nil }
      counters.append(limit)
      return counters.count - 1
    }
    totalOffset = budget.total <= FaultBudget.maxOfOneKind ? counters.count : nil
    if totalOffset != nil { counters.append(budget.total) }
    self.counters = counters
  }

  deinit { refusals.deallocate() }

  /// The kinds of faults that the budget has prevented at least once.
  package var refusedKinds: [FaultKind] {
    kinds.indices.filter(isRefused).map { kinds[$0] }
  }

  /// The refused kinds as a bit mask, which the ranks of a distributed search exchange.
  package var refusedBits: UInt64 { ce_load(refusals) }
  package func refuse(bits: UInt64) { _ = ce_or(refusals, bits) }

  /// Whether a search has taken a fault of this kind. With more than 32 kinds, the answer is assumed to be yes.
  package func hasHappened(_ fault: FaultKind) -> Bool {
    kinds.firstIndex(of: fault).map { takenBit($0) & ~refusedBits == 0 } ?? false
  }

  private func takenBit(_ kind: Int) -> UInt64 { kinds.count > 32 ? 0 : 1 << UInt64(32 + kind) }

  package var counterCount: Int { counters.count }

  /// Whether faults of this kind are neither counted nor refused. That is also true of steps that are not faults.
  package func allowsAnyNumber(of fault: FaultKind?) -> Bool {
    guard let fault, let kind = kinds.firstIndex(of: fault) else { return true }
    return totalOffset == nil && counterOffsets[kind] == nil && budget.limit(of: fault) > 0
  }

  /// Wraps an action's `expand` function so that its faults count against the fault budget.
  package func limiting(_ action: ActionTable, offset: Int) -> ActionTable.Expand {
    let expand = action.expand
    let words = (counters.count + 7) / 8

    @inline(__always)
    func copyCounts(from state: UnsafeRawPointer, to successor: UnsafeMutableRawPointer) {
      if words == 1 {
        (successor + offset).storeBytes(of: (state + offset).load(as: UInt64.self), as: UInt64.self)
      } else if words > 1 {
        (successor + offset).copyMemory(from: state + offset, byteCount: 8 * words)
      }
    }

    guard let fault = action.fault, let kind = kinds.firstIndex(of: fault) else {
      return { state, buffer, first, limit in
        let start = buffer.pointee.next
        let room = buffer.pointee.room
        let next = expand(state, buffer, first, limit)
        for k in 0..<room &- buffer.pointee.room {
          copyCounts(from: state, to: start + k &* buffer.pointee.stride)
        }
        return next
      }
    }

    // Copy these values into locals, so that threads do not contend for reference counts in the closure below.
    let isAlwaysFault = action.isFaulty == nil
    let isFaulty = action.isFaulty ?? { _, _ in true }
    let hasOutcomes = action.outcomes != nil
    let taken = takenBit(kind)
    let allowance = Allowance(
      isAny: budget.limit(of: fault) > 0, own: counterOffsets[kind].map { (offset + $0, counters[$0]) },
      total: totalOffset.map { (offset + $0, counters[$0]) })
    // The second fault must fit into the budget that remains after the first.
    let second = action.secondFault.flatMap(kinds.firstIndex).map { other in
      Allowance(
        isAny: budget.limit(of: kinds[other]) > 0,
        own: counterOffsets[other].map { (offset + $0, counters[$0] - (other == kind ? 1 : 0)) },
        total: totalOffset.map { (offset + $0, counters[$0] - 1) })
    }

    return { [self] state, buffer, first, limit in
      if second?.isLeft(in: state) == false { return -1 }
      func taking(_ first: Int, _ limit: Int) -> Int {
        let before = buffer.pointee
        let next = expand(state, buffer, first, limit)
        for k in 0..<before.room &- buffer.pointee.room {
          let successor = before.next + k &* before.stride
          copyCounts(from: state, to: successor)
          guard isFaulty(state, Int(before.ordinals[k])) else { continue }
          allowance.take(in: successor)
          second?.take(in: successor)
          if taken & ~ce_load(refusals) != 0 { _ = ce_or(refusals, taken) }
        }
        return next
      }
      // Calling `action.firstEnabled` instead would add reference counting to this hot path.
      func firstEnabled(from first: Int) -> Int {
        var full = buffer.pointee
        full.room = 0
        return expand(state, &full, first, limit)
      }

      if allowance.isLeft(in: state) { return taking(first, limit) }
      // The effect of a fault that cannot happen is not evaluated, since it may fail.
      if isAlwaysFault {
        // The guard only needs to be evaluated until the first refusal has been recorded.
        if !isRefused(kind) && firstEnabled(from: first) >= 0 { refuse(kind) }
        return -1
      }

      var ordinal = firstEnabled(from: first)
      while ordinal >= 0 {
        if isFaulty(state, ordinal) {
          refuse(kind)
        } else if taking(ordinal, ordinal &+ 1) >= 0 {
          return ordinal
        }
        ordinal = firstEnabled(from: hasOutcomes ? action.ordinal(after: ordinal, in: state) : ordinal &+ 1)
      }
      return -1
    }
  }

  /// The counters that limit one kind of faults, by their offsets in a state.
  private struct Allowance {
    var isAny: Bool
    var own: (offset: Int, limit: Int)?
    var total: (offset: Int, limit: Int)?

    func isLeft(in state: UnsafeRawPointer) -> Bool {
      let counts = state.assumingMemoryBound(to: UInt8.self)
      if let total, counts[total.offset] >= total.limit { return false }
      if let own, counts[own.offset] >= own.limit { return false }
      return isAny
    }

    func take(in state: UnsafeMutableRawPointer) {
      let counts = state.assumingMemoryBound(to: UInt8.self)
      if let own { counts[own.offset] &+= 1 }
      if let total { counts[total.offset] &+= 1 }
    }
  }

  private func isRefused(_ kind: Int) -> Bool { ce_load(refusals) >> UInt64(kind) & 1 == 1 }

  private func refuse(_ kind: Int) { if !isRefused(kind) { _ = ce_or(refusals, 1 << UInt64(kind)) } }
}
