/// A condition on a process in a state, which takes one extra integer argument.
@usableFromInline
final class StateTest {
  @usableFromInline let holds: (_ state: UnsafeRawPointer, _ process: Int, Int) -> Bool

  @usableFromInline
  init(_ holds: @escaping (UnsafeRawPointer, Int, Int) -> Bool) { self.holds = holds }
}

/// All servers that answer one service or method, except those that are faults. Lowering fills in this table.
///
/// Its functions are compiled with each specification, because the transition cache cannot trace the library's code.
@frozen @usableFromInline
struct ServerTable {
  /// One place that answers requests: either a `Serve` action, or a line in a role's program.
  @frozen @usableFromInline
  struct Server {
    /// The server's guard, which takes the index of a request.
    @usableFromInline var condition: Unmanaged<StateTest>
    /// The number of processes in the server's role, or 0 for a `Serve`.
    @usableFromInline var count = 0
    @usableFromInline var role = -1
    @usableFromInline var thread = 0
    /// The offset of the thread's program counter in the first process, and the stride between processes.
    @usableFromInline var counter = 0
    @usableFromInline var stride = 0
    @usableFromInline var line: UInt8 = 0
    /// A bit mask of the other program locations from which the thread can still get to answer a request.
    @usableFromInline var earlierLines: UInt64 = 0
    /// The record of the queries about the role's lines. Nil for a `Serve`.
    @usableFromInline var queries: UnsafePointer<LineQueries>?

    /// Whether the thread is at `line`. The query is recorded, so that no merged step changes its answer.
    @inlinable @inline(__always)
    func isAtLine(_ process: Int, in state: UnsafeRawPointer) -> Bool {
      queries.unsafelyUnwrapped.pointee.note(line, of: thread)
      return lineForTimeout(of: process, in: state) == line
    }

    /// The line of the thread, without a record of the query. Only the test of whether a timeout is a fault may use it.
    /// A merged step can change that result only from true to false, provided that it stays within or outside `line`
    /// and `earlierLines`; see `ProcessVisibility.lineClasses`.
    @inlinable @inline(__always)
    func lineForTimeout(of process: Int, in state: UnsafeRawPointer) -> UInt8 {
      state.load(fromByteOffset: counter &+ process &* stride, as: UInt8.self)
    }

    @inlinable @inline(__always)
    func allows(_ argument: Int, _ process: Int, in state: UnsafeRawPointer) -> Bool {
      condition._withUnsafeGuaranteedRef { $0.holds(state, process, argument) }
    }
  }

  /// The longest chain of calls to follow. A limit is needed because servers can call each other in a cycle.
  @inlinable static var maxDepth: Int { 4 }

  /// The lines at which server threads can wait forever. In these entries, `condition` says whether the thread can
  /// continue, and its argument is the number of further calls to follow.
  @usableFromInline var waits: UnsafeBufferPointer<Server> = .init(start: nil, count: 0)
  @usableFromInline var servers: UnsafeBufferPointer<Server> = .init(start: nil, count: 0)
  /// The program location of a permanently crashed target. Nil if there is none, or if a `Serve` can answer instead.
  @usableFromInline var down: UnsafePointer<Server>?
  /// Whether several processes answer the service, so that only their guards decide which of them gets a request.
  @usableFromInline var areSeveral = false
  @usableFromInline var inert: UnsafeMutablePointer<InertRequests>?
  /// The cleanup that releases a caller's leases when it crashes. It receives the address of the process, and its port.
  @usableFromInline var endOfLeases: Unmanaged<Cleanup>?

  @usableFromInline
  init() {}

  /// Whether a target can take a request now or later. A `target` of -1 means any target.
  @_alwaysEmitIntoClient @inline(never)
  func isReady(_ target: Int, for request: Int, in state: UnsafeRawPointer, depth: Int) -> Bool {
    for server in servers {
      if server.count == 0 && server.allows(request, 0, in: state) { return true }
      for process in 0..<server.count where target < 0 || process == target {
        let line = server.lineForTimeout(of: process, in: state)
        let comesLater = server.earlierLines &>> UInt64(line) & 1 != 0
        if comesLater && !isStalled(process, of: server.role, thread: server.thread, in: state, depth: depth) {
          return true
        }
        if line == server.line && server.allows(request, process, in: state) { return true }
      }
    }
    return false
  }

  /// Whether a thread is blocked by a false guard, or waits for a reply that cannot come. A `role` of -1 means the only
  /// role of a method.
  @_alwaysEmitIntoClient @inline(never)
  func isStalled(_ process: Int, of role: Int = -1, thread: Int, in state: UnsafeRawPointer, depth: Int) -> Bool {
    for wait in waits where (role < 0 || wait.role == role) && wait.thread == thread {
      guard wait.lineForTimeout(of: process, in: state) == wait.line else { continue }
      return depth == 0 || !wait.allows(depth &- 1, process, in: state)
    }
    return false
  }

  @_alwaysEmitIntoClient @inline(never)
  func isOnly(for own: Int, of role: Int, _ request: Int, in state: UnsafeRawPointer) -> Bool {
    var isAccepted = false
    for server in servers {
      for process in 0..<server.count
      where server.isAtLine(process, in: state) && server.allows(request, process, in: state) {
        if process != own || server.role != role { return false }
        isAccepted = true
      }
    }
    return isAccepted
  }
}
