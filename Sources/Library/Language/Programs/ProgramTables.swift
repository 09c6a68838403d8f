import DistCheckRuntime

// The tables that the compiled lines of a program read. A line is compiled where it is written, before its role has
// seen the whole program. So the line reads its position from memory that the role fills in later. That memory is never
// released.

/// The data that all lines of a role share.
@frozen @usableFromInline
struct RoleTable {
  /// The maximum number of threads in a role, and of values of a program counter.
  @inlinable static var maxThreads: Int { 4 }
  @inlinable static var maxLines: Int { 64 }

  /// The offsets of the processes and of their header in the state.
  @usableFromInline var entries = 0
  @usableFromInline var header = 0
  @usableFromInline var number = 0
  @usableFromInline var threads = 1
  /// For each thread and program counter, the bytes of the locals that are dead for that thread.
  @usableFromInline let deadLocals = Self.zeros(UInt64.self, count: maxThreads * maxLines)
  /// For each of the first 64 bytes, the end of the local that contains it.
  @usableFromInline let ends = Self.zeros(Int.self, count: 64)
  /// The largest of the `ends`.
  @usableFromInline var trackedEnd: Int = 0
  /// The default values of the locals, as bytes. `isDurable` says for each byte whether it survives a crash.
  @usableFromInline let defaults: UnsafeMutablePointer<UInt8>
  @usableFromInline let isDurable: UnsafeMutablePointer<UInt8>
  /// The locals that each process has after a crash, stored consecutively.
  @usableFromInline let restarted: UnsafeMutablePointer<UInt8>
  @usableFromInline var durable: UInt64 = 0
  /// For each thread, the jump to its first line, and the jump that it takes in a crash.
  @usableFromInline let starts = UnsafeMutablePointer<Jump>.allocate(capacity: maxThreads)
  @usableFromInline let crashes = UnsafeMutablePointer<Jump>.allocate(capacity: maxThreads)
  /// The lines at which a process can crash. `awaited` has the lines at which stopping would be a deadlock.
  @usableFromInline var running = LineSet()
  @usableFromInline var awaited = LineSet()
  /// The effects of `OnCrash`, and those that end the calls of a crashed process.
  @usableFromInline var cleanups: UnsafeBufferPointer<Unmanaged<Cleanup>> = .init(start: nil, count: 0)
  /// The locations of all `Counter` values in the state. It is set only if an `OnCrash` can run after a handler's
  /// effect in one step.
  @usableFromInline var counters: UnsafeBufferPointer<Normalizer.CounterSite> = .init(start: nil, count: 0)

  @usableFromInline
  static func allocate(localBytes: Int, count: Int) -> UnsafeMutablePointer<RoleTable> {
    let bytes = [UInt8](repeating: 0, count: localBytes + 1)
    return UnsafeMutablePointer.copying([
      RoleTable(
        defaults: UnsafeMutablePointer.copying(bytes), isDurable: .copying(bytes),
        restarted: zeros(UInt8.self, count: localBytes * max(0, count) + 1))
    ])
  }

  @usableFromInline
  static func zeros<T: BinaryInteger>(_ type: T.Type, count: Int) -> UnsafeMutablePointer<T> {
    UnsafeMutablePointer.copying([T](repeating: 0, count: count))
  }

  @inlinable @inline(__always)
  func header(in state: UnsafeRawPointer) -> UnsafePointer<ProcessHeader> {
    (state + header).assumingMemoryBound(to: ProcessHeader.self)
  }

  @inlinable @inline(__always)
  func firstPlace(of thread: Int) -> Int { (number &* Self.maxThreads &+ thread) &* Self.maxLines }

  /// The bytes of the locals that a search resets while the threads of a process are at these lines.
  @inlinable @inline(__always)
  func dead(at lines: UnsafePointer<UInt8>) -> UInt64 {
    let first = deadLocals[Int(lines[0])]
    let count = Self.maxLines
    guard threads > 1 else { return first }
    let others: UInt64 = deadLocals[count &+ Int(lines[1])] & deadLocals[2 &* count &+ Int(lines[2])]
    return first & others & deadLocals[3 &* count &+ Int(lines[3])]
  }

  /// Resets the given bytes to their defaults, and with them the rest of their locals.
  @_alwaysEmitIntoClient @inline(never)
  static func reset(_ bytes: UInt64, at address: UnsafeMutableRawPointer, _ role: UnsafePointer<RoleTable>) {
    var rest = bytes
    while rest != 0 {
      let offset = rest.trailingZeroBitCount
      let end = role.pointee.ends[offset]
      rest &= .max << UInt64(truncatingIfNeeded: end)
      (address + offset).copyMemory(from: role.pointee.defaults + offset, byteCount: end &- offset)
    }
  }
}

