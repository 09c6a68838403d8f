import Foundation
import TestSupport
import Testing

/// Tests `prove --any-size`. `Tests/Scripts/Comparisons/any-size` also compares it with a search on random protocols.
@Suite(.timed, .serialized, .needs(.z3)) struct AnySizeTests {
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
        case 2: return votes.contains { $0 == Node(nodes - 1) && nodes > 9 }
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
        if variant == 14 {
          Always("everyday Swift") { s in
            let seats = Node.Map { Seat(isOn: s.yes.contains($0)) }, voters = Node.allValues.filter { seats[$0].isOn }
            let answer: Answer = voters.isEmpty ? .no : .yes
            return (Subset(voters), voters.count) == (s.yes, s.yes.count) && (answer != .no) == seats.contains(where: \\.isOn)
              && (answer == .no) == s.yes.isEmpty && voters.filter(s.no.contains).isEmpty
          }
          Always("pairs") { s in
            var (a, b) = (s.yes.count, s.no.count)
            if (a, 0) > (b, 0) { swap(&a, &b) }
            switch (a == b, s.no.isEmpty) {
            case (true, true): return s.yes.isEmpty && (a, 1) <= (b, 1) && !((a, 1) < (b, 1))
            case (false, true): return (a, 9) < (b, 0)
            default: return abs(a - b) == -a + b
            }
          }
        }
        if variant == 14 {
          Always("indices") { s in s.yes.allSatisfy { a in a.index < nodes && (a == 0) == (a.index == 0) && !s.no.contains { $0.index == a.index } } }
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

  /// The second run uses a different hash order and cached builds. Neither may change the proof.
  @Test func aProofIsTheSameInEveryRun() async throws {
    let workspace = try Workspace()
    try workspace.write("votes.swift", Self.source)

    let prove = #""$distcheck" prove votes.swift --any-size -D variant=0 --property 'one winner' --smt"#
    let outcome = try await workspace.shell("\(prove) a && \(prove) b && grep -q check-sat a && cmp a b")
    #expect(outcome.code == 0, "\(outcome)")
  }

  @Test func aProofSaysWhatItRestsOn() async throws {
    let outcome = try await prove(variant: 0)
    let summary = try #require(JSON(parsing: outcome.output), "\(outcome)")["anySize"]
    #expect(
      outcome.code == 0 && summary["conditions"].array == ["nodes ≥ 1"] && summary["fixed"].array == ["variant=0"],
      "\(outcome)")
    // The command compares further sizes if Z3 is slow to answer, so only the first two are certain.
    #expect(summary["compared"].array.starts(with: ["nodes=1", "nodes=2"]) && summary["axioms"].array.count >= 3)
  }

  @Test(arguments: ["everyday Swift", "pairs", "indices"]) func theStandardLibraryIsUnderstood(property: String)
    async throws
  {
    let outcome = try await prove(variant: 14, "--property=\(property)")
    #expect(outcome.code == 0 && outcome.output.contains("proves \"\(property)\" for all"), "\(outcome)")
  }

  @Test func threeVotesAreTooFewFromSixNodesOn() async throws {
    let outcome = try await prove(variant: 1, "--no-inference")
    #expect(
      outcome.code == 12 && outcome.output.contains("it is violated at nodes=6") && outcome.output.contains("7. Vote"),
      "\(outcome)")
  }

  @Test(arguments: Array(2...11) + [13]) func whatCanSeeAnOrderIsRefusedWithItsLine(variant: Int)
    async throws
  {
    let outcome = try await prove(variant: variant)
    #expect(
      outcome.code == 20 && outcome.errors.contains("votes.swift:\(12 + variant): no proof for all sizes"), "\(outcome)"
    )
  }

  @Test(.needs(.cvc5), arguments: ["paxos-proof", "raft-election-proof", "pbft-proof"])
  func cvc5ConfirmsTheCatalogue(name: String) async throws {
    let outcome = try await Workspace().shell(
      #""$distcheck" prove "$root/Specs/\#(name).swift" --any-size --smt q && python3 "$root/Tests/Oracles/proof-questions.py" q && grep -c check-sat q"#,
      environment: ["root": Checkout.root.path])
    let counts = try #require(outcome.output.firstMatch(of: /0 sat, (\d+) unsat\n(\d+)/), "\(outcome)")
    #expect(counts.1 == counts.2)
  }

  @Test func lemmasAreInferred() async throws {
    let outcome = try await Workspace().run(
      "prove", Checkout.root.appending(path: "Benchmarks/proofs/ring-election.swift").path, "--any-size")
    #expect(outcome.code == 0 && outcome.output.contains("Inductive(\"lemma 1\")"), "\(outcome)")
  }

  /// This proof needs three lemmas: one about pairs of messages, one about all quorums, and one that only shows that an
  /// action cannot fail.
  @Test func lemmasCanHaveTheFormsOfPapers() async throws {
    let workspace = try Workspace()
    try workspace.write(
      "token.swift",
      #"""
      import DistCheck
      struct Token<let nodes: Int, let last: Int>: Specification {
        typealias Node = ID<Nodes, nodes>
        typealias Epoch = Bounded<0, last>
        struct Grant: NetworkMessage { var epoch: Epoch, to: Node }
        var step = 2
        struct State: Variables {
          var holders: Node.Set = [0], epoch = Node.Map<Epoch>(0), sent = Network<4, Grant>(.growing)
          var yes = Node.Set(), no = Node.Set(), voter: Node?, (isAccepted, isRejected) = (false, false)
        }
        var actions: Actions<State> {
          Action("Pass", for: Node.self, Node.self) { s, n, _ in s.holders.contains(n) && s.epoch[n] + step <= last } then: { s, n, to in
            if nodes < 4 || step == 1 { s.holders.remove(n) }
            s.sent.send(Grant(epoch: s.epoch[n] + step, to: to))
          }
          Action("Take", receiving: \.sent) { s, m in s.epoch[m.to] < m.epoch } then: { s, m in s.holders.insert(m.to); s.epoch[m.to] = m.epoch }
          Action("Yes", for: Node.self) { s, n in if !s.no.contains(n) { s.yes.insert(n); s.voter = n } }
          Action("No", for: Node.self) { s, n in if !s.yes.contains(n) { s.no.insert(n) } }
          Action("Accept") { s in s.yes.isMajority } then: { s in s.isAccepted = s.yes.contains(s.voter!) }
          Action("Reject") { s in s.no.isMajority } then: { s in s.isRejected = true }
        }
        var properties: Properties<State> {
          Always("one holder") { s in s.holders.count <= 1 }
          Inductive("grants") { s in s.sent.allSatisfy { a in s.sent.allSatisfy { b in
            a.epoch <= s.epoch[a.to] || b.epoch < a.epoch || (b.epoch, b.to) == (a.epoch, a.to) } } }
          Inductive("on its way") { s in s.sent.allSatisfy { $0.epoch <= s.epoch[$0.to] || s.holders.isEmpty } }
          Inductive("newest") { s in s.holders.allSatisfy { n in s.sent.allSatisfy { $0.epoch <= s.epoch[n] } } }
          Step("too late") { old, new in !old.isRejected || old.isAccepted || !new.isAccepted }
          Lemmas { Inductive("one vote") { s in s.yes.isDisjoint(with: s.no) } }
          Inductive("blocked") { s in !s.isRejected || Node.Set.allValues.allSatisfy { !$0.isMajority || !$0.isDisjoint(with: s.no) } }
          Inductive("voter") { s in s.yes.isEmpty || s.voter != nil }
        }
        static var models: Models { Model("two", Token<2, 2>(step: 1)) }
      }
      """#)

    let outcome = try await workspace.run("prove", "token.swift", "--any-size", "--no-inference")
    #expect(outcome.code == 0 && outcome.errors.isEmpty && !outcome.output.contains("overflow or fail"), "\(outcome)")
    #expect(outcome.output.contains("step keeps this model's value"))

    let broken = try await workspace.run("prove", "token.swift", "--any-size", "-D", "step=2")
    #expect(broken.code == 12 && broken.output.contains("it is violated at nodes=4, last=2"), "\(broken)")
  }

  @Test func aTypeInABranchExcludesNoSize() async throws {
    let outcome = try await prove(variant: 12)
    #expect(outcome.code == 20 && outcome.errors.contains(/votes.swift:24: .* requires 8 ≥ nodes/), "\(outcome)")
  }
}
