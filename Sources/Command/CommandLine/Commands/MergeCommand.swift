import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckReporting
import Foundation

struct MergeCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "merge", abstract: "Combine the results of a job's shards into one verdict and one report.",
    discussion: """
      Each file holds the output of check, simulate or mutate, run with --shard and --json. It is an error if a \
      shard is missing, duplicated, unfinished or from another job (distcheck help LargeSearches).
      """)

  @Argument(help: "The files with the shards' JSON output.", completion: .file())
  var paths: [String]

  @OptionGroup var json: JSONFlag

  @OptionGroup var exports: ExportOptions

  @OptionGroup var verbose: VerboseFlag

  @OptionGroup var full: FullFlag

  @OptionGroup var coverage: CoverageFlag

  func validate() throws {
    if exports.takesOutput && json.isSet {
      throw ValidationError(
        "--trace-format without --trace-to and --json cannot be used together: both write to standard output")
    }
  }

  func run() throws {
    let merged = try read()
    let options = exports.textOptions(isFull: full.isSet, showsCoverage: coverage.isSet)
    let ledger = merged.ledger
    let collector = RunRecorder(ledger: ledger)
    collector.failsUnnoticedMutants = merged.isStrict
    let paths = verbose.isSet || coverage.isSet ? nil : merged.wholeFiles
    let printers = Terminal.recorders(writesJSON: json.isSet, options, summarizing: paths, ledger: ledger)
    let recorders = [collector] + (exports.takesOutput ? [] : printers)

    for event in merged.events {
      if case .notChecked(let model) = event { Terminal.complain(model.message) }
      if case .ended = event { ledger.endOutput(recorders) } else { recorders.record(event) }
    }

    if merged.job.command == .swarm && !json.isSet && !exports.takesOutput {
      Terminal.print(
        """
        each model had \(counted(merged.count, "lossy search", "lossy searches")); the counts are for the search that \
        is shown, not totals
        """)
    }
    if merged.otherStatus != .success {
      Terminal.complain(
        """
        a shard could not compare its verdicts with an unoptimised build; see that shard's error output for the reason
        """)
    }

    ledger.write(collector.run, to: exports)
    try ledger.status.exitUnlessSuccess()
  }

  private func read() throws -> MergedShards {
    var reader = ShardReader()
    do {
      for path in paths {
        if Interrupts.count > 0 { throw CommandError(.inconclusive, "interrupted") }
        try reader.read(try text(of: path), from: path)
      }
      return try MergedShards(reader)
    } catch let refusal as ShardReader.Refusal { throw CommandError(refusal.status, refusal.message) }
  }

  private func text(of path: String) throws(CommandError) -> String {
    let data: Data
    do { data = try FileHandle(forReadingFrom: URL(fileURLWithPath: path)).readToEnd() ?? Data() } catch {
      throw CommandError(.notASpecification, "\(path): cannot be read: \(systemReason(error))")
    }
    // Windows PowerShell redirects output as UTF-16.
    let isUTF16 = data.starts(with: [0xFF, 0xFE]) || data.starts(with: [0xFE, 0xFF])
    guard let text = String(data: data, encoding: isUTF16 ? .utf16 : .utf8) else {
      throw CommandError(.notASpecification, "\(path): is not UTF-8 text")
    }
    return text
  }
}

extension MergeCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.verbose, .html, .json],
    "REPORTS FOR CI": OptionGroups.reportsForCI,
    "COUNTEREXAMPLES": [.lanes, .full, .traceFormat, .traceTo],
  ]
}
