import TestSupport
import Testing

/// Tests how `prove --any-size` handles logs, ranges, ghost fields, protocols and messages. The faulty variants fail
/// only at size 4 and above, where the formulas are not cross-checked against the compiled code.
@Suite(.timed, .serialized, .needs(.z3)) struct AnySizeLogTests {
  private static let source = #"""
    import DistCheck
    protocol Lattice { associatedtype Size; var size: Size { get }; func join(_ other: Self) -> Self }
    extension Lattice { var doubled: Self { join(self) } }
    protocol Twins { func f(a: Int) -> Bool; func f(b: Int) -> Bool }
    extension Twins { var second: Bool { f(b: 0) } }
    struct Twin: Twins { func f(a: Int) -> Bool { false }; func f(b: Int) -> Bool { true } }
    struct Watched { var count = 0, flags = Bool.Map(false); var all: Bool.Map<Bool> { get { flags } _modify { yield &flags; count += 1 } } }
    struct Copy<let n: Int>: Specification {
      typealias Index = Bounded<0, n>
      struct Top: Lattice { var size: Index; func join(_ other: Top) -> Top { Top(size: max(size, other.size)) } }
      struct Append: NetworkMessage { var after: Index, entries = Log<1, Bool>() }
      var variant = 0
      struct State: Variables {
        var primary = Log<n, Bool>(), backup = Log<n, Bool>(), sent = Network<8, Append>(.growing)
        @Ghost var written = Subset<Index>(); var note = Note.of(Top(size: 0)), blank = Note.of(nil)
      }
      func isWrong(_ s: State) -> Bool {
        var log = s.primary, marks = Index.Map(false), watched = Watched()
        switch variant {
        case 1: var set = Subset(Index(0)...Index(1)); set.insert(Index(log.count)); return set.contains { $0 > 3 }
        case 2: return (1...log.count + 1).contains { $0 == 5 }
        case 3: log.truncate(after: 4); return log.count > 3
        case 4: return s.backup.count > 3 && s.backup.agrees(with: log, upTo: 4)
        case 5: for i in 0..<log.count { marks[Index(i)] = true }; return n > 3 && marks[3] && !marks[.max]
        case 6: return log.indices.contains { $0 > 3 && log[$0 - 1] != log[$0] }
        case 10: return (log.count > 3 ? (0..<n).filter { $0 >= 0 } : (0..<3).filter { $0 >= 0 }).count > 3
        case 11: return n > 3 && Twin().second
        case 12: watched.all[true] = true; return n > 3 && watched.count == 1
        case 13: var t = s, ran = false; t.$written.update { _ in ran = true }; return n > 3 && !ran
        case 14: for i in 0...9223372036854775807 { if i > n { return false } }
        case 15: log = Log(); for i in s.primary.indices where s.primary[i] { log.append(s.primary[i]) }
        case 16: var k = log.count; for _ in 0..<6 { for _ in 0..<3 { k = k * 2 / 2 } }; return (0...k).contains { $0 > 3 }
        case 17: log = Log(); for entry in s.primary { log.append(entry) }; return log.count > 3 && log[4] != log[3]
        case 19: var logs = Index.Map(log); for i in log.indices { logs[.max].append(logs[Index(log.count)][i]) }
        default: break
        }
        return false
      }
      enum Note { case of(Top?) }
      var actions: Actions<State> {
        Action("Write", for: Bool.self) { s, _ in !s.primary.isFull } then: { s, entry in
          var message = Append(after: Index(s.primary.count))
          message.entries.append(entry); s.sent.send(message)
          s.primary.append(entry); s.written.insert(Index(s.primary.lastIndex))
        }
        Action("Copy", receiving: \.sent) { s, m in m.after <= s.backup.count } then: { s, m in
          s.backup.truncate(after: m.after.value)
          for entry in m.entries { s.backup.append(entry) }
        }
      }
      var properties: Properties<State> {
        Always("right") { s in !isWrong(s) }
        if variant == 7 { if n < 4 { Inductive("short") { _ in true } } else { Always("short") { s in s.primary.count < 4 } } }
        if variant == 0 {
          Always("prefix") { s in s.backup.isPrefix(of: s.primary) }
          Lemmas {
            Always("sent") { s in s.sent.allSatisfy { $0.after < s.primary.count && $0.entries.last == s.primary[$0.after + 1] } }
          }
          Always("no agreement beyond the end") { s in
            let last = s.backup.count + 1
            return !s.primary.agrees(with: s.backup, upTo: last) && !s.backup.agrees(with: s.primary, upTo: last)
          }
          Always("ghost") { s in s.written == Subset { s.primary.indices.contains($0.value) } }
          Always("no gaps") { s in s.written.allSatisfy { $0 == 1 || s.written.contains($0.previous) } }
          Always("sequence") { s in s.primary.contains(true) == !s.primary.allSatisfy { !$0 } }
          Always("shortest") { s in Bool.Map { $0 ? s.primary.count : s.backup.count }.min == s.backup.count }
          Always("ends") { s in (0...s.backup.count).contains { $0 == s.backup.count } && !(0..<n).contains(n) }
          Always("protocol") { s in Top(size: Index(s.backup.count)).doubled.size == s.backup.count }
          Always("appending") { s in
            var logs = Index.Map(s.backup)
            for i in s.backup.count..<s.primary.count { logs[.max].append(s.primary[i + 1]) }
            return logs[.max] == s.primary && logs[0] == s.backup
          }
          Always("nested lengths") { s in
            var total = 0
            for _ in Index.all { for _ in s.backup { total += 1 } }
            return !s.backup.isEmpty || total == 0
          }
          Always("nested counts") { s in
            var k = 0
            for a in 0..<6 { for b in 0..<6 where s.primary.count > a + b { k += 1 } }
            return !(0..<k).contains { $0 > 40 }
          }
        }
        // Each of these follows from either of the others.
        if variant == 18 {
          Always("below four") { s in s.primary.count < 4 }
          Inductive("up to three") { s in s.primary.count <= 3 }
          Inductive("no fourth") { s in !s.primary.contains(index: 4) }
        }
        if variant == 8 { Lemmas { Always("odd") { _ in n < 2 || Bounded<2, n>.min == 2 } } }
      }
      static var models: Models { Model("two", Copy<2>()).acceptingEvaluationErrors().mayStopAnywhere(); Model("proof", Copy<2>()).acceptingEvaluationErrors().onlyProved() }
    }
    """#

  private func prove(_ source: String = source, variant: Int = 0, _ options: String = "--no-inference") async throws
    -> Outcome
  {
    let workspace = try Workspace()
    try workspace.write("a.swift", source)
    return try await workspace.shell(#""$distcheck" prove a.swift --any-size -D variant=\#(variant) \#(options)"#)
  }

  @Test func aBackupHasAPrefixAtEveryLength() async throws {
    let outcome = try await prove()
    #expect(outcome.code == 0 && outcome.output.contains("\"nested counts\" for all sizes"), "\(outcome)")
  }

  @Test func theLemmasOfASearchHelpAndAreNoObstacle() async throws {
    let helped = try await prove(variant: 0, "--no-inference --property prefix")
    #expect(helped.code == 0 && helped.output.contains("with the help of \"sent\""), "\(helped)")
    let alone = try await prove(variant: 8, "--property right")
    #expect(alone.code == 0 && alone.output.contains("not part of this proof: \"odd\""), "\(alone)")
  }

  @Test(arguments: Array(1...7) + [17, 18]) func whatBreaksAtFourIsFound(variant: Int) async throws {
    let outcome = try await prove(variant: variant)
    #expect(outcome.code == 12 && outcome.output.contains("it is violated at n=4"), "\(outcome)")
  }

  @Test(arguments: zip(10...16, [26, 5, 7, 29, 30, 31, 32])) func whatIsNotUnderstoodIsRefused(variant: Int, line: Int)
    async throws
  {
    let outcome = try await prove(variant: variant)
    #expect(outcome.code == 20 && outcome.errors.contains("a.swift:\(line): no proof"), "\(outcome)")
  }

  @Test func aLoopThatReadsWhatItChangesIsToldToCopyIt() async throws {
    let outcome = try await prove(variant: 19)
    #expect(outcome.code == 20 && outcome.errors.contains("copy the value before the loop"), "\(outcome)")
  }

  @Test func noSearchTakesAModelThatIsOnlyProved() async throws {
    let workspace = try Workspace()
    try workspace.write("a.swift", Self.source)
    let outcome = try await workspace.run("a.swift", "--nightly", "--json")
    #expect(
      outcome.code == 0 && outcome.output.contains("\"two\"") && !outcome.output.contains("\"proof\""), "\(outcome)")
  }

  @Test func aRefusalListsAllObstacles() async throws {
    let outcome = try await prove(
      #"""
      import DistCheck
      struct Odd<let n: Int>: Specification {
        var variant = 0
        struct State: Variables {
          struct Inner { var queue = false }
          var queue = Queue<2, Bool>()
          var x: Bounded<0, n> = 0
        }
        var actions: Actions<State> {
          Action("A", for: ID<Nodes, n>.self) { _, a in a == ID(n - 1) } then: { s, _ in
            s.x = 1
            s.x = Bounded(s.x.value & 1)
          }
          Action("B") { s in while s.x > 0 { s.x -= 1 } }
        }
        var properties: Properties<State> { Always("small") { s in s.x.value >> 1 == 0 } }
        static var models: Models { Model("two", Odd<2>()) }
      }
      """#)
    let lines = outcome.errors.matches(of: /(?m)^distcheck: a.swift:(\d+): no proof/).map { Int($0.1) }
    #expect(outcome.code == 20 && lines == [6, 10, 12, 14, 16], "\(outcome)")
  }

  private static let votes = #"""
    import DistCheck
    struct Votes<let n: Int>: Specification {
      typealias Node = ID<Nodes, n>
      enum Message: BitwiseCopyable { case vote(isFor: Bool), hello }
      var variant = 0
      struct State: Variables {
        var voted = Node.Set(), yes = Node.Set(), no = Node.Set(), network = Network<3, Packet<Node, Message>>(.unordered)
      }
      var assumptions: Assumptions { Assume("few") { variant == 0 || n < 2 * variant } }
      func count(_ s: inout State, _ a: Node, _ isFor: Bool) { if isFor { s.yes.insert(a) } else { s.no.insert(a) } }
      var actions: Actions<State> {
        Action("Vote", for: Node.self, Bool.self) { s, a, _ in !s.voted.contains(a) } then: { s, a, isFor in
          s.voted.insert(a)
          if variant == 0 { s.network.send(.vote(isFor: isFor), from: a, to: a) } else { count(&s, a, isFor) }
        }
        if variant == 0 { Action("Count", receiving: \.network) { s, m in if case .vote(let isFor) = m.body { count(&s, m.from, isFor) } } }
      }
      var properties: Properties<State> {
        Always("one vote") { s in s.yes.isDisjoint(with: s.no) && s.yes.union(s.no).isSubset(of: s.voted) }
        if variant > 0 { Always("one winner") { s in s.yes.count < variant || s.no.count < variant } }
      }
      static var models: Models { Model("two", Votes<2>()).acceptingEvaluationErrors() }
    }
    """#

  @Test func lemmasAboutMessagesAreInferred() async throws {
    let outcome = try await prove(Self.votes, "--timeout 6m")
    #expect(outcome.code == 0 && outcome.output.contains("case .vote(true) = $0.body"), "\(outcome)")
  }

  @Test(arguments: [2, 3]) func smallQuorumsIntersect(quorum: Int) async throws {
    let outcome = try await prove(Self.votes, variant: quorum)
    #expect(outcome.code == 0 && outcome.output.contains("only for n ≤ \(2 * quorum - 1)"), "\(outcome)")
  }
}
