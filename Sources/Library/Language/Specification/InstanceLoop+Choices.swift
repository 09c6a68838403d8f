import CDistCheckEngine
import DistCheckKernel

extension InstanceLoop {
  /// Builds an action whose first parameter (the owner) selects a collection, and whose second parameter is an element
  /// of that collection. The owner is the least significant digit of the ordinal, and the element's rank by content is
  /// the other digit.
  ///
  /// - Parameters:
  ///   - describing: Turns the chosen element into the parameters that reports show.
  ///   - observed: Narrows the collection, unless `elements` has done that for a part of it.
  @inlinable
  static func choosing<Elements: Sequence>(
    _ name: String, _ file: String, _ line: Int, _ fairness: Fairness, _ fault: FaultKind?, owners: Int,
    _ ownerParameters: [ChosenParameter],
    describing: (@escaping (UnsafeRawPointer, Int) -> Elements.Element?) -> [ChosenParameter] = {
      [ChosenParameter.element($0)]
    },
    observed: ObservedChoices = ObservedChoices(of: Elements.self),
    elements: @escaping (UnsafePointer<State>, _ owner: Int) -> Elements,
    isEnabled: @escaping (UnsafePointer<State>, _ owner: Int, Elements.Element) -> Bool,
    effect: @escaping (UnsafeMutablePointer<State>, UnsafePointer<State>, _ owner: Int, Elements.Element) -> Void
  ) -> ActionTable {
    let list = choiceLister(for: Elements.self)
    let isCollection = Elements.self is any Collection.Type && !(Elements.self is any Choosable.Type)
    let isFlat = FlatOrders.isFlat(Elements.self)
    // The bytes of a reference or a handle may stand for another value later.
    let hasPlainChoices = _isPOD(Elements.Element.self) && !Handles.occur(in: Elements.Element.self)
    let lookup = ElementLookup()
    func collection(_ source: UnsafeRawPointer, _ owner: Int) -> Elements? {
      observed.among { elements(source.assumingMemoryBound(to: State.self), owner) }
    }
    func choices(_ source: UnsafeRawPointer, _ owner: Int) -> [Elements.Element] {
      guard let all = collection(source, owner) else { return [] }
      return lookup.isActive ? lookup.choices(among: all, list) : sortedByContent(list(all))
    }
    func count(_ all: [[Elements.Element]]) -> Int { instances(owners, all.reduce(0) { max($0, $1.count) }) }
    let chosen = describing { source, k in
      guard isCollection, !lookup.isActive else { return choices(source, k % owners).dropFirst(k / owners).first }
      guard let all = collection(source, k % owners) else { return nil }
      return observed.isRanked(all) ? element(at: k / owners, among: all) : element(ofRank: k / owners, among: all)
    }

    var table = ActionTable(
      name, file, line, fairness, fault, choosing: ownerParameters + chosen,
      instanceCount: { source in count((0..<owners).map { choices(source, $0) }) },
      expand: { source, buffer, first, limit in
        if isCollection && first == 0 && limit == .max && buffer.pointee.room > 0 {
          return withUnsafeTemporaryAllocation(byteCount: 1_024, alignment: 16) { memory in
            exploreAll(
              source, buffer, owners: owners, isFlat: isFlat, hasPlainChoices: hasPlainChoices, observed, memory,
              elements, isEnabled, effect)
          }
        }
        // One instance needs only its owner's collection. A few others are listed too, so that the first instance
        // reports their evaluation errors, as stored replay tokens expect.
        let listed = limit == first &+ 1 && owners > 256 ? first % owners..<first % owners + 1 : 0..<owners
        let all = listed.map { choices(source, $0) }
        return explore(
          source, buffer, first, limit, count: count(all),
          isEnabled: { s, k in
            let own = all[k % owners - listed.lowerBound]
            return k / owners < own.count && isEnabled(s, k % owners, own[k / owners])
          },
          effect: { s, old, k in effect(s, old, k % owners, all[k % owners - listed.lowerBound][k / owners]) })
      })
    lookup.describe(&table, ownerParameters, chosen, elements, list)
    table.listsChoices = true
    return table
  }

