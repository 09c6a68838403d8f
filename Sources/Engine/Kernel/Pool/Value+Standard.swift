// Strings, arrays, dictionaries and floating-point numbers are represented as `.variant` values, with names that no
// enum case can have. Adding cases to `Value` instead would break existing programs that switch over it exhaustively.
extension Value {
  private static let stringName: String = "Swift.String"
  private static let arrayName: String = "Swift.Array"
  private static let dictionaryName: String = "Swift.Dictionary"
  private static let doubleName: String = "Swift.Double"

  package static func string(_ text: String) -> Value { .variant(stringName, .name(text)) }

  /// Unlike a sequence, which may be a `Log`, an array is known to be indexed from 0.
  package static func array(_ elements: [Value]) -> Value { .variant(arrayName, .sequence(elements)) }

  /// A dictionary. Its keys can be added and removed, whereas a map has fixed keys.
  package static func dictionary(_ entries: [Entry]) -> Value { .variant(dictionaryName, .map(entries)) }

  package static func double(_ number: some BinaryFloatingPoint) -> Value { .variant(doubleName, .name("\(number)")) }

  package var asString: String? { if case .variant(Self.stringName, .name(let text)) = self { text } else { nil } }

  package var asArray: [Value]? {
    if case .variant(Self.arrayName, .sequence(let elements)) = self { elements } else { nil }
  }

  package var asDictionary: [Entry]? {
    if case .variant(Self.dictionaryName, .map(let entries)) = self { entries } else { nil }
  }

  /// Nil unless the value is an array, a dictionary or a map.
  package var indexedEntries: [Entry]? {
    if case .map(let entries) = self { return entries }
    return asDictionary ?? asArray?.enumerated().map { Entry(key: .integer($0), value: $1) }
  }

  package var asDouble: Double? {
    if case .variant(Self.doubleName, .name(let text)) = self { Double(text) } else { nil }
  }

  /// The Swift literal for a string, array, dictionary or floating-point number. Nil for other values.
  package var standardLiteral: String? {
    if let elements = asArray { return Value.sequence(elements).description }
    if let entries = asDictionary { return entries.isEmpty ? "[:]" : Value.map(entries).description }
    return asString?.debugDescription ?? asDouble?.description
  }

  var hasCollection: Bool {
    if case .record(let fields) = self { return fields.contains(where: \.value.hasCollection) }
    return asArray != nil || asDictionary != nil
  }

  /// The order in which reports list the elements of a `Set` and the keys of a `Dictionary`.
  func precedes(_ other: Value) -> Bool {
    switch (self, other) {
    case (.integer(let left), .integer(let right)): left < right
    case (.integer, _): true
    case (_, .integer): false
    default: description < other.description
    }
  }

  /// The differences between two arrays. Arrays of equal length are compared element by element. Otherwise the result
  /// lists the removed and the appended elements or, if they do not describe the change, replaces the whole array.
  static func changes(from old: [Value], to new: [Value], path: String) -> [Change] {
    if old.count == new.count {
      return old.indices.flatMap { changes(from: old[$0], to: new[$0], path: "\(path)[\($0)]", isInCollection: true) }
    }

    // Find the longest prefix of the new array that is a subsequence of the old one.
    var kept = 0
    var removed: [String] = []
    for element in old {
      if kept < new.count && new[kept] == element { kept += 1 } else { removed.append(element.description) }
    }
    let added = new[kept...].map(\.description)

    guard removed.contains(where: added.contains) else {
      return [Change(path: path, kind: .membership(added: added, removed: removed))]
    }
    return [Change(path: path, kind: .replaced(before: "\(Value.array(old))", after: "\(Value.array(new))"))]
  }

  /// The entries that a dictionary has gained and lost, followed by the changes inside the others.
  static func changes(from old: [Entry], to new: [Entry], path: String) -> [Change] {
    func texts(of entries: [Entry], notIn others: [Entry]) -> [String] {
      entries.filter { entry in !others.contains { $0.key == entry.key } }.map { "\($0.key): \($0.value)" }
    }
    let added = texts(of: new, notIn: old)
    let removed = texts(of: old, notIn: new)

    var found: [Change] = []
    if !added.isEmpty || !removed.isEmpty {
      found.append(Change(path: path, kind: .membership(added: added, removed: removed)))
    }
    for entry in new {
      guard let earlier = old.first(where: { $0.key == entry.key }) else { continue }
      found += changes(from: earlier.value, to: entry.value, path: "\(path)[\(entry.key)]", isInCollection: true)
    }
    return found
  }
}
