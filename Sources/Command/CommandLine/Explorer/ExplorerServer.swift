import DistCheckDriver
import DistCheckExports
import DistCheckMessages
import DistCheckReporting
import FlyingFox
import Foundation

/// Serves the explorer's page on the loopback interface, and answers its requests.
///
/// The page's address contains a secret, so only someone who has the address can open it. Other sites in the same
/// browser cannot read or send anything, because `Host` and `Origin` must name this server.
struct ExplorerServer: Sendable {
  /// The model that is explored, unless the page chooses another model or other constants.
  struct Choice: Sendable {
    var model: ModelChoice
    var faults: String?

    /// The modification times of the specification's files. The value changes whenever one of them is saved.
    var savedFiles: SavedFiles { SavedFiles(at: [model.path], with: model.compilation.companions) }
  }

  private let choice: Choice
  private let secret = (0..<4).map { _ in String(UInt32.random(in: .min ... .max), radix: 36) }.joined()

  init(_ choice: Choice) { self.choice = choice }

  /// Serves requests until the process is interrupted.
  ///
  /// - Parameter ready: Called with the address of the page once the server is listening.
  func run(port: UInt16, ready: (String) -> Void) async throws {
    let server = HTTPServer(address: try .inet(ip4: "127.0.0.1", port: port), timeout: 120, logger: .disabled)
    await server.appendRoute("*") { request in await respond(to: request) }
    let work = Task(executorPreference: .largeStacks) { try await server.run() }
    do {
      try await server.waitUntilListening(timeout: 5)
    } catch {
      work.cancel()
      throw CommandError(.internalError, "port \(port): cannot be used; leave out --port to get a free one")
    }
    guard case .ip4(_, let port)? = await server.listeningAddress else {
      throw CommandError(.internalError, "cannot determine the address of the explorer's web server")
    }

    ready("http://127.0.0.1:\(port)/\(secret)/")
    while Interrupts.count == 0 { try? await Task.sleep(for: .milliseconds(100)) }
    await server.stop()
    work.cancel()
  }

  // MARK: Requests

  private func respond(to request: HTTPRequest) async -> HTTPResponse {
    let host = request.headers[.host] ?? ""
    let name = host.prefix { $0 != ":" }
    let origin = request.headers[HTTPHeader("Origin")]
    guard name == "127.0.0.1" || name == "localhost", origin == nil || origin == "http://\(host)",
      request.path == "/\(secret)" || request.path.hasPrefix("/\(secret)/")
    else {
      return response(.forbidden, "text/plain", "Open the full address that distcheck explore printed.")
    }

    let path = request.path.dropFirst(secret.count + 2)
    if request.method == .GET {
      switch path {
      case "": return response(.ok, "text/html", ExplorerPage.markup)
      case "style.css": return response(.ok, "text/css", ExplorerPage.style)
      case "viewer.js": return response(.ok, "text/javascript", "const height = 30;\n" + HTMLPage.viewer)
      case "explorer.js": return response(.ok, "text/javascript", ExplorerPage.script)
      default: return response(.notFound, "text/plain", "There is no such page.")
      }
    }

    let body = (try? await request.bodyData) ?? Data()
    let question = JSON(parsing: String(decoding: body, as: UTF8.self)) ?? .null
    let answer: JSON
    do {
      answer = try await self.answer(String(path), question)
    } catch {
      answer = .object(["error": .string((error as? CommandError)?.message ?? "\(error)")])
    }
    return response(.ok, "application/json", answer.description)
  }

  private func response(_ status: HTTPStatusCode, _ type: String, _ text: String) -> HTTPResponse {
    let headers: HTTPHeaders = [
      .contentType: "\(type); charset=utf-8", HTTPHeader("Cache-Control"): "no-store",
      HTTPHeader("Content-Security-Policy"):
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; base-uri 'none'; "
        + "form-action 'none'; frame-ancestors 'none'",
      HTTPHeader("X-Content-Type-Options"): "nosniff", HTTPHeader("Referrer-Policy"): "no-referrer",
    ]
    return HTTPResponse(statusCode: status, headers: headers, body: Data(text.utf8))
  }

