import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// A stored property of a specification that has a finite type.
package struct Constant {
  package var name: String
  var offset: Int
  var layout: Layout

  /// The constants are in the order of their declaration. Properties whose type is not finite are left out.
  package static func all(of type: Any.Type) -> [Constant] {
    StoredProperty.all(of: type).compactMap { property in
      Layout.ofFinite(property.type).map { Constant(name: property.name, offset: property.offset, layout: $0) }
    }
  }

  package func value(in specification: UnsafeRawPointer) -> Value { layout.value(at: specification + offset) }
}

package struct ConstantError: Error {
  package var name: String
  package var reason: String
  package private(set) var isUnknownName: Bool = false

  init(_ name: String, _ reason: String) {
    self.name = name
    self.reason = reason
  }

  init(unknownName: String) {
    self.init(unknownName, "no such constant")
    isUnknownName = true
  }
}

@usableFromInline
struct ConstantValue {
  var name: String
  var layout: Layout
  var words: [UInt64]

  /// Whether the constant is an array, a string or another value that is not of a finite type.
  var isOrdinary: Bool { layout.has(\.isOrdinary) }

  var value: Value { words.withUnsafeBytes { layout.value(at: $0.baseAddress!) } }
}

extension ConstantValue {
  fileprivate static func all(of type: Any.Type, at specification: UnsafeRawPointer, includingOrdinary: Bool)
    -> [ConstantValue]
  {
    let finite = Constant.all(of: type).map { constant in
      var words = [UInt64](repeating: 0, count: constant.layout.words)
      let start = specification + constant.offset
      words.withUnsafeMutableBytes { $0.baseAddress!.copyMemory(from: start, byteCount: constant.layout.size) }
      return ConstantValue(name: constant.name, layout: constant.layout, words: words)
    }
    return includingOrdinary ? finite + ordinary(of: type, at: specification) : finite
  }

  private static func ordinary(of type: Any.Type, at specification: UnsafeRawPointer) -> [ConstantValue] {
    StoredProperty.all(of: type).compactMap { ordinary($0.type, at: specification + $0.offset, name: $0.name) }
  }

  /// Reads an array, a string or a similar value. Returns nil for a finite type, or if part of the value cannot be read.
  static func ordinary(_ type: Any.Type, at address: UnsafeRawPointer, name: String = "") -> ConstantValue? {
    guard let layout = try? Layout.of(type), layout.has(\.isOrdinary), layout.isFullyReadable,
      let codec = try? ImageCodec.validated(type)
    else { return nil }

    var words = [UInt64](repeating: 0, count: layout.words)
    codec.writeCanonicalImage(of: address, to: &words, .current)
    return ConstantValue(name: name, layout: layout, words: words)
  }

  /// A kind of identity under which this constant is not symmetric, or nil if there is none. A list of all nodes is
  /// accepted here, because only the search can test whether its order matters.
  func kindThatMatters(among kinds: [Layout.IdentityKind]) -> Layout.IdentityKind? {
    guard isOrdinary else { return layout.kindThatMatters(in: words, among: kinds) }

    return kinds.first { kind in
      func text(swapping other: Int) -> String {
        var images = Array(0..<kind.count)
        images.swapAt(0, other)
        let swapped = layout.renaming { own, index in own == kind ? .identity(kind.name, images[index]) : nil }
        return swapped.value(at: words).textWithoutOrder
      }
      return layout.contains(anyOf: [kind]) && (1..<kind.count).contains { text(swapping: $0) != text(swapping: 0) }
    }
  }
}

extension Value {
  fileprivate var textWithoutOrder: String {
    switch self {
    case .variant(let name, let payload): "\(name)(\(payload.textWithoutOrder))"
    case .record(let fields): "(\(fields.map(\.value.textWithoutOrder).joined(separator: ",")))"
    case .map(let entries): Value.set(entries.map { .variant($0.key.textWithoutOrder, $0.value) }).textWithoutOrder
    case .set, .sequence, .links: "{\(elements.map(\.textWithoutOrder).sorted().joined(separator: ","))}"
    case .integer, .identity, .boolean, .name, .packet: description
    }
  }
}

extension Specification {
  @usableFromInline
  static func constants(of specification: Self, includingOrdinary: Bool) -> [ConstantValue] {
    withMemory(of: specification) { ConstantValue.all(of: Self.self, at: $0, includingOrdinary: includingOrdinary) }
  }

  /// A hash of the content of each stored constant that is not listed, or nil for one that cannot be read.
  @usableFromInline
  static func hashes(of specification: Self, apartFrom listed: [ConstantValue]) -> [UInt64?] {
    withMemory(of: specification) { constants in
      StoredProperty.all(of: Self.self).filter { stored in !listed.contains { $0.name == stored.name } }.map { stored in
        let address = UnsafeRawPointer(constants) + stored.offset
        return unlessFailing { ConstantValue.ordinary(stored.type, at: address) }?.words.reduce(
          mix(0, stored.name), mix)
      }
    }
  }
}

extension Model {
  package func defaultConstants(includingOrdinary: Bool) -> [(name: String, value: Value)] {
    var found: [ConstantValue] = []
    defaults { found = ConstantValue.all(of: type, at: $0, includingOrdinary: includingOrdinary) }
    return found.map { ($0.name, $0.value) }
  }

  /// The sizes in the specification's type: `[3]` for `Raft<3>`.
  package var sizes: [Int] {
    let name = "\(type)"
    guard let open = name.firstIndex(of: "<"), name.hasSuffix(">") else { return [] }
    return name[name.index(after: open)..<name.index(before: name.endIndex)]
      .split(separator: ",").compactMap { Int($0.filter { $0 != " " }) }
  }

  /// A copy of the model with other values for some of its stored constants. The copy has no expected counts.
  ///
  /// - Throws: `ConstantError` for an unknown name, or for a text that is not a value of the constant's type.
  package func setting(_ values: [(name: String, text: String)]) throws(ConstantError) -> Model {
    // The test of iteration orders sets the constants again, and must not take the parser's tables for the model's.
    let wasIgnoring = ce_ignore_tables(true)
    defer { ce_ignore_tables(wasIgnoring) }

    let constants = StoredProperty.all(of: type)
    var assignments: [(UnsafeMutableRawPointer) -> Void] = []
    for (name, text) in values {
      guard let constant = constants.first(where: { $0.name == name }) else {
        throw ConstantError(unknownName: name)
      }
      assignments.append(try ConstantParser.assignment(of: text, to: constant))
    }

    let lower = self.lower
    let names = values.map(\.name)
    return Model(name: name, at: location, type: type, given: given, defaults: defaults) {
      change throws(SpecificationError) in
      try lower(
        ConstantChange(names: names + change.names) { constants throws(SpecificationError) in
          for assign in assignments { assign(constants) }
          try change.apply(constants)  // later changes override earlier ones
        })
    }.withSettings(of: self)
  }
}

extension Layout {
  /// Whether every part of a value has a known type and can be read, so that the value can be rebuilt from its image.
  var isFullyReadable: Bool { !pooledTypes.contains { [.existential, .ignored, .opaque].contains($0.type.form) } }
}
