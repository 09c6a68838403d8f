import DistCheckKernel
import DistCheckLanguage
import DistCheckLogs

extension LogValue {
  /// Decodes the value as a type that a state can contain.
  ///
  /// The log names identities with strings or integers. Unless the identities are interchangeable, the mapping has to
  /// declare the names with ``LogPreview/names(_:are:)``. An enum case is a string, or an object with one field if it
  /// has a payload. Structs and maps are objects, sets and logs are arrays, and `null` is `nil`. A dictionary is an
  /// object, or an array of `[key, value]` pairs.
  ///
  /// - Throws: `LogError` if the value is missing or is not a value of the type.
  public func `as`<T>(_ type: T.Type) throws(LogError) -> T {
    let context = try logContext(for: type)
    let known: LogContext.KnownLayout
    do { known = try context.layout(of: type) } catch {
      throw self.error("a value of type \(type) cannot be read from a log: \(error)")
    }
    let size = max(1, MemoryLayout<T>.size)
    let target = UnsafeMutableRawPointer.allocate(byteCount: size, alignment: 16)
    defer { target.deallocate() }
    target.initializeMemory(as: UInt8.self, repeating: 0, count: size)
    try LogDecoder(names: context.names).decode(self, as: known.layout, to: target)
    return known.hasPooledValues ? known.codec.load(from: target) : target.load(as: T.self)
  }

  /// Decodes a name in the log as an identity, such as a node.
  @inlinable
  public func `as`<Kind, let size: Int>(_ type: ID<Kind, size>.Type) throws(LogError) -> ID<Kind, size> {
    ID(uncheckedOrdinal: try number(of: Kind.self, count: size))
  }

  @usableFromInline
  func number(of kind: Any.Type, count: Int) throws(LogError) -> Int {
    let names = try logContext(for: kind).names
    if let table = names.existing(ObjectIdentifier(kind)) { return try number(in: table) }
    let identity = Layout.IdentityKind(name: "\(kind)", count: count, type: kind)
    return try number(in: names.table(identity.type, name: identity.name, capacity: count))
  }

  private func logContext(for type: Any.Type) throws(LogError) -> LogContext {
    guard let context = context as? LogContext else {
      throw error("a value of type \(type) can only be read while a mapping interprets a log line")
    }
    return context
  }

  /// Decodes a field that may be missing or `null`.
  public func optional<T>(_ type: T.Type) throws(LogError) -> T? {
    isPresent ? try self.as(type) : nil
  }

  /// Decodes an identity that may be missing or `null`.
  @inlinable
  public func optional<Kind, let size: Int>(_ type: ID<Kind, size>.Type) throws(LogError) -> ID<Kind, size>? {
    isPresent ? try self.as(type) : nil
  }
}

// These operators are declared here, because mapping files do not import `DistCheckLogs`.
extension LogValue {
  /// Whether the value is a string with this text. A string pattern in a `switch` uses the same comparison.
  public static func == (value: LogValue, text: String) -> Bool { value.isString(text) }

  public static func != (value: LogValue, text: String) -> Bool { !value.isString(text) }

  public static func ~= (text: String, value: LogValue) -> Bool { value.isString(text) }
}

extension LogPreview {
  /// Declares the names that the log uses for the identities of a type, in order. Any other name is then an error.
  ///
  /// - Throws: `LogError` if there are more names than identities. A name that is given twice counts once.
  public func names<Kind, let size: Int>(_ type: ID<Kind, size>.Type, are names: [String]) throws(LogError) {
    let kind = ID<Kind, size>.kind
    try context.names.table(kind.type, name: kind.name, capacity: kind.count).declare(names)
  }
}
