import TestSupport
import Testing

/// Tests how `prove --any-size` handles sequence functions, faults and computed names.
@Suite(.timed, .serialized, .needs(.z3)) struct AnySizeSequenceTests {
  private static let source = #"""
    import DistCheck
    struct Terms<let nodes: Int>: Specification {
      typealias Node = ID<Nodes, nodes>
      typealias Term = Bounded<0, nodes>
      struct Vote: NetworkMessage { var from: Node, term: Term }
      var variant = 0
      struct State: Variables { var term = Node.Map<Term>(0), up = Node.all, sent = Network<12, Vote>(.growing) }
      func isOdd(_ s: State) -> Bool {
        var (number, last): (Int, Term) = (0, 0)
        switch variant {
        case 1: for _ in s.sent.map(\.from) { number += 1 }
        case 2: for vote in s.sent { last = vote.term }
        case 3: number = s.up.map { s.term[$0] }.count
        case 4: last = s.up.map { s.term[$0] }.first ?? 0
        case 5: last = s.up.first { s.term[$0] > 0 }.map { s.term[$0] } ?? 0
        case 6: for n in s.up where s.term[n] != last { last = s.term[n] }
        case 7: number = s.up.reduce(0) { 2 * $0 + s.term[$1] }
        case 8: var best = (last, last); for n in s.up where (s.term[n], last) > best { best = (s.term[n], last) }
        case 9: return s.up.reduce(0) { max($0, s.term[$1]) } as Term == 3
        default: break
        }
        return number < 0 || last < 0
      }
      var actions: Actions<State> {
        Action("Vote" + " \(1)", for: Node.self, Term.self) { s, n, t in t > s.term[n] && s.up.contains(n) } then: { s, n, t in
          s.term[n] = t
          s.sent.send(Vote(from: n, term: t))
        }
        Action("Crash", each: \.up, fault: .crash) { s, n in s.up.remove(n) }
      }
      var properties: Properties<State> {
        for n in Node.all { Sometimes("\(n.index) crashes") { s in !s.up.contains(n) } }
        if variant == 10 { Always("at \(nodes)") { _ in true } }
        Always("even") { s in !isOdd(s) }
        Always("voters") { s in
          var voters = Node.Set()
          for vote in s.sent where vote.term > 0 { voters.insert(vote.from) }
          return voters == Subset(s.sent.map(\.from))
        }
        Always("extremes") { s in
          var (highest, lowest): (Term, Term) = (0, .max)
          s.up.forEach { highest = max(highest, s.term[$0]); if s.term[$0] < lowest { lowest = s.term[$0] } }
          return highest == (s.up.map { s.term[$0] }.max() ?? 0) && s.up.allSatisfy { lowest <= s.term[$0] }
        }
        Always("first and last") { s in
          let used = s.up.compactMap { s.term[$0] > 0 ? s.term[$0] : nil }
          return Term.allValues.last(where: used.contains) == used.max() && Term.all.first { used.contains($0) } == used.min()
        }
        Always("tuples") { s in
          s.sent.allSatisfy { vote in
            var best = (vote.term, vote.from), other = best
            if best.0 < s.term[vote.from] { other = (s.term[vote.from], vote.from); best = other }
            return best.0 >= vote.term && best.0 >= s.term[best.1]
          }
        }
        Always("filtered") { s in s.sent.filter { $0.term > 0 }.count == s.sent.count { $0.term > 0 } }
        Always("reduced") { s in s.up.reduce(into: Node.Set()) { $0.insert($1) } == s.up && s.up.reduce(0) { n, _ in n + 1 } == s.up.count }
      }
      static var models: Models { Model("two", Terms<2>()).acceptingEvaluationErrors().faults([.crash: 1]) }
    }
    """#

  private func prove(variant: Int) async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("terms.swift", Self.source)
    return try await workspace.run("prove", "terms.swift", "--any-size", "--no-inference", "-D", "variant=\(variant)")
  }

  @Test func whatIgnoresTheOrderIsProved() async throws {
    let outcome = try await prove(variant: 0)
    #expect(outcome.code == 0 && outcome.output.contains("not part of this proof: \"… crashes\""), "\(outcome)")
    #expect(outcome.output.contains("the proof allows any number of faults"))
  }

  @Test(
    arguments: zip(
      1...8,
      [
        "how often", "its iterations", "how often", "this sequence", "of identities", "its iterations",
        "its iterations",
        "its iterations",
      ]))
  func whatCanSeeAnOrderOrCopiesIsRefused(variant: Int, reason: String) async throws {
    let outcome = try await prove(variant: variant)
    #expect(outcome.code == 20 && outcome.errors.contains("terms.swift:\(10 + variant): no proof"), "\(outcome)")
    #expect(outcome.errors.contains(reason), "\(outcome)")
  }

  @Test func aNameThatDependsOnASizeIsRefusedWithItsLine() async throws {
    let outcome = try await prove(variant: 10)
    #expect(outcome.code == 20 && outcome.errors.contains("terms.swift:33: no proof"), "\(outcome)")
  }

  @Test func aMaximumThatOnlyThreeNodesReachIsFound() async throws {
    let outcome = try await prove(variant: 9)
    #expect(outcome.code == 12 && outcome.output.contains("it is violated at nodes=3"), "\(outcome)")
    #expect(outcome.output.contains("the proof allows any number of faults"))
  }
}
