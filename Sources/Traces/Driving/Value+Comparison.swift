import DistCheckJSON
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting

extension Value {
  var plainKey: String { if case .identity(_, let index) = self { "\(index)" } else { asString ?? description } }

  /// Compares this value with plain JSON, and returns the parts that differ.
  ///
  /// - Parameter isWhole: Whether a part that the JSON leaves out has to be nil or empty. Otherwise it may be anything.
  func differences(from json: JSON, at path: String = "", isWhole: Bool = false) -> [DriveReport.Difference] {
    func members(_ parts: [(key: String, path: String, value: Value)], of json: JSON) -> [DriveReport.Difference] {
      let absent = isWhole ? parts.filter { part in !json.members.contains { $0.key == part.key } } : []
      return (json.members + absent.map { JSON.Member(key: $0.key, value: .null) }).flatMap { member in
        parts.first { $0.key == member.key }.map {
          $0.value.differences(from: member.value, at: $0.path, isWhole: isWhole)
        }
          ?? [
            .init(
              path: Self.path(path, member.key, 0),
              specification: "has only \(parts.map(\.key).joined(separator: ", "))", code: member.value.brief)
          ]
      }
    }

    if let entries = asDictionary, let found = Self.differences(of: entries, from: json, at: path, isWhole: isWhole) {
      return found
    }
    if let elements = asArray, case .array(let all) = json, all.count == elements.count {
      return all.indices.flatMap { elements[$0].differences(from: all[$0], at: "\(path)[\($0)]", isWhole: isWhole) }
    }

    switch (self, json) {
    case (.record(let fields), .object):
      return members(
        fields.enumerated().map { (Self.path("", $1.name, $0), Self.path(path, $1.name, $0), $1.value) }, of: json)
    case (.map(let entries), .null) where isWhole, (.map(let entries), .object):
      return members(entries.map { ($0.key.plainKey, "\(path)[\($0.key)]", $0.value) }, of: json)
    case (.map(let entries), .array(let all)) where all.count == entries.count:
      return zip(entries, all).flatMap { $0.value.differences(from: $1, at: "\(path)[\($0.key)]", isWhole: isWhole) }
    case (.packet(let from, let to, let body), .object):
      return members([("from", from), ("to", to), ("body", body)].map { ($0, "\(path).\($0)", $1) }, of: json)
    case (.variant(let name, let payload), .object) where json["case"] == .string(name) && standardLiteral == nil:
      if case .record = payload { return payload.differences(from: json.without("case"), at: path, isWhole: isWhole) }
      return members([("value", path, payload)], of: json.without("case"))
    default:
      return agreesAsLeaf(with: json, isWhole: isWhole)
        ? [] : [.init(path: path, specification: JSON(self).brief, code: json.brief)]
    }
  }

  /// Compares a dictionary with an object or an array of pairs, and returns nil for other JSON. Unlike with a map, a
  /// missing key is always a difference.
  private static func differences(of entries: [Entry], from json: JSON, at path: String, isWhole: Bool)
    -> [DriveReport.Difference]?
  {
    var rest: [(key: JSON, value: JSON)]
    switch json {
    case .null where isWhole, .object: rest = json.members.map { (.string($0.key), $0.value) }
    case .array(let pairs) where pairs.allSatisfy({ $0.array.count == 2 }):
      rest = pairs.map { ($0.array[0], $0.array[1]) }
    default: return nil
    }

    var found: [DriveReport.Difference] = []
    for entry in entries {
      let own = "\(path)[\(entry.key)]"
      let key = JSON.string(entry.key.plainKey)
      if let index = rest.firstIndex(where: { $0.key == key || entry.key.agrees(with: $0.key, isWhole: true) }) {
        found += entry.value.differences(from: rest.remove(at: index).value, at: own, isWhole: isWhole)
      } else {
        found.append(.init(path: own, specification: JSON(entry.value).brief, code: "no such key"))
      }
    }
    return found
      + rest.map { .init(path: "\(path)[\($0.key.brief)]", specification: "no such key", code: $0.value.brief) }
  }

  func agrees(with json: JSON, isWhole: Bool = false) -> Bool { differences(from: json, isWhole: isWhole).isEmpty }

  private func agreesAsLeaf(with json: JSON, isWhole: Bool) -> Bool {
    switch (self, json) {
    case (.sequence(let own), .array(let all)): return own.elementsEqual(all) { $0.agrees(with: $1, isWhole: isWhole) }
    case (.set(let own), .array(let all)):
      guard own.count == all.count else { return false }

      // A JSON element that omits fields may match several expected elements, so pair them up by bipartite matching.
      var partners = [Int?](repeating: nil, count: own.count)
      func place(_ element: Int, _ tried: inout Set<Int>) -> Bool {
        for slot in own.indices where !tried.contains(slot) && own[slot].agrees(with: all[element], isWhole: isWhole) {
          tried.insert(slot)
          guard partners[slot].map({ place($0, &tried) }) ?? true else { continue }
          partners[slot] = element
          return true
        }
        return false
      }

      return all.indices.allSatisfy { element in
        var tried: Set<Int> = []
        return place(element, &tried)
      }

    case (.links(let links), .array(let all)):
      // A partial message may match the head of several links. Each element of `ways` is one possible assignment, and
      // counts the messages matched on each link.
      let ways = all.reduce(Set([links.map { _ in 0 }])) { ways, message in
        Set(
          ways.flatMap { way in
            links.indices.filter { links[$0].dropFirst(way[$0]).first?.agrees(with: message, isWhole: isWhole) == true }
              .map { link in
                way.indices.map { way[$0] + ($0 == link ? 1 : 0) }
              }
          })
      }
      return ways.contains(links.map(\.count))

    // "…" is the placeholder for an ignored field or a hidden constant, and matches any value.
    case (.name("…"), _): return true
    case (.variant, .number(let number)): return asDouble == number
    case (.variant, .integer(let integer)): return asDouble == Double(integer)
    case (.name(let name), .object):
      return self != .absent && json["case"] == .string(name) && json.without("case").members.allSatisfy(\.value.isNull)
    case (_, .number(let number)): return Int(exactly: number).map(JSON.integer) == JSON(self)
    case (_, .null) where isWhole && JSON(self) == .array([]): return true
    default: return JSON(self) == json
    }
  }
}

extension JSON {
  var brief: String { description.count <= 300 ? description : description.prefix(299) + "…" }

  func sorted(arrays: Bool = false) -> JSON {
    switch self {
    case .object(let members):
      return .object(
        members.sorted { $0.key < $1.key }.map { Member(key: $0.key, value: $0.value.sorted(arrays: arrays)) })
    case .array(let elements):
      let inner = elements.map { $0.sorted(arrays: arrays) }
      return .array(arrays ? inner.map { ($0.description, $0) }.sorted { $0.0 < $1.0 }.map(\.1) : inner)
    default: return self
    }
  }
}
