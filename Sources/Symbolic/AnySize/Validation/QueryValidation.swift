/// A list of formulas, and the SMT-LIB text that the solver receives for them.
struct Query {
  let formulas: [Term]
  let encoding: Encoding
  private(set) var script: String

  init(_ formulas: [Term], _ style: Encoding.Style = Encoding.Style()) {
    self.formulas = formulas
    encoding = Encoding(style)
    script = encoding.script(formulas)
  }

  init(_ last: Term, after premises: Encoding) {
    encoding = Encoding(continuing: premises)
    script = encoding.script([last])
    formulas = encoding.formulas
  }

  /// The query reduced to an unsat core, without the named assertions that are not in that core.
  func reduced(to core: [Substring]) -> Query {
    var reduced = self
    reduced.script = encoding.script { core.contains($0[...]) }
    return reduced
  }
}

/// Tests the assumption behind an "unsat" answer: every finite structure satisfies the query's axioms, and the text of
/// each formula has the same value as the formula itself.
package final class QueryValidation {
  /// A piece of the query's text, and the term whose value it must have.
  private struct Check {
    var subject: String
    var term: Term
    var value: ScriptInterpreter.Value
    var variables: [(Term, ScriptInterpreter.Variable)] = []
  }

  package let sizes: [Sizes]
  /// The sizes at which some formula was too large to evaluate.
  package private(set) var incomplete: Set<Sizes> = []
  private let isStopped: () -> Bool
  private var checkedInParts: Set<Term> = []
  /// The expensive formulas that have been tried once and are not repeated. Most queries of a proof share the same
  /// premises.
  private var costly: [Sizes: Set<Term>] = [:]
  private var parsedLines: [String: [SExpression]] = [:]
  private var seed: Int = 0

  /// The work limit for one check. Once a query has used `enoughWork`, it is not tested in any more structures. Both
  /// limits count the values that are tried for bound variables.
  private static let fuel: Int = 50_000
  private static let enoughWork: Int = 2000
  private static let maxStructures: Int = 6

  init(sizes: [Sizes], isStopped: @escaping () -> Bool) {
    self.sizes = sizes
    self.isStopped = isStopped
  }

  func validate(_ query: Query) throws {
    let interpreter = try ScriptInterpreter(commands(of: query.script), query.encoding)
    let checks = try checks(of: query, interpreter)
    for sizes in sizes {
      var work = 0
      for _ in 0..<Self.maxStructures where work < Self.enoughWork {
        seed += 1
        interpreter.world = RandomStructure(sizes, seed: seed)
        work += try run(checks, of: query, in: interpreter.world)
      }
    }
  }

  private func commands(of script: String) throws -> [SExpression] {
    try script.utf8.split(separator: UInt8(ascii: "\n")).flatMap { bytes in
      let line = String(Substring(bytes))
      if parsedLines[line] == nil { parsedLines[line] = try SExpression.all(in: line) }
      return parsedLines[line]!
    }
  }

  /// Tests a case split in random structures: the violation must be equivalent to the disjunction of its cases.
  func validate(_ violation: Violation, splitInto cases: [Violation]) throws {
    let agrees = violation.formula.equals(violation.union(of: cases))
    for sizes in sizes {
      var fuel = Self.fuel / 10
      for _ in 0..<Self.maxStructures where fuel > 0 {
        seed += 1
        let world = RandomStructure(sizes, seed: seed)
        for constant in agrees.free.sorted(by: { $0.number < $1.number }) {
          world.structure.variables[constant] = world.value(of: constant.sort)
        }

        world.structure.fuel = fuel
        let holds = withExtendedLifetime(world) { world.structure.holds(agrees) }
        fuel = world.structure.fuel
        guard holds || fuel < 0 else { throw Disagreement(subject: "an SMT query was split into cases incorrectly") }
      }
    }
  }

  private func checks(of query: Query, _ interpreter: ScriptInterpreter) throws -> [Check] {
    var checks: [Check] = []
    for (name, text) in interpreter.assertions {
      guard let index = name.flatMap({ Int($0.dropFirst()) }) else {
        let axiom = Axiom.allCases.first { "\($0)" == name }?.rawValue ?? "a field stays within its range"
        checks.append(Check(subject: "the axiom that \(axiom)", term: .yes, value: try interpreter.compile(text)))
        continue
      }
      let formula = query.formulas[index]
      checks.append(Check(subject: "a formula", term: formula, value: try interpreter.compile(text)))
      // A whole formula is nearly always false in a random structure, whatever its parts are, so check its binders
      // separately too.
      for binder in checkedInParts.insert(formula).inserted ? query.encoding.binders[index] : [] {
        let variables = query.encoding.parameters(of: binder).map { ($0, ScriptInterpreter.Variable()) }
        let scope = Dictionary(variables.map { (query.encoding.text($0), $1) }) { $1 }
        let value = try interpreter.compile(SExpression.all(in: query.encoding.text(binder))[0], scope)
        checks.append(Check(subject: "a part of a formula", term: binder, value: value, variables: variables))
      }
    }
    return checks
  }

  /// Returns the work done, counted in values of bound variables.
  private func run(_ checks: [Check], of query: Query, in world: RandomStructure) throws -> Int {
    let structure = world.structure
    // A structure stores a set in a single word, so larger sets cannot be checked.
    for case .set(let element) in query.encoding.sorts.keys where structure.values(of: element).count > 62 {
      incomplete.insert(structure.sizes)
      return Self.enoughWork
    }

    for constant in Set(query.formulas.flatMap(\.free)).sorted(by: { $0.number < $1.number }) {
      structure.variables[constant] = world.value(of: constant.sort)
    }

    var work = 0
    for check in checks where !isStopped() && costly[structure.sizes]?.contains(check.term) != true {
      structure.fuel = incomplete.contains(structure.sizes) ? Self.enoughWork : Self.fuel
      let fuel = structure.fuel
      for (term, variable) in check.variables {
        variable.value = world.value(of: term.sort)
        structure.variables[term] = variable.value
      }

      let agrees = structure[check.term] == check.value()
      work += fuel - structure.fuel
      if check.term != .yes, structure.fuel < fuel - Self.enoughWork {
        costly[structure.sizes, default: []].insert(check.term)
      }

      if structure.fuel < 0 {
        incomplete.insert(structure.sizes)
      } else if !agrees {
        let sizes = structure.sizes.map { "\($0)=\($1)" }.sorted().joined(separator: ", ")
        throw Disagreement(subject: "at \(sizes), an SMT query has an incorrect encoding of \(check.subject)")
      }
    }
    return work
  }
}
