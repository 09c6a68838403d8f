import DistCheckKernel

/// Runs the compiled code of a specification, in one state at a time.
package final class NativeCode {
  let system: TransitionSystem
  let memory: StepMemory
  /// The result of a call. It is stored behind a pointer, since an evaluation error exits the code with a non-local
  /// jump.
  private let result: UnsafeMutablePointer<Int> = .allocate(capacity: 1)

  /// `room` is the number of successors that one run can store.
  package init(_ system: TransitionSystem, room: Int = 64) {
    self.system = system
    memory = StepMemory(system, room: room)
  }

  deinit { result.deallocate() }

  /// An evaluation error in the specification's code. It is not printed, because many of the states that are tested are
  /// unreachable.
  package struct Failure: Error {}

  private func attempt(_ body: @escaping () -> Void) throws(Failure) {
    result.pointee = .min
    ignoringTraps(body)
    if result.pointee == .min { throw Failure() }
  }

  /// Runs a range of an action's instances, until the successor buffer is full.
  ///
  /// - Returns: -1 if all instances were tried, or else the instance at which to continue.
  @discardableResult
  func run(_ action: ActionTable, _ instances: Range<Int>, from state: [UInt64]) throws(Failure) -> Int {
    memory.begin(from: state)
    try attempt { [result, source = memory.source, buffer = memory.buffer] in
      result.pointee = action.expand(source, buffer, instances.lowerBound, instances.upperBound)
    }
    return result.pointee
  }

  /// Nil if the instance is not enabled.
  package func successor(of state: [UInt64], _ action: ActionTable, _ instance: Int) throws(Failure)
    -> [UInt64]?
  {
    try run(action, instance..<instance + 1, from: state)
    return memory.isTaken ? system.canonical(memory.words(0)) : nil
  }

  package func holds(
    _ predicate: @escaping (UnsafeRawPointer) -> Bool, in state: [UInt64]
  ) throws(Failure) -> Bool {
    memory.begin(from: state)
    try attempt { [result, source = memory.source] in result.pointee = predicate(source) ? 1 : 0 }
    return result.pointee == 1
  }

  package func reachedStates(atMost limit: Int, isStopped: () -> Bool) -> [[UInt64]] {
    withoutActuallyEscaping(isStopped) { isStopped in
      let reached = ReachedStates(system, isStopped: isStopped)
      reached.explore(atMost: limit)
      return Array(reached.states.prefix(limit))
    }
  }

  package typealias Choice = Path.Choice

  /// The steps from a state. A state outside the state constraint has none, and instances that fail are skipped.
  package func successors(of state: [UInt64]) -> [(choice: Choice, state: [UInt64])] {
    guard (try? holds(system.isWithinConstraint, in: state)) == true else { return [] }
    var found: [(choice: Choice, state: [UInt64])] = []
    for (index, action) in system.actions.enumerated() {
      let count = (try? instanceCount(of: action, in: state)) ?? 0
      var first = 0
      while first >= 0, first < count {
        if let next = try? run(action, first..<count, from: state) {
          found += (0..<memory.count).map {
            (Choice(action: index, ordinal: Int(memory.ordinals[$0])), system.canonical(memory.words($0)))
          }
          first = next
          continue
        }
        // Some instance fails, but we do not know which, so try them one by one.
        found += (first..<count).compactMap { ordinal in
          (try? successor(of: state, action, ordinal)).map { (Choice(action: index, ordinal: ordinal), $0) }
        }
        break
      }
    }
    return found
  }

  func instanceCount(of action: ActionTable, in state: [UInt64]) throws(Failure) -> Int {
    memory.begin(from: state)
    try attempt { [result, source = memory.source] in result.pointee = action.instanceCount(source) }
    return result.pointee
  }

  /// A step that violates an invariant or a step property, or makes its evaluation fail.
  package func step(from state: [UInt64], breaking property: PropertyTable) -> Choice? {
    successors(of: state).first { _, after in
      switch property.predicate {
      case .always(let isTrue): (try? holds(isTrue, in: after)) != true
      case .step(let isAllowed): (try? holds({ isAllowed($0, after) }, in: state)) != true
      default: false
      }
    }?.choice
  }
}
