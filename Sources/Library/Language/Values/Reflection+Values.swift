import DistCheckKernel
import DistCheckSystem

// The layouts of ordinary Swift values, and the reasons why some types have none.
extension Reflection {
  /// Collection types that are known to be fully described by their elements. Reflection cannot establish that, so
  /// other class-backed collections must conform to `StateRepresentable`.
  private static let knownSequences: Set<Substring> = [
    "Swift.ArraySlice", "Swift.ContiguousArray", "Foundation.Data", "FoundationEssentials.Data", "DequeModule.Deque",
    "Collections.Deque", "NIOCore.ByteBufferView", "NIOCore.CircularBuffer", "OrderedCollections.OrderedSet",
  ]

  /// Structs of the standard library whose fields describe their values.
  private static let plainStructs: Set<Substring> = [
    "Swift.Range", "Swift.ClosedRange", "Swift.PartialRangeFrom", "Swift.PartialRangeUpTo", "Swift.PartialRangeThrough",
    "Swift.Unicode.Scalar", "Swift.ContinuousClock.Instant", "Swift.SuspendingClock.Instant", "Swift.ContinuousClock",
    "Swift.SuspendingClock",
  ]

  /// The type's full name without its generic arguments. A type that is nested in a generic type keeps the outer type's
  /// arguments.
  private var baseName: Substring {
    let name = String(reflecting: type)
    return name.hasSuffix(">") ? name.prefix { $0 != "<" } : name[...]
  }

  var isPointer: Bool {
    MetadataKind(of: type) == .structure && baseName.hasPrefix("Swift.") && baseName.hasSuffix("Pointer")
  }

  /// The layout of a type that is not read field by field or case by case; nil for all other types.
  func ordinaryLayout() throws(LayoutError) -> Layout? {
    if let coder = try declaredCoder() { return try layout(pooledBy: coder) }

    switch MetadataKind(of: type) {
    case .enumeration, .optional, .tuple: return nil
    case .other:
      func open<T>(_: T.Type) -> ValueCoder { ExistentialCoder<T>() }
      guard [.boxedExistential, .inlineExistential].contains(ReferenceKind(of: type)) else { throw refusal }
      return try layout(pooledBy: .shared(for: type, _openExistential(type, do: open)))
    case .structure:
      let name = baseName
      if let coder = collectionCoder() { return try layout(pooledBy: coder) }
      // A struct without fields, such as `CancellationError`, hides nothing.
      guard name.hasPrefix("Swift."), TypeSize(of: type).size > 0 || Self.plainStructs.contains(name) else {
        return nil
      }

      if type == Double.self || type == Float.self {
        return Layout(type, .integer(isSigned: false), feature: .floatingPoint)
      }
      guard type == Duration.self || Self.plainStructs.contains(name) else { throw refusal }
      return Layout(type, .record(try fields()), feature: type == Duration.self ? .duration : .standardStruct)
    }
  }

  func declaredCoder() throws(LayoutError) -> ValueCoder? {
    if type is any IgnoredInState.Type { return .shared(for: type, IgnoredCoder(type)) }
    if type is any ConstantInState.Type { return .shared(for: type, ObjectCoder(type)) }

    guard let represented = type as? any StateRepresentable.Type else {
      return (type as? any HasStandIn.Type).map { .shared(for: type, $0.makeStandInCoder()) }
    }
    if type is AnyClass { throw LayoutError("\(type) is a class, but only a value type can be StateRepresentable") }
    return .shared(for: type, represented.makeCoder())
  }

  func collectionCoder() -> ValueCoder? {
    let name = baseName
    if [String.self, Substring.self, Character.self].contains(where: { $0 == type }) {
      return .shared(for: type, TextCoder(type))
    }
    if name.hasPrefix("Swift."), let standard = type as? any StandardCollection.Type {
      return .shared(for: type, standard.makeCoder())
    }
    if name.hasPrefix("DistCheckFlat."), let flat = type as? any FlatStorage.Type {
      return .shared(for: type, FlatCoder(flat))
    }
    if name == "NIOCore.ByteBuffer", let anatomy = ByteBufferCoder.Anatomy(type) {
      return .shared(for: type, ByteBufferCoder(type, anatomy))
    }

    guard Self.knownSequences.contains(name) else { return nil }
    if let sequence = type as? any RangeReplaceableCollection.Type {
      return .shared(for: type, sequence.makeSequenceCoder())
    }
    return (type as? any (Collection & ExpressibleByArrayLiteral).Type).map {
      .shared(for: type, $0.makeLiteralCoder())
    }
  }

  func layout(pooledBy coder: ValueCoder) throws(LayoutError) -> Layout {
    let size = TypeSize(of: type)
    let alignment = ValueWitnesses(of: type).alignment
    guard alignment <= 8 else { throw LayoutError("\(type) needs an alignment of more than 8 bytes") }
    guard alignment == 8 || coder.pooled.form == .ignored else {
      throw LayoutError("\(type) is too small to be StateRepresentable, or to have a payload that is ignored")
    }
    var layout = Layout(typeName: "\(type)", size: size.size, stride: size.stride, pooled: coder.pooled)
    // The elements of a collection such as `Deque` belong to whoever declares the collection.
    layout.isImported = !coder.pooled.isCollection && ImportedCode.declares(type)
    return layout
  }

