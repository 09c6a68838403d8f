import TestSupport
import Testing

@testable import DistCheckHistories

/// Tests the checks that decide a model from the operations around stale reads.
@Suite(.timed) struct StaleReadTests {
  /// A linearizable history with unique values, in which some reads are then made stale.
  ///
  /// - Parameter lifetime: The average number of operations after which a client times out and gets a new process.
  private func registers(
    count: Int, keys: Int, clients: Int, lifetime: Int, staleReads: [(at: Int, age: Int)], seed: Int
  )
    throws -> ObjectHistory
  {
    var random = SplitMix64(seed: seed)
    var values = [[Int32]](repeating: [Names.none], count: keys)
    var processes = (0..<Int32(clients)).map { $0 }
    var running: [Int: (index: Int, hasActed: Bool)] = [:]
    var operations: [RecordedHistory.Operation] = []
    var time: Int32 = 0
    while operations.count < count || !running.isEmpty {
      let client = Int.random(in: 0..<clients, using: &random)
      time += 1
      guard let (index, hasActed) = running[client] else {
        guard operations.count < count else { continue }
        let isRead = Bool.random(using: &random) || staleReads.contains { $0.at == operations.count }
        running[client] = (operations.count, false)
        operations.append(
          .init(
            span: .init(process: processes[client], begin: time, end: .max, outcome: .unknown, line: time),
            key: .random(in: 0..<Int32(keys), using: &random), call: isRead ? .read : .write(time), result: Names.none))
        continue
      }

      let key = Int(operations[index].key)
      let age = staleReads.first { $0.at == index }?.age ?? 0
      running[client] = hasActed ? nil : (index, true)
      if !hasActed, case .write(let value) = operations[index].call {
        values[key].append(value)
      } else if !hasActed {
        operations[index].result = values[key][max(0, values[key].count - 1 - age)]
      } else if age == 0, Int.random(in: 0..<lifetime, using: &random) == 0 {
        processes[client] += Int32(clients)
      } else {
        operations[index].span.end = time
        operations[index].span.outcome = .ok
      }
    }
    return try #require(ObjectHistory(RecordedHistory(.register, .operations(operations))))
  }

  @Test func excerptsAgreeWithTheWholeHistory() throws {
    var counts: [String: Int] = [:]
    for seed in Scale.first(small: 20, ci: 200, of: 0..<20_000) {
      var random = SplitMix64(seed: ~seed)
      let stale = (0...seed % 3).map { _ in
        (Int.random(in: 5..<28, using: &random), Int.random(in: 1...3, using: &random))
      }
      let objects = try registers(
        count: 30, keys: 1 + seed % 4, clients: 3, lifetime: seed % 5 == 0 ? 6 : 1000, staleReads: stale, seed: seed)
      var order = try #require(NearLinearization(RegisterAccesses(objects)))
      let isLinearizable = LinearizabilityCheck(objects: objects).verdict(explains: false) { false }.isHolding
      #expect(order.staleReads.isEmpty == isLinearizable, "seed \(seed)")
      if seed % 2 == 0 { order.moveStaleReadsBack() }
      if isLinearizable { continue }

      for model in StaleReadCheck.models.sorted() {
        let holds = RegisterCheck(objects, model: model).finding { false }.isViolated == false
        for usesWindows in [true, false] {
          var check = StaleReadCheck(objects, order)
          check.margin = seed % 2
          check.maxTotal = usesWindows ? 25 : -1
          guard let verdict = check.verdict(for: model, isStopped: { false }) else { continue }
          #expect(verdict.holds == holds, "\(model), seed \(seed), windows: \(usesWindows)")
          counts["\(model) \(usesWindows) \(holds)", default: 0] += 1
        }
      }
    }
    let cases = StaleReadCheck.models.flatMap { ["\($0) true true", "\($0) true false", "\($0) false false"] }
    let rare = (cases + ["causal false true", "causal-memory false true", "pram false true"]).filter {
      counts[$0, default: 0] < 5
    }
    #expect(Scale.isSmall || rare.isEmpty, "\(counts)")
  }

  @Test(arguments: [1, 8, 1000]) func oneStaleReadNeedsNoCheckOfTheWholeHistory(age: Int) throws {
    let objects = try registers(count: 3000, keys: 1, clients: 4, lifetime: 20, staleReads: [(2900, age)], seed: 1)
    let accesses = RegisterAccesses(objects)
    #expect(accesses.processCount > 100)
    #expect(NearLinearization(accesses)?.staleReads.isEmpty == false)
    for model in StaleReadCheck.models {
      let verdict = StaleReadCheck.verdict(for: model, objects, accesses) { false }
      #expect(verdict?.isOpen == false, "\(model)")
    }
  }

  @Test func theEstimatesOfStalenessAreBounds() throws {
    var history = try registers(count: 1200, keys: 2, clients: 3, lifetime: 1000, staleReads: [(600, 3)], seed: 2)
      .history
    history.times = (0..<10_000).map { 7 * $0 }
    let check = StalenessCheck(objects: try #require(ObjectHistory(history)))
    let estimates = check.estimates { false }
    #expect(estimates.time == check.timeStale { false } && estimates.time != .atMost(0))
    guard case .atMost(let bound) = estimates.versions,
      case .atMost(let least) = check.versionsStale(isStopped: { false })
    else {
      Issue.record("there is no bound")
      return
    }
    #expect(least > 1 && least...least + 3 ~= bound)
  }

  /// With the search for strings, each put with an unknown outcome would double the work.
  @Test(arguments: ["", "1 delete nil; 1 delete nil;"]) func putsAndGetsUseTheChecksForRegisters(deletes: String) throws
  {
    let steps = (0..<150).map { #"\#($0 + 2) put "u\#($0)" ?; 0 put "v\#($0)"; 1 get nil -> "v\#($0)""# }
    let script = deletes + steps.joined(separator: ";")
    for (ending, holds) in [("", true), (#"; 1 get nil -> "v3""#, false)] {
      let history = try Script.history(script + ending)
      var polls = 0
      let verdict = ObjectChecks().verdict(of: history, for: ConsistencyModel("linearizable")) {
        polls += 1
        return polls > 200
      }
      #expect(history.type == .kv && verdict.holds == holds)
    }
  }
}
