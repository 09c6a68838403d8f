import Foundation
import TestSupport
import Testing

/// The models of `Shapes/table-facts.swift` meet their expectations with the transition cache.
@Suite(.timed, .serialized, .needs(.linux)) struct TableFactTests {
  private func check(_ options: String) async throws -> (Outcome, tables: [JSON]) {
    let outcome = try await Workspace().shell(
      #""$distcheck" "$file" --json --no-self-check --timeout 5m --optimize always \#(options)"#,
      environment: [
        "file": Checkout.root.appending(path: "Tests/Integration/CommandTests/Shapes/table-facts.swift").path
      ])
    let reports = outcome.output.split(separator: "\n").compactMap { JSON(parsing: String($0)) }
    return (outcome, reports.filter { $0["verdict"] != "not-checked" }.map { $0["tables"] })
  }

  @Test(arguments: ["--table-rows 100000", "--table-rows 64", "--table-rows 2", "--tables always"])
  func tablesServeToTheEnd(options: String) async throws {
    let (outcome, tables) = try await check(options)
    #expect(outcome.code == 0 && outcome.errors.isEmpty, "\(outcome)")
    #expect(
      tables.count == 16 && tables.allSatisfy { $0["states"].integer ?? 0 > 0 && $0["givenUp"] == .null }, "\(tables)")
  }

  @Test func theDefaultSearchFindsALateLivelock() async throws {
    let (outcome, tables) = try await check("--model 'late retry'")
    #expect(outcome.output.contains(#""verdict":"violated""#) && tables.count == 1 && tables[0] != .null, "\(outcome)")
  }

  @Test(arguments: ["--tables always", "--table-rows 2"]) func untraceableCodeEndsOnlyItsOwnRows(options: String)
    async throws
  {
    let (outcome, tables) = try await check("--model digits --model 'long digits' \(options)")
    #expect(outcome.code == 0 && tables.count == 2, "\(outcome)")
    #expect(
      tables.allSatisfy { $0["givenUp"] == .null && $0["direct"] == .array(["action Count", #"property "short""#]) },
      "\(tables)")
  }

  @Test func theUserIsToldOfMissingTables() async throws {
    let reason = "the code of action Count cannot be instrumented"
    let (outcome, tables) = try await check("--model text --tables always")
    #expect(
      outcome.code == 0
        && outcome.errors.contains("text: despite --tables always, the transition cache was not used: \(reason)"),
      "\(outcome)")
    #expect(tables.first?["givenUp"] == "unfit" && tables.first?["obstacle"].string?.hasPrefix(reason) == true)
  }
}
