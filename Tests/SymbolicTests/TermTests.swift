import TestSupport
import Testing

@testable import DistCheckFormulas
@testable import DistCheckReductions

/// Tests term simplification by comparing random terms with the same calculation on plain integers.
///
/// The inner loops record an issue themselves, because millions of `#expect` calls would take most of the time.
@Suite(.timed) struct TermTests {
  /// A term, and its values for some assignments of the variables.
  private struct Pair {
    var term: Term
    var values: [UInt64]
  }

  /// Evaluating all samples at once gives the same values. This runs twice, because columns are reused.
  private func checkColumns(_ terms: Terms, _ pairs: [Int: [Pair]], _ variables: [[UInt64]]) {
    let roots = pairs.flatMap { width, pairs in
      pairs.flatMap { pair in
        stride(from: 0, to: width, by: 8).map { place in
          (terms.extract(pair.term, from: place, width: min(8, width)), pair.values.map { $0 >> UInt64(place) & 0xFF })
        }
      }
    }
    let columns = ColumnEvaluation(of: roots.map(\.0), terms)
    for _ in 0..<2 {
      for (row, values) in variables.enumerated() { columns.set(values, row: row) }
      columns.run()
      for (term, values) in roots {
        let bytes = columns.bytes(of: term)
        var row = 0
        for value in values {
          if UInt64(bytes[row]) != value { Issue.record("\(terms.node(term)) is not \(value) in row \(row)") }
          row += 1
        }
      }
    }
  }

  /// Evaluating the terms as a circuit gives the same values. Each sample is one bit of a node's word.
  private func checkCircuit(_ terms: Terms, _ pairs: [Pair], _ variables: [[UInt64]]) throws {
    let circuit = Circuit(inputCount: 64 * terms.variables.count)
    var blaster = BitBlaster(terms, circuit)
    for (number, variable) in terms.variables.enumerated() {
      blaster.define(variable.term, as: (0..<terms.width(variable.term)).map { circuit.input(64 * number + $0) })
    }
    let bits = try pairs.map { try blaster.bits(of: $0.term) }
    var words = [UInt64](repeating: 0, count: circuit.gates.count)
    for (sample, values) in variables.enumerated() {
      for input in 0..<circuit.inputCount {
        words[circuit.input(input).node] |= (values[input / 64] >> UInt64(input % 64) & 1) << UInt64(sample)
      }
    }
    func word(_ literal: Circuit.Literal) -> UInt64 { literal.isNegated ? ~words[literal.node] : words[literal.node] }
    for node in circuit.cone(of: Array(bits.joined())) {
      let gate = circuit.gates[node]
      words[node] = word(gate.test) & word(gate.yes) | ~word(gate.test) & word(gate.no)
    }
    for (pair, bits) in zip(pairs, bits) {
      let values = variables.indices.map { sample in
        bits.reversed().reduce(0) { $0 << 1 | word($1) >> UInt64(sample) & 1 }
      }
      #expect(values == pair.values, "\(terms.node(pair.term))")
    }
  }

  @Test(arguments: 1...Scale.size(small: 12, ci: 400))
  func simplifiedRightly(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    let terms = Terms()
    let samples = 24
    var pairs: [Int: [Pair]] = [:]
    var variables: [[UInt64]] = Array(repeating: [], count: samples)
    for (width, high) in [(1, UInt64(1)), (8, 2), (8, 255), (64, 511), (64, .max)] {
      let term = terms.variable("v", width: width, 0...high)
      let values = (0..<samples).map { _ in UInt64.random(in: 0...high, using: &random) }
      for (sample, value) in values.enumerated() { variables[sample].append(value) }
      pairs[width, default: []].append(Pair(term: term, values: values))
    }
    for width in [1, 8, 64] {
      for value in [UInt64(0), 1, 3, .max] {
        let value = value & Facts.mask(width)
        pairs[width]!.append(
          Pair(term: terms.constant(value, width), values: Array(repeating: value, count: samples)))
      }
    }
    for _ in 0..<120 {
      let width = [1, 8, 64].randomElement(using: &random)!
      let a = pairs[width]!.randomElement(using: &random)!
      let b = pairs[width]!.randomElement(using: &random)!
      let test = pairs[1]!.randomElement(using: &random)!
      func add(_ term: Term, _ value: (Int) -> UInt64) {
        let width = terms.width(term)
        pairs[width]!.append(Pair(term: term, values: (0..<samples).map { value($0) & Facts.mask(width) }))
      }
      switch Int.random(in: 0..<16, using: &random) {
      case 0: add(terms.not(a.term)) { ~a.values[$0] }
      case 1: add(terms.and(a.term, b.term)) { a.values[$0] & b.values[$0] }
      case 2: add(terms.or(a.term, b.term)) { a.values[$0] | b.values[$0] }
      case 3: add(terms.xor(a.term, b.term)) { a.values[$0] ^ b.values[$0] }
      case 4: add(terms.add(a.term, b.term)) { a.values[$0] &+ b.values[$0] }
      case 5: add(terms.subtract(a.term, b.term)) { a.values[$0] &- b.values[$0] }
      case 6 where width > 1: add(terms.multiply(a.term, b.term)) { a.values[$0] &* b.values[$0] }
      case 7: add(terms.equal(a.term, b.term)) { a.values[$0] == b.values[$0] ? 1 : 0 }
      case 8: add(terms.less(a.term, b.term)) { a.values[$0] < b.values[$0] ? 1 : 0 }
      case 9:
        add(terms.lessSigned(a.term, b.term)) {
          Terms.signed(a.values[$0], width) < Terms.signed(b.values[$0], width) ? 1 : 0
        }
      case 10: add(terms.choose(test.term, a.term, b.term)) { test.values[$0] == 1 ? a.values[$0] : b.values[$0] }
      case 11 where width == 8: add(terms.zeroExtend(a.term, to: 64)) { a.values[$0] }
      case 12 where width == 8:
        add(terms.signExtend(a.term, to: 64)) { UInt64(bitPattern: Terms.signed(a.values[$0], 8)) }
      case 13 where width == 64:
        let place = Int.random(in: 0..<56, using: &random)
        add(terms.extract(a.term, from: place, width: 8)) { a.values[$0] >> UInt64(place) }
      case 14 where width > 1:
        let places = UInt64.random(in: 0..<UInt64(width), using: &random)
        add(terms.shiftLeft(a.term, terms.constant(places, width))) { a.values[$0] << places }
        add(terms.shiftRight(a.term, terms.constant(places, width))) { a.values[$0] >> places }
      case 15 where width == 64: add(terms.count(.population, a.term)) { UInt64(a.values[$0].nonzeroBitCount) }
      default: break
      }
    }

    let all = Array(pairs.values.joined())
    var evaluation = Evaluation(of: all.map(\.term), terms)
    for sample in 0..<samples {
      evaluation.run(variables[sample])
      for pair in all {
        let value = evaluation[pair.term]
        if value != pair.values[sample] { Issue.record("\(terms.node(pair.term)) is \(value) in sample \(sample)") }
        if !terms.facts(of: pair.term).contains(value) {
          Issue.record("the facts of \(terms.node(pair.term)) exclude \(value)")
        }
      }
    }

    checkColumns(terms, pairs, variables)
    if seed <= Scale.size(small: 3, ci: 40, nightly: 400) { try checkCircuit(terms, all, variables) }
    checkConditions(terms, pairs, samples: samples, &random)
  }

