import ArgumentParser
import DistCheckDriver
import DistCheckKernel

struct ResumeCommand: AsyncParsableCommand, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "resume", abstract: "Continue a search from its checkpoint.",
    discussion: """
      The search keeps its original model, constants and bounds. Its final counts are the same as if it had never \
      stopped.
      """
  )

  @Argument(help: "The folder that was given to --checkpoint.", completion: .directory)
  var folder: String

  @OptionGroup var threads: ThreadsOption

  @OptionGroup var distributed: DistributedFlag

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "The time limit for this run, such as 90s, 5m or 2h."

  @OptionGroup var memory: MemoryOption

  @Option(
    help: ArgumentHelp("When to use the transition cache. (default: auto)", valueName: "when", visibility: .hidden))
  var tables: ShortcutUse?

  @Option(help: ArgumentHelp("When to use network sets. (default: auto)", valueName: "when", visibility: .hidden))
  var networkSets: ShortcutUse?

  @Flag(
    help: """
      Accept a specification that has been edited since the checkpoint was written. The stored states are not explored \
      again, so the edit must not change what any step or property does.
      """
  )
  var edited: Bool = false

  @Flag(
    help: """
      Accept a checkpoint that another user owns or can write to. Resuming compiles and runs the specification that \
      the checkpoint names.
      """
  )
  var trust = false

  @Flag(help: "Do not check whether an unoptimised build of the specification gives the same results.")
  var noSelfCheck = false

  @Flag(help: "Do not look for deadlocks, as if the model had .mayStopAnywhere().")
  var mayStopAnywhere = false

  @OptionGroup var json: JSONFlag

  @OptionGroup var exports: ExportOptions

  @OptionGroup var verbose: VerboseFlag

  @OptionGroup var full: FullFlag

  @OptionGroup var coverage: CoverageFlag

  @OptionGroup var optimization: OptimizationOption

  func validate() throws {
    if folder.isEmpty { throw ValidationError("resume: the folder name is empty") }
  }

  func run() async throws {
    let checkpoint = try SavedSearch(folder: folder, isTrusted: trust)
    if checkpoint.isEdited { try acceptEdit(of: checkpoint.path) }
    var check = try CheckCommand.parse(checkpoint.arguments + ["--", checkpoint.path])
    check.resumeFrom = folder
    check.resumesWithoutDeadlocks = mayStopAnywhere
    check.distributed = distributed
    check.threads = threads
    check.timeout.limit = timeout.limit
    check.compilation.optimization = optimization
    if memory.size != nil { check.memory = memory }
    check.json = json
    check.full = full
    check.coverage = coverage
    check.exports = exports
    check.noSelfCheck = noSelfCheck
    check.tables = tables
    check.networkSets = networkSets
    check.verbose = verbose
    try check.validate()
    if checkpoint.isOfFirstFormat {
      Terminal.complain(
        """
        \(folder): the checkpoint has the old format 1, which may not record every violation, so its states are \
        rebuilt by searching again from the start
        """
      )
    }
    try await check.run()
  }

  /// The search itself still compares the constants, the layout, the initial states and the names of the actions and
  /// properties. It cannot compare their code.
  private func acceptEdit(of path: String) throws(CommandError) {
    guard edited else {
      throw CommandError(
        .usage,
        "\(folder): the checkpoint belongs to another version of \(path); if your edit has not changed what any step or "
          + "property does, add --edited")
    }
    Terminal.complain("\(folder): the verdict assumes that the edit of \(path) has not changed any step or property")
  }
}

extension ResumeCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.timeout, .memory, .threads, .distributed, .json],
    "COUNTEREXAMPLES": [.lanes, .html, .full, .traceFormat, .traceTo],
    "REPORTS FOR CI": OptionGroups.reportsForCI,
  ]
}