  // MARK: Questions

  private func answer(_ name: String, _ question: JSON) async throws -> JSON {
    if name == "version" { return .object(["version": .string(choice.savedFiles.version)]) }

    var choice = choice
    if let model = question["model"].string, !model.isEmpty { choice.model.model = model }
    if question["constants"] != .null {
      choice.model.constants.settings = question["constants"].array.compactMap(\.string)
    }
    if name == "load" { return try await load(question["text"].string ?? "", choice) }

    let exploration = try await Exploration(choice.model, faults: choice.faults)
    switch name {
    case "models":
      return exploration.models.with("given", .array(self.choice.model.constants.settings.map { .string($0) }))
    case "why":
      let report = try await exploration.explain(question["name"].string ?? "", at: question["token"].string ?? "")
      let lines = report.text(.plain).dropFirst(report.reasons.isEmpty ? 0 : 1)
      return .object(["text": .string(lines.map { $0.drop { $0 == " " } }.joined(separator: "\n"))])
    case "check":
      let (lines, token) = try await exploration.check()
      return .object(["text": .string(lines.map { $0.visible() }.joined(separator: "\n")), "token": JSON(token)])
    case "look":
      var request = Request.Exploring(token: question["token"].string)
      request.titles = question["titles"].array.compactMap(\.string)
      request.randomSteps = question["random"].integer ?? 0
      request.property = question["property"].string
      request.condition = question["condition"].string
      return answer(try await exploration.look(request), exploration)
    default: throw CommandError(.usage, "unknown request \"\(name)\"")
    }
  }

  /// Finds the model and the constants of a counterexample, given its token or its whole `replay:` line.
  private func load(_ text: String, _ choice: Choice) async throws -> JSON {
    var choice = choice
    let words = text.shellWords
    func values(of option: String) -> [String] { zip(words, words.dropFirst()).filter { $0.0 == option }.map(\.1) }
    let joined = words.first { $0.hasPrefix("--model=") }.map { String($0.trimmingPrefix("--model=")) }
    choice.model.model = values(of: "--model").first ?? joined
    let token = values(of: "--replay").first ?? text.firstMatch(of: /--replay=(\S+)/).map { String($0.1) }
    if token != nil { choice.model.constants.settings = values(of: "-D") }
    let found = token ?? text.trimmingCharacters(in: .whitespacesAndNewlines)
    let model = try await Exploration(choice.model, faults: choice.faults).model(of: found, named: choice.model.model)
    return .object([
      "model": .string(model), "constants": .array(choice.model.constants.settings.map { .string($0) }),
      "token": .string(found),
    ])
  }

  private func answer(_ report: ExplorationReport, _ exploration: Exploration) -> JSON {
    let steps = report.steps.map { step in
      let changes = report.trace.presentation.namingAssertions(in: step.changes)
      return JSON.object([
        "title": .string(step.title.visible()), "token": .string(step.token),
        "fault": JSON(step.fault), "withinConstraint": .boolean(step.isWithinConstraint),
        "error": JSON(step.failure?.visible()),
        "changes": .string(changes.map { $0.text(.plain).visible() }.joined(separator: "\n")),
      ])
    }
    // The page treats "error" as a failed request, so report an evaluation error as "failure" instead.
    return report.json.replacing("error", by: .null).with("failure", JSON(report.failure?.visible())).replacing(
      "trace", by: HTMLPage.data(of: report.trace)
    ).replacing("steps", by: .array(steps))
      .with("reasons", .array(report.trace.reasons.map { .string($0.visible()) }))
      .with("replay", .string(exploration.replayCommand(report.trace.token)))
  }
}
