extension Layout {
  @usableFromInline
  package struct NetworkSite {
    /// The name of the stored property that contains the network.
    package var name: String
    /// The bytes of the messages and their count. The offsets in `list` are relative to the first of these bytes.
    package var bytes: Range<Int>
    package var list: List
    /// The offset of the byte that says how the network treats messages.
    package var transport: Int

    /// A transport bit that no real state sets. While it is set, any access to the network fails; see `MarkedTransport`.
    package static var seal: UInt8 { 16 }

    /// The maximum number of networks that can be sealed with their numbers, which take three spare bits.
    package static var sealLimit: Int { 7 }

    /// The transport bits that seal a network, and let its `count` and `contains` ask the search for an answer.
    @inlinable
    package static func seal(number: Int) -> UInt8 { UInt8(truncatingIfNeeded: number &+ 1) &<< 5 | 16 }

    /// The number of a sealed network, or -1 if the transport has no such seal.
    @inlinable
    package static func number(sealedAs transport: UInt8) -> Int { Int(transport &>> 5) &- 1 }

    /// Whether receiving a message may either remove it or leave a duplicate in flight. This is false for a network
    /// that always removes received messages, and for one that never does.
    package func duplicates(in state: UnsafeRawPointer) -> Bool {
      !list.isSet(state + bytes.lowerBound)
        && state.load(fromByteOffset: transport, as: UInt8.self) & Self.duplicating != 0
    }

    package func isFIFO(in state: UnsafeRawPointer) -> Bool {
      state.load(fromByteOffset: transport, as: UInt8.self) & Self.fifo != 0
    }

    /// Lets the network duplicate messages and, if `reordering` is true, also lose and reorder them.
    package func relaxTransport(in state: UnsafeMutableRawPointer, reordering: Bool) {
      guard !list.isSet(state + bytes.lowerBound) else { return }
      let kept = reordering ? Self.unorderedAndLosing : state.load(fromByteOffset: transport, as: UInt8.self)
      state.storeBytes(of: kept | Self.duplicating, toByteOffset: transport, as: UInt8.self)
    }

    // These bits must match the encoding of `Transport`.
    static var losing: UInt8 { 1 }
    static var duplicating: UInt8 { 2 }
    private static var fifo: UInt8 { 8 }
    private static var unorderedAndLosing: UInt8 { 5 }
  }

  /// A field that holds a Swift `Set`.
  package struct SetSite {
    package let offset: Int
    package let type: PooledType
  }

  /// The sets that are fields of the state, or of plain structs in it.
  package var sets: [SetSite] { sets(at: 0) }

  private func sets(at offset: Int) -> [SetSite] {
    if let pooled, pooled.form == .set { return [SetSite(offset: offset, type: pooled)] }
    guard feature == nil, case .record(let fields) = kind else { return [] }
    return fields.flatMap { $0.layout.sets(at: offset + $0.offset) }
  }

  /// The networks that are not inside a list or an enum.
  package var networks: [NetworkSite] { networks(at: 0, in: nil) }

  /// Whether there is a network that `networks` does not list.
  package var hasNestedNetwork: Bool {
    hasNetwork(isNested: false) || pooledElements.contains { $0.hasNetwork(isNested: true) }
  }

  private func hasNetwork(isNested: Bool) -> Bool {
    switch kind {
    case .integer, .ordinal, .subset: false
    case .record, .packet, .hidden: storedFields.contains { $0.layout.hasNetwork(isNested: isNested) }
    case .map(_, let value): value.hasNetwork(isNested: isNested)
    case .list(let list): isNested && list.links != nil || list.element.hasNetwork(isNested: true)
    case .enumeration(let enumeration): enumeration.cases.contains { $0.payload?.hasNetwork(isNested: true) ?? false }
    }
  }

  private func networks(at offset: Int, in name: String?) -> [NetworkSite] {
    switch kind {
    case .record(let fields): return fields.flatMap { $0.layout.networks(at: offset + $0.offset, in: name ?? $0.name) }
    case .map(let keys, let value):
      return keys.indices.flatMap { value.networks(at: offset + $0 * value.stride, in: name) }
    case .hidden(let hidden, let shown):
      let start = offset + shown.offset
      guard case .list(let list) = shown.layout.kind, list.links != nil else {
        return shown.layout.networks(at: start, in: name)
      }
      let bytes = start..<start + shown.layout.size
      return [NetworkSite(name: name ?? "the state", bytes: bytes, list: list, transport: offset + hidden.offset)]
    default: return []
    }
  }
}

extension TransitionSystem {
  /// The index in `layout.networks` of the network whose messages an action receives, chooses or loses.
  package func network(of action: ActionTable) -> Int? {
    network(at: action.networkOffset ?? action.choiceOffset ?? action.lossOffset)
  }

  /// The same, including the actions whose ordinals are not just the slots of that network.
  package func source(ofMessagesFor action: ActionTable) -> Int? {
    network(of: action) ?? network(at: action.receiptOffset ?? action.listingOffset)
  }

  private func network(at offset: Int?) -> Int? {
    offset.flatMap { offset in layout.networks.firstIndex { $0.bytes.lowerBound == offset } }
  }
}
