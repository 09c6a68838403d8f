import Foundation
import TestSupport
import Testing

/// A quick version of the random comparisons that need the executable. See `Specifications/README.md`.
///
/// The protocols and the proof are the only specifications that these tests compile with optimisation.
@Suite(.timed, .serialized) struct GeneratedSpecificationTests {
  // MARK: Compared with an interpreter

  @Test(
    .needs(.linux), arguments: [["--tables", "always", "--threads", "1"], ["--table-rows", "2", "--threads", "2"]])
  func theTransitionCacheAgreesWithTheInterpreter(options: [String]) async throws {
    let stored = StoredSpecification.protocols
    let reports = try await compare(stored.readDescription(), of: stored.sourceFile, options)

    let cachedStates = reports.compactMap { $0.object("tables")?.integer("states") }.reduce(0, +)
    #expect(cachedStates > 0)
  }

  @Test func aProgramAgreesWithTheInterpreter() async throws {
    let stored = StoredSpecification.program
    // The interpreter's counts include the states with late requests.
    let options = ["--keep-late-requests", "--threads", "1"]
    let models = Scale.every(small: 5, of: try stored.readDescription())
    let reports = try await compare(models, of: stored.sourceFile, options)
    #expect(!reports.isEmpty)
  }

  /// Searches some models, compares their results with the interpreter's, and returns the reports.
  private func compare(_ models: [StoredModel], of file: URL, _ options: [String]) async throws -> [JSONObject] {
    let outcome = try await search(models.map(\.name), of: file, options)

    for model in models {
      let report = try #require(outcome.report(of: model.name), "\(model.name): \(outcome.errors)")
      let label: Comment = "see: distcheck \(file.path) --model '\(model.name)' \(options.joined(separator: " "))"
      #expect(report.string("verdict") == model.verdict, label)

      if let allowed = model.distinctStates {
        let states = report.integer("distinctStates") ?? -1
        #expect(allowed.contains(states), label)
      }
      if let generated = model.generatedStates { #expect(report.integer("generatedStates") == generated, label) }
      if let depth = model.depth { #expect(report.integer("depth") == depth, label) }
      for (name, verdict) in model.properties { #expect(report.propertyVerdicts[name] == verdict, label) }
    }
    return outcome.objects
  }

  // MARK: Compared with the plain search

  @Test(.needs(.fullSize, .z3)) func proveAgreesWithThePlainSearch() async throws {
    let stored = StoredSpecification.proof
    let proof = try stored.readDescription()

    // The proof comes first, because one compilation then yields both the optimised program and its IR.
    let options = ["--model", proof.claims, "--bound", "\(proof.bound)", "--json"]
    let outcome = try await run("prove", on: stored.sourceFile, options)
    let properties = try #require(outcome.report(of: proof.claims), "\(outcome.errors)").objects("properties")

    let plain = try await search([proof.opposites], of: stored.sourceFile, ["--optimize", "always", "--threads", "1"])
    let opposites = try #require(plain.report(of: proof.opposites), "\(plain.errors)")
    try #require(opposites.boolean("complete") == true)

    // A proof may leave an invariant undecided, but every verdict that it gives must be correct.
    for name in proof.invariants {
      let matching = properties.first { $0.string("name") == name }
      let property = try #require(matching, "invariant \(name)")
      let isViolated = opposites.propertyVerdicts[name] == "holds"
      if property.string("verdict") == "proved" { #expect(!isViolated, "invariant \(name)") }
      if property.boolean("violated") == true { #expect(isViolated, "invariant \(name)") }
    }

    let verdicts = properties.compactMap { $0.string("verdict") }
    #expect(verdicts.contains("proved"))
  }

  @Test(.needs(.fullSize)) func aReducedSearchAgreesWithThePlainOne() async throws {
    let stored = StoredSpecification.proof
    let proof = try stored.readDescription()
    let models = [proof.opposites, proof.deadlock]
    let plain = try await search(models, of: stored.sourceFile, ["--optimize", "always", "--threads", "1"])
    let reduced = try await search(models, of: stored.sourceFile, ["--reduce", "--analyze-first", "--threads", "1"])

    for model in models {
      let expected = try #require(plain.report(of: model), "\(plain.errors)")
      let report = try #require(reduced.report(of: model), "\(reduced.errors)")
      #expect(report.strings("reductions").contains("partial-order"), "model \(model)")
      #expect(report.string("verdict") == expected.string("verdict"), "model \(model)")

      // Compare only complete searches. If a search stops at a violation, its state count depends on the reduction.
      if expected.boolean("complete") == true && report.boolean("complete") == true {
        let states = try #require(report.integer("distinctStates"))
        let allStates = try #require(expected.integer("distinctStates"))
        #expect(states <= allStates, "model \(model)")
        #expect(report.propertyVerdicts == expected.propertyVerdicts, "model \(model)")
      }
    }
  }

  // MARK: Running

  private func search(_ models: [String], of file: URL, _ options: [String]) async throws -> Outcome {
    let selection = models.flatMap { ["--model", $0] }
    return try await run("check", on: file, ["--json", "--no-self-check"] + selection + options)
  }

  private func run(_ command: String, on file: URL, _ options: [String]) async throws -> Outcome {
    try await Runner(folder: file.deletingLastPathComponent()).run([command, file.lastPathComponent] + options)
  }
}
