import DistCheckSystem

/// A type with its aliases resolved, or an integer generic argument. A nested type lists the arguments of its enclosing
/// types first.
struct SwiftType: Hashable {
  var name: String
  var arguments: [SwiftType] = []

  static func size(_ name: String) -> SwiftType { SwiftType(name: "#\(name)") }
}

/// The types that a specification declares, and the shapes of their values.
final class Types {
  private let module: SILModule
  private var declarations: Declarations { module.declarations }
  var place: Place?
  /// The conditions that identity types and the state's types impose on the size parameters, keyed by their
  /// descriptions.
  private(set) var conditions: [String: Term] = [:]
  /// The conditions that types outside the state impose on the sizes. They must be proved rather than assumed, because
  /// the code that uses such a type may not run at every size.
  private(set) var obligations: [String: (condition: Term, place: Place?)] = [:]
  var survey: Survey?
  var isReadingState: Bool = true
  private(set) var usedSizes: Set<String> = []
  /// Types whose size is a literal.
  private(set) var fixed: Set<String> = []
  private(set) var hasCapacities: Bool = false
  /// Whether the formulas have an `Int` that could overflow in the compiled code.
  var hasUnboundedIntegers: Bool = false
  private var shapes: [SwiftType: Shape] = [:]
  private var parsed: [[String: SwiftType]: [Substring: SwiftType]] = [:]

  init(_ module: SILModule) { self.module = module }

  /// The description of a lower bound on a size.
  static func condition(_ size: some StringProtocol, atLeast bound: some StringProtocol) -> String {
    "\(size) ≥ \(bound)"
  }

  /// Runs `body`. Returns nil if the code is refused, or if its types impose new conditions on the sizes. In that case,
  /// the new conditions are discarded.
  func ifHarmless<Value>(_ body: () throws -> Value) -> Value? {
    let before = (conditions: conditions, obligations: obligations, usedSizes: usedSizes)
    if survey == nil, let value = try? body(), conditions.count == before.conditions.count,
      obligations.count == before.obligations.count
    {
      return value
    }
    conditions = before.conditions
    obligations = before.obligations
    usedSizes = before.usedSizes
    shapes = [:]
    return nil
  }

  private func environment(of type: SwiftType) -> [String: SwiftType] {
    let path = type.name.split(separator: ".")
    let names = path.indices.flatMap { declarations[path[...$0].joined(separator: ".")]?.parameters ?? [] }
    return Dictionary(zip(names, type.arguments)) { $1 }
  }

  /// Unrecognised text yields a type that has no `Shape`, so its values cannot be translated.
  func type(_ text: Substring, _ environment: [String: SwiftType]) -> SwiftType {
    if let known = parsed[environment]?[text] { return known }
    let type = parse(text, environment)
    parsed[environment, default: [:]][text] = type
    return type
  }

  private func parse(_ text: Substring, _ environment: [String: SwiftType]) -> SwiftType {
    guard text.pieces(" ").count == 1 else { return SwiftType(name: String(text)) }
    if text.hasSuffix("?") { return SwiftType(name: "Optional", arguments: [type(text.dropLast(), environment)]) }
    if text.hasPrefix("("), let elements = text.group("(")?.inside.pieces() {
      let parts = elements.map {
        type($0.pieces("=")[0].pieces(":").last!.pieces(" ").joined(separator: " ")[...], environment)
      }
      let isSingle = parts.count == 1 && (elements[0].pieces(":").count == 1 || elements[0].hasPrefix("_"))
      return isSingle ? parts[0] : SwiftType(name: "()", arguments: parts)
    }

    return text.pieces(".").reduce(SwiftType(name: "")) { outer, piece in
      let name = piece.before("<").unquoted
      let own = piece.group("<")?.inside.pieces().map { type($0, environment) } ?? []
      let found = SwiftType(name: outer.name.isEmpty ? name : "\(outer.name).\(name)", arguments: outer.arguments + own)
      if outer.name.isEmpty, own.isEmpty, let known = environment[name] {
        // SIL prints a generic parameter in the same way as a type that it shadows.
        return declarations.isTaken(name) && declarations[name]?.aliased == nil && known != found
          ? SwiftType(name: "?\(name)") : known
      }

      switch (outer.name, name, declarations[found.name]) {
      case ("ID", "Set", nil): return SwiftType(name: "Subset", arguments: [outer])
      case ("ID", "Map", nil): return SwiftType(name: "Map", arguments: [outer] + outer.arguments.suffix(1) + own)
      case (_, "Map", nil) where own.count == 1:
        return SwiftType(name: "Table", arguments: [outer, SwiftType(name: "0")] + own)
      default: break
      }
      guard let aliased = declarations[found.name]?.aliased, aliased.before("<") != found.name else { return found }
      return type(aliased, self.environment(of: found))
    }
  }

