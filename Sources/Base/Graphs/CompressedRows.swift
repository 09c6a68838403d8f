/// Rows of different lengths in one array: the compressed sparse row format.
///
/// `Offset` must be able to hold the number of all elements.
@usableFromInline
package struct CompressedRows<Offset: FixedWidthInteger, Element> {
  /// Where each row begins in ``elements``, followed by the end of the last row.
  @usableFromInline package let offsets: [Offset]
  @usableFromInline package let elements: [Element]

  @inlinable
  package init(offsets: [Offset], elements: [Element]) {
    self.offsets = offsets
    self.elements = elements
  }

  /// Groups `count` elements into rows by a counting sort. The elements of a row keep their order.
  ///
  /// - Parameters:
  ///   - row: The row of the element with this index.
  ///   - element: The element with this index. It is called once for each index, in ascending order.
  /// - Complexity: O(rows + elements).
  @inlinable
  package init(rowCount: Int, count: Int, row: (Int) -> Int, element: (Int) -> Element) {
    let offsets = Self.offsets(rowCount: rowCount, count: count, row: row)
    self.offsets = offsets
    elements = Array(unsafeUninitializedCapacity: count) { buffer, initialized in
      var next = offsets
      for index in 0..<count {
        let row = row(index)
        buffer.initializeElement(at: Int(next[row]), to: element(index))
        next[row] += 1
      }
      initialized = count
    }
  }

  @inlinable
  package init<Source>(_ rows: [[Source]], element: (Source) -> Element) {
    var offsets: [Offset] = [0]
    var elements: [Element] = []
    offsets.reserveCapacity(rows.count + 1)
    for row in rows {
      for source in row { elements.append(element(source)) }
      offsets.append(Offset(elements.count))
    }
    self.offsets = offsets
    self.elements = elements
  }

  /// Computes only the row offsets, for a caller that fills in the elements itself.
  @inlinable
  package static func offsets(rowCount: Int, count: Int, row: (Int) -> Int) -> [Offset] {
    var offsets = [Offset](repeating: 0, count: rowCount + 1)
    for index in 0..<count { offsets[row(index) + 1] += 1 }
    for row in 0..<rowCount { offsets[row + 1] += offsets[row] }
    return offsets
  }

  @inlinable package var rowCount: Int { offsets.count - 1 }

  @inlinable
  package func indices(ofRow row: Int) -> Range<Int> { Int(offsets[row])..<Int(offsets[row + 1]) }

  @inlinable
  package subscript(row: Int) -> ArraySlice<Element> { elements[indices(ofRow: row)] }
}

/// Each row holds the edges that leave one node.
extension CompressedRows: DirectedGraph where Element: GraphEdge {
  @inlinable package var nodeCount: Int { rowCount }

  @inlinable
  package func edgeIndices(from node: Int) -> Range<Int> { indices(ofRow: node) }

  @inlinable
  package func target(ofEdge index: Int) -> Int { elements[index].targetNode }
}
