import DistCheckJSON

/// A long array in a message, such as the steps of a trace. It is sent in separate frames, because frames and JSON
/// texts have a limited length.
struct LongArray {
  /// The array's position in the message, as the index of a member or an element at each level.
  var path: [Int]
  var elements: [JSON]

  private static let pieceLength = 256

  /// In `rest`, the long arrays are empty.
  static func split(_ message: JSON) -> (rest: JSON, arrays: [LongArray]) {
    var arrays: [LongArray] = []
    func emptied(_ json: JSON, at path: [Int]) -> JSON {
      switch json {
      case .array(let elements) where elements.count > pieceLength:
        arrays.append(LongArray(path: path, elements: elements))
        return .array([])
      case .array(let elements): return .array(elements.enumerated().map { emptied($1, at: path + [$0]) })
      case .object(let members):
        return .object(members.enumerated().map { .init(key: $1.key, value: emptied($1.value, at: path + [$0])) })
      default: return json
      }
    }
    let rest = emptied(message, at: [])
    return (rest, arrays)
  }

  /// Calls the body with the content of each frame: the path, and the next elements.
  func forEachPiece(_ body: (JSON) -> Void) {
    for start in stride(from: 0, to: elements.count, by: Self.pieceLength) {
      body(.array([.array(path.map { .integer($0) }), .array(Array(elements[start...].prefix(Self.pieceLength)))]))
    }
  }

  static func receive(_ piece: JSON, into arrays: inout [LongArray]) {
    let path = piece.array.first?.array.compactMap(\.integer) ?? []
    if arrays.last?.path != path { arrays.append(LongArray(path: path, elements: [])) }
    let last = arrays.count - 1
    for element in piece.array.last?.array ?? [] {
      let shared = element.sharing(with: arrays[last].elements.last ?? .null)
      arrays[last].elements.append(shared)
    }
  }

  func inserted(into json: JSON, depth: Int = 0) -> JSON {
    guard depth < path.count else { return .array(elements) }
    let index = path[depth]
    switch json {
    case .array(var elements) where elements.indices.contains(index):
      elements[index] = inserted(into: elements[index], depth: depth + 1)
      return .array(elements)
    case .object(var members) where members.indices.contains(index):
      members[index].value = inserted(into: members[index].value, depth: depth + 1)
      return .object(members)
    default: return json
    }
  }
}