  func members(of type: SwiftType) throws -> [(name: String, type: SwiftType?)] {
    if type.name == "()" { return type.arguments.enumerated().map { ("\($0)", $1) } }
    if type.name == "Optional" { return [("none", nil), ("some", type.arguments.first)] }
    if type.name == "Packet" {
      return [("from", type.arguments.first), ("to", type.arguments.first), ("body", type.arguments.last)]
    }
    if type.name.hasPrefix("?") { throw Refusal.ambiguous(type.name.dropFirst()) }
    if declarations[type.name] == nil, Refusal.concernsRoles(type.name[...]) { throw Refusal.roles }
    guard let declaration = declarations[type.name], ["struct", "enum"].contains(declaration.kind),
      module.implementations(of: "LayoutDescribing", by: type).isEmpty
    else {
      throw Refusal(
        "the type \(type.name) is not supported; "
          + "use Bool, Int, Bounded, ID, Subset, Map, Log or Network, or structs, enums and optionals of these, "
          + "declared outside functions"
      )
    }
    return declaration.members.map { ($0, $1.isEmpty ? nil : self.type($1, environment(of: type))) }
  }

  /// The name and tag of the enum case in text such as `#Optional.some!enumelt`. The tag is nil for library enums other
  /// than `Optional`.
  func enumCase(_ text: Substring) -> (name: String, tag: Term?) {
    let path = text.after("#").before("!").pieces(".").map(\.unquoted)
    let owner = path.dropLast().joined(separator: ".")
    let names = owner == "Optional" ? ["none", "some"] : declarations[owner]?.members.map(\.name) ?? []
    return (
      path.last ?? "", Set(names).count == names.count ? names.firstIndex(of: path.last ?? "").map(Term.number) : nil
    )
  }

  func number(_ type: SwiftType) throws -> Term {
    if let literal = Int(type.name) { return .number(literal) }
    guard type.name.hasPrefix("#") else { throw Refusal.unknown(type.name) }
    usedSizes.insert(String(type.name.dropFirst()))
    return .make(.size(String(type.name.dropFirst())), [], .integer)
  }

  func shape(of type: SwiftType, depth: Int = 0) throws -> Shape {
    if shapes[type] == nil { shapes[type] = try newShape(of: type, depth: depth) }
    return shapes[type]!
  }

