import Foundation
import TestSupport
import Testing

/// A command line that opens stored data, and the result that a released executable gave for it.
struct ReleasedCommand: Decodable, Sendable {
  var name: String
  var line: String
  var exitCode: Int32
  /// Selected values from the JSON output, in the format of ``PrintedJSON/values``.
  var values: [String: [String]]?

  /// - Parameter file: The name of a JSON file in the release's folder that contains an array of commands.
  static func all(in file: String, of release: Release) throws -> [ReleasedCommand] {
    try JSONDecoder().decode([ReleasedCommand].self, from: Data(contentsOf: release.folder.appending(path: file)))
  }

  /// Expects today's executable to exit with the same code, and to print the same values and at least the same keys.
  func check(_ release: Release) async throws {
    let outcome = try await release.shell(line, Workspace())
    guard outcome.code == exitCode else {
      Issue.record("\(line): exits with \(outcome.code), not \(exitCode)\n\(outcome.errors)")
      return
    }
    if line.split(separator: " ").contains("--json") { try check(PrintedJSON(outcome.output), release) }
  }

  private func check(_ printed: PrintedJSON, _ release: Release) throws {
    for (path, expected) in values ?? [:] { #expect(printed.values[path] == expected, "\(line): \(path)") }
    let objects = try release.lines(of: "keys.txt").map { $0.split(separator: "\t").map(String.init) }
      .filter { $0[0] == name }
    #expect(!objects.isEmpty, "keys.txt lacks the command \(name)")
    // The only remarks on this file were about links that a search now finds to be harmless.
    let omitted: Set<String> = line.contains("networks.swift") ? ["remarks", ".remarks[]"] : []
    for fields in objects where !omitted.contains(fields[1]) {
      let missing = Set(fields.dropFirst(2)).subtracting(printed.keys[fields[1]] ?? []).subtracting(omitted)
      #expect(missing.isEmpty, "\(line): keys of \(fields[1])")
    }
  }
}
