import Foundation
import TestSupport
import Testing

/// A search must have the same verdicts, counts and trace lengths whether or not network sets observe its sets. Only flat
/// code can be observed, so these tests need the command.
@Suite(.timed, .serialized) struct ObservedSetTests {
  private let seeds: [Int] = Scale.first(small: 10, ci: 60, of: 0..<500)

  private func reports(of models: [String], _ options: [String]) async throws -> [JSON] {
    let file = Checkout.root.appending(path: "Tests/Integration/CommandTests/Shapes/random-sets.swift").path
    let outcome = try await Workspace().run(
      arguments: [file, "--json", "--optimize", "always", "--no-self-check", "--threads", "1"] + options
        + models.flatMap { ["--model", $0] })
    let reports = outcome.output.split(separator: "\n").compactMap { JSON(parsing: String($0)) }
    try #require(reports.map { $0["model"] } == models.map { .string($0) }, "\(outcome.errors)")
    return reports
  }

  private func comparableParts(of report: JSON) -> [JSON] {
    let properties = report["properties"].array
    let verdicts = [report["verdict"]] + properties.map { $0["verdict"] }
    // Either search may stop at a lasso before it has all states, and lassos differ in length.
    guard !properties.contains(where: { $0["kind"] == "temporal" && $0["verdict"] == "violated" }) else {
      return [report["verdict"]]
    }
    return verdicts + ["distinctStates", "generatedStates"].map { report[$0] }
      + properties.map { .integer($0["trace"]["steps"].array.count) }
      + report["actions"].array.flatMap { [$0["enabled"], $0["taken"]] }
  }

  @Test func randomSpecificationsAgreeWithTheExplicitSearch() async throws {
    let models = seeds.map { "seed \($0)" }
    let explicit = try await reports(of: models, ["--network-sets", "never"])
    let observed = try await reports(of: models, ["--network-sets", "always"])

    var withoutFlatCode = 0
    for (expected, found) in zip(explicit, observed) {
      #expect(comparableParts(of: found) == comparableParts(of: expected), "\(found["model"])")
      let sets = found["networkSets"]
      // A finding in an initial state ends the search before it can use the sets. An error in a temporal property is left
      // to the explicit search.
      let isUsed = sets == .null ? found["depth"] == .integer(1) : sets["obstacle"] == .null
      let reason = sets["obstacle"]["reason"].string ?? ""
      if reason.contains("in a flat build") { withoutFlatCode += 1 }
      #expect(
        isUsed || reason.contains("evaluation error in some state") || reason.contains("in a flat build"),
        "\(found["model"]): \(sets)")
      if sets["exactDepth"] == .boolean(true) && found["verdict"] == "holds" {
        #expect(found["depth"] == expected["depth"], "\(found["model"])")
      }
    }

    // The comparison of builds refuses flat code that differs from the original, as it may if a predicate traps.
    #expect(withoutFlatCode <= seeds.count / 100)
    let cores = observed.reduce(0) { $0 + ($1["networkSets"]["cores"].integer ?? 0) }
    #expect(observed.reduce(0) { $0 + ($1["distinctStates"].integer ?? 0) } > 5 * cores)
    #expect(
      Scale.isSmall || ["holds", "violated", "spec-error"].allSatisfy { v in observed.contains { $0["verdict"] == v } })
  }

  @Test func whatTheSetsCannotFollowIsLeftToTheExplicitSearch() async throws {
    let models = ["equality", "error"]
    let explicit = try await reports(of: models, ["--network-sets", "never"])
    let observed = try await reports(of: models, ["--network-sets", "always"])

    #expect(observed.map(comparableParts) == explicit.map(comparableParts))
    let reasons = observed.map { $0["networkSets"]["obstacle"]["reason"].string ?? "" }
    #expect(reasons[0].contains("== does not tell apart") && reasons[1].contains("throws an error"), "\(reasons)")
  }

  /// One such predicate makes the process distrust all closures, so each model gets its own run.
  @Test(arguments: ["captured", "chosen", "passed"])
  func aPredicateThatCallsAClosureWithASideEffectGetsOnlyTheMembers(model: String) async throws {
    let report = try await reports(of: [model], ["--network-sets", "always"])[0]

    // Each of the 16 sets occurs before it is counted, and each but the empty one afterwards.
    #expect(report["verdict"] == "holds" && report["distinctStates"] == .integer(31))
    // The self-tests would notice so small a model too, but then the sets would give up.
    #expect(report["networkSets"]["cores"].integer != nil && report["networkSets"]["obstacle"] == .null)
  }
}
