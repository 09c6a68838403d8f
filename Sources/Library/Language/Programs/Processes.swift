import DistCheckKernel

/// A struct whose fields all have defaults. A specification whose `State` conforms needs no `initial`. The locals of a
/// process conform to this protocol too.
public protocol Variables {
  init()
}

/// The type of the locals for a program without local variables.
@frozen
public struct NoLocals: Variables {
  @inlinable @inline(__always)
  public init() {}
}

/// The kind of identity that ``Single`` uses.
public enum Singles {}

/// The identity of a role that has one instance: `var flusher = Single.Processes<Locals>()`. Traces name the process
/// after its field.
public typealias Single = ID<Singles, 1>

/// The processes of a `Role`. For each identity, this holds the locals and the position in the program.
///
/// ```swift
/// var writer = Writer.Processes<Locals>()
/// …
/// Always("one at a time") { s in s.writer.count(at: "write") <= 1 }
/// ```
/// Only the role's program can change the processes, but any code can read them. Each process takes the memory of its
/// locals plus four bytes.
@frozen
public struct Processes<Kind, let size: Int, Locals: Variables> {
  public typealias Identity = ID<Kind, size>

  @usableFromInline var entries: Identity.Map<ProcessEntry<Locals>>
  @usableFromInline var header = ProcessHeader()

  /// Creates processes whose locals have their default values.
  @inlinable @inline(__always)
  public init() { entries = Identity.Map(ProcessEntry(Locals())) }

  /// Creates processes with the given initial locals for each identity.
  @inlinable @inline(__always)
  public init(_ locals: (Identity) -> Locals) { entries = Identity.Map { ProcessEntry(locals($0)) } }

  /// The locals and the position in the program of one process.
  @inlinable @inline(__always)
  public subscript(id: Identity) -> ProcessState<Locals> {
    @inline(__always) get { ProcessState(entries[id], header, type: Self.self) }
  }

  /// The processes that are at a line, or inside a call or a procedure.
  @inlinable @inline(__always)
  public func at(_ name: StaticString) -> Identity.Set {
    let lines = LineTable.lines(named: name, in: LineTable.of(Self.self, header))
    return Subset { lines.contains(any: entries[$0].lines) }
  }

  /// How many processes are at a line, or inside a call or a procedure.
  @inlinable @inline(__always)
  public func count(at name: StaticString) -> Int { at(name).count }

  /// The processes that have finished their program.
  @_alwaysEmitIntoClient @inline(__always)  // With `@inlinable`, a key path to this property crashes Swift 6.3.
  public var done: Identity.Set {
    let table = LineTable.of(Self.self, header)
    table.pointee.observations.note(ProcessObservations.done)
    return Subset { !table.pointee.unfinished.contains(any: entries[$0].lines) }
  }

  /// The processes that have crashed, and do not restart.
  @_alwaysEmitIntoClient @inline(__always)  // With `@inlinable`, a key path to this property crashes Swift 6.3.
  public var crashed: Identity.Set {
    let table = LineTable.of(Self.self, header)
    table.pointee.observations.note(ProcessObservations.crashed)
    return Subset { table.pointee.crashed.contains(any: entries[$0].lines) }
  }
}

extension Processes: BitwiseCopyable where Locals: BitwiseCopyable {}

extension Processes where Kind == Singles {
  /// The only process of a role with a single instance.
  @inlinable @inline(__always)
  public var process: ProcessState<Locals> { self[Identity(uncheckedOrdinal: 0)] }
}

extension ID {
  /// A process for each of these identities, with locals of this type.
  public typealias Processes<Locals: Variables> = DistCheckLanguage.Processes<Kind, size, Locals>
}

/// One process as properties and other processes see it. It provides the locals by name, and the position in the
/// program.
@frozen @dynamicMemberLookup
public struct ProcessState<Locals: Variables> {
  @usableFromInline let entry: ProcessEntry<Locals>
  @usableFromInline let header: ProcessHeader
  @usableFromInline let type: Any.Type

  @inlinable @inline(__always)
  init(_ entry: ProcessEntry<Locals>, _ header: ProcessHeader, type: Any.Type) {
    self.entry = entry
    self.header = header
    self.type = type
  }

