import DistCheckHistories
import TestSupport
import Testing

/// Changes one reply at a time in a valid history. The checker must detect every change that makes the
/// history impossible.
@Suite(.timed) struct ChangedReplyTests {
  /// A request in `Script` notation, and its effect on a plain list of numbers.
  private typealias Call = (request: String, apply: (inout [Int]) -> String)

  /// Returns the calls that a client can make on an object of this type.
  ///
  /// - Parameters:
  ///   - a: A value that other calls may also use, either 1 or 2.
  ///   - new: A value that no other call uses.
  private static func calls(of type: RecordedHistory.ObjectType, _ a: Int, _ new: Int) -> [Call] {
    func text(_ value: Int?) -> String { value.map { "\($0)" } ?? "nil" }
    func call(_ request: String, _ change: @escaping ([Int]) -> [Int] = { $0 }, reply: @escaping ([Int]) -> Any) -> Call
    {
      (
        request,
        { state in
          defer { state = change(state) }
          return "\(reply(state))"
        }
      )
    }
    func put(_ name: String, _ value: Int) -> Call { call("\(name) \(value)", { $0 + [value] }) { _ in value } }

    let delete = call("delete nil", { _ in [] }) { !$0.isEmpty }
    let register = [call("read nil") { text($0.last) }, put("write", a), put("write", new), delete]

    switch type {
    case .register: return register
    case .casRegister, .versioned:
      return register
        + [3 - a, new].map { to in call("cas [\(a) \(to)]", { $0.last == a ? [to] : $0 }) { $0.last == a } }
    case .kv:
      return [
        call("get nil") { "\"\($0.map(text).joined())\"" }, call("append \"\(a)\"", { $0 + [a] }) { _ in "nil" },
        delete,
      ]
    case .set:
      return [
        call("read nil") { Set($0).sorted() }, call("add \(a)", { $0 + [a] }) { !$0.contains(a) },
        call("remove \(a)", { $0.filter { $0 != a } }) { $0.contains(a) }, call("contains \(a)") { $0.contains(a) },
      ]
    case .queue:
      return [
        call("dequeue nil", { Array($0.dropFirst()) }) { text($0.first) }, put("enqueue", new), put("enqueue", a),
      ]
    case .stack: return [call("pop nil", { $0.dropLast() }) { text($0.last) }, put("push", new), put("push", a)]
    case .mutex:
      return [call("acquire nil", { _ in [1] }) { $0.isEmpty }, call("release nil", { _ in [] }) { !$0.isEmpty }]
    case .counter:
      return [call("read nil") { $0.reduce(100, +) }, call("add \(a)", { $0 + [a] }) { $0.reduce(100 + a, +) }]
    case .rwRegister:
      return [
        call("txn [[:r 1 nil]]") { "[[:r 1 \(text($0.last))]]" },
        call("txn [[:r 1 nil] [:w 1 \(new)]]", { $0 + [new] }) { "[[:r 1 \(text($0.last))] [:w 1 \(new)]]" },
      ]
    case .listAppend:
      return [
        call("txn [[:r 1 nil]]") { "[[:r 1 \($0)]]" },
        call("txn [[:append 1 \(new)] [:r 1 nil]]", { $0 + [new] }) { "[[:append 1 \(new)] [:r 1 \($0 + [new])]]" },
      ]
    case .bank:
      return [
        call("read nil") { "{0 \($0.reduce(100, -)), 1 \($0.reduce(100, +))}" },
        call("transfer {:from 0, :to 1, :amount \(a)}", { $0 + [a] }) { _ in "nil" },
      ]
    }
  }

  /// An operation in a history. Operations in the same round overlap, and a nil reply means that the
  /// outcome is unknown.
  private typealias Operation = (call: Call, round: Int, reply: String?)

  /// Whether some order of the remaining operations explains their replies. Tries every order.
  private func isPossible(_ left: [Operation], in state: [Int] = [], inTime: Bool) -> Bool {
    guard let round = left.first(where: { $0.reply != nil })?.round else { return true }
    return left.indices.contains { index in
      var rest = left
      var next = state
      let (call, own, reply) = rest.remove(at: index)
      guard own <= round || !inTime else { return false }
      // Each operation has its own client, and a lock may refuse a release from anybody but its holder.
      let found = call.request == "release nil" && reply == "false" ? "false" : call.apply(&next)
      return found == reply ?? found && isPossible(rest, in: next, inTime: inTime)
    }
  }

