import DistCheckKernel

/// The process that executes a line. It provides the identity `id`, and the locals by name.
///
/// A local is dead if no later line reads it before writing it. The search resets dead locals to their defaults, so
/// that they do not create extra states.
///
/// A local is never reset if a property or another process reads it, or if it is stored beyond the first 64 bytes of
/// the locals. A line that uses `locals`, a computed property, or a `@Ghost` or `@PerRequest` local counts as reading
/// all of them. Do not name a local `isDone` or `hasCrashed`, because every process has those properties.
@frozen @dynamicMemberLookup
public struct Me<Identity: Finite, Locals: Variables> {
  /// The identity of this process.
  public let id: Identity
  @usableFromInline var storage: Locals
  /// The bytes of the locals that were reset as dead, and have not been written since.
  @usableFromInline var unset: UInt64
  /// Encodes the role, thread and line, to report a read of a local that was reset. It is `nowhere` if the search
  /// resets no locals.
  @usableFromInline var place: Int
  /// The bytes of the locals that the step has written. The highest bit represents bytes that have no bit of their own,
  /// or are unknown.
  @usableFromInline var writtenLocals: UInt64 = 0
  /// Records a call of `exit()`, `break()` or `continue()` in this step, as 1 plus an index into `StepTable.exits`. It
  /// is 0 if there was no such call.
  @usableFromInline var chosenExit: UInt8 = 0
  /// The table of the current step, or nil in a step of the whole process, such as a crash.
  @usableFromInline var step: UnsafeMutablePointer<StepTable>?
  /// In an unnamed condition, the locals that the condition is known to read. In a `PrivacyProbe`, the locals that
  /// the step may read or write.
  @usableFromInline var conditionReads: UnsafePointer<ConditionReads>?
  /// A copy of `RoleTable.trackedEnd`. It is loaded only for locals of more than 64 bytes.
  @usableFromInline var trackedEnd: Int = 0

  @inlinable
  public subscript<Value>(dynamicMember path: KeyPath<Locals, Value>) -> Value {
    @_transparent get {
      let offset = localOffset(of: path)
      if conditionReads != nil && MemoryLayout<Value>.size > 0 { noteRead(at: offset ?? ConditionReads.computed) }
      check(bytes(at: offset, size: MemoryLayout<Value>.size))
      return offset == nil ? localsOfRequest[keyPath: path] : storage[keyPath: path]
    }
  }

  @inlinable
  public subscript<Value>(dynamicMember path: WritableKeyPath<Locals, Value>) -> Value {
    @_transparent get {
      let offset = localOffset(of: path)
      if conditionReads != nil && MemoryLayout<Value>.size > 0 { noteRead(at: offset ?? ConditionReads.wrapped) }
      check(bytes(at: offset, size: MemoryLayout<Value>.size))
      return offset == nil ? localsOfRequest[keyPath: path] : storage[keyPath: path]
    }
    @_transparent set {
      let offset = localOffset(of: path)
      if conditionReads != nil { noteRead(at: offset ?? ConditionReads.wrapped) }
      if let offset { overwrite(at: offset, size: MemoryLayout<Value>.size) }
      beginWrite(at: offset, size: MemoryLayout<Value>.size)
      // After `me.x = a || b`, the optimiser has copied the key path into both branches, and no longer knows it here.
      // The offset is folded before that.
      if let offset { store(newValue, at: offset) } else { storage[keyPath: path] = newValue }
      endWrite(at: offset)
    }
    @_transparent _modify {
      let offset = localOffset(of: path)
      if conditionReads != nil { noteRead(at: offset ?? ConditionReads.wrapped) }
      beginWrite(at: offset, size: MemoryLayout<Value>.size)
      yield &storage[keyPath: path]
      endWrite(at: offset)
    }
  }

  @inlinable @inline(__always)
  mutating func store<Value>(_ value: Value, at offset: Int) {
    withUnsafeMutablePointer(to: &storage) {
      (UnsafeMutableRawPointer($0) + offset).assumingMemoryBound(to: Value.self).pointee = value
    }
  }

  /// All locals at once, for example to call one of their methods. Reading this property keeps all of them live.
  @inlinable
  public var locals: Locals {
    @inline(__always) get {
      noteRead(at: ConditionReads.computed)
      return localsOfRequest
    }
    @inline(__always) set {
      noteRead(at: ConditionReads.computed)
      let old = storage
      storage = newValue
      if let step, !step.pointee.requestLocals.isEmpty {
        check(.max)
        step.pointee.keepOtherRequests(of: old, in: &storage)
      }
      unset = 0
      noteWrite(lastByteBit)
    }
  }

