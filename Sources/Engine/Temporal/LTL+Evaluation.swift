extension LTL {
  /// The value of the formula on the infinite word that begins with `stem` and repeats `loop` forever.
  ///
  /// The evaluation computes fixpoints over the positions of the lasso, without an automaton. `until` is the least
  /// solution of its expansion law, and `release` is the greatest.
  ///
  /// - Parameters:
  ///   - stem: Letters, as masks of the atoms that are true: atom k is bit k.
  ///   - loop: The letters of the loop. There must be at least one.
  /// - Complexity: The size of the formula times the length of the lasso.
  @usableFromInline
  package func holds(stem: [UInt64], loop: [UInt64]) -> Bool {
    precondition(!loop.isEmpty, "a lasso must have a loop")
    return values(on: stem + loop, restart: stem.count)[0]
  }

  /// The value of a formula without temporal operators, which depends only on the first letter.
  @usableFromInline
  package func value(_ letter: UInt64) -> Bool {
    switch self {
    case .constant(let value): value
    case .atom(let atom): letter >> UInt64(atom) & 1 == 1
    case .not(let formula): !formula.value(letter)
    case .and(let left, let right): left.value(letter) && right.value(letter)
    case .or(let left, let right): left.value(letter) || right.value(letter)
    case .next, .until, .release: preconditionFailure("unexpected temporal operator")
    }
  }

  /// The value at each position. The position after the last one is `restart`.
  private func values(on letters: [UInt64], restart: Int) -> [Bool] {
    switch self {
    case .constant(let value): return letters.map { _ in value }
    case .atom(let atom): return letters.map { $0 >> UInt64(atom) & 1 == 1 }
    case .not(let formula): return formula.values(on: letters, restart: restart).map(!)
    case .and(let left, let right):
      let left = left.values(on: letters, restart: restart)
      let right = right.values(on: letters, restart: restart)
      return zip(left, right).map { $0 && $1 }
    case .or(let left, let right):
      let left = left.values(on: letters, restart: restart)
      let right = right.values(on: letters, restart: restart)
      return zip(left, right).map { $0 || $1 }
    case .next(let formula):
      let values = formula.values(on: letters, restart: restart)
      return values.dropFirst() + [values[restart]]
    case .until(let left, let right):
      let left = left.values(on: letters, restart: restart)
      let right = right.values(on: letters, restart: restart)
      return fixpoint(from: false, letters.count, restart) { right[$0] || left[$0] && $1 }
    case .release(let left, let right):
      let left = left.values(on: letters, restart: restart)
      let right = right.values(on: letters, restart: restart)
      return fixpoint(from: true, letters.count, restart) { right[$0] && (left[$0] || $1) }
    }
  }

  /// Computes a fixpoint in two backward sweeps. The first settles the value at the start of the loop, and the second
  /// settles the rest.
  private func fixpoint(from value: Bool, _ count: Int, _ restart: Int, _ law: (Int, Bool) -> Bool) -> [Bool] {
    var values = [Bool](repeating: value, count: count)
    for _ in 0..<2 {
      for position in (0..<count).reversed() {
        values[position] = law(position, values[position + 1 < count ? position + 1 : restart])
      }
    }
    return values
  }
}