  // MARK: Fields

  func layout(of field: StoredProperty) throws(LayoutError) -> Layout {
    let declared = type as? any OpaqueFields.Type
    let part = Reflection(type: field.type)

    if declared?.ignoredFields.contains(field.name) == true {
      if field.isStrong {
        return try part.layout(pooledBy: .shared(for: type, field: field.name, IgnoredCoder(field.type)))
      }
      let size = TypeSize(of: field.type).size
      guard MetadataKind(of: field.type) == .optional, size <= 16 else {
        throw LayoutError("an unowned reference cannot be ignored on its own; ignore the value that contains it")
      }
      return try part.layout(pooledBy: .shared(for: type, field: field.name, IgnoredCoder(weakReferenceOfSize: size)))
    }

    guard field.isStrong else {
      throw LayoutError("a weak or unowned reference cannot be in a state" + advice(on: field, canBeConstant: false))
    }
    if declared?.constantFields.contains(field.name) == true {
      guard IdentityCoder.supports(field.type) else {
        throw LayoutError("constantFields can only name closures, pointers and objects, but this is a \(field.type)")
      }
      return try part.layout(
        pooledBy: .shared(for: type, field: field.name, IdentityCoder(field.type, field: field.name)))
    }

    do {
      let layout = try Layout.of(field.type)
      // An optional closure or object is refused here, where the advice can name its field.
      if let pooled = layout.pooled, case .cases(_, isOptional: true) = pooled.form, IdentityCoder.supports(field.type)
      {
        try ValueCoder.of(pooled).prepare()
      }
      return layout
    } catch {
      guard error.path.isEmpty, error.isOpaque, MetadataKind(of: type) != .tuple else {
        throw error
      }
      throw LayoutError(
        error.reason + advice(on: field, canBeConstant: IdentityCoder.supports(field.type)), isOpaque: true)
    }
  }

  func validateDeclaredFields(among properties: [StoredProperty]) throws(LayoutError) {
    guard let declared = type as? any OpaqueFields.Type else { return }
    let names = properties.map(\.name)
    for name in declared.ignoredFields + declared.constantFields where !names.contains(name) {
      throw LayoutError("\(type) has no stored property \"\(name)\"; it has \(names.joined(separator: ", "))")
    }
  }

  // MARK: Refusals

  /// The name by which an extension can refer to the type.
  private var extensionName: String {
    var depth = 0
    let plain = String(reflecting: type).filter { character in
      if "<(".contains(character) { depth += 1 }
      defer { if ">)".contains(character) { depth -= 1 } }
      return depth == 0
    }
    return plain.split(separator: ".").dropFirst().joined(separator: ".")
  }

  /// The start of an extension that adds a conformance to the type without a warning.
  func extensionHead(for name: String) -> String {
    let isForeign = ImportedCode.declares(type) || String(reflecting: type).hasPrefix("Swift.")
    return "extension \(extensionName): \(isForeign ? "@retroactive " : "")\(name)"
  }

  var refusal: LayoutError {
    let reason =
      switch ReferenceKind(of: type) {
      case .object:
        "the class \(type) cannot be in a state, because all states would share its objects; make it a struct, or, "
          + "if its objects never change, add `\(extensionHead(for: "ConstantInState")) {}`"
      case .function: "a closure cannot be in a state, because closures cannot be compared"
      default:
        "\(type) cannot be in a state, because \(isPointer ? "it is a pointer" : "its contents cannot be inspected")"
      }
    return LayoutError(reason, isOpaque: true)
  }

  private func advice(on field: StoredProperty, canBeConstant: Bool) -> String {
    let alternative = canBeConstant && ReferenceKind(of: field.type) != .object
    return "; if the field does not affect the behaviour, add "
      + "`\(extensionHead(for: "OpaqueFields")) { public static var ignoredFields: [String] { [\"\(field.name)\"] } }`"
      + (alternative ? ", and if it never changes, list it in constantFields instead" : "")
  }
}

extension Layout {
  /// The layout of a type that contains only finite types, and so needs no encoding. Nil for other types.
  static func ofFinite(_ type: Any.Type) -> Layout? {
    (try? Layout.of(type)).flatMap { $0.has(\.isOrdinary) ? nil : $0 }
  }

  /// The layout of a type whose values the library's own code handles: the elements of a container, or locals.
  static func ofElement(_ type: Any.Type) throws(LayoutError) -> Layout {
    let layout = try Layout.of(type)
    guard layout.hasPooledValues else { return layout }

    // Containers do not encode values without references, so they could not honour ignored or constant fields.
    if ValueWitnesses(of: type).isTrivial && !layout.holdsFlatCollections {
      throw LayoutError("\(type) has ignored or constant fields, so it cannot be used here; keep it in an Array")
    }
    return layout
  }
}

protocol AnyInlineArray {
  static var elementType: Any.Type { get }
}

extension InlineArray: AnyInlineArray where Element: Copyable {
  static var elementType: Any.Type { Element.self }
}
