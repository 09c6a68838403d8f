import DistCheckFormulas

/// Finds the simplest lemma that is true in a given set of states, and false in one other state.
///
/// A *template* is a list of variables. A state and a value for each variable give a *row*: the truth value of every
/// atom. To be false in one target row and true in all other rows, a clause must contain, for each other row, an atom
/// whose value there differs from its value in the target row. So finding the clause is a hitting set problem.
/// (Separation: Koenig et al., "First-Order Quantified Separators", 2020. Rows of samples: Yao et al., "DistAI", 2021.)
final class Separation {
  /// Limits on the size and form of the lemmas to search for.
  struct Language {
    var variables: Int
    var cost: Int
    var kinds: [Atom.Kind]
  }

  /// A list of quantified variables, together with the atomic conditions that can be built from them.
  private final class Template {
    let variables: [Int]
    var atoms: [(atom: Int, variables: [Int])] = []
    var costs: [Int] = []
    var majorities: [Int] = []
    /// The number of each ground atom, indexed by assignment and then by atom.
    var ground: [[Int32]] = []
    /// One variable assignment from each group that differs only by a permutation. Only these need to be tried to
    /// exclude a state.
    var representatives: [Int] = []
    var rows = Rows(width: 0)
    /// The number of allowed states whose rows have been added to `rows`.
    var stateCount = 0

    init(_ variables: [Int]) { self.variables = variables }

    func row(_ truths: [UInt8], _ assignment: Int) -> [UInt64] {
      var row = [UInt64](repeating: 0, count: rows.width)
      for (atom, number) in ground[assignment].enumerated() {
        row[atom >> 6] |= UInt64(truths[Int(number)]) &<< UInt64(truncatingIfNeeded: atom)
      }
      return row
    }
  }

  private let vocabulary: Vocabulary
  private let relation: TransitionRelation
  private let language: Language
  private var templates: [Template] = []
  private let evaluation: ColumnEvaluation
  private let columns: [UnsafePointer<UInt8>]
  /// For each state that lemmas must allow, the truth value of each ground atom.
  private var allowed: [[UInt8]] = []

  /// Returns nil if it is stopped, or if there are too many atoms.
  init?(_ vocabulary: Vocabulary, _ relation: TransitionRelation, _ language: Language) {
    self.vocabulary = vocabulary
    self.relation = relation
    self.language = language
    let counts = vocabulary.sorts.map(\.values.count)
    let atoms = vocabulary.atoms.filter { language.kinds.contains($0.kind) }
    guard atoms.reduce(0, { $0 + $1.holes.reduce(1) { $0 * counts[$1] } }) < 2_000_000 else { return nil }

    var numbers: [Term: Int32] = [:]
    var roots: [Term] = []
    var tables: [[Int32]] = []
    for atom in vocabulary.atoms {
      if relation.isStopped() { return nil }
      let assignments = language.kinds.contains(atom.kind) ? vocabulary.assignments(of: atom.holes) : []
      tables.append(
        assignments.map { values in
          let term = atom.term(values, relation.state.bytes)
          if let number = numbers[term] { return number }
          numbers[term] = Int32(roots.count)
          roots.append(term)
          return Int32(roots.count - 1)
        })
    }

    let evaluation = ColumnEvaluation(of: roots, vocabulary.terms)
    self.evaluation = evaluation
    columns = roots.map(evaluation.bytes)
    for variables in variableLists(atMost: language.variables) {
      if relation.isStopped() { return nil }
      templates.append(template(variables, tables, roots))
    }
  }

  private func variableLists(atMost limit: Int) -> [[Int]] {
    var all = [[Int]()]
    var last = [[Int]()]
    for _ in 0..<limit {
      last = last.flatMap { list in vocabulary.sorts.indices.dropFirst(list.last ?? 0).map { list + [$0] } }.filter {
        list in
        let sort = list[list.count - 1]
        return list.count { $0 == sort } <= 3 && list.reduce(1) { $0 * vocabulary.sorts[$1].values.count } <= 1024
      }
      all += last
    }
    return all
  }

