import DistCheckProbability
import TestSupport

/// A Markov decision process as nested arrays.
struct PlainModel {
  struct Choice {
    var branches: [(target: Int, weight: Rational)]
    var reward: Rational = 0
    var time: Rational = 1
  }

  var states: [[Choice]]

  init(_ states: [[Choice]]) { self.states = states }

  init(chain: [[(target: Int, weight: Rational)]], rewards: [Rational]? = nil) {
    states = chain.indices.map { [Choice(branches: chain[$0], reward: rewards?[$0] ?? 0)] }
  }

  /// A random model with many loops, end components and choices without a reward. Some models are stiff, and some have
  /// states that behave alike.
  init(states count: Int, choices: Int, hasRates: Bool = false, using random: inout SplitMix64) {
    let isStiff = random.chance(0.2)
    states = (0..<count).map { state in
      (0..<Int.random(in: 1...choices, using: &random)).map { _ in
        let parts = (0..<Int.random(in: 1...3, using: &random)).map { _ in
          isStiff && random.chance(0.4) ? 1_000_000_000 : Int.random(in: 1...3, using: &random)
        }
        let sum = hasRates ? 2 : parts.reduce(0, +)
        return Choice(
          branches: parts.map {
            (random.chance(0.15) ? state : Int.random(in: 0..<count, using: &random), Rational($0, sum))
          },
          reward: random.chance(0.5) ? 0 : Rational(Int.random(in: 1...4, using: &random), 3),
          time: Rational(Int.random(in: 0...5, using: &random)))
      }
    }
    if random.chance(0.6) { states[count - 1] = [Choice(branches: [(count - 1, 1)])] }
    if count > 2 && random.chance(0.3) { states[1] = states[2] }
  }

  var model: MarkovModel {
    var model = MarkovModel()
    for choices in states {
      for choice in choices {
        for (target, weight) in choice.branches {
          model.append(.init(to: target, weight: model.numbers.index(of: weight)))
        }
        model.endChoice()
      }
      model.endState()
    }
    return model
  }

  var rewards: Rewards { Rewards(states.joined().map(\.reward)) }
  var times: Rewards { Rewards(states.joined().map(\.time)) }

  func goal(_ goals: Int...) -> [Bool] { states.indices.map(goals.contains) }

  /// The Markov chain of each memoryless scheduler.
  var chains: [PlainChain] {
    states.reduce([[Choice]()]) { chains, choices in chains.flatMap { chain in choices.map { chain + [$0] } } }
      .map(PlainChain.init)
  }

  func chain(of scheduler: [Int32]) -> PlainChain {
    let all = Array(states.joined())
    return PlainChain(rows: scheduler.map { all[Int($0)] })
  }
}

/// A Markov chain that is solved by textbook Gaussian elimination on a dense matrix.
struct PlainChain {
  var rows: [PlainModel.Choice]

  func successors(of state: Int, until stop: [Bool]? = nil) -> Set<Int> {
    var found: Set<Int> = [state]
    var open: [Int] = [state]
    while let next = open.popLast() {
      if stop?[next] ?? false { continue }
      for (target, _) in rows[next].branches where found.insert(target).inserted { open.append(target) }
    }
    return found
  }

  /// Solves `Σ weight · (x[s] − x[t]) = constant(s)` in the states without a fixed value.
  private func solve(fixed: (Int) -> Rational?, constant: (Int) -> Rational) -> [Rational] {
    Self.gauss(
      rows.indices.map { state in
        var row = [Rational](repeating: 0, count: rows.count + 1)
        if let value = fixed(state) {
          row[state] = 1
          row[rows.count] = value
          return row
        }
        for (target, weight) in rows[state].branches {
          row[state] = row[state] + weight
          row[target] = row[target] - weight
        }
        row[rows.count] = constant(state)
        return row
      })
  }

  private static func gauss(_ augmented: [[Rational]]) -> [Rational] {
    var matrix = augmented
    for column in matrix.indices {
      matrix.swapAt(column, matrix.indices.first { $0 >= column && matrix[$0][column] != 0 }!)
      for row in matrix.indices where row != column && matrix[row][column] != 0 {
        let factor = matrix[row][column] / matrix[column][column]
        matrix[row] = zip(matrix[row], matrix[column]).map { $0 - factor * $1 }
      }
    }
    return matrix.indices.map { matrix[$0][matrix.count] / matrix[$0][$0] }
  }

  func probabilities(of goal: [Bool]) -> [Rational] {
    solve {
      goal[$0] ? 1 : successors(of: $0).contains { goal[$0] } ? nil : 0
    } constant: { _ in
      0
    }
  }

  /// The expected reward from each state until the goal, or nil if it is infinite.
  func expected(until goal: [Bool]) -> [Rational?] {
    let chances = probabilities(of: goal)
    let values = solve {
      goal[$0] || chances[$0] != 1 ? 0 : nil
    } constant: {
      rows[$0].reward
    }
    return rows.indices.map { chances[$0] == 1 ? values[$0] : nil }
  }

  /// The long-run average reward, or nil if the run may stay forever in states that take no time.
  func average(from start: Int, usesTimes: Bool) -> Rational? {
    let recurrent = successors(of: start).filter { state in
      successors(of: state).allSatisfy { successors(of: $0).contains(state) }
    }
    var sum: Rational = 0
    for members in Set(recurrent.map { successors(of: $0).sorted() }) {
      // The balance equations. The first is replaced by the condition that the probabilities sum to 1.
      var matrix = members.map { _ in [Rational](repeating: 0, count: members.count + 1) }
      for (index, state) in members.enumerated() {
        for (target, weight) in rows[state].branches {
          let row = members.firstIndex(of: target)!
          matrix[row][index] = matrix[row][index] + weight
          matrix[index][index] = matrix[index][index] - weight
        }
      }
      matrix[0] = matrix[0].map { _ in 1 }
      let shares = zip(members, Self.gauss(matrix))
      let time: Rational = shares.reduce(0) { $0 + $1.1 * (usesTimes ? rows[$1.0].time : 1) }
      if time == 0 { return nil }
      let earned: Rational = shares.reduce(0) { $0 + $1.1 * rows[$1.0].reward }
      sum = sum + probabilities(of: rows.indices.map(members.contains))[start] * earned / time
    }
    return sum
  }
}