  private func history(_ operations: [Operation], _ type: RecordedHistory.ObjectType) throws -> (
    RecordedHistory, String
  ) {
    let script = (0...operations.last!.round).flatMap { round in
      let own = operations.enumerated().filter { $1.round == round }
      return own.map { "\($0) \($1.call.request) (" }
        + own.compactMap { index, operation in
          operation.reply.map { "\(index) \(operation.call.request.prefix { $0 != " " }) \($0) )" }
        }
    }.joined(separator: ";")
    var options = ReadingOptions(type: type)
    options.keys = ReadingOptions.Keys.none
    options.initial = type == .bank || type == .counter ? "100" : nil
    return (try Script.history(script, options), script)
  }

  @Test(arguments: RecordedHistory.ObjectType.allCases) func againstAllOrders(type: RecordedHistory.ObjectType) throws {
    var noticed = 0
    for seed in Scale.first(small: 2, ci: 20, of: 0..<2000) {
      var random = SplitMix64(seed: seed)
      var states: [[Int]] = [[9], []]
      var good: [Operation] = []
      for index in 0..<6 {
        let all = Self.calls(of: type, .random(in: 1...2, using: &random), 3 + index)
        let call = index == 0 || index == 5 ? all[0] : all.randomElement(using: &random)!
        states.append(states.last!)
        let reply = call.apply(&states[states.count - 1])
        let isLost = 1...4 ~= index && Int.random(in: 0..<5, using: &random) == 0
        good.append((call, (good.last?.round ?? 0) + .random(in: 0...1, using: &random), isLost ? nil : reply))
      }
      for index in good.indices where good[index].reply != nil {
        let replies = states.map { state in
          var state = state
          return good[index].call.apply(&state)
        }
        for reply in Set(replies) where reply != good[index].reply || index == 0 {
          var changed = good
          changed[index].reply = reply
          let (history, script) = try history(changed, type)
          for model in history.hasTransactions ? ["strict-serializable"] : ["linearizable", "sequential"] {
            let answer = history.answer(model)
            #expect(
              (answer == "holds") == isPossible(changed, inTime: model != "sequential"), "\(model) \(answer): \(script)"
            )
            if answer == "violated" { noticed += 1 }
          }
        }
      }
    }
    if !Scale.isSmall { #expect(noticed >= 10) }
  }

  /// Expects every impossible reply to be detected. In `text`, `<a|b|c>` lists the correct reply `a`, followed by the
  /// impossible replies `b` and `c`.
  private func expectNoticed(_ text: String, _ answer: (String) throws -> String) throws {
    let choice = /<([^<>]*)>/
    func good(_ part: Substring) -> String { String(part.replacing(choice) { $0.1.prefix { $0 != "|" } }) }
    #expect(try answer(good(text[...])) == "holds")
    for match in text.matches(of: choice) {
      for wrong in match.1.split(separator: "|", omittingEmptySubsequences: false).dropFirst() {
        let changed = good(text[..<match.range.lowerBound]) + wrong + good(text[match.range.upperBound...])
        #expect(try answer(changed) == "violated", "\(match.0) as \(wrong)")
      }
    }
  }

