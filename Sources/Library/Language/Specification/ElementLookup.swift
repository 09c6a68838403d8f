import DistCheckKernel

/// Finds an element of an `each:` parameter's collection by the bytes that identify it. Its memory is never released.
@frozen @usableFromInline
struct ElementLookup {
  /// The bytes of the only element that the parameter may choose, or nil if it may choose any.
  @usableFromInline let wanted: UnsafeMutablePointer<UnsafeRawPointer?>

  @usableFromInline
  init() { wanted = .copying([nil]) }

  @inlinable @inline(__always) var isActive: Bool { wanted.pointee != nil }

  /// The wanted element, if the collection has it. This takes constant time for a set or the keys of a dictionary.
  @usableFromInline @inline(never)
  func choices<Elements: Sequence>(among all: Elements, _ list: (Elements) -> [Elements.Element]) -> [Elements.Element]
  {
    let identity = ValueIdentity<Elements.Element>()
    let bytes = wanted.pointee.unsafelyUnwrapped
    let equal = (all as? any Collection<Elements.Element>).flatMap { Self.find(bytes, in: $0) }
    return (equal ?? list(all)).first { identity.identifies($0, by: bytes) }.map { [$0] } ?? []
  }

  /// Returns nil if the collection can only be searched element by element.
  private static func find<Element>(_ bytes: UnsafeRawPointer, in all: some Collection<Element>) -> [Element]? {
    all._customIndexOfEquatableElement(ValueIdentity<Element>().read(bytes)).map { $0.map { [all[$0]] } ?? [] }
  }

  /// Lets an `InstanceFinder` find the instances of an action.
  ///
  /// - Parameters:
  ///   - owners: The parameters before the collection.
  ///   - chosen: The parameters that an element supplies.
  @usableFromInline @inline(never)
  func describe<State, Elements: Sequence>(
    _ table: inout ActionTable, _ owners: [ChosenParameter], _ chosen: [ChosenParameter],
    _ elements: @escaping (UnsafePointer<State>, _ owner: Int) -> Elements,
    _ list: @escaping (Elements) -> [Elements.Element]
  ) {
    guard owners.allSatisfy({ $0.domain != nil }) else { return }
    let identity = ValueIdentity<Elements.Element>()
    let ranks: ParameterDomains.Ranks = { state, owner, argument, limit in
      let all = elements(state.assumingMemoryBound(to: State.self), owner)
      guard let argument else { return Array(list(all).indices) }
      guard all.underestimatedCount <= limit else { return nil }
      let sorted = sortedByContent(list(all))
      return sorted.indices.filter { identity.identifies(sorted[$0], by: argument) }
    }

    let isWhole = chosen.count == 1 && chosen[0].type == Elements.Element.self
    let substitute: ParameterDomains.Substitution = { [wanted] in wanted.pointee = $0 }
    table.domains = ParameterDomains(constants: owners.compactMap(\.domain))
    table.domains?.chosen = .init(ranks: ranks, size: identity.size, substitute: isWhole ? substitute : nil)
  }
}

extension ValueIdentity {
  fileprivate func identifies(_ value: T, by bytes: UnsafeRawPointer) -> Bool {
    withScratch(size) { own in haveSameBytes(own, bytes, count: write(value, to: own)) }
  }
}
