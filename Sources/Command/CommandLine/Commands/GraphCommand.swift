import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import Foundation

/// `distcheck graph` draws the reachable states of a small model.
struct GraphCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "graph",
    abstract: "Draw the reachable states of a small model, or how its actions depend on each other.",
    discussion: """
      Prints text for Graphviz. With --output FILE.svg (or .png, .pdf) the program dot, of the package graphviz, draws it.
      """)

  @OptionGroup var choice: ModelChoice
  @OptionGroup var environment: EnvironmentOptions

  @Option(
    help: ArgumentHelp(
      "Draw states that agree in these fields as one: --by role,currentTerm.",
      valueName: "fields"))
  var by: String?

  @Flag(help: "Draw the actions instead: which others each one enables and disables.")
  var actions = false

  @Option(
    name: [.customShort("o"), .long], help: ArgumentHelp("Write to this file.", valueName: "file"), completion: .file())
  var output: String?

  private static let formats = ["dot", "svg", "png", "pdf"]

  private var format: String { output.map { URL(fileURLWithPath: $0).pathExtension.lowercased() } ?? "dot" }

  func validate() throws {
    if let output, !Self.formats.contains(format) {
      throw ValidationError("--output \(output): the name has to end in .dot, .svg, .png or .pdf")
    }
    if by != nil && actions { throw ValidationError("--by is about states: leave out --actions") }
  }

  func run() async throws {
    let chosen = try await choice.compile(for: "graph", faults: environment.faults).chosen
    var drawing = Request.Drawing(showsActions: actions)
    drawing.fields = by?.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) } ?? []
    let events = try await chosen.ask(.draw(chosen.subject, drawing))
    guard case .drawn(let text)? = events.last else {
      throw CommandError(.internalError, "the compiled specification gave no drawing")
    }
    guard let output else { return Terminal.put(text: text) }
    try writeOutput(await contents(text), to: output, of: "--output")
  }

  private func contents(_ text: String) async throws -> Data {
    if format == "dot" { return Data(text.utf8) }
    let other = "write a .dot file: distcheck graph -o FILE.dot"
    guard Toolchain.find("dot") != nil else {
      throw CommandError(.internalError, "the program dot is not on PATH; install graphviz, or \(other)")
    }

    let result: ChildProcess.Result
    do { result = try await ChildProcess("dot", ["-T\(format)"], role: .disposable).run(input: Array(text.utf8)) } catch
    {
      throw CommandError(.internalError, "the program dot cannot be run: \(error)")
    }
    if Interrupts.count > 0 { throw CommandError(.inconclusive, "interrupted while dot was drawing") }

    let said = result.errors.split(whereSeparator: \.isNewline).first
    guard result.isSuccess, !result.bytes.isEmpty else {
      throw CommandError(
        .internalError,
        "the program dot has failed (\(result.ending))\(said.map { ": \($0)" } ?? ""); instead, \(other)")
    }
    if let said { Terminal.complain("dot says: \(said)") }
    return Data(result.bytes)
  }
}
