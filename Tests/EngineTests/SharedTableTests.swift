import CDistCheckEngine
import DistCheck
import Foundation
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// Three clocks, each of which can tick up to a limit or copy its neighbour's time.
private struct Clocks: Specification {
  typealias Node = ID<Nodes, 3>
  var limit = 0
  struct State: Variables { var time = Node.Map<Bounded<0, 40>>(0) }
  var actions: Actions<State> {
    Action("Tick", for: Node.self) { s, n in
      s.time[n] < limit
    } then: { s, n in
      s.time[n] += 1
    }
    Action("Adopt", for: Node.self) { s, n in s.time[n] = s.time[n.next] }
  }
  func mayStop(_ s: State) -> Bool { true }
}

private struct LateCopy: Specification {
  struct State: Variables {
    var left: UInt8 = 0
    var right: UInt8 = 0
    var copy: UInt8 = 0
    var original: UInt8 = 0
  }

  var actions: Actions<State> {
    Action("Flip") { s in s.original ^= 1 }
    Action("Work", for: Bounded<0, 2>.self) { s, kind in
      kind == 0 ? s.left < 40 : kind == 1 ? s.right < 40 : s.left == 40 && s.right == 40 && s.copy == 0
    } then: { s, kind in
      if kind == 0 { s.left += 1 } else if kind == 1 { s.right += 1 } else { s.copy = 1 + s.original }
    }
  }
}

/// Several workers share one transition cache. They run in this process, so that the thread sanitizer sees them.
@Suite(.timed) struct SharedTableTests {
  /// - Parameter reads: How many clocks each action declares that it reads.
  private func search(limit: Int, _ thresholds: TableThresholds, reads: [Int] = [1, 2]) throws -> CheckResult {
    try checker(limit: limit, thresholds, reads: reads).check()
  }

  private func checker(limit: Int, _ thresholds: TableThresholds, reads: [Int] = [1, 2]) throws -> Checker {
    var system = try Clocks(limit: limit).lowered()
    let size = system.layout.size / 3
    for (index, action) in system.actions.enumerated() {
      system.actions[index].expand = { state, buffer, first, limit in
        for node in 0..<3 where node >= first && node < limit {
          for other in node..<node + reads[index] { ce_touch(state + other % 3 * size, size) }
        }
        return action.expand(state, buffer, first, limit)
      }
    }
    var options = SearchOptions(threads: 3)
    options.searchThresholds.sources = 2
    options.tables = thresholds
    options.tables.isTracedByHand = true
    return Checker(system, options: options)
  }

  /// With the highest limit, the index has to grow.
  @Test(arguments: [(1, 4), (2, 4), (3, 4), (100, 9), (100_000, 35)]) func workersShareRows(rows: Int, limit: Int)
    throws
  {
    var thresholds = TableThresholds(rows: rows)
    thresholds.comparisonInterval = rows
    let result = try search(limit: limit, thresholds)
    let pairs = (limit + 1) * (limit + 1)
    #expect(result.verdict == .holds && result.distinctStates == pairs * (limit + 1))
    #expect(result.generatedStates == 1 + 3 * pairs * (2 * limit + 1))
    #expect(result.facts.tables?.givenUp == nil && 2 * (result.facts.tables?.states ?? 0) > result.distinctStates)
  }

  @Test func thePortableLoopsFindAllStates() throws {
    ce_work_portably(true)
    defer { ce_work_portably(false) }
    let result = try search(limit: 20, TableThresholds(rows: 100_000))
    #expect(result.distinctStates == 21 * 21 * 21)
    #expect(result.generatedStates == 1 + 3 * 21 * 21 * 41)
    #expect(result.facts.tables?.givenUp == nil)
  }

  /// A direct action bypasses the cache and declares no reads, so reusing its result in another state would be wrong.
  @Test(arguments: [1, 2], [1, 2, 3, 1000]) func directActionsRunInEveryState(interval: Int, rows: Int) throws {
    var thresholds = TableThresholds(rows: rows)
    thresholds.directInterval = interval
    let result = try search(limit: 5, thresholds, reads: [interval - 1, 0])
    #expect(result.verdict == .holds && result.distinctStates == 216 && result.generatedStates == 1 + 3 * 36 * 11)
    #expect(result.facts.tables?.direct.last == "action Adopt" && result.facts.tables?.states == 216)
  }

  /// The search is aborted repeatedly, and resumes alternately with and without the transition cache.
  @Test(arguments: Scale.every(small: 3, of: [1, 2, 3, 1000])) func aCheckpointHasNoNumbers(rows: Int) throws {
    let workspace = try Workspace()
    let folder = workspace.folder.appending(path: "saved").path
    var checker = try checker(limit: 7, TableThresholds(rows: rows))
    checker.options.checkpoint = CheckpointOptions(folder: folder)
    checker.options.threads = 1
    checker.options.searchThresholds.rendezvousPerCheckpoint = 3
    checker.options.searchThresholds.rendezvousBeforeDeath = 11
    var result = checker.check()
    var rounds = 0
    while result.isAbandoned {
      rounds += 1
      checker.options.tables.use = rounds == 2 ? .never : .always
      if rounds == 3 { checker.options.searchThresholds.rendezvousBeforeDeath = nil }
      result = try checker.resume(from: folder)
    }
    #expect(rounds == 3 && result.facts.tables?.states ?? 0 > 0)
    #expect(result.verdict == .holds && result.distinctStates == 8 * 8 * 8 && result.generatedStates == 1 + 3 * 64 * 15)
    withExtendedLifetime(workspace) {}
  }

  /// Only the third instance has a read that it does not declare. It fires in two states, long after the first ones.
  @Test func aForgottenReadOfARareInstanceIsNoticed() throws {
    var system = try LateCopy().lowered()
    for (index, action) in system.actions.enumerated() {
      system.actions[index].expand = { state, buffer, first, limit in
        ce_touch(state, 2)
        ce_touch(state + 2, index == 0 ? 2 : 1)
        return action.expand(state, buffer, first, limit)
      }
    }
    var options = SearchOptions(threads: 1)
    options.tables.use = .always
    options.tables.isTracedByHand = true
    let result = Checker(system, options: options).check()

    #expect(result.fault?.fault.message.contains("disagree about the steps") == true)
  }

  @Test func theUsualSampleNoticesAForgottenRead() throws {
    var thresholds = TableThresholds()
    thresholds.use = .always
    let result = try search(limit: 9, thresholds, reads: [1, 1])
    #expect(
      result.isEngineFault
        && result.fault?.fault.message.contains("disagree about the steps enabled in a state") == true)
  }
}
