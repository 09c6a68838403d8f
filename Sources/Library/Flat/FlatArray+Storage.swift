import CDistCheckEngine

// The operations on contents, on which all flat collections are built. None of them changes what a handle stands for.
extension FlatArray {
  @inlinable @inline(__always)
  var contents: UnsafeMutablePointer<ce_flat> { handle.contents }

  /// The elements, for an operation whose result can depend on their order.
  @inlinable @inline(__always)
  var base: UnsafeMutablePointer<Element> {
    ce_visible_elements(contents).unsafelyUnwrapped.assumingMemoryBound(to: Element.self)
  }

  @inlinable @inline(__always)
  var storedBase: UnsafeMutablePointer<Element> {
    ce_stored_elements(contents).unsafelyUnwrapped.assumingMemoryBound(to: Element.self)
  }

  /// The elements of contents that were just made.
  @inlinable @inline(__always)
  var newBase: UnsafeMutablePointer<Element> {
    contents.pointee.elements.unsafelyUnwrapped.assumingMemoryBound(to: Element.self)
  }

  /// - Parameter fill: Initialises the first elements, and counts them.
  @inlinable @inline(__always)
  init(room: Int, fill: (UnsafeMutablePointer<Element>, inout Int) throws -> Void) rethrows {
    self.init(Handle(ce_make_flat(room * MemoryLayout<Element>.stride)))
    var count = 0
    try fill(newBase, &count)
    contents.pointee.count = count
    contents.pointee.spare = UInt32(truncatingIfNeeded: room &- count)
    Self.own(newBase, count: count)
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
    let start = base + range.lowerBound
    let made = _slowPath(isVersion) ? edited(at: -1) : Self(Handle(ce_make_flat(0)))
    if _slowPath(made.isVersion) {
      made.contents.pointee.elements = UnsafeMutableRawPointer(made.newBase + range.lowerBound)
      made.contents.pointee.count = range.count
      return made
    }
    made.contents.pointee.elements = UnsafeMutableRawPointer(start)
    made.contents.pointee.count = range.count
    made.contents.pointee.origin = contents.pointee.origin
    return made
  }

  /// A copy in which `count` new elements take the place of a range.
  @inlinable @inline(__always)
  func replacing(_ range: Range<Int>, count added: Int, spare: Int = 0, fill: (UnsafeMutablePointer<Element>) -> Void)
    -> Self
  {
    let base = base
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
    if _slowPath(spare == 0 && (isLarge || isVersion)) { return edited(at: end, writing: element) }
    guard spare > 0 else { return replacing(end..<end, count: 1, spare: end / 2 + 2) { $0.initialize(to: element) } }

    (base + end).initialize(to: element)
    Self.own(base + end, count: 1)
    let made = window(0..<end &+ 1)
    made.contents.pointee.spare = spare &- 1
    return made
  }

  @inlinable
  func replacing(at index: Int, with element: Element) -> Self {
    if _slowPath(isLarge) { return edited(at: index, writing: element) }
    return replacing(index..<index &+ 1, count: 1) { $0.initialize(to: element) }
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

  // MARK: Large collections

  /// A change to a small collection copies it. A dictionary with small keys is always small.
  @inlinable @inline(__always) var isLarge: Bool { count > Int(CE_SMALL_LIMIT) }
  @inlinable @inline(__always) var isVersion: Bool { contents.pointee.flags & UInt8(CE_IS_VERSION) != 0 }

  @inlinable
  func edited(at position: Int) -> Self {
    _ = base
    return Self(Handle(ce_edit(contents, MemoryLayout<Element>.stride, position)))
  }

  /// Replaces or appends an element in constant time.
  @inlinable @inline(never)
  func edited(at position: Int, writing element: Element) -> Self {
    // Versions are copied as bytes, so the element's references belong to an array of its own.
    let owner = Self(repeating: element, count: 1)
    let made = edited(at: position)
    UnsafeMutableRawPointer(made.newBase + position).copyMemory(
      from: owner.newBase, byteCount: MemoryLayout<Element>.stride)
    made.contents.pointee.count = Swift.max(count, position &+ 1)
    return made
  }

  // MARK: Searching

  /// Up to this many elements, comparing them all is faster than hashing one.
  @inlinable static var shortCount: Int { 16 }
  /// Building an index takes as long as about this many linear searches.
  @inlinable static var searchesBeforeIndex: UInt16 { 12 }

  @inlinable @inline(__always)
  func position<Key: Hashable>(of wanted: Key, by key: (UnsafePointer<Element>) -> Key) -> Int? {
    let count = count
    let base = storedBase
    if count > Self.shortCount, let index = index(by: key) {
      var slot = UInt32(truncatingIfNeeded: wanted.hashValue)
      // Versions share an index, so it can have positions that are wrong for this one.
      while case let position = Int(index[Int(1 &+ slot & index[0])]) &- 1, position >= 0 {
        if position < count && key(base + position) == wanted { return position }
        slot &+= 1
      }
      return nil
    }
    for position in 0..<count where key(base + position) == wanted { return position }
    return nil
  }

  /// The index has a mask for its slots, the slots, and the number of used slots. A slot holds a position plus 1.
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
    for position in 0..<count { Self.add(position, hash: key(storedBase + position).hashValue, to: index) }
    ce_set_index(contents, index)
    return index
  }

  @inlinable
  static func add(_ position: Int, hash: Int, to index: UnsafeMutablePointer<UInt32>) {
    var slot = UInt32(truncatingIfNeeded: hash)
    while index[Int(1 &+ slot & index[0])] != 0 { slot &+= 1 }
    index[Int(1 &+ slot & index[0])] = UInt32(truncatingIfNeeded: position &+ 1)
    index[Int(index[0]) &+ 2] &+= 1
  }

  /// Adds an element that was just written to the index of a new version, or drops an index that is too full.
  @inlinable
  func indexing<Other: Hashable>(_ position: Int, by key: Other) -> Self {
    guard isVersion, let index = ce_index(contents) else { return self }
    if 2 &* index[Int(index[0]) &+ 2] < index[0] {
      Self.add(position, hash: key.hashValue, to: index)
    } else {
      ce_set_index(contents, nil)
    }
    return self
  }

  /// Like `appending`, for the list of a set or a dictionary.
  @inlinable
  func appending<Other: Hashable>(_ element: Element, key: Other) -> Self {
    (isLarge ? edited(at: count, writing: element) : appending(element)).indexing(count, by: key)
  }

  /// Removes an element from the list of a set or a dictionary. In a large list, the last element takes its place.
  @inlinable
  func removing<Key: Hashable>(at position: Int, by key: (Element) -> Key) -> Self {
    guard isLarge else {
      let made = removing(position..<position &+ 1)
      ce_set_index(made.contents, nil)
      return made
    }
    let last = storedBase[count &- 1]
    let made = edited(at: position, writing: last).indexing(position, by: key(last))
    made.contents.pointee.count &-= 1
    return made
  }
}
