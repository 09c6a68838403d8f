/// Describes how the values of a type are built from terms.
indirect enum Shape {
  case scalar(Sort)
  /// A struct or a tuple.
  case record([(name: String, shape: Shape)])
  /// An enum, with the shape of each case's payload, if the case has one.
  case choice([(name: String, shape: Shape?)])
  case set(Shape)
  /// The shapes of the keys and of the values.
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

  /// The field of an enum that holds the number of its case.
  private static let tagField: String = "#"
  /// A log in a key needs variables for each entry that it could hold, so its capacity must be small.
  private static let largestLogInKey: Int = 8

  // MARK: Structure

  /// The parts of a value that is represented as a record. Empty for all other shapes.
  var fields: [(name: String, shape: Shape)] {
    switch self {
    case .record(let fields): return fields
    case .choice(let cases):
      let tag = Shape.scalar(.tag(count: cases.count))
      let payloads = cases.compactMap { name, payload in payload.map { (name: name, shape: $0) } }
      return [(Self.tagField, tag)] + payloads
    case .network(let message):
      return [("messages", .set(message)), ("copies", .map(message, .scalar(.integer))), ("transport", .transport)]
    case .log(let capacity, let entry):
      let count = Shape.scalar(.range(.number(0), capacity))
      let index = Shape.scalar(.range(.number(1), capacity))
      return [("count", count), ("entries", .map(index, entry))]
    case .scalar, .set, .map, .transport: return []
    }
  }

  /// The tag of the enum case whose payload is the given field. Nil if the field is not a payload.
  func tag(of field: String) -> Int? {
    guard case .choice(let cases) = self else { return nil }
    return cases.firstIndex { $0.name == field }
  }

  var isOptional: Bool {
    guard case .choice(let cases) = self else { return false }
    return cases.map(\.name) == ["none", "some"] && cases[1].shape != nil
  }

  /// The sort of the term that represents a value in a key. Nil if a value is not a single term.
  var sort: Sort? {
    guard let variables = try? generic().variables, variables.count == 1 else { return nil }
    return variables[0].sort
  }

  /// The number of values. Nil if a value is not a single term, or if its sort has no size.
  var size: Term? { sort == .boolean ? .number(2) : sort?.size }

  // MARK: Keys

  /// A value built from new variables, for use as a key or a parameter. Quantifying over the variables covers all
  /// values of the shape.
  func generic() throws -> (variables: [Term], value: Symbolic) {
    switch self {
    case .scalar(let sort) where sort != .integer:
      let variable = Term.variable(sort)
      return ([variable], .scalar(variable))
    case .set(let element) where element.sort != nil:
      let set = Term.variable(.set(element.sort!))
      let members = try Table(element) { candidate in
        .scalar(.make(.member, try element.terms(of: candidate) + [set], .boolean))
      }
      return ([set], .table(members))
    case .record, .choice:
      var variables: [Term] = []
      var parts: [String: Symbolic] = [:]
      for (name, shape) in fields {
        let part = try shape.generic()
        variables += part.variables
        parts[name] = part.value
      }
      return (variables, .record(parts))
    case .log(let capacity, let entry):
      guard let capacity = capacity.literal, capacity <= Self.largestLogInKey else {
        throw Refusal("a Log in a message or a set needs a literal capacity of at most \(Self.largestLogInKey)")
      }
      let count = Term.variable(.tag(count: capacity + 1))
      let entries = try (0..<capacity).map { _ in try entry.generic() }
      // Fill the log to its capacity, and then let the variable `count` decide how many of the entries are in use.
      var log = try SymbolicLog(emptyOf: self)
      for entry in entries { try log.append(entry.value) }
      log.count = count
      return ([count] + entries.flatMap(\.variables), log.value)
    default:
      throw Refusal(
        "keys, set elements and messages cannot contain an Int, a Map or a set of compound values; "
          + "use Bounded, or send several messages"
      )
    }
  }

  /// The terms of a key, one for each variable of ``generic()``. Equal values have equal terms, since the unused parts
  /// are cleared. Those parts are the payloads of other cases, and the entries beyond the end of a log.
  func terms(of value: Symbolic) throws -> [Term] {
    if case .scalar = self { return [try value.term] }
    if case .set(let element) = self, let sort = element.sort {
      let member = Term.variable(sort)
      return [.bind(.set, member, try value.table.at([member]).term)]
    }
    if case .log(let capacity, let entry) = self, let entryCount = capacity.literal {
      let log = try SymbolicLog(value)
      let cleared = try entry.clearedTerms()
      let entries = try (1..<entryCount + 1).map(Term.number).flatMap { index in
        Self.choose(try entry.terms(of: log[index]), if: log.has(index), else: cleared)
      }
      return [log.count] + entries
    }

    return try fields.flatMap { name, shape in
      guard let tag = tag(of: name) else { return try shape.terms(of: value[name]) }
      let cleared = try shape.clearedTerms()
      let isCase = try Self.isCase(tag, value)
      // A value that is known to be another case has no such payload.
      if value[name].isUndefined { return cleared }
      return Self.choose(try shape.terms(of: value[name]), if: isCase, else: cleared)
    }
  }

  /// The condition that the unused variables of a generic value, such as the payloads of other cases, have their
  /// cleared values.
  func isCleared(_ value: Symbolic, _ variables: [Term]) throws -> Term {
    .all(zip(variables, try terms(of: value)).map { variable, term in variable.equals(term) })
  }

  /// The terms of an unused part of a key. Each term is the first value of its sort.
  private func clearedTerms() throws -> [Term] { try generic().variables.map(\.sort.first) }

  private static func choose(_ terms: [Term], if condition: Term, else others: [Term]) -> [Term] {
    zip(terms, others).map { term, other in condition.choose(term, else: other) }
  }

  private static func isCase(_ tag: Int, _ value: Symbolic) throws -> Term {
    try value[tagField].term.equals(.number(tag))
  }

  // MARK: Unknown values

  /// A value built from new uninterpreted functions, such as a symbolic state.
  ///
  /// - Parameters:
  ///   - keys: The variables for the keys of the enclosing maps. Each new function takes them as its arguments.
  ///   - symbols: Receives the new functions.
  func unknown(_ name: String, under keys: [Term] = [], symbols: inout [Symbol]) throws -> Symbolic {
    switch self {
    case .scalar(let sort):
      let function = Symbol(name, keys.map(\.sort), sort)
      symbols.append(function)
      return .scalar(function(keys))
    case .transport: return try Shape.scalar(Self.transportSort).unknown("transport", under: keys, symbols: &symbols)
    case .set(let element):
      return try Shape.map(element, .scalar(.boolean)).unknown(name, under: keys, symbols: &symbols)
    case .map(let key, let value):
      let variables = try key.generic().variables
      let body = try value.unknown(name, under: keys + variables, symbols: &symbols)
      return .table(Table(key: key, variables: variables, body: body))
    case .record, .choice, .network, .log:
      var parts: [String: Symbolic] = [:]
      for (field, shape) in fields {
        let partName = field == Self.tagField ? name : "\(name).\(field)"
        parts[field] = try shape.unknown(partName, under: keys, symbols: &symbols)
      }
      // The numbers of copies are not independent: a message has copies exactly if it is in the network.
      if case .network = self {
        parts["copies"] = SymbolicNetwork.copies(of: parts["messages"]!, unknown: parts["copies"]!)
      }
      return .record(parts)
    }
  }

  // MARK: Formulas

  /// The condition that two values are equal. Unused parts, such as the payloads of other cases, may differ.
  func equal(_ one: Symbolic, _ other: Symbolic) throws -> Term {
    switch self {
    case .scalar, .transport: return try one.term.equals(other.term)
    case .set(let element): return try Shape.map(element, .scalar(.boolean)).equal(one, other)
    case .map(let keyShape, let valueShape):
      let differs = try keyShape.some { key in try !valueShape.equal(one.table[key], other.table[key]) }
      return !differs
    case .log(_, let entry):
      let log = try SymbolicLog(one)
      let otherLog = try SymbolicLog(other)
      return try log.count.equals(otherLog.count) & log.agrees(with: otherLog, upTo: log.count, entry)
    case .record, .choice, .network:
      let equalities: [Term] = try fields.map { name, shape in
        guard let tag = tag(of: name) else { return try shape.equal(one[name], other[name]) }
        // A payload matters only if both values are of its case. The tag is compared as a field of its own.
        if one[name].isUndefined || other[name].isUndefined { return .yes }
        let bothAreCase = try Term.all([Self.isCase(tag, one), Self.isCase(tag, other)])
        return try !bothAreCase | shape.equal(one[name], other[name])
      }
      return .all(equalities)
    }
  }

  /// The condition that some value of this shape passes a test.
  func some(_ test: (Symbolic) throws -> Term) throws -> Term {
    let (variables, value) = try generic()
    return .exists(variables, try test(value))
  }
}
