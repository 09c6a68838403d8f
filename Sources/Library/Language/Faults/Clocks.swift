import DistCheckKernel

/// A clock for each node, from 0 to `end`.
///
/// ```swift
/// var clocks = Node.Clocks<8>()
/// …
/// Action("Tick", ticking: \.clocks, drift: 1)   // no two are further apart than 1
/// Action("Jump", settingBack: \.clocks)
/// ```
/// There is no global time apart from these clocks; see Documentation/Faults.md. The clocks take two bytes per node.
@frozen
public struct Clocks<Kind, let size: Int, let end: Int>: BitwiseCopyable, Equatable {
  public typealias Node = ID<Kind, size>
  public typealias Time = Bounded<0, end>

  @usableFromInline var times = Node.Map<Time>(Time(0))

  @inlinable @inline(__always)
  public init() {}

  /// The time on the clock of a node.
  @inlinable @inline(__always)
  public subscript(node: Node) -> Time {
    @inline(__always) get { times[node] }
    @inline(__always) set { times[node] = newValue }
  }

  /// How far the fastest clock is ahead of the slowest.
  @inlinable @inline(__always)
  public var spread: Int { times.max - times.min }
}

extension ID {
  /// A clock for each of these nodes, from 0 to `end`.
  public typealias Clocks<let end: Int> = DistCheckLanguage.Clocks<Kind, size, end>
}

/// Traces show only the times.
extension Clocks: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    try Node.Map<Time>.layout()
  }
}

extension Action {
  /// A clock ticks, unless that would put it more than `drift` ahead of the slowest clock. This is not a fault, because
  /// real clocks differ.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, let end: Int>(
    _ name: String, ticking path: WritableKeyPath<State, Clocks<Kind, size, end>>, drift: Int,
    fairness: Fairness = .none, file: String = #fileID, line: Int = #line
  ) {
    self.init(name, ticking: path, drift: drift, fairness: fairness, file: file, line: line, when: { _, _ in true })
  }

  /// The same action with a guard, which gets the state and the node.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, let end: Int>(
    _ name: String, ticking path: WritableKeyPath<State, Clocks<Kind, size, end>>, drift: Int,
    fairness: Fairness = .none, file: String = #fileID, line: Int = #line,
    when isAllowed: @escaping (borrowing State, ID<Kind, size>) -> Bool
  ) {
    self.init(
      name, for: ID<Kind, size>.self, on: Part(path), fairness: fairness, fault: nil, file: file, line: line,
      allowedBy: isAllowed,
      when: { clocks, node in clocks[node] < end && clocks[node] + 1 - clocks.times.min <= drift },
      then: { clocks, node in clocks[node] += 1 })
    self = tick()
  }

  /// A fault in which a clock ticks regardless of how far ahead it is, and so drifts more than the protocol assumes.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, let end: Int>(
    _ name: String, drifting path: WritableKeyPath<State, Clocks<Kind, size, end>>, file: String = #fileID,
    line: Int = #line
  ) {
    self.init(name, drifting: path, file: file, line: line, when: { _, _ in true })
  }

  /// The same action with a guard, which gets the state and the node.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, let end: Int>(
    _ name: String, drifting path: WritableKeyPath<State, Clocks<Kind, size, end>>, file: String = #fileID,
    line: Int = #line, when isAllowed: @escaping (borrowing State, ID<Kind, size>) -> Bool
  ) {
    self.init(
      name, for: ID<Kind, size>.self, on: Part(path), fairness: .none, fault: .drift, file: file, line: line,
      allowedBy: isAllowed,
      when: { clocks, node in clocks[node] < end }, then: { clocks, node in clocks[node] += 1 })
  }

  /// A fault in which a clock is set back by one, for example by an operator or a leap second.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, let end: Int>(
    _ name: String, settingBack path: WritableKeyPath<State, Clocks<Kind, size, end>>, file: String = #fileID,
    line: Int = #line
  ) {
    self.init(name, settingBack: path, file: file, line: line, when: { _, _ in true })
  }

  /// The same action with a guard, which gets the state and the node.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, let end: Int>(
    _ name: String, settingBack path: WritableKeyPath<State, Clocks<Kind, size, end>>, file: String = #fileID,
    line: Int = #line, when isAllowed: @escaping (borrowing State, ID<Kind, size>) -> Bool
  ) {
    self.init(
      name, for: ID<Kind, size>.self, on: Part(path), fairness: .none, fault: .clockJump, file: file, line: line,
      allowedBy: isAllowed,
      when: { clocks, node in clocks[node] > 0 }, then: { clocks, node in clocks[node] -= 1 })
  }
}
