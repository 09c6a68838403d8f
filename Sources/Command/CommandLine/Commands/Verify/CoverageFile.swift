import DistCheckDriver
import DistCheckReporting
import Foundation

/// Coverage of a specification by logs, added up over many runs: `distcheck verify … --coverage-file FILE`.
struct CoverageFile {
  private static let kind = "distcheck coverage of logs"

  var path: String
  var specification: String
  private(set) var logs = 0
  private(set) var actions: [VerificationReport.Action] = []
  private(set) var goals: [VerificationReport.Goal] = []

  /// - Throws: `CommandError` if the file exists but is not a coverage file, or belongs to another specification. The
  ///   file is left unchanged.
  init(_ path: String, specification: String) throws(CommandError) {
    self.path = path
    self.specification = specification
    guard FileManager.default.fileExists(atPath: path) else { return }
    guard let data = FileManager.default.contents(atPath: path),
      let json = JSON(parsing: String(decoding: data, as: UTF8.self)), json["kind"].string == Self.kind,
      let other = json["spec"].string, let logs = json["logs"].integer,
      let actions = [VerificationReport.Action](json: json["actions"]),
      let goals = [VerificationReport.Goal](json: json["goals"])
    else { throw CommandError(.usage, "--coverage-file \(path): already exists, but is not a coverage file") }
    guard other == specification else {
      throw CommandError(.usage, "--coverage-file \(path): belongs to \(other), not to \(specification)")
    }
    self.logs = logs
    self.actions = actions
    self.goals = goals
  }

  /// Actions that exist only in another instance of the specification are kept.
  mutating func add(_ report: VerificationReport) {
    logs += report.logs.count
    for action in report.coverage {
      guard let known = actions.firstIndex(where: { $0.name == action.name }) else {
        actions.append(action)
        continue
      }
      actions[known].taken += action.taken
      actions[known].enabled += action.enabled
      actions[known].disabled += action.disabled
    }
    for goal in report.goals {
      guard let known = goals.firstIndex(where: { $0.property == goal.property && $0.kind == goal.kind }) else {
        goals.append(goal)
        continue
      }
      goals[known].states += goal.states
    }
  }

  func write() throws(CommandError) {
    let json = JSON.object([
      "kind": .string(Self.kind), "schema": 1, "spec": .string(specification), "logs": .integer(logs),
      "actions": actions.json, "goals": goals.json,
    ])
    try writeOutput(Data("\(json)\n".utf8), to: path, of: "--coverage-file")
  }
}
