import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import Foundation

struct GraphCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "graph",
    abstract: "Draw the reachable states of a small model, or how its actions depend on each other.",
    discussion: """
      Prints the graph in Graphviz's DOT format. With --output FILE.svg (or .png, .pdf), Graphviz's dot draws it.
      """)

  @OptionGroup var choice: ModelChoice
  @OptionGroup var environment: EnvironmentOptions

  @Option(
    help: ArgumentHelp(
      "Merge states that have the same values in these fields, as in --by role,currentTerm.",
      valueName: "fields"))
  var by: String?

  @Flag(help: "Draw which actions enable and disable each other, instead of the states.")
  var actions = false

  @Option(
    name: [.customShort("o"), .long], help: ArgumentHelp("Write to this file.", valueName: "file"), completion: .file())
  var output: String?

  private static let formats = ["dot", "svg", "png", "pdf"]

  private var format: String { output.map { URL(fileURLWithPath: $0).pathExtension.lowercased() } ?? "dot" }

  func validate() throws {
    if let output, !Self.formats.contains(format) {
      throw ValidationError("--output \(output): the file name must end in .dot, .svg, .png or .pdf")
    }
    if by != nil && actions { throw ValidationError("--by applies only to a graph of states: leave out --actions") }
  }

  func run() async throws {
    let chosen = try await choice.compile(for: "graph", faults: environment.faults).chosen
    var drawing = Request.Drawing(showsActions: actions)
    drawing.fields = by?.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) } ?? []
    let events = try await chosen.ask(.draw(chosen.subject, drawing))
    guard case .drawn(let text)? = events.last else {
      throw CommandError(.internalError, "the compiled specification returned no graph")
    }
    guard let output else { return Terminal.put(text: text) }
    try writeOutput(await contents(text), to: output, of: "--output")
  }

  private func contents(_ text: String) async throws -> Data {
    if format == "dot" { return Data(text.utf8) }
    let other = "write a .dot file: distcheck graph -o FILE.dot"
    guard Toolchain.find("dot") != nil else {
      throw CommandError(.internalError, "Graphviz's dot is not on PATH; install graphviz, or \(other)")
    }

    let result: ChildProcess.Result
    do { result = try await ChildProcess("dot", ["-T\(format)"], role: .disposable).run(input: Array(text.utf8)) } catch
    {
      throw CommandError(.internalError, "Graphviz's dot cannot be run: \(error)")
    }
    if Interrupts.count > 0 { throw CommandError(.inconclusive, "interrupted while dot was drawing") }

    let said = result.errors.split(whereSeparator: \.isNewline).first
    guard result.isSuccess, !result.bytes.isEmpty else {
      throw CommandError(
        .internalError,
        "Graphviz's dot failed (\(result.ending))\(said.map { ": \($0)" } ?? ""); instead, \(other)")
    }
    if let said { Terminal.complain("warning from Graphviz: \(said)") }
    return Data(result.bytes)
  }
}

extension GraphCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.model, .output, .by, .actions, .constants, .faults]
  ]
}
