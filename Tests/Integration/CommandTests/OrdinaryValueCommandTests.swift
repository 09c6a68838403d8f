import Foundation
import TestSupport
import Testing

/// Tests the commands that read or write states on a specification whose state holds ordinary Swift values.
@Suite(.timed, .needs(.python)) struct OrdinaryValueCommandTests {
  private static let specification: String = """
    import DistCheck

    struct Board: Specification {
      struct State: Variables {
        var jobs: [String: Int] = ["</script>]": 0, "b": 0]
        var loads: [Int: Double] = [7: 0.5]
      }

      var actions: Actions<State> {
        Action("Set", for: ["</script>]", "b"], 0..<2, 0..<2) { s, name, x, y in s.jobs[name] = x + 2 * y }
      }
      var properties: Properties<State> {
        Always("small") { s in s.jobs["</script>]"] != 3 }
        Always("two") { s in s.jobs.count == 2 }
      }
      static var models: Models {
        Model("good", Board()).checking("two")
        Model("bad", Board())
      }
    }
    """

  private static let driver: String = """
    import json, sys

    for line in sys.stdin:
        request = json.loads(line)
        if "reset" in request:
            state = request["reset"]["initial"]
        else:
            name, x, y = request["args"]
            state["jobs"][name] = x + 2 * y
        print(json.dumps({"state": state}), flush=True)
    """

  @Test func commands() async throws {
    let workspace = try Workspace()
    try workspace.write("board.swift", Self.specification)
    try workspace.write("driver.py", Self.driver)
    try workspace.write(
      "requests",
      """
      {"jsonrpc": "2.0", "id": 1, "method": "begin"}
      {"jsonrpc": "2.0", "id": 2, "method": "take", "params": {"action": "Set", "args": ["b", 0, 1]}}

      """)

    for (command, text) in [
      ("log board.swift --model good --length 20 --seed 1 > log.ndjson && cat log.ndjson", #""action":"Set""#),
      ("verify board.swift --model good log.ndjson", "log.ndjson"),
      ("serve board.swift --model good < requests", #"\"b\": 2]"#),
      ("drive board.swift --model good --walks 2 -- python3 driver.py", "steps"),
      ("drive board.swift --model good --stub python", #""loads":{"7":0.5}"#),
    ] {
      let outcome = try await workspace.shell("\"$distcheck\" \(command)")
      #expect(outcome.code == 0 && outcome.output.contains(text), "\(command): \(outcome.output)\(outcome.errors)")
    }

    let outcome = try await workspace.run(
      "board.swift", "--model", "bad", "--trace-format", "itf", "--html", "page.html")
    let trace = outcome.output.filter { !$0.isWhitespace }
    #expect(trace.contains(##""loads":{"#map":[[{"#bigint":"7"},"0.5"]]}"##))
    #expect(trace.contains(##"["b",{"#bigint":"0"}]"##))

    let page = try workspace.contents(of: "page.html")
    #expect(page.contains(#"]\"] was 0"#))
    #expect(!page.contains("</script>]"))
  }
}
