import DistCheckReporting
import Foundation
import TestSupport
import Testing

/// `prove --any-size`. `Tests/Scripts/Comparisons/any-size` compares it with the search on random protocols.
@Suite(.timed, .needs(.z3)) struct AnySizeTests {
  /// Each node votes once. One file has all variants, so that each size is compiled once.
  private static let source = """
    import DistCheck
    extension ID: @retroactive Comparable { public static func < (a: Self, b: Self) -> Bool { a.index < b.index } }
    struct Votes<let nodes: Int>: Specification {
      typealias Node = ID<Nodes, nodes>
      typealias Level = Bounded<0, nodes>
      struct Odd: Equatable { var x = 0; static func == (a: Odd, b: Odd) -> Bool { true } }
      struct Seat: BitwiseCopyable { var level: Level = 0, isOn = false }
      var variant = 0
      struct State: Variables { var yes = Node.Set(), no = Node.Set() }
      func wins(_ votes: Node.Set) -> Bool {
        var (last, seen, count): (Node?, Node.Set, Int) = (nil, [], 0)
        switch variant {
        case 1: return votes.count >= 3
        case 2: return votes.contains { $0.index == 9 }
        case 3: for n in votes { last = n }
        case 4: for n in votes where seen.count < 9 { seen.insert(n) }
        case 5: for n in votes { if nodes > 9 { seen.insert(n); break } }
        case 6: return votes.contains { _ in count += 1; return count > 9 }
        case 7: return votes.contains { $0 > $0.next && nodes > 9 }
        case 8: return Odd() != Odd(x: 1)
        case 9: while count < nodes { count += 1 }
        case 10: for n in votes where !seen.contains(n.next) { seen.insert(n) }
        case 11: Swift.assert({ count += 1; return true }())
        case 12: if nodes < 9 { return Bounded<nodes, 8>.min > 8 }
        case 13: return Phase.all.count < 2
        default: for _ in votes { count += 1 }; return count > nodes / 2
        }
        return nodes > 9 && (last == nil || seen.isEmpty)
      }
      var actions: Actions<State> {
        Action("Vote", for: Node.self, Bool.self) { s, n, _ in !s.yes.union(s.no).contains(n) } then: { s, n, isFor in
          if isFor { s.yes.insert(n) } else { s.no.insert(n) }
        }
      }
      var properties: Properties<State> {
        Always("one winner") { s in !(wins(s.yes) && wins(s.no)) }
        Inductive("one vote") { s in s.yes.isDisjoint(with: s.no) }
        Step("votes stay") { old, new in old.yes.isSubset(of: new.yes) }
        Always("own keys") { s in
          var (seats, levels) = (Node.Map(Seat()), Level.Map(false))
          levels[.max] = true
          for n in s.yes { seats[n].isOn.toggle() }
          return seats.keys { $0.isOn } == s.yes && !levels[0]
        }
        Always("last and first") { s in
          var last: Level?
          for level in Level.all where level < Level.max || s.no.isEmpty { last = level }
          for level in Level.all where level > 0 { return level == 1 && (last != .max || s.no.isEmpty) }
          return false
        }
        Always("everyday Swift") { s in
          let seats = Node.Map { Seat(isOn: s.yes.contains($0)) }, voters = Node.allValues.filter { seats[$0].isOn }
          let answer: Answer = voters.isEmpty ? .no : .yes
          return (Subset(voters), voters.count) == (s.yes, s.yes.count) && (answer != .no) == seats.contains(where: \\.isOn)
            && (answer == .no) == s.yes.isEmpty && voters.filter(s.no.contains).isEmpty
        }
        Always("ring") { s in s.yes.allSatisfy { n in n.next.previous == n && (n.next != n || nodes == 1) && !s.no.contains { $0.isBetween(n, and: n.next) } } }
      }
      enum Answer: String { case yes, no }
      enum Phase: Enumeration { case a, b; nonisolated static var allCases: [Phase] { nodes < 9 ? [.a, .b] : [.a] } }
      static var models: Models { Model("two", Votes<2>()) }
    }
    """

  private func prove(variant: Int, _ option: String = "--json") async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("votes.swift", Self.source)
    return try await workspace.run("prove", "votes.swift", "--any-size", "-D", "variant=\(variant)", option)
  }

  @Test(.needs(.slow)) func aProofSaysWhatItRestsOn() async throws {
    let outcome = try await prove(variant: 0)
    let summary = try #require(JSON(parsing: outcome.output), "\(outcome)")["anySize"]
    #expect(
      outcome.code == 0 && summary["conditions"].array == ["nodes ≥ 1"] && summary["fixed"].array == ["variant=0"],
      "\(outcome)")
    #expect(summary["compared"].array == ["nodes=1", "nodes=2"] && summary["axioms"].array.count >= 3)
  }

  @Test(.needs(.slow)) func threeVotesAreTooFewFromSixNodesOn() async throws {
    let outcome = try await prove(variant: 1, "--no-inference")
    #expect(
      outcome.code == 12 && outcome.output.contains("it breaks at nodes=6") && outcome.output.contains("7. Vote"),
      "\(outcome)")
  }

  @Test(.needs(.slow), arguments: Array(2...11) + [13]) func whatCanSeeAnOrderIsRefusedWithItsLine(variant: Int)
    async throws
  {
    let outcome = try await prove(variant: variant)
    #expect(
      outcome.code == 20 && outcome.errors.contains("votes.swift:\(12 + variant): no proof for all sizes"), "\(outcome)"
    )
  }

  @Test(.needs(.slow, .cvc5), arguments: ["paxos-proof", "raft-election-proof", "pbft-proof"])
  func cvc5ConfirmsTheCatalogue(name: String) async throws {
    let outcome = try await Workspace().shell(
      #""$distcheck" prove "$root/Specs/\#(name).swift" --any-size --smt q && python3 "$root/Tests/Oracles/proof-questions.py" q && grep -c check-sat q"#,
      environment: ["root": Checkout.root.path])
    let counts = try #require(outcome.output.firstMatch(of: /0 sat, (\d+) unsat\n(\d+)/), "\(outcome)")
    #expect(counts.1 == counts.2)
  }

  @Test(.needs(.slow)) func lemmasAreInferred() async throws {
    let outcome = try await Workspace().run(
      "prove", Checkout.root.appending(path: "Benchmarks/proofs/decentralized-lock.swift").path, "--any-size")
    #expect(outcome.code == 0 && outcome.output.contains("Inductive(\"lemma 1\")"), "\(outcome)")
  }

  @Test func aTypeInABranchExcludesNoSize() async throws {
    let outcome = try await prove(variant: 12)
    #expect(outcome.code == 20 && outcome.errors.contains(/votes.swift:24: .* needs 8 ≥ nodes/), "\(outcome)")
  }
}
