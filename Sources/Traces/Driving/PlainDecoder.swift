import DistCheckJSON
import DistCheckKernel
import DistCheckReporting
import DistCheckRuntime

/// Decodes plain JSON on top of an existing value of one layout. A key that is missing from a map becomes nil or empty.
/// All other parts that the JSON leaves out keep their values.
final class PlainDecoder {
  struct Failure: Error {
    var path: String = ""
    var reason: String
    /// Whether decoding failed only because the value exceeds the range or capacity of its type.
    var isTooLarge: Bool = false
  }

  enum Form {
    case integer, ordinal, enumeration, record, subset, map, list, hidden
    case real, string, dictionary, wrapper, opaque, ignored
  }

  let layout: Layout
  let pooled: PooledType?
  let form: Form
  let size: Int
  /// The names of the fields, keys, cases or ordinals.
  let names: [String]
  let hashes: [UInt64]
  /// A decoder for each field of a record, key of a map or case of an enum. A dictionary has one for its keys and one
  /// for its values. Other containers have one decoder.
  var parts: [PlainDecoder?] { pooled == nil ? inlineParts : pooledParts }
  private let inlineParts: [PlainDecoder?]
  /// These decoders are made on demand, because a pooled type can contain itself.
  private lazy var pooledParts: [PlainDecoder?] = makePooledParts()
  let offsets: [Int]
  /// The valid range of values, if the type is written as a number.
  private let range: ClosedRange<Int>?
  private let isBoolean: Bool
  let isOptional: Bool
  /// Whether a map entry that the JSON omits defaults to its initial value. See `completed(_:initial:isPartial:)`.
  let hasDefaults: Bool

  init(_ layout: Layout, hasDefaults: Bool = false) {
    func part(_ layout: Layout) -> PlainDecoder { PlainDecoder(layout, hasDefaults: hasDefaults) }
    self.hasDefaults = hasDefaults
    pooled = layout.pooled
    var isOptional = false
    var names: [String] = []
    var parts: [PlainDecoder?] = []
    var offsets: [Int] = []
    var range: ClosedRange<Int>?

    switch layout.kind {
    case _ where layout.isReal: form = .real
    case .hidden where layout.pooled != nil:
      let type = layout.pooled!
      form = Self.form(of: type)
      names = type.cases.map(\.name)
      isOptional = type.form == .cases(names, isOptional: true)
      if type.form == .dictionary { offsets = type.element()?.storedFields.map(\.offset) ?? [] }
    case .integer(let isSigned):
      let most = Int.max >> max(0, 64 - 8 * layout.size - (isSigned ? 0 : 1))
      form = .integer
      range = (isSigned ? -most - 1 : 0)...most
    case .ordinal(let values):
      form = .ordinal
      if let first = values.first.flatMap({ JSON($0).integer }),
        values.indices.allSatisfy({ JSON(values[$0]).integer == first + $0 })
      {
        range = first...first + values.count - 1
      } else {
        names = values.map(\.plainKey)
      }
    case .enumeration(let enumeration):
      form = .enumeration
      isOptional = enumeration.isOptional
      names = enumeration.cases.map(\.name)
      parts = enumeration.cases.map { $0.payload.map(part) }
    case .record, .packet:
      let fields = layout.storedFields
      names =
        if case .packet = layout.kind { ["from", "to", "body"] } else {
          fields.indices.map { Value.path("", fields[$0].name, $0) }
        }
      form = .record
      parts = fields.map { part($0.layout) }
      offsets = fields.map(\.offset)
    case .subset:
      form = .subset
      parts = [layout.domain.map { PlainDecoder($0.layout) }]
    case .map(let keys, let value):
      form = .map
      names = keys.map(\.plainKey)
      offsets = keys.indices.map { $0 * value.stride }
      parts = Array(repeating: part(value), count: keys.count)
    case .list(let list):
      form = .list
      parts = [part(list.element)]
    case .hidden(_, let shown):
      form = .hidden
      parts = [part(shown.layout)]
      offsets = [shown.offset]
    }

    self.layout = layout
    size = layout.size
    self.names = names
    hashes = names.map { fnv1a($0.utf8) }
    inlineParts = parts
    self.isOptional = isOptional
    self.offsets = offsets
    self.range = range
    isBoolean = form == .ordinal && names == ["false", "true"]
  }

  var canBeEmpty: Bool {
    form == .map || form == .hidden ? parts.first??.canBeEmpty ?? true : isOptional || isCollection
  }

  var isCollection: Bool { form == .list || form == .subset || form == .dictionary }

  /// Wrapper types do not appear in the JSON.
  var unwrapped: PlainDecoder { form == .wrapper ? parts[0]!.unwrapped : self }