  /// A copy of the locals in which each ``PerRequest`` local has this thread's value.
  @inlinable @inline(__always)
  var localsOfRequest: Locals {
    check(.max)
    var copy = storage
    step?.pointee.selectRequest(true, in: &copy)
    return copy
  }

  /// The bit mask of the bytes that an access touches. Without an offset, it may touch any of them.
  @inlinable @inline(__always)
  func bytes(at offset: Int?, size: Int) -> UInt64 {
    guard let offset else { return .max }
    if MemoryLayout<Locals>.size > 64 && offset >= 64 && offset < trackedEnd { return lastByteBit }
    return byteMask(at: offset, size: size)
  }

  /// Records that some bytes no longer depend on their old values.
  @inlinable @inline(__always)
  mutating func overwrite(at offset: Int, size: Int) {
    let keepsRest = MemoryLayout<Locals>.size > 64 && offset &+ size < trackedEnd
    unset &= ~byteMask(at: offset, size: size) | (keepsRest ? lastByteBit : 0)
  }

  /// Prepares a write. A computed property may be ``PerRequest`` or use such a local, so this thread's values are
  /// selected for it.
  @inlinable @inline(__always)
  mutating func beginWrite(at offset: Int?, size: Int) {
    let written = bytes(at: offset, size: size)
    check(written)
    noteWrite(offset == nil ? lastByteBit : written)
    if offset == nil { step?.pointee.selectRequest(true, in: &storage) }
  }

  @inlinable @inline(__always)
  mutating func endWrite(at offset: Int?) { if offset == nil { step?.pointee.selectRequest(false, in: &storage) } }

  @inlinable @inline(__always)
  mutating func noteWrite(_ bytes: UInt64) { writtenLocals |= bytes == 0 ? lastByteBit : bytes }

  @inlinable @inline(__always)
  func check(_ bytes: UInt64) {
    if unset & bytes != 0 { ErasedRead.byProgram(at: place, unset & bytes) }
  }
}

// The constraint is always true. It is here because members of a constrained extension do not hide locals with the same
// name.
extension Me where Identity: Hashable {
  /// After this step, the thread leaves the innermost procedure or handler. If there is none, the thread ends.
  ///
  /// Like `break()` and `continue()`, this does not leave the closure, and only the last such call counts. In a Swift
  /// test, these calls cannot end a thread that runs an endless `Loop`, so write `While({ me in true })` instead.
  @inlinable @inline(__always)
  public mutating func exit() { chosenExit = 1 }

  /// After this step, the thread leaves the innermost loop.
  @inlinable @inline(__always)
  public mutating func `break`() { chosenExit = 2 }

  /// After this step, the thread begins the next iteration of the innermost loop.
  @inlinable @inline(__always)
  public mutating func `continue`() { chosenExit = 3 }
}

// Loading and storing a process in a step. `process` is the ordinal of its identity.
extension Me {
  @inlinable @inline(__always)
  static var stride: Int { MemoryLayout<ProcessEntry<Locals>>.stride }

  @inlinable @inline(__always)
  static var nowhere: Int { -1 }

  @inlinable @inline(__always)
  static func line(of process: Int, in state: UnsafeRawPointer, _ step: UnsafeMutablePointer<StepTable>) -> UInt8 {
    state.load(fromByteOffset: step.pointee.counter &+ process &* stride, as: UInt8.self)
  }

  @inlinable @inline(__always)
  static func isAt(_ step: UnsafeMutablePointer<StepTable>, _ process: Int, in state: UnsafeRawPointer) -> Bool {
    line(of: process, in: state, step) == step.pointee.line
  }

  @inlinable @inline(__always)
  static func lines(of process: Int, in state: UnsafeRawPointer, _ role: UnsafePointer<RoleTable>) -> ProgramCounters {
    (state + (role.pointee.entries &+ process &* stride)).assumingMemoryBound(to: ProcessEntry<Locals>.self).pointee
      .lines
  }

