// Most counts are only compared with a threshold. Such a comparison can be encoded as a relation: "this set is large".
// Whether large sets intersect then depends only on their thresholds, so the solver needs almost no arithmetic.
// (Berkovits et al., "Verification of Threshold-Based Distributed Algorithms by Decomposition to Decidable Logics",
// 2019.)
extension Encoding {
  /// The relation which says that a set has at least `least` elements.
  struct Threshold {
    let set: Lifted
    let least: Term
  }

  /// A set that reaches its threshold, or the complement of one that does not.
  private struct Quorum {
    let threshold: Threshold
    let isReached: Bool

    /// The maximum number of elements that are not in the quorum.
    var missing: Term { isReached ? threshold.set.element.size! - threshold.least : threshold.least - .number(1) }
  }

  /// Rewrites a comparison as a conjunction of threshold tests. It must compare a count, or a multiple of one, with a
  /// number that has no variables.
  private func tests(in comparison: Term) -> [(count: Term, least: Term, isReached: Bool)]? {
    guard [.equal, .atMost].contains(comparison.operation), let side = comparison.parts.firstIndex(where: \.hasCounts),
      case let limit = comparison.parts[1 - side],
      limit.free.isEmpty, !limit.hasCounts, case let multiple = comparison.parts[side]
    else { return nil }
    let factors = multiple.operation == .multiply ? multiple.parts : [multiple, .number(1)]
    guard let count = factors.first(where: { $0.operation == .bind(.count) }),
      let factor = factors.first(where: { $0.literal ?? 0 > 0 })
    else { return nil }
    return [false, true].filter { comparison.operation == .equal || $0 == (side == 1) }.map { isReached in
      let below = limit - .number(isReached ? 1 : 0)
      return (count, (factor.literal == 1 ? below : .arithmetic(.divide, below, factor)) + .number(1), isReached)
    }
  }

  func thresholdText(_ comparison: Term) -> String? {
    tests(in: comparison).map { call("and true", $0.map { $2 ? reaches($0, $1) : "(not \(reaches($0, $1)))" }) }
  }

  /// The polarities in which each threshold relation occurs in the formulas: positive, negative or both. A relation is
  /// keyed by its meaning.
  private func polarities(in formulas: [Term]) -> [[Term]: Set<Bool>] {
    var found: [[Term]: Set<Bool>] = [:]
    var seen: [Term: Set<Bool>] = [:]
    func visit(_ term: Term, _ sign: Bool) {
      guard term.hasCounts, seen[term, default: []].insert(sign).inserted else { return }
      for test in tests(in: term) ?? [] {
        found[[test.least, abstracted(test.count).pattern], default: []].insert(test.isReached == sign)
      }
      for (index, part) in term.parts.enumerated() {
        let keepsSign = [.and, .bind(.exists)].contains(term.operation) || term.operation == .choose && index > 0
        if term.operation != .not { visit(part, sign) }
        if !keepsSign { visit(part, !sign) }
      }
    }
    for formula in formulas { visit(formula, true) }
    return found
  }

  private func reaches(_ count: Term, _ least: Term) -> String {
    let (pattern, parameters, arguments) = abstracted(count)
    if let known = thresholds.first(where: { $0.set.pattern == pattern && $0.least == least }) {
      return call(known.set.name, arguments.map(text))
    }
    let set = Lifted(name: "large\(thresholds.count)", variables: parameters, pattern: pattern)
    thresholds.append(Threshold(set: set, least: least))
    declare(set.name, parameters, meaning: .make(.atMost, [least, pattern], .boolean))
    let (element, body) = cache.opened(pattern)
    for (suffix, test) in [("in", body), ("out", !body)] {
      _ = define(parameters + [element], .boolean, text(element.sort.contains(element) & test), as: set.name + suffix)
    }
    return call(set.name, arguments.map(text))
  }

  func relateThresholds(in formulas: [Term]) {
    let signs = thresholds.isEmpty ? [:] : polarities(in: formulas)
    let quorums = thresholds.flatMap { threshold in
      [true, false].filter { signs[[threshold.least, threshold.set.pattern]]?.contains($0) ?? true }.map {
        Quorum(threshold: threshold, isReached: $0)
      }
    }

    // Each intersection axiom introduces an element, and instantiating the premises for it yields more large sets. A
    // directed query limits this growth by concentrating on the sets in its last formula.
    let goals = style.isDirected ? polarities(in: formulas.suffix(1)) : nil
    func isWanted(_ quorum: Quorum) -> Bool {
      goals == nil || goals?[[quorum.threshold.least, quorum.threshold.set.pattern]] != nil
    }

    for (index, one) in quorums.enumerated() {
      if one.isReached || isWanted(one) { intersect([one]) }
      // It rarely matters that two sets both miss the same threshold.
      for other in quorums[index...]
      where one.isReached || other.isReached || one.threshold.least != other.threshold.least {
        guard isWanted(one) || isWanted(other) else { continue }
        intersect([one, other])
        // The third set must be a fixed one, such as the set of correct nodes.
        for third in quorums where one.isReached && other.isReached && third.threshold.set.variables.isEmpty {
          intersect([one, other, third])
        }
      }
    }
  }

  private func intersect(_ quorums: [Quorum]) {
    let sets = quorums.map(\.threshold.set)
    guard sets.allSatisfy({ $0.element == sets[0].element }) else { return }
    let names = sets.enumerated().map { index, set in set.parameters.indices.map { "p\(index)_\($0)" } }
    let atoms = zip(sets, names).map { call($0.name, $1) }
    let areLarge = zip(quorums, atoms).map { $0.isReached ? $1 : "(not \($1))" }
    let tests = zip(quorums, names).map { call($0.threshold.set.name + ($0.isReached ? "in" : "out"), $1 + ["e"]) }
    let claim =
      "(=> \(call("and true", areLarge)) (exists \(list(["e"], [sets[0].element])) \(call("and true", tests))))"
    let leaveOne = !sets[0].element.size!.isAtMost(quorums.map(\.missing).reduce(.number(0), +))
    let axiom =
      "(=> \(text(leaveOne)) \(forAll(names.flatMap { $0 }, sets.flatMap(\.parameters), claim, triggers: atoms)))"
    axioms[sets.count < 3 ? .pairs : .triples, default: []].append(axiom)
  }
}