  /// A path condition holds whenever its path is taken, and merged paths can still be distinguished.
  private func checkConditions(_ terms: Terms, _ pairs: [Int: [Pair]], samples: Int, _ random: inout SplitMix64) {
    let assignments = (0..<samples).map { variables(of: terms, pairs, $0) }
    let truths = pairs[1]!
    let numbers = pairs[64]! + pairs[8]!

    for _ in 0..<30 {
      let tests = (0..<4).map { _ in truths.randomElement(using: &random)! }
      // A function that branches at the first test, and again at the second, has three paths.
      let decisions = [[(0, true)], [(0, false), (1, true)], [(0, false), (1, false)]]
      let known = PathCondition().adding(tests[2].term, terms)?.adding(tests[3].term, terms)
      guard let known else { continue }

      var paths: [(number: Int, condition: PathCondition)] = []
      for (number, branches) in decisions.enumerated() {
        var path: PathCondition? = known
        for (test, value) in branches {
          let term = value ? tests[test].term : terms.not(tests[test].term)
          path = path.flatMap { $0.decides(term, terms) == false ? nil : $0.adding(term, terms) }
        }
        if let path { paths.append((number, path)) }
      }

      func taken(_ sample: Int) -> Int? {
        guard tests[2].values[sample] == 1, tests[3].values[sample] == 1 else { return nil }
        return tests[0].values[sample] == 1 ? 0 : tests[1].values[sample] == 1 ? 1 : 2
      }

      for (number, condition) in paths {
        let samplesOnPath = (0..<samples).filter { taken($0) == number }
        for pair in numbers {
          let facts = condition.facts(of: pair.term, terms)
          for sample in samplesOnPath where pair.values[sample] < facts.low || pair.values[sample] > facts.high {
            Issue.record("on path \(number), the bounds of \(terms.node(pair.term)) exclude \(pair.values[sample])")
          }
        }
      }

      guard var whole = paths.first?.condition else { continue }
      var result = terms.constant(UInt64(paths[0].number), 8)
      for (number, condition) in paths.dropFirst() {
        let (both, isFirst) = whole.joined(condition, terms)
        whole = both
        result = terms.choose(isFirst, result, terms.constant(UInt64(number), 8))
      }

      let end = whole.term(terms)
      var evaluation = Evaluation(of: [result, end], terms)
      for sample in 0..<samples {
        guard let number = taken(sample) else { continue }
        evaluation.run(assignments[sample])
        #expect(evaluation[end] == 1)
        #expect(evaluation[result] == UInt64(number))
      }
    }
  }

  private func variables(of terms: Terms, _ pairs: [Int: [Pair]], _ sample: Int) -> [UInt64] {
    terms.variables.map { variable in
      pairs.values.joined().first { $0.term == variable.term }!.values[sample]
    }
  }

  /// The blocks of a loop are adjacent, and come before the blocks that follow the loop.
  @Test func orderOfBlocks() {
    // 0 → 1 → 2 → 1, 2 → 3, and 3 → 4 → 3 → 5
    let order = BlockOrder(successors: [[1], [2], [1, 3], [4, 5], [3], []])
    #expect(order.positions == [0, 1, 2, 3, 4, 5])
    #expect(order.loops == [[], [1], [1], [3], [3], []])
  }
}
