import DistCheckKernel
import DistCheckSystem

extension Layout {
  /// The layout of a type, which describes how to interpret its bytes.
  ///
  /// The library's types describe their own layouts. For a specification's structs, tuples and enums, the layout comes
  /// from Swift's reflection data.
  ///
  /// - Throws: `LayoutError` for a type that cannot be in a state, naming the field.
  @usableFromInline
  package static func of(_ type: Any.Type) throws(LayoutError) -> Layout { try Reflection(type: type).layout() }

  init(_ type: Any.Type, _ kind: Kind, domain: Domain? = nil, feature: Feature? = nil) {
    let size = TypeSize(of: type)
    self.init(typeName: "\(type)", size: size.size, stride: size.stride, kind: kind, domain: domain)
    self.feature = feature
  }
}

extension Layout.Field {
  init<Root, T>(_ name: String, _ path: KeyPath<Root, T>) throws(LayoutError) {
    let layout = try Layout.of(T.self)
    self.init(name: name, offset: MemoryLayout<Root>.offset(of: path)!, layout: layout)
  }
}

/// Derives the layout of a type from Swift's reflection data.
struct Reflection {
  let type: Any.Type

  fileprivate func layout() throws(LayoutError) -> Layout {
    if let describing = type as? any LayoutDescribing.Type { return try describing.layout() }
    if let ordinary = try ordinaryLayout() { return ordinary }
    switch MetadataKind(of: type) {
    case .other: throw refusal
    case .structure, .tuple: return try record()
    case .enumeration: return try enumeration(isOptional: false)
    case .optional: return try enumeration(isOptional: true)
    }
  }

  /// The layout of a state. It also throws if the code of a type in the state has an evaluation error.
  func layoutOfState() throws(SpecificationError) -> Layout {
    let result: Result<Layout, LayoutError>
    do {
      result = try resultCatchingTraps { () throws(LayoutError) in
        let layout = try layout()
        try layout.validateCStructs(isState: true)
        return layout
      }
    } catch { throw .typeFault(type: failingField(path: "State"), error) }
    do { return try result.get() } catch { throw .layout(type: "State", RefusedFields(of: type).summary ?? error) }
  }

  /// The innermost field whose type has an evaluation error: `State.votes, of type Subset<…>,`.
  private func failingField(path: String) -> String {
    if !(type is any LayoutDescribing.Type), [.structure, .tuple].contains(MetadataKind(of: type)) {
      for field in StoredProperty.all(of: type) {
        do {
          _ = try resultCatchingTraps { () throws(LayoutError) in try Layout.of(field.type) }
        } catch { return Reflection(type: field.type).failingField(path: "\(path).\(field.name)") }
      }
    }
    return "\(path), of type \(type),"
  }

  func fields() throws(LayoutError) -> [Layout.Field] {
    let properties = StoredProperty.all(of: type)
    try validateDeclaredFields(among: properties)

    var fields: [Layout.Field] = []
    for field in properties {
      do {
        var name = field.name.hasPrefix(".") ? "" : field.name  // elements of a tuple without labels: .0, .1
        let layout = try layout(of: field)
        // Swift stores a wrapped property under its name with an underscore.
        if [.ghost, .perRequest].contains(layout.feature) && name.hasPrefix("_") { name.removeFirst() }
        fields.append(Layout.Field(name: name, offset: field.offset, layout: layout))
      } catch { throw error.inside(field.name.hasPrefix(".") ? String(field.name.dropFirst()) : field.name) }
    }
    return fields
  }

  private func record() throws(LayoutError) -> Layout {
    let fields = try fields()
    if fields.isEmpty && TypeSize(of: type).size > 0 { throw refusal }
    // A `Chance` field has no data. Hide it, and mark the enclosing record as probabilistic instead.
    let shown = fields.filter { $0.layout.feature != .chance || $0.layout.size > 0 }
    var layout = Layout(type, .record(shown), feature: shown.count < fields.count ? .chance : nil)
    layout.isImported = MetadataKind(of: type) == .structure && ImportedCode.declares(type)
    let isFromC = MetadataKind(of: type) == .structure && String(reflecting: type).hasPrefix("__C.")
    return isFromC ? try layout.markingGaps(ofCStruct: type) : layout
  }

  private func enumeration(isOptional: Bool) throws(LayoutError) -> Layout {
    let metadata: EnumMetadata
    do { metadata = try EnumMetadata(type, allowsIndirectCases: true) } catch {
      throw LayoutError(error.reason, path: error.name)
    }

    // An enum can keep its tag in the spare bits of a reference, so it is pooled as a whole.
    func pooled() throws(LayoutError) -> Layout { try layout(pooledBy: .shared(for: type, EnumCoder(type, metadata))) }
    if !ValueWitnesses(of: type).isTrivial { return try pooled() }

    var cases = metadata.cases.map { Layout.Enumeration.Case(name: $0.name, payload: nil) }
    for tag in cases.indices {
      guard let payload = metadata.cases[tag].payload else { continue }
      do {
        cases[tag].payload = try Layout.of(payload)
      } catch { throw isOptional ? error : error.inside(cases[tag].name) }
    }
    if cases.contains(where: { $0.payload?.hasPooledValues == true }) { return try pooled() }

    // Without payloads the stored byte is the ordinal.
    if cases.allSatisfy({ $0.payload == nil }) { return Layout(type, .ordinal(cases.map { .name($0.name) })) }
    let enumeration = Layout.Enumeration(
      cases: cases, isOptional: isOptional, tag: metadata.tag, project: metadata.project, inject: metadata.inject)
    return Layout(type, .enumeration(enumeration))
  }
}

struct TypeSize {
  var size: Int
  var stride: Int

  init(of type: Any.Type) {
    func open<T>(_: T.Type) -> (Int, Int) { (MemoryLayout<T>.size, MemoryLayout<T>.stride) }
    let measured = _openExistential(type, do: open)
    size = measured.0
    stride = measured.1
  }
}

// MARK: Types of the standard library

extension FixedWidthInteger where Self: BitwiseCopyable {
  static func integerLayout() -> Layout { Layout(Self.self, .integer(isSigned: isSigned)) }
}

extension Int: LayoutDescribing { public static func layout() -> Layout { integerLayout() } }
extension Int8: LayoutDescribing { public static func layout() -> Layout { integerLayout() } }
extension Int16: LayoutDescribing { public static func layout() -> Layout { integerLayout() } }
extension Int32: LayoutDescribing { public static func layout() -> Layout { integerLayout() } }
extension Int64: LayoutDescribing { public static func layout() -> Layout { integerLayout() } }
extension UInt: LayoutDescribing { public static func layout() -> Layout { integerLayout() } }
extension UInt8: LayoutDescribing { public static func layout() -> Layout { integerLayout() } }
extension UInt16: LayoutDescribing { public static func layout() -> Layout { integerLayout() } }
extension UInt32: LayoutDescribing { public static func layout() -> Layout { integerLayout() } }
extension UInt64: LayoutDescribing { public static func layout() -> Layout { integerLayout() } }

extension Bool: LayoutDescribing {
  public static func layout() -> Layout { Layout(Self.self, .ordinal([.boolean(false), .boolean(true)])) }
}

extension InlineArray: LayoutDescribing where Element: Copyable {
  public static func layout() throws(LayoutError) -> Layout {
    Layout(Self.self, .map(keys: (0..<count).map { .integer($0) }, value: try Layout.of(Element.self)))
  }
}
