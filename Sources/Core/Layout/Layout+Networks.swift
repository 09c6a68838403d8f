extension Layout {
  /// Where a network lies in a state.
  package struct NetworkSite {
    package var bytes: Range<Int>
    /// Its offsets count from the beginning of `bytes`.
    package var list: List
  }

  /// The networks that lie in no list and in no enum.
  package var networks: [NetworkSite] { networks(at: 0) }

  private func networks(at offset: Int) -> [NetworkSite] {
    switch kind {
    case .record(let fields): fields.flatMap { $0.layout.networks(at: offset + $0.offset) }
    case .hidden(_, let shown): shown.layout.networks(at: offset + shown.offset)
    case .map(let keys, let value): keys.indices.flatMap { value.networks(at: offset + $0 * value.stride) }
    case .list(let list) where list.links != nil: [NetworkSite(bytes: offset..<offset + size, list: list)]
    default: []
    }
  }
}
