// Recognises events that are nested in another way than the reader expects.
extension EventText {
  /// The value at a path such as `metadata.version` or `items.0`. The name of a field may itself have dots.
  func value(at path: Substring, in parent: Value) -> Value? {
    func follow(_ name: String, _ value: Value) -> Value? {
      if path == name { return value }
      return path.hasPrefix("\(name).") ? self.value(at: path.dropFirst(name.count + 1), in: value) : nil
    }
    for (name, value) in members(parent) {
      if let found = follow(shown(name), value) { return found }
    }
    for (position, element) in elements(parent).enumerated() {
      if let found = follow(String(position), element) { return found }
    }
    return nil
  }

  /// The list of records or events in a document such as `{"seed": 1, "operations": […]}`, if it has exactly one.
  func wrappedItems(_ shape: EventShape, _ options: ReadingOptions) -> Value? {
    func namesFunction(_ map: Value, depth: Int) -> Bool {
      members(map).contains { _, value in
        isText(value)
          ? options.function(named: string(value)) != nil : depth > 0 && namesFunction(value, depth: depth - 1)
      }
    }
    let lists = members(0).filter { _, list in
      elements(list).prefix(10).contains {
        kind($0) == .object && (namesFunction($0, depth: 1) || shape.resembles(text($0)))
      }
    }
    guard let list = lists.only, !namesFunction(0, depth: 0) else { return nil }
    let ownNames = members(0).map { RecordLayout.plain(shown($0.name)) }
    return ownNames.contains(where: ["value", "input", "output", "process", "f"].contains) ? nil : list.value
  }

  /// A copy of a `cas` whose value `[KEY OLD NEW]` has become `[KEY [OLD NEW]]`, or `[OLD NEW]` if a field has the same
  /// key. Returns nil for any other event.
  func nestingCompareAndSet(_ fields: EventFields, _ options: ReadingOptions) -> EventBuffer? {
    guard let value = fields.value, kind(value) == .array, next(value) > value + 3, let name = fields.f, isText(name),
      options.functions.isEmpty
        ? isEqualIgnoringCase(text(name), "cas") : options.function(named: string(name)) == .cas,
      case let parts = Array(elements(value)), parts.count == 3,
      fields.key.map({ shown($0) == shown(parts[0]) }) ?? true
    else { return nil }

    var copy = EventBuffer()
    let map = copy.open(.object)
    for (name, member) in members(0) {
      copy.append(name, of: self)
      guard member == value else {
        copy.append(member, of: self)
        continue
      }
      let keyed = fields.key == nil ? copy.open(.array) : nil
      if keyed != nil { copy.append(parts[0], of: self) }
      let pair = copy.open(.array)
      for part in parts[1...] { copy.append(part, of: self) }
      copy.close(pair)
      if let keyed { copy.close(keyed) }
    }
    copy.close(map)
    return copy
  }
}
