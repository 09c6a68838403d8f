import CDistCheckEngine

extension Network {
  /// Changes every message in flight. For example, this action lets no message get older than `maxAge`:
  ///
  /// ```swift
  /// Action("Tick") { s in
  ///   s.network.allSatisfy { $0.age < maxAge }
  /// } then: { s in
  ///   s.network.updateAll { $0.age += 1 }
  /// }
  /// ```
  /// The messages of a link keep their order. With network sets, this is much faster than a loop over the network.
  @inlinable
  public mutating func updateAll(_ change: (inout Message) -> Void) {
    if _slowPath(markedTransport.isSealed) {
      _ = ce_filter_network(CE_FILTER_WILL_UPDATE, markedTransport.raw, 0)
      _ = ce_filter_network(CE_FILTER_BEGIN, markedTransport.raw, 0)
      let marks = withUnsafePointer(to: self) { Self.update(otherMessagesOf: $0, by: change) }
      markedTransport = MarkedTransport(raw: UInt8(truncatingIfNeeded: marks))
    }

    let old = elements
    elements = Self.noMessages()
    for index in 0..<old.count {
      var message = old[index]
      change(&message)
      send(message)
    }
  }

  /// The counterpart of `filter(otherMessagesOf:_:by:)`.
  @inlinable @inline(never)
  static func update(otherMessagesOf network: UnsafePointer<Self>, by change: (inout Message) -> Void) -> Int {
    let transport = network.pointee.markedTransport.raw
    while let image = UnsafeRawPointer(bitPattern: ce_filter_network(CE_FILTER_NEXT, transport, 0)) {
      var message = Message.loaded(from: image)
      change(&message)
      _ = withImage(of: cleared(message)) { ce_filter_network(CE_FILTER_UPDATED, transport, Int(bitPattern: $0)) }
    }
    return ce_filter_network(CE_FILTER_UPDATE, transport, network.pointee.elements.count)
  }
}
