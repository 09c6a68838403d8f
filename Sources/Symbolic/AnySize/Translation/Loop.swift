/// The effect of a `for` loop with any number of iterations.
///
/// The body runs once, for an unknown element. Each term that it changes is first replaced with an uninterpreted
/// function, which represents its value after the earlier iterations. The loop is accepted only if these functions can
/// be eliminated, so the result cannot depend on the order of identities.
final class Loop {
  typealias Iteration = (Symbolic) throws -> (again: Frame.Edge?, exits: [Frame.Edge])

  private let machine: Machine
  private let iteration: Iteration
  private var unknowns: Unknowns = Unknowns()
  private var isMember: Term = .yes
  /// The loop element, if it is a single term and the loop visits each value at most once, in the order of its type.
  private var single: Term?
  /// The number of iterations for one member of the sequence. Nil if it is unknown.
  private var multiplicity: Term?
  /// The loop-carried terms, which the iterations change, with their values before the loop.
  private var carried: [Symbol: (keys: [Term], initial: Term)] = [:]
  /// The loop-carried terms that are written only at the loop element, as in `map[element] = …`. Each value is the
  /// position of that element among the term's keys.
  private var ownKeys: [Symbol: Int] = [:]
  /// The elements, if the loop visits a range without gaps.
  private var range: ConsecutiveNumbers?
  /// The loop-carried numbers that change by the same amount in every iteration over `range`, such as a log's length.
  private var counters: [Symbol: (keys: [Term], summands: [Summand])] = [:]

  private static var refusal: Refusal {
    Refusal(
      "the result of this loop may depend on the order of its iterations; "
        + "make each iteration write only to its own key or add to a set, use min() or max(), "
        + "or make the element a parameter of the action; to append to a log, loop over a range and append in every iteration"
    )
  }

  init(_ machine: Machine, iteration: @escaping Iteration) {
    self.machine = machine
    self.iteration = iteration
  }

  /// Returns the edges that leave the loop early.
  func run(over sequence: Symbolic) throws -> [Frame.Edge] {
    if case .array(let elements) = sequence { return try unroll(elements) }
    if case .opaque = sequence, let listing = machine.modelListing {
      return try listing.repeating(on: machine) { try unroll([Element(.opaque)]) }
    }
    if case .entries(let log) = sequence {
      return try Loop(machine) { [iteration] in try iteration(log.entries[$0]) }.run(over: .table(log.indices))
    }
    if case .allMaps(let shape) = sequence { return try summarize(unknowns.choose(shape)) }

    let set = if case .unordered(let set, _) = sequence { set } else { try sequence.table }
    let element = try unknowns.choose(set.key)
    isMember = try set.contains(element)
    multiplicity = try set.multiplicity(of: element, unknowns.variables, sequence.copies)
    if case .table = sequence, unknowns.variables.count == 1 { single = unknowns.variables[0] }
    range = single.flatMap { ConsecutiveNumbers($0, where: isMember) }

    guard let literals = single?.sort.literals else { return try summarize(element) }
    return try unroll(
      literals.map { literal in Element(element.mapped { at(literal, $0) }, if: at(literal, isMember)) })
  }

  private func at(_ element: Term, _ term: Term) -> Term { term.substituting(unknowns.variables, by: [element]) }
  /// Whether the loop has an iteration for a key. The keys of a map can lie outside the sort of the loop's range.
  private func hasIteration(_ key: Term) -> Term {
    (key.sort == single!.sort ? .yes : single!.sort.contains(key)) & at(key, isMember)
  }
  private func some(_ test: Term) -> Term { .exists(unknowns.variables, isMember & test) }
  private func isCarried(_ term: Term) -> Bool { term.first { $0.symbol.flatMap { carried[$0] } != nil } != nil }

  private func unroll(_ elements: [Element]) throws -> [Frame.Edge] {
    var exits: [Frame.Edge] = []
    for element in elements {
      guard element.unknowns.isEmpty else { throw Self.refusal }
      let runs = element.condition & !.any(exits.map(\.condition))
      let before = machine.memory
      if runs == .no { continue }
      let (again, left) = try machine.assuming(runs) { try iteration(element.value) }
      exits += left.map { $0.only(if: runs) }
      machine.memory = Machine.merge(again?.memory ?? before, if: element.condition, else: before)
    }
    return exits
  }

