extension FlatDictionary {
  @inlinable public var keys: Keys { Keys(of: self) }
  @inlinable public var values: Values { Values(of: self) }

  @frozen
  public struct Keys: Collection, FlatSequence, CustomStringConvertible {
    @usableFromInline var whole: FlatDictionary

    @inlinable init(of whole: FlatDictionary) { self.whole = whole }

    @inlinable public var count: Int { whole.count }
    @inlinable public var startIndex: FlatIndex { whole.startIndex }
    @inlinable public var endIndex: FlatIndex { whole.endIndex }
    @inlinable public func index(after index: FlatIndex) -> FlatIndex { whole.index(after: index) }
    @inlinable public subscript(index: FlatIndex) -> Key { whole[index].key }
    public var description: String { Array(self).description }

    @frozen
    public struct Iterator: IteratorProtocol {
      @usableFromInline var entries: FlatArray<FlatDictionary.Element>.Iterator

      @inlinable init(_ whole: FlatDictionary) { entries = whole.makeIterator() }
      @inlinable @inline(__always) public mutating func next() -> Key? {
        guard let entry = entries.next() else { return nil }
        return entry.key
      }
    }

    @inlinable public func makeIterator() -> Iterator { Iterator(whole) }
    @inlinable public func contains(_ key: Key) -> Bool { whole.position(of: key) != nil }
  }

  @frozen
  public struct Values: Collection, FlatSequence, CustomStringConvertible {
    @usableFromInline var whole: FlatDictionary

    @inlinable init(of whole: FlatDictionary) { self.whole = whole }

    @inlinable public var count: Int { whole.count }
    @inlinable public var startIndex: FlatIndex { whole.startIndex }
    @inlinable public var endIndex: FlatIndex { whole.endIndex }
    @inlinable public func index(after index: FlatIndex) -> FlatIndex { whole.index(after: index) }
    @inlinable public subscript(index: FlatIndex) -> Value { whole[index].value }
    public var description: String { Array(self).description }

    @frozen
    public struct Iterator: IteratorProtocol {
      @usableFromInline var entries: FlatArray<FlatDictionary.Element>.Iterator

      @inlinable init(_ whole: FlatDictionary) { entries = whole.makeIterator() }
      @inlinable @inline(__always) public mutating func next() -> Value? {
        guard let entry = entries.next() else { return nil }
        return entry.value
      }
    }

    @inlinable public func makeIterator() -> Iterator { Iterator(whole) }
  }
}

extension FlatDictionary.Keys: Equatable {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool {
    left.count == right.count && left.allSatisfy(right.contains)
  }
}
