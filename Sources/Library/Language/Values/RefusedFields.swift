import DistCheckKernel
import DistCheckSystem

/// Finds all fields of a state that hold classes, closures or pointers. Deriving a layout stops at the first one, so a
/// production type would otherwise take one run for each.
struct RefusedFields {
  /// What a refused field holds.
  private enum Content: CustomStringConvertible {
    case object(Any.Type)
    case closure, pointer, weakReference
    case other(Any.Type)

    var description: String {
      switch self {
      case .object(let type): "the class \(type)"
      case .closure: "a closure"
      case .pointer: "a pointer"
      case .weakReference: "a weak or unowned reference"
      case .other(let type): "\(type)"
      }
    }

    var isObject: Bool { if case .object = self { true } else { false } }

    var isAddress: Bool {
      switch self {
      case .closure, .pointer: true
      case .object, .weakReference, .other: false
      }
    }
  }

  private struct Field {
    let path: String
    let owner: Any.Type
    let name: String
    let content: Content
    /// Whether the field can be compared by identity, which assumes less than ignoring it.
    let isConstant: Bool
  }

  private var fields: [Field] = []
  private var visited: [ObjectIdentifier] = []

  init(of state: Any.Type) {
    self =
      unlessFailing {
        var search = RefusedFields()
        _ = search.refusal(of: state, at: "")
        return search
      } ?? RefusedFields()
  }

  private init() {}

  /// An error that lists the fields, with the declarations that let them in. It is nil if there is only one field, whose
  /// own error says more.
  var summary: LayoutError? {
    guard fields.count > 1 else { return nil }
    let list = fields.map { "\($0.path) (\($0.content))" }.joined(separator: ", ")
    let owners = fields.map { ObjectIdentifier($0.owner) }.withoutRepetitions
    let groups = owners.map { owner in fields.filter { ObjectIdentifier($0.owner) == owner } }
    let replaces = groups.contains { $0[0].owner is any OpaqueFields.Type }

    var reason = "\(fields.count) fields cannot be in a state: \(list); "
    reason += "add these declarations\(replaces ? ", in place of earlier ones for the same types" : ""): "
    reason += "`\(groups.map(Self.declaration).joined(separator: "; "))`; "
    reason += "ignoredFields must not affect the behaviour, and constantFields must never change"
    if fields.contains(where: \.content.isObject) {
      reason += "; if a class does affect it but never changes, make that class conform to ConstantInState instead"
    }
    return LayoutError(reason)
  }

  private static func declaration(of fields: [Field]) -> String {
    let declared = fields[0].owner as? any OpaqueFields.Type
    let lists = [
      ("ignoredFields", (declared?.ignoredFields ?? []) + fields.filter { !$0.isConstant }.map(\.name)),
      ("constantFields", (declared?.constantFields ?? []) + fields.filter(\.isConstant).map(\.name)),
    ]
    let members = lists.filter { !$0.1.isEmpty }.map { "public static var \($0): [String] { \($1) }" }
    let head = Reflection(type: fields[0].owner).extensionHead(for: "OpaqueFields")
    return "\(head) { \(members.joined(separator: "; ")) }"
  }

  /// Adds the refused fields inside a type.
  ///
  /// - Returns: What the type holds, if the field that has this type must be left out as a whole.
  private mutating func refusal(of type: Any.Type, at path: String) -> Content? {
    do {
      _ = try ImageCodec.validated(type)
      return nil
    } catch {
      guard error.isOpaque else { return nil }
    }

    let reflection = Reflection(type: type)
    if let array = type as? any AnyInlineArray.Type { return refusal(of: array.elementType, at: path) }
    if type is any ConstantInState.Type { return refusal(ofFieldsOf: type, at: path) }
    if let coder = (try? reflection.declaredCoder()) ?? reflection.collectionCoder() {
      return refusal(ofParts: coder.pooled.tags.compactMap(coder.elementType).map { ("", $0) }, of: type, at: path)
    }

    switch MetadataKind(of: type) {
    case .enumeration, .optional:
      let cases = (try? EnumMetadata(type, allowsIndirectCases: true))?.cases ?? []
      let isNamed = MetadataKind(of: type) == .enumeration
      let payloads = cases.compactMap { one in one.payload.map { (isNamed ? one.name : "", $0) } }
      return refusal(ofParts: payloads, of: type, at: path)
    case .tuple: return refusal(ofParts: StoredProperty.all(of: type).map { ("", $0.type) }, of: type, at: path)
    case .structure where !String(reflecting: type).hasPrefix("Swift."): return refusal(ofFieldsOf: type, at: path)
    case .structure, .other:
      return switch ReferenceKind(of: type) {
      case .object: .object(type)
      case .function: .closure
      default: reflection.isPointer ? .pointer : .other(type)
      }
    }
  }

  /// The same for a type whose parts cannot be left out one by one.
  private mutating func refusal(ofParts parts: [(name: String, type: Any.Type)], of type: Any.Type, at path: String)
    -> Content?
  {
    guard !visited.contains(ObjectIdentifier(type)) else { return nil }
    visited.append(ObjectIdentifier(type))
    defer { visited.removeLast() }
    return parts.compactMap { refusal(of: $0.type, at: Self.joined(path, $0.name)) }.first
  }

  private mutating func refusal(ofFieldsOf type: Any.Type, at path: String) -> Content? {
    let properties = StoredProperty.all(of: type)
    // A specification cannot extend a private type, and must not extend the library's.
    let name = String(reflecting: type).prefix { $0 != "<" }
    guard !name.contains("(unknown context"), !name.hasPrefix("DistCheckLanguage.") else {
      if properties.contains(where: { !$0.isStrong }) { return .other(type) }
      return refusal(ofParts: properties.map { ("", $0.type) }, of: type, at: path)
    }

    guard !visited.contains(ObjectIdentifier(type)) else { return nil }
    visited.append(ObjectIdentifier(type))
    defer { visited.removeLast() }

    let declared = (type as? any OpaqueFields.Type).map { $0.ignoredFields + $0.constantFields } ?? []
    let own = properties.filter { !declared.contains($0.name) }.compactMap { property -> Field? in
      let inner = Self.joined(path, property.name)
      guard let content = property.isStrong ? refusal(of: property.type, at: inner) : .weakReference
      else { return nil }
      let isConstant = content.isAddress && IdentityCoder.supports(property.type)
      return Field(path: inner, owner: type, name: property.name, content: content, isConstant: isConstant)
    }

    // Nothing would be left of an imported type such as a logger, so its users leave it out instead.
    if own.count == properties.count && ImportedCode.declares(type) && !own.contains(where: \.isConstant) {
      return .other(type)
    }
    fields += own.filter { new in !fields.contains { $0.owner == type && $0.name == new.name } }
    return nil
  }

  private static func joined(_ path: String, _ name: String) -> String {
    [path, name].filter { !$0.isEmpty }.joined(separator: ".")
  }
}
