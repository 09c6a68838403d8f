import DistCheckKernel

/// A struct whose fields all have defaults. As the `State` of a specification it needs no `initial`. It is also what the
/// locals of a process are.
public protocol Variables: BitwiseCopyable {
  init()
}

/// The locals of a program that has none.
@frozen
public struct NoLocals: Variables {
  @inlinable @inline(__always)
  public init() {}
}

/// The kind of ``Single``.
public enum Singles {}

/// The identity of a role that has one instance: `var flusher = Single.Processes<Locals>()`. Traces call it by its field.
public typealias Single = ID<Singles, 1>

/// The processes of a ``Role``: for each identity, its locals and where it is in its program.
///
/// ```swift
/// var writer = Writer.Processes<Locals>()
/// …
/// Always("one at a time") { s in s.writer.count(at: "write") <= 1 }
/// ```
/// Only the program changes them. Everything else can read them. Each takes the memory of its locals and four bytes.
@frozen
public struct Processes<Kind, let size: Int, Locals: Variables>: BitwiseCopyable {
  public typealias Identity = ID<Kind, size>

  @usableFromInline var entries: Identity.Map<ProcessEntry<Locals>>
  @usableFromInline var header = ProcessHeader()

  /// All begin with the defaults of their locals.
  @inlinable @inline(__always)
  public init() { entries = Identity.Map(ProcessEntry(Locals())) }

  /// Each begins with locals of its own.
  @inlinable @inline(__always)
  public init(_ locals: (Identity) -> Locals) { entries = Identity.Map { ProcessEntry(locals($0)) } }

  @inlinable @inline(__always)
  public subscript(id: Identity) -> ProcessState<Locals> {
    @inline(__always) get { ProcessState(entries[id], header, type: Self.self) }
  }

  /// The processes that are at a line, or inside a call or a procedure.
  @inlinable @inline(__always)
  public func at(_ name: StaticString) -> Identity.Set {
    let lines = LineTable.of(Self.self, header).pointee.lines(named: name)
    return Subset { lines.contains(any: entries[$0].lines) }
  }

  /// How many processes are at a line, or inside a call or a procedure.
  @inlinable @inline(__always)
  public func count(at name: StaticString) -> Int { at(name).count }

  /// The processes that have come to the end of their program.
  @inlinable @inline(__always)
  public var done: Identity.Set {
    Subset { !LineTable.of(Self.self, header).pointee.unfinished.contains(any: entries[$0].lines) }
  }

  /// The processes that have crashed, and do not restart.
  @inlinable @inline(__always)
  public var crashed: Identity.Set {
    Subset { LineTable.of(Self.self, header).pointee.crashed.contains(any: entries[$0].lines) }
  }
}

extension Processes where Kind == Singles {
  /// The one process of a role that has no others.
  @inlinable @inline(__always)
  public var process: ProcessState<Locals> { self[Identity(uncheckedOrdinal: 0)] }
}

extension ID {
  /// A process for each of these identities, with locals of this type.
  public typealias Processes<Locals: Variables> = DistCheckLanguage.Processes<Kind, size, Locals>
}

/// One process as properties and other processes see it: its locals by their names, and where it is.
@frozen @dynamicMemberLookup
public struct ProcessState<Locals: Variables> {
  @usableFromInline let entry: ProcessEntry<Locals>
  @usableFromInline let header: ProcessHeader
  @usableFromInline let type: Any.Type

  @inlinable @inline(__always)
  init(_ entry: ProcessEntry<Locals>, _ header: ProcessHeader, type: Any.Type) {
    (self.entry, self.header, self.type) = (entry, header, type)
  }

  /// A local. One that is read here is never reset as dead.
  @inlinable
  public subscript<Value>(dynamicMember path: KeyPath<Locals, Value>) -> Value {
    @_transparent get {
      let unknown = bits(of: path) & ~header.watched
      if header.isErased && unknown != 0 { ErasedRead.fromOutside(LineTable.of(type, header), unknown) }
      return entry.locals[keyPath: path]
    }
  }

  /// Whether the line of this name is the next one that a thread of the process takes, or whether a thread is inside the call
  /// or the procedure of this name. A name that the program does not have is an error of the specification.
  @inlinable @inline(__always)
  public func isAt(_ name: StaticString) -> Bool {
    LineTable.of(type, header).pointee.lines(named: name).contains(any: entry.lines)
  }

  /// Whether all its threads have come to their ends, apart from handlers.
  @inlinable @inline(__always)
  public var isDone: Bool {
    let table = LineTable.of(type, header)
    if table.pointee.hidesIsDone { specificationFailure("isDone is both a local and built in; rename the local") }
    return !table.pointee.unfinished.contains(any: entry.lines)
  }

  /// Whether it has crashed, and does not restart.
  @inlinable @inline(__always)
  public var hasCrashed: Bool {
    let table = LineTable.of(type, header)
    if table.pointee.hidesHasCrashed {
      specificationFailure("hasCrashed is both a local and built in; rename the local")
    }
    return table.pointee.crashed.contains(any: entry.lines)
  }
}

/// The bit that stands for a local: that of its offset. A computed property can read all of them.
@_transparent @inlinable
func bits<Locals, Value>(of path: KeyPath<Locals, Value>) -> UInt64 {
  guard let offset = MemoryLayout<Locals>.offset(of: path) else { return .max }
  return MemoryLayout<Value>.size == 0 ? 0 : 1 << UInt64(truncatingIfNeeded: offset)
}

@frozen @usableFromInline
struct ProcessEntry<Locals: Variables>: BitwiseCopyable {
  @usableFromInline var locals: Locals
  /// The program counter of each thread. They lie directly behind the locals.
  @usableFromInline var lines: ProgramCounters = (0, 0, 0, 0)

  @inlinable @inline(__always)
  init(_ locals: Locals) { self.locals = locals }
}

@usableFromInline typealias ProgramCounters = (UInt8, UInt8, UInt8, UInt8)

/// Settings of the search that the processes of a role read from the state. All of it is zero, and is not stored, in a
/// system that erases nothing.
@frozen @usableFromInline
struct ProcessHeader: BitwiseCopyable {
  /// The locals that something outside the program reads.
  @usableFromInline var watched: UInt64 = 0
  /// Whether dead locals are reset.
  @usableFromInline var isErased = false
  /// Tells apart the programs that processes of one type have in different models. The command runs one model at a time,
  /// so there it is 0.
  @usableFromInline var program: UInt8 = 0

  @inlinable @inline(__always)
  init() {}
}

extension Processes: LayoutDescribing {
  /// Without the program counters, which the role adds.
  public static func layout() throws(LayoutError) -> Layout {
    guard case .record(let fields) = try Layout.of(Locals.self).kind else {
      throw LayoutError("the locals of a process are a struct, and \(Locals.self) is none")
    }
    let entry = Layout(
      typeName: "\(Locals.self)", size: MemoryLayout<ProcessEntry<Locals>>.size,
      stride: MemoryLayout<ProcessEntry<Locals>>.stride, kind: .record(fields))
    if Kind.self == Singles.self { return Layout(Self.self, entry.kind, feature: .processes) }
    let keys = try Identity.values()
    return Layout(Self.self, .map(keys: keys, value: entry), domain: try Identity.domain(), feature: .processes)
  }
}
