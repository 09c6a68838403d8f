import DistCheck
import DistCheckKernel
import DistCheckScenarios
import TestSupport
import Testing

/// Compares the explorer's conditions with Swift's evaluation of the same expressions.
@Suite(.timed) struct ConditionTests {
  enum Nodes {}
  typealias Node = ID<Nodes, 3>
  enum Phase: Enumeration { case idle, busy, b }
  struct Entry: BitwiseCopyable, Equatable {
    var term: Int8
    var by: Node
  }
  enum Reply: NetworkMessage, Equatable { case no, vote(term: Int8, granted: Bool), entry(Entry), echo(Int8) }

  struct State: BitwiseCopyable {
    var a: Int8 = 0
    var b: Int8 = 0
    var flag = false
    var phase = Phase.idle
    var role = Node.Map<Phase>(.idle)
    var leader: Node? = nil
    var owner = Node(0)
    var seen: Entry? = nil
    var votes = Node.Set()
    var log = Log<2, Entry>()
    var queue = Queue<1, Int8>()
    var big: UInt64 = 0
    var twice: Int8?? = nil
    var reply = Reply.no
    var network = Network<3, Packet<Node, Reply>>(.unordered)

    init(using random: inout SplitMix64) {
      func number() -> Int8 { .random(in: -1...2, using: &random) }
      func node() -> Node { Node(.random(in: 0..<3, using: &random)) }
      func somePhase() -> Phase { [.idle, .busy, .b][.random(in: 0..<3, using: &random)] }
      func entry() -> Entry { Entry(term: number(), by: node()) }
      func someReply() -> Reply {
        [.no, .vote(term: number(), granted: number() > 0), .entry(entry()), .echo(number())][Int(number()) + 1]
      }
      a = number()
      b = number()
      flag = number() > 0
      phase = somePhase()
      owner = node()
      reply = someReply()
      leader = number() < 0 ? nil : node()
      seen = number() < 0 ? nil : entry()
      big = UInt64(truncatingIfNeeded: number())
      twice = [nil, .some(nil), 1, 2][Int(number()) + 1]
      if number() > 0 { queue.enqueue(number()) }
      for n in Node.all { role[n] = somePhase() }
      for _ in -1..<number() { votes.insert(node()) }
      for _ in 0..<max(0, number()) { log.append(entry()) }
      for _ in -1..<number() { network.send(Packet(from: node(), to: node(), someReply())) }
    }
  }

  private func condition(_ text: String) throws -> FieldCondition {
    try FieldCondition(text, of: Shape(Layout.of(State.self)))
  }

