/// Describes how the values of a type are built from terms.
indirect enum Shape {
  case scalar(Sort)
  case record([(name: String, shape: Shape)])
  case choice([(name: String, shape: Shape?)])
  case set(Shape)
  case map(Shape, Shape)
  /// See ``SymbolicNetwork``.
  case network(Shape)
  case transport
  /// See ``SymbolicLog``.
  case log(capacity: Term, Shape)

  /// The names are in the order of the library's numbers.
  static let transports: [String] = ["growing", "unordered", "fifo"].flatMap { order in
    ["", ".losing", ".duplicating", ".losing.duplicating"].map { order + $0 }
  }
  static let transportSort: Sort = .range(.number(0), .number(transports.count - 1))

  var fields: [(name: String, shape: Shape)] {
    switch self {
    case .record(let fields): fields
    case .choice(let cases):
      [("#", .scalar(.tag(count: cases.count)))] + cases.compactMap { name, shape in shape.map { (name, $0) } }
    case .network(let message):
      [("messages", .set(message)), ("copies", .map(message, .scalar(.integer))), ("transport", .transport)]
    case .log(let capacity, let entry):
      [
        ("count", .scalar(.range(.number(0), capacity))),
        ("entries", .map(.scalar(.range(.number(1), capacity)), entry)),
      ]
    default: []
    }
  }

  /// The tag of the enum case whose payload is the given field. Nil if the field is not a payload.
  func tag(of field: String) -> Int? {
    if case .choice(let cases) = self { cases.firstIndex { $0.name == field } } else { nil }
  }

  var isOptional: Bool {
    if case .choice(let cases) = self { cases.map(\.name) == ["none", "some"] && cases[1].shape != nil } else { false }
  }

  /// Nil if a value is not a single term.
  var sort: Sort? { (try? generic().variables).flatMap { $0.count == 1 ? $0[0].sort : nil } }
  var size: Term? { sort == .boolean ? .number(2) : sort?.size }

  /// A value built from new variables, for use as a key or a parameter.
  func generic() throws -> (variables: [Term], value: Symbolic) {
    switch self {
    case .scalar(let sort) where sort != .integer:
      let variable = Term.variable(sort)
      return ([variable], .scalar(variable))
    case .set(let element) where element.sort != nil:
      let set = Term.variable(.set(element.sort!))
      return (
        [set], .table(try Table(element) { .scalar(.make(.member, try element.terms(of: $0) + [set], .boolean)) })
      )
    case .record, .choice:
      let parts = try fields.map { try $1.generic() }
      return (parts.flatMap(\.variables), .record(Dictionary(zip(fields.map(\.name), parts.map(\.value))) { $1 }))
    case .log(let capacity, let entry) where capacity.literal ?? .max <= 8:
      let count = Term.variable(.tag(count: capacity.literal! + 1))
      let parts = try (0..<capacity.literal!).map { _ in try entry.generic() }
      var log = try SymbolicLog(emptyOf: self)
      for part in parts { try log.append(part.value) }
      log.count = count
      return ([count] + parts.flatMap(\.variables), log.value)
    case .log: throw Refusal("a Log in a message or a set needs a literal capacity of at most 8")
    default:
      throw Refusal(
        "keys, set elements and messages cannot contain an Int, a Map or a set of compound values; "
          + "use Bounded, or send several messages"
      )
    }
  }

  /// The terms of a key. Equal values have equal terms, since the payloads of other cases are cleared.
  func terms(of value: Symbolic) throws -> [Term] {
    if case .scalar = self { return [try value.term] }
    if case .set(let element) = self, let variable = element.sort.map(Term.variable) {
      return [.bind(.set, variable, try value.table.at([variable]).term)]
    }
    if case .log(let capacity, let entry) = self, let last = capacity.literal {
      let log = try SymbolicLog(value)
      let blank = try entry.generic().variables.map(\.sort.first)
      return try [log.count]
        + (1...last).map(Term.number).flatMap { zip(try entry.terms(of: log[$0]), blank).map(log.has($0).choose) }
    }
    return try fields.flatMap { name, shape in
      guard let tag = tag(of: name) else { return try shape.terms(of: value[name]) }
      let blank = try shape.generic().variables.map(\.sort.first)
      let isCase = try value["#"].term.equals(.number(tag))
      return value[name].isUndefined ? blank : zip(try shape.terms(of: value[name]), blank).map(isCase.choose)
    }
  }

  /// The condition that the unused variables of a generic value, such as the payloads of other cases, have their
  /// cleared values.
  func isCleared(_ value: Symbolic, _ variables: [Term]) throws -> Term {
    .all(zip(variables, try terms(of: value)).map { $0.equals($1) })
  }

  /// A value built from new uninterpreted functions, such as a symbolic state.
  func unknown(_ name: String, under keys: [Term] = [], symbols: inout [Symbol]) throws -> Symbolic {
    switch self {
    case .scalar(let sort):
      symbols.append(Symbol(name, keys.map(\.sort), sort))
      return .scalar(symbols.last!(keys))
    case .transport: return try Shape.scalar(Self.transportSort).unknown("transport", under: keys, symbols: &symbols)
    case .set(let element):
      return try Shape.map(element, .scalar(.boolean)).unknown(name, under: keys, symbols: &symbols)
    case .map(let key, let value):
      let variables = try key.generic().variables
      return .table(
        Table(key: key, variables: variables, body: try value.unknown(name, under: keys + variables, symbols: &symbols))
      )
    default:
      var parts = Dictionary(
        try fields.map { ($0, try $1.unknown($0 == "#" ? name : "\(name).\($0)", under: keys, symbols: &symbols)) }
      ) { $1 }
      if case .network = self {
        parts["copies"] = SymbolicNetwork.copies(of: parts["messages"]!, unknown: parts["copies"]!)
      }
      return .record(parts)
    }
  }

  func equal(_ one: Symbolic, _ other: Symbolic) throws -> Term {
    switch self {
    case .scalar, .transport: return try one.term.equals(other.term)
    case .set(let element): return try Shape.map(element, .scalar(.boolean)).equal(one, other)
    case .map(let key, let value): return try !key.some { try !value.equal(one.table[$0], other.table[$0]) }
    case .log(_, let entry):
      let log = try SymbolicLog(one)
      return try log.count.equals(SymbolicLog(other).count)
        & log.agrees(with: SymbolicLog(other), upTo: log.count, entry)
    default:
      return .all(
        try fields.map { name, shape in
          guard let tag = tag(of: name) else { return try shape.equal(one[name], other[name]) }
          if one[name].isUndefined || other[name].isUndefined { return .yes }
          return try !Term.all([one, other].map { try $0["#"].term.equals(.number(tag)) })
            | shape.equal(one[name], other[name])
        })
    }
  }

  func some(_ test: (Symbolic) throws -> Term) throws -> Term {
    let (variables, value) = try generic()
    return .exists(variables, try test(value))
  }
}
