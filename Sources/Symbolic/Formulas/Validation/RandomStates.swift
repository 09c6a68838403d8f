import DistCheckKernel
import DistCheckRuntime

/// States that need not be reachable: random ones, and mixtures of states that were reached.
///
/// The same states are generated in every run, so that any difference is reproducible.
package struct RandomStates {
  private let formulas: SystemFormulas
  private let evaluation: ColumnEvaluation
  private let bytes: [UnsafePointer<UInt8>]
  private let ordering: ListOrdering?
  private var random = RandomSource(seed: 0, walk: 0)
  private var made: [[UInt64]] = []

  package init(_ formulas: SystemFormulas) {
    self.formulas = formulas
    let evaluation = ColumnEvaluation(of: formulas.state.bytes, formulas.terms)
    self.evaluation = evaluation
    bytes = formulas.state.bytes.map { evaluation.bytes(of: $0) }
    ordering = ListOrdering.of(formulas.system.layout)
  }

  /// `reached` has the reachable states to start from. Pass the same states in every call.
  package mutating func next(from reached: [[UInt64]]) -> [UInt64] {
    if made.isEmpty { make(from: reached) }
    return made.removeLast()
  }

  private mutating func make(from reached: [[UInt64]]) {
    var values = [UInt64](repeating: 0, count: formulas.terms.variables.count)
    var others = values
    let ranges = formulas.terms.variables.map { formulas.terms.facts(of: $0.term) }

    for row in 0..<ColumnEvaluation.height {
      formulas.state.read(reached[random.below(reached.count)], into: &values)
      formulas.state.read(reached[random.below(reached.count)], into: &others)
      // The share of variables to randomise, from almost none to all.
      let change = [0.02, 0.1, 0.5, 1][random.below(4)]
      for number in values.indices {
        if random.below(2) == 0 { values[number] = others[number] }
        if random.fraction() < change {
          let low = ranges[number].low
          let high = ranges[number].high
          values[number] = high - low == .max ? random.next() : low + random.next() % (high - low + 1)
          // A number drawn from a wide range is rarely small, so favour small values explicitly.
          if high > 64, random.below(2) == 0 { values[number] = max(low, values[number] % 8) }
        }
      }
      evaluation.set(values, row: row)
    }

    evaluation.run()
    made = (0..<ColumnEvaluation.height).map { row in
      var result = [UInt64](repeating: 0, count: formulas.system.layout.words)
      result.withUnsafeMutableBytes { buffer in
        for (index, byte) in bytes.enumerated() { buffer[index] = byte[row] }
        ordering?.apply(buffer.baseAddress!)
      }
      return formulas.system.canonical(result)
    }
  }
}
