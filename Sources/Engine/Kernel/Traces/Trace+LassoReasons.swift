import DistCheckRuntime
import DistCheckTemporal

/// The states of a behaviour that returns to an earlier state after its last one.
struct Lasso {
  let states: [[UInt64]]
  let loop: Range<Int>

  init(_ states: [[UInt64]], loop start: Int) {
    let isClosed = states.count > start + 1 && states.last == states[start]
    self.states = isClosed ? states.dropLast() : states
    loop = min(start, self.states.count)..<self.states.count
  }

  func next(after position: Int) -> Int { position + 1 < states.count ? position + 1 : loop.lowerBound }

  /// The value of a formula at each position, given the atoms that are true there.
  func values(of formula: LTL, _ letters: [UInt64]) -> [Bool] {
    func values(_ formula: LTL) -> [Bool] { self.values(of: formula, letters) }
    // Two passes from the end reach the fixed point, because the second begins with the value at the start of the loop.
    func fixedPoint(from start: Bool, _ left: LTL, _ right: LTL, _ step: (Bool, Bool, _ later: Bool) -> Bool) -> [Bool]
    {
      let left = values(left)
      let right = values(right)
      var result = [Bool](repeating: start, count: states.count)
      for position in [states.indices.reversed(), states.indices.reversed()].joined() {
        result[position] = step(left[position], right[position], result[next(after: position)])
      }
      return result
    }

    switch formula {
    case .constant(let value): return letters.map { _ in value }
    case .atom(let atom): return letters.map { $0 >> UInt64(atom) & 1 == 1 }
    case .not(let inner): return values(inner).map(!)
    case .and(let left, let right): return zip(values(left), values(right)).map { $0 && $1 }
    case .or(let left, let right): return zip(values(left), values(right)).map { $0 || $1 }
    case .next(let inner):
      let later = values(inner)
      return states.indices.map { later[next(after: $0)] }
    case .until(let left, let right): return fixedPoint(from: false, left, right) { $1 || $0 && $2 }
    case .release(let left, let right): return fixedPoint(from: true, left, right) { $1 && ($0 || $2) }
    }
  }
}

// Explains a liveness counterexample in two stages. First, it finds a condition of the property that would fix the
// behaviour if it had one value throughout the loop. Then it finds the fields that keep the condition from having it.
extension Trace {
  private static var walkLength: Int { 100 }
  private static var walkCount: Int { 40 }

  func reasons(against property: TemporalProperty, named name: String, _ lasso: Lasso, _ system: TransitionSystem)
    -> [String]
  {
    let states = lasso.states
    let evaluated = unlessFailing {
      evaluating { states.indices.map { property.letter(states[$0], states[lasso.next(after: $0)]) } }
    }
    guard !lasso.loop.isEmpty, let letters = evaluated, !lasso.values(of: property.formula, letters)[0] else {
      return []
    }

    // The goal of a property comes after its premise, and is the better explanation.
    for wanted in [true, false] {
      for case (let atom, .state(let holds)) in property.atoms.enumerated().reversed() {
        let bit: UInt64 = 1 << UInt64(atom)
        var fixed = letters
        for position in lasso.loop { fixed[position] = wanted ? letters[position] | bit : letters[position] & ~bit }
        guard lasso.values(of: property.formula, fixed)[0],
          let position = lasso.loop.last(where: { fixed[$0] != letters[$0] })
        else { continue }
        let found = reasons(at: position, of: lasso, against: name, system) { holds($0) == wanted }
        if !found.isEmpty { return found }
      }
    }
    return []
  }

  private func reasons(
    at position: Int, of lasso: Lasso, against name: String, _ system: TransitionSystem,
    _ holds: @escaping (UnsafeRawPointer) -> Bool
  ) -> [String] {
    // The values that the behaviour is waiting for seldom occur in it.
    let goal = Self.state(where: holds, near: lasso.states, system)
    let trial = Counterfactuals(system, of: lasso.states[position], among: lasso.states + [goal].compactMap(\.self))
    defer { trial.end() }

    var parts = trial.decisiveParts(holds)
    let commonGoal = parts.isEmpty ? goal : nil
    if parts.isEmpty { parts = goal.map { trial.partsToChange(toward: $0, holds) } ?? trial.stuckParts(holds) }
    guard let (texts, areTrue) = trial.texts(of: parts, against: name, toward: commonGoal, holds) else { return [] }

    let isLasting = lasso.loop.allSatisfy { areTrue(lasso.states[$0]) }
    return because(texts, isOver: false).map {
      $0 + (isLasting ? " forever" : " after step \(position + 1), which repeats forever")
    }
  }

  /// A state that satisfies a condition, from the behaviour itself or from random walks with a fixed seed.
  private static func state(
    where holds: @escaping (UnsafeRawPointer) -> Bool, near states: [[UInt64]], _ system: TransitionSystem
  ) -> [UInt64]? {
    let scan = SuccessorScan(system)
    let limit = EvaluationLimit(.seconds(1))
    defer {
      limit.end()
      scan.deallocate()
    }
    return unlessFailing {
      if let known = states.last(where: { state in evaluating { holds(state) } }) { return known }
      for walk in 0..<walkCount {
        var random = RandomSource(seed: 0, walk: walk)
        var state = states[(states.count - 1) * (walkCount - walk) / walkCount]
        for _ in 0..<walkLength where !limit.isReached {
          let steps = scan.steps(from: state).filter { step in
            step.target != state && evaluating { system.isWithinConstraint(step.target) }
          }
          guard !steps.isEmpty else { break }
          state = system.canonical(steps[random.below(steps.count)].target)
          if evaluating({ holds(state) }) { return state }
        }
      }
      return nil
    }
  }
}

extension Counterfactuals {
  /// The parts that can each make a predicate true with a value that no known state gives them.
  fileprivate func stuckParts(_ holds: @escaping (UnsafeRawPointer) -> Bool) -> [Int] {
    parts.indices.filter { index in
      let part = parts[index]
      return part.layout.size > 0 && part.layout.samples.contains { isTrue([(part, $0)], holds) }
    }
  }

  /// A minimal set of parts that together make a predicate true, if they take their values from another state.
  fileprivate func partsToChange(toward goal: [UInt64], _ holds: @escaping (UnsafeRawPointer) -> Bool) -> [Int] {
    var needed = parts.indices.filter { bytes(of: parts[$0], in: goal) != bytes(of: parts[$0], in: own) }
    for index in needed {
      let rest = needed.filter { $0 != index }
      if isTrue(rest.map { (parts[$0], bytes(of: parts[$0], in: goal)) }, holds) { needed = rest }
    }
    return needed
  }
}