/// The position of one step in a program, and the lines that it leads to.
@frozen @usableFromInline
struct StepTable {
  @usableFromInline var role: UnsafeMutablePointer<RoleTable>! = nil
  /// The offset in the state of this thread's program counter in the first process.
  @usableFromInline var counter = 0
  /// Copies of the role's offsets, so that a step that resets no local reads only one table.
  @usableFromInline var entries = 0
  @usableFromInline var header = 0
  @usableFromInline var firstPlace = 0
  @usableFromInline var line: UInt8 = 0
  @usableFromInline var next = Jump(to: 0)
  /// For a condition, the jump to take if it is false. For a call, the first line at which it waits.
  @usableFromInline var other = Jump(to: 0)
  /// For a call, the number of this thread among the threads that call the service.
  @usableFromInline var port: UInt8 = 0
  @usableFromInline var thread: UInt8 = 0
  @usableFromInline var needsEpilogue = false
  @usableFromInline var servers = ServerTable()
  /// Where `me.exit()`, `me.break()` and `me.continue()` lead.
  @usableFromInline var exits = (Jump(to: 0), Jump(to: 0), Jump(to: 0))
  /// The locals that unnamed conditions of other threads read.
  @usableFromInline var testedLocals: UnsafeBufferPointer<TestedLocal> = .init(start: nil, count: 0)
  /// In a multi-step handler, the effect that runs when the thread returns to its first line.
  @usableFromInline var endOfHandler: Unmanaged<Cleanup>?
  @usableFromInline var firstLine: UInt8 = 0
  /// The `PerRequest` locals. `slot` says which of their values belongs to this thread, and is -1 outside a multi-step
  /// handler.
  @usableFromInline var requestLocals: UnsafeBufferPointer<RequestLocal> = .init(start: nil, count: 0)
  @usableFromInline var slot: Int = 0
  /// The number of immediately preceding threads that must be busy before this thread takes a request; see
  /// `ThreadPool`.
  @usableFromInline var preferredThreads: Int = 0

  @usableFromInline
  static func allocate() -> UnsafeMutablePointer<StepTable> { UnsafeMutablePointer.copying([StepTable()]) }
}

/// The path from the end of a step to the next line, which may pass through conditions on the locals.
@frozen @usableFromInline
struct Jump {
  /// The line to jump to or, if the value is at least `RoleTable.maxLines`, the number of a condition to evaluate
  /// first.
  @usableFromInline var target: Int
  /// The conditions that the jump may evaluate, in topological order. They are a flat list, because proofs cannot
  /// translate linked nodes.
  @usableFromInline var decisions: UnsafeBufferPointer<Decision> = .init(start: nil, count: 0)

  @inlinable @inline(__always)
  init(to target: Int) { self.target = target }

  /// Special targets for invalid exits, such as `me.break()` outside a loop.
  @inlinable static var noLoop: Int { -1 }
  @inlinable static var noEnd: Int { -2 }
}

@frozen @usableFromInline
struct Decision {
  @usableFromInline let number: Int
  @usableFromInline let condition: Unmanaged<Condition>
  @usableFromInline let reads: UnsafePointer<ConditionReads>
  @usableFromInline let ifTrue: Int
  @usableFromInline let ifFalse: Int
}

/// A condition on a process. It takes the address of the process's `Me`.
@usableFromInline
final class Condition {
  @usableFromInline let holds: (UnsafeRawPointer) -> Bool
  let line: Int
  let reads: UnsafeMutablePointer<ConditionReads> = .copying([ConditionReads()])

  @usableFromInline
  init(line: Int, _ holds: @escaping (UnsafeRawPointer) -> Bool) {
    self.line = line
    self.holds = holds
  }
}

/// An effect that is part of a crash, or of the end of a handler. It takes the addresses of the state and of the
/// process's `Me`.
@usableFromInline
final class Cleanup {
  @usableFromInline let run: (_ state: UnsafeMutableRawPointer, _ me: UnsafeMutableRawPointer) -> Void

  @usableFromInline
  init(_ run: @escaping (UnsafeMutableRawPointer, UnsafeMutableRawPointer) -> Void) { self.run = run }
}

extension UnsafeBufferPointer {
  /// The copy of the elements is never released.
  init(lasting elements: [Element]) { self.init(start: UnsafeMutablePointer.copying(elements), count: elements.count) }
}