  /// Loads a process from a state. `entries` is the offset of the processes in the state, and `header` is the offset of
  /// their header.
  @inlinable @inline(__always)
  init(
    _ process: Int, in state: UnsafeRawPointer, entries: Int, header: Int, _ role: UnsafePointer<RoleTable>,
    place: @autoclosure () -> Int
  ) {
    let entry = state + (entries &+ process &* Self.stride)
    id = Identity(uncheckedOrdinal: process)
    storage = entry.assumingMemoryBound(to: Locals.self).pointee
    if (state + header).assumingMemoryBound(to: ProcessHeader.self).pointee.isErased {
      unset = role.pointee.dead(at: (entry + MemoryLayout<Locals>.size).assumingMemoryBound(to: UInt8.self))
      self.place = place()
    } else {
      unset = 0
      self.place = Self.nowhere
    }
    if MemoryLayout<Locals>.size > 64 { trackedEnd = role.pointee.trackedEnd }
  }

  /// A step of the whole process counts as a step of its first thread.
  @inlinable @inline(__always)
  init(_ process: Int, in state: UnsafeRawPointer, _ role: UnsafePointer<RoleTable>) {
    self.init(
      process, in: state, entries: role.pointee.entries, header: role.pointee.header, role,
      place: role.pointee.firstPlace(of: 0) &+ Int(Self.lines(of: process, in: state, role).0))
  }

  @inlinable @inline(__always)
  init(_ process: Int, in state: UnsafeRawPointer, _ step: UnsafeMutablePointer<StepTable>) {
    self.init(
      process, in: state, entries: step.pointee.entries, header: step.pointee.header,
      step.pointee.role.unsafelyUnwrapped,
      place: step.pointee.firstPlace &+ Int(Self.line(of: process, in: state, step)))
    self.step = step
  }

  @inlinable @inline(__always)
  func line(after jump: Jump) -> UInt8 {
    // A target below `RoleTable.maxLines` is a line number. Any other target is a condition that has to be evaluated
    // first.
    UInt8(truncatingIfNeeded: jump.target < RoleTable.maxLines ? jump.target : decide(jump))
  }

  @inlinable @inline(never)
  func decide(_ jump: Jump) -> Int {
    var target = jump.target
    var index = 0
    while index < jump.decisions.count {
      let decision = jump.decisions.baseAddress.unsafelyUnwrapped + index
      if target == decision.pointee.number {
        target = satisfies(decision) ? decision.pointee.ifTrue : decision.pointee.ifFalse
      }
      index &+= 1
    }
    return target
  }

  @inlinable @inline(__always)
  func satisfies(_ decision: UnsafePointer<Decision>) -> Bool {
    var me = self
    me.conditionReads = decision.pointee.reads
    return withUnsafePointer(to: me) { me in decision.pointee.condition._withUnsafeGuaranteedRef { $0.holds(me) } }
  }

  /// Ends a step: stores the locals and the thread's next line in the successor.
  @inlinable @inline(__always)
  func go(
    _ jump: Jump, in successor: UnsafeMutableRawPointer, from source: UnsafeRawPointer,
    _ step: UnsafeMutablePointer<StepTable>
  ) {
    let next: UInt8
    // Each case has a separate call, so that the translation for proofs can tell which conditions its jump evaluates.
    switch chosenExit {
    case 0: next = line(after: jump)
    case 1: next = line(leavingBy: step.pointee.exits.0)
    case 2: next = line(leavingBy: step.pointee.exits.1)
    default: next = line(leavingBy: step.pointee.exits.2)
    }
    stay(at: next, in: successor, from: source, step)
  }

  @inlinable @inline(never)
  func line(leavingBy jump: Jump) -> UInt8 {
    if jump.target == Jump.noLoop { specificationFailure("me.break() or me.continue() is not inside a loop") }
    if jump.target == Jump.noEnd {
      specificationFailure("the thread cannot exit an endless Loop; write While({ me in true }) instead of Loop")
    }
    return line(after: jump)
  }

  @inlinable @inline(__always)
  func stay(
    at next: UInt8, in successor: UnsafeMutableRawPointer, from source: UnsafeRawPointer,
    _ step: UnsafeMutablePointer<StepTable>
  ) {
    let process = successor + id.ordinal &* Self.stride
    process.storeBytes(of: next, toByteOffset: step.pointee.counter, as: UInt8.self)
    store(at: process + step.pointee.entries, in: successor, from: source, step.pointee.role.unsafelyUnwrapped)
    if step.pointee.needsEpilogue { runEpilogue(at: next, in: successor, from: source, step) }
  }

