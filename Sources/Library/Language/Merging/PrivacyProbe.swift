import DistCheckKernel

/// Runs the closures of a step on a state that lies in inaccessible memory, to find out whether they use that state.
///
/// Closures are deterministic. So if they return without a memory fault, they give the same result for the same locals
/// in every state. A probe is compiled with its statement, so that the optimiser removes unused copies of the state.
@usableFromInline
final class PrivacyProbe {
  @frozen @usableFromInline
  struct Arguments {
    @usableFromInline var forbiddenState: UnsafeMutableRawPointer
    @usableFromInline var me: UnsafeMutableRawPointer
    /// The reply that the step receives, the index of the element that it chooses, or room for the results of its closures.
    @usableFromInline var value: UnsafeMutableRawPointer

    // The real state. Only `Me.loader` reads this field and those below.
    @usableFromInline var state: UnsafeRawPointer
    @usableFromInline var process: Int
    @usableFromInline var step: UnsafeMutablePointer<StepTable>
    @usableFromInline var ownLocals: UnsafePointer<ConditionReads>?
  }

  /// Takes the address of its `Arguments`. Returns false if a guard or an assertion is false.
  private let run: (UnsafeRawPointer) -> Bool

  @usableFromInline
  init(_ run: @escaping (UnsafeRawPointer) -> Bool) { self.run = run }

  var code: Closure { Closure(of: run) }
}

/// The arguments of a `PrivacyProbe`, with their types.
///
/// `State` is not known to be copyable here. Otherwise unoptimised code would copy the state, which counts as a read.
@frozen @usableFromInline
struct ProbeFrame<State: ~Copyable, Process> {
  @usableFromInline let state: UnsafeMutablePointer<State>
  @usableFromInline let me: UnsafeMutablePointer<Process>
  @usableFromInline let value: UnsafeMutableRawPointer

  @inlinable @inline(__always)
  init(_ address: UnsafeRawPointer) {
    let arguments = address.assumingMemoryBound(to: PrivacyProbe.Arguments.self)
    state = arguments.pointee.forbiddenState.assumingMemoryBound(to: State.self)
    me = arguments.pointee.me.assumingMemoryBound(to: Process.self)
    value = arguments.pointee.value
  }

  @inlinable @inline(__always)
  func evaluate<Result>(_ closure: (borrowing State, Process) -> Result) -> Result {
    closure(state.pointee, me.pointee)
  }

  /// The index of the element that a `Line` with a parameter chooses.
  @inlinable @inline(__always)
  var element: Int { value.load(as: Int.self) }

  @inlinable @inline(__always)
  func allows<Choice>(_ choice: Choice, _ isEnabled: (borrowing State, Process, Choice) -> Bool) -> Bool {
    isEnabled(state.pointee, me.pointee, choice)
  }

  /// Stores a result, so that the optimiser cannot remove the reads that produced it. The buffer is 32 bytes larger
  /// than a state.
  @inlinable @inline(__always)
  func keep<Result>(_ result: Result) { value.assumingMemoryBound(to: Result.self).initialize(to: result) }
}

extension Me {
  /// Fills in `me` before a probe runs.
  @inlinable @inline(__always)
  static var loader: PrivacyProbe {
    PrivacyProbe { address in
      let arguments = address.assumingMemoryBound(to: PrivacyProbe.Arguments.self).pointee
      var me = Self(arguments.process, in: arguments.state, arguments.step)
      // Any place but `nowhere` turns on the check of `conditionReads`.
      me.place = 0
      me.conditionReads = arguments.ownLocals
      arguments.me.assumingMemoryBound(to: Self.self).initialize(to: me)
      return true
    }
  }
}
