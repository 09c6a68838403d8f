import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// A search evaluates invariants and goals just outside the state constraint, so they have to be symmetric there too.
@Suite(.timed) struct OutsideSymmetryTests {
  enum Part: CaseIterable { case invariant, goal, failure, mayStop }

  private struct Terms: Specification {
    typealias Node = ID<Nodes, 3>
    struct State: Variables { var term = Node.Map(0) }

    var limit = 2
    /// The node that `part` treats differently from the others, but only outside the state constraint.
    var node = 0
    var part = Part.invariant

    private func isBeyond(_ s: State) -> Bool { s.term[Node(node)] > limit }

    var interchangeable: Interchangeable { Node.self }
    var actions: Actions<State> { Action("Time out", for: Node.self) { s, n in s.term[n] += 1 } }
    func constraint(_ s: State) -> Bool { s.term.allSatisfy { $0 <= limit } }
    func mayStop(_ s: State) -> Bool { part == .mayStop && isBeyond(s) }

    var properties: Properties<State> {
      if part == .invariant { Always("small") { s in !isBeyond(s) || s.term.min < limit - 1 } }
      if part == .goal { Sometimes("large") { s in isBeyond(s) } }
      if part == .failure {
        Always("evaluates") { s in
          if isBeyond(s) { specificationFailure("too large") }
          return true
        }
      }
    }
  }

  @Test(arguments: [Part.invariant, .goal, .failure], Scale.first(small: 1, ci: 4, of: [1, 2, 3, 12]))
  func anAsymmetryIsNoticed(part: Part, limit: Int) throws {
    for node in 0..<3 {
      let system = try Terms(limit: limit, node: node, part: part).lowered()
      let plain = Checker(system).check()
      for strategy in [SearchOptions.Strategy.breadthFirst, .depthFirst] {
        let result = Checker(try system.symmetric(), options: SearchOptions(strategy: strategy)).check()
        let isRefused = result.fault?.fault.message.contains("is not symmetric") ?? false
        #expect(isRefused || result.verdict == plain.verdict, "node \(node): \(result)")
      }
    }
  }

  /// A specification whose last state within the constraint is unchanged by every permutation of the nodes.
  private struct Lockstep: Specification {
    typealias Node = ID<Nodes, 3>
    typealias Key = ID<Keys, 2>
    struct State: Variables { var term = Node.Map(0), isWritten = Key.Map(false) }

    var limit = 2
    var node = 0
    var startsOutside = false

    var interchangeable: Interchangeable {
      Node.self
      Key.self
    }

    var initial: Initial<State> {
      for key in Key.all { State(isWritten: Key.Map { $0 == key }) }
      if startsOutside { for n in Node.all { State(term: Node.Map { $0 == n ? limit + 1 : 0 }) } }
    }

    var actions: Actions<State> {
      Action("Time out", for: Node.self) { s, n in
        s.term.min == s.term[n] && !(startsOutside && s.term[n] == limit)
      } then: { s, n in
        s.term[n] += 1
      }
    }

    func constraint(_ s: State) -> Bool { s.term.allSatisfy { $0 <= limit } }
    func mayStop(_ s: State) -> Bool { true }
    var properties: Properties<State> { Always("small") { s in s.term[Node(node)] <= limit } }
  }

  @Test(arguments: [false, true], Scale.first(small: 1, ci: 3, of: [1, 2, 3]))
  func anAsymmetryIsNoticedWithoutAnAsymmetricPredecessor(startsOutside: Bool, limit: Int) throws {
    for node in 0..<3 {
      let system = try Lockstep(limit: limit, node: node, startsOutside: startsOutside).lowered()
      #expect(Checker(system).check().verdict == .violated)

      let result = Checker(try system.symmetric()).check()
      let isRefused = result.fault?.fault.message.contains("is not symmetric") ?? false
      #expect(isRefused || result.verdict == .violated, "node \(node): \(result)")
    }
  }

  @Test func theReportNamesTheProperty() throws {
    let places = try (0..<3).map { Checker(try Terms(node: $0).lowered().symmetric()).check().fault?.place }
    #expect(places.contains("property \"small\""))
  }

  /// No verdict depends on `mayStop` outside the constraint.
  @Test func whatIsNotEvaluatedThereMayDiffer() throws {
    #expect(Checker(try Terms(part: .mayStop).lowered().symmetric()).check().holds)
  }
}