  private func summarize(_ element: Symbolic) throws -> [Frame.Edge] {
    let initial = machine.memory
    var start: [Int: Machine.Cell] = initial
    var changed: [Int] = []
    while true {
      machine.memory = start
      let ((again, exits), failure) = try machine.isolated { try iteration(element) }
      let end = again?.memory ?? start
      let known = changed.count + carried.count

      var next = start
      // Skip cells that had no value before the loop, since Swift lets neither later iterations nor later code read
      // them.
      for cell in start.keys.sorted() where end[cell] !== start[cell] && !initial[cell]!.value.isUndefined {
        guard let after = end[cell]?.value else { throw Self.refusal }
        if !changed.contains(cell) { changed.append(cell) }
        next[cell] = Machine.Cell(generalized(start[cell]!.value, after))
      }
      guard changed.count + carried.count == known else {
        start = next
        continue
      }

      guard exits.isEmpty || changed.isEmpty, unknowns.functions.isEmpty || exits.isEmpty && carried.isEmpty else {
        throw Self.refusal
      }
      machine.memory = initial
      for cell in changed {
        findOwnKeys(start[cell]!.value, end[cell]!.value)
        findCounters(start[cell]!.value, end[cell]!.value)
      }
      for cell in changed {
        machine.memory[cell] = Machine.Cell(try result(initial[cell]!.value, start[cell]!.value, end[cell]!.value))
      }

      let bounds = [failure.certain, failure.possible].map { resolved($0, at: single) }.map {
        isCarried($0) || !unknowns.functions.isEmpty && $0 != .no ? nil : some($0)
      }
      // An iteration that leaves the loop may come before the one that traps.
      var certain = bounds[0] ?? .no
      if certain != .no, !exits.isEmpty {
        certain = certain & !some(.any(exits.map(\.condition)) & !failure.certain)
      }
      machine.fail(if: certain, possibly: bounds[1] ?? .yes)
      return try leave(by: exits, initial)
    }
  }

  private func generalized(_ before: Symbolic, _ after: Symbolic) -> Symbolic {
    // Replace the array with a placeholder that contains unknowns, so that the loop is refused if an iteration reads
    // it.
    if case .array = before { return .array([Element(.opaque, for: Unknowns(variables: [.variable(.boolean)]))]) }
    return before.zipped(with: after) { old, new, keys in
      if let old, old == new ?? old || isCarried(old) { return old }
      let sort = new!.sort.bounds == nil ? new!.sort : .integer
      let symbol = Symbol("carried", keys.map(\.sort), sort)
      carried[symbol] = (keys, old ?? sort.first)
      return symbol(keys)
    }
  }

  private func findOwnKeys(_ before: Symbolic, _ after: Symbolic) {
    _ = before.zipped(with: after) { old, new, keys in
      if let single, let symbol = old?.symbol, carried[symbol] != nil {
        ownKeys[symbol] = keys.firstIndex {
          ($0.sort == single.sort || $0.sort.bounds != nil) && new?.separating($0, from: single) == old
        }
      }
      return .yes
    }
  }

  private func findCounters(_ before: Symbolic, _ after: Symbolic) {
    guard let single, range != nil else { return }

    _ = before.zipped(with: after) { old, new, keys in
      if let old, let new, let symbol = old.symbol, carried[symbol] != nil, symbol.sort == .integer,
        let summands = summands(in: new, after: old),
        summands.allSatisfy({ $0.amount.literal != nil && !$0.condition.free.contains(single) })
      {
        counters[symbol] = (keys, summands)
      }
      return .yes
    }
  }

  /// The value of a counter when the iteration for an element begins.
  private func counted(_ read: Term, before element: Term) -> Term {
    let (keys, summands) = counters[read.symbol!]!
    let iterations = element - range!.first
    return summands.reduce(initialValue(read)) { total, summand in
      let increased = LinearForm(total + summand.amount * iterations).term
      return summand.condition.substituting(keys, by: read.parts).choose(increased, else: total)
    }
  }