  /// Reads a local. A local that is read this way is never reset as dead.
  @inlinable
  public subscript<Value>(dynamicMember path: KeyPath<Locals, Value>) -> Value {
    @_transparent get {
      if header.isErased { noteRead(at: localOffset(of: path), size: MemoryLayout<Value>.size) }
      return entry.locals[keyPath: path]
    }
  }

  /// Restarts the search unless it knows that the local at an offset is read. Without an offset, all locals are read.
  @inlinable @inline(__always)
  func noteRead(at offset: Int?, size: Int) {
    var read = UInt64.max
    if let offset {
      read = byteMask(at: offset, size: size == 0 ? 0 : 1)
      if MemoryLayout<Locals>.size > 64 && offset >= 64 {
        let table = LineTable.of(type, header)
        guard offset < table.pointee.trackedEnd else {
          return table.pointee.observations.note(ProcessObservations.distantLocals)
        }
        read = lastByteBit
      }
    }
    if read & ~header.watched != 0 { ErasedRead.fromOutside(LineTable.of(type, header), read & ~header.watched) }
  }

  /// Whether a thread of the process is about to execute the line with this name, or is inside the call or procedure
  /// with this name. A name that the program does not have is an evaluation error.
  @inlinable @inline(__always)
  public func isAt(_ name: StaticString) -> Bool {
    LineTable.lines(named: name, in: LineTable.of(type, header)).contains(any: entry.lines)
  }

  /// Whether all threads of the process have finished, not counting handlers.
  @inlinable @inline(__always)
  public var isDone: Bool {
    let table = LineTable.of(type, header)
    if table.pointee.hidesIsDone {
      specificationFailure("isDone is both a local and a built-in property; rename the local")
    }
    table.pointee.observations.note(ProcessObservations.done)
    return !table.pointee.unfinished.contains(any: entry.lines)
  }

  /// Whether the process has crashed, and does not restart.
  @inlinable @inline(__always)
  public var hasCrashed: Bool {
    let table = LineTable.of(type, header)
    if table.pointee.hidesHasCrashed {
      specificationFailure("hasCrashed is both a local and a built-in property; rename the local")
    }
    table.pointee.observations.note(ProcessObservations.crashed)
    return table.pointee.crashed.contains(any: entry.lines)
  }
}

@frozen @usableFromInline
struct ProcessEntry<Locals: Variables> {
  @usableFromInline var locals: Locals
  /// The program counter of each thread. The counters directly follow the locals in memory.
  @usableFromInline var lines: ProgramCounters = (0, 0, 0, 0)

  @inlinable @inline(__always)
  init(_ locals: Locals) { self.locals = locals }
}

extension ProcessEntry: BitwiseCopyable where Locals: BitwiseCopyable {}

@usableFromInline typealias ProgramCounters = (UInt8, UInt8, UInt8, UInt8)

/// Search settings that the processes of a role read from the state. In a system that erases nothing, the header is all
/// zero and is not stored.
@frozen @usableFromInline
struct ProcessHeader: BitwiseCopyable {
  /// The first byte of each value that something outside the program reads, and of the local that contains it.
  @usableFromInline var watched: UInt64 = 0
  @usableFromInline var isErased = false
  /// Distinguishes the programs that processes of one type have in different models. It is 0 when the command runs a
  /// model, because the command runs one at a time.
  @usableFromInline var program: UInt8 = 0

  @inlinable @inline(__always)
  init() {}
}

extension Processes: LayoutDescribing {
  /// The layout without the program counters, which are added later, when the role is translated to actions.
  public static func layout() throws(LayoutError) -> Layout {
    guard case .record(let fields) = try Layout.ofElement(Locals.self).kind else {
      throw LayoutError("the locals of a process must be a struct, but \(Locals.self) is not one")
    }
    let entry = Layout(
      typeName: "\(Locals.self)", size: MemoryLayout<ProcessEntry<Locals>>.size,
      stride: MemoryLayout<ProcessEntry<Locals>>.stride, kind: .record(fields))
    if Kind.self == Singles.self { return Layout(Self.self, entry.kind, feature: .processes) }
    let keys = try Identity.values()
    return Layout(Self.self, .map(keys: keys, value: entry), domain: try Identity.domain(), feature: .processes)
  }
}

extension ProcessState: BitwiseCopyable where Locals: BitwiseCopyable {}
