import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// Checks that the reported counterexample is the simplest of all executions of its length.
@Suite(.timed) struct SimplicityTests {
  private struct Ballot: BitwiseCopyable {
    typealias Voter = ID<Ballot, 3>
    var votes = Voter.Map<UInt8>(0)
    var count: Int { Voter.all.reduce(0) { $0 + Int(votes[$1]) } }
  }

  /// Any three votes cause a violation. The first voter can vote only once, so the counterexample that the search finds
  /// first involves several voters.
  private func ballot(
    @PropertiesBuilder<Ballot> properties: () -> Properties<Ballot>
  ) throws -> TransitionSystem {
    try Sketch(
      Ballot(), mayStop: { _ in false },
      actions: {
        Action("Vote", for: Ballot.Voter.self) { s, voter in
          s.count < 3 && (voter != 0 || s.votes[0] == 0)
        } then: { s, voter in
          s.votes[voter] += 1
        }
      }, properties: properties
    ).lowered()
  }

  private func counterexample(_ system: TransitionSystem, minimizes: Bool) -> Trace? {
    var options = SearchOptions(threads: 2)
    options.minimizes = minimizes
    return Checker(system, options: options).check().counterexample
  }

  @Test func oneProcess() throws {
    let systems = [
      try ballot { Always("two votes") { s in s.count < 3 } }, try ballot { Step("two votes") { _, s in s.count < 3 } },
      try ballot {},
    ]
    for system in systems {
      let simplest = try #require(counterexample(system, minimizes: true))
      #expect(simplest.simplicity == Simplicity(processes: 1, switches: 0, changes: 3))
      #expect(Set(simplest.interactions.compactMap(\.process)).count == 1)
      let first = try #require(counterexample(system, minimizes: false))
      #expect(first.simplicity == nil && first.steps.count == simplest.steps.count)
      #expect(Set(first.interactions.compactMap(\.process)).count > 1)
    }
  }

  @Test(arguments: Scale.first(1, of: 0..<8)) func allExecutions(batch: Int) throws {
    for seed in Scale.first(small: 6, ci: 20, of: (batch * 50)..<(batch * 50 + 50)) {
      var generator = SplitMix64(seed: seed)
      var system = try RuledNodes(rules: .random(using: &generator)).lowered()
      var options = SearchOptions(threads: 1 + seed % 2)
      options.minimizes = true
      let result = Checker(system, options: options).check()
      system.isSymmetric = true
      let orbits = Checker(system, options: options).check()
      system.isSymmetric = false
      options.comparedStates = 1 + seed % 3
      let hasty = Checker(system, options: options).check()
      for (index, property) in result.properties.enumerated() {
        // There are too many longer executions to enumerate.
        guard property.verdict == .violated, let trace = property.trace, (2...6).contains(trace.steps.count) else {
          continue
        }
        let executions = Executions(system, against: property.name)
        let best = executions.simplest(length: trace.steps.count)
        #expect(trace.simplicity == best, "seed \(seed), \(property.name)")
        #expect(executions.measure(trace) == best, "seed \(seed), \(property.name)")
        #expect(orbits.properties[index].trace?.simplicity == best, "seed \(seed), \(property.name), symmetry")
        let other = try #require(hasty.properties[index].trace, "seed \(seed), \(property.name)")
        #expect(other.steps.count == trace.steps.count, "seed \(seed), \(property.name)")
        if other.simplicity?.isExact ?? false { #expect(other.simplicity == best, "seed \(seed), \(property.name)") }
      }
    }
  }
}

/// Enumerates all executions of a system, using only its action tables.
private final class Executions {
  private struct Step {
    var process: String
    var changes: Int
    var next: [UInt64]
  }

  private let system: TransitionSystem
  private let property: PropertyTable.Predicate?
  private var steps: [[UInt64]: [Step]] = [:]
  private var best: Simplicity?

  /// - Parameter name: The property that the executions must violate; any other name stands for a deadlock.
  init(_ system: TransitionSystem, against name: String) {
    self.system = system
    property = system.properties.first { $0.name == name }?.predicate
  }

  func simplest(length: Int) -> Simplicity? {
    best = nil
    for state in system.initialStates { go(on: [state], [], length) }
    return best
  }

  func measure(_ trace: Trace) -> Simplicity {
    let processes = trace.interactions.dropFirst().map { $0.process ?? "" }
    return measure(processes, changes: trace.steps.reduce(0) { $0 + $1.changes.count })
  }

  private func measure(_ processes: [String], changes: Int) -> Simplicity {
    Simplicity(
      processes: Set(processes).count, switches: zip(processes, processes.dropFirst()).count { $0 != $1 },
      changes: changes)
  }

  private func go(on states: [[UInt64]], _ taken: [Step], _ length: Int) {
    if states.count < length {
      for step in successors(of: states.last!) { go(on: states + [step.next], taken + [step], length) }
      return
    }
    guard isViolated(states) else { return }
    let found = measure(taken.map(\.process), changes: taken.reduce(0) { $0 + $1.changes })
    func key(_ simplicity: Simplicity) -> (Int, Int, Int) {
      (simplicity.processes, simplicity.switches, simplicity.changes)
    }
    if best.map({ key(found) < key($0) }) ?? true { best = found }
  }

  private func isViolated(_ states: [[UInt64]]) -> Bool {
    let before = states[states.count - 2]
    let last = states.last!
    return switch property {
    case .always(let holds): !holds(last)
    case .step(let holds): !holds(before, last)
    case nil: successors(of: last).isEmpty && !system.mayStop(last)
    default: false
    }
  }

  private func successors(of state: [UInt64]) -> [Step] {
    if let known = steps[state] { return known }
    var found: [Step] = []
    for action in system.actions {
      for ordinal in 0..<action.instanceCount(state) {
        guard let next = successor(of: state, action, ordinal) else { continue }
        let argument = action.arguments(state, ordinal)[0]
        let process = if case .packet(_, let receiver, _) = argument { receiver } else { argument }
        let changes = Value.changes(from: system.layout.value(at: state), to: system.layout.value(at: next))
        found.append(Step(process: "\(process)", changes: changes.count, next: next))
      }
    }
    steps[state] = found
    return found
  }

  private func successor(of state: [UInt64], _ action: ActionTable, _ ordinal: Int) -> [UInt64]? {
    var next = [UInt64](repeating: 0, count: state.count)
    var number: UInt32 = 0
    let isEnabled = next.withUnsafeMutableBytes { bytes in
      withUnsafeMutablePointer(to: &number) { number in
        var buffer = SuccessorBuffer(next: bytes.baseAddress!, room: 1, stride: bytes.count, ordinals: number)
        _ = action.expand(state, &buffer, ordinal, ordinal + 1)
        return buffer.room == 0
      }
    }
    return isEnabled ? system.canonical(next) : nil
  }
}
