import DistCheckJSON

// Conversions between the compiled specification's values, which arrive as JSON, and the values of formulas.
extension Structure {
  private func parts(of json: JSON, _ shape: Shape) throws -> [String: JSON] {
    guard case .choice(let cases) = shape else {
      guard json.members.count == shape.fields.count else { throw Self.unreadable(json) }
      return Dictionary(zip(shape.fields.map(\.name), json.members.map(\.value))) { $1 }
    }
    if shape.isOptional {
      return json == .null ? ["#": 0] : ["#": 1, "some": json]
    }

    guard let name = json.string ?? json["case"].string, let tag = shape.tag(of: name) else {
      throw Self.unreadable(json)
    }

    let rest = Array(json.members.dropFirst())
    // JSON encodes a non-nil optional as its wrapped value.
    let isNil = rest.map(\.key) == ["value"] && rest[0].value == .null
    let wrapped = isNil || cases[tag].shape?.isOptional != true ? nil : cases[tag].shape?.fields.last?.shape
    if case .record(let fields)? = wrapped ?? cases[tag].shape, fields.count == rest.count {
      return ["#": .integer(tag), name: .object(rest)]
    }
    return ["#": .integer(tag), name: json["value"]]
  }

  private static func unreadable(_ json: JSON) -> Refusal {
    Refusal("the value \(json.description.prefix(60)) cannot be compared with the formulas; use a plain struct or enum")
  }

  private func blank(_ shape: Shape) throws -> [Int] { try shape.generic().variables.map { self[$0.sort.first] } }

  /// Converts a key from JSON to integers, one for each of its components.
  private func key(_ json: JSON, _ shape: Shape) throws -> [Int] {
    switch shape {
    case .scalar(.boolean): return [json == true ? 1 : 0]
    case .scalar, .transport:
      guard let number = json.integer ?? json.string.flatMap(Shape.transports.firstIndex) else {
        throw Self.unreadable(json)
      }
      return [number]
    case .set(let element):
      return [try json.array.reduce(0) { try $0 | 1 << (key($1, element)[0] - blank(element)[0]) }]
    case .log(let capacity, let entry):
      return try [json.array.count]
        + (0..<self[capacity]).flatMap { try $0 < json.array.count ? key(json.array[$0], entry) : blank(entry) }
    default:
      let parts = try parts(of: json, shape)
      return try shape.fields.flatMap { name, shape in try parts[name].map { try key($0, shape) } ?? blank(shape) }
    }
  }

  /// All keys, in the order of their ordinals.
  func keys(_ shape: Shape) throws -> [[Int]] {
    switch shape {
    case .scalar(let sort): tuples(of: [sort])
    case .record(let fields): product(try fields.map { try keys($1) })
    case .choice(let cases):
      try cases.indices.flatMap { tag in
        product(try [[[tag]]] + shape.fields.dropFirst().map { try shape.tag(of: $0) == tag ? keys($1) : [blank($1)] })
      }
    case .log(let capacity, let entry):
      try (0...self[capacity]).flatMap { count in
        product(try [[[count]]] + (0..<self[capacity]).map { try $0 < count ? keys(entry) : [blank(entry)] })
      }
    default: tuples(of: [shape.sort!])
    }
  }

  private func keys(of table: Table) throws -> [[Int]] {
    if knownKeys[table.variables] == nil { knownKeys[table.variables] = try keys(table.key) }
    return knownKeys[table.variables]!
  }

  /// The approximate number of integers that make up a value or, with `asKey`, the number of values that a key can
  /// take.
  ///
  /// - Parameter isSparse: Whether a network takes up space only for the messages that it contains.
  func extent(of shape: Shape, asKey: Bool = false, isSparse: Bool = false) -> Double {
    let parts = shape.fields.map { extent(of: $1, asKey: asKey, isSparse: isSparse) }
    return switch shape {
    case .network where isSparse: 10
    case .log(let capacity, let entry) where asKey:
      (0..<self[capacity]).reduce(1) { all, _ in 1 + all * extent(of: entry, asKey: true) }
    case .record where asKey: parts.reduce(1, *)
    case .scalar where asKey, .set where asKey: Double(values(of: shape.sort!).count)
    case .set(let key): extent(of: key, asKey: true)
    case .map(let key, let value): extent(of: key, asKey: true) * extent(of: value, isSparse: isSparse)
    default: max(1, parts.reduce(0, +))
    }
  }

