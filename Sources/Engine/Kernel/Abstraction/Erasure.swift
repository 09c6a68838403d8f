/// Omits values that nothing reads from the states of a search: ghost fields and dead locals.
///
/// Guards and effects are compiled code, so the only way to learn what they read is to run them. A search starts by
/// keeping only the values that it knows are read, and erasing the rest. Reading an erased value raises a `Signal`, which
/// shows which value has to be kept, and the search restarts. So a search that ends without such a signal has never
/// depended on an erased value.
package protocol Erasure: AnyObject {
  /// The bytes that actions read and that erasure may reset, namely those of the locals.
  var resettableBytes: Set<Int> { get }

  /// Returns a system that keeps a ghost field or local only if something is known to read it. Its steps keep their
  /// numbers and ordinals.
  func erasing(_ system: TransitionSystem) -> TransitionSystem

  /// - Parameter isOfAction: Whether the error occurred in a guard or an effect.
  func learn(from fault: EvaluationError, isOfAction: Bool) -> ErasureLesson

  /// Keeps every value that `accesses` says might be read. A reduced search cannot rely on signals to discover reads,
  /// because it may skip the very states in which a value is read.
  func keep(_ accesses: StateAccesses)

  /// Stops erasing the locals at each line that has fairness and can loop back to itself. The fairness check has to
  /// know whether such a step changes the state.
  func keepForFairness(of actions: [ActionTable])

  /// - Returns: Whether anything was being erased until now.
  func keepEverything() -> Bool

  /// Everything that has been learned so far, in the form that a checkpoint saves.
  var knowledge: [UInt64] { get set }

  var ghosts: [GhostField] { get }

  func erasing(ghost: Int, in state: [UInt64]) -> [UInt64]
}

package enum ErasureLesson {
  /// An erased value was read, and is kept from now on.
  case learned
  /// An action has read a ghost field.
  case misuse(String)
  case unrelated
}

/// A field that only records history.
package struct GhostField: Equatable, Sendable {
  package var name: String
  /// Whether the search distinguishes states that differ only in this field.
  package var isStored: Bool

  package init(name: String, isStored: Bool) {
    self.name = name
    self.isStored = isStored
  }
}

extension Erasure {
  /// Runs a few random walks to learn which values are read, since a walk reaches the last lines of a program long
  /// before a search does. The walks only reduce the number of restarts; the result of the search does not depend on
  /// them.
  ///
  /// - Returns: The step in which an action reads a ghost field, if a walk takes one.
  package func learnFromWalks(of system: TransitionSystem, checksLiveness: Bool) -> CheckResult.Fault? {
    SideBudget.current.run(.preparation, atMost: .seconds(5)) {
      learnFromWalks(of: system, checksLiveness: checksLiveness, until: $0)
    }
  }

  private func learnFromWalks(of system: TransitionSystem, checksLiveness: Bool, until limit: EvaluationLimit)
    -> CheckResult.Fault?
  {
    var erased = erasing(system)
    var number = 0
    // First run the actions without evaluating properties. Once a property has read a ghost field, the field is stored,
    // and an action that wrongly reads it would no longer be detected.
    for isChecking in ghosts.isEmpty ? [true] : [false, true] {
      let end = number + 12
      while number < end && !limit.isReached {
        let walk = PlainWalk(erased, seed: number)
        do {
          try catchingTraps { walk.take(steps: 60, evaluating: isChecking, checksLiveness: checksLiveness) }
        } catch {
          switch learn(from: error, isOfAction: walk.action != nil) {
          case .learned:
            erased = erasing(system)
            continue
          case .misuse(let message): return walk.failure(error, saying: message, in: system)
          case .unrelated: break
          }
        }
        number += 1
      }
    }
    return ghosts.isEmpty || limit.isReached ? nil : leak(in: system)
  }

  /// Looks for a step in which a ghost field affects another field without raising the signal for reads. This can
  /// happen through an `inout` argument, or through the result of a mutating method.
  private func leak(in system: TransitionSystem) -> CheckResult.Fault? {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    func successors(of state: [UInt64], _ action: Int, without ghost: Int) -> [[UInt64]]? {
      unlessFailing { [self] in
        var found: [[UInt64]] = []
        scan.forEachSuccessor(of: state, action: action) { _, successor in
          let words = Array(UnsafeBufferPointer(start: successor, count: state.count))
          found.append(system.canonical(erasing(ghost: ghost, in: words)))
          return found.count < 1_000
        }
        return found
      }
    }

    for number in 0..<12 {
      let walk = PlainWalk(system, seed: number)
      for _ in 0..<40 {
        guard unlessFailing({ walk.step() }) == true else { break }
        for (ghost, field) in ghosts.enumerated() {
          for action in system.actions.indices {
            guard let whole = successors(of: walk.state, action, without: ghost),
              let erased = successors(of: erasing(ghost: ghost, in: walk.state), action, without: ghost),
              whole != erased
            else { continue }
            walk.action = action
            let message = "it lets the ghost field \(field.name) influence another field"
            return walk.failure(EvaluationError(message: "", frames: [], isTrap: false), saying: message, in: system)
          }
        }
      }
    }
    return nil
  }
}
