import Foundation
import TestSupport
import Testing

/// Tests `distcheck history --object` with user-defined types, and `--mapping`.
@Suite(.timed) struct HistoryObjectTests {
  private static let examples = Checkout.root.appending(path: "Examples/Histories")

  private let workspace: Workspace

  init() throws { workspace = try Workspace() }

  private func copy(_ name: String, as other: String? = nil, _ change: (String) -> String = { $0 }) throws {
    try workspace.write(other ?? name, change(String(contentsOf: Self.examples.appending(path: name), encoding: .utf8)))
  }

  private func history(_ arguments: String) async throws -> Outcome {
    try await workspace.shell("\"$distcheck\" history \(arguments)")
  }

  /// The lease is nondeterministic, and a specification can use the same type.
  @Test func lease() async throws {
    try copy("lease.swift")
    try copy("lease.ndjson")
    try copy("lease.ndjson", as: "expires.ndjson") { $0.split(separator: "\n").dropLast(2).joined(separator: "\n") }
    let renewed = try await history("lease.ndjson --object lease.swift --model linearizable --svg lease.svg")
    #expect(
      renewed.code == 12 && renewed.output.contains("#4 process a: renew \"a\" → true"),
      "\(renewed.output)\(renewed.errors)")
    #expect(!renewed.output.contains("#1 process"))
    #expect(try await history("lease.ndjson --object lease.swift --model sequential").code == 0)
    #expect(try await history("expires.ndjson --object lease.swift --model linearizable").code == 0)
    let search = try await workspace.shell("\"$distcheck\" lease.swift --optimize never")
    #expect(search.code == 0 && search.output.contains("2 models, all as expected"), "\(search.output)\(search.errors)")
  }

  @Test func revisions() async throws {
    try copy("revisions.swift")
    try copy("revisions.ndjson")
    try copy("revisions.ndjson", as: "loser.ndjson") {
      $0.replacing(#""value": "n2", "rev"#, with: #""value": "n3", "rev"#)
    }
    try copy("revisions.ndjson", as: "other.ndjson") { $0.replacing("delete", with: "erase") }
    #expect(try await history("revisions.ndjson --object revisions.swift --model linearizable").code == 0)
    #expect(try await history("loser.ndjson --object revisions.swift --model linearizable").code == 12)
    let unknown = try await history("other.ndjson --object revisions.swift")
    #expect(unknown.code == 65 && unknown.errors.contains("other.ndjson:8: the object type has no operation \"erase\""))
    #expect(
      try await history("other.ndjson --object revisions.swift --model linearizable --function erase=delete").code == 0)
  }

  /// A field that the mapping does not read may still mark a failure.
  @Test func aMappingFindsTheOperations() async throws {
    try copy("requests.swift") {
      $0.replacing("    let code =", with: "    precondition(line[\"code\"] != \"999\")\n    let code =")
        .replacing("/kv/(?<key>.+)", with: "/(kv|old)/(?<key>.+)")
        .replacing(#"url["key"]"#, with: #"line["url"] == "/old/x" ? line["object"] : url["key"]"#)
    }
    func run(_ change: @escaping (String) -> String) async throws -> Outcome {
      try copy("requests.log", change)
      return try await history("requests.log --mapping requests.swift --model linearizable")
    }
    func correct(_ text: String) -> String { text.replacing("code=200 body=one", with: "code=200 body=two") }

    let stale = try await run { $0 }
    #expect(
      stale.code == 12 && stale.output.contains(#"→ "one""#) && stale.output.contains("line 10"),
      "\(stale.output)\(stale.errors)")
    #expect(try await run(correct).code == 0)
    #expect(try await run { correct($0).replacing("code=504", with: "code=429") }.code == 12)
    // A request without a response may have taken effect.
    #expect(try await run { correct($0).replacing(/.*code=504.*\n/, with: "") }.code == 0)

    let unread = try await run { correct($0).replacing("code=504", with: "code=204 stored=no") }
    #expect(unread.code == 20 && unread.output.contains("--outcome fail:unread.stored=no"), "\(unread.output)")
    let unreadable = try await run { $0.replacing("code=404", with: "code=fine") }
    #expect(unreadable.code == 65 && unreadable.errors.contains("requests.log:3: code: \"fine\" is not an integer"))
    let misspelt = try await run { $0.replacing("client=", with: "clients=") }
    #expect(misspelt.code == 65 && misspelt.errors.contains("did you mean clients?"), "\(misspelt.errors)")
    let keyless = try await run { $0.replacing(/url=\/kv\/x/, with: "url=/old/x") }
    #expect(keyless.code == 65 && keyless.errors.contains("no line has a field called object"), "\(keyless.errors)")
    let trap = try await run { $0.replacing("code=204", with: "code=999") }
    #expect(
      trap.code == 75 && trap.errors.contains("requests.swift: the mapping crashed")
        && trap.errors.contains("requests.log:4"))
    #expect(try await history("requests.log --object requests.swift").errors.contains("--object needs a"))
  }

  /// Each key has its own object. If the object's code traps, hangs or breaks its contract, the command stops
  /// and names the operation.
  @Test func keysAndFailures() async throws {
    try workspace.write(
      "counter.swift",
      """
      import DistCheck
      struct Counter: RecordedObject {
        typealias Operation = (name: String, key: String)
        var count = 0
        mutating func apply(_ operation: Operation) -> Int {
          assert(operation.name != "trap")
          while operation.name == "spin" { count = Int.random(in: 0...9) }
          count += 1
          return count
        }
        static func key(of operation: Operation) -> String { operation.key }
        static func isReadOnly(_ operation: Operation) -> Bool { operation.name == "peek" }
        static func operation(of call: RecordedCall) throws -> Operation { (call.name, try call.key.name) }
        static func response(_ result: LogValue, to operation: Operation) throws -> Int { try result.integer }
      }
      """)

    for (name, code, text) in [
      ("next", 0, ""), ("trap", 75, "crashed"), ("peek", 75, "changed its state"), ("spin", 20, "does not return"),
    ] {
      try workspace.write(
        "h.csv", "process,type,f,key,value\n0,invoke,next,x,\n0,ok,next,x,1\n0,invoke,\(name),y,\n0,ok,\(name),y,1\n")
      let outcome = try await history(
        "h.csv --object counter.swift --model linearizable --timeout \(name == "spin" ? 5 : 600)")
      #expect(outcome.code == code, "\(name): \(outcome.errors)")
      #expect(
        code == 0 || outcome.errors.contains("counter.swift: Counter \(text)") && outcome.errors.contains("h.csv:4"))
    }

    try workspace.write("none.swift", "struct Counter {}")
    #expect(try await history("h.csv --object none.swift").code == 65)
  }
}
