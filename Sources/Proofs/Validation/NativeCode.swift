import DistCheckCore

/// Runs the compiled code of a specification, in one state at a time.
final class NativeCode {
  let system: TransitionSystem
  /// Where the successors are that ``run(_:_:from:)`` has found.
  let memory: StepMemory
  // Behind pointers: a fault of the specification leaves its code by a jump.
  private let truth: UnsafeMutablePointer<Bool>
  private let next: UnsafeMutablePointer<Int>

  /// - Parameter room: For how many instances of an action there is room.
  init(_ system: TransitionSystem, room: Int = 64) {
    self.system = system
    memory = StepMemory(system, room: room)
    truth = .allocate(capacity: 1)
    next = .allocate(capacity: 1)
  }

  deinit {
    truth.deallocate()
    next.deallocate()
  }

  /// Tries some instances of an action, up to as many as there is room for.
  ///
  /// - Returns: -1 when it has tried them all, or where to go on when there was no more room.
  @discardableResult
  func run(_ action: ActionTable, _ instances: Range<Int>, from state: [UInt64]) throws(SpecificationFault) -> Int {
    memory.begin(from: state)
    let (source, buffer, next) = (memory.source, memory.buffer, next)
    try catchingFaults {
      next.pointee = action.expand(source, buffer, instances.lowerBound, instances.upperBound)
    }
    return next.pointee
  }

  /// Nil where it is not enabled.
  func successor(of state: [UInt64], _ action: ActionTable, _ instance: Int) throws(SpecificationFault) -> [UInt64]? {
    try run(action, instance..<instance + 1, from: state)
    return memory.isTaken ? system.canonical(memory.words(0)) : nil
  }

  func holds(
    _ predicate: @escaping (UnsafeRawPointer) -> Bool, in state: [UInt64]
  ) throws(SpecificationFault) -> Bool {
    memory.begin(from: state)
    let (source, truth) = (memory.source, truth)
    try catchingFaults { truth.pointee = predicate(source) }
    return truth.pointee
  }

  /// The first states that a search comes to.
  func reachedStates(atMost limit: Int, isStopped: () -> Bool) -> [[UInt64]] {
    withoutActuallyEscaping(isStopped) { isStopped in
      let reached = ReachedStates(system, isStopped: isStopped)
      reached.explore(atMost: limit)
      return Array(reached.states.prefix(limit))
    }
  }

  typealias Choice = DistCheckCore.Path.Choice

  /// The steps from a state: none outside of the state constraint, and none for instances that fail.
  func successors(of state: [UInt64]) -> [(choice: Choice, state: [UInt64])] {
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

  func instanceCount(of action: ActionTable, in state: [UInt64]) throws(SpecificationFault) -> Int {
    memory.begin(from: state)
    let (source, next) = (memory.source, next)
    try catchingFaults { next.pointee = action.instanceCount(source) }
    return next.pointee
  }

  /// A step that a property of steps does not allow, or after which an invariant is false. Also one where the property fails.
  func step(from state: [UInt64], breaking property: PropertyTable) -> Choice? {
    successors(of: state).first { _, after in
      switch property.predicate {
      case .always(let isTrue): (try? holds(isTrue, in: after)) != true
      case .step(let isAllowed):
        after.withUnsafeBytes { bytes in
          let after = bytes.baseAddress!
          return (try? holds({ isAllowed($0, after) }, in: state)) != true
        }
      default: false
      }
    }?.choice
  }
}