  private func initialValue(_ read: Term) -> Term {
    carried[read.symbol!]!.initial.substituting(carried[read.symbol!]!.keys, by: read.parts)
  }

  /// Replaces reads at an iteration's own key with their initial values, since no earlier iteration has written there.
  /// Also replaces reads of counters.
  private func resolved(_ term: Term, at element: Term?) -> Term {
    term.rewritten { read in
      if let symbol = read.symbol, counters[symbol] != nil, let element {
        return counted(read.with(read.parts.map { resolved($0, at: element) }), before: element)
      }
      guard let index = read.symbol.flatMap({ ownKeys[$0] }), read.parts[index] == element else { return nil }
      return initialValue(read.with(read.parts.map { resolved($0, at: element) }))
    }
  }

  private func result(_ initial: Symbolic, _ before: Symbolic, _ after: Symbolic) throws -> Symbolic {
    if case .array(let earlier) = before {
      guard carried.isEmpty, try after.elements.first === earlier[0] else { throw Self.refusal }
      return .array(try initial.elements + after.elements.dropFirst().map { $0.only(if: isMember, for: unknowns) })
    }
    return try before.zipped(with: after) { old, new, keys in
      guard let old, let symbol = old.symbol, carried[symbol] != nil else { return old ?? new! }
      if let range, counters[symbol] != nil {
        return range.isEmpty.choose(initialValue(old), else: counted(old, before: range.last + .number(1)))
      }

      let result =
        try ownKeys[symbol].map {
          hasIteration(keys[$0]).choose(resolved(at(keys[$0], new!), at: keys[$0]), else: initialValue(old))
        }
        ?? accumulated(old, resolved(new ?? old, at: single))
      guard !isCarried(result) else { throw Self.refusal }
      return result
    }
  }

  /// The final value of a term that every iteration can write. The term may only grow, shrink, be added to or be
  /// overwritten.
  private func accumulated(_ old: Term, _ new: Term) throws -> Term {
    let initial = initialValue(old)
    func independent(_ term: Term) throws -> Term {
      guard isCarried(term) else { return term }

      // A loop with a counter that writes at a key is probably appending to a log, so it gets more specific advice.
      guard !counters.isEmpty, !old.parts.isEmpty else { throw Self.refusal }
      throw Refusal(
        "this loop reads from a variable that it also changes; copy the value before the loop, "
          + "as in `let source = s.log[j]`, and read from the copy")
    }
    func write(_ term: Term) -> (condition: Term, value: Term?) {
      guard term.operation == .choose, isCarried(term) else { return term == old ? (.no, nil) : (.yes, term) }
      let test = term.parts[0]
      let one = write(term.parts[1])
      let other = write(term.parts[2])
      return (
        test.choose(one.condition, else: other.condition),
        (one.value ?? other.value).map { test.choose($0, else: other.value ?? $0) }
      )
    }

    if old.sort == .boolean {
      let stays = try independent(new.replacing(old, by: .yes))
      let comes = try independent(new.replacing(old, by: .no))
      if stays == .yes { return initial | some(comes) }
      if comes == .no { return initial & !some(!stays) }
    }

    if old.sort != .boolean, let summands = summands(in: new, after: old) {
      guard let multiplicity else { throw Copies.refusal }
      return summands.reduce(initial) {
        $0 + .sum(unknowns.variables, where: isMember & $1.condition, of: multiplicity.scaled(by: $1.amount))
      }
    }

    guard case (let condition, let value?) = write(new) else { return initial }
    if isCarried(condition) { return try limit(of: independent(value), writtenTo: old, if: condition) }
    if !counters.isEmpty, let writer = onlyElement(where: condition) {
      return (hasIteration(writer) & at(writer, condition)).choose(at(writer, try independent(value)), else: initial)
    }

    return some(condition).choose(
      try independent(value).free.isDisjoint(with: unknowns.variables)
        ? value : at(extreme(.greatest, condition), value), else: initial)
  }

