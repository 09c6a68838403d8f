import Foundation
import TestSupport
import Testing

/// Random specifications with roles, each checked by the executable and by an interpreter that shares nothing with it.
///
/// Variables of the environment say what is run:
/// - `DISTCHECK_RANDOM_SEED` and `DISTCHECK_RANDOM_COUNT`: the first seed, and how many are run, by default one;
/// - `DISTCHECK_RANDOM_KEEP`: a folder, which gets each specification that differs.
///
/// Without a seed, the tests take `fixedSeeds`, and more at a higher `Scale`.
@Suite(.timed) struct RandomProgramTests {
  /// Few seeds that have everything between them; see `ProgramCoverageTests`.
  ///
  /// CI checks only the first in the optimised build. It has calls and a budget, and no view, which would rule out tables.
  static let fixedSeeds = [139181, 58594, 71649, 78398, 100764, 104193, 106297, 114643, 127033, 127414, 146830]

  /// How many specifications are compiled together.
  private static let batchSize = 11

  private static func variable(_ name: String) -> String? {
    ProcessInfo.processInfo.environment["DISTCHECK_RANDOM_\(name)"]
  }

  private static var seeds: [Int] {
    if let first = variable("SEED").flatMap({ Int($0) }) {
      return Array(first..<first + (variable("COUNT").flatMap { Int($0) } ?? 1))
    }
    if Scale.isSmall { return [fixedSeeds[0]] }
    let more = 10 * (Scale.factor - 1)
    return fixedSeeds + (1...more + fixedSeeds.count).filter { !fixedSeeds.contains($0) }.prefix(more)
  }

  @Test func searchAgreesWithTheInterpreter() async throws {
    let seeds = Seeds(Self.seeds, time: nil)
    while let batch = await seeds.next(Self.batchSize) {
      try await compare(batch.map(Programs.Trial.init), [["--optimize", "never"]], Command())
    }
  }

  @Test(.needs(.slow)) func optimisedSearchAgreesWithTheInterpreter() async throws {
    let seeds = Seeds(Self.seeds.prefix(Scale.factor), time: nil)
    while let batch = await seeds.next(Self.batchSize) {
      let runs = [["--tables", "never"], ["--tables", "always"]] + (1...3).map { ["--table-rows", "\($0)"] }
      try await compare(batch.map(Programs.Trial.init), runs, Command())
    }
  }

  /// A service takes long to translate, and a reduced search applies no view.
  @Test(.needs(.slow, .z3)) func reducedSearchAgreesWithTheInterpreter() async throws {
    let fitting = Self.seeds.lazy.map(Programs.Trial.init).filter {
      $0.design.services.isEmpty && !$0.design.features.contains(.view) && $0.design.goal != .mistake
    }
    for trial in fitting.prefix(1 + Scale.factor / 5) {
      let command = try Command()
      let models = trial.models.filter { $0.property.name == "first" && !$0.isSymmetric || $0.checksDeadlock }
      for model in models {
        let results = try await results([trial], ["--reduce", "--analyze-first", "--model", model.name], command)
        let judge = Programs.Judge(trial: trial, isReduced: true)
        let difference = judge.difference(model, try #require(results[model.name]))
        try record(difference.map { ["\(model.name), reduced: \($0)"] } ?? [], of: trial)
      }
    }
  }

  private func compare(_ trials: [Programs.Trial], _ runs: [[String]], _ command: Command) async throws {
    for options in runs {
      let results = try await results(trials, options, command)
      for trial in trials {
        try record(Programs.Judge(trial: trial).differences(results).map { "\(options): \($0)" }, of: trial)
      }
    }
  }

  private func results(_ trials: [Programs.Trial], _ options: [String], _ command: Command) async throws
    -> [String: Programs.Result]
  {
    try Data(Programs.Renderer.file(of: trials).utf8).write(to: command.folder.appending(path: "programs.swift"))
    let outcome = try await command.run(["programs.swift", "--json", "--threads", "1"] + options)
    let results = Programs.Result.results(in: outcome.output)
    #expect(!results.isEmpty, "seeds \(trials.map(\.design.seed)): \(outcome.errors)")
    if options.contains("--table-rows") { #expect(outcome.output.contains(/"tables": ?\{"states": ?[1-9]/)) }
    return results
  }

  private func record(_ differences: [String], of trial: Programs.Trial) throws {
    guard !differences.isEmpty else { return }
    Issue.record("seed \(trial.design.seed) differs:\n\(differences.joined(separator: "\n"))")
    guard let folder = Self.variable("KEEP").map({ URL(filePath: $0) }) else { return }
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    try Data(Programs.Renderer.file(of: [trial]).utf8).write(to: folder.appending(path: "\(trial.design.seed).swift"))
  }
}
