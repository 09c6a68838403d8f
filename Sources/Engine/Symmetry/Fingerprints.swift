internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Sorts identities by bits that can be read directly from a state: the values that maps hold for them, and their
/// membership in sets. The first 64 of these bits are an identity's fingerprint. If there are only a few processes,
/// sorting by fingerprint leaves just one possible order, or very few.
struct Fingerprints {
  static var capacity: Int { SearchThresholds.maxSuccessors }

  private let words: Int
  private let width: Int
  /// The bit fields that describe how a state is packed. For each identity, `fields` holds the bit fields that extract
  /// its fingerprint from a packed state.
  private let packing: UnsafeMutableBufferPointer<ce_field>
  private let fields: UnsafeMutableBufferPointer<ce_field>
  private let packed: UnsafeMutablePointer<UInt64>
  /// For each identity, the index at which the identities of its kind begin.
  private let bases: UnsafeMutableBufferPointer<Int>
  private let counts: UnsafeMutableBufferPointer<Int>
  /// The fingerprints, indexed by identity and state. `own` has those of the state that was sorted last.
  private let all: UnsafeMutablePointer<UInt64>
  private let own: UnsafeMutablePointer<UInt64>
  private let order: UnsafeMutablePointer<Int>

  init(_ symmetry: Symmetry, in memory: ScratchMemory) {
    let significant = (0..<64 * symmetry.words).filter { symmetry.mask[$0 / 64] >> UInt64($0 % 64) & 1 == 1 }
    let width = max(1, (significant.count + 63) / 64)
    var fields: [ce_field] = []
    for bits in Self.bits(symmetry) {
      var mask = [UInt64](repeating: 0, count: width)
      for place in significant.indices where bits.contains(significant[place]) {
        mask[place / 64] |= 1 << UInt64(place % 64)
      }
      fields += Packing.fields(keeping: mask)
    }

    counts = memory.copy(of: symmetry.kinds.map(\.count))
    words = symmetry.words
    self.width = width
    packing = memory.copy(of: Packing.fields(keeping: symmetry.mask))
    self.fields = memory.copy(of: fields)
    bases = memory.copy(of: symmetry.baseOfEach)
    packed = memory.allocate(width)
    all = memory.allocate(bases.count * Self.capacity)
    own = memory.allocate(bases.count)
    order = memory.allocate(bases.count)
  }

  /// For each identity, the positions of its fingerprint's bits in an unpacked state.
  static func bits(_ symmetry: Symmetry) -> [Set<Int>] {
    symmetry.kinds.indices.flatMap { kind in
      (0..<symmetry.kinds[kind].count).map { number in
        let all = bits(of: number, kind: kind, symmetry.fullSignature)
        return Set(all.filter { symmetry.mask[$0 / 64] >> UInt64($0 % 64) & 1 == 1 }.sorted().prefix(64))
      }
    }
  }

  private static func bits(of number: Int, kind: Int, _ program: [SymmetryOperation]) -> Set<Int> {
    var bits: Set<Int> = []
    for index in program.outermost(program.indices) where program[index].kind == kind {
      let operation = program[index]
      if operation.code == .subset { bits.insert(8 * Int(operation.offset) + number) }
      guard operation.code == .map else { continue }
      for part in program.outermost(index + 1..<Int(operation.end)).map({ program[$0] }) where part.code == .plain {
        let first = 8 * (Int(operation.offset + part.offset) + number * Int(operation.stride))
        for bit in 0..<64 where part.mask >> UInt64(bit) & 1 == 1 { bits.insert(first + bit) }
      }
    }
    return bits
  }

  func take(of states: UnsafePointer<UInt64>, count: Int) {
    assert(count >= 0 && count <= Self.capacity)
    for identity in 0..<bases.count {
      ce_pack(
        fields.baseAddress?.advanced(by: identity &* width), states, width, all + identity &* Self.capacity, 1, count,
        nil)
    }
  }

  /// Takes the fingerprints of a single unpacked state, which becomes state 0.
  func take(ofUnpacked state: UnsafePointer<UInt64>) {
    ce_pack(packing.baseAddress, state, words, packed, width, 1, nil)
    take(of: packed, count: 1)
  }

  /// Whether a state's identities are already sorted by fingerprint, with no ties.
  @inline(__always)
  func isSorted(_ state: Int) -> Bool {
    assert(state >= 0 && state < Self.capacity)
    var inversions = 0
    for identity in 1..<bases.count where bases[identity] < identity {
      inversions |= ce_one_if(all[(identity &- 1) &* Self.capacity &+ state] >= all[identity &* Self.capacity &+ state])
    }
    return inversions == 0
  }

  /// An exclusive upper bound on `ranking`. The group must be small.
  var rankingCount: Int { counts.flatMap { repeatElement($0, count: $0) }.reduce(1, *) }

  /// A number that encodes the relative order of a state's fingerprints. Each identity contributes a digit: the number
  /// of smaller fingerprints.
  @inline(__always)
  func ranking(_ state: Int) -> Int {
    assert(state >= 0 && state < Self.capacity)
    var ranking = 0
    var kind = all + state
    for count in counts {
      @inline(__always)
      func addDigits(_ count: Int) {
        for identity in 0..<count {
          ranking &*= count
          for other in 0..<count {
            ranking &+= ce_one_if(kind[other &* Self.capacity] < kind[identity &* Self.capacity])
          }
        }
      }
      // With a constant count, the compiler unrolls the loops.
      switch count {
      case 2: addDigits(2)
      case 3: addDigits(3)
      case 4: addDigits(4)
      case 5: addDigits(5)
      default: addDigits(count)
      }
      kind += count &* Self.capacity
    }
    return ranking
  }

  /// Sorts the identities of a state, and returns whether ties allow at most `limit` sorted orders.
  @inline(__always)
  func sort(_ state: Int, maxOrders limit: Int) -> Bool {
    assert(state >= 0 && state < Self.capacity)
    var orders = 1
    for identity in 0..<bases.count {
      let fingerprint = all[identity &* Self.capacity &+ state]
      own[identity] = fingerprint
      var position = bases[identity]
      var equals = 1
      for other in bases[identity]..<identity {
        equals &+= own[other] == fingerprint ? 1 : 0
        position &+= own[other] <= fingerprint ? 1 : 0
      }
      var later = identity
      while later > position {
        order[later] = order[later &- 1]
        later &-= 1
      }
      order[position] = identity
      orders = min(orders &* equals, limit &+ 1)
    }
    return orders <= limit
  }

  /// Returns whether the sorting permutation moves any identity.
  @inline(__always)
  func arrange(into images: UnsafeMutablePointer<UInt8>) -> Bool {
    var moved = 0
    for position in 0..<bases.count {
      images[order[position]] = UInt8(truncatingIfNeeded: position &- bases[position])
      moved |= order[position] ^ position
    }
    return moved != 0
  }

  /// Advances to the next order of the identities with equal fingerprints, like an odometer. Returns false after the
  /// last order.
  func advance() -> Bool {
    var first = 0
    while first < bases.count {
      var end = first &+ 1
      while end < bases.count && bases[end] <= first && own[order[end]] == own[order[first]] {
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