  @Test(arguments: [
    ("echo", #"0 echo 1 -> <1|"1"|nil|2>; 0 echo {:a 1 :b 2} -> {:echo <{:b 2 :a 1}|{:a 2 :b 1}|{:a 1}>}"#),
    ("unique-ids", #"0 generate nil -> <1|"1"|100>; 1 generate nil -> <"1"|1.0|1e2>; 1 generate nil -> <100|1>"#),
    (
      "set-full",
      "0 add 1; 1 read nil -> <[]|[2]|[1 1]|[9]>; 0 add 2; 3 add 3 ?; 1 final-read nil -> <[1 2]|[2]|[1 2 3]>; 2 final-read nil -> <[2 1]|[1]|[1 2 3]|[]>"
    ),
    ("eventual", "0 add 1; 3 add 3 ?; 1 final-read nil -> <[1]|[]|[1 3]|[1 9]>; 2 final-read nil -> <[1]|[3]|[1 3]>"),
    ("eventual", "0 add 2; 3 add 3 ?; 1 final-read nil -> <2|5|3|nil>; 2 final-read nil -> <2|5|0>"),
    ("eventual", "0 write 1; 3 write 2 ?; 1 final-read nil -> <1|2|nil>; 2 final-read nil -> <1|2|9>"),
    ("counter-bounds", "0 add 2; 1 read nil -> <2|0|5>; 3 add 3 ?; 1 read nil -> <5|1|6|nil>"),
    ("total-queue", "0 enqueue 1; 1 dequeue nil -> <1|nil|2|9>; 0 enqueue 2; 1 drain nil -> <[2]|[]|[1]|[2 9]>"),
    ("snapshot-isolation", "0 read nil -> <{0 5, 1 5}|{0 5}|{0 5, 1 6}>; 0 read nil -> <{0 4, 1 6}|{0 11, 1 -1}|nil>"),
    ("sequential", "0 add 9223372036854775807; 0 add 2; 0 add -3; 0 read nil -> <9223372036854775806|-2>"),
    (
      "kafka",
      """
      0 send [[:send :x 7]] -> [[:send :x [<0|1|2> 7]]]; 1 poll [[:poll]] -> [[:poll {:x <[[0 7]]|[[0 "7"]]|[[1 7]]|[[0 7] [2 8]]>}]]; \
      0 txn [[:send :x 8] [:send :y 9]] -> [[:send :x [<2|0|3> 8]] [:send :y [<0|1> 9]]]; \
      1 txn [[:poll]] -> [[:poll {:x <[[2 8]]|[[0 7]]|[[2 9]]>}]] !; 2 assign [:x :y] :seek-to-beginning? true; \
      2 poll [[:poll]] -> [[:poll {:x <[[0 7] [2 8]]|[[0 7]]|[[2 8]]|[[2 8] [0 7]]> :y <[[0 9]]|[]>}]]; 2 poll [[:poll]] -> [[:poll <{}|{:y [[0 9]]}>]]
      """
    ),
  ]) func weakStores(model: String, script: String) throws {
    try expectNoticed(script) { try Script.history($0).answer(model) }
  }

  @Test func etcd() throws {
    func txn(_ step: String) -> String { #""txn","Txn":{"OperationsOnSuccess":[{"Type":\#(step)}]}"# }
    func put(_ key: String, _ value: Int, lease: Int = 0) -> String {
      txn(#""put-operation","Put":{"Key":"\#(key)","Value":{"Value":"\#(value)"},"LeaseID":\#(lease)}"#)
    }
    func range(at revision: Int) -> String { #""range","Range":{"Start":"a","End":"z","Revision":\#(revision)}"# }
    func found(_ value: String, _ revision: String, _ version: String) -> String {
      #""Range":{"Count":<1|2>,"KVs":[{"Key":"<a|b>","Value":{"Value":"\#(value)"},"ModRevision":\#(revision),"Version":\#(version)}]},"Revision":<5|4|6>"#
    }

    let done = #""Txn":{"Failure":<false|true>,"Results":[<{}|>]},"Revision":"#
    let compacted = "required revision <has been compacted|is a future revision>"
    let operations = [
      (put("a", 1), done + "<2|3>"), (#""leaseGrant","LeaseGrant":{"LeaseID":7}"#, #""Revision":<2|3>"#),
      (put("b", 2, lease: 7), done + "<3|2>"), (put("a", 3), done + "<4|5>"),
      (
        #""leaseRevoke","LeaseRevoke":{"LeaseID":7}"#,
        #"<"Revision":5|"Revision":4|"Error":"requested lease not found">"#
      ),
      (put("b", 4, lease: 7), #"<"Error":"requested lease not found"|"Txn":{"Results":[{}]},"Revision":5>"#),
      (range(at: 2), found("<1|3>", "<2|4>", "<1|2|0>")), (range(at: 0), found("<3|1>", "<4|2>", "<2|1>")),
      (#""compact","Compact":{"Revision":4}"#, #""ClientError":"<|has been compacted>""#),
      (#""compact","Compact":{"Revision":3}"#, #""ClientError":"\#(compacted)""#),
      (range(at: 3), #""Error":"\#(compacted)""#),
      (txn(#""delete-operation","Delete":{"Key":"a"}"#), #""Txn":{"Results":[{"Deleted":<1|0>}]},"Revision":<6|5>"#),
    ]

    let lines = operations.enumerated().map {
      #"{"ClientId":0,"Call":\#(2 * $0),"Return":\#(2 * $0 + 1),"Input":{"Type":\#($1.0)},"Output":{\#($1.1)}}"#
    }
    try expectNoticed(lines.joined(separator: "\n")) { try RecordedHistory(parsing: $0).answer("linearizable") }
  }
}
