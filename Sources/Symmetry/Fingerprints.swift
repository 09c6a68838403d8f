import DistCheckRuntime

/// Sorts identities by a hash of what can be read off a state directly: what maps hold under them, and which sets have
/// them. In a protocol with a few processes that leaves one order, or very few.
struct Fingerprints {
  /// Some bits of the eight bytes at an offset.
  private struct Load {
    var offset: Int32
    var shift: UInt32
    var mask: UInt64
    var factor: UInt64
  }

  private struct Identity {
    /// Where its loads end, and the first identity of its kind.
    var end: Int
    var base: Int
  }

  private let loads: UnsafeMutableBufferPointer<Load>
  private let identities: UnsafeMutableBufferPointer<Identity>
  private let hashes: UnsafeMutablePointer<UInt64>
  /// The identities, kind by kind, in the order of their hashes.
  private let order: UnsafeMutablePointer<Int>

  init(_ symmetry: Symmetry) {
    var (loads, identities) = ([Load](), [Identity]())
    let program = symmetry.description
    for (kind, base) in symmetry.bases.enumerated() {
      for number in 0..<symmetry.kinds[kind].count {
        func add(at offset: Int32, bit: Int = 0, mask: UInt64, _ salt: UInt64) {
          let start = min(offset, Int32(symmetry.words * 8 - 8))
          loads.append(Load(offset: start, shift: UInt32(8 * Int(offset - start) + bit), mask: mask, factor: salt | 1))
        }
        for index in program.outermost(program.indices) where program[index].kind == kind {
          let operation = program[index]
          if operation.code == .subset { add(at: operation.offset, bit: number, mask: 1, operation.salt) }
          guard operation.code == .map else { continue }
          for part in program.outermost(index + 1..<Int(operation.end)).map({ program[$0] }) where part.code == .plain {
            add(at: operation.offset + Int32(number) * operation.stride + part.offset, mask: part.mask, part.salt)
          }
        }
        identities.append(Identity(end: loads.count, base: base))
      }
    }
    (self.loads, self.identities) = (.copy(of: loads), .copy(of: identities))
    hashes = .allocate(capacity: identities.count)
    order = .allocate(capacity: identities.count)
  }

  func deallocate() {
    loads.deallocate()
    identities.deallocate()
    hashes.deallocate()
    order.deallocate()
  }

  /// Sorts the identities, and says in how many orders they are sorted; more than `limit` stands for any such number.
  @inline(__always)
  func sort(_ state: UnsafeRawPointer, limit: Int) -> Int {
    var (next, orders) = (0, 1)
    for identity in 0..<identities.count {
      var hash: UInt64 = 0
      while next < identities[identity].end {
        let load = loads[next]
        let word = state.loadUnaligned(fromByteOffset: Int(load.offset), as: UInt64.self)
        hash &+= (word &>> UInt64(load.shift) & load.mask) &* load.factor
        next &+= 1
      }
      hashes[identity] = hash
      var (position, equals) = (identities[identity].base, 1)
      for other in identities[identity].base..<identity {
        equals &+= hashes[other] == hash ? 1 : 0
        position &+= hashes[other] <= hash ? 1 : 0
      }
      var later = identity
      while later > position {
        order[later] = order[later &- 1]
        later &-= 1
      }
      order[position] = identity
      orders = min(orders &* equals, limit &+ 1)
    }
    return orders
  }

  /// Writes the permutation that puts the identities in their order.
  ///
  /// - Returns: Whether it moves any.
  @inline(__always)
  func arrange(into images: UnsafeMutablePointer<UInt8>) -> Bool {
    var moved = 0
    for position in 0..<identities.count {
      images[order[position]] = UInt8(truncatingIfNeeded: position &- identities[position].base)
      moved |= order[position] ^ position
    }
    return moved != 0
  }

  /// Goes on to another order of the identities with equal hashes, like an odometer. False after the last one.
  func advance() -> Bool {
    var first = 0
    while first < identities.count {
      var end = first &+ 1
      while end < identities.count && identities[end].base <= first && hashes[order[end]] == hashes[order[first]] {
        end &+= 1
      }
      // The next permutation in lexicographic order (Knuth, volume 4A, algorithm 7.2.1.2 L); after the last, the first.
      var pivot = end &- 2
      while pivot >= first && order[pivot] > order[pivot &+ 1] { pivot &-= 1 }
      var tail = UnsafeMutableBufferPointer(start: order + (pivot &+ 1), count: end &- pivot &- 1)
      tail.reverse()
      if pivot >= first, let other = tail.firstIndex(where: { $0 > order[pivot] }) {
        (order[pivot], tail[other]) = (tail[other], order[pivot])
        return true
      }
      first = end
    }
    return false
  }
}
