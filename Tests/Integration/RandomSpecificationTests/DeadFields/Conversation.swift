/// The Swift source of a random protocol in which two nodes send each other requests in numbered terms.
///
/// In the basic protocol, late messages and several fields are dead: they cannot affect any later step. Each random
/// variation makes some of them live again, often only on a long and rare path.
struct Conversation {
  let text: String

  init(seed: Int) {
    var random = RandomSource(seed: seed)
    func sometimes(_ probability: Double, _ text: String) -> String { random.chance(probability) ? text : "" }
    func rarely(_ usual: String, or others: String...) -> String { random.chance(0.7) ? usual : random.pick(others) }
    func condition() -> String {
      let n = random.int(0...1)
      let value = random.int(0...2)
      return random.weighted([
        (6, "s.result[\(n)] == \(value)"), (3, "s.term[\(n)] == \(value)"),
        (3, "s.phase[\(n)] == .\(random.pick(["idle", "waiting", "done"]))"), (2, "s.winners[\(value)].count == 2"),
        (1, "(s.phase[\(n)] == .done && s.reply[\(n)] == \(value))"), (1, "(s.term[1] == 2 && s.note == \(value))"),
      ])
    }
    func goal() -> String { (0..<random.int(2...4)).map { _ in condition() }.joined(separator: " && ") }
    let transport = random.pick(["unordered", "fifo"]) + sometimes(0.3, ".losing") + sometimes(0.3, ".duplicating")
    let twists = [
      """
      Action("Forget", for: Node.self, fault: .crash) { s, n in !s.hasForgotten && s.term[n] == \(random.int(1...2)) }
        then: { s, n in s.term[n] = Number(s.term[n] - 1); s.hasForgotten = true }
      """,
      """
      Action("Peek", for: Node.self) { s, n in \(condition()) && s.phase[n] == .idle } then: { s, n in s.result[n] = s.reply[n] }
      """,
      """
      Action("Look") { s in \(goal()) && \(random.pick([
        "!s.network.isEmpty", "s.network.count == 2", "s.network.contains { $0.to == 0 }",
        "s.network.contains(Packet(from: 0, to: 1, .ask(1)))", "s.network.first(where: { $0.to == 1 }) != nil",
      ])) } then: { s in s.result[0] = 2 }
      """,
      """
      Action("Hear", each: \\.network) { s, m in s.term[m.to] == 2 && m.body == .ask(1) } then: { s, m in s.result[m.to] = 1 }
      """,
      "Action(\"Clear\") { s in \(goal()) } then: { s in s.network = Network(.\(transport)) }",
      "Action(\"Recall\") { s in \(goal()) && s.winners[1].contains(0) } then: { s in s.result[1] = 1 }",
      "Action(\"Overflow\") { s in \(goal()) } then: { s in s.reply[0] += 1 }",
      "Action(\"Rewrite\") { s in \(goal()) } then: { s in s.winners[1].insert(1) }",
    ]
    text = """
      struct Conversation\(seed): Specification {
        typealias Node = ID<Nodes, 2>
        typealias Number = Bounded<0, 2>
        enum Phase: Enumeration { case idle, waiting, done }
        enum Message: Equatable { case ask(Number), answer(Number, Number) }
        struct State: Variables {
          var term = Node.Map<Number>(0)
          var phase = Node.Map<Phase>(.idle)
          var reply = Node.Map<Number>(0)
          var note: Number? = nil
          var result = Node.Map<Number>(0)
          var winners = Map<Number, 3, Node.Set>([])
          var hasForgotten = false
          var network = Network<5, Packet<Node, Message>>(.\(transport))
        }
        var actions: Actions<State> {
          Action("Start", for: Node.self, Number.self) { s, n, _ in s.term[n] < 2 && \(rarely("true", or: "s.phase[n] == .idle")) }
          then: { s, n, value in
            s.term[n] += 1
            s.phase[n] = .waiting
            \(rarely("s.note = value", or: "if value > 0 { s.note = value }", "s.reply[n] = value", "s.note = nil"))
            s.network.send(.ask(s.term[n]), from: n, to: n.next)
          }
          On("Ask", \\.network, Message.ask) { s, m, term in
            if term > s.term[m.to] {
              s.term[m.to] = term
              \(rarely("s.phase[m.to] = .idle", or: ""))
              s.network.send(.answer(term, \(random.pick(["s.note ?? 0", "s.result[m.to]", "1"]))), from: m.to, to: m.from)
            } \(sometimes(0.2, "else if \(goal()) { s.result[m.to] = term }"))
          }
          On("Answer", \\.network, Message.answer) { s, m, term, _ in
            \(rarely("true", or: "s.phase[m.to] != .done", "term >= s.term[m.to]", "!(\(goal()))"))
          } then: { s, m, term, value in
            if \(rarely("term == s.term[m.to]", or: "term != 1", "true")) && \(rarely("s.phase[m.to] == .waiting", or: "true")) {
              \(rarely("s.reply[m.to] = value", or: "s.reply[m.to] = max(s.reply[m.to], value)", "if value > 0 { s.reply[m.to] = value }"))
              s.phase[m.to] = .done
            }
          }
          Action("Finish", for: Node.self) { s, n in s.phase[n] == .done } then: { s, n in
            s.result[n] = \(rarely("s.reply[n]", or: "s.note ?? s.reply[n]"))
            s.winners[s.term[n]].insert(n)
            s.phase[n] = .idle
          }
          Action("Lose", losing: \\.network)
          \(twists.filter { _ in random.chance(0.12) }.joined(separator: "\n"))
        }
        \(sometimes(0.2, "func constraint(_ s: State) -> Bool { \(rarely("!(\(goal()))", or: "s.network.count < 3")) }"))
        func mayStop(_ s: State) -> Bool {
          \(random.pick(["s.network.isEmpty", "!(\(goal()))", "s.network.isEmpty || \(condition())", "s.reply[0] != 2 || \(condition())"]))
        }
        var properties: Properties<State> {
          \((1...6).map { "Sometimes(\"goal \($0)\") { s in \(goal()) }" }.joined(separator: "\n"))
          Always("invariant") { s in \(rarely("!(\(goal()))", or: "s.winners.allSatisfy { $0.count < 2 }")) }
          Step("step") { s, t in
            \(random.pick([
              "!(\(goal())) || s.result == t.result", "s.phase[0] != .done || t.reply[0] >= s.reply[0]",
              "!(\(goal())) || s.phase != t.phase || s.term != t.term", "s.result[0] != 2 || t.network.count <= s.network.count",
              "s.winners[1].count <= t.winners[1].count",
            ]))
          }
          Always("nothing") { _ in true }
        }
        static var models: Models {
          Model("goals \(seed)", Self()).checking(\((1...6).map { "\"goal \($0)\"" }.joined(separator: ", "))).mayStopAnywhere()
          Model("claims \(seed)", Self()).checking("invariant", "step").mayStopAnywhere()\(sometimes(0.15, ".faults(.atMost(1))"))
          Model("deadlock \(seed)", Self()).checking("nothing")\(sometimes(0.15, ".faults(.atMost(1))"))
        }
      }

      """
  }
}
