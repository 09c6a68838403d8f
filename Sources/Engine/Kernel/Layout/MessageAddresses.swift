/// Where the messages of one type name their sender and their receiver.
///
/// The sender is the field `from`, and the receiver is the field `to`. They can have any type. They are fields of a
/// struct, labelled values of an enum case, or fields of a struct that a case wraps. All offsets refer to the image of
/// a message, so they also apply to messages with pooled values.
@usableFromInline
package struct MessageAddresses {
  @frozen @usableFromInline
  package enum Condition {
    case byte(Layout.ByteTest)
    /// The pooled enum at an offset has this tag. All later offsets are relative to its payload.
    case pooled(offset: Int, tag: UInt64)

    /// Whether a message passes the test. If it does, `base` becomes the address to which later offsets are relative.
    @inlinable @inline(__always)
    package func passes(_ base: inout UnsafeRawPointer) -> Bool {
      switch self {
      case .byte(let test): return test.passes(base)
      case .pooled(let offset, let tag):
        guard let content = PooledContent(at: base + offset), content.tag == tag else { return false }
        base = content.bytes
        return true
      }
    }
  }

  /// The messages of one case, or all messages of a struct.
  package struct Form {
    /// The names of the nested cases, from the outside in.
    package var cases: [String] = []
    /// The tests that select these messages. They are incomplete for a form without any address.
    package var conditions: [Condition] = []
    /// The bits of an address that its layout does not mark as significant can hold the tag of an enclosing enum.
    package var sender: Layout.Field?
    package var receiver: Layout.Field?

    package var hasAddress: Bool { sender != nil || receiver != nil }
  }

  /// Every message has exactly one of these forms.
  package let forms: [Form]

  package init(_ message: Layout) { forms = Self.forms(of: message, at: 0, Form(), enclosing: []) }

  private static func forms(of layout: Layout, at offset: Int, _ outer: Form, enclosing: [PooledType]) -> [Form] {
    var found: [Form] = []
    if let pooled = layout.pooled {
      guard case .cases(let names, _) = pooled.form, !enclosing.contains(pooled) else { return [outer] }
      for (name, tag) in zip(names, pooled.tags) {
        var form = outer
        form.cases.append(name)
        form.conditions.append(.pooled(offset: offset, tag: tag))
        found += pooled.element(tag: tag).map { forms(of: $0, at: 0, form, enclosing: enclosing + [pooled]) } ?? [form]
      }
    } else if case .enumeration(let enumeration) = layout.kind {
      for (tag, alternative) in enumeration.cases.enumerated() {
        var form = outer
        form.cases.append(alternative.name)
        // The tests of a case are slow to find, so skip them if the case has no address.
        guard let payload = alternative.payload,
          forms(of: payload, at: offset, form, enclosing: enclosing).contains(where: \.hasAddress),
          let tests = enumeration.tests(for: tag, size: layout.size, at: offset)
        else {
          found.append(form)
          continue
        }
        form.conditions += tests.map(Condition.byte)
        found += forms(of: payload, at: offset, form, enclosing: enclosing)
      }
    } else {
      found = forms(ofRecord: layout, at: offset, outer, enclosing: enclosing)
    }
    return found.contains(where: \.hasAddress) ? found : [outer]
  }

  private static func forms(ofRecord layout: Layout, at offset: Int, _ outer: Form, enclosing: [PooledType]) -> [Form] {
    if case .hidden = layout.kind { return [outer] }
    let fields = layout.storedFields.map { Layout.Field(name: $0.name, offset: offset + $0.offset, layout: $0.layout) }
    // A ghost must not influence the behaviour, and a counter is a version rather than a node.
    let candidates = fields.filter { !$0.layout.has { $0 == .ghost || $0.isCounter } }

    var form = outer
    form.sender = candidates.first { $0.name == "from" }
    form.receiver = candidates.first { $0.name == "to" }
    if form.hasAddress { return [form] }

    // Look only inside wrappers. One of several fields of a struct is content, such as a transfer between accounts.
    guard fields.count == 1 || layout.typeName.hasPrefix("(") else { return [outer] }
    let wrapped = fields.map { forms(of: $0.layout, at: $0.offset, outer, enclosing: enclosing) }
      .filter { $0.contains(where: \.hasAddress) }
    return wrapped.count == 1 ? wrapped[0] : [outer]
  }
}

extension MessageAddresses {
  package func ends(of message: Value) -> (from: Value?, to: Value?) {
    if case .packet(let from, let to, _) = message { return (from, to) }
    for form in forms where form.hasAddress {
      guard let fields = Self.addressedFields(of: message, cases: form.cases[...]) else { continue }
      func value(of end: Layout.Field?) -> Value? { fields.first { $0.name == end?.name }?.value }
      return (value(of: form.sender), value(of: form.receiver))
    }
    return (nil, nil)
  }

  /// The fields of the record that holds the addresses, or nil if the value does not have these nested cases.
  private static func addressedFields(of value: Value, cases: ArraySlice<String>) -> [Value.Field]? {
    // A value shows an optional without its case.
    let cases = cases.drop { $0 == "some" }
    switch value {
    case .variant(let name, let payload):
      return name == cases.first ? addressedFields(of: payload, cases: cases.dropFirst()) : nil
    case .record(let fields):
      if cases.isEmpty && fields.contains(where: { $0.name == "from" || $0.name == "to" }) { return fields }
      return fields.lazy.compactMap { addressedFields(of: $0.value, cases: cases) }.first
    default: return nil
    }
  }
}
