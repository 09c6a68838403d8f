/// A value of a specification during symbolic execution.
indirect enum Symbolic {
  case scalar(Term)
  /// A struct or a tuple. An enum has its tag under `#`, and each payload that it may have under the name of its case.
  case record([String: Symbolic])
  case table(Table)
  case array([Element])
  /// A sequence whose order is not known.
  case unordered(Table, Copies)
  /// A log as a sequence.
  case entries(SymbolicLog)
  case closure(Closure)
  case address(cell: Int, path: [String])
  case type(SwiftType)
  /// A string, with ``unknownText`` in place of each part that is not tracked.
  case text(String)
  case keyPath([String], to: SwiftType)
  /// An action, a property or an assumption.
  case declared(LibraryCall)
  /// The sequence of all maps of a type.
  case allMaps(Shape)
  /// A default argument that a library call has omitted.
  case defaulted
  /// A value that is not tracked. Code can pass the value on, but any other use is refused.
  case opaque
  /// Memory that will never be read.
  case undefined

  static let unknownText: String = "\u{FFFC}"
  static var nothing: Symbolic { .record([:]) }
  static func tuple(_ parts: [Symbolic]) -> Symbolic {
    .record(Dictionary(uniqueKeysWithValues: parts.enumerated().map { ("\($0)", $1) }))
  }
  static func optional(_ value: Symbolic, if isPresent: Term) -> Symbolic {
    .record(["#": .scalar(isPresent.indicator), "some": value])
  }

  static var unusable: Refusal {
    Refusal(
      "this value cannot be translated into a formula; "
        + "compute it from the state, and from constants that are numbers, Booleans or enums", cause: .unusableValue
    )
  }

  var term: Term { get throws { if case .scalar(let term) = self { term } else { throw Self.unusable } } }
  var table: Table { get throws { if case .table(let table) = self { table } else { throw Self.unusable } } }
  var elements: [Element] {
    get throws { if case .array(let elements) = self { elements } else { throw Self.unusable } }
  }
  var text: String { if case .text(let text) = self { text } else { Self.unknownText } }
  var copies: Copies {
    switch self {
    case .table, .entries: .one
    case .unordered(_, let copies): copies
    default: .unknown
    }
  }
  var isPresent: Term { get throws { try self["#"].term.equals(.number(1)) } }
  var isUndefined: Bool { if case .undefined = self { true } else { false } }

  subscript(name: String) -> Symbolic { self[[name]] }

  subscript(path: [String]) -> Symbolic {
    get {
      guard let name = path.first, !isUndefined else { return self }
      guard case .record(let fields) = self else { return .opaque }
      return fields[name, default: .undefined][Array(path.dropFirst())]
    }
    set {
      guard let name = path.first else { return self = newValue }
      guard case .record(var fields) = isUndefined ? .nothing : self else { return self = .opaque }
      fields[name, default: .undefined][Array(path.dropFirst())] = newValue
      self = .record(fields)
    }
  }

  /// Combines two values term by term. The closure also receives the variables for the keys of any enclosing tables.
  func zipped(with other: Symbolic, under keys: [Term] = [], _ combine: (Term?, Term?, [Term]) throws -> Term) rethrows
    -> Symbolic
  {
    switch (isUndefined ? other : self, other.isUndefined ? self : other) {
    case (.scalar, .scalar): return .scalar(try combine(try? term, try? other.term, keys))
    case (.record(let one), .record(let two)):
      return .record(
        Dictionary(
          uniqueKeysWithValues: try Set(one.keys).union(two.keys).sorted().map {
            ($0, try self[$0].zipped(with: other[$0], under: keys, combine))
          }))
    // Compare the sorts, because arrays that come from two ranges have the same Swift type, but can have different key
    // sorts.
    case (.table(let one), .table(let two)) where one.variables.map(\.sort) == two.variables.map(\.sort):
      let fresh = one.variables.map { Term.variable($0.sort) }
      let body = try (isUndefined ? self : one.at(fresh)).zipped(
        with: other.isUndefined ? other : two.at(fresh), under: keys + fresh, combine)
      return .table(Table(key: one.key, variables: fresh, body: body))
    case (.undefined, _): return .undefined
    default: return .opaque
    }
  }

  /// - Parameter change: Transforms each term. It must not change the variables of tables.
  func mapped(_ change: (Term) throws -> Term) rethrows -> Symbolic {
    switch self {
    case .scalar(let term): .scalar(try change(term))
    case .record(let fields):
      .record(Dictionary(uniqueKeysWithValues: try fields.keys.sorted().map { ($0, try fields[$0]!.mapped(change)) }))
    case .table(let table):
      .table(Table(key: table.key, variables: table.variables, body: try table.body.mapped(change)))
    case .undefined: self
    default: .opaque
    }
  }

  func merged(if condition: Term, else other: Symbolic) -> Symbolic {
    if condition == .yes || other.isUndefined { return self }
    if condition == .no || isUndefined { return other }
    if case (.array(let one), .array(let two)) = (self, other) {
      let shared = zip(one, two).prefix { $0 === $1 }.count
      return .array(
        one[..<shared] + one[shared...].map { $0.only(if: condition) } + two[shared...].map { $0.only(if: !condition) })
    }
    return zipped(with: other) { one, two, _ in condition.choose(one ?? two!, else: two ?? one!) }
  }
}

struct Closure {
  var callee: Callee
  var types: [SwiftType] = []
  var captured: [Symbolic] = []
  /// Whether `types` already holds the generic arguments of the protocol's `Self` type. They then replace the call's
  /// first generic argument.
  var knowsSelf: Bool = false
}

/// The free choices in a formula: the parameters of an action, or the variables of the loops that list initial states.
struct Unknowns {
  var variables: [Term] = []
  var functions: [Symbol] = []
  /// Several assignments of the unknowns can represent the same value. This condition selects the canonical one.
  var isCleared: Term = .yes

  var isEmpty: Bool { variables.isEmpty && functions.isEmpty }

  mutating func choose(_ shape: Shape) throws -> Symbolic {
    if case .map = shape { return try shape.unknown("chosen", symbols: &functions) }
    let (fresh, value) = try shape.generic()
    variables += fresh
    isCleared = try isCleared & shape.isCleared(value, fresh)
    return value
  }
}

/// An element of an array, which occurs once for each choice of its unknowns that satisfies the condition.
final class Element {
  let value: Symbolic
  let condition: Term
  let unknowns: Unknowns

  init(_ value: Symbolic, if condition: Term = .yes, for unknowns: Unknowns = Unknowns()) {
    self.value = value
    self.condition = condition
    self.unknowns = unknowns
  }

  func only(if other: Term, for more: Unknowns = Unknowns()) -> Element {
    Element(
      value, if: other & condition,
      for: Unknowns(
        variables: more.variables + unknowns.variables, functions: more.functions + unknowns.functions,
        isCleared: more.isCleared & unknowns.isCleared))
  }
}
