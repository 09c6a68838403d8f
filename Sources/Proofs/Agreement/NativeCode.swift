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
    var reached = system.initialStates
    var known = Set(reached)
    var next = 0
    while next < reached.count, reached.count < limit, !isStopped() {
      let state = reached[next]
      next += 1
      guard (try? holds(system.isWithinConstraint, in: state)) == true else { continue }
      for action in system.actions {
        let count = state.withUnsafeBytes { action.instanceCount($0.baseAddress!) }
        forEachSuccessor(of: state, action, 0..<count) { found in
          if known.insert(found).inserted { reached.append(found) }
          return reached.count < limit
        }
      }
    }
    return Array(reached.prefix(limit))
  }

  /// Goes through the successors of a state under some instances of an action, until it is told to end. Instances that fail
  /// have none.
  private func forEachSuccessor(
    of state: [UInt64], _ action: ActionTable, _ instances: Range<Int>, _ body: ([UInt64]) -> Bool
  ) {
    var first = instances.lowerBound
    while first >= 0, first < instances.upperBound {
      do throws(SpecificationFault) {
        first = try run(action, first..<instances.upperBound, from: state)
        for index in 0..<memory.count where !body(system.canonical(memory.words(index))) { return }
      } catch {
        // One of them fails. Those before it are known, but not which one it is.
        for instance in first..<instances.upperBound {
          if let found = try? successor(of: state, action, instance), !body(found) { return }
        }
        return
      }
    }
  }
}
