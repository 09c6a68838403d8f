import Foundation
import TestSupport
import Testing

/// Checks the verdicts and reports of the models in `Calls/services.swift`.
@Suite(.timed, .serialized) struct ServiceTests {
  let workspace = try! Workspace()

  private struct Result: Decodable {
    struct Step: Decodable { var title: String }
    struct Trace: Decodable { var steps: [Step], token: String }
    struct Property: Decodable { var trace: Trace? }
    var model: String, verdict: String, distinctStates: Int, droppedRequests: [String]?, properties: [Property]

    var trace: Trace? { properties.compactMap(\.trace).first }
  }

  private static let outcomes: SharedOutcomes = SharedOutcomes()

  private func run(_ arguments: [String]) async throws -> Outcome {
    let file = Checkout.root.appending(path: "Tests/Integration/CommandTests/Calls/services.swift").path
    let command = [file, "--optimize", "never"] + arguments
    if arguments.contains("--checkpoint") { return try await workspace.run(arguments: command) }

    return try await Self.outcomes.outcome(for: arguments) { try await workspace.run(arguments: command) }
  }

  private func text(_ model: String, _ options: String..., code: Int32 = 0) async throws -> String {
    let outcome = try await run(["--model", model] + options)
    #expect(outcome.code == code, "\(outcome.output)\(outcome.errors)")
    return (outcome.output + outcome.errors).split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  private func result(_ model: String, _ options: [String] = []) async throws -> Result {
    try JSONDecoder().decode(Result.self, from: Data(await run(["--model", model, "--json"] + options).output.utf8))
  }

  @Test func verdicts() async throws {
    let outcome = try await run([])
    #expect(outcome.code == 0 && outcome.output.contains("all as expected"), "\(outcome.output)\(outcome.errors)")
  }

  /// There are 5 states before the reply: the initial state, and 2 × 2 while the two requests are served. There are 18
  /// after it: 8 at a "turn" line, 8 after giving up, and 2 at the end. Keeping late requests triples those 18, because
  /// a request to either node, or to neither, may be in flight.
  @Test(arguments: ["late read", "late read in order"]) func aLateReadIsDropped(model: String) async throws {
    let reduced = try await result(model)
    #expect(reduced.distinctStates == 5 + 18 && reduced.droppedRequests == ["get"])
    #expect(try await result(model, ["--keep-late-requests"]).distinctStates == 5 + 18 * 3)
  }

  @Test(arguments: ["effect", "counter", "trap", "count", "step", "refusal", "deadlock", "violation"])
  func droppingHidesNothing(twist: String) async throws {
    let model = twist == "refusal" ? "late read in order" : "late read"
    let reduced = try await result(model, ["-D", "twist=\(twist)"])
    let whole = try await result(model, ["-D", "twist=\(twist)", "--keep-late-requests"])
    #expect(whole.verdict != "holds" && reduced.verdict == whole.verdict)
    #expect(reduced.trace?.steps.count == whole.trace?.steps.count)
    #expect((reduced.droppedRequests != nil) == (twist == "violation"))
  }

  @Test func aTokenOfASearchThatDropsRequestsReplays() async throws {
    let token = try #require(try await result("late violation").trace?.token)
    #expect(try await text("late violation", "--replay", token).contains(#"violates "right""#))
  }

  /// Release aa9174d5 printed these tokens. The first has a crash before a reply, and the second a
  /// lasso under named fairness.
  @Test(arguments: [
    ("booked twice", "ag02d6800000a006000g00g01m00800900", "one seat"), ("never booked", "d1b49gr00000a002", "booked"),
  ])
  func aTokenFromBeforeTheCorrectionsOfHandlersReplays(model: String, token: String, property: String) async throws {
    #expect(try await text(model, "--replay", token).contains("violates \"\(property)\""))
  }

  @Test func aCheckpointKnowsWhatWasDropped() async throws {
    _ = try await text("late read", "--checkpoint", "saved", "--max-states", "9", code: 20)
    let resumed = try await text("late read", "--checkpoint", "saved", "--continue")
    #expect(resumed.contains("23 distinct") && resumed.contains("late requests dropped"), "\(resumed)")
  }

  @Test func lateRequestsAreNamedAsACauseOfSize() async throws {
    let report = try await text("late read", "--keep-late-requests", "--why-large")
    #expect(report.contains("late requests to get multiply the number of states by 2.6"), "\(report)")
    #expect(!report.contains("get.requests seems"))
  }

  @Test(arguments: [
    ("unused budget", "no loss happens", "crashes of"), ("unused budget", "no duplication happens", "no crash happens"),
    ("by target", "a reply to write being counted twice (use deduplicates: false)", "no duplication happens"),
    ("by target", "the order in which replies to write arrive", "lost messages"),
    ("own locals", "more than 2 requests at a time in add", "PerRequest: amount"),
    ("side by side", "concurrent requests to add share the locals that are not @PerRequest: shared", "not modelled"),
    ("no renewals", "a lease of etcd that stays valid without being renewed", "stalls"),
    ("starved caller", "db for each caller (.weak.eachCaller), here ", "fairness of each db,"),
    ("starved caller", "read: timeout can happen, but fairness does not require it", "timeout): never enabled"),
    ("dead holder", "messages on etcd.api that are lost in a crash", "lost messages"),
    ("by number", "into: keeps only one reply per target", "not modelled"),
    ("resumes", "events of informer that are more than 3 changes behind", "stale reads"),
    ("late read", "never enabled: refuse", "never enabled: get"),
    ("one fault", "messages on etcd.api that are lost in a crash", "no fault happens"),
    ("late read", "late requests dropped", "never enabled: rare"),
    ("by target", "requests that overlap in put", "overlap in write"),
    ("late overflow", "get has more requests in flight than its capacity of 2", "other has"),
    ("outside a handler", "only the body of a multi-step Handle", "erased"),
  ])
  func aReportSays(model: String, wanted: String, unwanted: String) async throws {
    let report = try await text(model)
    #expect(report.contains(wanted) && !report.contains(unwanted), "\(report)")
  }

  @Test(arguments: [("slip=2", "declare it as @PerRequest var shared"), ("concurrency=0", "must be 1 to 4")])
  func aMisusedHandlerIsRefused(setting: String, message: String) async throws {
    #expect(try await text("own locals", "-D", setting, code: 65).contains(message))
  }
}