  /// Looks for races with the conditions of other threads, and ends a handler that is back at its first line.
  @inlinable @inline(never)
  func runEpilogue(
    at next: UInt8, in successor: UnsafeMutableRawPointer, from source: UnsafeRawPointer,
    _ step: UnsafeMutablePointer<StepTable>
  ) {
    failIfRacing(from: source, step)
    guard let end = step.pointee.endOfHandler, next == step.pointee.firstLine else { return }
    let locals = successor + (step.pointee.entries &+ id.ordinal &* Self.stride)
    editingBytes(of: Locals.self, at: locals) { step.pointee.forgetRequest(at: locals) }
    var me = self
    withUnsafeMutablePointer(to: &me) { me in end._withUnsafeGuaranteedRef { $0.run(successor, me) } }
  }

  /// Stores the locals in a successor that has the new program counters, and resets those that are dead there.
  @inlinable @inline(__always)
  func store(
    at entry: UnsafeMutableRawPointer, in successor: UnsafeMutableRawPointer, from source: UnsafeRawPointer,
    _ role: UnsafePointer<RoleTable>
  ) {
    entry.assumingMemoryBound(to: Locals.self).pointee = storage
    guard place != Self.nowhere else { return }
    let header = role.pointee.header(in: source)
    // Restore the header if necessary, because the effect may have replaced the whole state.
    let copy = UnsafeMutablePointer(mutating: role.pointee.header(in: successor))
    if !copy.pointee.isErased { copy.pointee = header.pointee }
    let dead = role.pointee.dead(at: (entry + MemoryLayout<Locals>.size).assumingMemoryBound(to: UInt8.self))
    // Treat the locals that stay live as read: unless this step wrote them, their earlier values are still needed.
    check(~dead)
    if dead & ~unset != 0 {
      let dying = dead & ~unset
      editingBytes(of: Locals.self, at: entry) { RoleTable.reset(dying, at: entry, role) }
    }
  }

  /// Moves all threads at once, each along its own jump.
  @inlinable @inline(__always)
  func go(
    all jumps: UnsafePointer<Jump>, in successor: UnsafeMutableRawPointer, from source: UnsafeRawPointer,
    _ role: UnsafePointer<RoleTable>
  ) {
    let entry = successor + (role.pointee.entries &+ id.ordinal &* Self.stride)
    var thread = 0
    while thread < role.pointee.threads {
      entry.storeBytes(
        of: line(after: jumps[thread]), toByteOffset: MemoryLayout<Locals>.size &+ thread, as: UInt8.self)
      thread &+= 1
    }
    store(at: entry, in: successor, from: source, role)
  }

  /// Crashes a process, starting from its state in the successor.
  @inlinable
  static func crash(
    _ process: Int, in successor: UnsafeMutableRawPointer, from source: UnsafeRawPointer,
    _ role: UnsafePointer<RoleTable>
  ) {
    var me = Self(process, in: successor, role)
    var index = 0
    while index < role.pointee.cleanups.count {
      let cleanup = role.pointee.cleanups.baseAddress.unsafelyUnwrapped[index]
      withUnsafeMutablePointer(to: &me) { me in cleanup._withUnsafeGuaranteedRef { $0.run(successor, me) } }
      index &+= 1
    }
    if me.chosenExit != 0 { specificationFailure("OnCrash cannot call me.exit(), me.break() or me.continue()") }
    me.forget(role)
    me.go(all: role.pointee.crashes, in: successor, from: source, role)
  }

  @inlinable @inline(__always)
  mutating func forget(_ role: UnsafePointer<RoleTable>) {
    unset &= role.pointee.durable
    guard MemoryLayout<Locals>.size > 0 else { return }
    let restarted = role.pointee.restarted + id.ordinal &* MemoryLayout<Locals>.size
    withUnsafeMutablePointer(to: &storage) { locals in
      let bytes = UnsafeMutableRawPointer(locals).assumingMemoryBound(to: UInt8.self)
      editingBytes(of: Locals.self, at: bytes) {
        for byte in 0..<MemoryLayout<Locals>.size where role.pointee.isDurable[byte] == 0 {
          bytes[byte] = restarted[byte]
        }
      }
    }
  }
}

extension Me: BitwiseCopyable where Locals: BitwiseCopyable {}
