import DistCheckKernel

/// The part of a node's state that is lost in a crash, which resets it to `init()`.
///
/// Declare the durable state next to it. Each line of the protocol then shows whether it relies on memory or on the
/// disk:
/// ```swift
/// struct Memory: Volatile { var role = Role.follower }
/// struct State: BitwiseCopyable {
///   var term = Server.Map<Term>(0)      // on disk
///   var memory = Server.Map(Memory())
/// }
/// …
/// Action("Crash", crashing: \.memory)
/// ```
public protocol Volatile {
  init()
}

extension Action {
  /// A node crashes, loses its volatile state, and restarts at once. Downtime needs no separate action, because it is
  /// equivalent to delaying the node's steps and the messages to it.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, Memory: Volatile>(
    _ name: String, crashing path: WritableKeyPath<State, Map<ID<Kind, size>, size, Memory>>, file: String = #fileID,
    line: Int = #line
  ) {
    self.init(name, crashing: path, file: file, line: line, when: { _, _ in true })
  }

  /// The same action with a guard, which gets the state and the node.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, Memory: Volatile>(
    _ name: String, crashing path: WritableKeyPath<State, Map<ID<Kind, size>, size, Memory>>, file: String = #fileID,
    line: Int = #line, when isAllowed: @escaping (borrowing State, ID<Kind, size>) -> Bool
  ) {
    self.init(
      name, for: ID<Kind, size>.self, on: Part(path), fairness: .none, fault: .crash, file: file, line: line,
      allowedBy: isAllowed,
      when: { _, _ in true }, then: { memory, node in memory[node] = Memory() })
  }
}
