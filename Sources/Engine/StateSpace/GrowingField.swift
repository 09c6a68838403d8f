import DistCheckKernel

/// The collection that makes up most of a large state.
struct GrowingField {
  private var names: [String] = []
  /// A Swift expression that limits the collection's length. Nil if the collection is inside an enum or a library type
  /// that such an expression cannot look into.
  private(set) var condition: String?
  /// Measures pooled values, ignoring any that already occur in the initial states.
  private let sizes: PooledSizes
  private let initial: PooledSizes.Table

  /// The minimum length at which a collection is suspected of growing without bound.
  private static let longCount: Int = 20

  var name: String { names.isEmpty ? "the state" : names.joined(separator: ".") }

  init(in layout: Layout, at address: UnsafeRawPointer, initial: PooledSizes.Table) {
    self.initial = initial
    sizes = PooledSizes(known: initial.mapValues { $0.mapValues { _ in 0 } })
    condition = descend(into: layout, at: address, expression: "s", level: 0)
  }

  private func size(of layout: Layout, at address: UnsafeRawPointer) -> Int {
    sizes.total(of: PooledSizes.fields(of: layout), at: address)
  }

  /// The length limit to suggest: three more than the longest short collection of this type in the initial states.
  private func limit(for type: PooledType) -> Int {
    let stride = type.element()?.stride ?? 1
    let counts = initial[type.identifier, default: [:]].keys.compactMap { PooledContent(number: $0)?.size }.map {
      $0 / stride
    }
    return 3 + (counts.filter { $0 < Self.longCount }.max() ?? 0)
  }

  /// Descends into the largest part of a value, and returns a Swift condition that limits the length of the collection
  /// found there. `expression` is the Swift source that refers to the value.
  private mutating func descend(into layout: Layout, at address: UnsafeRawPointer, expression: String, level: Int)
    -> String?
  {
    let item = level == 0 ? "item" : "item\(level + 1)"
    func forAll(_ collection: String, _ element: Layout, _ addresses: [UnsafeRawPointer], as each: String) -> String? {
      guard let largest = addresses.max(by: { size(of: element, at: $0) < size(of: element, at: $1) }) else {
        return nil
      }
      return descend(into: element, at: largest, expression: each, level: level + 1).map {
        "\(collection).allSatisfy { \(item) in \($0) }"
      }
    }

    if let pooled = layout.pooled, let content = PooledContent(at: address) {
      let addresses = pooled.addresses(in: content)
      if pooled.form == .text || addresses.count >= Self.longCount {
        return "\(expression).\(layout.typeName == "ByteBuffer" ? "readableBytes" : "count") <= \(limit(for: pooled))"
      }
      guard let element = pooled.element(tag: content.tag) else { return nil }
      if case .cases(_, isOptional: true) = pooled.form {
        return forAll("[\(expression)].compactMap(\\.self)", element, addresses, as: item)
      }
      return pooled.isCollection && level < 4 ? forAll(expression, element, addresses, as: item) : nil
    }

    switch layout.kind {
    case .record, .packet:
      let fields = layout.storedFields
      let fieldSizes = fields.map { size(of: $0.layout, at: address + $0.offset) }
      guard let index = fields.indices.max(by: { fieldSizes[$0] < fieldSizes[$1] }) else { return nil }

      let field = fields[index]
      let name = Value.path("", field.name, index)
      names.append(name)
      let owner = layout.feature == .processes ? "\(expression).process" : expression
      let condition = descend(
        into: field.layout, at: address + field.offset, expression: "\(owner).\(name)", level: level)
      return layout.feature == .service ? nil : condition
    case .hidden(_, var shown):
      if layout.feature == .processes { shown.layout.feature = .processes }
      return descend(into: shown.layout, at: address + shown.offset, expression: expression, level: level)
    case .map(let keys, let value):
      let addresses = keys.indices.map { address + $0 * value.stride }
      if layout.feature == .processes {
        return forAll("(0..<\(keys.count))", value, addresses, as: "\(expression)[ID(\(item))]")
      }
      return layout.domain == nil ? nil : forAll(expression, value, addresses, as: item)
    case .list(let list):
      let addresses = (0..<list.count(at: address)).map { address + list.offset(of: $0) }
      return forAll(expression, list.element, addresses, as: item)
    case .integer, .ordinal, .subset, .enumeration: return nil
    }
  }
}
