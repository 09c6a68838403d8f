// Declarations of the first release that distcheck itself does not use. Programs written against it need them.

extension Layout {
  /// Whether values can contain bytes that belong to none of their parts: padding, or a case whose payload has some.
  public var hasPadding: Bool {
    func hasGaps(_ fields: [Field]) -> Bool {
      fields.contains { $0.layout.hasPadding } || fields.reduce(0) { $0 + $1.layout.size } < size
    }
    return switch kind {
    case .integer, .ordinal, .subset: false
    case .enumeration(let enumeration): enumeration.cases.contains { $0.payload?.hasPadding ?? false }
    case .record(let fields): hasGaps(fields)
    case .map(_, let value): value.hasPadding || value.size != value.stride
    case .list(let list): list.element.hasPadding || list.element.size != list.element.stride
    case .packet(let from, let to, let body): hasGaps([from, to, body])
    case .hidden(let hidden, let shown): hasGaps([hidden, shown])
    }
  }
}

extension SearchOptions {
  /// Another name of `looksAtLivenessOnTheWay`.
  public var looksAtLiveness: Bool {
    get { looksAtLivenessOnTheWay }
    set { looksAtLivenessOnTheWay = newValue }
  }
}

extension Value {
  /// Flattens the value into pairs of a path and a text. Every path starts with `path`.
  public func lines(path: String = "") -> [(path: String, text: String)] {
    parts(path: path).map { ($0.path, $0.value.description) }
  }
}
