import Foundation

/// A command's JSON Lines output, indexed by key paths such as `.properties[].trace.token`.
///
/// Foundation reads it, as a user's program would.
struct PrintedJSON {
  /// The strings, numbers, Booleans and nulls at each path, in the order of lines and arrays.
  private(set) var values: [String: [String]] = [:]
  /// The keys of the objects at each path. The path of a whole line is `.`.
  private(set) var keys: [String: Set<String>] = [:]

  init(_ output: String) throws {
    for line in output.split(separator: "\n") {
      add(try JSONDecoder().decode(Value.self, from: Data(line.utf8)), at: "")
    }
  }

  private mutating func add(_ value: Value, at path: String) {
    switch value {
    case .scalar(let text): values[path, default: []].append(text)
    case .array(let elements): for element in elements { add(element, at: "\(path)[]") }
    case .object(let members):
      keys[path.isEmpty ? "." : path, default: []].formUnion(members.keys)
      for (key, member) in members { add(member, at: "\(path).\(key)") }
    }
  }

  private enum Value: Decodable {
    case scalar(String)
    case array([Value])
    case object([String: Value])

    init(from decoder: any Decoder) throws {
      let container = try decoder.singleValueContainer()
      if container.decodeNil() {
        self = .scalar("null")
      } else if let text = try? container.decode(String.self) {
        self = .scalar(text)
      } else if let truth = try? container.decode(Bool.self) {
        self = .scalar("\(truth)")
      } else if let integer = try? container.decode(Int.self) {
        self = .scalar("\(integer)")
      } else if let number = try? container.decode(Double.self) {
        self = .scalar("\(number)")
      } else if let elements = try? container.decode([Value].self) {
        self = .array(elements)
      } else {
        self = .object(try container.decode([String: Value].self))
      }
    }
  }
}
