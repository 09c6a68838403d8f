import DistCheckKernel

/// Finds constants and types that prevent a kind of identity from being treated as symmetric. It runs before the
/// search.
private struct SymmetryValidation {
  let kinds: [Layout.IdentityKind]

  func kindThatMatters(in value: [UInt64], of layout: Layout) -> Layout.IdentityKind? {
    let packing = Packing(layout)
    let canonical = packing.canonical(value)
    return exchange(in: canonical, of: layout) { packing.pack($0) != packing.pack(canonical) }?.kind
  }

  func typeThatCannotBePermuted(in whole: Layout, willAsk: (String) -> Void) -> (type: String, reason: String)? {
    let layouts = [whole] + whole.pooledElements
    for domain in layouts.flatMap(domains) where domain.layout.identity == nil && domain.layout.contains(anyOf: kinds) {
      willAsk(domain.layout.typeName)
      let packing = Packing(domain.layout)
      for ordinal in 0..<domain.count {
        let value = words(ordinal, of: domain)
        let broken = exchange(in: value, of: domain.layout) { image in
          let other = domain.ordinal(image)
          return !(0..<domain.count).contains(other) || packing.pack(words(other, of: domain)) != packing.pack(image)
        }
        guard let broken else { continue }
        let example = domain.layout.value(at: value)
        let pair = "\(broken.kind.name) \(broken.first) and \(broken.first + 1)"
        return (domain.layout.typeName, "swapping \(pair) turns \(example) into an invalid value")
      }
    }
    return nil
  }

  /// Finds two adjacent identities whose swap in a value gives an image that satisfies `isSought`.
  private func exchange(
    in value: [UInt64], of layout: Layout, where isSought: ([UInt64]) -> Bool
  ) -> (kind: Layout.IdentityKind, first: Int)? {
    let symmetry = Symmetry(layout, kinds: kinds)
    let permuter = Permuter(symmetry)
    defer { permuter.deallocate() }
    for (kind, base) in zip(symmetry.kinds, symmetry.bases) {
      for first in 0..<(kind.count - 1) where isSought(permuter.exchanging(first, first + 1, base: base, in: value)) {
        return (kind, first)
      }
    }
    return nil
  }

  /// The types of the keys of all maps in a layout, and of the elements of all subsets.
  private func domains(in layout: Layout) -> [Layout.Domain] {
    let own: [Layout.Domain] = layout.domain.map { [$0] + domains(in: $0.layout) } ?? []
    let inner: [Layout] =
      switch layout.kind {
      case .integer, .ordinal, .subset: []
      case .enumeration(let enumeration): enumeration.cases.compactMap(\.payload)
      case .record, .packet, .hidden: layout.storedFields.map(\.layout)
      case .map(_, let value): [value]
      case .list(let list): [list.element]
      }
    return own + inner.flatMap { domains(in: $0) }
  }

  private func words(_ ordinal: Int, of domain: Layout.Domain) -> [UInt64] {
    var value = [UInt64](repeating: 0, count: domain.layout.words)
    domain.write(ordinal, &value)
    return value
  }
}

extension Layout {
  /// A kind of identity under which the value is not symmetric, or nil if no swap changes it. The value has `words`
  /// words.
  package func kindThatMatters(in value: [UInt64], among kinds: [IdentityKind]) -> IdentityKind? {
    SymmetryValidation(kinds: kinds).kindThatMatters(in: value, of: self)
  }

  /// Finds a user-defined finite type in which swapping identities can produce an invalid value, and gives an example,
  /// such as an edge whose endpoints end up in the wrong order. The type may trap on such a value, so call this under
  /// `catchingTraps`.
  ///
  /// - Parameter willAsk: Called with the name of each type before its code runs.
  package func typeThatCannotBePermuted(
    among kinds: [IdentityKind], willAsk: (String) -> Void
  ) -> (type: String, reason: String)? {
    SymmetryValidation(kinds: kinds).typeThatCannotBePermuted(in: self, willAsk: willAsk)
  }
}