  private func template(_ variables: [Int], _ tables: [[Int32]], _ roots: [Term]) -> Template {
    let template = Template(variables)
    let assignments = vocabulary.assignments(of: variables)
    let terms = vocabulary.terms
    let counts = variables.map { vocabulary.sorts[$0].values.count }
    var seen: Set<[Term]> = [assignments.map { _ in terms.isTrue }, assignments.map { _ in terms.isFalse }]
    template.ground = assignments.map { _ in [] }

    for index in vocabulary.atoms.indices.sorted(by: { vocabulary.atoms[$0].cost < vocabulary.atoms[$1].cost })
    where !tables[index].isEmpty {
      for holes in vocabulary.fillings(of: vocabulary.atoms[index], with: variables) {
        let numbers = assignments.map { values in tables[index][holes.reduce(0) { $0 * counts[$1] + values[$1] }] }
        // Among atoms that are equivalent or are each other's negations, keep only the first.
        let meaning = numbers.map { roots[Int($0)] }
        guard seen.insert(meaning).inserted else { continue }
        seen.insert(meaning.map(terms.not))
        if vocabulary.atoms[index].kind == .majority { template.majorities.append(template.atoms.count) }
        template.atoms.append((index, holes))
        template.costs.append(vocabulary.atoms[index].cost)
        for (assignment, number) in numbers.enumerated() { template.ground[assignment].append(number) }
      }
    }

    template.rows = Rows(width: template.atoms.count / 64 + 1)
    template.representatives = assignments.indices.filter { number in
      let values = assignments[number]
      return variables.indices.dropFirst().allSatisfy {
        variables[$0] != variables[$0 - 1] || values[$0] >= values[$0 - 1]
      }
    }
    return template
  }

  private func truths(in states: [[UInt64]]) -> [[UInt8]] {
    var all: [[UInt8]] = []
    evaluation.run(states) { rows in all += (0..<rows.count).map { row in columns.map { $0[row] } } }
    return all
  }

  func allow(_ states: [[UInt64]]) { allowed += truths(in: states) }

  /// The simplest lemma that is false in `state`. Nil if there is none within the language's limits, or if the search
  /// is stopped.
  func lemma(excluding state: [UInt64]) -> Lemma? {
    let truths = truths(in: [state])[0]
    // For each template, one hitting set problem per truth-table row that occurs in this state but in no allowed state.
    var problems: [[HittingSet]?] = templates.map { _ in nil }
    // Try lemmas in order of increasing size, where a variable costs half as much as an atomic condition.
    for size in 2...2 * language.cost + (templates.last?.variables.count ?? 0) {
      for (number, template) in templates.enumerated() {
        let rest = size - template.variables.count
        guard rest >= 2, rest.isMultiple(of: 2), rest / 2 <= language.cost else { continue }
        if problems[number] == nil { problems[number] = hittingSets(template, truths) }
        for problem in problems[number]! {
          if relation.isStopped() { return nil }
          if let lemma = solve(problem, template, cost: rest / 2) { return lemma }
        }
      }
    }
    return nil
  }

  private func hittingSets(_ template: Template, _ truths: [UInt8]) -> [HittingSet] {
    while template.stateCount < allowed.count, !relation.isStopped() {
      for assignment in template.ground.indices {
        template.rows.insert(template.row(allowed[template.stateCount], assignment))
      }
      template.stateCount += 1
    }
    var seen: Set<[UInt64]> = []
    return template.representatives.map { template.row(truths, $0) }
      .filter { !template.rows.contains($0) && seen.insert($0).inserted }
      .map { row in
        // Leave out negated majorities, unless the language allows arithmetic. An atom that is true in this row would
        // be negated in the lemma.
        let excluded =
          language.kinds.contains(.arithmetic)
          ? [] : template.majorities.filter { row[$0 >> 6] >> UInt64($0 & 63) & 1 == 1 }
        return HittingSet(target: row, rows: template.rows, costs: template.costs, excluded: excluded)
      }
  }

  private func solve(_ problem: HittingSet, _ template: Template, cost: Int, without excluded: [Int] = []) -> Lemma? {
    guard let atoms = problem.solve(cost: cost, without: excluded, isStopped: relation.isStopped) else { return nil }
    let literals = atoms.sorted().map { atom in
      Lemma.Literal(
        atom: template.atoms[atom].atom, variables: template.atoms[atom].variables,
        isPositive: problem.target[atom >> 6] >> UInt64(atom & 63) & 1 == 0)
    }
    let lemma = Lemma(template.variables, literals, vocabulary, relation)
    guard vocabulary.rejected.contains(lemma.text) else { return lemma }
    for atom in atoms {
      if let other = solve(problem, template, cost: cost, without: excluded + [atom]) { return other }
    }
    return nil
  }
}
