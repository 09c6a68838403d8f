import DistCheckKernel
import DistCheckRuntime

/// Maps each state to the canonical member of its orbit. It holds scratch memory, so each worker thread needs its own.
///
/// If `Fingerprints` leave only a few orders of the identities, the canonical form is the least state that these orders
/// give.
///
/// Otherwise `Signatures` distinguish identities by how they occur in the state, and sort them accordingly. Identities
/// that remain tied can stay in any order if swapping them leaves the state unchanged. For the remaining ties, a search
/// singles out each identity in turn, refines the signatures again, and takes the least resulting state. Every decision
/// is the same in all states of an orbit, so the result is too. The result is an image of the state under a
/// permutation, so different orbits never get the same form. Two search paths that end in the same image reveal an
/// automorphism of the state, which lets the search skip equivalent subtrees (`Automorphisms`).
///
/// For the refinement and the automorphisms, see McKay, "Practical graph isomorphism", 1981. For the application, see
/// Ip, Dill, "Better verification through symmetry", 1996, and Clarke, Enders, Filkorn, Jha, "Exploiting symmetry in
/// temporal logic model checking", 1996.
@usableFromInline
package struct Canonicalizer {
  /// A copy of the symmetry's kinds, because all threads would retain and release a shared array.
  private let kinds: UnsafeMutableBufferPointer<Kind>
  private let memory: ScratchMemory
  private let permuter: Permuter
  private let signatures: Signatures
  private let fingerprints: Fingerprints
  /// For each ranking of fingerprints, the permutations that sort them. An entry is empty if there are too many, and
  /// nil before its first use. The whole buffer is empty if the group has no tables.
  private let orders: UnsafeMutableBufferPointer<Orders?>
  private let samples: UnsafeMutablePointer<(count: Int, next: Int)>
  /// The maximum number of permutations to try when several identities have equal fingerprints.
  private let maxOrders: Int
  /// Whether some kind has no sort key, and so needs signatures.
  private let isGeneral: Bool
  private let mask: UnsafeMutablePointer<UInt64>
  private let keys: UnsafeMutablePointer<UInt64>
  private let original: UnsafeMutablePointer<UInt64>
  private let candidate: UnsafeMutablePointer<UInt64>
  private let best: UnsafeMutablePointer<UInt64>
  private let bestImages: UnsafeMutablePointer<UInt8>
  /// For each successor of a block, whether its packed form is still valid.
  private let isKept: UnsafeMutablePointer<Bool>
  /// For each identity, the least identity that it can be swapped with without changing the state.
  private let group: UnsafeMutablePointer<UInt8>
  private let automorphisms: Automorphisms
  /// Lets a stopped search end early. The result is then not canonical, and the search ignores it.
  private let control: UnsafeMutablePointer<SearchControl>?

  private typealias Orders = UnsafeMutableBufferPointer<UnsafePointer<PermutationTable>>

  private struct Kind {
    var count: Int
    var base: Int
    /// The fields of the sort key. Empty if signatures order the identities.
    var parts: UnsafeMutableBufferPointer<SymmetryKeyPart>
    var hasKey: Bool
  }

  package init(_ symmetry: Symmetry, control: UnsafeMutablePointer<SearchControl>? = nil) {
    self.control = control
    let memory = ScratchMemory()
    self.memory = memory
    automorphisms = Automorphisms(symmetry, in: memory)
    kinds = memory.copy(
      of: symmetry.keys.enumerated().map { k, key in
        Kind(
          count: symmetry.kinds[k].count, base: symmetry.bases[k], parts: memory.copy(of: key ?? []), hasKey: key != nil
        )
      })

    permuter = Permuter(symmetry)
    signatures = Signatures(symmetry, in: memory)
    isGeneral = !symmetry.signature.isEmpty
    fingerprints = Fingerprints(symmetry, in: memory)
    let hasOrders = isGeneral && !symmetry.isRefinedOnly && permuter.compiled != nil
    orders = memory.copy(of: Array(repeating: nil, count: hasOrders ? fingerprints.rankingCount : 0))
    samples = memory.copy(of: [(count: 0, next: 0)]).baseAddress!

    original = memory.allocate(symmetry.words)
    maxOrders = symmetry.isRefinedOnly ? 0 : 12
    bestImages = memory.allocate(symmetry.identityCount)
    mask = memory.copy(of: symmetry.mask).baseAddress!
    isKept = memory.allocate(Fingerprints.capacity)
    keys = memory.allocate(64)
    candidate = memory.allocate(symmetry.words)
    best = memory.allocate(symmetry.words)
    group = memory.zeros(symmetry.identityCount)
  }

  package func deallocate() {
    permuter.deallocate()
    memory.deallocate()
  }

  /// The permutation that produced the last canonical form, encoded as in `Permuter`.
  var images: UnsafePointer<UInt8> { UnsafePointer(permuter.images) }

  /// Replaces an unpacked state by the canonical member of its orbit. Allocates only on the first use of a permutation.
  ///
  /// - Parameter state: `layout.words` words whose unused payload bytes are zero. Padding may hold anything, and is
  ///   cleared.
  @usableFromInline
  package func canonicalize(_ state: UnsafeMutablePointer<UInt64>) {
    if isGeneral { fingerprints.take(ofUnpacked: state) }
    canonicalize(state, number: 0)
  }

  /// Canonicalises a state, and returns the number of the permutation that does so. The identity has the number 0, and
  /// the others follow in the order of `SmallGroup`.
  package func permutationNumber(canonicalizing state: UnsafeMutablePointer<UInt64>) -> Int {
    canonicalize(state)

    var number = 0
    for kind in kinds {
      let images = permuter.images + kind.base
      for identity in 0..<kind.count {
        number *= kind.count - identity
        for later in identity + 1..<kind.count where images[later] < images[identity] { number += 1 }
      }
    }
    return number
  }

  /// - Parameters:
  ///   - omitted: Marks the states to skip.
  ///   - arePacked: Whether `packed` already holds the packed form of the states.
  package func pack(
    _ states: UnsafeMutablePointer<UInt64>, into packed: UnsafeMutablePointer<UInt64>, count: Int,
    omitted: UnsafePointer<Bool>?, _ packing: Packing, arePacked: Bool = false
  ) {
    let words = permuter.words
    guard isGeneral && maxOrders > 0 else {
      for k in 0..<count where !(omitted?[k] ?? false) { canonicalize(states + k &* words, number: k) }
      return packing.pack(states, into: packed, count: count, omitted: omitted)
    }
    // Pack first: most successors are already canonical, and then need not be packed again.
    if !arePacked { packing.pack(states, into: packed, count: count, omitted: omitted) }
    fingerprints.take(of: packed, count: count)
    for k in 0..<count {
      isKept[k] = omitted?[k] ?? false || fingerprints.isSorted(k) || !canonicalize(states + k &* words, number: k)
    }
    packing.pack(states, into: packed, count: count, omitted: isKept)
  }

  /// - Parameter number: The index of the state among those whose fingerprints were taken.
  /// - Returns: False if the state is known to be unchanged.
  @discardableResult
  private func canonicalize(_ state: UnsafeMutablePointer<UInt64>, number: Int) -> Bool {
    // Clear the padding, because it would affect the byte order by which list elements are sorted.
    for word in 0..<permuter.words { state[word] &= mask[word] }
    if !orders.isEmpty {
      let ranking = fingerprints.ranking(number)
      let orders = orders[ranking] ?? findOrders(number, ranking)
      if !orders.isEmpty { return takeLeast(of: orders, state, number) }
    } else if isGeneral && maxOrders > 0 && fingerprints.sort(number, maxOrders: maxOrders) {
      return takeLeastOrder(state)
    }

    var isCanonical = true
    for k in 0..<kinds.count where kinds[k].hasKey { isCanonical = sort(kinds[k], state) && isCanonical }
    if isGeneral {
      canonicalizeGeneral(state)
    } else if !isCanonical {
      permuter.permute(state, into: candidate)
      state.update(from: candidate, count: permuter.words)
    }
    return true
  }

  // MARK: Fast path for states with few candidate permutations

  @inline(never)
  private func findOrders(_ number: Int, _ ranking: Int) -> Orders {
    var found: [UnsafePointer<PermutationTable>] = []
    if let tables = permuter.compiled, fingerprints.sort(number, maxOrders: maxOrders) {
      repeat {
        _ = fingerprints.arrange(into: permuter.images)
        found.append(tables[permuter.images])
      } while fingerprints.advance()
    }
    orders[ranking] = memory.copy(of: found)
    return orders[ranking]!
  }

  /// A faster form of `takeLeastOrder` that uses tables. Most images are ruled out by their first bytes, and are never
  /// written.
  @inline(__always)
  private func takeLeast(of orders: Orders, _ state: UnsafeMutablePointer<UInt64>, _ number: Int) -> Bool {
    var least = orders[0]
    var isWritten = false
    for index in 1..<orders.count {
      let other = orders[index]
      switch other.pointee.precedes(least.pointee, in: state) {
      case false?: continue
      case true?: isWritten = false
      case nil:
        if !isWritten { permuter.permute(state, into: best, by: least) }
        isWritten = true
        permuter.permute(state, into: candidate, by: other)
        guard comparison(candidate, best) < 0 else { continue }
        best.update(from: candidate, count: permuter.words)
      }
      least = other
    }

    original.update(from: state, count: permuter.words)
    if isWritten {
      state.update(from: best, count: permuter.words)
    } else if !least.pointee.isIdentity {
      least.pointee.apply(to: state, of: original, permuter)
    }
    samples.pointee.count &+= 1
    if samples.pointee.count > samples.pointee.next { checkTables(state, number) }
    permuter.images.update(from: least.pointee.images.baseAddress!, count: permuter.identityCount)
    return !least.pointee.isIdentity
  }

  /// Checks on a sample that the lookup tables give the same canonical form as the interpreter. The sampling rate
  /// decreases over time.
  @inline(never)
  private func checkTables(_ found: UnsafePointer<UInt64>, _ number: Int) {
    samples.pointee.next += min(1024, 1 + samples.pointee.next / 16)
    if fingerprints.sort(number, maxOrders: maxOrders) { _ = takeLeastOrder(original) }
    EngineBug.require(comparison(found, original) == 0, "the symmetry lookup tables gave a wrong canonical state")
  }

  /// Returns whether the state has changed.
  private func takeLeastOrder(_ state: UnsafeMutablePointer<UInt64>) -> Bool {
    var least = state
    var spare = best
    var isFirst = true
    repeat {
      let image = fingerprints.arrange(into: permuter.images) ? spare : state
      if image != state { permuter.interpret(state, into: image) }
      if isFirst || comparison(image, least) < 0 {
        least = image
        isFirst = false
        if image == spare { spare = spare == best ? candidate : best }
        for identity in 0..<permuter.identityCount { bestImages[identity] = permuter.images[identity] }
      }
    } while fingerprints.advance()
    for identity in 0..<permuter.identityCount { permuter.images[identity] = bestImages[identity] }
    if least != state { state.update(from: least, count: permuter.words) }
    return least != state
  }

  // MARK: Kinds with sort keys

  /// Returns whether the identities are sorted by their keys already.
  private func sort(_ kind: Kind, _ state: UnsafePointer<UInt64>) -> Bool {
    assert(kind.count <= 64 && kind.base + kind.count <= permuter.identityCount)
    let count = kind.count
    let base = kind.base

    let bytes = UnsafeRawPointer(state)
    for k in 0..<count { keys[k] = 0 }
    for part in kind.parts {
      if let condition = part.condition {
        let byte = bytes.load(fromByteOffset: condition.offset, as: UInt8.self)
        guard byte & condition.mask == condition.value else { continue }
      }
      switch part.code {
      case .value:
        let size = Int32(truncatingIfNeeded: part.size)
        for k in 0..<count {
          keys[k] |= (loadBytes(bytes + (part.offset &+ k &* part.stride), size) & part.mask) &<< part.shift
        }
      case .member:
        let set = bytes.loadUnaligned(fromByteOffset: part.offset, as: UInt64.self)
        for k in 0..<count { keys[k] |= (set &>> UInt64(truncatingIfNeeded: k) & 1) &<< part.shift }
      case .identity:
        let identity = Int(bytes.load(fromByteOffset: part.offset, as: UInt8.self))
        if identity < count { keys[identity] |= 1 &<< part.shift }
      }
    }

    // Put each identity's number into the lowest bits of its key. That also makes the sort stable.
    for k in 0..<count { keys[k] = keys[k] &<< 6 | UInt64(truncatingIfNeeded: k) }
    for k in 1..<count {
      let key = keys[k]
      var position = k
      while position > 0 && keys[position &- 1] > key {
        keys[position] = keys[position &- 1]
        position &-= 1
      }
      keys[position] = key
    }

    var isSorted = true
    for k in 0..<count {
      let identity = Int(truncatingIfNeeded: keys[k] & 63)
      permuter.images[base &+ identity] = UInt8(truncatingIfNeeded: k)
      isSorted = isSorted && identity == k
    }
    return isSorted
  }

  // MARK: Other kinds

  private func canonicalizeGeneral(_ state: UnsafeMutablePointer<UInt64>) {
    var isFirst = true
    signatures.begin()
    signatures.refineOnce(state, level: 0, isShallow: true)
    if !signatures.isDiscrete(level: 0) {
      signatures.refine(state, level: 0)
      if !signatures.isDiscrete(level: 0) {
        findExchangeable(state)
        _ = explore(state, level: 0, &isFirst)
        state.update(from: best, count: permuter.words)
        return permuter.images.update(from: bestImages, count: permuter.identityCount)
      }
    }
    arrange(level: 0)
    permuter.permute(state, into: best)
    state.update(from: best, count: permuter.words)
  }

  /// Groups the identities that can be swapped without changing the state. This is an equivalence relation.
  private func findExchangeable(_ state: UnsafePointer<UInt64>) {
    for k in 0..<kinds.count where !kinds[k].hasKey {
      let base = kinds[k].base
      let end = base + kinds[k].count
      for identity in base..<end { group[identity] = UInt8(truncatingIfNeeded: identity &- base) }
      for identity in (base + 1)..<end {
        for other in base..<identity
        where Int(group[other]) == other &- base && signatures.areAlike(identity, other, level: 0) {
          if isExchangeable(identity, other, base, state) {
            group[identity] = group[other]
            break
          }
        }
      }
    }
  }

  private func isExchangeable(_ first: Int, _ second: Int, _ base: Int, _ state: UnsafePointer<UInt64>) -> Bool {
    assert(first < permuter.identityCount && second < permuter.identityCount)
    resetImages()
    permuter.images[first] = UInt8(truncatingIfNeeded: second &- base)
    permuter.images[second] = UInt8(truncatingIfNeeded: first &- base)
    permuter.permute(state, into: candidate)
    for k in 0..<permuter.words where (candidate[k] ^ state[k]) & mask[k] != 0 { return false }
    return true
  }

  private func resetImages() {
    for kind in kinds {
      let base = kind.base
      for k in 0..<kind.count { permuter.images[base &+ k] = UInt8(truncatingIfNeeded: k) }
    }
  }

  /// Returns the level at which to continue: this one, or an earlier one if the rest of the current subtree can only
  /// yield images that were already found.
  private func explore(_ state: UnsafePointer<UInt64>, level: Int, _ isFirst: inout Bool) -> Int {
    guard let (kind, range) = signatures.ambiguousClass(level: level, group) else {
      // Sort these kinds again, because `findExchangeable` has overwritten their part of the permutation.
      for k in 0..<kinds.count where kinds[k].hasKey { _ = sort(kinds[k], state) }
      arrange(level: level)
      permuter.permute(state, into: candidate)
      let order = isFirst ? -1 : comparison(candidate, best)
      isFirst = false
      if order < 0 {
        best.update(from: candidate, count: permuter.words)
        bestImages.update(from: permuter.images, count: permuter.identityCount)
        automorphisms.keep(permuter.images)
      }
      return order == 0 ? automorphisms.note(permuter.images, level: level) : level
    }

    let base = kinds[kind].base
    automorphisms.begin(level: level)
    for position in range {
      let identity = signatures.identity(at: position, level: level)
      // Try only one of several interchangeable identities, because the others give the same results.
      let isRepeated = (range.lowerBound..<position).contains {
        let other = signatures.identity(at: $0, level: level)
        return group[base &+ other] == group[base &+ identity]
          || automorphisms.areAlike(base &+ other, base &+ identity, level: level)
      }
      if isRepeated || control?.pointee.isLeft ?? false { continue }
      automorphisms.choose(base &+ identity, level: level)
      signatures.setApart(base &+ identity, from: level)
      if !signatures.isSettled(level: level &+ 1, group) { signatures.refine(state, level: level &+ 1) }
      let next = explore(state, level: level &+ 1, &isFirst)
      if next < level { return next }
    }
    return level
  }

  /// Compares two states: -1 if the first comes before the second, 0 if they are equal, and otherwise 1.
  private func comparison(_ state: UnsafePointer<UInt64>, _ other: UnsafePointer<UInt64>) -> Int {
    for k in 0..<permuter.words {
      let left = state[k] & mask[k]
      let right = other[k] & mask[k]
      if left != right { return left < right ? -1 : 1 }
    }
    return 0
  }

  private func arrange(level: Int) {
    for kind in kinds where !kind.hasKey {
      let base = kind.base
      for k in 0..<kind.count {
        permuter.images[base &+ signatures.identity(at: base &+ k, level: level)] = UInt8(truncatingIfNeeded: k)
      }
    }
  }
}
