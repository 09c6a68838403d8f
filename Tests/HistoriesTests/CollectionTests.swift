import DistCheckHistories
import TestSupport
import Testing

/// Compares the checks for sets, queues and stacks of unique values with a search that tries every order.
@Suite(.timed) struct CollectionTests {
  private struct Operation {
    var process: Int
    var f: String
    var argument = 0
    /// The elements that a read or a drain returned, or the single element that was dequeued or found by `contains`.
    var result: [Int] = []
    var begin = 0
    var end = Int.max
    var isTake: Bool { f == "dequeue" || f == "pop" }
    var isKnown: Bool { end != .max }
  }

  @Test(arguments: [
    ["add", "read"], ["add", "contains", "read"], ["add", "add", "remove", "remove", "contains", "read", "read"],
  ])
  func sets(functions: [String]) throws { try compare(functions) }

  @Test(arguments: [["enqueue", "dequeue"], ["enqueue", "enqueue", "enqueue", "dequeue", "drain"]])
  func queues(functions: [String]) throws { try compare(functions) }

  @Test(arguments: [15, 40]) func stacks(timeouts: Int) throws { try compare(["push", "pop"], timeouts: timeouts) }

  /// Repeated values need the general search, but the cheap checks must agree with it.
  @Test(.needs(.fullSize), arguments: [["add", "add", "remove", "contains", "read"], ["enqueue", "dequeue"]])
  func repeatedValues(functions: [String]) throws { try compare(functions, maxValues: 2) }

  private func compare(_ functions: [String], maxValues: Int = .max, timeouts: Int = 15) throws {
    var counts = [true: 0, false: 0]
    let seeds = Scale.first(small: 80, ci: 400, of: 0..<100_000)
    for seed in seeds {
      var generator = SplitMix64(seed: seed)
      let (operations, script) = Self.random(functions, maxValues, timeouts, &generator)
      let history = try Script.history(
        script, ReadingOptions(type: functions[0] == "add" ? .set : functions[0] == "push" ? .stack : .queue))
      var truth: [String: Bool] = [:]
      for model in ["linearizable", "sequential"] {
        truth[model] = Self.canOrder(operations, state: [], inTime: model == "linearizable")
        let verdict = ObjectChecks().verdict(of: history, for: ConsistencyModel(model))
        #expect(verdict.holds == truth[model], "\(model): \(script)")
      }
      counts[truth["linearizable"]!]! += 1
      #expect(history.report().contradictions { truth[$0.name].map(!) } == [], "\(script)")
    }
    let least = Scale.size(small: 0, ci: seeds.count / 10)
    #expect(counts.values.allSatisfy { $0 > least }, "\(counts)")
  }

