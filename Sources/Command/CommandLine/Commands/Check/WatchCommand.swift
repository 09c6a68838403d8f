import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckReporting

struct WatchCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "watch", abstract: "Recheck specifications whenever they are saved. Press Ctrl-C to stop.",
    discussion: "It takes the options of \"distcheck check\". These are the most used.")

  @OptionGroup var command: CheckCommand

  func run() async throws {
    var verdicts: [String: String] = [:]
    var status = Status.success
    while Interrupts.count == 0 {
      let saved = SavedFiles(at: command.paths, with: command.compilation.companions)
      EarlierReports(namedIn: CommandLine.arguments).remove()
      let run: Run
      (run, status) = try await command.check()
      // If the file does not compile, the compiler's messages are enough.
      if !verdicts.isEmpty, run.models.contains(where: { $0.status != .notChecked }) {
        printChanges(run, since: verdicts)
      }
      for model in run.models { verdicts[model.title] = model.verdict }
      ProgressLine.show("waiting for changes; press Ctrl-C to stop")
      while Interrupts.count == 0, saved == SavedFiles(at: command.paths, with: command.compilation.companions) {
        try? await Task.sleep(for: .milliseconds(150))
      }
      ProgressLine.clear()
    }
    try status.exitUnlessSuccess()
  }

  private func printChanges(_ run: Run, since verdicts: [String: String]) {
    let changes: [String] = run.models.compactMap { model in
      guard let before = verdicts[model.title], before != model.verdict else { return nil }
      return "\(model.title): \(before) → \(model.verdict)"
    }
    Terminal.print(changes.isEmpty ? "no verdict has changed" : "changed:")
    for change in changes { Terminal.print("  \(change)") }
  }
}

extension WatchCommand: GroupsOptions {
  static let helpGroups: HelpGroups = ["MOST USED": [.model, .constants, .lanes, .html, .verbose, .timeout]]
  static let listsOtherOptions: Bool = false
}
