import DistCheckCore

/// Runs only the instances that a `Sieve` lets through.
extension Expander {
  /// What the sieve says of the block in work; nil if that is not sieved.
  @inline(__always)
  var sieved: UnsafePointer<SievedBlock>? {
    workerState.pointee.isSieved ? UnsafePointer(workerState.pointee.sieve) : nil
  }

  /// - Parameter leastSources: A smaller block is not sieved: the circuit takes as long for one state as for a full block.
  func use(_ sieve: Sieve, leastSources: Int) {
    workerState.pointee.sieve = .allocate(capacity: 1)
    workerState.pointee.sieve?.initialize(to: SievedBlock(sieve))
    workerState.pointee.leastSieved = leastSources
  }

  /// Sieves the block that was just taken up.
  func sieveSources() {
    let count = workerState.pointee.sourceCount
    guard let sieve = workerState.pointee.sieve, count >= workerState.pointee.leastSieved,
      sieve.pointee.sieve(block.packedSources, width: packing.width, count: count)
    else { return }
    workerState.pointee.isSieved = true
    workerState.pointee.sievedStates += count
    let source = workerState.pointee.sievedStates / Sieve.capacity % count
    let comparison = SieveComparison(self, source)
    ignoringFaults { comparison.compare() }
    if !comparison.agrees && !control.pointee.isStopped {
      workerState.pointee.findings.note(.sieveDisagrees, at: position(ofSource: source))
    }
  }

  /// Whether an instance that is no crash was skipped for a source, which is then no deadlock.
  func skipsStep(of source: Int) -> Bool {
    guard let sieved else { return false }
    return system.actions.indices.contains {
      workerState.pointee.weights[$0] > 0 && sieved.pointee.skipsAny(of: $0, in: source)
    }
  }

  /// Counts the skipped instances of the block, whose other instances are done.
  func countSkips() {
    guard let sieved else { return }
    let count = sieved.pointee.countSkips(among: workerState.pointee.sourceCount, in: workerState.pointee.coverage)
    workerState.pointee.generatedStates += count
    workerState.pointee.statesOutsideConstraint += count
    workerState.pointee.skippedStates += count
    if count > 0 { workerState.pointee.isAcyclicSoFar = false }
    workerState.pointee.isSieved = false
  }
}

/// Runs the instances that a sieve leaves out for one source. A class, because an evaluation error leaves it by a jump.
private final class SieveComparison<Store: StateStore> {
  private let expander: Expander<Store>
  private let source: Int
  /// False also where one of them fails.
  private(set) var agrees = true

  init(_ expander: Expander<Store>, _ source: Int) { (self.expander, self.source) = (expander, source) }

  func compare() {
    guard let sieved = expander.sieved else { return }
    let (system, words) = (expander.system, expander.packing.stateWords)
    let state = expander.block.sources + source * words
    // No successor is gathered yet.
    let (successor, ordinals) = (expander.block.successors, expander.block.ordinals)
    agrees = false
    for action in system.actions.indices where sieved.pointee.isSieved(action) {
      var (ordinal, found) = (0, 0)
      while ordinal < .max {
        let run = sieved.pointee.instances(of: action, in: source, from: ordinal)
        let limit = run.isEmpty ? .max : run.lowerBound
        var buffer = SuccessorBuffer(next: successor, room: 1, stride: words * 8, ordinals: ordinals)
        let next = evaluating { system.actions[action].expand(state, &buffer, ordinal, limit) }
        if buffer.room == 0 {
          let choice = Path.Choice(action: action, ordinal: Int(ordinals[0]))
          guard sieved.pointee.isSkipped(choice, in: source), evaluating({ isHarmless(state, successor) }) else {
            return
          }
          found += 1
        }
        ordinal = next >= 0 ? next : run.isEmpty ? .max : run.upperBound
      }
      guard found == sieved.pointee.skipCount(of: action, in: source) else { return }
    }
    agrees = true
  }

  private func isHarmless(_ state: UnsafeRawPointer, _ successor: UnsafeRawPointer) -> Bool {
    !expander.system.isWithinConstraint(successor) && expander.invariants.allSatisfy { $0.holds(successor) }
      && expander.stepProperties.allSatisfy { $0.holds(state, successor) }
      && expander.workerState.pointee.goals.allSatisfy { !$0.holds(successor) }
  }
}
