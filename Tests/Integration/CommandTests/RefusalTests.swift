import Foundation
import TestSupport
import Testing

/// Tests each row of the table of refused and inconclusive cases in `Tests/Refusals/README.md`.
///
/// Each row has an example in `Tests/Refusals`, where one file can hold several examples. A `// row: …` line quotes the
/// row's first cell, and an `// options: …` line below it gives the options to run the file with. A line such as
/// `// command: prove` before the options selects a subcommand. The command must print the text that is in backticks in
/// the second cell, and exit with the code in the third cell.
@Suite(.timed) struct RefusalTests {
  @Test func everyRowHasAnExample() throws {
    let rows = try Row.all().map(\.what)
    let examples = try Example.all().map(\.row)
    #expect(rows.count == Set(rows).count && rows.count > 50)
    #expect(examples.count == Set(examples).count)
    #expect(Set(rows).subtracting(examples) == [], "rows without an example in Tests/Refusals")
    #expect(Set(examples).subtracting(rows) == [], "examples without a row in Tests/Refusals/README.md")
  }

  /// The files whose examples need the optimised build, either to identify a kind of trap or to run out of memory.
  private static let optimized: Set = ["listed.swift", "running.swift"]

  /// The files whose examples need the clock and random numbers to be watched.
  private static let watched: Set<String> = Switches.imitatesMacOS ? ["collections.swift"] : []

  @Test(arguments: try Set(Example.all().map(\.file)).subtracting(optimized).subtracting(watched).sorted())
  func saysWhatTheTableSays(file: String) async throws { try await compare(file, environment: [:]) }

  @Test(.needs(.linux), arguments: optimized.sorted())
  func optimizedBuildSaysWhatTheTableSays(file: String) async throws {
    if file == Fixture.running.name { try await Library.compiled.wait(for: .running) }
    try await compare(file, environment: Workspace.optimized)
  }

  private func compare(_ file: String, environment: [String: String?]) async throws {
    let workspace = try Workspace()
    try workspace.write(file, try String(contentsOf: Example.folder.appending(path: file), encoding: .utf8))
    let rows = try Row.all()
    for example in try Example.all() where example.file == file {
      guard let row = rows.first(where: { $0.what == example.row }) else { continue }  // `everyRowHasAnExample` fails
      func run(_ options: String) async throws -> Outcome {
        try await workspace.shell(
          "exec \"$distcheck\" \(example.command) \(file) \(options)", environment: environment)
      }
      let outcome: Outcome
      if let limit = example.options.firstMatch(of: /(\d+)ms/), let milliseconds = Int(limit.output.1) {
        outcome = try await withGrowingTimeout(from: milliseconds) { outcome in
          row.messages.allSatisfy { outcome.output.contains($0) }
        } run: {
          try await run(example.options.replacing(limit.output.0, with: $0))
        }
      } else {
        outcome = try await run(example.options)
      }
      let printed = outcome.output + outcome.errors
      #expect(outcome.code == row.code, "\(row.what)\n\(printed)")
      for message in row.messages { #expect(printed.contains(message), "\(row.what)\n\(printed)") }
    }
  }
}

extension Fixture {
  /// An example with an optimised build. Other tests use its model "long", which has too many states for any search.
  static let running: Fixture = Fixture(
    name: "running.swift",
    source: try! String(contentsOf: Checkout.root.appending(path: "Tests/Refusals/running.swift"), encoding: .utf8),
    environment: Workspace.optimized)
}

/// A row of the table.
private struct Row {
  var what: String
  var messages: [String]
  var code: Int32

  static func all() throws -> [Row] {
    let page = try String(contentsOf: root.appending(path: "Tests/Refusals/README.md"), encoding: .utf8)
    let heading = "## What is refused, and what is inconclusive\n"
    let section = try #require(page.components(separatedBy: heading).dropFirst().first).components(separatedBy: "\n## ")
    return section[0].split(separator: "\n").compactMap { line in
      let cells = line.split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
      guard line.hasPrefix("|"), cells.count == 3, let code = Int32(cells[2]) else { return nil }
      let messages = cells[1].matches(of: /`([^`]+)`/).map { String($0.output.1) }
      #expect(!messages.isEmpty, "\(cells[0]): says nothing")
      return Row(what: cells[0], messages: messages, code: code)
    }
  }
}

private struct Example {
  var file: String
  var row: String
  var command: String
  var options: String

  static let folder = root.appending(path: "Tests/Refusals")

  static func all() throws -> [Example] {
    var examples: [Example] = []
    for file in try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted() where file.hasSuffix(".swift")
    {
      var row: String?
      var command = ""
      for line in try String(contentsOf: folder.appending(path: file), encoding: .utf8).split(separator: "\n") {
        if let text = line.wholeMatch(of: /\/\/ row: (.*)/) { row = String(text.output.1) }
        if let text = line.wholeMatch(of: /\/\/ command: (.*)/) { command = String(text.output.1) }
        guard let text = line.wholeMatch(of: /\/\/ options: ?(.*)/), let name = row else { continue }
        examples.append(Example(file: file, row: name, command: command, options: String(text.output.1)))
        row = nil
        command = ""
      }
    }
    return examples
  }
}

private let root = Checkout.root
