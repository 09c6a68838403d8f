import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// A set of program locations. For each thread, it has a bit for each value of the program counter.
@frozen @usableFromInline
struct LineSet: Equatable {
  @usableFromInline var first: UInt64 = 0
  @usableFromInline var second: UInt64 = 0
  @usableFromInline var third: UInt64 = 0
  @usableFromInline var fourth: UInt64 = 0

  @usableFromInline
  init() {}

  init(everyThreadAt line: Int) { for thread in 0..<RoleTable.maxThreads { insert(line, of: thread) } }

  @inlinable @inline(__always)
  func contains(any lines: ProgramCounters) -> Bool {
    guard second | third | fourth != 0 else { return first &>> UInt64(lines.0) & 1 != 0 }
    let lower: UInt64 = first &>> UInt64(lines.0) | second &>> UInt64(lines.1)
    let upper: UInt64 = third &>> UInt64(lines.2) | fourth &>> UInt64(lines.3)
    return (lower | upper) & 1 != 0
  }

  func lines(of thread: Int) -> UInt64 { [first, second, third, fourth][thread] }

  mutating func insert(_ line: Int, of thread: Int) {
    self[keyPath: [\LineSet.first, \.second, \.third, \.fourth][thread]] |= 1 << UInt64(line)
  }
}

/// Maps the names in a program to its lines.
///
/// A property has access only to the state, so it looks this table up in the engine's type registry, by the type of the
/// processes. The memory of a table is never released.
@frozen @usableFromInline
struct LineTable {
  @frozen @usableFromInline
  struct Entry {
    /// The hash of the name, or 0 in a free slot.
    @usableFromInline var hash: UInt64 = 0
    @usableFromInline var lines = LineSet()
  }

  /// A hash table with linear probing, at most half full.
  @usableFromInline let entries: UnsafeMutablePointer<Entry>
  @usableFromInline let mask: UInt64
  @usableFromInline let unfinished: LineSet
  @usableFromInline let crashed: LineSet
  /// Whether a local has the same name as the built-in property `isDone`. The next field does the same for
  /// `hasCrashed`.
  @usableFromInline let hidesIsDone: Bool
  @usableFromInline let hidesHasCrashed: Bool
  /// See `RoleDeclaration.trackedEnd`.
  @usableFromInline let trackedEnd: Int
  @usableFromInline let observations: ProcessObservations
  private let names: [String: LineSet]
  private var era: Int

  @inlinable @inline(__always)
  static func of(_ type: Any.Type, _ header: ProcessHeader) -> UnsafePointer<LineTable> {
    guard let table = ce_find_type(key(type, header.program))?.pointee.blanks else {
      specificationFailure("the current line of a process cannot be read before its Role is declared")
    }
    return table.assumingMemoryBound(to: LineTable.self)
  }

  static func exists(for type: Any.Type, _ header: ProcessHeader) -> Bool {
    ce_find_type(key(type, header.program)) != nil
  }

  /// The key in the type registry. It is an odd address, so it cannot collide with the address of a real type.
  @inlinable @inline(__always)
  static func key(_ type: Any.Type, _ program: UInt8) -> UnsafeRawPointer {
    unsafeBitCast(type, to: UnsafeRawPointer.self) + (1 | Int(program) &<< 48)
  }

  /// If the name is a literal, the compiler computes the hash.
  @inlinable @inline(__always)
  static func hash(_ name: UnsafePointer<UInt8>, count: Int) -> UInt64 {
    var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    var index = 0
    while index < count {
      hash = (hash ^ UInt64(name[index])) &* 0x100_0000_01B3
      index &+= 1
    }
    return hash | 1 << 63
  }

  /// The table is passed by address. Otherwise Swift would copy it, in a way that proofs cannot translate.
  @inlinable @inline(__always)
  static func lines(named name: StaticString, in table: UnsafePointer<LineTable>) -> LineSet {
    let entries = table.pointee.entries
    let mask = table.pointee.mask
    let hash = Self.hash(name.utf8Start, count: name.utf8CodeUnitCount)
    var slot = hash & mask
    while entries[Int(truncatingIfNeeded: slot)].hash != hash {
      if entries[Int(truncatingIfNeeded: slot)].hash == 0 {
        specificationFailure("it refers to a line that the program does not have; check the name given to isAt or at")
      }
      slot = (slot &+ 1) & mask
    }
    table.pointee.observations.note(ProcessObservations.firstName &+ Int(truncatingIfNeeded: slot))
    return entries[Int(truncatingIfNeeded: slot)].lines
  }