  /// Tries all instances. Ranking a collection costs more than its guards, so it is only done if one of them is true.
  @inlinable @inline(__always)
  static func exploreAll<Elements: Sequence>(
    _ source: UnsafeRawPointer, _ buffer: UnsafeMutablePointer<SuccessorBuffer>, owners: Int, isFlat: Bool,
    hasPlainChoices: Bool, _ observed: ObservedChoices, _ memory: UnsafeMutableRawBufferPointer,
    _ elements: (UnsafePointer<State>, _ owner: Int) -> Elements,
    _ isEnabled: (UnsafePointer<State>, _ owner: Int, Elements.Element) -> Bool,
    _ effect: (UnsafeMutablePointer<State>, UnsafePointer<State>, _ owner: Int, Elements.Element) -> Void
  ) -> Int {
    let state = source.assumingMemoryBound(to: State.self)
    // Each ordinal is first a position in the owner's collection.
    var ordinals = ShortList<Int>(in: memory[..<256])
    var enabled = ShortList<Elements.Element>(in: memory[256...])
    defer {
      ordinals.deallocate()
      enabled.deallocate()
    }
    for owner in 0..<owners {
      let outer = FlatOrders.beginPart(if: isFlat)
      guard let all = observed.among({ elements(state, owner) }) else { continue }
      FlatOrders.endPart(of: outer) {
        FlatOrders.excuse(sortedImages(of: all)) { sortedImages(of: elements(state, owner)) }
      }

      let start = enabled.count
      var count = 0
      var iterator = FlatOrders.ignoringOrder(if: isFlat) { all.makeIterator() }
      while let choice = iterator.next() {
        if isEnabled(state, owner, choice) && !observed.isOnlyScreened(count) {
          ordinals.append(count)
          enabled.append(choice)
        }
        count &+= 1
      }
      guard enabled.count > start else { continue }

      _ = instances(owners, count)
      let own = UnsafeMutableBufferPointer(start: ordinals.base + start, count: ordinals.count &- start)
      if count > 1 && !observed.isRanked(all) {
        FlatOrders.ignoringOrder(if: isFlat) { rankByContent(own, among: all, count: count) }
      }
      for index in own.indices { own[index] = own[index] &* owners &+ owner }
    }

    guard enabled.count > 0 else { return -1 }
    let isTagged = hasPlainChoices && buffer.pointee.tagDistance != 0
    return inAscendingOrder(ordinals.base, count: ordinals.count) { [choices = enabled.base] ordinal, index in
      let next = explore(
        source, buffer, ordinal, ordinal &+ 1, count: .max, isEnabled: { _, _ in true },
        effect: { s, old, _ in
          let outer = FlatOrders.beginPart(if: isFlat)
          effect(s, old, ordinal % owners, choices[index])
          FlatOrders.endPart(of: outer) {
            excuseEffect(from: old, to: s, choice: choices[index]) { effect($0, old, ordinal % owners, choices[index]) }
          }
        })
      if isTagged && next < 0 {
        let bytes = UnsafeRawBufferPointer(start: choices + index, count: MemoryLayout<Elements.Element>.size)
        buffer.pointee.tagLatest(owner: ordinal % owners, choice: bytes)
      }
      return next
    }
  }
}

/// Repeats the effect of one instance in other orders.
@inlinable @inline(never)
func excuseEffect<State, Choice>(
  from source: UnsafePointer<State>, to successor: UnsafePointer<State>, choice: Choice,
  _ effect: (UnsafeMutablePointer<State>) -> Void
) {
  // An array in the choice may have the order of a set, and only a new listing would change that.
  guard !withUnsafePointer(to: choice, { FlatOrders.seesOrder(in: $0, Choice.self) }) else { return }
  FlatOrders.excuse(successor, State.self) { compare in
    var state = source.pointee
    withUnsafeMutablePointer(to: &state) { copy in
      effect(copy)
      compare(copy)
    }
  }
}

/// Replaces positions in a collection by the ranks that `sortedByContent` gives their elements.
@inlinable
func rankByContent<Elements: Sequence>(_ positions: UnsafeMutableBufferPointer<Int>, among all: Elements, count: Int) {
  withCopies(of: all, count: count) {
    rankByContent(positions, among: $0.baseAddress!, count: $0.count, Elements.Element.self)
  }
}

/// The contents of a flat collection, whatever their order.
@inlinable @inline(never)
func sortedImages<Elements: Sequence>(of all: Elements) -> [UInt64] {
  FlatOrders.ignoringOrder(if: true) {
    withCopies(of: all, count: all.count { _ in true }) { copies in
      copies.baseAddress.map { sortedImages(of: $0, count: copies.count, Elements.Element.self) } ?? []
    }
  }
}

/// The element at a stored position of a flat collection, if there is one.
@inlinable @inline(__always)
func element<Elements: Sequence>(at position: Int, among all: Elements) -> Elements.Element? {
  var iterator = FlatOrders.ignoringOrder(if: true) { all.makeIterator() }
  for _ in 0..<position { _ = iterator.next() }
  return iterator.next()
}

/// The element of a collection that `sortedByContent` would put at an index, if there is one.
@inlinable
func element<Elements: Sequence>(ofRank rank: Int, among all: Elements) -> Elements.Element? {
  withCopies(of: all, count: all.count { _ in true }) { copies in
    guard rank < copies.count else { return nil }
    if copies.count == 1 { return copies[0] }
    return copies[position(ofRank: rank, among: copies.baseAddress!, count: copies.count, Elements.Element.self)]
  }
}

@inlinable @inline(__always)
func withCopies<Elements: Sequence, Result>(
  of all: Elements, count: Int, _ body: (UnsafeBufferPointer<Elements.Element>) -> Result
) -> Result {
  withUnsafeTemporaryAllocation(of: Elements.Element.self, capacity: count) { copies in
    var index = 0
    for element in all where index < count {
      copies.initializeElement(at: index, to: element)
      index &+= 1
    }
    defer { copies.baseAddress?.deinitialize(count: index) }
    return body(UnsafeBufferPointer(start: copies.baseAddress, count: index))
  }
}

/// Calls the body with each number and its index, until it returns a result that is not negative. The numbers are lost.
@usableFromInline @inline(never)
func inAscendingOrder(_ numbers: UnsafeMutablePointer<Int>, count: Int, _ body: (Int, _ index: Int) -> Int) -> Int {
  var isSorted = true
  for index in 0..<count {
    numbers[index] = numbers[index] << 30 | index
    if index > 0 && numbers[index] < numbers[index &- 1] { isSorted = false }
  }
  if !isSorted { ce_sort_elements(numbers, count, MemoryLayout<Int>.size) }
  for key in UnsafeBufferPointer(start: numbers, count: count) {
    if case let result = body(key >> 30, key & (1 << 30 - 1)), result >= 0 { return result }
  }
  return -1
}
