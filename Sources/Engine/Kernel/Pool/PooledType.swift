internal import CDistCheckEngine
import Synchronization

/// Describes how to interpret the contents of a type whose values are kept in the pool.
///
/// A pool entry is a sequence of elements with an ordinary layout, which may refer to other entries. Types can be
/// recursive, so element layouts are computed on demand.
package final class PooledType: Equatable {
  package enum Form: Equatable {
    /// A string, stored as UTF-8.
    case text
    case sequence
    /// A set, stored with its elements sorted by their bytes.
    case set
    /// A set whose elements are records of a key and a value.
    case dictionary
    /// An enum. The entry's tag is the case index plus 1, and its single element is the payload, if there is one.
    case cases([String], isOptional: Bool)
    /// A value that is stored as a single element of another type.
    case wrapper
    /// An immutable object, stored as a single element that holds its stored properties.
    case object
    /// An existential. The entry's tag identifies the dynamic type, and its single element is the value.
    case existential
    /// A value that can be compared, but not displayed.
    case opaque
    /// A value that the search ignores. It has no pool entry.
    case ignored
  }

  /// The tag of the forms `wrapper`, `object` and `opaque`.
  package static var onlyTag: UInt64 { 1 }

  /// Identifies the coder of the values, which can differ between two fields of one Swift type.
  package let identifier: ObjectIdentifier
  package let form: Form
  private let makeElement: (_ tag: UInt64) -> Layout?
  private let lock: Mutex<Void> = Mutex(())
  private var elements: [UInt64: Layout] = [:]

  package init(_ identifier: ObjectIdentifier, _ form: Form, element: @escaping (_ tag: UInt64) -> Layout?) {
    self.identifier = identifier
    self.form = form
    makeElement = element
  }

  package static func == (left: PooledType, right: PooledType) -> Bool { left.identifier == right.identifier }

  package var isSorted: Bool { form == .set || form == .dictionary }
  package var isCollection: Bool { isSorted || form == .sequence }

  /// The tags of the pool entries that can have elements. An existential's tags are not known in advance.
  package var tags: [UInt64] {
    switch form {
    case .sequence, .set, .dictionary: [0]
    case .cases(let names, _): names.indices.map { UInt64($0 + 1) }
    case .wrapper, .object: [Self.onlyTag]
    case .text, .existential, .opaque, .ignored: []
    }
  }

  /// Nil if a pool entry with this tag has no elements.
  package func element(tag: UInt64 = 0) -> Layout? {
    var known: Layout?
    lock.withLock { _ in known = elements[tag] }
    if let known { return known }

    let made = makeElement(tag)
    lock.withLock { _ in elements[tag] = made }
    return made
  }

  package func addresses(in content: PooledContent) -> [UnsafeRawPointer] {
    guard let element = element(tag: content.tag) else { return [] }
    if let entries = content.entries(ofStride: element.stride) { return entries.map { ce_entry_bytes($0) } }
    return stride(from: 0, to: content.size, by: element.stride).map { content.bytes + $0 }
  }

  /// Creates a pool entry from the bytes of its elements, which need not be canonical or sorted.
  package func content(tag: UInt64 = 0, elements: [[UInt8]]) -> PooledContent {
    guard let layout = element(tag: tag), !elements.isEmpty else { return PooledContent(tag: tag, bytes: nil, size: 0) }

    var bytes = [UInt8](repeating: 0, count: elements.count * layout.stride)
    return bytes.withUnsafeMutableBytes { bytes in
      for (index, element) in elements.enumerated() {
        let target = bytes.baseAddress! + index * layout.stride
        target.copyMemory(from: element, byteCount: layout.size)
        layout.canonicalize(target)
      }
      if isSorted { ce_sort_elements(bytes.baseAddress, elements.count, layout.stride) }
      return PooledContent(tag: tag, bytes: bytes.baseAddress, size: bytes.count)
    }
  }

  func changingElements(_ change: @escaping (Layout) -> Layout) -> PooledType {
    PooledType(identifier, form) { self.element(tag: $0).map(change) }
  }
}

extension Layout {
  /// The layout of a pooled field. The first eight bytes hold the number of a pool entry, and the rest is padding.
  package init(typeName: String, size: Int, stride: Int, pooled: PooledType) {
    let nothing = Layout(typeName: typeName, size: 0, stride: 1, kind: .record([]))
    let number = Layout(typeName: "number", size: 8, stride: 8, kind: .integer(isSigned: false))
    let stored = Field(name: "number", offset: 0, layout: pooled.form == .ignored ? nothing : number)

    self.init(
      typeName: typeName, size: size, stride: stride,
      kind: .hidden(stored, behind: Field(name: "", offset: 0, layout: nothing)))
    feature = .pooled(pooled)
  }

  package var pooled: PooledType? { if case .pooled(let type)? = feature { type } else { nil } }

  package var hasPooledValues: Bool { has(\.isPooled) }

  package var pooledElements: [Layout] { pooledTypes.flatMap { $0.type.tags.compactMap($0.type.element) } }

  /// Each pooled type that occurs in a value at any depth, with the path of its first field.
  package var pooledTypes: [PooledField] { pooledFields(repeatsTypes: false) }

  /// Each pooled field of a value at any depth. The fields of a recursive type are listed once.
  package var pooledFields: [PooledField] { pooledFields(repeatsTypes: true) }

  package typealias PooledField = (field: String, layout: Layout, type: PooledType)

  private func pooledFields(repeatsTypes: Bool) -> [PooledField] {
    var found: [PooledField] = []
    func visit(_ layout: Layout, _ outer: String, enclosing: [PooledType]) {
      for site in layout.sites(where: \.isPooled) {
        let field = [outer, site.field].filter { !$0.isEmpty }.joined(separator: ".")
        guard let type = site.layout.pooled, !enclosing.contains(type),
          !found.contains(where: { $0.type == type && (!repeatsTypes || $0.field == field) })
        else { continue }
        found.append((field, site.layout, type))

        for element in type.tags.compactMap(type.element) {
          // Paths omit the fields `key` and `value`, because they do not appear in the specification.
          for part in type.form == .dictionary ? element.storedFields.map(\.layout) : [element] {
            visit(part, field, enclosing: enclosing + [type])
          }
        }
      }
    }

    visit(self, "", enclosing: [])
    return found
  }
}
