import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import Foundation

/// `distcheck serve` lets a program in any language step through a specification alongside its own execution.
struct ServeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "serve",
    abstract:
      "Answer requests about a run of a specification: JSON-RPC 2.0 on standard input and output, one message a line.",
    discussion: """
      Methods: begin; enabled, the steps that are possible; take, with an event as "distcheck log" writes it; observe, whether \
      an event fits; would, what an event would lead to; state; explain, why the last event did not fit.
      """)

  @OptionGroup var choice: ModelChoice

  func run() async throws {
    let chosen = try await choice.compile(for: "serve").chosen
    let input = try ForwardedInput(from: nil)
    input.begin()
    _ = try await chosen.ask(.serve(chosen.subject, path: input.path)) { event in
      // Write without buffering, because the client is waiting for the reply.
      if case .line(let line) = event { FileHandle.standardOutput.write(Data("\(line)\n".utf8)) }
      return ""
    }
  }
}
