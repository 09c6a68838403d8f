import DistCheckKernel
import DistCheckSystem

/// Whether the processes of a role can crash. A crash is a fault of the kind `.crash`.
public enum Crashes: Sendable {
  /// The processes never crash.
  case never
  /// A process can crash between any two lines, and then stays down.
  case anywhere
  /// A process can crash between any two lines. It then restarts its program, and keeps only its durable locals.
  case restarting
}

/// A sequential program that each process of a group runs. Declare it among the actions; each line becomes an action.
///
/// ```swift
/// Role(\.writer, crashes: .anywhere) {
///   Line("read") { s, me in me.base = s.pointer }
///   Line("write") { s, me in s.files.insert(me.id) }
/// }
/// ```
/// A state in which all processes of all roles have finished or crashed is not a deadlock.
///
/// Fairness ignores a line that changes nothing, and a timeout that fires while a reply can still arrive.
///
/// - Parameters:
///   - path: The processes, a stored property of the state.
///   - crashes: Whether the processes can crash, and whether they restart.
///   - durable: The locals that survive a crash. The others get their defaults. The shared state survives, unless
///     `OnCrash` changes it.
///   - fairness: `.weak` or `.strong`. It applies separately to each thread of each process.
///   - daemon: Whether the system may stop before these processes have finished. Use this for servers, which never
///     finish.
///   - file: The file of the declaration.
///   - line: The line of the declaration.
///   - program: The statements that each process runs.
@inlinable @inline(__always)
public func Role<State, Kind, let size: Int, Locals>(
  _ path: WritableKeyPath<State, Processes<Kind, size, Locals>>, crashes: Crashes = .never,
  durable: [PartialKeyPath<Locals>] = [], fairness: Fairness = .none, daemon: Bool = false, file: String = #fileID,
  line: Int = #line,
  @ProgramBuilder<State, ID<Kind, size>, Locals> program: () -> Statement<State, ID<Kind, size>, Locals>
) -> Actions<State> {
  typealias Process = Me<ID<Kind, size>, Locals>
  let role = RoleTable.allocate(localBytes: MemoryLayout<Locals>.size, count: size)
  let parameters = Parameters.process(ID<Kind, size>.self)

  let start = ActionTable("start", file, line, .none, nil, parameters) { source, buffer, first, limit in
    InstanceLoop<State>.explore(
      source, buffer, first, limit, count: size, isEnabled: { s, k in Process.lines(of: k, in: s, role).0 == 0 },
      effect: { s, old, k in Process(k, in: old, role).go(all: role.pointee.starts, in: s, from: old, role) }
    )
  }

  let crash = ActionTable("crash", file, line, .none, .crash, parameters) { source, buffer, first, limit in
    InstanceLoop<State>.explore(
      source, buffer, first, limit, count: size,
      isEnabled: { s, k in role.pointee.running.contains(any: Process.lines(of: k, in: s, role)) },
      effect: { s, old, k in Process.crash(k, in: s, from: old, role) })
  }

  let declaration = RoleDeclaration(
    Processes<Kind, size, Locals>.self, at: Part(path).offset, role, program().node, crashes: crashes, durable: durable,
    fairness: fairness, isDaemon: daemon, start: start, crash: crash,
    loader: Process.loader,
    mayStop: { own, others in
      { state in
        for process in 0..<size where role.pointee.awaited.contains(any: Process.lines(of: process, in: state, role)) {
          return own(state)
        }
        return others?(state) ?? true
      }
    })
  return [Action(table: start, declaration: .role(declaration))]
}

/// A role with its types erased.
@usableFromInline
final class RoleDeclaration {
  /// Builds the system's `mayStop` from the specification's own predicate and the combined predicate of the roles that
  /// were processed earlier.
  @usableFromInline
  typealias Stopping = (_ own: @escaping (UnsafeRawPointer) -> Bool, _ others: ((UnsafeRawPointer) -> Bool)?) -> (
    UnsafeRawPointer
  ) -> Bool

  let type: Any.Type
  let offset: Int
  let table: UnsafeMutablePointer<RoleTable>
  let program: ProgramNode
  let crashes: Crashes
  /// The durable locals. An entry is nil if its key path does not name a stored property.
  let durable: [(offset: Int, size: Int)?]
  let fairness: Fairness
  let isDaemon: Bool
  let start: ActionTable
  let crash: ActionTable
  let mayStop: Stopping
  /// Creates the `Me` on which a probe runs. That value has `meSize` bytes, and its `chosenExit` is at `exitOffset`.
  let loader: PrivacyProbe
  let meSize: Int
  let exitOffset: Int
  let count: Int
  let isSingle: Bool
  let locals: [(offset: Int, size: Int)]
  let localBytes: Int
  let entryStride: Int
  let identity: any Finite.Type
  let fields: [Layout.Field]
  /// Evaluates a condition for a process with the given locals. It fails if the condition reads a local that it was not
  /// known to read.
  let evaluate: (Condition, UnsafeMutablePointer<StepTable>?, _ process: Int, _ locals: UnsafeRawPointer) -> Bool

  @usableFromInline
  init<Kind, let size: Int, Locals>(
    _ type: Processes<Kind, size, Locals>.Type, at offset: Int, _ table: UnsafeMutablePointer<RoleTable>,
    _ program: ProgramNode, crashes: Crashes, durable: [PartialKeyPath<Locals>], fairness: Fairness, isDaemon: Bool,
    start: ActionTable, crash: ActionTable, loader: PrivacyProbe, mayStop: @escaping Stopping
  ) {
    self.type = type
    self.offset = offset
    self.table = table
    self.program = program
    self.crashes = crashes
    self.fairness = fairness
    self.isDaemon = isDaemon
    self.start = start
    self.crash = crash
    self.mayStop = mayStop
    self.loader = loader
    meSize = MemoryLayout<Me<ID<Kind, size>, Locals>>.stride
    exitOffset = MemoryLayout<Me<ID<Kind, size>, Locals>>.offset(of: \.chosenExit)!
    self.durable = durable.map { path in
      MemoryLayout<Locals>.offset(of: path).map { ($0, TypeSize(of: Swift.type(of: path).valueType).size) }
    }
    count = size
    isSingle = Kind.self == Singles.self
    locals = StoredProperty.all(of: Locals.self).map { ($0.offset, TypeSize(of: $0.type).size) }.filter { $0.1 > 0 }
    localBytes = MemoryLayout<Locals>.size
    entryStride = MemoryLayout<ProcessEntry<Locals>>.stride
    identity = ID<Kind, size>.self
    fields = (try? Layout.of(Locals.self))?.storedFields ?? []

    evaluate = { condition, step, process, locals in
      let me = Me(
        id: ID<Kind, size>(process), storage: loadImage(locals, as: Locals.self), unset: 0, place: 0, step: step,
        conditionReads: condition.reads)
      return withUnsafePointer(to: me) { condition.holds($0) }
    }

    table.pointee.entries = offset
    table.pointee.header = offset + MemoryLayout<Processes<Kind, size, Locals>>.offset(of: \.header)!
    UnusedBytes.write(Locals(), to: table.pointee.defaults)
    for process in 0..<size { UnusedBytes.write(Locals(), to: table.pointee.restarted + process * localBytes) }
  }

  var location: SourceLocation { start.location }
}
