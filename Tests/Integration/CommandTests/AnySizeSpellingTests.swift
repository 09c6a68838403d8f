import TestSupport
import Testing

/// `prove --any-size` must either support each operation on a bounded type, or name it in an error message.
@Suite(.timed, .serialized, .needs(.z3)) struct AnySizeSpellingTests {
  private static let facts: [String] = [
    "let a: Numbers = [1, 2, 1]; return a.count == 2 && a.contains(1) && !a.contains(0)",
    "let a: Numbers = [1, 2]; return a.union([3]) == [1, 2, 3] && a.subtracting([2, 3]) == [1]",
    "var a: Numbers = [1, 2]; a.formSymmetricDifference([2, 3]); return a == [1, 3]",
    "var a: Numbers = [1, 2]; a.formIntersection([2, 3]); return a == [2] && a.isDisjoint(with: [1])",
    "let a: Numbers = [1]; return a.isStrictSubset(of: [1, 2]) && !a.isStrictSuperset(of: a)",
    "var a: Numbers = [1, 2, 3]; a = a.filter { $0 > 1 }; a.removeAll { $0 == 3 }; return a == [2]",
    "var a: Numbers = [1]; a.removeAll(); return a == []",
    "var a = Node.all; a = a.filter { $0 != 0 }; return a.symmetricDifference(Node.all) == [0]",
    "var a: Subset<Number> = [1, 2, 3]; a.removeAll { $0 == 1 }; return a.first == 2",
    "var a: Entries = [3, 1, 2]; let b = a.removeLast(); return b == 2 && a == [3, 1] && a.first == 3",
    "var a: Entries = [3]; let b = a.popLast(); let c = a.popLast(); return b == 3 && c == nil && a == []",
    "var a: Entries = [3, 1, 2]; a.removeLast(2); return a == [3]",
    "var a: Entries = [3]; a.removeAll(); return a.first == nil",
    "let a: Node.Map<Number?> = [:]; return a.values.allSatisfy { $0 == nil } && Subset(a.keys) == Node.all",
    "let a = Node.Map(true).mapValues { !$0 }; return a.values.contains(false) && !a.values.contains { $0 }",
    "let a = Number.Map<Bool> { $0 == 1 }; return a.values.count { !$0 } == 3",
    "var a = sent(); a = a.filter { $0 == .yes }; return a.count == 2",
    "var a = sent(); a.removeAll(); return a.isEmpty",
    "let a: Int = .max; return a == 9_223_372_036_854_775_807 && Int.min + Int.max == -1",
  ]

  private static let refused: KeyValuePairs<String, String> = [
    "Subset.first": "return Node.all.first != nil",
    "Subset.popFirst()": "var a = Node.all; return a.popFirst() != nil",
    "ValueSet.first": "return Numbers().first == nil",
    "Log.popFirst()": "var a = Entries(); return a.popFirst() == nil",
    "Log.removeAll(where:)": "var a = Entries(); a.removeAll { $0 == 1 }; return a.isEmpty",
    "Map.entries": "return Node.Map(true).entries.allSatisfy { $0.value }",
    "Map.init(dictionaryLiteral:)": "let a: Node.Map<Bool?> = [0: true]; return a[0] == true",
    "Collection.isEmpty": "return !Node.Map(false).values.isEmpty",
  ]

  private func prove(_ options: String) async throws -> Outcome {
    let bodies = Self.facts + Self.refused.map(\.value)
    let functions = bodies.enumerated().map { "func fact\($0)() -> Bool { \($1) }" }
    let properties = bodies.indices.map { index in
      let variant = max(0, index - Self.facts.count + 1)
      return "if variant == \(variant) { Always(\"fact \(index)\") { _ in fact\(index)() } }"
    }

    let workspace = try Workspace()
    try workspace.write(
      "spellings.swift",
      """
      import DistCheck
      struct Spellings<let nodes: Int>: Specification {
        typealias Node = ID<Nodes, nodes>
        typealias Number = Bounded<0, 3>
        typealias Numbers = ValueSet<4, Number>
        typealias Entries = Log<3, Number>
        enum Message: NetworkMessage { case yes, no }
        var variant = 0
        struct State: Variables { var on = Node.Set() }
        func sent() -> Network<3, Message> {
          var network = Network<3, Message>(.unordered)
          network.send(.yes)
          network.send(.no)
          network.send(.yes)
          return network
        }
        \(functions.joined(separator: "\n"))
        var actions: Actions<State> {
          Action("Add", for: Node.self) { s, n in s.on.insert(n) }
          Action("Move", for: Node.self, Bool.self, each: { s, _, _ in s.on }) { s, to, keeps, from in
            if !keeps { s.on.remove(from) }
            s.on.insert(to)
          }
          Action("Drop", for: Node.self, each: \\.on, each: { s, _, kept in s.on.subtracting([kept]) }) { s, _, _, n in
            s.on.remove(n)
          }
        }
        var properties: Properties<State> {
          \(properties.joined(separator: "\n"))
        }
        static var models: Models { Model("two", Spellings<2>()).acceptingEvaluationErrors() }
      }
      """)
    return try await workspace.shell(#""$distcheck" prove spellings.swift --any-size --no-inference \#(options)"#)
  }

  @Test func supportedOperationsHaveTheirMeanings() async throws {
    let outcome = try await prove("--timeout 10m")
    #expect(outcome.code == 0, "\(outcome)")
  }

  @Test func otherOperationsAreRefusedByName() async throws {
    for (index, example) in Self.refused.enumerated() {
      let outcome = try await prove("-D variant=\(index + 1)")
      #expect(outcome.code == 20 && outcome.errors.contains("\(example.key) is not supported"), "\(outcome)")
    }
  }
}