  /// Generates the history of a store that occasionally gives a wrong reply. Each value is removed at most once.
  private static func random(_ functions: [String], _ maxValues: Int, _ timeouts: Int, _ generator: inout SplitMix64)
    -> (
      [Operation], String
    )
  {
    func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &generator) < percent }

    var operations = [Operation]()
    var steps = [String]()
    var state = [Int]()
    var running = [Int]()
    var free = Array(0..<Int.random(in: 1...4, using: &generator))
    var values = 0
    var removable = [1, 2, 3].shuffled(using: &generator)
    var applied = Set<Int>()
    let count = Int.random(in: 3...9, using: &generator)

    func apply(_ index: Int) {
      if applied.insert(index).inserted { operations[index].result = step(operations[index], &state) }
    }

    while operations.count < count || !running.isEmpty {
      if operations.count < count, !free.isEmpty, running.isEmpty || chance(55) {
        var operation = Operation(
          process: free.removeFirst(), f: functions.randomElement(using: &generator)!, begin: steps.count)
        if operation.f == "remove", removable.isEmpty { operation.f = "read" }
        switch operation.f {
        case "add", "enqueue", "push":
          operation.argument = values % maxValues + 1
          values += 1
        case "remove": operation.argument = removable.removeLast()
        case "contains": operation.argument = Int.random(in: 1...3, using: &generator)
        default: break
        }
        steps.append(
          "\(operation.process) \(operation.f) \(operation.argument == 0 ? "nil" : "\(operation.argument)") (")
        running.append(operations.count)
        operations.append(operation)
        if chance(40) { apply(operations.count - 1) }
        continue
      }

      let index = running.remove(at: Int.random(in: running.indices, using: &generator))
      let operation = operations[index]
      if chance(timeouts) {
        free.append(10 + index)
        continue
      }

      apply(index)
      if chance(40) {
        let some = (0..<values).map { $0 + 1 }.filter { _ in chance(50) }.shuffled(using: &generator)
        operations[index].result =
          operation.f == "contains"
          ? some.filter { $0 == operation.argument } : operation.isTake ? Array(some.prefix(1)) : some
      }

      operations[index].end = steps.count
      let result = operations[index].result
      let value =
        switch operation.f {
        case "read", "drain": "\(result)"
        case "contains": "\(!result.isEmpty)"
        default: result.first.flatMap { operation.isTake ? "\($0)" : nil } ?? "nil"
        }
      steps.append("\(operation.process) \(operation.f) \(value) )")
      free.append(operation.process)
    }

    return (operations, steps.joined(separator: ";"))
  }

  private static func step(_ operation: Operation, _ state: inout [Int]) -> [Int] {
    let before = state
    switch operation.f {
    case "add" where !state.contains(operation.argument), "enqueue": state.append(operation.argument)
    case "remove": state.removeAll { $0 == operation.argument }
    case "push": state.insert(operation.argument, at: 0)
    case "dequeue", "pop": state = Array(state.dropFirst())
    case "drain": state = []
    default: break
    }
    return operation.f == "contains"
      ? before.filter { $0 == operation.argument } : operation.isTake ? Array(before.prefix(1)) : before
  }

  private static func canOrder(_ left: [Operation], state: [Int], inTime: Bool) -> Bool {
    !left.contains(where: \.isKnown)
      || left.indices.contains { index in
        var operation = left[index]
        var rest = left
        var state = state
        guard !left.contains(where: { $0.end < operation.begin && (inTime || $0.process == operation.process) }) else {
          return false
        }
        rest.remove(at: index)
        // A drain removes one element at a time, and finishes when the collection is empty.
        if operation.f == "drain" {
          if let first = state.first {
            guard !operation.isKnown || operation.result.first == first else { return false }
            operation.result = Array(operation.result.dropFirst())
            return canOrder(rest + [operation], state: Array(state.dropFirst()), inTime: inTime)
          }
          return operation.result.isEmpty && canOrder(rest, state: state, inTime: inTime)
        }
        let result = step(operation, &state)
        let returns = operation.isKnown && ["read", "contains", "dequeue", "pop"].contains(operation.f)
        return (!returns || result.sorted() == operation.result.sorted())
          && canOrder(rest, state: state, inTime: inTime)
      }
  }

  /// The check finishes without a time limit, because the number of configurations does not double with each timeout.
  @Test func manyTimeouts() throws {
    let even = stride(from: 0, to: 200, by: 2).map(String.init).joined(separator: " ")
    let adds = (0..<200).map { "\($0) add \($0) ?" }.joined(separator: ";")
    #expect(try Script.history("\(adds); 900 read nil -> [\(even)]").report().summary == .holds)
    let takes = (1...200).map { "0 enqueue \($0); \($0) dequeue nil ?" }.joined(separator: ";")
    #expect(try Script.history("\(takes); 0 enqueue 0; 0 dequeue nil -> 0").answer("linearizable") == "holds")
    #expect(
      try Script.history("\(takes); 0 enqueue 201; 0 enqueue 0; 0 dequeue nil -> 0").answer("linearizable")
        == "violated")
  }
}
