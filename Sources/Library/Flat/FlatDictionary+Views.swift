extension FlatDictionary {
  @inlinable public var keys: Keys { Keys(of: self) }
  @inlinable public var values: Values { Values(of: self) }

  @frozen
  public struct Keys: Collection, FlatSequence, CustomStringConvertible {
    @usableFromInline var whole: FlatDictionary

    @inlinable init(of whole: FlatDictionary) { self.whole = whole }

    @inlinable public var count: Int { whole.count }
    @inlinable public var isEmpty: Bool { whole.isEmpty }
    @inlinable public var startIndex: FlatIndex { whole.startIndex }
    @inlinable public var endIndex: FlatIndex { whole.endIndex }
    @inlinable public func index(after index: FlatIndex) -> FlatIndex { whole.index(after: index) }
    @inlinable public subscript(index: FlatIndex) -> Key { whole[index].key }
    @inlinable public var first: Key? { whole.first?.key }
    public var description: String { Array(self).description }

    @frozen
    public struct Iterator: IteratorProtocol {
      @usableFromInline var entries: FlatArray<FlatDictionary.Element>.Iterator

      @inlinable init(_ entries: FlatArray<FlatDictionary.Element>.Iterator) { self.entries = entries }
      @inlinable @inline(__always) public mutating func next() -> Key? {
        guard let entry = entries.next() else { return nil }
        return entry.key
      }
    }

    @inlinable public func makeIterator() -> Iterator { _iterator(isQuiet: false) }
    @inlinable public func _iterator(isQuiet: Bool) -> Iterator { Iterator(whole._iterator(isQuiet: isQuiet)) }
    @inlinable public var _hasNoOrder: Bool { whole._hasNoOrder }

    @inlinable
    public func _passingOnOrder<Result>(to derived: FlatArray<Result>) -> FlatArray<Result> {
      whole._passingOnOrder(to: derived)
    }

    @inlinable public func contains(_ key: Key) -> Bool { whole.position(of: key) != nil }
  }

  @frozen
  public struct Values: Collection, FlatSequence, CustomStringConvertible {
    @usableFromInline var whole: FlatDictionary

    @inlinable init(of whole: FlatDictionary) { self.whole = whole }

    @inlinable public var count: Int { whole.count }
    @inlinable public var isEmpty: Bool { whole.isEmpty }
    @inlinable public var startIndex: FlatIndex { whole.startIndex }
    @inlinable public var endIndex: FlatIndex { whole.endIndex }
    @inlinable public func index(after index: FlatIndex) -> FlatIndex { whole.index(after: index) }
    @inlinable public subscript(index: FlatIndex) -> Value { whole[index].value }
    @inlinable public var first: Value? { whole.first?.value }
    public var description: String { Array(self).description }

    @frozen
    public struct Iterator: IteratorProtocol {
      @usableFromInline var entries: FlatArray<FlatDictionary.Element>.Iterator

      @inlinable init(_ entries: FlatArray<FlatDictionary.Element>.Iterator) { self.entries = entries }
      @inlinable @inline(__always) public mutating func next() -> Value? {
        guard let entry = entries.next() else { return nil }
        return entry.value
      }
    }

    @inlinable public func makeIterator() -> Iterator { _iterator(isQuiet: false) }
    @inlinable public func _iterator(isQuiet: Bool) -> Iterator { Iterator(whole._iterator(isQuiet: isQuiet)) }
    @inlinable public var _hasNoOrder: Bool { whole._hasNoOrder }

    @inlinable
    public func _passingOnOrder<Result>(to derived: FlatArray<Result>) -> FlatArray<Result> {
      whole._passingOnOrder(to: derived)
    }
  }
}

extension FlatDictionary.Keys: Equatable {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool {
    left.count == right.count && left.allStored(right.contains)
  }
}
