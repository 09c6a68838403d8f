import DistCheckHistories
import DistCheckLogs
import TestSupport
import Testing

/// The reader follows each format's conventions, and does not guess when a file is ambiguous.
@Suite(.timed) struct ReadingTests {
  @Test(arguments: [
    // The reply to a write is not mistaken for the written value.
    (#"0 write "a" -> "OK"; 1 read nil -> "a""#, "linearizable", "holds"),
    (#"0 write "a" -> "OK"; 1 read nil -> "OK""#, "linearizable", "violated"),
    ("0 write 1 -> nil; 1 read nil -> 1", "linearizable", "holds"),
    ("0 add 1 -> 1; 0 add 1 -> 2; 1 read nil -> 2", "linearizable", "holds"),
    ("0 add nil -> 4; 1 read nil -> [4]", "linearizable", "holds"),
    ("0 write 1; 0 cas [2 3] -> false; 1 read nil -> 1", "linearizable", "holds"),
    ("0 write 1; 0 cas [2 3] -> true", "linearizable", "violated"),
    (#"0 txn [[:w :x 1]] -> [[:w :x "OK"]]; 1 txn [[:r :x]] -> [[:r :x 1]]"#, "strict-serializable", "holds"),
    // Values are compared by content, not by spelling.
    ("0 write {:a 1 :b 2}; 1 read nil -> {:b 2 :a 1}", "linearizable", "holds"),
    ("1 read nil (; 0 write {:a 1}; 1 read {:a 1} )", "linearizable", "holds"),
    ("0 write #{1 2 3}; 1 read nil -> #{3 1 2}", "linearizable", "holds"),
    ("0 write [1 2 3]; 1 read nil -> [3 1 2]", "linearizable", "violated"),
    (#"0 write ["a b" "c" "d"]; 1 read nil -> ["a" "b c" "d"]"#, "linearizable", "violated"),
    (#"0 write ["1"]; 1 read nil -> [1]"#, "linearizable", "violated"),
    ("0 write 1.0; 1 read nil -> 1", "linearizable", "holds"),
    // Deletes and removes.
    ("0 write 1; 0 write nil; 0 read nil", "read-your-writes", "holds"),
    ("0 write 1; 0 delete nil -> 1; 1 read nil", "linearizable", "holds"),
    ("0 write 1; 0 delete nil; 1 read nil -> 1", "linearizable", "violated"),
    ("0 remove 1; 0 read nil -> []", "linearizable", "holds"),
    ("0 contains [1 nil] -> [1 false]; 0 add 1; 0 contains 1 -> true", "linearizable", "holds"),
    // A pair is a key and a value if a read is invoked with a pair. Otherwise both interpretations
    // must give the same verdict.
    ("0 write [1 1]; 0 write [2 5]; 1 read [1 nil] -> [1 1]", "linearizable", "holds"),
    ("0 write [1 1]; 0 write [1 5]; 1 read [1 nil] -> [1 1]", "linearizable", "violated"),
    ("0 write [1 1]; 1 read nil -> [1 1]", "linearizable", "holds"),
    ("0 write [1 1]; 0 write [2 5]; 1 read nil -> [1 1]", "linearizable", "refused"),
    ("0 enqueue [1 2]; 0 dequeue nil -> [1 2]", "linearizable", "holds"),
    ("0 enqueue [1 2]; 0 enqueue [3 4]; 0 dequeue nil -> [3 4]", "linearizable", "refused"),
    ("0 cas [nil 1]; 0 read nil -> 1", "linearizable", "holds"),
    // A transaction can be named `read` or `write`, as in Jepsen's long-fork test.
    ("0 write [[:w 1 1]]; 1 read [[:r 1 nil] [:r 2 nil]] -> [[:r 1 1] [:r 2 nil]]", "strict-serializable", "holds"),
    // The inferred initial value is ordered before every write.
    ("0 txn [[:w :x 5]]; 0 txn [[:r :x nil]] -> [[:r :x 0]]", "strong-session-serializable", "violated"),
    ("0 txn [[:w :x 5]]; 1 txn [[:r :x nil]] -> [[:r :x 0]]", "strong-session-serializable", "holds"),
    // Eventual consistency can be checked only if the history has final reads.
    ("0 write 1; 1 read nil", "eventual", "refused"),
    ("0 write 1; 1 final-read nil", "eventual", "violated"),
    ("0 write 1; 1 read nil; 1 final-read nil -> 1", "eventual", "holds"),
    // Without invocation events, real-time order can confirm a consistency model but cannot refute it.
    ("0 write 1 ); 1 read 1 )", "linearizable", "holds"),
    ("0 write 1 ); 1 read nil )", "linearizable", "inconclusive"),
    ("0 write 1 ); 0 read nil )", "linearizable", "violated"),
    ("0 add 1 ); 1 read [] )", "set-full", "inconclusive"),
  ])
  func verdicts(script: String, model: String, expected: String) throws {
    #expect(try Script.history(script).answer(model) == expected)
  }

  @Test(arguments: [
    ("0 upsert 1", "--function upsert=write"),
    ("0 write 1; 0 push 1", "--ignore"),
    ("0 txn [[:append :x 1]]; 1 txn [[:r :x nil]] -> [[:r :x 1]]", "--type"),
    ("0 txn [[:r :x nil]] -> [[:r :x 1]]; 1 txn [[:append :x 1]]", "--type"),
    ("0 write 1; 1 update [[:w :x 1]]", "--function update=write"),
    ("0 txn [[:w :x 1]]; 1 init nil", "--ignore init"),
    ("0 write [1 1]; 1 read [1 nil] -> [1 1]; 0 write 5", "--keys"),
    ("0 add 1; 0 read nil -> [1]; 0 read nil -> 1", "--type"),
    ("0 add nil ?", "--field value=NAME"),
    ("0 write nil -> 3", "record the written value in the invocation"),
    ("0 enqueue 1 -> false", "record it with type fail"),
    ("0 txn [[:r :x nil]] -> [[:r :y 1]]", "completes with different reads and writes"),
  ])
  func errorsNameTheRemedy(script: String, text: String) {
    let error = #expect(throws: LogError.self) { try Script.history(script) }
    #expect(error?.reason.contains(text) == true, "\(error as Any)")
  }

  @Test func options() throws {
    func answer(_ script: String, _ model: String = "linearizable", _ set: (inout ReadingOptions) -> Void) throws
      -> String
    {
      var options = ReadingOptions()
      set(&options)
      return try Script.history(script, options).answer(model)
    }
    let pairs = "0 write [1 1]; 0 write [2 5]; 1 read nil -> [1 1]"
    #expect(try answer(pairs) { $0.keys = .pairs } == "holds")
    #expect(try answer(pairs) { $0.keys = ReadingOptions.Keys.none } == "violated")
    #expect(try answer("0 read nil -> 0; 0 cas [0 1]; 0 write 0; 1 read nil -> 0") { $0.initial = "0" } == "holds")
    #expect(try answer("0 read nil") { $0.initial = "0" } == "violated")
    #expect(try answer("0 write nil; 0 read nil") { $0.initial = "0" } == "holds")
    #expect(try answer("0 add 1; 0 read nil -> 11") { $0.initial = "10" } == "holds")
    #expect(
      try answer("0 upsert 1; 0 ping 2; 1 read nil") {
        $0.functions = ["upsert": "write"]
        $0.ignored = ["ping"]
      }
        == "violated")
    #expect(try answer("0 write 1; 1 read nil; 0 read nil -> 1") { $0.ignored = ["1"] } == "holds")
    let bank = "0 read nil -> {0 5, 1 5}"
    #expect(try answer(bank, "serializable") { $0.initial = "5" } == "holds")
    #expect(try answer(bank, "serializable") { $0.initial = "{0 5, 1 6}" } == "violated")
    #expect(throws: LogError.self) { try answer("0 enqueue 1") { $0.initial = "5" } }
  }

  @Test func processes() throws {
    let stale = Script.edn("0 write 1; 0 read nil").replacing(":process", with: ":client")
    #expect(try RecordedHistory(parsing: stale).answer("sequential") == "violated")
    let history = try RecordedHistory(parsing: stale.replacing(":client", with: ":node"))
    #expect(history.answer("linearizable") == "violated")
    #expect(history.report("sequential").refusal?.contains("--field process=node") == true)
    #expect(history.report().refusal != nil)
    var options = ReadingOptions()
    for (name, expected) in [("client", "violated"), ("none", "holds")] {
      options.fields = [.process: name]
      #expect(try RecordedHistory(parsing: stale, options: options).answer("sequential") == expected)
    }
    let overlapping = Script.edn("0 write 1 (; 1 read nil").replacing(":process", with: ":node")
    let error = #expect(throws: LogError.self) { try RecordedHistory(parsing: overlapping) }
    #expect(error?.reason.contains("--field process=node;") == true)
  }

  /// Detects the same stale read in every format.
  @Test(arguments: [
    "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n:nemesis\t:info\t:kill\t#<a thing>\n1  :invoke :read nil\n1  :ok :read nil  all (well",
    "Process,Type,F,Value,ERROR\n0,invoke,write,1\n0,ok,write,1\n1,invoke,read,\n1,ok,read,",
    "client;type;f;value;time;process\nx;invoke;write;\"[1, 2, 3]\";0.5;0\nx;ok;write;OK;0.75;0\nx;invoke;read;;1.0;1\nx;ok;read;null;1.5;1",
    "# a note\n" + Script.edn("0 write 1; 1 read nil").replacing("{", with: "#jepsen.history.Op {"),
    [
      "0, \"type\": \"invoke\", \"f\": \"write\", \"value\": 1", "0, \"type\": \"ok\"",
      "1, \"type\": \"invoke\", \"f\": \"read\"", "1, \"type\": \"ok\", \"value\": null",
    ]
    .map { "{\n  \"process\": \($0.replacing(", ", with: ",\n  "))\n}" }.joined(separator: "\n"),
  ])
  func formats(text: String) throws {
    let history = try RecordedHistory(parsing: text)
    #expect(history.count == 2 && history.type == .register)
    #expect([history.answer("linearizable"), history.answer("sequential")] == ["violated", "holds"])
  }

  @Test(arguments: [
    ("w(1,5,0,0) r(2,0,1,1) w(2,6,0,0) r(1,0,1,1)", "holds"),
    // The lines of a transaction need not be adjacent.
    ("w(1,5,0,0) r(1,5,1,1) w(2,6,0,0) r(2,0,1,1)", "violated"),
    ("w(1,5,0,-1) r(1,5,1,1)", "violated"),
    ("w(1,0,0,0) w(1,5,0,1) r(1,0,0,2)", "violated"),
  ])
  func plume(text: String, expected: String) throws {
    #expect(
      try RecordedHistory(parsing: text.replacing(" ", with: "\n")).answer("strong-session-read-atomic") == expected)
  }

  @Test func unusedFieldsAreNamed() throws {
    let text = """
      {:index 5, :process 0, :type :invoke, :f :write, :k :x, :value 1}
      {:index 2, :process 0.0, :type :ok, :f :write, :value 1, :error #"a\\d+", :result 3}
      """
    let remarks = try RecordedHistory(parsing: text).remarks
    #expect(remarks.count == 2 && remarks[0].contains("Unused fields: k, result.") && remarks[1].contains("line 2"))
  }

  @Test func secondLine() throws {
    let text = Script.edn("0 write [:x 1]; 0 write [:y 2]; 1 read [:x nil] -> [:x 1]").dropLast() + ", :final? true}"
    var report = try RecordedHistory(parsing: String(text)).report()
    report.seconds = 0
    #expect(
      report.text()[1]
        == "  register, 3 operations, 2 processes (field process), 2 keys (pairs), initial value nil, 1 final read, 0.00 s"
    )
  }
}
