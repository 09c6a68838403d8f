import DistCheckCore

/// The process that takes a line: its identity `id`, and its locals by their names.
///
/// A local that no later line reads before writing it is dead. The search resets it to its default, so that it makes no
/// states.
@frozen @dynamicMemberLookup
public struct Me<Identity: Finite, Locals: Variables> {
  public let id: Identity
  @usableFromInline var storage: Locals
  /// The locals that were reset as dead, and have not been written since.
  @usableFromInline var unset: UInt64
  /// For the failure that reading one of them is.
  @usableFromInline let place: Int

  @inlinable
  public subscript<Value>(dynamicMember path: KeyPath<Locals, Value>) -> Value {
    @_transparent get {
      check(bits(of: path))
      return storage[keyPath: path]
    }
  }

  @inlinable
  public subscript<Value>(dynamicMember path: WritableKeyPath<Locals, Value>) -> Value {
    @_transparent get {
      check(bits(of: path))
      return storage[keyPath: path]
    }
    @_transparent set {
      if MemoryLayout<Locals>.offset(of: path) == nil { check(.max) }
      unset &= ~bits(of: path)
      storage[keyPath: path] = newValue
    }
    @_transparent _modify {
      check(bits(of: path))
      yield &storage[keyPath: path]
    }
  }

  /// All locals at once, for example to call a method of theirs. To read them keeps all of them alive.
  @inlinable
  public var locals: Locals {
    @inline(__always) get {
      check(.max)
      return storage
    }
    @inline(__always) set { (storage, unset) = (newValue, 0) }
  }

  @inlinable @inline(__always)
  func check(_ locals: UInt64) {
    if unset & locals != 0 { ErasedRead.byProgram(at: place, unset & locals) }
  }
}

// What the lines of a program do with a process. `process` is the ordinal of its identity.
extension Me {
  @inlinable @inline(__always)
  static var stride: Int { MemoryLayout<ProcessEntry<Locals>>.stride }

  /// The program counter of the step's thread.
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

  @inlinable @inline(__always)
  init(_ process: Int, in state: UnsafeRawPointer, _ role: UnsafePointer<RoleTable>, thread: Int) {
    let entry = state + (role.pointee.entries &+ process &* Self.stride)
    let lines = (entry + MemoryLayout<Locals>.size).assumingMemoryBound(to: UInt8.self)
    id = Identity(uncheckedOrdinal: process)
    storage = entry.assumingMemoryBound(to: Locals.self).pointee
    unset = role.pointee.header(in: state).pointee.isErased ? role.pointee.dead(at: lines) : 0
    place = (role.pointee.number &* RoleTable.mostThreads &+ thread) &* RoleTable.mostLines &+ Int(lines[thread])
  }

  @inlinable @inline(__always)
  init(_ process: Int, in state: UnsafeRawPointer, _ step: UnsafeMutablePointer<StepTable>) {
    self.init(process, in: state, step.pointee.role.unsafelyUnwrapped, thread: step.pointee.thread)
  }

  /// The line that a jump leads to.
  @inlinable @inline(__always)
  func line(after jump: Jump) -> UInt8 {
    // A line is less than `RoleTable.mostLines`.
    UInt8(truncatingIfNeeded: jump.target < RoleTable.mostLines ? jump.target : decide(jump))
  }

  @inlinable @inline(never)
  func decide(_ jump: Jump) -> Int {
    var (target, index) = (jump.target, 0)
    while index < jump.decisions.count {
      let decision = jump.decisions.baseAddress.unsafelyUnwrapped + index
      if target == decision.pointee.number {
        let holds = withUnsafePointer(to: self) { me in
          decision.pointee.condition._withUnsafeGuaranteedRef { $0.holds(me) }
        }
        target = holds ? decision.pointee.ifTrue : decision.pointee.ifFalse
      }
      index &+= 1
    }
    return target
  }

  /// Ends a step: stores the locals and the thread's next line in the successor.
  @inlinable @inline(__always)
  func go(
    _ jump: Jump, in successor: UnsafeMutableRawPointer, from source: UnsafeRawPointer,
    _ step: UnsafeMutablePointer<StepTable>
  ) {
    successor.storeBytes(
      of: line(after: jump), toByteOffset: step.pointee.counter &+ id.ordinal &* Self.stride, as: UInt8.self)
    store(in: successor, from: source, step.pointee.role.unsafelyUnwrapped)
  }

  /// Stores the locals in a successor that has the new program counters, and resets those that are dead there.
  @inlinable @inline(__always)
  func store(in successor: UnsafeMutableRawPointer, from source: UnsafeRawPointer, _ role: UnsafePointer<RoleTable>) {
    let entry = successor + (role.pointee.entries &+ id.ordinal &* Self.stride)
    entry.assumingMemoryBound(to: Locals.self).pointee = storage
    let header = role.pointee.header(in: source)
    guard header.pointee.isErased else { return }
    // The effect may have replaced the whole state.
    let copy = UnsafeMutablePointer(mutating: role.pointee.header(in: successor))
    if !copy.pointee.isErased { copy.pointee = header.pointee }
    let dead = role.pointee.dead(at: (entry + MemoryLayout<Locals>.size).assumingMemoryBound(to: UInt8.self))
    // What is alive there, and was not written, was alive here.
    check(~dead)
    if dead & ~unset != 0 { RoleTable.reset(dead & ~unset, at: entry, role) }
  }

  /// Sends all threads somewhere at once.
  @inlinable @inline(__always)
  func go(
    all jumps: UnsafePointer<Jump>, in successor: UnsafeMutableRawPointer, from source: UnsafeRawPointer,
    _ role: UnsafePointer<RoleTable>
  ) {
    let counters = role.pointee.entries &+ id.ordinal &* Self.stride &+ MemoryLayout<Locals>.size
    var thread = 0
    while thread < role.pointee.threads {
      successor.storeBytes(of: line(after: jumps[thread]), toByteOffset: counters &+ thread, as: UInt8.self)
      thread &+= 1
    }
    store(in: successor, from: source, role)
  }

  /// Gives the locals that are not durable their defaults.
  @inlinable @inline(__always)
  mutating func forget(_ role: UnsafePointer<RoleTable>) {
    unset &= role.pointee.durable
    guard MemoryLayout<Locals>.size > 0 else { return }
    withUnsafeMutablePointer(to: &storage) { locals in
      let bytes = UnsafeMutableRawPointer(locals).assumingMemoryBound(to: UInt8.self)
      for byte in 0..<MemoryLayout<Locals>.size where role.pointee.isDurable[byte] == 0 {
        bytes[byte] = role.pointee.defaults[byte]
      }
    }
  }
}
