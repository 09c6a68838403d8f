/// A binary min-heap of numbered items.
struct Heap<Key: Comparable> {
  private var elements: [(key: Key, item: Int)] = []

  mutating func push(_ item: Int, key: Key) {
    var index = elements.count
    elements.append((key, item))
    while index > 0 && elements[index] < elements[(index - 1) / 2] {
      elements.swapAt(index, (index - 1) / 2)
      index = (index - 1) / 2
    }
  }

  mutating func pop() -> (key: Key, item: Int)? {
    guard let first = elements.first else { return nil }
    elements.swapAt(0, elements.count - 1)
    elements.removeLast()
    var index = 0
    while 2 * index + 1 < elements.count {
      var child = 2 * index + 1
      if child + 1 < elements.count && elements[child + 1] < elements[child] { child += 1 }
      guard elements[child] < elements[index] else { break }
      elements.swapAt(index, child)
      index = child
    }
    return first
  }
}
