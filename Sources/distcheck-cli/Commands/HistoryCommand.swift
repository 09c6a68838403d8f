import ArgumentParser
import DistCheckDriver
import DistCheckHistories
import DistCheckLogs
import DistCheckReporting
import Foundation

/// `distcheck history`: which consistency models the recorded history of a store satisfies.
struct HistoryCommand: AsyncParsableCommand, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "history",
    abstract: "Say which consistency models the recorded history of a store satisfies, and why not others.",
    discussion: """
      Reads histories of Jepsen, Knossos, Elle, Porcupine and AWDIT, and JSON lines (Documentation/Histories.md); the \
      content tells the format. Exit code 0: the models that you named hold, or you named none; 12: one of them is violated; \
      20: there was no answer in time, or the history is empty; 65: it cannot be read.
      """)

  @Argument(help: "Files; those that end in .gz are unpacked. Standard input for \"-\".")
  var paths: [String]

  @Option(
    help: ArgumentHelp(
      "The type of the store's objects, if the operations do not tell it: \(Self.types).", valueName: "type"))
  var type: String?

  @Option(
    name: .customLong("model"), parsing: .singleValue,
    help: ArgumentHelp("Check only this model; can be given several times. (default: all)", valueName: "name"))
  var models: [String] = []

  @OptionGroup var json: JSONFlag

  @Option(
    name: .customLong("svg"),
    help: ArgumentHelp("Draw each violation, or the history if there is none, into this file.", valueName: "file"))
  var picture: String?

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "Give up on a file after this time: 90, 90s, 5m, 2h. (default: 10s)"
  var limit: TimeLimit { timeout.limit ?? TimeLimit(seconds: 10, "10s") }

  private static let types = RecordedHistory.ObjectType.allCases.map(\.rawValue).joined(separator: ", ")

  func validate() throws {
    if let type, RecordedHistory.ObjectType(rawValue: type) == nil {
      throw ValidationError("--type \(type): is not one of \(Self.types)")
    }
    for model in models where Lattice.objects[ConsistencyModel(model)] == nil {
      guard Lattice.transactions[ConsistencyModel(model)] == nil else { continue }
      let all = (Lattice.objects.entries + Lattice.transactions.entries).map(\.model.name)
      throw ValidationError("--model \(model): is not one of \(all.joined(separator: ", "))")
    }
    if picture != nil && paths.count > 1 { throw ValidationError("--svg: draws one history; give one file") }
    if paths.count(where: { $0 == "-" }) > 1 { throw ValidationError("-: standard input can be read once") }
  }

  func run() async throws {
    var statuses: [Status] = []
    for path in paths {
      if Interrupts.count > 0 { break }
      do throws(CommandError) {
        statuses.append(try check(path))
      } catch {
        Terminal.complain(error.message)
        statuses.append(error.status)
      }
    }
    if Interrupts.count > 0 { statuses.append(.inconclusive) }
    let status = Status.mostSerious(statuses)
    if status != .success { throw ExitCode(status) }
  }

  private func check(_ path: String) throws(CommandError) -> Status {
    let history = try read(path)
    let lattice = Lattice.models(for: history.type)
    let models = models.map { ConsistencyModel($0) }
    if history.count > 0, let other = models.first(where: { lattice[$0] == nil }) {
      let known = lattice.entries.map(\.model.name).joined(separator: ", ")
      throw CommandError(
        .usage,
        "--model \(other.name): \(path) is a history of type \(history.type.rawValue); it can be checked for \(known)")
    }
    let report = HistoryReport(
      checking: history, file: path == "-" ? "standard input" : path, models: models,
      limit: limit.duration, isStopped: { Interrupts.count > 0 })
    if json.isSet {
      Terminal.print(JSON(parsing: report.json) ?? .null)
    } else {
      for line in report.text(Self.color) { Terminal.print(line) }
    }
    if let picture { try write(report.svg, to: picture) }
    return Self.status(of: report)
  }

  private func read(_ path: String) throws(CommandError) -> RecordedHistory {
    let isInput = path == "-"
    var isFolder: ObjCBool = false
    guard isInput || FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else {
      throw CommandError(.usage, "\(path): no such file")
    }
    if isFolder.boolValue { throw CommandError(.usage, "\(path): is a folder") }
    do {
      return try RecordedHistory(
        reading: isInput ? "/dev/stdin" : path, name: isInput ? "standard input" : path,
        type: type.flatMap { RecordedHistory.ObjectType(rawValue: $0) }, isStopped: { Interrupts.count > 0 })
    } catch {
      throw CommandError(.notASpecification, error.description)
    }
  }

  private func write(_ text: String, to path: String) throws(CommandError) {
    do {
      try Data(text.utf8).write(to: URL(fileURLWithPath: path), options: .atomic)
    } catch {
      throw CommandError(.internalFault, "--svg \(path): cannot be written: \(systemReason(error))")
    }
  }

  static func status(of report: HistoryReport) -> Status {
    if report.summary == .empty || report.isStopped { return .inconclusive }
    guard report.isSelective else { return .success }
    return switch report.summary {
    case .holds: .success
    case .violated: .safety
    case .inconclusive, .empty: .inconclusive
    }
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
