import DistCheckKernel
import DistCheckSystem

/// Compares two values of a type that is known only at run time.
enum ValueComparison {
  /// - Returns: Whether the values are equal, or nil if that cannot be determined, as for closures and class instances.
  static func areEqual(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer, _ type: Any.Type) -> Bool? {
    if haveSameBytes(left, right, count: TypeSize(of: type).size) { return true }
    if let equatable = type as? any Equatable.Type { return equatable.equalityAtAddresses(left, right) }
    if let layout = Layout.ofFinite(type) { return layout.value(at: left) == layout.value(at: right) }
    if let list = type as? any ComparableList.Type { return list.areEqualLists(left, right) }
    switch MetadataKind(of: type) {
    case .structure where !String(reflecting: type).hasPrefix("Swift."), .tuple:
      return all(StoredProperty.all(of: type)) { areEqual(left + $0.offset, right + $0.offset, $0.type) }
    case .enumeration, .optional:
      guard let metadata = try? EnumMetadata(type) else { return nil }
      let tag = metadata.tag(left)
      let other = metadata.tag(right)
      guard tag == other else { return false }
      guard let payload = metadata.cases[tag].payload else { return true }
      return metadata.withPayload(of: left, type) { left in
        metadata.withPayload(of: right, type) { right in areEqual(left, right, payload) }
      }
    default: return areEqualInside(left, right, type)
    }
  }

  /// Compares the contents of two existentials, such as `any Protocol` or `Any`.
  private static func areEqualInside(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer, _ type: Any.Type) -> Bool? {
    func open<T>(_: T.Type) -> (Any, Any) {
      (left.assumingMemoryBound(to: T.self).pointee, right.assumingMemoryBound(to: T.self).pointee)
    }
    let (value, other) = _openExistential(type, do: open)
    let content = Swift.type(of: value)
    guard content != type else { return nil }
    guard content == Swift.type(of: other) else { return false }
    func inside<T>(_: T.Type) -> Bool? {
      guard let value = value as? T, let other = other as? T else { return nil }
      return withMemory(of: value) { left in
        withMemory(of: other) { right in areEqual(left, right, T.self) }
      }
    }
    return _openExistential(content, do: inside)
  }

  /// A three-valued `allSatisfy`: false if any result is false, otherwise nil if any result is unknown, and otherwise
  /// true.
  fileprivate static func all<S: Sequence>(_ elements: S, _ isTrue: (S.Element) -> Bool?) -> Bool? {
    var isKnown = true
    for element in elements {
      switch isTrue(element) {
      case true: break
      case false: return false
      case nil: isKnown = false
      }
    }
    return isKnown ? true : nil
  }
}

/// An array whose elements have no `==`.
private protocol ComparableList {
  static func areEqualLists(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer) -> Bool?
}

extension Array: ComparableList {
  fileprivate static func areEqualLists(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer) -> Bool? {
    let left = left.assumingMemoryBound(to: Self.self).pointee
    let right = right.assumingMemoryBound(to: Self.self).pointee
    guard left.count == right.count else { return false }
    return ValueComparison.all(zip(left, right)) { left, right in
      withMemory(of: left) { left in
        withMemory(of: right) { right in ValueComparison.areEqual(left, right, Element.self) }
      }
    }
  }
}

extension EnumMetadata {
  /// Calls `body` with the address of a copy of the value's payload. The value must have a payload.
  func withPayload<Result>(
    of value: UnsafeRawPointer, _ type: Any.Type, _ body: (UnsafeMutableRawPointer) -> Result
  ) -> Result {
    func open<T>(_: T.Type) -> Result {
      let copy = UnsafeMutablePointer<T>.allocate(capacity: 1)
      copy.initialize(to: value.assumingMemoryBound(to: T.self).pointee)
      let tag = tag(copy)
      project(UnsafeMutableRawPointer(copy))
      defer {
        inject(UnsafeMutableRawPointer(copy), tag)
        copy.deinitialize(count: 1)
        copy.deallocate()
      }
      return body(UnsafeMutableRawPointer(copy))
    }
    return _openExistential(type, do: open)
  }
}
