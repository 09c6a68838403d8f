import TestSupport
import Testing

@testable import DistCheckHistories

@Suite(.timed) struct StackTests {
  /// Generates the history of a correct stack. A request that times out may or may not take effect.
  ///
  /// - Parameter noise: The percentage of operations that take effect outside their recorded time interval.
  private func history(count: Int, timeouts: Int, noise: Int, _ random: inout SplitMix64) -> RecordedHistory {
    func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }
    func slack() -> Double { Double.random(in: 0..<(chance(30) ? 7 : 1), using: &random) }
    var stack = [Int32]()
    var operations = [RecordedHistory.Operation]()
    var times = [Double]()
    for index in 0..<Int32(count) {
      let isPush = chance(stack.isEmpty ? 80 : 50)
      let isKnown = !chance(isPush ? timeouts / 4 : timeouts)
      var result = Names.none
      if isKnown || chance(90) { if isPush { stack.append(index) } else { result = stack.popLast() ?? Names.none } }
      let moment = Double(index) + (chance(noise) ? Double.random(in: -3...6, using: &random) : 0)
      times += [moment - (isKnown ? slack() : 0.1), moment + slack()]
      let span = RecordedHistory.Span(
        process: index, begin: 0, end: .max, outcome: isKnown ? .ok : .unknown, line: index)
      operations.append(.init(span: span, key: 0, call: isPush ? .push(index) : .pop, result: result))
    }
    for (rank, event) in times.indices.sorted(by: { times[$0] < times[$1] }).enumerated() {
      if event % 2 == 0 { operations[event / 2].span.begin = Int32(rank) }
      if event % 2 == 1, operations[event / 2].span.outcome == .ok { operations[event / 2].span.end = Int32(rank) }
    }
    return RecordedHistory(.stack, .operations(operations))
  }

  @Test(arguments: [0, 35]) func agreesWithTheSearch(timeouts: Int) throws {
    var counts = [true: 0, false: 0]
    let seeds = Scale.first(300, of: 0..<30_000)
    for seed in seeds {
      var random = SplitMix64(seed: seed)
      let objects = try #require(ObjectHistory(history(count: 12 + seed % 16, timeouts: timeouts, noise: 15, &random)))
      let check = LinearizabilityCheck(objects: objects)
      let part = objects.parts()[0]
      let conflict = try #require(check.quickConflict(part))
      #expect(check.search(part) { false }.isImpossible == !conflict.isEmpty, "seed \(seed)")
      #expect(
        conflict.isEmpty || check.search(part.filter(conflict.contains)) { false }.isImpossible == true, "seed \(seed)")
      counts[conflict.isEmpty]! += 1
    }
    #expect(counts.values.allSatisfy { $0 > seeds.count / 10 }, "\(counts)")
  }

  @Test(arguments: Scale.first(2, of: 0..<100)) func aLongCorrectHistoryNeedsNoSearch(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    let objects = try #require(ObjectHistory(history(count: 3000, timeouts: 5 + seed % 2 * 25, noise: 0, &random)))
    #expect(LinearizabilityCheck(objects: objects).quickConflict(objects.parts()[0]) == [])
  }

  @Test func alternativesAgainstEveryAssignment() {
    let orders = (0..<256).map { code in (0..<4).map { code >> (2 * $0) & 3 } }.filter { Set($0).count == 4 }
    for seed in 0..<500 {
      var random = SplitMix64(seed: seed)
      let demands: [PopAssignment.Demand] = (0...seed % 9).map { _ in
        (0..<4).shuffled(using: &random).prefix(2).map { ($0, Int.random(in: 1...3, using: &random)) }
      }
      func meets(_ pops: [Int]) -> Bool { demands.allSatisfy { $0.contains { pops[$0.orphan] < $0.limit } } }
      var assignment = PopAssignment(pops: 3, limits: [nil, nil, nil, nil])
      let isPossible = assignment.meet(demands)
      #expect(
        isPossible == orders.contains(where: meets) && (isPossible == false || meets(assignment.pops.map { $0 ?? 3 })),
        "seed \(seed)")
    }
  }
}
