internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// The actions and predicates of a system as code addresses, each with its instrumented copy.
///
/// These actions do not renumber counters, so step properties are evaluated on the successor before renumbering.
///
/// Calling by address avoids reference counting, so the workers do not slow each other down.
final class TracedSystem {
  struct Function {
    var plain: Closure
    var instrumented: Closure
  }

  struct Action {
    var expand: Function
    var instanceCount: Closure
  }

  struct Predicate {
    var holds: Function
    /// The predicate's index among the properties; nil for the constraint.
    var property: Int?
    /// The predicate's value when there is nothing to report.
    var isUsuallyTrue = true
  }

  let actions: UnsafeMutableBufferPointer<Action>
  /// All predicates to evaluate, with the state constraint first and the step properties last.
  let predicates: UnsafeMutableBufferPointer<Predicate>
  let firstStepProperty: Int
  /// Keeps the contexts of the closures alive.
  let system: TransitionSystem
  let sample: StepSample
  private let wrappers: [ActionTable]

  /// - Parameter goals: The indices of the goals that have no witness yet.
  /// - Throws: `TableObstacle` if an action or a predicate has no instrumented copy.
  init(_ system: TransitionSystem, goals: [Int], isTracedByHand: Bool) throws(TableObstacle) {
    guard isTracedByHand || ce_is_instrumented() else { throw .notInstrumented }

    sample = system.sample ?? StepSample(system)
    let checks = PropertyChecks(system)
    var predicates: [Predicate] = []
    let steps = checks.steps.map { check -> (holds: Closure, index: Int) in
      guard case .step(let written)? = system.properties[check.index].writtenPredicate else {
        return (Closure(ofStep: check.holds), check.index)
      }
      return (Closure(ofStep: written), check.index)
    }
    func add(_ plain: Closure, _ property: Int?, isUsuallyTrue: Bool = true) throws(TableObstacle) {
      guard let instrumented = isTracedByHand ? plain : plain.instrumented else {
        throw .untraceable(property.map { .property($0) } ?? .constraint, in: system)
      }
      predicates.append(
        Predicate(
          holds: Function(plain: plain, instrumented: instrumented), property: property, isUsuallyTrue: isUsuallyTrue))
    }

    let wrappers = try system.actions.enumerated().map { index, action throws(TableObstacle) in
      guard let instrumented = isTracedByHand ? action : Self.instrumentedCopy(of: action, in: system) else {
        throw .untraceable(.action(index), in: system)
      }
      return instrumented
    }

    try add(Closure(of: system.isWithinConstraint), nil)
    for invariant in checks.invariants { try add(Closure(of: invariant.holds), invariant.index) }
    for goal in checks.goals where goals.contains(goal.index) {
      try add(Closure(of: goal.holds), goal.index, isUsuallyTrue: false)
    }
    for step in steps { try add(step.holds, step.index) }

    self.system = system
    self.wrappers = wrappers
    self.predicates = .copy(of: predicates)
    firstStepProperty = predicates.count - checks.steps.count
    actions = .copy(
      of: zip(system.actions, wrappers).map { action, wrapper in
        let plain = system.renumber == nil ? Closure(of: action.expand) : Closure(of: action.unnumbered!)
        return Action(
          expand: Function(plain: plain, instrumented: plain.instrumented ?? Closure(of: wrapper.expand)),
          instanceCount: Closure(ofCount: action.instanceCount))
      })
  }

  /// - Parameter function: The number of an action, or the count of actions plus the number of a predicate.
  func part(of function: Int) -> SpecificationPart {
    guard function >= actions.count else { return .action(function) }
    return predicates[function - actions.count].property.map { .property($0) } ?? .constraint
  }