  @Test func meansWhatSwiftMeans() throws {
    let n0 = Node(0)
    let n1 = Node(1)
    func isVote(_ reply: Reply) -> Bool { if case .vote = reply { true } else { false } }

    let cases: [(String, (State) -> Bool)] = [
      ("a == 1 || a == 2", { $0.a == 1 || $0.a == 2 }), ("s.a == s.b", { $0.a == $0.b }), ("-1 == a", { $0.a == -1 }),
      ("a == 0 || b == 0 && flag", { $0.a == 0 || $0.b == 0 && $0.flag }), ("!(a < b)", { $0.a >= $0.b }),
      ("a - b - 1 <= a * 2 % 3", { Int($0.a - $0.b - 1) <= Int($0.a * 2 % 3) }), ("a > -b", { $0.a > -$0.b }),
      ("a / b >= 1", { $0.b != 0 && $0.a / $0.b >= 1 }), ("flag != false", { $0.flag }), ("true == flag", { $0.flag }),
      ("phase == .busy", { $0.phase == .busy }), ("busy != phase", { $0.phase != .busy }),
      ("phase == b", { $0.phase == .b }),
      ("role[n1] == phase", { $0.role[n1] == $0.phase }), ("role[owner] == .idle", { $0.role[$0.owner] == .idle }),
      ("role[leader!] == .busy", { s in s.leader.map { s.role[$0] } == .busy }),
      ("role[1] == idle", { $0.role[n1] == .idle }),
      ("leader == nil", { $0.leader == nil }), ("leader != owner", { $0.leader != $0.owner }),
      ("n0 == leader", { $0.leader == n0 }),
      ("seen?.term == 1", { $0.seen?.term == 1 }), ("seen?.by != n1", { $0.seen?.by != n1 }),
      ("seen?.term == nil", { $0.seen == nil }), ("seen == log.last", { $0.seen == $0.log.last }),
      ("seen == Entry(term: 1, by: n0)", { $0.seen == Entry(term: 1, by: n0) }),
      ("votes.contains(owner)", { $0.votes.contains($0.owner) }), ("votes contains n1", { $0.votes.contains(n1) }),
      ("votes == [n1, n0]", { $0.votes.count == 2 && !$0.votes.contains(Node(2)) }),
      ("votes == {}", { $0.votes.isEmpty }),
      ("votes.allSatisfy { role[$0] == .busy }", { s in s.votes.allSatisfy { s.role[$0] == .busy } }),
      ("role.count(where: { r in r == .idle }) > 1", { s in Node.all.count { s.role[$0] == .idle } > 1 }),
      ("role.contains(.busy)", { $0.role.contains(.busy) }), ("!log.isEmpty", { !$0.log.isEmpty }),
      ("log[2].term > log[1].term", { $0.log.count == 2 && $0.log[2].term > $0.log[1].term }),
      ("log[log.count].by == n1", { $0.log.last?.by == n1 }), ("queue[0] == 1", { $0.queue.front == 1 }),
      ("big > 1", { $0.big > 1 }), ("big == 18446744073709551615", { $0.big == .max }),
      ("big - 1 != big - a", { $0.a != 1 }),
      ("twice != nil", { $0.twice != nil }), ("twice == .some(nil)", { $0.twice == .some(nil) }),
      ("(seen?.term ?? 2) > 1", { ($0.seen?.term ?? 2) > 1 }), ("votes == [n1, n1]", { $0.votes == [n1, n1] }),
      ("votes == .all", { $0.votes == .all }), ("phase == Phase.idle", { $0.phase == Phase.idle }),
      ("[.idle, .busy].contains(phase)", { [.idle, .busy].contains($0.phase) }),
      ("reply == .no", { $0.reply == .no }), ("reply == .vote", { isVote($0.reply) }),
      ("reply == echo(a)", { $0.reply == .echo($0.a) }),
      ("reply == .vote(term: 1, granted: true)", { $0.reply == .vote(term: 1, granted: true) }),
      ("reply == .entry(Entry(term: 1, by: n1))", { $0.reply == .entry(Entry(term: 1, by: n1)) }),
      ("reply == entry(term: 1, by: n1)", { $0.reply == .entry(Entry(term: 1, by: n1)) }),
      ("network contains vote", { $0.network.contains { isVote($0.body) } }),
      ("network.contains(n0→n1 .no)", { $0.network.contains { $0.from == n0 && $0.to == n1 && $0.body == .no } }),
      ("network.contains { m in m.to == owner }", { s in s.network.contains { $0.to == s.owner } }),
    ]

    let layout = try Layout.of(State.self)
    var random = SplitMix64(seed: 1)
    let states = (0..<400).map { _ in State(using: &random) }
    let values = states.map { state in withUnsafeBytes(of: state) { layout.value(at: $0.baseAddress!) } }

    for (text, isTrue) in cases {
      let expected = states.map(isTrue)
      let isRight = try values.map(condition(text).isTrue) == expected
      #expect(isRight && Set(expected).count == 2, "\(text)")
    }
  }

  @Test(arguments: [
    ("a == 1 and b == 1", "before \"and\""), ("a = 1", "use == to compare"), ("a", "not a Boolean condition"),
    ("", "expected"),
    ("phase == .bussy", "not one of idle, busy, b"), ("c == 1", "no field \"c\"; the fields are a, b"),
    ("a == phase", "not a number"),
    ("role[7] == .idle", "7 is not one of n0, n1, n2"), ("phase < .busy", "not a number"),
    ("a == 1 == flag", "expected"),
    ("votes.isSubset(of: votes)", "not supported"), ("a == nil", "not a number"),
    ("network contains ack", "ack is not"),
    ("reply == .vote(trem: 1)", "fields term, granted"), ("seen.trem == 1", "no field \"trem\""),
    ("owner == role[n0]", "not one of"),
    (String(repeating: "(", count: 100), "too deeply"), ("log[0].term == 1", "is indexed from 1"),
    ("flag ? a : b", "?: operator is not"),
  ])
  func refuses(text: String, reason: String) {
    let mistake = #expect(throws: FieldCondition.Mistake.self) { try condition(text) }
    #expect(mistake?.reason.contains(reason) == true, "\(mistake?.reason ?? "")")
  }

  /// The released API infers the fields from a sample state instead of a type.
  @Test func withoutAType() throws {
    func state(_ phase: String, _ count: Int) -> Value {
      .record([
        .init(name: "phase", value: .name(phase)),
        .init(name: "sent", value: .set(Array(repeating: .name("Commit"), count: count))),
      ])
    }
    let condition = try FieldCondition("phase == busy && sent contains Commit", of: state("idle", 0))
    #expect([state("busy", 1), state("busy", 0), state("idle", 1)].map(condition.isTrue) == [true, false, false])
  }
}
