import Foundation
import TestSupport
import Testing

/// Tests the subcommands `explore`, `graph`, `watch`, `diff` and `doctor`.
@Suite(.timed, .serialized) struct ExploreTests {
  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    try workspace.write("lock.swift", Fixture.lock.source)
  }

  @Test func terminal() async throws {
    let outcome = try await workspace.shell(
      """
      printf '1\\nb\\n2\\nf phase[0] == holding && phase[1] == waiting\\nf phase[2] == holding\\n9\\nw\\nm\\nq\\n' |
        "$distcheck" explore lock.swift --terminal
      """)
    #expect(outcome.code == 0, "\(outcome.errors)")
    let lines = outcome.output.split(separator: "\n").map(String.init)
    #expect(lines.first == "lock.swift, fair")
    #expect(lines.contains("1 Ask(0)  phase[0]: thinking → waiting"))
    #expect(lines.contains("Grant(0)"), "the search goes on from the current state:\n\(outcome.output)")
    #expect(lines.contains { $0.contains("2 is not one of 0, 1") })
    #expect(lines.contains("there is no step 9"))
    #expect(lines.contains("Ask could happen if phase[0] were thinking"))
    // The bookmark shows the same execution again.
    let token = try #require(outcome.token)
    let replay = try await workspace.run("lock.swift", "--replay", token)
    #expect(replay.output.contains("phase[0]: waiting → holding"))
  }

  /// The explorer marks a step that traps or never returns, and the other steps remain available.
  @Test func failingSteps() async throws {
    try workspace.write(
      "failing.swift",
      """
      import DistCheck

      struct Failing: Specification {
        struct State: BitwiseCopyable { var count = Bounded<0, 3>(1) }
        var initial: Initial<State> { State() }

        func forever(_ s: State) -> Int {
          var x = Int(s.count)
          while x != 0 { x = (x &* 3 | 1) & 0xffff }
          return x
        }

        var actions: Actions<State> {
          Action("Over") { s in true } then: { s in s.count += 9 }
          Action("Loop") { s in true } then: { s in s.count = forever(s) == 0 ? 1 : 2 }
          Action("Step") { s in s.count < 3 } then: { s in s.count += 1 }
        }

        static var models: Models { Model("failing", Failing()) }
      }

      """)
    let outcome = try await workspace.shell("printf '3\\nq\\n' | \"$distcheck\" explore failing.swift --terminal")
    #expect(outcome.code == 0, "\(outcome.errors)")
    #expect(outcome.output.contains("1 Over  fails: 10 is above 3"))
    #expect(outcome.output.contains("2 Loop  fails: it did not terminate"))
    #expect(outcome.output.contains("\nStep\n  count: 1 → 2\n"))
  }

  /// Sends the page's requests from a script, and tests which requests the server refuses.
  @Test(.needs(.python)) func server() async throws {
    try workspace.write(
      "ask.py",
      """
      import json, sys, urllib.error, urllib.request
      page = open("address").read().strip()
      def send(url, body=None, headers={}):
          data = None if body is None else json.dumps(body).encode()
          try:
              with urllib.request.urlopen(urllib.request.Request(url, data, headers)) as answer:
                  return answer.status, answer.read().decode(), dict(answer.headers)
          except urllib.error.HTTPError as error:
              return error.code, "", {}
      status, text, headers = send(page)
      assert status == 200 and "explorer.js" in text and "script-src 'self'" in headers["Content-Security-Policy"]
      models = json.loads(send(page + "models", {})[1])
      assert [model["name"] for model in models["models"]] == ["fair", "overtaken", "idle", "nobody asks"], models
      start = json.loads(send(page + "look", {})[1])
      assert [step["title"] for step in start["steps"]] == ["Ask(0)", "Ask(1)"], start["steps"]
      assert start["disabled"] == ["Grant", "Release"]
      assert start["conditions"] == {"Grant": "phase[0] were waiting", "Release": "phase[0] were holding"}
      after = json.loads(send(page + "look", {"token": start["steps"][0]["token"]})[1])
      assert [step["title"] for step in after["trace"]["steps"]] == ["Initial state", "Ask(0)"]
      again = json.loads(send(page + "look", {"titles": ["Ask(0)", "Nothing"]})[1])
      assert again["tokens"] == after["tokens"]
      token = start["steps"][0]["token"]
      for text in [token, "    replay: distcheck lock.swift --replay " + token]:
          found = json.loads(send(page + "load", {"text": text})[1])
          assert (found["model"], found["constants"], found["token"]) == ("fair", [], token), found
      assert "another specification" in json.loads(send(page + "load", {"text": "!"})[1])["error"]
      # Where nobody may ask, a step that does leaves the state constraint.
      outside = {"model": "nobody asks", "titles": ["Ask(0)"]}
      assert not json.loads(send(page + "look", {"model": "nobody asks"})[1])["steps"][0]["withinConstraint"]
      assert "go back first" in json.loads(send(page + "look", {**outside, "condition": "phase[0] == holding"})[1])["error"]
      assert "not a valid token" in json.loads(send(page + "look", {"token": "!"})[1])["error"]
      assert json.loads(send(page + "look", {"model": "none"})[1])["error"].startswith("lock.swift: there is no model")
      root = page[:page.index("/", 8) + 1]
      assert send(root)[0] == 403 and send(root + "guess/")[0] == 403
      assert send(page, headers={"Host": "example.com"})[0] == 403
      assert send(page + "look", {}, {"Origin": "http://example.com"})[0] == 403
      print("right")
      """)
    let outcome = try await workspace.shell(
      """
      "$distcheck" explore lock.swift --no-browser > address 2> errors & server=$!
      until [ -s address ]; do kill -0 $server || { cat errors; exit 1; }; sleep 0.1; done
      python3 ask.py; code=$?
      kill -INT $server; wait $server
      exit $code
      """)
    #expect(outcome.code == 0 && outcome.output == "right\n", "\(outcome.output)\(outcome.errors)")
  }

  @Test func graph() async throws {
    let all = try await workspace.run("graph", "lock.swift")
    #expect(all.code == 0, "\(all.errors)")
    // Each of two clients is thinking, waiting or holding the lock, but they cannot both hold it: 3 × 3 − 1 states.
    #expect(all.output.matches(of: /\n  s\d+ \[/).count == 8)
    let merged = try await workspace.run("graph", "lock.swift", "--by", "phase[0]")
    #expect(merged.output.matches(of: /phase\[0\]: (thinking|waiting|holding)\\n(\d) states/).count == 3)
    let actions = try await workspace.run("graph", "lock.swift", "--actions")
    #expect(actions.output.contains("label=\"Grant"))
    let wrong = try await workspace.run("graph", "lock.swift", "--by", "phases")
    #expect(wrong.code == 64 && wrong.errors.contains("there is no field \"phases\"; choose from phase[0], phase[1]"))
  }

  @Test func watch() async throws {
    let outcome = try await workspace.shell(
      """
      "$distcheck" watch lock.swift --no-self-check > output 2> errors & watcher=$!
      until grep -q 'as expected' output; do kill -0 $watcher || exit 1; sleep 0.1; done
      sed 's/"overtaken", Lock<2>())/&.fairness(.strong.each, of: "Grant")/' lock.swift > new && mv new lock.swift
      until grep -q '→ holds' output; do kill -0 $watcher || exit 1; sleep 0.1; done
      kill -INT $watcher; wait $watcher; cat output
      """)
    #expect(outcome.output.contains("changed:\n  lock.swift: overtaken: violates \"served\" (as expected) → holds"))
  }

  @Test func diff() async throws {
    let source = Fixture.lock.source.replacing(" && !s.phase.contains(.holding)", with: "")
      .replacing(
        "AlwaysEventually(",
        with: "Always(\"exclusive\") { s in !s.phase.allSatisfy { $0 == .holding } }\n    AlwaysEventually(")
    try workspace.write("new.swift", source)
    let outcome = try await workspace.run("diff", "lock.swift", "new.swift", "--model", "fair")
    #expect(outcome.code == 0, "\(outcome.errors)")
    #expect(outcome.output.contains("  holds → violates \"exclusive\"\n  violates \"exclusive\" in new.swift:\n"))
    #expect(
      outcome.output.contains("\n    because phase[0] = holding and phase[1] = holding\n  properties: + exclusive\n"))
    #expect(outcome.output.contains("\n  1 state is new; a shortest path to one, in new.swift:\n"))
    let same = try await workspace.run("diff", "lock.swift", "lock.swift", "--model", "fair")
    #expect(same.output == "fair: the same, holds\n")
  }

  @Test func doctor() async throws {
    let outcome = try await workspace.run("doctor")
    #expect(outcome.code == 0)
    #expect(outcome.output.contains("✓ compiler") && outcome.output.contains(" optimizer "))
    #expect(outcome.output.contains("pass: warnings, syntax tree, build plan, disabled passes, raw SIL"))
    let lost = try await workspace.run("doctor", environment: ["PATH": "/nowhere"])
    #expect(lost.code == 70)
    #expect(lost.output.contains("✗ compiler    swiftc is not on PATH"))
  }
}
