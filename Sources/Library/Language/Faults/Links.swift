import DistCheckKernel

/// Tracks which nodes can reach each other, to model partitions that begin and end.
///
/// ```swift
/// var links = Node.Links()
/// …
/// Action("Partition", splitting: \.links)
/// Action("Heal", healing: \.links, fairness: .weak)
/// Action("Receive", receiving: \.network) { s, m in s.links.connects(m.from, m.to) } then: { s, m in … }
/// ```
/// The links take 8 bytes per node. Jepsen's nemeses cut networks in the same ways (Kingsbury 2013).
@frozen
public struct Links<Kind, let size: Int>: BitwiseCopyable, Equatable {
  public typealias Node = ID<Kind, size>

  /// For each node, the nodes that its messages cannot reach.
  @usableFromInline var cut = Node.Map<Node.Set>(Node.Set())

  @inlinable @inline(__always)
  public init() {}

  /// Whether messages from `sender` reach `receiver`.
  @inlinable @inline(__always)
  public func connects(_ sender: Node, _ receiver: Node) -> Bool { !cut[sender].contains(receiver) }

  /// Whether every node reaches every other.
  @inlinable @inline(__always)
  public var areWhole: Bool { cut.allSatisfy { $0.isEmpty } }

  /// Cuts the link from the first node to the second one. The link in the other direction stays as it is.
  @inlinable @inline(__always)
  public mutating func cut(_ sender: Node, _ receiver: Node) { cut[sender].insert(receiver) }

  /// Cuts the links between the nodes in `side` and all other nodes, in both directions.
  @inlinable @inline(__always)
  public mutating func split(_ side: Node.Set) {
    for node in Node.all { cut[node].formUnion(side.contains(node) ? side.complement : side) }
  }

  /// Restores all links.
  @inlinable @inline(__always)
  public mutating func heal() { self = Self() }
}

extension ID {
  /// Links between nodes of this kind.
  public typealias Links = DistCheckLanguage.Links<Kind, size>
}

extension Action {
  /// A partition, which splits the nodes into two groups that cannot reach each other. It is enabled only while no link
  /// is cut.
  @inlinable @inline(__always)
  public init<Kind, let size: Int>(
    _ name: String, splitting path: WritableKeyPath<State, Links<Kind, size>>, file: String = #fileID, line: Int = #line
  ) {
    self.init(name, splitting: path, file: file, line: line, when: { _, _ in true })
  }

  /// The same action with a guard, which gets the state and the smaller side.
  @inlinable @inline(__always)
  public init<Kind, let size: Int>(
    _ name: String, splitting path: WritableKeyPath<State, Links<Kind, size>>, file: String = #fileID,
    line: Int = #line, when isAllowed: @escaping (borrowing State, ID<Kind, size>.Set) -> Bool
  ) {
    // The parameter is the smaller side of the partition.
    self.init(
      name, for: ID<Kind, size>.Set.self, on: Part(path), fairness: .none, fault: .partition, file: file, line: line,
      allowedBy: isAllowed,
      when: { links, side in links.areWhole && !side.isEmpty && side.count * 2 <= size },
      then: { links, side in links.split(side) })
  }

  /// A link fails in one direction, so that messages from the first node no longer reach the second.
  @inlinable @inline(__always)
  public init<Kind, let size: Int>(
    _ name: String, cutting path: WritableKeyPath<State, Links<Kind, size>>, file: String = #fileID, line: Int = #line
  ) {
    self.init(name, cutting: path, file: file, line: line, when: { _, _, _ in true })
  }

  /// The same action with a guard, which gets the state, the sender and the receiver.
  @inlinable @inline(__always)
  public init<Kind, let size: Int>(
    _ name: String, cutting path: WritableKeyPath<State, Links<Kind, size>>, file: String = #fileID, line: Int = #line,
    when isAllowed: @escaping (borrowing State, ID<Kind, size>, ID<Kind, size>) -> Bool
  ) {
    let part = Part(path)
    typealias Node = ID<Kind, size>
    table = ActionTable(name, file, line, .none, .partition, .finite(Node.self, Node.self)) {
      source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: size * size,
        isEnabled: { s, k in
          let from = Node(uncheckedOrdinal: k % size)
          let to = Node(uncheckedOrdinal: k / size)
          return from != to && part.of(s).pointee.connects(from, to) && isAllowed(s.pointee, from, to)
        },
        effect: { s, _, k in
          part.of(s).pointee.cut(Node(uncheckedOrdinal: k % size), Node(uncheckedOrdinal: k / size))
        })
    }
  }

  /// Ends a partition, and restores all failed links. This action is not a fault.
  @inlinable @inline(__always)
  public init<Kind, let size: Int>(
    _ name: String, healing path: WritableKeyPath<State, Links<Kind, size>>, fairness: Fairness = .none,
    file: String = #fileID, line: Int = #line
  ) {
    self.init(name, healing: path, fairness: fairness, file: file, line: line, when: { _ in true })
  }

  /// The same action with a guard, which gets the state.
  @inlinable @inline(__always)
  public init<Kind, let size: Int>(
    _ name: String, healing path: WritableKeyPath<State, Links<Kind, size>>, fairness: Fairness = .none,
    file: String = #fileID, line: Int = #line, when isAllowed: @escaping (borrowing State) -> Bool
  ) {
    let part = Part(path)
    table = ActionTable(name, file, line, fairness, nil, .finite()) { source, buffer, first, limit in
      InstanceLoop<State>.explore(
        source, buffer, first, limit, count: 1,
        isEnabled: { s, _ in !part.of(s).pointee.areWhole && isAllowed(s.pointee) },
        effect: { s, _, _ in part.of(s).pointee.heal() })
    }
  }
}
