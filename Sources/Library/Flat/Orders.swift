import CDistCheckEngine

/// Notes when an evaluation sees the order of a set or a dictionary, and gives it another order when it is repeated.
@usableFromInline
enum Orders {
  @inlinable @inline(__always)
  static var current: UnsafeMutablePointer<ce_order> { ce_current_order().unsafelyUnwrapped }

  /// The result of the evaluation can depend on the order of so many elements.
  @inlinable @inline(__always)
  static func see(count: Int) {
    guard count > 1, !current.pointee.isQuiet else { return }
    current.pointee.isSeen = true
    current.pointee.largest = max(current.pointee.largest, count)
  }

  /// Returns the round in whose order a walk has to go.
  ///
  /// - Parameter dictionary: The contents of the dictionary whose entries, keys or values are walked.
  @inlinable @inline(__always)
  static func beginWalk(count: Int, in dictionary: UnsafeRawPointer?) -> Int {
    guard count > 1, !current.pointee.isQuiet else { return 0 }
    if dictionary == nil || dictionary != current.pointee.dictionary { current.pointee.walks &+= 1 }
    current.pointee.dictionary = dictionary
    current.pointee.largest = max(current.pointee.largest, count)

    let round = current.pointee.round
    if _fastPath(round == 0) || ce_makes_constants() { return 0 }
    return round > 0 ? round : current.pointee.walks & 1
  }

  /// The stored position of the element that comes at some rank in a round.
  @inlinable @inline(__always)
  static func position(ofRank rank: Int, count: Int, round: Int) -> Int {
    guard round > 0 else { return rank }
    let rotated = (rank &+ round / 2) % count
    return round & 1 == 0 ? rotated : count &- 1 &- rotated
  }

  @inlinable @inline(__always)
  static func rank(ofPosition position: Int, count: Int, round: Int) -> Int {
    guard round > 0 else { return position }
    let rotated = round & 1 == 0 ? position : count &- 1 &- position
    return (rotated &+ count &- round / 2 % count) % count
  }
}

extension FlatArray {
  @inlinable @inline(never)
  func reordered(inRound round: Int) -> Self {
    let stored = storedBase
    return Self(room: count) { elements, written in
      for rank in 0..<count {
        (elements + rank).initialize(to: stored[Orders.position(ofRank: rank, count: count, round: round)])
      }
      written = count
    }
  }

  /// Marks a new array whose elements come from a set or a dictionary. Only code that reads them can see their order.
  @inlinable @inline(__always)
  func withoutOrder() -> Self {
    if count > 1 && !ce_makes_constants() { contents.pointee.flags |= UInt8(CE_HAS_NO_ORDER) }
    return self
  }

  /// The same for an array that is still in the stored order.
  @inlinable @inline(__always)
  func inOrderOfWalk(in dictionary: UnsafeRawPointer?) -> Self {
    let round = Orders.beginWalk(count: count, in: dictionary)
    return (_slowPath(round != 0) ? reordered(inRound: round) : self).withoutOrder()
  }
}
