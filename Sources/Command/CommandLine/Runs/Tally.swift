import DistCheckDriver
import DistCheckExports
import DistCheckReporting

/// Counts the results of the models of a file, and passes them to the recorders.
///
/// Something that keeps one model from being checked does not keep the others from it.
final class Tally {
  private let path: String
  private let recorders: [any Recorder]
  private(set) var statuses: [Status] = []
  private(set) var passed = 0
  private(set) var failed = 0
  /// How many nightly models were not asked for.
  var leftOut = 0
  /// Which search of a job that is divided into shards is under way.
  var place: ShardPlace?
  /// Why something could not be checked, and the models that it kept from it: it is told of the first.
  private var reasons: [(reason: String, models: [String])] = []

  init(path: String, recorders: [any Recorder]) {
    self.path = path
    self.recorders = recorders
  }

  func count(_ status: Status) {
    statuses.append(status)
    if status == .success { passed += 1 } else if status != .inconclusive { failed += 1 }
  }

  /// Counts a status for the exit code, but no model as passed or failed.
  func note(_ status: Status) { statuses.append(status) }

  func record(_ event: RunEvent) {
    for case let shards as ShardRecorder in recorders { shards.place = place ?? ShardPlace(file: 0) }
    recorders.record(event)
  }

  // MARK: What could not be checked

  /// Runs what checks a model. What keeps one from being checked does not keep the others from it; wrong usage does.
  func attempt(
    _ model: ModelRunner.Model, _ values: ConstantValues, _ body: () async throws -> Void
  ) async throws {
    do {
      try await body()
    } catch let error as CommandError where error.status != .usage {
      fail(error, model, values)
    }
  }

  /// Tells what keeps a model, or the file, from being checked.
  func fail(_ error: CommandError, _ model: ModelRunner.Model? = nil, _ values: ConstantValues = []) {
    if let known = reasons.firstIndex(where: { $0.reason == error.reason }) {
      if let model, reasons[known].models.last != model.name { reasons[known].models.append(model.name) }
    } else {
      reasons.append((error.reason, model.map { [$0.name] } ?? []))
      Terminal.complain(error.message)
    }
    count(error.status)
    record(notChecked(error, model, values))
  }

  /// Records a model that is not checked, because a signal has come.
  ///
  /// - Parameter isSaid: Whether what was interrupted, if anything was, has said so.
  func noteInterruption(
    before model: ModelRunner.Model? = nil, _ values: ConstantValues = [], isSaid: Bool = false
  ) {
    let error = CommandError(.inconclusive, "\(path)\(model.map { ": \($0.name)" } ?? ""): interrupted")
    if !isSaid && !statuses.contains(.inconclusive) { Terminal.complain(error.message) }
    statuses.append(.inconclusive)
    record(notChecked(error, model, values))
  }

  /// Nothing more comes: names the models that could not be checked for a reason that was told of another one.
  func finish() {
    for case let summary as SummaryRecorder in recorders { summary.endFile() }
    for (_, models) in reasons where models.count > 1 {
      let names = models.dropFirst().map { "\"\($0)\"" }.joined(separator: ", ")
      Terminal.complain("\(path): the same error in \(models.count == 2 ? "model" : "models") \(names)")
    }
  }

  private func notChecked(_ error: CommandError, _ model: ModelRunner.Model?, _ values: ConstantValues) -> RunEvent {
    .notChecked(
      RunEvent.NotChecked(
        specification: path, model: model?.name, constants: model?.allConstants ?? [], values: values,
        exitCode: error.status.rawValue, message: error.message))
  }
}

extension ModelRunner.Model {
  /// The sizes and the other constants.
  var allConstants: [JSON.Member] { sizes.members + constants.members }
}

extension Terminal {
  /// The recorders that write results on standard output.
  ///
  /// - Parameter paths: For searches of whole files, of which text gives a summary.
  static func recorders(
    writesJSON: Bool, _ options: TextRecorder.Options = .init(), summarizing paths: [String]? = nil
  ) -> [any Recorder] {
    if writesJSON { return [JSONRecorder { print($0) }] }
    guard let paths else { return [TextRecorder(style: outputStyle, options: options) { print($0) }] }
    return [SummaryRecorder(paths: paths, style: outputStyle, options: options) { print($0) }]
  }
}