  /// The sets of lines that the selected queries in `observations` test.
  func lines(ofQuestions isIncluded: (Int) -> Bool) -> [LineSet] {
    if isIncluded(ProcessObservations.everything) { return (0..<RoleTable.maxLines).map(LineSet.init(everyThreadAt:)) }

    let named = (0...Int(mask)).filter { isIncluded(ProcessObservations.firstName + $0) }
    return named.map { entries[$0].lines } + (isIncluded(ProcessObservations.done) ? [unfinished] : [])
      + (isIncluded(ProcessObservations.crashed) ? [crashed] : [])
  }

  private init(_ names: [String: LineSet], unfinished: LineSet, crashed: LineSet, _ role: RoleDeclaration) {
    hidesIsDone = role.fields.contains { $0.name == "isDone" }
    hidesHasCrashed = role.fields.contains { $0.name == "hasCrashed" }
    trackedEnd = role.trackedEnd
    self.names = names
    self.unfinished = unfinished
    self.crashed = crashed
    era = ProgramNumbers.era

    let count = 2 << (Int.bitWidth - names.count.leadingZeroBitCount)
    mask = UInt64(count - 1)
    observations = ProcessObservations(names: count)
    entries = UnsafeMutablePointer.copying([Entry](repeating: Entry(), count: count))
    for (name, lines) in names.sorted(by: { $0.key < $1.key }) {
      let hash = Self.hash(Array(name.utf8) + [0], count: name.utf8.count)
      var slot = Int(hash & mask)
      while entries[slot].hash != 0 { slot = (slot + 1) % count }
      entries[slot] = Entry(hash: hash, lines: lines)
    }
  }

  /// Does what `ProgramNumbers.reset()` does, for only one type of processes, so that other tests can run meanwhile.
  static func forgetPrograms(of type: Any.Type) {
    for program in UInt8.min...UInt8.max {
      guard let table = ce_find_type(key(type, program))?.pointee.blanks else { return }
      UnsafeMutablePointer(mutating: table.assumingMemoryBound(to: LineTable.self)).pointee.era = -1
    }
  }

  /// An equal program is registered only once.
  ///
  /// - Returns: The value for `ProcessHeader.program` and the table, or nil if too many programs are registered.
  static func register(
    _ names: [String: LineSet], unfinished: LineSet, crashed: LineSet, for role: RoleDeclaration
  ) -> (program: UInt8, table: UnsafePointer<LineTable>)? {
    let type = role.type
    for program in UInt8.min...UInt8.max {
      if ce_find_type(key(type, program)) == nil {
        let table = UnsafeMutablePointer.copying([LineTable(names, unfinished: unfinished, crashed: crashed, role)])
        ce_add_type(key(type, program), table, 0)
      }

      // Look the table up again, because another thread may have registered one first.
      guard let table = ce_find_type(key(type, program))?.pointee.blanks?.assumingMemoryBound(to: LineTable.self) else {
        return nil
      }

      if table.pointee.era != ProgramNumbers.era {
        UnsafeMutablePointer(mutating: table).pointee = LineTable(names, unfinished: unfinished, crashed: crashed, role)
      }

      if (table.pointee.names, table.pointee.unfinished, table.pointee.crashed) == (names, unfinished, crashed) {
        return (program, table)
      }
    }
    return nil
  }
}

/// Numbers the programs of a model. A program's number is part of packed states, and so of replay tokens. It therefore
/// must not depend on which models ran earlier.
package enum ProgramNumbers {
  nonisolated(unsafe) fileprivate static var era = 0

  /// Restarts the numbering when this process moves on to another model. Earlier systems must not be used afterwards.
  package static func reset() { era += 1 }
}
