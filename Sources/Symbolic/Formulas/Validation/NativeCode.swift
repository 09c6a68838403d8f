import DistCheckKernel

/// Runs the compiled code of a specification, in one state at a time.
package final class NativeCode {
  let system: TransitionSystem
  /// Where the successors are that ``run(_:_:from:)`` has found.
  let memory: StepMemory
  /// The result of a call. It is behind a pointer, since an evaluation error leaves the code by a jump.
  private let result: UnsafeMutablePointer<Int> = .allocate(capacity: 1)

  /// - Parameter room: For how many instances of an action there is room.
  package init(_ system: TransitionSystem, room: Int = 64) {
    self.system = system
    memory = StepMemory(system, room: room)
  }

  deinit { result.deallocate() }

  /// An evaluation error. Many states here are unreachable, so nothing is printed about it.
  package struct Failure: Error {}

  /// - Parameter body: Sets the result.
  private func attempt(_ body: @escaping () -> Void) throws(Failure) {
    result.pointee = .min
    ignoringTraps(body)
    if result.pointee == .min { throw Failure() }
  }

  /// Tries some instances of an action, up to as many as there is room for.
  ///
  /// - Returns: -1 when it has tried them all, or where to go on when there was no more room.
  @discardableResult
  func run(_ action: ActionTable, _ instances: Range<Int>, from state: [UInt64]) throws(Failure) -> Int {
    memory.begin(from: state)
    try attempt { [result, source = memory.source, buffer = memory.buffer] in
      result.pointee = action.expand(source, buffer, instances.lowerBound, instances.upperBound)
    }
    return result.pointee
  }

  /// Nil where it is not enabled.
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

  /// The first states that a search comes to.
  package func reachedStates(atMost limit: Int, isStopped: () -> Bool) -> [[UInt64]] {
    withoutActuallyEscaping(isStopped) { isStopped in
      let reached = ReachedStates(system, isStopped: isStopped)
      reached.explore(atMost: limit)
      return Array(reached.states.prefix(limit))
    }
  }

  package typealias Choice = Path.Choice

  /// The steps from a state: none outside of the state constraint, and none for instances that fail.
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
        // One of them fails, but it is not known which.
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

  /// A step that violates an invariant or a property of steps, or makes its evaluation fail.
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
