import DistCheckRuntime

/// One permutation, compiled to lists of bytes to move and to look up. This is several times as fast as interpreting
/// the program of a `Permuter`, which is still used for long lists and for enums with large payloads.
struct PermutationTable {
  /// Offsets in the state and in its image.
  struct Move {
    var source: UInt16
    var target: UInt16

    func advanced(by offset: some BinaryInteger) -> Move {
      Move(source: source + UInt16(offset), target: target + UInt16(offset))
    }
  }

  /// A test that a masked byte of the state is within a range. The default test is always true.
  struct Condition {
    var offset: UInt16 = 0
    var mask: UInt8 = 0
    var least: UInt8 = 0
    var span: UInt8 = 0
  }

  /// If the condition holds, sets a byte of the image by looking up a byte of the state in one of the tables in
  /// `bytes`.
  struct Lookup {
    var place: Move
    var table: UInt16 = 0
    var condition: Condition = Condition()
  }

  /// A call to an operation of the program, for a part of the state.
  struct Call {
    var place: Move
    var operation: Int
  }

  /// The permutation, encoded as in `Permuter`.
  let images: UnsafeMutableBufferPointer<UInt8>
  let number: Int
  let isIdentity: Bool
  /// Lookup tables of 256 entries. The first maps each byte to itself. Then each kind has one for identities and one
  /// for sets of them.
  let bytes: UnsafeMutableBufferPointer<UInt8>
  /// The eight-byte moves and the two-byte moves.
  let words: UnsafeMutableBufferPointer<Move>
  let pairs: UnsafeMutableBufferPointer<Move>
  let lookups: UnsafeMutableBufferPointer<Lookup>
  let conditionalLookups: UnsafeMutableBufferPointer<Lookup>
  let calls: UnsafeMutableBufferPointer<Call>
  /// The bytes that can break a tie between permuted states with equal fingerprints, most significant first. The list
  /// stops at the first word that cannot be computed by single lookups.
  let leadingBytes: UnsafeMutableBufferPointer<Lookup>
  let areLeadingBytesAll: Bool

  /// Applies the permutation to `copy`, which must start as a copy of the state with its padding cleared.
  @inline(__always)
  func apply(to copy: UnsafeMutableRawPointer, of state: UnsafeRawPointer, _ permuter: Permuter) {
    @inline(__always)
    func move<Piece: BitwiseCopyable>(_ moves: UnsafeMutableBufferPointer<Move>, as type: Piece.Type) {
      for move in moves {
        (copy + Int(move.target)).storeBytes(of: (state + Int(move.source)).loadUnaligned(as: type), as: type)
      }
    }
    move(words, as: UInt64.self)
    move(pairs, as: UInt16.self)
    let source = state.assumingMemoryBound(to: UInt8.self)
    let target = copy.assumingMemoryBound(to: UInt8.self)
    for lookup in lookups { target[Int(lookup.place.target)] = entry(lookup, source) }
    for lookup in conditionalLookups { target[Int(lookup.place.target)] ^= change(lookup, source) }
    guard !calls.isEmpty else { return }
    permuter.images.update(from: images.baseAddress!, count: images.count)
    for call in calls {
      permuter.run(
        call.operation, state + Int(call.place.source), copy + Int(call.place.target), forTable: number)
    }
  }

  /// Whether this permutation gives a smaller state than the other one, or nil if the leading bytes do not decide that.
  @inline(__always)
  func precedes(_ other: PermutationTable, in state: UnsafeRawPointer) -> Bool? {
    let source = state.assumingMemoryBound(to: UInt8.self)
    for index in 0..<leadingBytes.count {
      let left = leadingByte(index, source)
      let right = other.leadingByte(index, source)
      if left != right { return left < right }
    }
    return areLeadingBytesAll ? false : nil
  }

  @inline(__always)
  private func leadingByte(_ index: Int, _ source: UnsafePointer<UInt8>) -> UInt8 {
    let lookup = leadingBytes[index]
    return lookup.condition.mask == 0
      ? entry(lookup, source) : source[Int(lookup.place.source)] ^ change(lookup, source)
  }

  @inline(__always)
  private func entry(_ lookup: Lookup, _ source: UnsafePointer<UInt8>) -> UInt8 {
    bytes[Int(lookup.table) &+ Int(source[Int(lookup.place.source)])]
  }

  /// The bits that a lookup flips. The code is branch-free, because the processor would often mispredict the lookup's
  /// condition.
  @inline(__always)
  private func change(_ lookup: Lookup, _ source: UnsafePointer<UInt8>) -> UInt8 {
    let condition = lookup.condition
    let excess = Int(source[Int(condition.offset)] & condition.mask &- condition.least) &- Int(condition.span) &- 1
    return (entry(lookup, source) ^ source[Int(lookup.place.source)]) & UInt8(truncatingIfNeeded: excess &>> 8)
  }
}