  /// Sets the functions of an unknown value so that it equals a concrete JSON value.
  func assign(_ json: JSON, to unknown: Symbolic, _ shape: Shape, under outer: [Int] = []) throws {
    switch shape {
    case .scalar, .transport:
      if let symbol = try unknown.term.symbol { functions[symbol, default: [:]][outer] = try key(json, shape)[0] }
    case .set(let element):
      for member in json.array {
        try assign(true, to: unknown.table.body, .scalar(.boolean), under: outer + key(member, element))
      }
    case .network(let message):
      try assign(json, to: unknown["messages"], .set(message), under: outer)
      guard let copies = try unknown["copies"].table.body.term.first(where: { $0.symbol?.sort == .integer })?.symbol
      else { throw Self.unreadable(json) }
      for member in json.array { functions[copies, default: [:]][outer + (try key(member, message)), default: 0] += 1 }
    case .log(_, let entry):
      try assign(.integer(json.array.count), to: unknown["count"], .scalar(.integer), under: outer)
      for (index, member) in zip(1..., json.array) {
        try assign(member, to: unknown["entries"].table.body, entry, under: outer + [index])
      }
    case .map(_, let value):
      for (key, member) in zip(try keys(of: unknown.table), json.members) {
        try assign(member.value, to: unknown.table.body, value, under: outer + key)
      }
    default:
      let parts = try parts(of: json, shape)
      for (name, shape) in shape.fields {
        if let part = parts[name] { try assign(part, to: unknown[name], shape, under: outer) }
      }
    }
  }

  /// The messages of a network, each with its number of copies.
  private func rows(of network: Symbolic) throws -> [Int] {
    let messages = try network["messages"].table
    let name = try messages.variables + [messages.body.term, network["copies"].table.body.term]
    if knownRows[name] == nil {
      let (fields, message) = try messages.key.generic()
      let isThere = try messages.at(fields).term
      let copies =
        try (try? SymbolicNetwork(network).isGrowing) == true ? .number(0) : network["copies"].table.at(fields).term
      knownRows[name] = (
        fields, isThere, copies,
        try messages.key.isCleared(message, fields).choose(isThere.indicator + copies, else: .number(0))
      )
    }

    let row = knownRows[name]!
    var all: [Int] = []
    forEachChoice(of: row.variables[...], where: row.either) {
      if holds(row.either) { all += (row.variables + [row.isThere, row.copies]).map { self[$0] } }
    }
    return [all.count] + all
  }

  /// Encodes a value as a list of numbers, such that equal values give equal lists.
  func numbers(of value: Symbolic, _ shape: Shape) throws -> [Int] {
    switch shape {
    case .scalar, .transport: return [self[try value.term]]
    case .set(let element): return try numbers(of: value, .map(element, .scalar(.boolean)))
    case .network: return try [self[value["transport"].term]] + rows(of: value)
    case .log(_, let entry):
      let log = try SymbolicLog(value)
      return try [self[log.count]]
        + (0..<max(0, self[log.count])).flatMap { index in
          variables[log.entries.variables[0]] = index + 1
          return try numbers(of: log.entries.body, entry)
        }
    case .map(_, let content):
      let table = try value.table
      return try keys(of: table).flatMap { key in
        for (variable, number) in zip(table.variables, key) { variables[variable] = number }
        return try numbers(of: table.body, content)
      }
    default:
      return try shape.fields.flatMap { name, part in
        try shape.tag(of: name).map { try $0 == self[value["#"].term] } == false ? [] : numbers(of: value[name], part)
      }
    }
  }
}
