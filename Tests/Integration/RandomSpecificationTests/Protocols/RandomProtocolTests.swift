import Foundation
import TestSupport
import Testing

/// Searches random protocols with the transition cache, and compares the results with an independent interpreter's.
///
/// Environment variables select what runs:
/// - `DISTCHECK_RANDOM_COUNT`: the number of protocols;
/// - `DISTCHECK_RANDOM_SECONDS`: how long to keep starting new protocols;
/// - `DISTCHECK_RANDOM_SEED`: the first seed. Without a count or a time, it is the only seed;
/// - `DISTCHECK_RANDOM_KEEP`: a folder in which to save each specification whose results differ.
///
/// Without a count, a time or a seed, the test uses `fixedSeeds`, plus further seeds at a higher `Scale`.
@Suite(.timed, .needs(.linux)) struct RandomProtocolTests {
  private static func variable(_ name: String) -> String? {
    ProcessInfo.processInfo.environment["DISTCHECK_RANDOM_\(name)"]
  }

  /// A few seeds that together cover every feature. They may need replacing when a generator changes.
  private static let fixedSeeds = [1, 4, 5, 12, 21, 24, 29, 53, 59, 62, 63, 67, 82, 85, 97, 100, 350]

  /// How many specifications are compiled together.
  private static let batchSize = 10

  /// The option sets that every model is searched with. `--table-rows` checks every state against the compiled code.
  private static let runsOfAll = [
    ["--tables", "always", "--threads", "1"], ["--table-rows", "100000", "--threads", "2"],
    ["--table-rows", "1000", "--direct-every", "2"],
  ]

  /// Each search starts a process, so these option sets are divided among a protocol's models.
  private static let sharedRuns = [
    ["--tables", "always", "--threads", "2"], ["--table-rows", "1", "--threads", "1"],
    ["--table-rows", "2", "--threads", "2"], ["--table-rows", "3", "--threads", "1"],
  ]

  private struct Candidate {
    let seed: Int
    let subject: RandomProtocol
    /// The models that used the transition cache in every search with `--tables always`.
    var served: Set<String>
    var differs = false

    init(seed: Int) {
      self.seed = seed
      subject = RandomProtocol(seed: seed)
      served = Set(subject.modelNames)
    }

    func models(for run: [String]) -> [String] {
      guard let turn = sharedRuns.firstIndex(of: run) else { return subject.modelNames }
      return subject.modelNames.enumerated().filter { (abs(seed) + $0.offset) % sharedRuns.count == turn }.map(
        \.element)
    }
  }

  @Test func searchWithTablesAgreesWithTheInterpreter() async throws {
    let first = Self.variable("SEED").flatMap { Int($0) }
    let seconds = Self.variable("SECONDS").flatMap { Int($0) }
    let wanted = Self.variable("COUNT").flatMap { Int($0) } ?? first.map { _ in 1 }
    let others = (1...).lazy.filter { !Self.fixedSeeds.contains($0) }.prefix(10 * (Scale.factor - 1))
    let seeds =
      seconds.map { Seeds((first ?? 1)..., time: .seconds($0)) }
      ?? Seeds(wanted.map { Array(((first ?? 1)...).prefix($0)) } ?? Self.fixedSeeds + others, time: nil)

    var missing = RandomProtocol.allFeatures
    var counts = (all: 0, temporal: 0, served: 0, both: 0, differing: 0)
    while let batch = await seeds.next(Self.batchSize) {
      for candidate in try await compare(batch) {
        let features = candidate.subject.features(where: candidate.served.contains)
        missing.subtract(features)
        counts.all += 1
        if candidate.subject.features(where: { _ in true }).contains(RandomProtocol.temporal) { counts.temporal += 1 }
        if !candidate.served.isEmpty { counts.served += 1 }
        if features.contains(RandomProtocol.temporal) { counts.both += 1 }
        if candidate.differs { counts.differing += 1 }
      }
    }
    say(
      "random protocols: \(counts.all) specifications, \(counts.temporal) with temporal properties, "
        + "\(counts.served) served by tables, \(counts.both) both, \(counts.differing) with a difference")
    #expect(counts.all > 0)
    // Seeds that the user has chosen need not cover every feature.
    let isFixed = seconds == nil && wanted == nil
    if isFixed || counts.all >= 40 {
      #expect(counts.served * 10 >= counts.all * 9)
      #expect(counts.both * 2 >= counts.all)
    }
    if isFixed { #expect(missing.isEmpty, "tables have served in no model with \(missing.sorted())") }
  }

  private func compare(_ seeds: [Int]) async throws -> [Candidate] {
    let command = try Command()
    var batch = seeds.map(Candidate.init)
    try Data(RandomProtocol.file(of: batch.map(\.subject)).utf8).write(
      to: command.folder.appending(path: "random.swift"))

    for run in Self.runsOfAll + Self.sharedRuns {
      func search(_ models: [String]) async throws -> Outcome {
        try await command.run(
          ["random.swift", "--json", "--no-self-check"] + run + models.flatMap { ["--model", $0] })
      }

      let whole = try await search(batch.flatMap { $0.models(for: run) })
      let all = Report.reports(in: whole.output)
      try #require(!all.isEmpty || whole.code != 65, "seeds \(seeds) do not compile: \(whole.errors)")

      for (index, candidate) in batch.enumerated() {
        let names = candidate.models(for: run)
        var outcome = whole
        var reports = all
        // If an earlier protocol made the command exit, search this protocol again by itself.
        if !candidate.differs && names.contains(where: { all[$0] == nil }) {
          outcome = try await search(names)
          reports = Report.reports(in: outcome.output)
        }

        if run[0] == "--tables" { batch[index].served.subtract(names.filter { reports[$0]?.isServed != true }) }
        let differences = candidate.subject.differences(of: names, reports, outcome)
        guard !candidate.differs, let difference = differences.first else { continue }
        batch[index].differs = true
        try record("seed \(candidate.seed), \(run.joined(separator: " ")), \(difference)", of: candidate)
      }
    }

    return batch
  }

  private func record(_ difference: String, of candidate: Candidate) throws {
    say("differs: \(difference)")
    Issue.record("\(difference)")
    guard let folder = Self.variable("KEEP").map({ URL(filePath: $0) }) else { return }
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    try Data(RandomProtocol.file(of: [candidate.subject]).utf8).write(
      to: folder.appending(path: "\(candidate.seed).swift"))
  }

  /// Prints a line and flushes it, so that a long run can be watched through a pipe.
  private func say(_ line: String) {
    print(line)
    fflush(nil)
  }
}
