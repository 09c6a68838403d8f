import DistCheckKernel
import DistCheckRuntime

/// A position in the type of a state, such as the field `term` of all elements of `replicas`.
final class StatePart {
  enum Form {
    case integer, text
    /// A finite type without parts, such as an identity or a set of identities.
    case finite
    case tuple, structure, enumeration, optional
    case array, set, dictionary, network
    /// Another container of the library, or a property wrapper.
    case container
    /// A type that no bounded type can simply replace, such as `Double`, a class or a recursive enum.
    case foreign
  }

  let layout: Layout
  let form: Form
  /// The path of the field, without indices.
  let path: String
  /// The name of the nearest field, case or label.
  let label: String
  /// Identifies the place in the source where the type is written. A struct that occurs twice has the same sites.
  let site: String
  /// The members of a struct or a tuple, the payloads of an enum, or the element of a container. A dictionary's element
  /// is a pair.
  private(set) var children: [(name: String, part: StatePart)] = []
  /// For each case of an enum, the position of its payload in `children`.
  private var payloads: [Int?] = []

  convenience init(state: Layout) { self.init(state, path: "", label: "", site: "", enclosing: []) }

  private init(_ layout: Layout, path: String, label: String, site: String, enclosing: [PooledType]) {
    self.layout = layout
    self.path = path
    self.label = label
    self.site = site
    form = layout.pooled.map(enclosing.contains) == true ? .foreign : Self.form(of: layout)

    let enclosing = enclosing + [layout.pooled].compactMap(\.self)
    func add(_ inner: Layout, named name: String = "") {
      let isMember = form == .structure || form == .enumeration
      let isLabel = !(name.first?.isNumber ?? true) && (isMember || form == .tuple && !site.hasSuffix("[:]"))
      let step = form == .dictionary ? "[:]" : "/\(children.count)"
      let part = StatePart(
        inner, path: isMember ? Value.path(path, name, children.count) : path, label: isLabel ? name : label,
        site: isMember ? "\(layout.typeName).\(name)" : site + step, enclosing: enclosing)
      children.append((name, part))
    }

    switch form {
    case .integer, .text, .finite, .foreign: break
    case .tuple, .structure: for field in layout.storedFields { add(field.layout, named: field.name) }
    case .array, .set, .dictionary, .network, .container:
      for element in Self.elements(of: layout) { add(element) }
    case .enumeration, .optional:
      for (name, payload) in Self.cases(of: layout) {
        payloads.append(payload == nil ? nil : children.count)
        if let payload { add(payload, named: name) }
      }
    }
  }

  private static func form(of layout: Layout) -> Form {
    switch layout.pooled?.form {
    case .text: return .text
    case .sequence: return .array
    case .set: return .set
    case .dictionary: return .dictionary
    case .cases(_, let isOptional): return isOptional ? .optional : .enumeration
    case .wrapper, .object, .existential, .opaque, .ignored: return .foreign
    case nil: if layout.feature?.isOrdinary == true { return .foreign }
    }

    switch layout.kind {
    case .integer: return .integer
    case .ordinal, .subset: return .finite
    case .record: return layout.typeName.hasPrefix("(") ? .tuple : .structure
    case .enumeration(let enumeration): return enumeration.isOptional ? .optional : .enumeration
    case .list(let list) where list.links != nil: return .network
    case .list, .map, .hidden, .packet: return .container
    }
  }

  private static func elements(of layout: Layout) -> [Layout] {
    if let pooled = layout.pooled { return [pooled.element()].compactMap(\.self) }
    switch layout.kind {
    case .list(let list): return [list.element]
    case .map(_, let value): return [value]
    case .hidden(_, let shown): return [shown.layout]
    default: return layout.storedFields.map(\.layout)
    }
  }

  private static func cases(of layout: Layout) -> [(name: String, payload: Layout?)] {
    if let pooled = layout.pooled, case .cases(let names, _) = pooled.form {
      return zip(names, pooled.tags).map { ($0, pooled.element(tag: $1)) }
    }
    guard case .enumeration(let enumeration) = layout.kind else { return [] }
    return enumeration.cases.map { ($0.name, $0.payload) }
  }

  /// The part itself and all parts inside it, in the order of their declarations.
  var all: [StatePart] { [self] + children.flatMap(\.part.all) }

  // MARK: Values

  /// Calls the body with each direct part of the value at an address, and with its position.
  ///
  /// - Returns: The case of an enum, or the number of parts.
  @discardableResult
  func forEachPart(at address: UnsafeRawPointer, _ body: (StatePart, Int, UnsafeRawPointer) -> Void) -> Int {
    guard form != .foreign, form != .text else { return 0 }
    if layout.pooled != nil {
      guard let content = PooledContent(at: address) else { return 0 }
      let tag = Int(content.tag) - 1
      guard let index = payloads.isEmpty ? children.indices.first : payloads[tag] else { return tag }
      let child = children[index].part
      content.forEachElement(ofStride: child.layout.stride) { body(child, $1, $0) }
      return payloads.isEmpty ? content.size / child.layout.stride : tag
    }

    switch layout.kind {
    case .integer, .ordinal, .subset: return 0
    case .record, .packet:
      for (index, field) in layout.storedFields.enumerated() {
        body(children[index].part, index, address + field.offset)
      }
      return children.count
    case .hidden(_, let shown):
      body(children[0].part, 0, address + shown.offset)
      return 1
    case .map(let keys, let value):
      for key in keys.indices { body(children[0].part, key, address + key * value.stride) }
      return keys.count
    case .list(let list):
      for index in 0..<list.count(at: address) { body(children[0].part, index, address + list.offset(of: index)) }
      return list.count(at: address)
    case .enumeration(let enumeration):
      let tag = enumeration.tag(address)
      guard let index = payloads[tag] else { return tag }
      withUnsafeTemporaryAllocation(byteCount: layout.size, alignment: 16) { copy in
        copy.copyMemory(from: UnsafeRawBufferPointer(start: address, count: layout.size))
        enumeration.project(copy.baseAddress!)
        body(children[index].part, 0, copy.baseAddress!)
      }
      return tag
    }
  }

  /// A hash of the value at an address, which ignores the order of the elements of sets, dictionaries and networks.
  ///
  /// - Parameters:
  ///   - position: Changes the position of an element in an ordered part.
  ///   - replacement: Returns another hash for a part, or nil to keep its own.
  func digest(
    at address: UnsafeRawPointer, position: (StatePart, Int) -> Int = { $1 },
    replacement: (StatePart, UnsafeRawPointer) -> UInt64?
  ) -> UInt64 {
    if let own = replacement(self, address) { return own }
    if [.integer, .text, .finite, .foreign].contains(form) {
      let size = layout.pooled == nil ? layout.size : min(8, layout.size)
      return UnsafeRawBufferPointer(start: address, count: size).reduce(1) { mix($0, UInt64($1)) }
    }

    var isOrdered = ![.set, .dictionary].contains(form)
    if case .list(let list) = layout.kind { isOrdered = list.isOrdered && form != .network }
    var sum: UInt64 = 0
    let tag = forEachPart(at: address) { child, index, inner in
      let own = child.digest(at: inner, position: position, replacement: replacement)
      sum &+= hash(mix(own, isOrdered ? UInt64(position(self, index) + 1) : 0))
    }
    return hash(mix(sum, UInt64(truncatingIfNeeded: tag)))
  }
}
