import Foundation
import TestSupport
import Testing

/// Tests `distcheck drive` with real driver processes.
@Suite(.timed, .needs(.python, .ps)) struct DriveTests {
  private let workspace: Workspace
  private let specification = Checkout.root.appending(path: "Examples/Logs/lock-server.swift").path

  /// Writes a driver that implements a correct lock. Its argument is a line of Python to run before each reply.
  init() throws {
    workspace = try Workspace()
    try workspace.write(
      "lock.py",
      """
      import json, os, subprocess, sys, time
      open("pids", "a").write(f"{os.getpid()} ")
      for line in sys.stdin:
          request = json.loads(line)
          action, c = request.get("action"), (request.get("args") or [None])[0]
          if action is None: s = request["reset"]["initial"]
          if action == "Ask": s["waiting"].append(c)
          if action == "Grant": s = {"holder": c, "waiting": [w for w in s["waiting"] if w != c]}
          if action == "Expire" or action == "Release" and s["holder"] == c: s["holder"] = None
          reply = {"state": s}
          exec(sys.argv[1])
          print(json.dumps(reply), flush=True)
      """)
  }

  private func drive(_ change: String, _ options: String = "--walks 5 --seed 1") async throws -> (
    code: Int32, report: JSON
  ) {
    let outcome = try await workspace.shell(
      #""$distcheck" drive "$spec" --json \#(options) -- python3 lock.py "$change""#,
      environment: ["spec": specification, "change": change], mostlyWaits: change.contains("time.sleep"))
    try await expectNoProcess()
    return (outcome.code, JSON(parsing: outcome.output) ?? .string(outcome.errors))
  }

  private func expectNoProcess() async throws {
    let wait =
      #"for i in $(seq 100); do ps -o stat= -p "$(xargs < pids)" | grep -qv Z || exit 0; sleep 0.1; done; exit 1"#
    #expect(try await workspace.shell(wait).code == 0)
  }

  /// There are 84 transitions: 36 from the 8 states with a free lock, and 16 from the 4 states of each of 3 holders.
  @Test(arguments: [1, 3]) func theTourTakesAllTransitions(drivers: Int) async throws {
    let (code, report) = try await drive("", "--walks 0 --drivers \(drivers)")
    #expect(code == 0 && report["transitions"] == 84 && report["transitionsTaken"] == 84, "\(report)")
  }

  @Test func aDifferenceIsShrunkSavedAndReplayed() async throws {
    let bug = "if action == 'Release': s['holder'] = None; reply['note'] = 'any client'"
    let (code, report) = try await drive(bug, "--save saved --html page.html --junit junit.xml")
    #expect(
      code == 12
        && report["finding"]["requests"].array.compactMap { $0["action"].string } == ["Ask", "Grant", "Release"])
    #expect(report["finding"]["differences"].array.map { $0["path"] } == ["holder"])
    for file in ["page.html", "junit.xml"] {
      #expect(try workspace.contents(of: file).contains("the code differs after Release"))
    }
    #expect(try workspace.contents(of: "page.html").contains("<li>any client</li>"))
    #expect(try await drive(bug, "--replay saved").code == 12)
    #expect(try await drive("", "--replay saved").code == 0)
    #expect(try await drive("", "--replay saved --junit ./saved").code == 64)
    #expect(try await drive("", "--replay lock.py").code == 65)
  }

  @Test(arguments: [
    ("sys.exit(3)", "died"), ("time.sleep(600)", "hangs"), ("sys.stdout.write('x' * 20_000_000)", "malformed"),
    ("print('hello')", "malformed"), ("reply = {'stat': s}", "malformed"), ("reply = {'error': 'full'}", "error"),
    ("reply = {'error': ''}", "error"), ("reply = {'refused': True}", "refused"),
    ("reply['action'] = 'Expire'", "forbidden"),
  ]) func aBadDriverIsOneFinding(line: String, kind: String) async throws {
    let (code, report) = try await drive(
      "if action == 'Ask': print('last words', file=sys.stderr, flush=True); \(line)")
    #expect(
      code == 12 && report["finding"]["kind"].string == kind
        && report["finding"]["standardError"].array.last == "last words", "\(report)")
  }

  @Test func anExitStatusIsBlamedOnOneRun() async throws {
    let race =
      "if action == 'Grant': import atexit; atexit.register(lambda: (print('RACE', file=sys.stderr), os._exit(66)))"
    let (code, report) = try await drive(race, "--walks 0 --seed 1 --save saved")
    #expect(code == 12 && report["finding"]["standardError"].array == ["RACE"], "\(report)")
    #expect(try await drive(race, "--replay saved").code == 12)
    #expect(try await drive("", "--replay saved").code == 0)
  }

  @Test func aDriverThatHasToBeKilledIsInconclusive() async throws {
    let (code, report) = try await drive("import atexit; atexit.register(time.sleep, 600)")
    #expect(code == 20 && report["stopReason"].string?.contains("has no exit status") == true, "\(report)")
  }

  @Test func aListedStepIsAskedAndSavedWithAllItsDigits() async throws {
    let large = "reply['steps'] = [{'action': 'Get', 'args': [2**64 - 3]}]; reply['error'] = 'hit' * (c == 2**64 - 3)"
    for options in ["--save saved", "--replay saved"] {
      #expect(try await drive(large, options).report["finding"]["kind"] == "error")
    }
  }

  @Test func weights() async throws {
    let report = try await drive("", "--max-states 1 --walks 5 --weight Release=0").report
    #expect(report["actions"].array.first { $0["name"] == "Release" }?["taken"].integer ?? 99 < 5, "\(report)")
    for weight in ["Relese=1", "Release=-1"] { #expect(try await drive("", "--weight \(weight)").code == 64) }
  }

  @Test func silenceIsNoAgreement() async throws { #expect(try await drive("reply = {}").code == 65) }

  @Test func aDriverThatStopsSendingItsStateIsInconclusive() async throws {
    let (code, report) = try await drive("if action == 'Release': reply = {}")
    #expect(code == 20 && report["stopReason"].string?.contains("which earlier replies had") == true, "\(report)")
  }

  @Test func aWeakGuardIsFound() async throws {
    let finding = try await drive("if not action: reply['refuses'] = ['Grant']").report["finding"]
    #expect(finding["kind"] == "forbidden")
    let reason = finding["details"].array.first?.string ?? ""
    #expect(reason.hasPrefix("s.waiting.contains(c) is false with waiting: {"), "\(reason)")
  }

  @Test func hiddenStepsExplainAReply() async throws {
    let expiry = "if action == 'Ask': s['holder'] = None\nif action == 'Release': reply = {'partial': True}"
    #expect(try await drive(expiry).code == 12)
    #expect(try await drive(expiry, "--walks 5 --seed 1 --hidden Expire").code == 0)
  }

  @Test func nondeterminismIsNamed() async throws {
    let report = try await drive("if action == 'Grant': s['holder'] = os.getpid()").report
    #expect(report["nondeterminism"].string?.contains("state.holder was") == true, "\(report)")
  }

  @Test func aDriverThatListsItsStepsIsCheckedAgainstTheProperties() async throws {
    let (code, report) = try await drive("reply['steps'] = [{'action': 'Grant', 'args': [n]} for n in range(3)]")
    #expect(
      code == 12 && report["finding"]["property"] == "nobody loses the lock to another"
        && report["finding"]["steps"] == 2, "\(report)")
  }

  @Test(arguments: ["SIGINT", "SIGKILL"]) func aSignalLeavesNoProcess(name: String) async throws {
    let change = """
      open('pids', 'a').write(f"{subprocess.Popen(['sleep', '600']).pid} "); import signal; \
      os.kill(int(os.environ['TOP']), signal.\(name)); time.sleep(600)
      """
    let outcome = try await workspace.shell(
      #"TOP=$$ exec "$distcheck" drive "$spec" -- python3 lock.py "$change""#,
      environment: ["spec": specification, "change": change])
    #expect(outcome.code == (name == "SIGINT" ? 20 : -9), "\(outcome)")
    try await expectNoProcess()
  }

  @Test func aHangOutlastsTheTimeLimit() async throws {
    #expect(try await drive("if action: time.sleep(600)", "--timeout 3s --reply-timeout 1m --max-states 1").code == 20)
  }

  @Test func aMappingReadsTheReplies() async throws {
    try workspace.write(
      "map.swift",
      """
      import DistCheck
      struct L<let clients: Int>: LogMapping {
        typealias Spec = LockServer<clients>
        mutating func read(_ line: LogValue, _ event: inout LogEvent<Spec>) throws {
          if line["idle"].isPresent { event.isNoStep() }
          event.after("holder", is: try line["holder"].as(Spec.Client?.self)) { s in s.holder }
        }
      }
      """)
    #expect(try await drive("reply = {'holder': s['holder']}", "--log map.swift --walks 2").code == 0)
    #expect(try await drive("reply = {'holder': None, 'idle': 1}", "--log map.swift --walks 2").code == 65)
    let refusal =
      "reply = {'holder': s['holder'], 'refuses': ['Expire']}\nif action == 'Expire' and was is None: reply = {'refused': True, MORE}\nwas = s['holder']"
    for (more, code) in [("'why': 'free'", 0), ("'holder': 1", 12)] {
      #expect(try await drive(refusal.replacing("MORE", with: more), "--log map.swift --walks 2").code == code)
    }
    #expect(try await drive("reply = {'holder': 0}", "--log map.swift --walks 2").code == 12)
  }

  /// The driver in this test delivers or drops any message on request.
  @Test func networks() async throws {
    try workspace.write(
      "net.swift",
      """
      import DistCheck
      struct Net: Specification {
        typealias Node = ID<Net, 2>
        struct State: Variables { var sent = Node.Map<Bounded<0, 2>>(0), net = Network<4, Packet<Node, Int>>(.fifo.losing) }
        var actions: Actions<State> {
          Action("Send", for: Node.self) { s, n in s.sent[n] < 2 } then: { s, n in s.sent[n] += 1; s.net.send(s.sent[n].value, from: n, to: n.next) }
          Action("Get", receiving: \\.net) { _, _ in }
          Action("Lose", losing: \\.net)
        }
        var properties: Properties<State> { Always("bounded") { s in s.net.count <= 4 } }
        static var models: Models { Model("two", Net()) }
      }
      """)

    try workspace.write(
      "net.py",
      """
      import json, sys
      for line in sys.stdin:
          request, reply = json.loads(line), {}
          action, x = request.get("action"), request.get("args", [0])[0]
          if not action: sent, net = [0, 0], []
          elif action == "Send" and sent[x] < 2: sent[x] += 1; net.append({"from": x, "to": 1 - x, "body": sent[x]})
          elif x in net: net.remove(x)
          else: reply["refused"] = True
          print(json.dumps(reply | {"state": {"net": [{"body": m["body"]} for m in net]}} | eval(sys.argv[1])), flush=True)
      """)

    for (body, code) in [(1, 0), (2, 12)] {
      try workspace.write(
        "log",
        #"{"action":"Send","args":[0]}\#n{"action":"Send","args":[1]}\#n{"action":"Lose","args":[{"from":1,"to":0,"body":\#(body)}]}\#n"#
      )
      #expect(try await workspace.run("verify", "net.swift", "log").code == code)
    }

    for (more, code) in [
      ("{}", 0), ("{'refuses': True}", 12),
      ("{'partial': True, 'state': {'sent': {}, 'net': [{}] * len(net)} if net else {}}", 65),
      ("{'steps': [{'action': 'Tick', 'args': [0]}], 'refused': False, 'state': {'sent': [3 * bool(action), 0]}}", 12),
    ] {
      let outcome = try await workspace.run(
        "drive", "net.swift", "--walks", "30", "--seed", "1", "--", "python3", "net.py", more)
      #expect(outcome.code == code, "\(outcome)")
    }
  }

  /// Generates a driver stub, and runs the command in the stub's first line. A stub's state never changes, so the first
  /// step that should change it is reported as a mismatch.
  private func runStub(_ language: String, _ file: String) async throws {
    let stub = try await workspace.run("drive", specification, "--stub", language).output
    try workspace.write(file, stub)
    let line = stub.prefix { $0 != "\n" }.drop { $0 != " " }.replacing(
      "distcheck drive", with: #""$distcheck" drive --reply-timeout 5m"#)
    let outcome = try await workspace.shell(String(line))
    #expect(outcome.code == 12 && outcome.output.contains("the code differs after Ask"), "\(outcome)")
  }

  @Test func pythonStub() async throws { try await runStub("python", "driver.py") }
  @Test(.needs(.tool("go"))) func goStub() async throws { try await runStub("go", "driver.go") }
  @Test(.needs(.tool("rustc"))) func rustStub() async throws { try await runStub("rust", "driver.rs") }
  @Test(.needs(.java)) func javaStub() async throws { try await runStub("java", "Driver.java") }
  @Test(.needs(.tool("node"))) func javaScriptStub() async throws {
    try await runStub("javascript", "driver.js")
  }
  @Test func swiftStub() async throws { try await runStub("swift", "driver.swift") }
}
