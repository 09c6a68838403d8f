import DistCheckJSON
import DistCheckKernel
import DistCheckReporting

// Decodes strings, Swift collections and other interned values. A reply always replaces such a value completely.
extension PlainDecoder {
  static func form(of type: PooledType) -> Form {
    switch type.form {
    case .text: .string
    case .sequence, .set: .list
    case .dictionary: .dictionary
    case .cases: .enumeration
    case .wrapper: .wrapper
    case .object, .existential, .opaque: .opaque
    case .ignored: .ignored
    }
  }

  func makePooledParts() -> [PlainDecoder?] {
    guard let pooled, form != .opaque else { return [] }
    let layouts: [Layout?] =
      form == .dictionary ? pooled.element()!.storedFields.map { $0.layout } : pooled.tags.map(pooled.element)
    return layouts.map { $0.map { PlainDecoder($0, hasDefaults: hasDefaults) } }
  }

  /// Interns an enum case or a wrapped value, and stores the result. The `body` closure writes the payload.
  func storePooled<Reason>(
    part index: Int, at target: UnsafeMutableRawPointer, _ write: (UnsafeMutableRawPointer) throws(Reason) -> Void
  ) throws(Reason) {
    let payload = try parts[index]?.layout.image(write)
    pooled!.content(tag: pooled!.tags[index], elements: payload.map { [$0] } ?? []).store(at: target, size: size)
  }

  func decodeText(_ value: Int, of reply: Reply, to target: UnsafeMutableRawPointer) throws(Failure) {
    let text = reply.string(value)
    let isString = reply.kind(value) == .string || reply.kind(value) == .escapedString
    // Infinity and NaN arrive as strings, because JSON cannot write them as numbers.
    let isNumber = layout.feature == .floatingPoint && Double(text)?.isFinite == true
    guard isString != isNumber, layout.store(parsing: text, at: target) else { throw typeMismatch(value, reply) }
  }

  /// Checks that a reply repeats the current value of a class instance or an existential. Such values cannot be decoded
  /// from JSON.
  func confirm(_ value: Int, of reply: Reply, at target: UnsafeRawPointer, isNew: Bool) throws(Failure) {
    guard !isNew, layout.value(at: target).agrees(with: reply.json(value)) else {
      throw Failure(reason: "a value of type \(layout.typeName) cannot be read from JSON; use a struct or an enum")
    }
  }

  func decodeCollection(_ value: Int, of reply: Reply, to target: UnsafeMutableRawPointer) throws(Failure) {
    let isObject = form == .dictionary && reply.kind(value) == .object
    guard isObject || reply.kind(value) == .array, let pooled, let element = pooled.element() else {
      throw typeMismatch(value, reply)
    }

    var elements: [[UInt8]] = []
    var keys: Set<String> = []
    for child in reply.children(value) {
      let bytes: [UInt8]
      do throws(Failure) {
        bytes = try element.image { target throws(Failure) in
          guard form == .dictionary else { return try parts[0]!.decode(child, of: reply, to: target, isNew: true) }
          try decodeEntry(child, of: reply, isMember: isObject, to: target)
        }
      } catch {
        var error = error
        error.path = "[\(isObject ? reply.json(child) : .integer(elements.count))]" + error.path
        throw error
      }

      guard !pooled.isSorted || keys.insert(pooled.key(of: bytes)).inserted else {
        throw Failure(
          reason: "the \(form == .dictionary ? "dictionary" : "set") contains \(pooled.key(of: bytes)) twice")
      }
      elements.append(bytes)
    }

    pooled.content(elements: elements).store(at: target, size: size)
  }

  private func decodeEntry(
    _ entry: Int, of reply: Reply, isMember: Bool, to target: UnsafeMutableRawPointer
  ) throws(Failure) {
    guard let value = isMember ? entry + 1 : reply.second(ofPair: entry) else {
      throw Failure(reason: "\(reply.json(entry).brief) is not a [key, value] pair")
    }

    if isMember {
      try parts[0]!.decodeKey(entry, of: reply, to: target)
    } else {
      try parts[0]!.decode(entry + 1, of: reply, to: target, isNew: true)
    }
    try parts[1]!.decode(value, of: reply, to: target + offsets[1], isNew: true)
  }

  /// Decodes a dictionary key. JSON writes every key as a string, even if the key is a number or a Boolean.
  private func decodeKey(_ key: Int, of reply: Reply, to target: UnsafeMutableRawPointer) throws(Failure) {
    if (try? decode(key, of: reply, to: target, isNew: true)) != nil { return }
    let text = reply.string(key)
    guard let json = JSON(parsing: text == "nil" ? "null" : text) else {
      let advice = form == .record ? "; write the dictionary as an array of [key, value] pairs" : ""
      throw Failure(reason: typeMismatch(key, reply).reason + advice)
    }

    let unquoted = Reply()
    try Array(JSON.object(["key": json]).description.utf8).withUnsafeBufferPointer { line throws(Failure) in
      guard (try? unquoted.read(UnsafeRawBufferPointer(line))) != nil, let value = unquoted.member("key", of: 0) else {
        throw typeMismatch(key, reply)
      }
      try decode(value, of: unquoted, to: target, isNew: true)
    }
  }
}

extension Reply {
  func second(ofPair value: Int) -> Int? {
    let elements = kind(value) == .array ? Array(children(value)) : []
    return elements.count == 2 ? elements[1] : nil
  }
}
