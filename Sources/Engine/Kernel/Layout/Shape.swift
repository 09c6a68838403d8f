/// The type of a `Value`: the structure that all values of a layout share, without byte offsets.
package indirect enum Shape {
  case integer
  /// A `Counter`. The search stores only its order relative to other counters, not its value.
  case counter
  case boolean
  /// A value that is known only by its printed form.
  case text
  case string
  case double
  /// A type that could not be inferred from the single value that was seen.
  case unknown
  /// Identities, or the cases of an enum without payloads.
  case oneOf([Value])
  case cases([(name: String, payload: Shape?)])
  case optional(Shape)
  case record([(name: String, shape: Shape)])
  case packet(from: Shape, to: Shape, body: Shape)
  case map(keys: [Value], key: Shape, value: Shape)
  case dictionary(key: Shape, value: Shape)
  case collection(Shape, Kind)

  package enum Kind: Equatable {
    case set, bag
    /// A sequence, with the index of its first element if that is known.
    case sequence(first: Int?)

    package var isOrdered: Bool { self != .set && self != .bag }
  }

  /// - Parameter example: A sample value. The layout alone does not show whether a network is a set.
  /// - Parameter enclosing: The pooled types that contain the value.
  package init(_ layout: Layout, example: UnsafeRawPointer? = nil, inside enclosing: [PooledType] = []) {
    if let pooled = layout.pooled {
      self = pooled.shape(inside: enclosing)
      return
    }

    func shape(of field: Layout.Field) -> Shape {
      Shape(field.layout, example: example.map { $0 + field.offset }, inside: enclosing)
    }
    /// The shape of the elements of a subset, or of the keys of a map.
    func domain(_ values: [Value]) -> Shape { layout.domain.map { Shape($0.layout) } ?? Shape(oneOf: values) }

    switch layout.kind {
    // These features are shown differently from how they are stored, so they come before the plain kinds.
    case .ordinal where layout.feature?.isCounter ?? false: self = .counter
    case .record where layout.feature == .fraction || layout.feature == .duration: self = .text
    case .integer where layout.feature == .floatingPoint: self = .double
    case .enumeration where layout.feature == .untagged: self = .text

    case .integer: self = .integer
    case .ordinal(let values): self.init(oneOf: values)
    case .enumeration(let enumeration):
      let cases = enumeration.cases.map { (name: $0.name, payload: $0.payload.map { Shape($0, inside: enclosing) }) }
      if enumeration.isOptional {
        let wrapped = cases.compactMap(\.payload).first ?? .text
        self = .optional(wrapped)
      } else {
        self = .cases(cases)
      }
    case .record(let fields): self = .record(fields.map { ($0.name, shape(of: $0)) })
    case .subset(let elements): self = .collection(domain(elements), .set)
    case .map(let keys, let value):
      self = .map(keys: keys, key: domain(keys), value: Shape(value, example: example, inside: enclosing))
    case .list(let list):
      let kind = Self.kind(of: list, example: example)
      self = .collection(Shape(list.element, inside: enclosing), kind)
    case .packet(let from, let to, let body):
      self = .packet(from: shape(of: from), to: shape(of: to), body: shape(of: body))
    case .hidden(_, let shown):
      if case .named(let name)? = layout.feature {
        self = Self.singleCase(name, payload: shape(of: shown))
      } else {
        self = shape(of: shown)
      }
    }
  }

  private static func kind(of list: Layout.List, example: UnsafeRawPointer?) -> Kind {
    if list.isOrdered { return .sequence(first: list.firstIndex) }
    if let example { return list.isSet(example) ? .set : .bag }
    // Only a network's value says whether the network is a set, so without an example it counts as a bag.
    if list.links != nil { return .bag }
    // Other lists ignore the address that `isSet` is given.
    let isSet = withUnsafePointer(to: 0) { list.isSet($0) }
    return isSet ? .set : .bag
  }

  /// A labelled request or reply is shown like an enum case. A body without fields is shown as the label alone.
  private static func singleCase(_ name: String, payload: Shape) -> Shape {
    if case .record(let fields) = payload, fields.isEmpty { return .cases([(name, nil)]) }
    return .cases([(name, payload)])
  }

  private init(oneOf values: [Value]) {
    switch values.first {
    case .integer: self = .integer
    case .boolean: self = .boolean
    default: self = .oneOf(values)
    }
  }

  /// Infers a shape from a single value, for which there is no layout. The elements of collections stay `unknown`.
  package init(of value: Value) {
    switch value {
    case .record(let fields): self = .record(fields.map { ($0.name, Shape(of: $0.value)) })
    case .map(let entries):
      let keys = entries.map(\.key)
      self = .map(keys: keys, key: Shape(oneOf: keys), value: entries.first.map { Shape(of: $0.value) } ?? .unknown)
    case .set, .links: self = .collection(.unknown, .bag)
    case .sequence: self = .collection(.unknown, .sequence(first: nil))
    case _ where value.asString != nil: self = .string
    case _ where value.asDouble != nil: self = .double
    case _ where value.asArray != nil: self = .collection(.unknown, .sequence(first: 0))
    case _ where value.asDictionary != nil: self = .dictionary(key: .unknown, value: .unknown)
    default: self = .unknown
    }
  }

  /// The shape without any enclosing optionals.
  package var unwrapped: Shape { if case .optional(let wrapped) = self { wrapped.unwrapped } else { self } }
}

extension TransitionSystem {
  /// The shape of a state as reports show it: the stored fields, followed by the views.
  package var shownShape: Shape {
    let stored = initialStates.first?.withUnsafeBytes { Shape(layout, example: $0.baseAddress) } ?? Shape(layout)
    guard case .record(let fields) = stored else { return stored }
    let viewFields = zip(shownNames, views).map { name, view in
      (name: name, shape: view.layout.map { Shape($0) } ?? .text)
    }
    return .record(fields + viewFields)
  }
}
