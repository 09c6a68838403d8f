import CDistCheckEngine

// The operations on contents, on which all flat collections are built. None of them changes an existing element.
extension FlatArray {
  @inlinable @inline(__always)
  var contents: UnsafeMutablePointer<ce_flat> { handle.contents }

  @inlinable @inline(__always)
  var base: UnsafeMutablePointer<Element> {
    contents.pointee.elements.unsafelyUnwrapped.assumingMemoryBound(to: Element.self)
  }

  /// - Parameter fill: Initialises the first elements, and counts them.
  @inlinable @inline(__always)
  init(room: Int, fill: (UnsafeMutablePointer<Element>, inout Int) throws -> Void) rethrows {
    self.init(Handle(ce_make_flat(room * MemoryLayout<Element>.stride)))
    var count = 0
    try fill(base, &count)
    contents.pointee.count = count
    contents.pointee.spare = UInt32(truncatingIfNeeded: room &- count)
    Self.own(base, count: count)
  }

  /// Makes the arena release the references in some new elements, such as long strings.
  @inlinable @inline(__always)
  static func own(_ elements: UnsafeMutablePointer<Element>, count: Int) {
    if !_isPOD(Element.self) {
      ce_own_elements(elements, count, unsafeBitCast(Element.self, to: UnsafeRawPointer.self))
    }
  }

  /// Some of the elements, without a copy. The range may include spare elements that the caller has written.
  @inlinable @inline(__always)
  func window(_ range: Range<Int>) -> Self {
    let made = Self(Handle(ce_make_flat(0)))
    made.contents.pointee.elements = UnsafeMutableRawPointer(base + range.lowerBound)
    made.contents.pointee.count = range.count
    made.contents.pointee.origin = contents.pointee.origin
    return made
  }

  /// A copy in which `count` new elements take the place of a range.
  @inlinable @inline(__always)
  func replacing(_ range: Range<Int>, count added: Int, spare: Int = 0, fill: (UnsafeMutablePointer<Element>) -> Void)
    -> Self
  {
    let rest = count &- range.upperBound
    let total = range.lowerBound &+ added &+ rest
    let made = Self(room: total &+ spare) { elements, count in
      elements.initialize(from: base, count: range.lowerBound)
      fill(elements + range.lowerBound)
      (elements + range.lowerBound + added).initialize(from: base + range.upperBound, count: rest)
      count = total
    }
    made.contents.pointee.origin = contents.pointee.origin
    return made
  }

  /// Writes after the last element if no other handle has done so. Appending in a loop thus takes linear time.
  @inlinable
  func appending(_ element: Element) -> Self {
    let end = count
    let spare = ce_take_spare(contents)
    guard spare > 0 else { return replacing(end..<end, count: 1, spare: end / 2 + 2) { $0.initialize(to: element) } }

    (base + end).initialize(to: element)
    Self.own(base + end, count: 1)
    let made = window(0..<end &+ 1)
    made.contents.pointee.spare = spare &- 1
    return made
  }

  @inlinable
  func replacing(at index: Int, with element: Element) -> Self {
    replacing(index..<index &+ 1, count: 1) { $0.initialize(to: element) }
  }

  @inlinable
  func inserting(_ element: Element, at index: Int) -> Self {
    index == count ? appending(element) : replacing(index..<index, count: 1) { $0.initialize(to: element) }
  }

  @inlinable
  func removing(_ range: Range<Int>) -> Self {
    if range.lowerBound == 0 { return window(range.upperBound..<count) }
    return range.upperBound == count ? window(0..<range.lowerBound) : replacing(range, count: 0) { _ in }
  }

  // MARK: Searching

  /// Up to this many elements, comparing them all is faster than hashing one.
  @inlinable static var shortCount: Int { 16 }
  /// Building an index takes as long as about this many linear searches.
  @inlinable static var searchesBeforeIndex: UInt16 { 12 }

  @inlinable @inline(__always)
  func position<Key: Hashable>(of wanted: Key, by key: (UnsafePointer<Element>) -> Key) -> Int? {
    let count = count
    let base = base
    if count > Self.shortCount, let index = index(by: key) {
      var slot = UInt32(truncatingIfNeeded: wanted.hashValue)
      // An index that is shared with a longer collection has positions beyond this one's end.
      while case let position = Int(index[Int(1 &+ slot & index[0])]) &- 1, position >= 0 {
        if position < count && key(base + position) == wanted { return position }
        slot &+= 1
      }
      return nil
    }
    for position in 0..<count where key(base + position) == wanted { return position }
    return nil
  }

  /// The index has a mask for its slots, and then the slots. Each holds a position plus 1.
  @inlinable @inline(never)
  func index<Key: Hashable>(by key: (UnsafePointer<Element>) -> Key) -> UnsafeMutablePointer<UInt32>? {
    if let index = ce_index(contents) { return index }
    // Threads share a constant, so they must not count in it.
    if contents.pointee.lifetime != CE_FOR_EVER && contents.pointee.searches < Self.searchesBeforeIndex {
      contents.pointee.searches &+= 1
      return nil
    }

    let slots = 4 &<< (Int.bitWidth &- count.leadingZeroBitCount)
    guard let index = ce_allocate_index(contents, 4 &* slots &+ 16)?.assumingMemoryBound(to: UInt32.self) else {
      return nil
    }
    index[0] = UInt32(truncatingIfNeeded: slots &- 1)
    for position in 0..<count { Self.add(position, hash: key(base + position).hashValue, to: index) }
    ce_set_index(contents, index)
    return index
  }

  @inlinable
  static func add(_ position: Int, hash: Int, to index: UnsafeMutablePointer<UInt32>) {
    var slot = UInt32(truncatingIfNeeded: hash)
    while index[Int(1 &+ slot & index[0])] != 0 { slot &+= 1 }
    index[Int(1 &+ slot & index[0])] = UInt32(truncatingIfNeeded: position &+ 1)
  }

  /// Like `appending`, but keeps the index. Only one handle can append in place, so only that one extends the index.
  @inlinable
  func appending(_ element: Element, key: some Hashable) -> Self {
    let made = appending(element)
    if count > Self.shortCount, made.base == base, let index = ce_index(contents), 2 &* count < index[0] {
      Self.add(count, hash: key.hashValue, to: index)
      ce_set_index(made.contents, index)
    }
    return made
  }
}
