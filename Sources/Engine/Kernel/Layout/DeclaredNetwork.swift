/// A network that a specification declares, anywhere in its state. Inside a map or an array, it stands for all
/// networks there. The networks of services are not included.
package struct DeclaredNetwork {
  private typealias Finder = (UnsafeRawPointer) -> [UnsafeRawPointer]

  /// The name of the stored property that contains the network.
  package let name: String
  /// The key path from the state without its backslash, or nil if the network is inside a collection or an enum.
  let path: String?
  package let list: Layout.List
  /// The distance in bytes from the list of messages to the transport.
  let transport: Int
  /// Returns the addresses of the lists of messages in a state.
  let lists: (UnsafeRawPointer) -> [UnsafeRawPointer]

  /// Whether the network keeps messages in order in one of these states. Nil if it exists in none of them.
  package func keepsOrder(in states: [[UInt64]]) -> Bool? {
    var answer: Bool?
    for state in states where answer != true {
      state.withUnsafeBytes { bytes in
        for address in lists(bytes.baseAddress!) where answer != true { answer = list.links?.keepsOrder(address) }
      }
    }
    return answer
  }

  /// Converts the messages of each network in a state, in the order of their slots. A network without order has none.
  func messages<Result>(in state: [UInt64], _ convert: (UnsafeRawPointer) -> Result?) -> [[Result]] {
    state.withUnsafeBytes { bytes in
      lists(bytes.baseAddress!).map { start in
        guard list.links?.keepsOrder(start) == true else { return [] }
        return (0..<list.count(at: start)).compactMap { convert(start + list.offset(of: $0)) }
      }
    }
  }

  func values(in state: [UInt64]) -> [[Value]] { messages(in: state) { list.element.value(at: $0) } }

  /// Whether a state has an order of sending that its slots may not show.
  func hasSeveralMessages(in state: [UInt64]) -> Bool {
    messages(in: state) { $0 }.contains { $0.count > 1 }
  }

  package static func all(in state: Layout) -> [DeclaredNetwork] {
    all(in: state, name: nil, path: [], enclosing: []) { [$0] }
  }

  /// - Parameter find: Returns the addresses of the values in a state that have this layout.
  private static func all(
    in layout: Layout, name: String?, path: [String]?, enclosing: [PooledType], _ find: @escaping Finder
  )
    -> [DeclaredNetwork]
  {
    func inside(_ part: Layout, named field: String? = nil, path: [String]? = nil, _ step: @escaping Finder)
      -> [DeclaredNetwork]
    {
      all(in: part, name: name ?? field, path: path, enclosing: enclosing + [layout.pooled].compactMap { $0 }) {
        find($0).flatMap(step)
      }
    }

    if layout.feature == .service { return [] }
    if let pooled = layout.pooled {
      if enclosing.contains(pooled) { return [] }
      return pooled.tags.flatMap { tag -> [DeclaredNetwork] in
        guard let element = pooled.element(tag: tag) else { return [] }
        return inside(element) { PooledContent(at: $0).map { $0.tag == tag ? pooled.addresses(in: $0) : [] } ?? [] }
      }
    }

    switch layout.kind {
    case .integer, .ordinal, .subset, .packet: return []
    case .record(let fields):
      return fields.flatMap { field in
        inside(field.layout, named: field.name, path: path.map { $0 + [field.name] }) { [$0 + field.offset] }
      }
    case .hidden(let hidden, let shown):
      guard case .list(let list) = shown.layout.kind, list.links != nil else {
        return inside(shown.layout, path: path) { [$0 + shown.offset] }
      }
      return [
        DeclaredNetwork(
          name: name ?? "the state", path: path?.joined(separator: "."), list: list,
          transport: hidden.offset - shown.offset
        ) {
          find($0).map { $0 + shown.offset }
        }
      ]
    case .map(let keys, let value): return inside(value) { map in keys.indices.map { map + $0 * value.stride } }
    case .list(let list):
      return inside(list.element) { start in (0..<list.count(at: start)).map { start + list.offset(of: $0) } }
    case .enumeration(let enumeration):
      // The payload can be read in place, because a network's count and transport have no spare bits for a tag.
      return enumeration.cases.enumerated().flatMap { tag, alternative in
        alternative.payload.map { inside($0) { enumeration.tag($0) == tag ? [$0] : [] } } ?? []
      }
    }
  }
}
