import DistCheckKernel
import DistCheckLogs

// Decodes strings, Swift collections and other interned values.
extension LogDecoder {
  func decode(_ value: LogValue, _ type: PooledType, of layout: Layout, to target: Target) throws(LogError) {
    var tag: UInt64 = 0
    var elements: [[UInt8]] = []

    switch type.form {
    case .ignored: return
    case .text: return try store(try value.name, from: value, as: layout, to: target)
    case .sequence, .set:
      var keys: Set<String> = []
      for element in try value.elements {
        let bytes = try image(of: element, as: type.element()!)
        if !type.isSorted || keys.insert(type.key(of: bytes)).inserted { elements.append(bytes) }
      }
    case .dictionary: elements = try entries(of: value, type)
    case .cases(_, let isOptional):
      let index = try decodeCase(value, type.cases, isOptional: isOptional, of: layout) {
        (payload, layout) throws(LogError) in elements = [try image(of: payload, as: layout)]
      }
      tag = type.tags[index]
    case .wrapper:
      tag = PooledType.onlyTag
      elements = [try image(of: value, as: type.element(tag: tag)!)]
    case .object, .existential, .opaque:
      throw value.error("a value of type \(layout.typeName) cannot be read from a log")
    }

    type.content(tag: tag, elements: elements).store(at: target, size: layout.size)
  }

  func store(_ text: String, from value: LogValue, as layout: Layout, to target: Target) throws(LogError) {
    guard layout.store(parsing: text, at: target) else {
      throw value.error("\(value.shown) is not a valid \(layout.typeName)")
    }
  }

  private func image(of value: LogValue, as layout: Layout) throws(LogError) -> [UInt8] {
    try layout.image { target throws(LogError) in try decode(value, as: layout, to: target) }
  }

  private func entries(of value: LogValue, _ type: PooledType) throws(LogError) -> [[UInt8]] {
    var pairs: [[LogValue]] = []
    if value.kind == .array {
      for pair in try value.elements {
        guard try pair.elements.count == 2 else { throw pair.error("\(pair.shown) is not a [key, value] pair") }
        pairs.append([pair[0], pair[1]])
      }
    } else {
      pairs = try value.fields.map { [value.key($0.name), $0.value] }
    }

    let entry = type.element()!
    var keys: Set<String> = []
    return try pairs.map { pair throws(LogError) in
      let bytes = try entry.image { target throws(LogError) in
        for (part, field) in zip(pair, entry.storedFields) {
          try decode(part, as: field.layout, to: target + field.offset)
        }
      }
      guard keys.insert(type.key(of: bytes)).inserted else {
        throw value.error("the key \(pair[0].shown) occurs twice")
      }
      return bytes
    }
  }
}
