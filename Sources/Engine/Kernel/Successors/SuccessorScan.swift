public import CDistCheckEngine

/// Enumerates the successors of single states, for walks, traces and other tasks that are not a full search.
///
/// A full search uses `Expander` instead, which works on blocks of states. `NumberedExpansion` expands stored states,
/// many successors at a time.
@usableFromInline
package struct SuccessorScan {
  @inlinable package static var capacity: Int { 64 }

  @usableFromInline let system: TransitionSystem
  @usableFromInline let words: Int
  @usableFromInline package let successors: UnsafeMutablePointer<UInt64>
  @usableFromInline package let ordinals: UnsafeMutablePointer<UInt32>

  package init(_ system: TransitionSystem) {
    self.system = system
    words = system.layout.words
    successors = .allocate(capacity: Self.capacity * words)
    // Zero the buffer, because the specification may never write the trailing bytes of a state's last word.
    successors.initialize(repeating: 0, count: Self.capacity * words)
    ordinals = .allocate(capacity: Self.capacity)
  }

  package func deallocate() {
    successors.deallocate()
    ordinals.deallocate()
  }

  /// Calls the body with each successor under one action, in the order of exploration, until it returns false.
  ///
  /// - Returns: Whether the body has seen all of them.
  @inlinable @inline(__always) @discardableResult
  package func forEachSuccessor(
    of state: UnsafePointer<UInt64>, action: Int, _ body: (Path.Choice, UnsafePointer<UInt64>) -> Bool
  ) -> Bool {
    var next = 0
    repeat {
      var buffer = SuccessorBuffer(
        next: UnsafeMutableRawPointer(successors), room: Self.capacity, stride: words &* 8, ordinals: ordinals)
      ce_enter()
      next = system.actions[action].expand(state, &buffer, next, Int.max)
      ce_leave()
      let count = Self.capacity &- buffer.room
      system.packing.clearUnusedPayloads(successors, count: count)
      for k in 0..<count {
        if !body(Path.Choice(action: action, ordinal: Int(ordinals[k])), successors + k &* words) { return false }
      }
    } while next >= 0
    return true
  }

  /// Calls the body with each successor, in the order of exploration, until it returns false.
  ///
  /// - Parameter action: The only action to try, or nil for all actions.
  @inlinable
  package func forEachSuccessor(
    of state: [UInt64], action: Int? = nil, _ body: (Path.Choice, UnsafePointer<UInt64>) -> Bool
  ) {
    for action in action.map({ $0..<$0 + 1 }) ?? system.actions.indices {
      guard forEachSuccessor(of: state, action: action, body) else { return }
    }
  }

  /// The enabled instances of one action, or of all, with their successors in canonical bytes.
  package func steps(from state: [UInt64], action: Int? = nil) -> [(choice: Path.Choice, target: [UInt64])] {
    var steps: [(choice: Path.Choice, target: [UInt64])] = []
    forEachSuccessor(of: state, action: action) { choice, successor in
      steps.append((choice, system.canonical(Array(UnsafeBufferPointer(start: successor, count: words)))))
      return true
    }
    return steps
  }

  /// Calls the body with each instance and its successor or evaluation error, until it returns false.
  package func forEachInstance(
    of state: [UInt64], _ body: (Path.Choice, Result<[UInt64]?, EvaluationError>) -> Bool
  ) {
    for (number, action) in system.actions.enumerated() {
      let count = unlessFailing { action.instanceCount(state) } ?? 0
      for ordinal in action.ordinals(below: count, in: state) {
        let choice = Path.Choice(action: number, ordinal: ordinal)
        var result: Result<[UInt64]?, EvaluationError> = .success(nil)
        do throws(EvaluationError) {
          try catchingTraps { result = .success(successor(of: state, choice)) }
        } catch { result = .failure(error) }
        if !body(choice, result) { return }
      }
    }
  }

  /// Returns nil if the instance is not enabled.
  package func successor(of state: [UInt64], _ choice: Path.Choice) -> [UInt64]? {
    generate(choice, from: state) ? Array(UnsafeBufferPointer(start: successors, count: words)) : nil
  }

  /// Writes the successor under one instance to `successors`, or returns false if that instance is not enabled.
  package func generate(_ choice: Path.Choice, from state: UnsafePointer<UInt64>) -> Bool {
    var buffer = SuccessorBuffer(next: successors, room: 1, stride: words &* 8, ordinals: ordinals)
    ce_enter()
    _ = system.actions[choice.action].expand(state, &buffer, choice.ordinal, choice.ordinal &+ 1)
    ce_leave()
    guard buffer.room == 0 else { return false }
    system.packing.clearUnusedPayloads(successors)
    return true
  }
}
