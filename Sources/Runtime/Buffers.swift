extension UnsafeMutableBufferPointer {
  /// The elements in memory of their own. A hot loop reads that without counting references or checking indices.
  @inlinable
  package static func copy(of elements: [Element]) -> Self {
    let copy = allocate(capacity: elements.count)
    _ = copy.initialize(from: elements)
    return copy
  }
}
