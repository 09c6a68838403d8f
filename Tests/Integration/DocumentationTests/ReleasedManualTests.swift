import Foundation
import TestSupport
import Testing

/// The examples in the manual of the last release still give the same exit codes and numbers of states.
@Suite(.timed) struct ReleasedManualTests {
  private static let folder: String = "Tests/PromiseTests/Released/01ac661f/Manual"

  /// The changelog's upgrade steps, as they apply to these examples.
  private static let upgrades: KeyValuePairs<String, String> = [
    "struct Ack: NetworkMessage { var from: Int, version: Int }":
      "struct Ack: NetworkMessage { var from: Int, version: Int; var link: Int { from } }"
  ]

  private static func pages() throws -> [Document] {
    try FileManager.default.contentsOfDirectory(atPath: Package.root.appending(path: folder).path).sorted()
      .map { try Document("\(folder)/\($0)") }
  }

  @Test(.needs(.python), arguments: try pages())
  func examplesGiveTheSameResults(_ page: Document) async throws {
    let workspace = try Workspace.forDocuments()
    var unchecked: [String] = []

    func run(_ arguments: [String], expecting status: Int32, at line: Int) async throws -> String {
      let run = try await workspace.distcheck(arguments)
      #expect(run.status == status, "\(page.name):\(line)\n\(run.output)")
      unchecked.removeAll(where: arguments.contains)
      return run.output
    }

    for block in page.blocks where !block.isNightly || Scale.isNightly {
      if let arguments = block.command {
        let printed = states(in: try await run(arguments, expecting: block.status, at: block.line))
        #expect(states(in: block.text).isSubset(of: printed), "\(page.name):\(block.line)")
      } else if let name = block["file"] {
        if unchecked.contains(name) { _ = try await run([name], expecting: 0, at: block.line) }
        try workspace.write(name, upgraded(block.text))
        unchecked.append(name)
      } else {
        try workspace.write("snippet.swift", upgraded(block.text))
        _ = try await run(["snippet.swift"], expecting: block.status, at: block.line)
      }
    }
    for name in unchecked { _ = try await run([name], expecting: 0, at: 1) }
  }

  private func upgraded(_ source: String) -> String {
    let text = Self.upgrades.reduce(source) { $0.replacing($1.key, with: $1.value) }
    // With today's import, most examples are already in the cache. `MixedStyleTests` has the other one.
    return Scale.isNightly ? text : text.replacing("import DistCheckSwift", with: "import DistCheck")
  }

  private func states(in output: String) -> Set<Substring> {
    Set(output.matches(of: /([\d,]+) distinct/).map(\.1))
  }
}
