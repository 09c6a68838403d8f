import TestSupport
import Testing

/// Tests the explorer in a real browser, which clicks, types and navigates back while the specification is edited.
@Suite(.timed) struct ExplorerPageTests {
  /// A specification whose names look like HTML markup.
  private static let specification = """
    import DistCheck

    struct Page: Specification {
      struct State: BitwiseCopyable { var count = Bounded<0, 9>(0) }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("<img src=x onerror=document.title='run'>") { s in s.count < 3 } then: { s in s.count += 1 }
        Action("Reset") { s in s.count == 3 } then: { s in s.count = 0 }
      }
      var properties: Properties<State> { Always("<b>small</b>") { s in s.count < 3 } }
      static var models: Models { Model("<script>", Page()).expects(.violates("<b>small</b>")) }
    }

    """

  /// A script that controls the browser through the DevTools protocol.
  private static let visitor = """
    import json, re, subprocess, sys, time, urllib.request, websocket
    page = open("address").read().strip()
    browser = subprocess.Popen(
        [sys.argv[1], "--headless", "--no-sandbox", "--disable-gpu", "--remote-debugging-port=0",
         "--remote-allow-origins=*", "--user-data-dir=browser", page], stderr=subprocess.PIPE, text=True)
    def until(what, find):
        for _ in range(3000):
            found = find()
            if found: return found
            time.sleep(0.1)
        sys.exit("never: " + what + "; " + str(run("document.body.innerText")))
    try:
        port = next(m[1] for line in browser.stderr if (m := re.search(r"ws://127\\.0\\.0\\.1:(\\d+)/", line)))
        def tab():
            tabs = json.load(urllib.request.urlopen(f"http://127.0.0.1:{port}/json"))
            return next((tab for tab in tabs if tab["type"] == "page" and tab["url"].startswith(page)), None)
        socket = websocket.create_connection(until("a page", tab)["webSocketDebuggerUrl"], timeout=300)
        def run(script):
            question = {"expression": script, "returnByValue": True}
            socket.send(json.dumps({"id": 1, "method": "Runtime.evaluate", "params": question}))
            while (answer := json.loads(socket.recv())).get("id") != 1: pass
            return answer["result"]["result"].get("value")
        def press(key): run(f"document.body.dispatchEvent(new KeyboardEvent('keydown', {{ key: '{key}', bubbles: true }}))")
        def steps(count):
            until(f"{count} steps", lambda: run("report?.trace.steps.length") == count + 1
                and run("document.body.getAttribute('aria-busy')") is None)
        steps(0)
        assert "<img" in run("document.querySelector('#steps button').textContent")
        assert run("document.querySelectorAll('img, b').length") == 0 and run("document.title") == "distcheck explore"
        run("document.querySelector('#steps button').click()"); steps(1)
        press("1"); steps(2)
        press("Backspace"); steps(1)
        run("history.back()"); steps(2)
        run("find('goal').value = 'count == 3'; find('search').requestSubmit()"); steps(3)
        verdict = run("find('verdict').textContent")
        assert verdict == "violates \u{201C}<b>small</b>\u{201D} because count = 3", verdict
        run("find('goal').value = 'count == 7'; find('search').requestSubmit()")
        until("no such state", lambda: run("find('message').textContent"))
        run("[...document.querySelectorAll('#disabled button')][0].click()")
        until("a reason", lambda: "line" in (run("document.querySelector('#disabled small').textContent") or ""))
        # A counterexample is found by the line that comes back to it.
        line = run("find('replay').textContent")
        run("find('begin').click()"); steps(0)
        run(f"find('execution').value = {json.dumps(line)}; find('load').requestSubmit()"); steps(3)
        # The check loads its counterexample, and the list says which property is false there.
        run("find('begin').click()"); steps(0)
        assert run("find('truths').textContent") == "<b>small</b> true here"
        run("find('check').click()"); steps(3)
        assert "violates" in run("find('result').textContent")
        assert run("find('truths').textContent") == "<b>small</b> violated"
        # What is saved is compiled, and the same steps are taken again, as far as they go.
        text = open("page.swift").read()
        open("page.swift", "w").write(text.replace("s.count < 3 } then", "s.count < 2 } then"))
        steps(2)
        print("right")
    finally:
        browser.kill()
    """

  @Test(.needs(.browser, .python(module: "websocket")))
  func visit() async throws {
    let workspace = try Workspace()
    try workspace.write("page.swift", Self.specification)
    try workspace.write("visit.py", Self.visitor)

    // This run caches the optimised program and its IR in one compilation. The explorer would need two.
    let explained = try await workspace.run("page.swift", "--why-not", "Reset")
    try #require(explained.code == 0, "\(explained)")

    let outcome = try await workspace.shell(
      """
      "$distcheck" explore page.swift --no-browser > address 2> errors & server=$!
      until [ -s address ]; do kill -0 $server || { cat errors; exit 1; }; sleep 0.1; done
      python3 visit.py \(try #require(Browser.path)); code=$?
      kill -INT $server; wait $server
      exit $code
      """)
    #expect(outcome.code == 0 && outcome.output == "right\n", "\(outcome.output)\(outcome.errors)")
  }
}
