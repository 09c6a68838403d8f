import CDistCheckEngine
import DistCheckKernel

struct ProbeRun {
  enum Outcome {
    case isPrivate
    /// A guard or an assertion is false, whatever the other threads do.
    case isFalse
    /// The step fails, or uses a local that other threads can use too.
    case isRefused
    /// The processor has stopped the closures, usually for using the shared state.
    case hasTrapped
  }

  let probe: Closure
  let thread: UnsafePointer<MergedThread>
  /// Whether the step goes on to the next statement, and so evaluates the unnamed conditions on the way.
  let leavesStatement: Bool
  var arguments: PrivacyProbe.Arguments
  var hasPassed: Bool = false

  /// Runs the probe inside its own `ce_guard`, which catches failures without allocating memory.
  mutating func outcome() -> Outcome {
    var fault = ce_fault()
    let kind = withUnsafeMutablePointer(to: &self) { run in
      ce_guard({ $0!.assumingMemoryBound(to: ProbeRun.self).pointee.evaluate() }, run, &fault, false)
    }
    if kind == CE_OK { return hasPassed ? .isPrivate : .isFalse }

    // A failure marks the thread as having left the specification's code, but the caller's evaluation goes on.
    ce_enter()
    return kind == CE_RAISED || kind == CE_SIGNAL ? .isRefused : .hasTrapped
  }

  private mutating func evaluate() {
    let isTrue = withUnsafePointer(to: arguments) { [thread, probe] arguments in
      thread.pointee.loader.holds(arguments) && probe.holds(arguments)
    }
    if isTrue && leavesStatement && arguments.ownLocals != nil { evaluateConditions() }
    hasPassed = isTrue
  }

  /// Fails if an unnamed condition after the step reads a local that other threads can use.
  private func evaluateConditions() {
    let step = arguments.step
    let jump =
      switch arguments.me.load(fromByteOffset: thread.pointee.exitOffset, as: UInt8.self) {
      case 0: step.pointee.next
      case 1: step.pointee.exits.0
      case 2: step.pointee.exits.1
      default: step.pointee.exits.2
      }

    var target = jump.target
    for decision in jump.decisions where decision.number == target {
      let holds = decision.condition._withUnsafeGuaranteedRef { $0.holds(arguments.me) }
      target = holds ? decision.ifTrue : decision.ifFalse
    }
  }
}

// Calling by address avoids reference counting, which would make the workers contend with each other.
extension Closure {
  func holds(_ first: UnsafeRawPointer, _ second: UInt64 = 0) -> Bool { call(first.word, second) & 1 == 1 }

  /// Returns whether the instance was enabled.
  func take(_ ordinal: Int, from state: UnsafeRawPointer, into successor: UnsafeMutableRawPointer, stride: Int) -> Bool
  {
    var taken: UInt32 = 0
    return withUnsafeMutablePointer(to: &taken) { taken in
      var buffer = SuccessorBuffer(next: successor, room: 1, stride: stride, ordinals: taken)
      _ = expand(state, &buffer, ordinal, ordinal + 1)
      return buffer.room == 0
    }
  }

  /// The first enabled instance of an action from `first` on, or -1. No effect is evaluated.
  func firstEnabled(in state: UnsafeRawPointer, from first: Int) -> Int {
    var unused: UInt32 = 0
    return withUnsafeMutablePointer(to: &unused) { unused in
      var buffer = SuccessorBuffer(next: UnsafeMutableRawPointer(mutating: state), room: 0, stride: 0, ordinals: unused)
      return expand(state, &buffer, first, .max)
    }
  }

  func expand(
    _ state: UnsafeRawPointer, _ buffer: UnsafeMutablePointer<SuccessorBuffer>, _ first: Int, _ limit: Int
  ) -> Int {
    Int(truncatingIfNeeded: call(state.word, UnsafeRawPointer(buffer).word, first.word, limit.word))
  }
}
