import Foundation
import TestSupport
import Testing

/// Checks random specifications with roles, and compares the executable's results with an independent interpreter's.
///
/// Environment variables select what runs:
/// - `DISTCHECK_RANDOM_SEED` and `DISTCHECK_RANDOM_COUNT`: the first seed, and the number of seeds (one by default);
/// - `DISTCHECK_RANDOM_KEEP`: a folder in which to save each specification whose results differ.
///
/// Without a seed, the tests use `fixedSeeds`, plus further seeds at a higher `Scale`.
@Suite(.timed) struct RandomProgramTests {
  /// A few seeds that together cover every feature; see `ProgramCoverage`.
  ///
  /// CI uses the optimised build only for the first seed. Its design has a fault budget, and late requests that are
  /// dropped. It has no view, which would rule out the transition cache.
  static let fixedSeeds = [
    225910, 8092, 8595, 9176, 9485, 9536, 9744, 10155, 43567, 44177, 44895, 47035, 50057, 117720, 219888, 459455,
  ]

  /// How many specifications are compiled together.
  private static let batchSize = fixedSeeds.count

  private static func variable(_ name: String) -> String? {
    ProcessInfo.processInfo.environment["DISTCHECK_RANDOM_\(name)"]
  }

  private static var seeds: [Int] {
    if let first = variable("SEED").flatMap({ Int($0) }) {
      return Array(first..<first + (variable("COUNT").flatMap { Int($0) } ?? 1))
    }
    let more = 10 * (Scale.factor - 1)
    return fixedSeeds + (1...more + fixedSeeds.count).filter { !fixedSeeds.contains($0) }.prefix(more)
  }

  @Test func searchAgreesWithTheInterpreter() async throws {
    let seeds = Seeds(Self.seeds, time: nil)
    while let batch = await seeds.next(Self.batchSize) {
      let trials = batch.map(Programs.Trial.init)
      try await compare(trials, [["--optimize", "never"]], Command())

      if batch == Self.fixedSeeds {
        let missing = ProgramCoverage.missing(from: trials)
        #expect(missing.isEmpty, "the generator has changed what these seeds mean, so choose other seeds")
      }
    }
  }

  @Test(.needs(.linux)) func optimisedSearchAgreesWithTheInterpreter() async throws {
    let seeds = Seeds(Self.seeds.prefix(Scale.factor), time: nil)
    while let batch = await seeds.next(Self.batchSize) {
      let runs = [["--tables", "never"], ["--tables", "always"]] + (1...3).map { ["--table-rows", "\($0)"] }
      try await compare(batch.map(Programs.Trial.init), runs, Command())
    }
  }

  /// Skips designs with services, which are slow to translate, and designs with views, which a reduced search ignores.
  @Test(.needs(.z3)) func reducedSearchAgreesWithTheInterpreter() async throws {
    var remaining = 1 + Scale.factor / 5
    for seed in Self.seeds where remaining > 0 {
      let trial = Programs.Trial(seed: seed)
      let design = trial.design
      guard design.services.isEmpty, !design.features.contains(.view), design.goal != .mistake else { continue }

      remaining -= 1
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

  /// Runs the trials with each set of options. The models that drop late requests run again with all requests, which
  /// gives exact counts.
  private func compare(_ trials: [Programs.Trial], _ runs: [[String]], _ command: Command) async throws {
    for options in runs {
      let first = try await results(trials, options, command)
      let dropping = first.filter { !$0.value.dropped.isEmpty }
      let keeping = options + ["--keep-late-requests"]
      let selection = dropping.keys.sorted().flatMap { ["--model", $0] }
      let whole = dropping.isEmpty ? [:] : try await results(trials, keeping + selection, command)
      #expect(dropping.keys.allSatisfy { whole[$0]?.dropped == [] })
      for trial in trials {
        let judge = Programs.Judge(trial: trial)
        let second = trial.models.compactMap { model in
          whole[model.name].flatMap { judge.difference(model, $0) }.map { "\(keeping): \(model.name): \($0)" }
        }
        try record(judge.differences(first).map { "\(options): \($0)" } + second, of: trial)
      }
      let smaller = dropping.count { $1.verdict == "holds" && $1.distinct < whole[$0]?.distinct ?? 0 }
      if trials[0].design.seed == Self.fixedSeeds[0] { #expect(smaller >= 3, "\(options) drops too little") }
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