  /// Whether an omitted map entry of this type gets a default value. Structs do not, because drivers often omit the
  /// state of idle processes.
  var isImplied: Bool { canBeEmpty || hasDefaults && !isStruct }

  var isStruct: Bool { form == .map || form == .hidden ? parts.first??.isStruct ?? false : unwrapped.form == .record }

  private func empty(_ target: UnsafeMutableRawPointer) {
    switch layout.kind {
    case .hidden where isOptional: storePooled(part: parts.firstIndex { $0 == nil }!, at: target) { _ in }
    case .hidden where pooled != nil: pooled!.content(elements: []).store(at: target, size: size)
    case .map, .hidden: for (part, offset) in zip(parts, offsets) { part!.empty(target + offset) }
    case .list(let list):
      for slot in 0..<list.count(at: target) {
        (target + list.offset(of: slot)).initializeMemory(as: UInt8.self, repeating: 0, count: list.element.size)
      }
      target.storeBytes(of: 0, toByteOffset: list.countOffset, as: UInt16.self)
    default:
      target.initializeMemory(as: UInt8.self, repeating: 0, count: size)
      if case .enumeration(let enumeration) = layout.kind {
        enumeration.inject(target, parts.firstIndex { $0 == nil }!)
      }
    }
  }

  /// If `isNew` is true, there is no earlier value, so the JSON must be complete.
  func decode(_ value: Int, of reply: Reply, to target: UnsafeMutableRawPointer, isNew: Bool = false) throws(Failure) {
    if reply.kind(value) == .null, isCollection { return empty(target) }

    switch form {
    case .integer, .ordinal:
      var number = try number(value, of: reply)
      target.copyMemory(from: &number, byteCount: min(8, size))
    case .record, .map: try decodeParts(value, of: reply, to: target, isNew: isNew)
    case .hidden: try parts[0]!.decode(value, of: reply, to: target + offsets[0], isNew: isNew)
    case .enumeration: try decodeCase(value, of: reply, to: target)
    case .list where pooled == nil: try decodeList(value, of: reply, to: target)
    case .list, .dictionary: try decodeCollection(value, of: reply, to: target)
    case .real, .string: try decodeText(value, of: reply, to: target)
    case .wrapper:
      try storePooled(part: 0, at: target) { content throws(Failure) in
        try parts[0]!.decode(value, of: reply, to: content, isNew: true)
      }
    case .opaque: try confirm(value, of: reply, at: target, isNew: isNew)
    case .ignored: break
    case .subset:
      guard reply.kind(value) == .array, let part = parts[0], part.size <= 8, let domain = layout.domain else {
        throw typeMismatch(value, reply)
      }

      var bits: UInt64 = 0
      for element in reply.children(value) {
        var word: UInt64 = 0
        try part.decode(element, of: reply, to: &word, isNew: true)
        let bit: UInt64 = 1 << UInt64(part.form == .ordinal ? Int(word) : domain.ordinal(&word))
        guard bits & bit == 0 else { throw Failure(reason: "the set contains \(reply.json(element)) twice") }
        bits |= bit
      }
      target.storeBytes(of: bits, as: UInt64.self)
    }
  }

  func typeMismatch(_ value: Int, _ reply: Reply) -> Failure {
    Failure(reason: "\(reply.json(value).description.prefix(80)) is not a valid \(layout.typeName)")
  }

  func index(of name: Int, _ reply: Reply) -> Int? {
    reply.kind(name) == .escapedString
      ? names.firstIndex(of: reply.string(name)) : hashes.firstIndex(of: fnv1a(reply.source(name)))
  }

  /// Decodes an enum case without a payload, written as `"idle"` or `{"case": "idle"}`.
  private func bareCase(_ value: Int, of reply: Reply) -> Int? {
    guard let name = reply.member("case", of: value) else { return index(of: value, reply) }
    return reply.children(value).allSatisfy { $0 + 1 == name || reply.kind($0 + 1) == .null }
      ? index(of: name, reply) : nil
  }

  private func number(_ value: Int, of reply: Reply) throws(Failure) -> Int {
    guard let range else {
      guard isBoolean == (reply.kind(value) == .boolean), let index = bareCase(value, of: reply) else {
        throw typeMismatch(value, reply)
      }
      return index
    }
    guard let number = reply.integer(value) else {
      guard range == 0...Int.max, let large = UInt(reply.string(value)), large > Int.max else {
        throw Failure(reason: typeMismatch(value, reply).reason, isTooLarge: reply.isLarge(value))
      }
      return Int(bitPattern: large)
    }
    guard range ~= number else {
      throw Failure(
        reason: "\(number) is not in \(range)", isTooLarge: layout.identity == nil)
    }
    return form == .integer ? number : number - range.lowerBound
  }

