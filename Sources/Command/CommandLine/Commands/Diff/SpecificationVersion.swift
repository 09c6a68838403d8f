import DistCheckDriver
import DistCheckMessages
import DistCheckQuantities
import DistCheckReporting
import Foundation

/// One of the two versions of a specification to compare. It is either a file, or a file at a git revision.
struct SpecificationVersion {
  let name: String
  let models: [ModelRunner.Model]
  private let runner: ModelRunner

  init(_ name: String, _ optimization: Optimization) async throws {
    self.name = name
    let path = FileManager.default.fileExists(atPath: name) ? name : try await Self.checkout(name) ?? name
    runner = try ModelRunner(SpecificationFile.file(at: path, with: [], command: "diff"), optimization: optimization)
    models = try await runner.models()
  }

  /// Writes REVISION:FILE, and the files that it is compiled with, to a private folder.
  ///
  /// - Returns: The path of the file, or nil if the name does not have the form REVISION:FILE.
  private static func checkout(_ name: String) async throws -> String? {
    let parts = name.split(separator: ":", maxSplits: 1)
    guard parts.count == 2 else { return nil }

    let folder = try PrivateFolder.make()
    var open = [String(parts[1])]
    var done: Set<String> = []
    while let path = open.popLast() {
      guard done.insert(path).inserted else { continue }
      let result = try? await ChildProcess("git", ["show", "\(parts[0]):\(path)"]).run()
      guard let result, result.isSuccess else {
        let reason = result?.errors.split(separator: "\n").first.map(String.init) ?? "git cannot be run"
        throw CommandError(.usage, "\(name): \(reason)")
      }

      let file = folder.appending(path: path)
      try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      try Data(result.output.utf8).write(to: file)
      let parent = URL(fileURLWithPath: path, relativeTo: URL(fileURLWithPath: "/")).deletingLastPathComponent()
      for match in result.output.matches(of: SpecificationFile.directive) {
        open.append(String(parent.appending(path: match.output.path).standardizedFileURL.path.dropFirst()))
      }
    }
    return folder.appending(path: parts[1]).path
  }

  func model(named wanted: String) async throws -> ModelVersion? {
    guard let model = models.first(where: { $0.name == wanted }) else { return nil }
    return ModelVersion(name: name, compiled: try await runner.configure(model, []))
  }
}

struct ModelVersion {
  let name: String
  let compiled: CompiledModel

  func check(milliseconds: Int) async throws -> Report {
    var options = Request.Check()
    options.timeoutMilliseconds = milliseconds
    options.abridgesTraces = true
    let found = try await QuantitySolver().report(on: options) {
      try await compiled.ask(.check(compiled.subject, $0)).report
    }
    guard let report = found else {
      throw CommandError(
        .internalError, "\(name): \(compiled.model.name): the compiled specification returned no report")
    }
    return report
  }

  /// A summary of the model's states, or nil if there are too many.
  func summary(fields: [String]? = nil) async throws -> Event.Summary? {
    let events = try await compiled.ask(.summarize(compiled.subject, .init(fields: fields)))
    return events.lazy.compactMap { if case .summary(let summary) = $0 { summary } else { nil } }.first
  }

  /// A shortest path to a state, by its number in the summary.
  func traceLines(to state: Int) async throws -> [String] {
    let events = try await compiled.ask(.summarize(compiled.subject, .init(state: state)))
    let trace: Report.Trace? = events.compactMap { if case .replayed(let replay) = $0 { replay.trace } else { nil } }
      .first
    return (trace?.text(Terminal.outputStyle) ?? []).map { "  \($0)" }
  }
}
