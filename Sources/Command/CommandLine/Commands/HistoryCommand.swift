import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckHistories
import DistCheckKernel
import DistCheckLogs
import DistCheckReporting
import Foundation

struct HistoryCommand: AsyncParsableCommand, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "history",
    abstract: "Check which consistency models a store's recorded history satisfies, and explain any violations.",
    discussion: """
      Reads histories from Jepsen, Maelstrom, Knossos, Elle, Porcupine, etcd, dbcop, Plume and AWDIT, as well as \
      JSON, CSV and logs (distcheck help histories). The format is detected from the content.

      The exit code is 0 if the models that you named hold, and 12 if one of them is violated. If you named none, it \
      is 12 if every model is violated. It is 20 if time ran out, the history has nothing to check, or it has a gap \
      (see --allow). It is 65 if the history is unreadable or ambiguous, and 75 if your Swift code failed.
      """)

  @Argument(help: "The history files, which may be compressed. Use \"-\" for standard input.", completion: .file())
  var paths: [String]

  @Option(
    name: .customLong("model"), parsing: .singleValue,
    help: ArgumentHelp(
      "Check only this consistency model, or only for this anomaly. Repeatable. (default: all models)",
      valueName: "name"))
  var models: [String] = []

  @Flag(
    help: "Check the files as parts of one history, such as one file for each client. (default: check each separately)")
  var join: Bool = false

  @OptionGroup var reading: HistoryReadingOptions

  @OptionGroup var json: JSONFlag

  @Option(
    name: .customLong("svg"),
    help: ArgumentHelp(
      "Write an SVG diagram to this file. It shows each violation, or the history if there are no violations.",
      valueName: "file"),
    completion: .file())
  var picture: String?

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp =
    "The time limit for each file, such as 90s, 5m or 2h. (default: 10s, not counting the time to read the file)"
  private static let defaultLimit = Duration.seconds(10)

  @OptionGroup var memory: MemoryOption

  @OptionGroup var reports: ReportOptions

  func validate() throws {
    if let unknown = models.first(where: { ConsistencyModel(resolving: $0) == nil }) {
      let all = [Lattice.objects, .transactions, .workloads].flatMap(\.entries).map(\.model.name)
      throw ValidationError(
        """
        --model \(unknown): unknown model; use one of \(all.joined(separator: ", ")), or one of Elle's models or \
        anomalies
        """)
    }
    if picture != nil && histories.count > 1 {
      throw ValidationError("--svg draws a single history; give only one file")
    }
    if paths.count(where: { $0 == "-" }) > 1 { throw ValidationError("-: standard input can be read only once") }
    let inputs = paths + [reading.object, reading.mapping].compactMap { $0 }
    try reports.validate(inputs: inputs)
    if let picture, ReportOptions.isInput(picture, among: inputs.filter { $0 != "-" }) {
      throw ValidationError("--svg \(picture): would overwrite an input")
    }
    if let picture, let other = reports.files.first(where: { $0.path == picture }) {
      throw ValidationError("--svg \(picture): \(other.option) already writes to this file")
    }
  }

  func run() async throws {
    let ledger = Ledger()
    let files = histories.map { ledger.open(.file, Self.name(of: $0)) }
    var results = HistoryResults(wantsPage: reports.html != nil)
    var gaps: [HistoryGap] = []
    var readings: [[HistoryGap.Option]] = []

    do {
      var library: ObjectLibrary?
      if let path = reading.object { library = try await ObjectLibrary.load(path) }
      var mapping: MappingLibrary?
      if let path = reading.mapping { mapping = try await MappingLibrary.load(path) }
      for (paths, file) in zip(histories, files) {
        guard let report = check(paths, file, mapping, against: library, &results) else { continue }
        if file.status == .inconclusive, report.canAcceptGaps { gaps += report.gaps }
        if file.status == .inconclusive, readings.isEmpty {
          let first = report.gaps.first { !$0.readings.isEmpty }?.readings ?? []
          readings =
            report.gaps.map(\.readings).filter { $0.contains(where: first.contains) }.flatMap(\.self).withoutRepetitions
        }
      }
    } catch let error as CommandError {
      Terminal.complain(error.message)
      for file in files { results.add(error, of: file) }
    }
    if Interrupts.count > 0 { ledger.open(.task, "the run").close(as: .partlyChecked(.interrupted)) }

    advise(gaps, readings)
    ledger.write(results.run, to: reports)
    try ledger.status.exitUnlessSuccess()
  }

  /// The files of each history.
  private var histories: [[String]] { join ? [paths] : paths.map { [$0] } }

  private static func name(of paths: [String]) -> String {
    let names = paths.map { $0 == "-" ? "standard input" : $0 }
    return (names.count > 4 ? [names[0], "…", names[names.count - 1]] : names).joined(separator: ", ")
  }

  private func advise(_ gaps: [HistoryGap], _ readings: [[HistoryGap.Option]]) {
    let arguments = Array(CommandLine.arguments.dropFirst())
    if histories.count > 1 {
      let note = "The files were checked separately. If they are parts of one history, pass --join."
      if json.isSet { Terminal.inform(note) } else { for line in ["", note] { Terminal.print(line) } }
    }
    guard !json.isSet else { return }

    if !readings.isEmpty {
      let commands = readings.map { "  " + Self.command(adding: $0, arguments) }
      for line in ["", "To choose how the history is read, run one of:"] + commands { Terminal.print(line) }
    }
    if let command = Self.command(accepting: gaps, arguments) {
      for line in ["", "To accept the history despite these gaps, run:", "  \(command)"] { Terminal.print(line) }
    }
  }

  /// Returns nil if the file was not checked.
  private func check(
    _ paths: [String], _ file: Ledger.Entry, _ mapping: MappingLibrary?, against library: ObjectLibrary?,
    _ results: inout HistoryResults
  ) -> HistoryReport? {
    guard Interrupts.count == 0 else {
      results.add(CommandError(.inconclusive, "\(file.name): interrupted"), of: file)
      return nil
    }
    do {
      let report = try check(paths, mapping, against: library)
      results.add(report, of: file)
      return report
    } catch {
      Terminal.complain(error.message)
      results.add(error, of: file)
      return nil
    }
  }

  /// The command line, extended with the options that accept the gaps (the parts of a history that no check covers).
  ///
  /// Returns nil if none of the gaps has such an option.
  static func command(accepting gaps: [HistoryGap], _ arguments: [String]) -> String? {
    let options = gaps.flatMap(\.options).withoutRepetitions
    return options.isEmpty ? nil : command(adding: options, arguments)
  }

  private static func command(adding options: [HistoryGap.Option], _ arguments: [String]) -> String {
    let added = options.flatMap { option in
      option.value.hasPrefix("-") ? ["\(option.name)=\(option.value)"] : [option.name, option.value]
    }
    var words = ["distcheck"] + arguments
    words.insert(contentsOf: added, at: words.firstIndex(of: "--") ?? words.count)
    return words.map(\.shellWord).joined(separator: " ")
  }

  private func check(_ paths: [String], _ mapping: MappingLibrary?, against library: ObjectLibrary?)
    throws(CommandError) -> HistoryReport
  {
    let name = Self.name(of: paths)
    let deadline = timeout.limit.map { ContinuousClock.now + $0.duration }
    var history = try read(paths, name: name, mapping, until: deadline)
    let limit = deadline.map { max($0 - .now, .zero) } ?? Self.defaultLimit

    defer { library?.endHistory() }
    if let library, history.reading.stoppedAtLine == nil {
      library.beginHistory(name, limit: limit)
      do { try history.use(library) } catch { throw CommandError(.notASpecification, error.description) }
    }

    var early: HistoryReport?
    let report = HistoryReport(
      checking: history, file: name, models: try models(for: history, name), limit: limit,
      memory: Bounds(memory: memory.size?.bytes).memory, isStopped: { Interrupts.count > 0 }
    ) { first in
      guard !json.isSet else { return }
      for line in first.text(Self.color) { Terminal.print(line) }
      early = first
    }
    if let refusal = report.refusal { throw CommandError(.notASpecification, "\(name): \(refusal)") }

    if json.isSet {
      Terminal.print(JSON(parsing: report.json) ?? .null)
    } else {
      for line in report.text(Self.color, after: early) { Terminal.print(line) }
    }
    if let picture { try writeOutput(Data(report.svg.utf8), to: picture, of: "--svg") }
    return report
  }

  private func models(for history: RecordedHistory, _ path: String) throws(CommandError) -> [ConsistencyModel] {
    // Knossos calls strictly serializable transactions linearizable.
    let models = models.compactMap { ConsistencyModel(resolving: $0) }.map {
      $0.name == "linearizable" && history.hasTransactions ? ConsistencyModel("strict-serializable") : $0
    }
    let lattice = Lattice.models(of: history, named: models)
    guard history.count > 0, history.reading.stoppedAtLine == nil,
      let other = models.first(where: { lattice[$0] == nil })
    else { return models }
    let known = Lattice.models(of: history).entries.map(\.model.name).joined(separator: ", ")
    throw CommandError(
      .usage,
      "--model \(other.name): \(path) is a history of type \(history.typeName); it can be checked for \(known) (see --type)"
    )
  }

  private func read(
    _ paths: [String], name: String, _ mapping: MappingLibrary?, until deadline: ContinuousClock.Instant?
  ) throws(CommandError)
    -> RecordedHistory
  {
    for path in paths where path != "-" { try requireFile(path) }
    let files = paths.map { (path: $0 == "-" ? "/dev/stdin" : $0, name: Self.name(of: [$0])) }
    var options = reading.options
    options.models = models.compactMap { ConsistencyModel(resolving: $0) }
    func isStopped() -> Bool { Interrupts.count > 0 || deadline.map { ContinuousClock.now >= $0 } ?? false }
    do {
      if let mapping {
        let mapped = files.map { ($0.name, mapping.lines(of: $0, options, until: deadline, isStopped: isStopped)) }
        return try RecordedHistory(mapped: mapped, name: name, options: options, isStopped: isStopped)
      }
      return try files.count > 1
        ? RecordedHistory(joining: files, name: name, options: options, isStopped: isStopped)
        : RecordedHistory(reading: files[0].path, name: name, options: options, isStopped: isStopped)
    } catch {
      throw CommandError(.notASpecification, error.description)
    }
  }

  static func status(of report: HistoryReport) -> Status {
    if report.isSelective && report.summary == .violated || report.violatesEveryModel { return .safety }
    if report.summary == .empty || report.isStopped || report.history.reading.stoppedAtLine != nil {
      return .inconclusive
    }
    if !report.gaps.isEmpty { return .inconclusive }
    let open = report.findings.undecided.count
    return open == report.findings.count || report.isSelective && open > 0 ? .inconclusive : .success
  }

  private static func color(_ emphasis: HistoryReport.Emphasis, _ text: String) -> String {
    let style = Terminal.outputStyle
    return switch emphasis {
    case .name: style.bold(text)
    case .good: style.green(text)
    case .bad: style.red(text)
    case .doubtful: style.yellow(text)
    case .faint: style.dim(text)
    }
  }
}

extension HistoryCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.model, .join, .svg, .html, .json, .timeout],
    "HOW TO READ THE FILE": [
      .type, .field, .function, .keys, .initial, .timeUnit, .cells, .error, .outcome, .ignore, .ignoreReply, .allow,
      .truncated,
      .versions, .negativeBalances, .pattern, .mapping, .object,
    ],
    "REPORTS FOR CI": OptionGroups.reportsForCI,
  ]
}
