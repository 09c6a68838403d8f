/// Anderson acceleration (Anderson 1965; Walker and Ni 2011). The next guess is the combination of recent iterates that
/// minimises the residual. The guess still has to be verified, but it saves many sweeps when convergence is slow.
struct Extrapolation {
  private static let memory = 6
  /// The differences between successive iterates, and between their residuals.
  private var results: [[Double]] = []
  private var changes: [[Double]] = []
  /// The scalar products of `changes`.
  private var products = [Double](repeating: 0, count: memory * memory)
  private var last: (result: [Double], change: [Double])?
  private var count = 0

  /// - Parameter result: The result of applying the iteration to the guess.
  mutating func next(after guess: [Double], _ result: [Double]) -> [Double] {
    let change = Self.difference(result, guess)
    defer { last = (result, change) }
    guard let last else { return result }

    let slot = count % Self.memory
    if slot == results.count {
      results.append([])
      changes.append([])
    }
    results[slot] = Self.difference(result, last.result)
    changes[slot] = Self.difference(change, last.change)
    count += 1

    for other in changes.indices {
      let product = Self.product(changes[slot], changes[other])
      products[slot * Self.memory + other] = product
      products[other * Self.memory + slot] = product
    }

    var next = result
    next.withUnsafeMutableBufferPointer { next in
      for (factor, difference) in zip(factors(changes.map { Self.product($0, change) }), results) where factor.isFinite
      {
        difference.withUnsafeBufferPointer { for state in next.indices { next[state] -= factor * $0[state] } }
      }
      for state in next.indices where !(next[state] > 0) { next[state] = result[state] }
    }
    return next
  }

  /// Solves the least-squares problem by Gaussian elimination on the normal equations. A slightly enlarged diagonal
  /// keeps them solvable.
  private func factors(_ right: [Double]) -> [Double] {
    var rows = right.indices.map { row in
      right.indices.map { products[row * Self.memory + $0] * ($0 == row ? 1 + 1e-12 : 1) } + [right[row]]
    }
    for pivot in rows.indices {
      for row in rows.indices where row != pivot {
        let factor = rows[row][pivot] / rows[pivot][pivot]
        for column in rows[row].indices { rows[row][column] -= factor * rows[pivot][column] }
      }
    }
    return rows.indices.map { rows[$0][right.count] / rows[$0][$0] }
  }

  private static func difference(_ a: [Double], _ b: [Double]) -> [Double] {
    Array(unsafeUninitializedCapacity: a.count) { difference, count in
      for index in a.indices { difference[index] = a[index] - b[index] }
      count = a.count
    }
  }

  private static func product(_ a: [Double], _ b: [Double]) -> Double {
    var sum = 0.0
    for index in a.indices { sum += a[index] * b[index] }
    return sum
  }
}