  /// For each action, the offsets of the bytes that it changes in any of the given states.
  func writes(in states: [[UInt64]]) -> [Set<Int>] {
    let scan = SuccessorScan(system)
    let packing = system.packing
    defer { scan.deallocate() }
    let changes = UnsafeMutableBufferPointer.copy(
      of: Array(repeating: 0 as UInt64, count: actions.count * packing.stateWords))
    defer { changes.deallocate() }

    // Ignore evaluation errors here. The search will hit them again and report them.
    ignoringTraps {
      for state in states {
        scan.forEachSuccessor(of: state) { choice, successor in
          for word in state.indices { changes[choice.action * state.count + word] |= state[word] ^ successor[word] }
          return true
        }
      }
    }

    packing.clearPadding(changes.baseAddress!, count: actions.count)
    let bytes = UnsafeRawBufferPointer(changes)
    let size = 8 * packing.stateWords
    return actions.indices.map { action in Set((0..<size).filter { bytes[action * size + $0] != 0 }) }
  }

  deinit {
    actions.deallocate()
    predicates.deallocate()
  }

  /// Returns a version of an action that can be traced. The code for the fault budget belongs to the engine and has no
  /// instrumented copy. So the budget wraps the action's instrumented copy, and declares its own reads.
  private static func instrumentedCopy(of action: ActionTable, in system: TransitionSystem) -> ActionTable? {
    guard system.renumber == nil || action.unnumbered != nil && action.bare != nil else { return nil }
    guard let limits = system.faultLimits else {
      if let bare = action.bare { return Closure(of: bare).instrumented.map { _ in action } }
      return Closure(of: action.expand).instrumented.map { _ in action }
    }

    // `flatMap` would wrap the closure in another closure, which has no instrumented copy.
    guard let plain = action.bare, let expand = Closure(of: plain).instrumented else { return nil }
    var instrumented = action
    instrumented.expand = { expand.expand($0, $1, $2, $3) }
    // Bypass an unlimited fault budget only after it has recorded the first fault of this kind.
    let isUnlimited = limits.allowsAnyNumber(of: action.fault) && limits.allowsAnyNumber(of: action.secondFault)
    if isUnlimited && action.fault.map(limits.hasHappened) ?? true {
      instrumented.fault = nil
      instrumented.isFaulty = nil
    } else if let plain = action.isFaulty, !action.isFaultyByOrdinal {
      if let isFaulty = Closure(ofInstance: plain).instrumented {
        instrumented.isFaulty = { isFaulty.call($0.word, $1.word) & 1 == 1 }
      } else if action.fault != .duplication || action.messageOffset == nil {
        // Give up, since `isFaulty` cannot be traced. A program's receiving step is exempt: its `isFaulty` reads only
        // the transport, which the action reads anyway.
        return nil
      }
    }

    let offset = system.layout.size - limits.counterCount
    let count = limits.counterCount
    let unlimited = instrumented
    let limited = limits.limiting(instrumented, offset: offset)
    guard instrumented.fault != nil else {
      instrumented.expand = limited
      return instrumented
    }

    instrumented.expand = { state, buffer, first, limit in
      // The fault counts matter only if a fault is enabled.
      var ordinal = unlimited.firstEnabled(in: state, from: first, limit)
      while ordinal >= 0, unlimited.isFaulty?(state, ordinal) == false {
        ordinal = unlimited.firstEnabled(in: state, from: ordinal + 1, limit)
      }
      if ordinal >= 0 { ce_touch(state + offset, count) }
      return limited(state, buffer, first, limit)
    }
    return instrumented
  }
}

extension Closure {
  fileprivate var instrumented: Closure? {
    ce_instrumented_copy(UnsafeRawPointer(bitPattern: code)).map {
      Closure(code: UInt(bitPattern: $0), context: context)
    }
  }

  /// The buffer is on the stack, so its taints are cleared first. Otherwise instrumented code would mistake stale
  /// taints for reads of the state.
  @inline(__always)
  func expand(_ state: UnsafeRawPointer, _ buffer: UnsafeMutablePointer<SuccessorBuffer>, _ first: Int, _ limit: Int)
    -> Int
  {
    ce_clear_taints(buffer, MemoryLayout<SuccessorBuffer>.size)
    ce_clear_taints(buffer.pointee.ordinals, MemoryLayout<UInt32>.size)
    return Int(truncatingIfNeeded: call(state.word, UnsafeRawPointer(buffer).word, first.word, limit.word))
  }
}
