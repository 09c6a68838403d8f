extension Layout {
  /// A kind of identity, such as servers or keys. A symmetry permutes the identities of one kind.
  ///
  /// Two kinds are the same when their Swift types and their sizes are.
  @usableFromInline
  package struct IdentityKind: Hashable {
    @usableFromInline package var name: String
    /// The number of identities.
    @usableFromInline package var count: Int
    /// The identifier of the Swift type.
    @usableFromInline package let type: ObjectIdentifier
    /// The prefix of identity names, such as `n` in `n0`. If two kinds share a prefix, it is replaced with a longer
    /// one. Nil for a kind whose names are never changed in this way.
    package var prefix: String?

    @usableFromInline
    package init(name: String, count: Int, type: Any.Type) {
      self.name = name
      self.count = count
      self.type = ObjectIdentifier(type)
    }

    @usableFromInline
    package static func == (left: Self, right: Self) -> Bool { left.type == right.type && left.count == right.count }

    @usableFromInline
    package func hash(into hasher: inout Hasher) {
      hasher.combine(type)
      hasher.combine(count)
    }
  }

  /// A finite type whose values serve as indices: the elements of a subset, the keys of a map.
  @usableFromInline
  package final class Domain {
    @usableFromInline package let layout: Layout
    /// The number of values.
    @usableFromInline package let count: Int
    /// Writes the value that has the given ordinal.
    @usableFromInline package let write: (_ ordinal: Int, UnsafeMutableRawPointer) -> Void
    /// The ordinal of a value.
    @usableFromInline package let ordinal: (UnsafeRawPointer) -> Int

    @usableFromInline
    package init(
      layout: Layout, count: Int, write: @escaping (Int, UnsafeMutableRawPointer) -> Void,
      ordinal: @escaping (UnsafeRawPointer) -> Int
    ) {
      self.layout = layout
      self.count = count
      self.write = write
      self.ordinal = ordinal
    }
  }

  /// Describes the order of messages in a first-in, first-out network: grouped by link, and on each link in the order
  /// of sending. Other networks sort their messages by their bytes.
  @usableFromInline
  package final class Links {
    /// Whether the network whose list of messages is at this address keeps their order.
    @usableFromInline package let keepsOrder: (UnsafeRawPointer) -> Bool
    /// The `link` property of the message at an address. All messages that do not declare it have the same value, and
    /// their senders and receivers decide which of them keep their order.
    @usableFromInline package let link: (UnsafeRawPointer) -> Int
    /// Returns the order of the senders and receivers, or nil if no message has either.
    package let addressOrder: () -> AddressOrder?
    /// Whether the type of the messages declares `link`, which takes precedence over their addresses.
    package let declaresLink: () -> Bool
    package let messageType: Any.Type?

    /// The `link` of a message that does not declare it. It is small enough for arithmetic, and unlikely as a number
    /// that a specification chooses.
    @inlinable @inline(__always)
    package static var byAddress: Int { Int(Int32.min) }

    @usableFromInline
    package convenience init(
      keepsOrder: @escaping (UnsafeRawPointer) -> Bool, link: @escaping (UnsafeRawPointer) -> Int
    ) {
      self.init(keepsOrder: keepsOrder, link: link, addressOrder: { nil }, declaresLink: { true }, messageType: nil)
    }

    package init(
      keepsOrder: @escaping (UnsafeRawPointer) -> Bool, link: @escaping (UnsafeRawPointer) -> Int,
      addressOrder: @escaping () -> AddressOrder?, declaresLink: @escaping () -> Bool, messageType: Any.Type?
    ) {
      self.keepsOrder = keepsOrder
      self.link = link
      self.addressOrder = addressOrder
      self.declaresLink = declaresLink
      self.messageType = messageType
    }

    /// Compares the links of two messages, as the network does. The result is negative if the left one comes first.
    package func compare(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer) -> Int {
      compare(left, on: link(left), right, on: link(right))
    }

    /// The same comparison, for a caller that already has the `link` of each message.
    @inline(__always)
    package func compare(_ left: UnsafeRawPointer, on first: Int, _ right: UnsafeRawPointer, on second: Int) -> Int {
      if first != second { return first < second ? -1 : 1 }
      return first == Self.byAddress ? addressOrder()?.compare(left, right) ?? 0 : 0
    }
  }

  package var identityKinds: [IdentityKind] {
    ([self] + pooledElements).flatMap(\.inlineIdentityKinds).withoutRepetitions
  }

  /// The identity kinds in this layout, excluding kinds that occur only in pooled values.
  private var inlineIdentityKinds: [IdentityKind] {
    let parts: [Layout] =
      switch kind {
      case .integer, .ordinal, .subset: []
      case .enumeration(let enumeration): enumeration.cases.compactMap(\.payload)
      case .record, .packet, .hidden: storedFields.map(\.layout)
      case .map(_, let value): [value]
      case .list(let list): [list.element]
      }
    let all = [identity].compactMap { $0 } + ([domain?.layout].compactMap { $0 } + parts).flatMap(\.inlineIdentityKinds)
    return all.withoutRepetitions
  }

  package func contains(anyOf kinds: [IdentityKind]) -> Bool {
    identityKinds.contains(where: kinds.contains)
  }
}
