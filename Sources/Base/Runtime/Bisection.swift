extension Range<Int> {
  /// The first number that passes a test, or the upper bound if none does. The test must be monotonic. Takes O(log n)
  /// time.
  @inlinable @inline(__always) package func bisect(where isPast: (Int) -> Bool) -> Int {
    var low = lowerBound
    var high = upperBound
    while low < high {
      let middle = (low + high) / 2
      if isPast(middle) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}
