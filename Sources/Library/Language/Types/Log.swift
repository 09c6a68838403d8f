import DistCheckKernel

/// A bounded sequence of entries, numbered from 1 as in the literature; 0 is the index before the first.
///
/// A log takes the memory of `capacity` entries. Appending to a full log is an evaluation error.
@frozen
public struct Log<let capacity: Int, Entry: BitwiseCopyable>: BitwiseCopyable {
  @usableFromInline var elements = Elements<capacity, Entry>()

  @inlinable
  public init() {}

  /// The number of entries, which is also the index of the last entry.
  @inlinable
  public var count: Int { elements.count }

  /// The index of the last entry; 0 when there is none.
  @inlinable
  public var lastIndex: Int { elements.count }

  @inlinable
  public var isEmpty: Bool { elements.count == 0 }

  /// Whether the log has reached its capacity.
  @inlinable
  public var isFull: Bool { elements.count == capacity }

  /// The maximum number of entries.
  @inlinable
  public var capacity: Int { Self.capacity }

  /// The last entry.
  @inlinable
  public var last: Entry? { elements.last }

  /// The entry at an index from 1 to `lastIndex`. Any other index is an evaluation error.
  @inlinable
  public subscript(index: Int) -> Entry {
    get {
      check(index)
      return elements[index &- 1]
    }
    set {
      check(index)
      elements[index &- 1] = UnusedBytes.cleared(newValue)
    }
  }

  @inlinable
  func check(_ index: Int) {
    if index < 1 || index > elements.count {
      specificationFailure("a log of length % has no entry at index %", elements.count, index)
    }
  }

  /// The indices of the entries, 1 to `lastIndex`.
  @_alwaysEmitIntoClient  // With `@inlinable`, a key path to this property crashes Swift 6.3.
  public var indices: Range<Int> { 1..<elements.count &+ 1 }

  /// Whether there is an entry at an index.
  @inlinable
  public func contains(index: Int) -> Bool { index >= 1 && index <= elements.count }

  /// Adds an entry at the end. It is an evaluation error if the log is full.
  @inlinable
  public mutating func append(_ entry: Entry) {
    elements.append(UnusedBytes.cleared(entry), full: .log)
  }

  /// Removes every entry after an index, if there are any. An index of 0 empties the log.
  @inlinable
  public mutating func truncate(after index: Int) { elements.truncate(to: index < 0 ? 0 : index) }
}

extension Log where Entry: Equatable {
  /// Whether the other log begins with all entries of this one.
  @inlinable
  public func isPrefix(of other: Self) -> Bool { count <= other.count && agrees(with: other, upTo: count) }

  /// Whether both logs have at least `index` entries, and agree on the entries from 1 to `index`.
  @inlinable
  public func agrees(with other: Self, upTo index: Int) -> Bool {
    if index > count || index > other.count { return false }
    var position = 0
    while position < index {
      if elements[position] != other.elements[position] { return false }
      position &+= 1
    }
    return true
  }
}

extension Log: Equatable where Entry: Equatable {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool {
    left.count == right.count && left.isPrefix(of: right)
  }
}

extension Log: Sequence {
  @inlinable
  public func makeIterator() -> ElementIterator<capacity, Entry> { ElementIterator(elements) }
}

extension Log: Choosable {
  @inlinable
  public var choiceCount: Int { count }
  @inlinable
  public func choice(at index: Int) -> Entry? { elements[index] }
}

extension Log: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    try Elements<capacity, Entry>.layout(isOrdered: true, firstIndex: 1)
  }
}
