import ArgumentParser
import DistCheckDriver
import DistCheckKernel

/// `distcheck resume` continues a search that was stopped.
struct ResumeCommand: AsyncParsableCommand, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "resume", abstract: "Continue a search from its checkpoint.",
    discussion:
      "The search keeps the model, constants and bounds with which it began. Its final counts are as if it had never stopped."
  )

  @Argument(help: "The folder that was given to --checkpoint.", completion: .directory)
  var folder: String

  @OptionGroup var threads: ThreadsOption

  @OptionGroup var distributed: DistributedFlag

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "Stop again after this time: 90, 90s, 5m, 2h."

  @OptionGroup var memory: MemoryOption

  @Option(help: ArgumentHelp("When to look steps up in tables. The default is auto.", valueName: "when"))
  var tables: ShortcutUse?

  @Flag(
    help:
      "Accept a checkpoint that another user has written, or could have. The specification that it names is compiled and run."
  )
  var trust = false

  @Flag(help: "Do not check whether an unoptimized build of the specification gives the same results.")
  var noSelfCheck = false

  @OptionGroup var json: JSONFlag

  @OptionGroup(title: "Reports") var exports: ExportOptions

  @OptionGroup var full: FullFlag

  @OptionGroup var coverage: CoverageFlag

  @OptionGroup var optimization: OptimizationOption

  func validate() throws {
    if folder.isEmpty { throw ValidationError("resume: names no folder") }
  }

  func run() async throws {
    let checkpoint = try SavedSearch(folder: folder, isTrusted: trust)
    var check = try CheckCommand.parse(checkpoint.arguments + ["--", checkpoint.path])
    (check.resumeFrom, check.distributed) = (folder, distributed)
    (check.threads, check.timeout.limit, check.compilation.optimization) = (threads, timeout.limit, optimization)
    if memory.size != nil { check.memory = memory }
    (check.json, check.full, check.coverage, check.exports) = (json, full, coverage, exports)
    check.noSelfCheck = noSelfCheck
    check.tables = tables
    try check.validate()
    if checkpoint.isOfFirstFormat {
      Terminal.complain(
        "\(folder): a checkpoint of format 1 can lack findings, so its states are rebuilt by searching again from the start"
      )
    }
    try await check.run()
  }
}
