import DistCheckJSON
import DistCheckKernel
import DistCheckMessages
import DistCheckRuntime
import DistCheckSystem

/// The cached analysis for a reduced search. The file has one line of JSON for the command, one for the search, and a
/// checksum. Only the build that wrote the file reads it.
struct StoredReduction {
  var summary: ReductionSummary
  var relation: StepRelation?
  var deadFields: DeadFields

  private struct Content: Codable {
    var relation: StepRelation.Stored?
    var deadFields: DeadFields
  }

  private static func checksum(_ lines: some Sequence<String>, _ system: TransitionSystem) -> String {
    "\(lines.reduce(system.behaviour, mix))"
  }

  /// Writes the file atomically, so that a concurrent command finds either all of it or nothing.
  func write(to path: String, for system: TransitionSystem) throws {
    let content = Content(relation: relation.map { StepRelation.Stored($0) }, deadFields: deadFields)
    let lines = try [JSON(encoding: summary), JSON(encoding: content)].map(\.description)
    let draft = WholeFile.draftName(for: path)
    defer { unlink(draft) }
    try WholeFile.write((lines + [Self.checksum(lines, system)]).joined(separator: "\n"), to: draft)
    guard rename(draft, path) == 0 else { throw FileError(path) }
  }
}

extension StoredReduction {
  /// Returns nil if the file is missing or damaged, or belongs to another system.
  init?(contentsOf path: String, for system: TransitionSystem) {
    let lines = (WholeFile.read(path) ?? []).split(separator: UInt8(ascii: "\n")).map {
      String(decoding: $0, as: UTF8.self)
    }
    guard lines.count == 3, lines[2] == Self.checksum(lines.prefix(2), system),
      let summary = try? JSON(parsing: lines[0])?.decoded(as: ReductionSummary.self),
      let content = try? JSON(parsing: lines[1])?.decoded(as: Content.self)
    else { return nil }
    self.init(summary: summary, relation: content.relation.map { StepRelation($0) }, deadFields: content.deadFields)
  }
}
