extension Layout {
  /// A copy of the layout in which identities are shown as different values.
  ///
  /// - Parameters:
  ///   - compoundKeys: Whether identities inside the keys of maps are renamed, too.
  ///   - name: Returns nil for an identity that keeps its value.
  package func renaming(compoundKeys: Bool = true, _ name: @escaping (IdentityKind, _ index: Int) -> Value?) -> Layout {
    func field(_ field: Field) -> Field {
      Field(name: field.name, offset: field.offset, layout: field.layout.renaming(compoundKeys: compoundKeys, name))
    }
    var result = self
    if let pooled {
      result.feature = .pooled(pooled.changingElements { $0.renaming(compoundKeys: compoundKeys, name) })
    }
    result.domain = domain.map {
      Domain(
        layout: $0.layout.renaming(compoundKeys: compoundKeys, name), count: $0.count, write: $0.write,
        ordinal: $0.ordinal)
    }

    switch kind {
    case .integer: break
    case .ordinal(let values):
      if let identity { result.kind = .ordinal(values.indices.map { name(identity, $0) ?? values[$0] }) }
    case .enumeration(var enumeration):
      enumeration.cases = enumeration.cases.map {
        .init(name: $0.name, payload: $0.payload?.renaming(compoundKeys: compoundKeys, name))
      }
      result.kind = .enumeration(enumeration)
    case .record(let fields): result.kind = .record(fields.map(field))
    case .subset(let values): result.kind = .subset(result.domain?.values(values.indices) ?? values)
    case .map(let keys, let value):
      if !compoundKeys && domain?.layout.identity == nil { result.domain = domain }
      result.kind = .map(
        keys: result.domain?.values(keys.indices) ?? keys, value: value.renaming(compoundKeys: compoundKeys, name))
    case .list(var list):
      list.element = list.element.renaming(compoundKeys: compoundKeys, name)
      result.kind = .list(list)
    case .packet(let from, let to, let body): result.kind = .packet(from: field(from), to: field(to), body: field(body))
    case .hidden(let hidden, let shown): result.kind = .hidden(hidden, behind: field(shown))
    }
    return result
  }
}

extension Layout.Domain {
  fileprivate func values(_ ordinals: Range<Int>) -> [Value] {
    let memory = UnsafeMutableRawPointer.allocate(byteCount: max(8, layout.size), alignment: 16)
    defer { memory.deallocate() }
    return ordinals.map { ordinal in
      write(ordinal, memory)
      return layout.value(at: memory)
    }
  }
}
