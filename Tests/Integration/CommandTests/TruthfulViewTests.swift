import TestSupport
import Testing

/// HTML pages, diagrams and the explorer describe states accurately.
@Suite(.timed, .serialized) struct TruthfulViewTests {
  private let workspace = try! Workspace()

  init() throws {
    try workspace.write(
      "votes.swift",
      """
      import DistCheck
      struct Votes: Specification {
        enum Requests: NamedKind { static var name: String { "request " } }
        typealias Node = ID<Nodes, 2>
        var odd = ID<Requests, 2>(0)
        struct Note: BitwiseCopyable { var by: Node }
        struct State: Variables {
          var votes = Node.Set()
          var acks = ValueSet<2, Note>()
          var decided = false
          var busy = Node.Map<Bool>(false)
          @Ghost var last: Node? = nil
        }
        var interchangeable: Interchangeable { Node.self }
        var actions: Actions<State> {
          Action("Work", for: Node.self) { s, n in !s.busy[n] } then: { s, n in s.busy[n] = true; s.last = n }
          Action("::warning::Decide ##[error]") { s in s.decided = true }
        }
        var properties: Properties<State> {
          Always("voted") { s in !s.decided || s.votes.count > 1 || !s.acks.isEmpty }
          Step("calm") { old, new in old.decided == new.decided || old.busy.contains(true) }
          Sometimes("decides") { s in s.decided }
          Show("decided") { s in 1 / (s.busy.allSatisfy { $0 } ? 0 : 1) }
          Show("working") { s in Node.all.count { s.busy[$0] } }
        }
        static var models: Models { Model("m", Votes()).symmetric().expects(.violates("voted")) }
      }
      """)
  }

  private func explore(_ commands: String...) async throws -> String {
    let input = commands.map { "'\($0)'" }.joined(separator: " ")
    return try await workspace.shell("printf '%s\\n' \(input) | \"$distcheck\" explore votes.swift --terminal").output
  }

  @Test(.needs(.browser, .python(module: "itf_py"), .deep)) func statesOfRandomSpecifications() async throws {
    let browser = try #require(Browser.path)
    let outcome = try await workspace.shell(
      "python3 '\(Checkout.script("random_states.py"))' \"$distcheck\" \(browser) 0 \(4 * Scale.factor)")
    #expect(outcome.output == "right\n", "\(outcome.errors)")
  }

  /// The explorer finds a state that matches a condition, even if symmetry or an unread ghost field could hide it.
  @Test(arguments: [
    "busy[n0] && !busy[n1]", "busy[n1] && !busy[n0]", "working == 2 && last == n0", "working == 2 && last == n1",
  ])
  func findsEveryState(condition: String) async throws {
    let output = try await explore("f \(condition)")
    #expect(output.contains(/\nWork\(n\d\)\n/) && !output.contains("no state"), "\(output)")
  }

  @Test func listsPropertiesAndRunsTheCheck() async throws {
    let output = try await explore("p", "c", "p")
    #expect(
      output.contains(
        "  voted: true here\n  calm: not decided here\n  decides: not reached here\nm: violates \"voted\""))
    #expect(output.hasSuffix("  voted: violated\n  calm: violated\n  decides: reached here\n"))
  }

  @Test func aShownValueWithTheNameOfAField() async throws {
    let output = try await explore("f `decided (shown)` == 2")
    #expect(output.contains("  decided: false\n") && output.contains("  decided (shown): 1\n"))
    #expect(output.contains("the search stopped because a Show value fails"))
  }

  @Test func aPropertyThatFailsIsNamed() async throws {
    try workspace.write(
      "ratio.swift",
      """
      import DistCheck
      struct Ratio: Specification {
        struct State: Variables { var left = 2 }
        var actions: Actions<State> { Action("Take") { s in s.left > 0 } then: { s in s.left -= 1 } }
        var properties: Properties<State> { Always("positive") { s in 2 / s.left > 0 } }
        static var models: Models { Model("ratio", Ratio()) }
      }
      """)
    let outcome = try await workspace.shell("echo 'f positive' | \"$distcheck\" explore ratio.swift --terminal")
    #expect(outcome.output.contains("the search stopped because property \"positive\" fails"), "\(outcome)")
  }

  @Test func becauseNamesSetsThatLackSomething() async throws {
    let outcome = try await workspace.run("votes.swift", "--model", "m", "--markdown", "table", "--html", "page")
    #expect(outcome.output.contains("because votes = {} and acks is empty and decided = true\n"))
    #expect(try !workspace.contents(of: "table").contains("✅") && !workspace.contents(of: "page").contains(">✓<"))
  }

  @Test func drawingMarksViolations() async throws {
    let lines = try await workspace.run("graph", "votes.swift", "--by", "decided").output.split(separator: "\n")
    #expect(lines.filter { $0.contains("color=red") }.map { $0.prefix { $0 != "[" } } == ["  s1 ", "  s0 -> s1 "])
    #expect(["voted", "calm"].allSatisfy { name in lines.contains { $0.contains("violates \\\"\(name)\\\"") } })
  }

  @Test func aFailureOfDot() async throws {
    try workspace.write("bin/dot", "#!/bin/sh\necho 'Error: out of memory' >&2\nexit 3\n", isExecutable: true)
    let outcome = try await workspace.shell("PATH=$PWD/bin:$PATH \"$distcheck\" graph votes.swift -o a.svg")
    #expect(outcome.code == 70 && outcome.errors.contains("dot failed (exit code 3): Error: out of memory;"))
  }

  @Test func theReplayLineRuns() async throws {
    let outcome = try await workspace.shell(
      """
      distcheck() { "$distcheck" "$@"; }
      eval "$(distcheck votes.swift -D 'odd=request 1' | sed -n 's/^ *replay: //p')"
      """)
    #expect(outcome.output.contains("violates \"voted\"") && outcome.errors.isEmpty, "\(outcome)")
  }

  @Test func namesAreNoWorkflowCommands() async throws {
    // The statistics table starts each line with an action's name, which GitHub could mistake for a workflow command.
    let outcome = try await workspace.run(
      "simulate", "votes.swift", "--walks", "5", "--seed", "1", "--statistics", environment: ["GITHUB_ACTIONS": "true"])
    #expect(outcome.output.contains(#":\u{3A}warning::Decide ##\u{5B}error]"#))
    #expect(!outcome.output.contains(/(?m)^\s*::|##\[/))
  }

  @Test(.needs(.tool("curl"))) func theExplorersVersionStaysTheSame() async throws {
    let outcome = try await workspace.shell(
      """
      "$distcheck" explore votes.swift --no-browser > address & server=$!
      until [ -s address ]; do kill -0 $server || exit 1; sleep 0.1; done
      for i in $(seq 30); do curl -s --noproxy '*' -d '{}' "$(cat address)version"; echo; done | sort -u
      kill -INT $server; wait $server
      """)
    #expect(outcome.output.wholeMatch(of: /\{"version":"[\d. ]+"\}\n/) != nil, "\(outcome)")
  }
}
