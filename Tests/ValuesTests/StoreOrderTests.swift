import DistCheck
import DistCheckConformance
import DistCheckReporting
import Synchronization
import TestSupport
import Testing

/// Compares the repair of orders and the sweep of all orders with a search on plain values, for a store with poor clocks.
@Suite(.timed) struct StoreOrderTests {
  struct Store: Specification {
    struct State { var values = [0, 0] }

    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Write", for: 0..<2, 0..<400) { s, key, value in s.values[key] = value }
      Action("Read", for: 0..<2, 0..<400) { s, key, value in
        s.values[key] == value
      } then: { _, _, _ in
      }
    }
  }

  struct StoreLog: LogMapping {
    typealias Spec = Store

    var order: LogOrder { .partial(skew: Double(skew) + 0.5) }
    func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
      event.time = try line["time"].number
      event.is(try line["do"].string, try line["key"].integer, try line["value"].integer)
    }
  }

  private struct Line {
    var isWrite: Bool
    var key: Int
    var value: Int
    var time: Int

    var text: String { "time=\(time) do=\(isWrite ? "Write" : "Read") key=\(key) value=\(value)" }
  }

  private static let skew = 6

  private func logs(of count: Int, _ random: inout SplitMix64) -> [[Line]] {
    var logs: [[Line]] = [[], [], []]
    var values = [0, 0]
    let offsets = logs.map { _ in Int.random(in: 0...Self.skew, using: &random) }
    for time in 1...count {
      let process = time <= 3 ? time - 1 : .random(in: 0..<3, using: &random)
      let key = Int.random(in: 0..<2, using: &random)
      if random.chance(0.5) { values[key] = time }
      logs[process].append(
        Line(isWrite: values[key] == time, key: key, value: values[key], time: time + offsets[process]))
    }
    return logs
  }

  private func fits(_ logs: [[Line]]) -> Bool {
    // A node is a cut, followed by the values.
    var nodes: Set<[Int]> = [[0, 0, 0, 0, 0]]
    for _ in logs.joined() {
      nodes = Set(
        nodes.flatMap { node in
          let heads = (0..<3).filter { node[$0] < logs[$0].count }.map { (process: $0, line: logs[$0][node[$0]]) }
          return heads.compactMap { process, line -> [Int]? in
            guard heads.allSatisfy({ line.time - $0.line.time <= Self.skew }),
              line.isWrite || node[3 + line.key] == line.value
            else { return nil }
            var next = node
            next[process] += 1
            next[3 + line.key] = line.value
            return next
          }
        })
    }
    return !nodes.isEmpty
  }

  @Test func agreesWithEveryOrder() throws {
    var verify = try ValueLogVerifier()
    let searches = Mutex<[(repairs: Int, rememberedSteps: Int)]>([])
    verify.thresholds.noteSearch = { shortcuts in searches.withLock { $0.append(shortcuts) } }
    var verdicts: Set<VerificationReport.Verdict> = []
    for seed in Scale.first(24, of: 0..<1_000) {
      var random = SplitMix64(seed: seed)
      var logs = logs(of: 60, &random)
      // A stale read may still fit another order.
      if seed % 2 == 1, let index = logs[0].lastIndex(where: { !$0.isWrite }) {
        let read = logs[0][index]
        let earlier = logs.joined().filter { $0.isWrite && $0.key == read.key && $0.value < read.value }
        logs[0][index].value = earlier.map(\.value).sorted().suffix(3).randomElement(using: &random) ?? 399
      }
      verify.thresholds.patience = .random(in: 0...8, using: &random)
      verify.thresholds.window = .random(in: 4...20, using: &random)
      verify.thresholds.haste = .random(in: 1...20, using: &random)
      verify.thresholds.rememberedSteps = [1, 8, 4_096].randomElement(using: &random)!
      let report = try verify(files: logs.map { $0.map(\.text) }, by: StoreLog())
      #expect(report.verdict == (fits(logs) ? .accepted : .rejected), "seed \(seed)")
      verdicts.insert(report.verdict)
    }
    #expect(verdicts.count == 2)
    let all = searches.withLock { $0 }
    #expect(all.count { $0.repairs > 0 } > 5 && all.count { $0.rememberedSteps > 0 } > 5, "\(all)")
  }
}
