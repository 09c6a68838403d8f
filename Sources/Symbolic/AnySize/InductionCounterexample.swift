/// A counterexample to induction: a state that satisfies all claims, and a step from it that breaks one of them.
struct InductionCounterexample {
  private let structure: Structure
  private let formula: Term

  /// Reads a solver's model of a formula, and removes the messages and set elements that the formula does not need.
  ///
  /// - Parameters:
  ///   - encoding: The encoding of the query that the solver has answered.
  ///   - value: The model's value of an SMT-LIB expression.
  /// - Returns: Nil if the formula turns out not to be true of these values.
  init?(_ formula: Term, at sizes: Sizes, _ encoding: Encoding, value: @escaping (String) -> Int?) {
    let structure = Structure(sizes)
    self.structure = structure
    self.formula = formula

    for variable in formula.free.sorted(by: { $0.number < $1.number }) {
      structure.variables[variable] = value(encoding.text(variable)) ?? 0
    }
    structure.draw = { symbol, keys in value(encoding.text(of: symbol, at: keys)) ?? 0 }
    guard structure.holds(formula) else { return nil }

    structure.draw = { [unowned structure] symbol, _ in structure[symbol.sort.first] }
    structure.fuel = 300_000
    for (symbol, values) in structure.functions.sorted(by: { $0.key.name < $1.key.name }) where symbol.sort == .boolean
    {
      let members = values.filter { $0.value != 0 }.keys.sorted { $0.lexicographicallyPrecedes($1) }
      remove(members[...], from: symbol)
    }
    structure.fuel = .max
  }

  private func remove(_ members: ArraySlice<[Int]>, from set: Symbol) {
    guard !members.isEmpty, structure.fuel > 0 else { return }

    for member in members { structure.functions[set]![member] = 0 }
    if structure.holds(formula), structure.fuel >= 0 { return }
    for member in members { structure.functions[set]![member] = 1 }

    guard members.count > 1 else { return }
    remove(members.prefix(members.count / 2), from: set)
    remove(members.dropFirst(members.count / 2), from: set)
  }

  /// One line for each field of the state, with the new value if the step changes the field. If the action has
  /// arguments, a last line shows them.
  func lines(from state: Symbolic, by transition: Transition, _ shape: Shape) throws -> [String] {
    for parameter in transition.unknowns.variables where !formula.free.contains(parameter) {
      structure.variables[parameter] = structure[parameter.sort.first]
    }

    let fields: [String] = try shape.fields.map { name, field in
      let before = try text(of: state[name], field)
      let after = try text(of: transition.next[name], field)
      return "\(name.trimmingPrefix("_")): \(before)" + (after == before ? "" : " → \(after)")
    }

    guard let action = transition.name, !transition.shownArguments.isEmpty else { return fields }
    let arguments = try transition.shownArguments.map { try text(of: $0.value, $0.shape) }
    return fields + ["the step is \(action)(\(arguments.joined(separator: ", ")))"]
  }

  /// The prefix that traces give to identities by default, such as "n" for `Nodes`.
  private static func prefix(ofKind kind: String) -> String {
    let word = String(kind.split(separator: ".").last ?? "")
    if word == "Kind" || word.count == 1 { return "" }

    let capitals = word.filter(\.isUppercase)
    return capitals.isEmpty ? word : capitals.lowercased()
  }

  private func text(of value: Symbolic, _ shape: Shape) throws -> String {
    func list(_ texts: [String]) -> String { "[\(texts.joined(separator: ", "))]" }

    switch shape {
    case .scalar(.boolean):
      return "\(structure.holds(try value.term))"
    case .scalar(.identity(let kind, _)):
      return Self.prefix(ofKind: kind) + "\(structure[try value.term])"
    case .scalar, .transport:
      return "\(structure[try value.term])"
    case .record(let fields):
      let texts = try fields.map { name, field in "\(name.trimmingPrefix("_")): \(try text(of: value[name], field))" }
      return "(\(texts.joined(separator: ", ")))"
    case .choice(let cases):
      let (name, payload) = cases[structure[try value["#"].term]]
      guard let inner = try payload.map({ try text(of: value[name], $0) }) else {
        return shape.isOptional ? "nil" : name
      }
      return shape.isOptional ? inner : name + (inner.hasPrefix("(") ? inner : "(\(inner))")
    case .log(_, let entry):
      let log = try SymbolicLog(value)
      return list(try (0..<max(0, structure[log.count])).map { try text(of: log[.number($0 + 1)], entry) })
    case .map(_, let content):
      return list(try entries(of: value.table, content).map { "\($0.key): \($0.value)" })
    case .set:
      return list(try entries(of: value.table, .scalar(.boolean)).filter { $0.value == "true" }.map(\.key))
    case .network(let message):
      if try SymbolicNetwork(value).isGrowing { return try text(of: value["messages"], .set(message)) }
      let copies = try entries(of: value["copies"].table, .scalar(.integer)).filter { $0.value != "0" }
      return list(copies.map { $0.value == "1" ? $0.key : "\($0.value) × \($0.key)" })
    }
  }

  private func entries(of table: Table, _ content: Shape) throws -> [(key: String, value: String)] {
    let (variables, key) = try table.key.generic()
    let value = table.at(variables)
    return try structure.keys(table.key).map { numbers in
      for (variable, number) in zip(variables, numbers) { structure.variables[variable] = number }
      return (try text(of: key, table.key), try text(of: value, content))
    }
  }
}
