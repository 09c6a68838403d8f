import DistCheckJSON

extension PlainDecoder {
  /// Spells out what JSON only implies: the keys that a map lacks, and an empty collection for `null`.
  ///
  /// - Parameters:
  ///   - initial: This part of the initial state; null within a collection, where a plain value begins as 0 or false.
  ///   - isPartial: Whether maps leave out keys at will.
  func completed(_ json: JSON, initial: JSON = .null, isPartial: Bool) -> JSON {
    func complete(_ index: Int, _ json: JSON, _ initial: JSON = .null) -> JSON {
      parts[index]?.completed(json, initial: initial, isPartial: isPartial) ?? json
    }
    switch (form, json) {
    case (.hidden, _): return complete(0, json, initial)
    case (.list, .null), (.subset, .null): return .array([])
    case (.list, .array(let all)): return .array(all.map { complete(0, $0) })
    case (.map, .array(let all)) where all.count == names.count:
      return .array(all.indices.map { complete($0, all[$0], initial[names[$0]]) })
    case (.record, .object), (.map, .object), (.map, .null):
      var members = json.members
      if form == .map, isImplied, !isPartial {
        for (name, part) in zip(names, parts) where !members.contains(where: { $0.key == name }) {
          members.append(.init(key: name, value: part!.implied(initial: initial[name])))
        }
      }
      return .object(
        members.map { member in
          let value = names.firstIndex(of: member.key).map { complete($0, member.value, initial[member.key]) }
          return .init(key: member.key, value: value ?? member.value)
        })
    case (.enumeration, _) where isOptional && !json.isNull:
      return complete(parts.firstIndex { $0 != nil }!, json, initial)
    case (.enumeration, .object):
      guard let tag = json["case"].string.flatMap(names.firstIndex) else { return json }
      return parts[tag]?.form == .record
        ? complete(tag, json) : json.replacing("value", by: complete(tag, json["value"]))
    default: return json
    }
  }

  private func implied(initial: JSON) -> JSON {
    canBeEmpty || form == .map ? .null : !initial.isNull ? initial : names == ["false", "true"] ? false : 0
  }
}
