import DistCheckKernel
import DistCheckRuntime

/// Brings states into canonical form: one of each orbit. Holds scratch memory; one for each worker thread.
///
/// Where `Fingerprints` leave few orders of the identities, the least state that these give is taken.
///
/// Otherwise identities are told apart by how they occur in the state, and sorted by that (`Signatures`). Those that
/// remain alike and whose exchange leaves the state as it is are left in any order. Of what is left, one after another
/// is set apart from the others and the rest told apart again, and the least state that comes out is taken. Everything
/// that decides is the same in all states of an orbit, so the result is, too; it is the state's image under a
/// permutation, so states of different orbits never meet. Two paths of the search that end in the same image show an
/// automorphism of the state, and what it makes of a part of the search is not gone through again (`Automorphisms`).
///
/// McKay, "Practical graph isomorphism", 1981, for the refinement and the automorphisms; Ip, Dill, "Better verification through symmetry", 1996,
/// and Clarke, Enders, Filkorn, Jha, "Exploiting symmetry in temporal logic model checking", 1996, for what it is good for.
@usableFromInline
package struct Canonicalizer {
  /// Copied from the symmetry: what threads share would be retained and released by all of them.
  private let kinds: UnsafeMutableBufferPointer<Kind>
  private let memory: ScratchMemory
  private let permuter: Permuter
  private let signatures: Signatures
  private let fingerprints: Fingerprints
  /// By ranking of fingerprints, the permutations that sort them: none if these are too many, nil before the first use. The
  /// buffer is empty if the group has no tables.
  private let orders: UnsafeMutableBufferPointer<Orders?>
  private let samples: UnsafeMutablePointer<(count: Int, next: Int)>
  /// How many orders are tried, where fingerprints leave several.
  private let mostOrders: Int
  /// Whether there is a kind that a sort key does not order, hence signatures.
  private let isGeneral: Bool
  private let mask: UnsafeMutablePointer<UInt64>
  /// For sorting by keys.
  private let keys: UnsafeMutablePointer<UInt64>
  private let original: UnsafeMutablePointer<UInt64>
  private let candidate: UnsafeMutablePointer<UInt64>
  private let best: UnsafeMutablePointer<UInt64>
  private let bestImages: UnsafeMutablePointer<UInt8>
  /// By successor of a block, whether it need not be packed again.
  private let isKept: UnsafeMutablePointer<Bool>
  /// By identity: the least one that it can be exchanged for without a change to the state.
  private let group: UnsafeMutablePointer<UInt8>
  private let automorphisms: Automorphisms
  /// Lets a stopped search end early. The result is then no canonical form, and the search ignores it.
  private let control: UnsafeMutablePointer<SearchControl>?

  private typealias Orders = UnsafeMutableBufferPointer<UnsafePointer<PermutationTable>>

  private struct Kind {
    var count: Int
    var base: Int
    /// The fields of the sort key; empty where signatures order the identities.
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
    mostOrders = symmetry.isRefinedOnly ? 0 : 12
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

  /// The permutation that has made the last canonical form, as in `Permuter`.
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

  /// The same for the successors of a block, which it also packs.
  ///
  /// - Parameters:
  ///   - omitted: Marks those that nobody wants.
  ///   - arePacked: Whether `packed` has the states already.
  package func pack(
    _ states: UnsafeMutablePointer<UInt64>, into packed: UnsafeMutablePointer<UInt64>, count: Int,
    omitted: UnsafePointer<Bool>?, _ packing: Packing, arePacked: Bool = false
  ) {
    let words = permuter.words
    guard isGeneral && mostOrders > 0 else {
      for k in 0..<count where !(omitted?[k] ?? false) { canonicalize(states + k &* words, number: k) }
      return packing.pack(states, into: packed, count: count, omitted: omitted)
    }
    // Most steps leave the identities in their order.
    if !arePacked { packing.pack(states, into: packed, count: count, omitted: omitted) }
    fingerprints.take(of: packed, count: count)
    for k in 0..<count {
      isKept[k] = omitted?[k] ?? false || fingerprints.isSorted(k) || !canonicalize(states + k &* words, number: k)
    }
    packing.pack(states, into: packed, count: count, omitted: isKept)
  }

  /// - Parameter number: Of the state among those whose fingerprints were taken.
  /// - Returns: False where the state is known to be as it was.
  @discardableResult
  private func canonicalize(_ state: UnsafeMutablePointer<UInt64>, number: Int) -> Bool {
    // Elements of lists are sorted by their bytes.
    for word in 0..<permuter.words { state[word] &= mask[word] }
    if !orders.isEmpty {
      let ranking = fingerprints.ranking(number)
      let orders = orders[ranking] ?? findOrders(number, ranking)
      if !orders.isEmpty { return takeLeast(of: orders, state, number) }
    } else if isGeneral && mostOrders > 0 && fingerprints.sort(number, mostOrders: mostOrders) {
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

  // MARK: Few orders

  @inline(never)
  private func findOrders(_ number: Int, _ ranking: Int) -> Orders {
    var found: [UnsafePointer<PermutationTable>] = []
    if let tables = permuter.compiled, fingerprints.sort(number, mostOrders: mostOrders) {
      repeat {
        _ = fingerprints.arrange(into: permuter.images)
        found.append(tables[permuter.images])
      } while fingerprints.advance()
    }
    orders[ranking] = memory.copy(of: found)
    return orders[ranking]!
  }

  /// Does what `takeLeastOrder` does, by tables. Most images are ruled out by their first bytes, and are never written.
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

  /// Tests that the tables have found the same form as the program does. The sample is dense at first.
  @inline(never)
  private func checkTables(_ found: UnsafePointer<UInt64>, _ number: Int) {
    samples.pointee.next += min(1024, 1 + samples.pointee.next / 16)
    if fingerprints.sort(number, mostOrders: mostOrders) { _ = takeLeastOrder(original) }
    EngineBug.require(comparison(found, original) == 0, "the tables of a symmetry give a wrong canonical form")
  }

  /// - Returns: Whether that is another state.
  private func takeLeastOrder(_ state: UnsafeMutablePointer<UInt64>) -> Bool {
    var (least, spare) = (state, best)
    var isFirst = true
    repeat {
      let image = fingerprints.arrange(into: permuter.images) ? spare : state
      if image != state { permuter.interpret(state, into: image) }
      if isFirst || comparison(image, least) < 0 {
        (least, isFirst) = (image, false)
        if image == spare { spare = spare == best ? candidate : best }
        for identity in 0..<permuter.identityCount { bestImages[identity] = permuter.images[identity] }
      }
    } while fingerprints.advance()
    for identity in 0..<permuter.identityCount { permuter.images[identity] = bestImages[identity] }
    if least != state { state.update(from: least, count: permuter.words) }
    return least != state
  }

  // MARK: Kinds with sort keys

  /// Sets the images of a kind's identities to their positions in the order of their keys.
  ///
  /// - Returns: Whether they are in that order already.
  private func sort(_ kind: Kind, _ state: UnsafePointer<UInt64>) -> Bool {
    let (count, base) = (kind.count, kind.base)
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
    // The number goes along in the lowest bits; it also makes the order stable.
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

  /// Groups identities whose exchange leaves the state as it is. That they can be exchanged is an equivalence.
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

  /// Goes through the arrangements that remain.
  ///
  /// - Returns: The level to go on at: this one, or an earlier one where all that would follow is known already.
  private func explore(_ state: UnsafePointer<UInt64>, level: Int, _ isFirst: inout Bool) -> Int {
    guard let (kind, range) = signatures.ambiguousClass(level: level, group) else {
      // The kinds with keys have lost their images to the search for what can be exchanged.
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
      // One of those that can be exchanged is enough: exchanging it for another changes nothing.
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

  /// Whether a state comes before another (−1), is the same (0), or comes behind it.
  private func comparison(_ state: UnsafePointer<UInt64>, _ other: UnsafePointer<UInt64>) -> Int {
    for k in 0..<permuter.words {
      let (left, right) = (state[k] & mask[k], other[k] & mask[k])
      if left != right { return left < right ? -1 : 1 }
    }
    return 0
  }

  /// Sets the images to the positions in the order of signatures.
  private func arrange(level: Int) {
    for kind in kinds where !kind.hasKey {
      let base = kind.base
      for k in 0..<kind.count {
        permuter.images[base &+ signatures.identity(at: base &+ k, level: level)] = UInt8(truncatingIfNeeded: k)
      }
    }
  }
}
