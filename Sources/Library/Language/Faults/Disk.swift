import DistCheckKernel

/// The data that a node has written, and the part of it that would survive a power cut.
///
/// ```swift
/// var disk = Node.Map(Disk(Log<4, Entry>()))
/// …
/// s.disk[n].content.append(entry)   // acknowledged by the operating system
/// s.disk[n].sync()                  // and on the disk from here on
/// …
/// Action("PowerCut", losingWrites: \.disk)
/// Action("TornWrite", tearing: \.disk)
/// ```
/// A protocol that answers before it syncs can lose what it has confirmed. To model a disk that ignores `fsync`, never
/// call `sync()` (Pillai et al., "All file systems are not created equal", 2014; Rebello et al., "Can applications
/// recover from fsync failures?", 2020). Takes twice the memory of its content.
@frozen
public struct Disk<Content> {
  /// The data that the node reads and writes.
  public var content: Content
  /// The data that survives a power cut.
  public var synced: Content

  @inlinable @inline(__always)
  public init(_ content: Content) {
    self.content = content
    synced = content
  }

  /// Makes all writes so far survive a power cut.
  @inlinable @inline(__always)
  public mutating func sync() { synced = content }

  /// Discards the writes since the last `sync()`.
  @inlinable @inline(__always)
  public mutating func loseWrites() { content = synced }
}

extension Disk: BitwiseCopyable where Content: BitwiseCopyable {}

extension Disk: Equatable where Content: Equatable {}

extension Action {
  /// A node loses power, and with it all writes that were not synced.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, Content: Equatable>(
    _ name: String, losingWrites path: WritableKeyPath<State, Map<ID<Kind, size>, size, Disk<Content>>>,
    file: String = #fileID, line: Int = #line
  ) {
    self.init(name, losingWrites: path, file: file, line: line, when: { _, _ in true })
  }

  /// The same action with a guard, which gets the state and the node.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, Content: Equatable>(
    _ name: String, losingWrites path: WritableKeyPath<State, Map<ID<Kind, size>, size, Disk<Content>>>,
    file: String = #fileID, line: Int = #line, when isAllowed: @escaping (borrowing State, ID<Kind, size>) -> Bool
  ) {
    self.init(
      name, for: ID<Kind, size>.self, on: Part(path), fairness: .none, fault: .lostWrite, file: file, line: line,
      allowedBy: isAllowed,
      when: { disks, node in !UnusedBytes.haveSameContent(disks[node].content, disks[node].synced) },
      then: { disks, node in disks[node].loseWrites() })
  }

  /// A node loses power while it writes to a log, and loses the last entry that was not synced. Synced entries survive.
  /// If the action happens several times, more of the unsynced entries are lost.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, let capacity: Int, Entry>(
    _ name: String, tearing path: WritableKeyPath<State, Map<ID<Kind, size>, size, Disk<Log<capacity, Entry>>>>,
    file: String = #fileID, line: Int = #line
  ) {
    self.init(name, tearing: path, file: file, line: line, when: { _, _ in true })
  }

  /// The same action with a guard, which gets the state and the node.
  @inlinable @inline(__always)
  public init<Kind, let size: Int, let capacity: Int, Entry>(
    _ name: String, tearing path: WritableKeyPath<State, Map<ID<Kind, size>, size, Disk<Log<capacity, Entry>>>>,
    file: String = #fileID, line: Int = #line, when isAllowed: @escaping (borrowing State, ID<Kind, size>) -> Bool
  ) {
    self.init(
      name, for: ID<Kind, size>.self, on: Part(path), fairness: .none, fault: .tornWrite, file: file, line: line,
      allowedBy: isAllowed,
      when: { disks, node in disks[node].content.count > disks[node].synced.count },
      then: { disks, node in
        var disk = disks[node]
        disk.content.truncate(after: disk.content.count - 1)
        disks[node] = disk
      })
  }
}