  /// The only element that can satisfy a condition, such as "this iteration appends at index k".
  private func onlyElement(where condition: Term) -> Term? {
    let facts = condition.conjuncts.filter { !$0.free.contains(single!) }
    let rest = facts.reduce(condition) { $0.replacing($1, by: .yes) }
    return rest.conjuncts.compactMap { LinearForm.solution(of: $0, for: single!) }.first
  }

  /// The final value of a number that is only ever overwritten by larger numbers, or only by smaller ones.
  private func limit(of value: Term, writtenTo old: Term, if condition: Term) throws -> Term {
    let ifGreater = condition.replacing(old.isAtMost(value), by: .yes).replacing(value.isAtMost(old), by: .no)
    let ifLess = condition.replacing(old.isAtMost(value), by: .no).replacing(value.isAtMost(old), by: .yes)
    let rises = ifLess == .no
    let isOffered = ifLess == .no ? ifGreater : ifLess
    let initial = initialValue(old)
    guard rises || ifGreater == .no, !isCarried(isOffered), let (lower, upper) = value.interval else {
      throw Self.refusal
    }
    let number = Term.variable(.range(lower, upper))
    let limit = Term.bind(rises ? .greatest : .least, number, some(isOffered & value.equals(number)))
    return (some(isOffered) & (rises ? initial.isAtMost(limit) : limit.isAtMost(initial))).choose(limit, else: initial)
  }

  private struct Summand {
    var condition: Term
    var amount: Term
  }

  /// The amounts that an iteration adds to a number. Nil for any other change, or if the amounts depend on other
  /// iterations.
  private func summands(in new: Term, after old: Term) -> [Summand]? {
    if new == old { return [] }
    switch new.operation {
    case .add where !isCarried(new.parts[1]), .subtract where !isCarried(new.parts[1]):
      let last = Summand(condition: .yes, amount: .arithmetic(new.operation, .number(0), new.parts[1]))
      return summands(in: new.parts[0], after: old).map { $0 + [last] }
    case .add where !isCarried(new.parts[0]):
      let last = Summand(condition: .yes, amount: new.parts[0])
      return summands(in: new.parts[1], after: old).map { $0 + [last] }
    case .choose where !isCarried(new.parts[0]):
      guard let one = summands(in: new.parts[1], after: old), let other = summands(in: new.parts[2], after: old)
      else { return nil }
      // Merge equal amounts, so that a count remains a single count.
      let test = new.parts[0]
      let shared = zip(one, other).prefix { $0.amount == $1.amount }
      return shared.map { Summand(condition: test.choose($0.condition, else: $1.condition), amount: $0.amount) }
        + one.dropFirst(shared.count).map { Summand(condition: test & $0.condition, amount: $0.amount) }
        + other.dropFirst(shared.count).map { Summand(condition: !test & $0.condition, amount: $0.amount) }
    default: return nil
    }
  }

  /// The element of the first or last iteration in which a condition holds. The element must be a number, since only
  /// numbers have an order.
  private func extreme(_ binder: Term.Binder, _ condition: Term) throws -> Term {
    guard let single, single.sort.bounds != nil else { throw Self.refusal }
    return .bind(binder, single, isMember & condition)
  }

  private func leave(by exits: [Frame.Edge], _ initial: [Int: Machine.Cell]) throws -> [Frame.Edge] {
    let leaves = Term.any(exits.map(\.condition))
    func first(_ term: Term) throws -> Term {
      try term.free.isDisjoint(with: unknowns.variables) ? term : at(extreme(.least, leaves), term)
    }
    func rank(_ target: Int?) -> Int { target ?? -1 }
    let targets: [Int?] = Set(exits.map(\.target)).sorted { rank($0) < rank($1) }
    let merged: [Frame.Edge] = targets.map { target in Frame.Edge.merge(exits.filter { $0.target == target })! }
    return try merged.map { edge in
      Frame.Edge(
        target: edge.target, condition: try some(leaves) & (merged.count == 1 ? .yes : first(edge.condition)),
        arguments: try edge.arguments.map { try $0.mapped(first) },
        memory: try Machine.merge(initial, edge.memory.filter { initial[$0.key] != nil }) { try $1.mapped(first) })
    }
  }
}