  private func newShape(of type: SwiftType, depth: Int) throws -> Shape {
    guard depth < 30 else { throw Refusal("the type \(type.name) is recursive; use a Map instead", endsSurvey: true) }
    let arguments = type.arguments
    let names = type.arguments.map { $0.name.trimmingPrefix("#") }
    func inner(_ type: SwiftType) throws -> Shape { try shape(of: type, depth: depth + 1) }
    func demand(_ text: String, _ condition: Term) {
      guard condition != .yes, conditions[text] == nil else { return }
      if isReadingState || type.name == "ID" {
        conditions[text] = condition
      } else {
        obligations[text] = (condition, place)
      }
    }

    switch (declarations.libraryName(of: type), arguments.count) {
    case ("Bool", 0): return .scalar(.boolean)
    case ("Int", 0):
      if isReadingState { hasUnboundedIntegers = true }
      return .scalar(.integer)
    case ("Transport", 0): return .transport
    case ("ID", 2):
      let size = try number(arguments[1])
      demand(Self.condition(names[1], atLeast: "1"), Term.number(1).isAtMost(size))
      guard let count = size.literal else { return .scalar(.identity(arguments[0].name, size: size)) }
      fixed.insert("ID<\(names[0].pieces(".").last ?? ""), \(count)>")
      return .scalar(.range(.number(0), .number(count - 1)))
    case ("Bounded", 2):
      let lower = try number(arguments[0])
      let upper = try number(arguments[1])
      demand(Self.condition(names[1], atLeast: names[0]), lower.isAtMost(upper))
      if lower.literal != nil, upper.literal != nil { fixed.insert("Bounded<\(names[0]), \(names[1])>") }
      return .scalar(.range(lower, upper))
    case ("Subset", 1): return .set(try finite(arguments[0]))
    case ("Map", 3):
      let key = try finite(arguments[0])
      if let size = key.size {
        demand(
          "\(names[1]) = the number of \(arguments[0].name)<\(arguments[0].arguments.map { $0.name.trimmingPrefix("#") }.joined(separator: ", "))>",
          size.equals(try number(arguments[1])))
      }
      return .map(key, try inner(arguments[2]))
    case ("Table", 3): return .map(try finite(arguments[0]), try inner(arguments[2]))
    case ("Ghost", 1): return try inner(arguments[0])
    case ("Log", 2) where names[0] != "0":
      let capacity = try number(arguments[0])
      demand(Self.condition(names[0], atLeast: "1"), Term.number(1).isAtMost(capacity))
      if capacity.literal != nil { fixed.insert("Log<\(names[0]), _>") }
      return .log(capacity: capacity, try inner(arguments[1]))
    case ("ValueSet", 2), ("Network", 2):
      hasCapacities = true
      return type.name == "Network" ? .network(try inner(arguments[1])) : .set(try inner(arguments[1]))
    case ("Optional", 1) where names[0] == "Optional":
      throw Refusal("nested optionals are not supported; use an enum instead")
    default:
      let members = try members(of: type).map { name, member -> (name: String, shape: Shape?) in
        do { return (name, try member.map(inner)) } catch var refusal as Refusal where declarations[type.name] != nil {
          refusal.member = refusal.member ?? (type.name, name)
          guard let survey, !refusal.endsSurvey else { throw refusal }
          survey.add(refusal)
          return (name, .record([]))
        }
      }
      return type.name == "Optional" || declarations[type.name]?.kind == "enum"
        ? .choice(members) : .record(members.map { ($0, $1 ?? .record([])) })
    }
  }

  /// The shape of a type whose values can be enumerated. A user-defined enumeration is refused, because it could leave
  /// values out.
  func finite(_ type: SwiftType) throws -> Shape {
    let shape = try shape(of: type)
    switch type.name {
    case "Bool", "ID", "Bounded", "Subset": break
    case "Optional", "Map": _ = try finite(type.arguments.last!)
    default:
      guard module.derives("CaseIterable", for: type),
        !module.implementations(of: "Finite", by: type).contains(where: \.isOwn)
      else {
        throw Refusal(
          "\(type.name) has a custom numbering of its values; "
            + "use an Enumeration without your own allCases, count or ordinal, "
            + "or use a separate parameter or key for each field"
        )
      }
    }
    return shape
  }

  /// The shape of a type whose `==` compares all parts.
  func equatable(_ type: SwiftType) throws -> Shape {
    let shape = try shape(of: type)
    switch declarations.libraryName(of: type) {
    case "Bool", "Int", "ID", "Bounded", "Subset", "ValueSet", "Transport": break
    case "Optional", "Map", "Table", "Log": _ = try equatable(type.arguments.last!)
    case "Ghost":
      throw Refusal("== is not supported for a struct with a ghost field; compare the other fields individually")
    default:
      guard type.name == "()" || module.derives("Equatable", for: type) || module.comparesRawValues(type) else {
        throw Refusal(
          "\(type.name) has its own == or rawValue, which is not supported; let the compiler synthesise them")
      }
      for case (_, let member?) in try members(of: type) { _ = try equatable(member) }
    }
    return shape
  }
}