  private func decodeParts(
    _ value: Int, of reply: Reply, to target: UnsafeMutableRawPointer, isNew: Bool, isPayload: Bool = false
  ) throws(Failure) {
    if form == .wrapper {
      return try storePooled(part: 0, at: target) { content throws(Failure) in
        try parts[0]!.decodeParts(value, of: reply, to: content, isNew: true, isPayload: isPayload)
      }
    }

    let isArray = form == .map && reply.kind(value) == .array
    guard isArray || reply.kind(value) == .object || form == .map && reply.kind(value) == .null else {
      throw typeMismatch(value, reply)
    }

    var count = 0
    for key in impliedKeys(in: value, of: reply) {
      guard canBeEmpty else { throw Failure(reason: "the key \(names[key]) is missing") }
      parts[key]!.empty(target + offsets[key])
      count += 1
    }

    for child in reply.children(value) where !isPayload || !reply.isText(child, "case") {
      // A serializer may write the fields of the other cases as null.
      if isPayload, reply.kind(child + 1) == .null, index(of: child, reply) == nil { continue }
      guard let index = isArray ? count : index(of: child, reply), index < parts.count else {
        throw Failure(
          reason: isArray
            ? "the array has more than \(counted(parts.count, "value"))"
            : "\"\(reply.string(child))\" is not one of \(names.joined(separator: ", "))")
      }
      do {
        try parts[index]!.decode(isArray ? child : child + 1, of: reply, to: target + offsets[index], isNew: isNew)
      } catch {
        var error = error
        error.path = (form == .map ? "[\(names[index])]" : ".\(names[index])") + error.path
        throw error
      }
      if isArray || parts[index]!.form != .ignored { count += 1 }
    }

    if isNew || isArray, count < parts.count, count < parts.count(where: { $0!.form != .ignored }) {
      throw Failure(reason: "the value is incomplete; it needs all of \(names.joined(separator: ", "))")
    }
  }

  private func decodeCase(_ value: Int, of reply: Reply, to target: UnsafeMutableRawPointer) throws(Failure) {
    let tag =
      isOptional
      ? parts.firstIndex { ($0 == nil) == (reply.kind(value) == .null) }
      : index(of: reply.member("case", of: value) ?? value, reply)
    guard let tag, parts[tag] != nil || isOptional || bareCase(value, of: reply) != nil else {
      throw typeMismatch(value, reply)
    }

    func decodePayload(to target: UnsafeMutableRawPointer) throws(Failure) {
      guard let payload = parts[tag] else { return }
      if payload.unwrapped.form == .record, !isOptional {
        try payload.decodeParts(value, of: reply, to: target, isNew: true, isPayload: true)
      } else {
        guard let own = isOptional ? value : reply.member("value", of: value),
          isOptional
            || reply.children(value).allSatisfy({
              $0 + 1 == own || reply.isText($0, "case") || reply.kind($0 + 1) == .null
            })
        else { throw typeMismatch(value, reply) }
        try payload.decode(own, of: reply, to: target, isNew: true)
      }
    }

    guard case .enumeration(let enumeration) = layout.kind else {
      return try storePooled(part: tag, at: target, decodePayload)
    }
    target.initializeMemory(as: UInt8.self, repeating: 0, count: size)
    try decodePayload(to: target)
    enumeration.inject(target, tag)
  }

  private func decodeList(_ value: Int, of reply: Reply, to target: UnsafeMutableRawPointer) throws(Failure) {
    guard case .list(let list) = layout.kind, let part = parts[0], reply.kind(value) == .array else {
      throw typeMismatch(value, reply)
    }
    let first = target + list.elementsOffset
    let stride = list.element.stride
    func bytes(_ slot: Int) -> UnsafeMutableRawBufferPointer { .init(start: first + slot * stride, count: part.size) }
    empty(target)
    let links = list.links.flatMap { $0.keepsOrder(target) ? $0 : nil }

    var count = 0
    for element in reply.children(value) {
      guard count < list.capacity else {
        throw Failure(reason: "the array has more than \(counted(list.capacity, "element"))", isTooLarge: true)
      }
      try part.decode(element, of: reply, to: first + count * stride, isNew: true)
      // Unordered containers store their elements sorted, so that equal containers have equal bytes.
      var slot = count
      while slot > 0,
        links.map({ $0.compare(first + slot * stride, first + (slot - 1) * stride) < 0 })
          ?? (!list.isOrdered && bytes(slot).precedesInContainers(bytes(slot - 1)))
      {
        for offset in 0..<part.size { swap(&bytes(slot)[offset], &bytes(slot - 1)[offset]) }
        slot -= 1
      }
      count += 1
    }

    target.storeBytes(of: UInt16(count), toByteOffset: list.countOffset, as: UInt16.self)
  }
}
