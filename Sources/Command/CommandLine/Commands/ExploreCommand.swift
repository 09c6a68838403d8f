import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import DistCheckSystem

struct ExploreCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "explore",
    abstract: "Step through a model interactively, in a browser or in the terminal.")

  @OptionGroup var model: ModelChoice
  @OptionGroup var environment: EnvironmentOptions

  @Option(help: ArgumentHelp("Start from the last state of the execution with this replay token.", valueName: "token"))
  var replay: String?

  @OptionGroup var start: StartOption

  @Flag(help: "Explore in the terminal.")
  var terminal = false

  @Option(help: "The local port to serve the page on. 0 picks a free port.")
  var port: UInt16 = 0

  @Flag(help: "Print the page's address without opening a browser.")
  var noBrowser = false

  func validate() throws {
    if replay != nil && start.name != nil { throw ValidationError("--replay and --from cannot be used together") }
  }

  func run() async throws {
    var model = model
    var replay = replay
    if start.name != nil {
      let names = try await start.models(
        model.model.map { [$0] } ?? [], of: model.path, model.constants, model.compilation)
      model.model = names.first
      let begun = try await Exploration(model, faults: environment.faults, start: start.name)
      replay = try await begun.look(Request.Exploring()).trace.token
    }

    if let replay, model.model == nil {
      let (chosen, all) = try await model.compile(for: "explore", faults: environment.faults)
      model.model = await chosen.runner.model(of: replay, among: all, chosen.values)
    }

    let choice = ExplorerServer.Choice(model: model, faults: environment.faults)
    let exploration = try await Exploration(model, faults: environment.faults)
    if terminal {
      var explorer = TerminalExplorer(exploration)
      return try await explorer.run(from: replay)
    }

    // An error in the token or the model is reported here, not in the browser.
    _ = try await exploration.look(Request.Exploring(token: replay))
    try await ExplorerServer(choice).run(port: port) { [replay] address in
      let page = address + (replay.map { "#\($0)" } ?? "")
      Terminal.print(page)
      // If there is no browser, the printed address is enough.
      if !noBrowser, let opener = Platform.opener { ChildProcess(opener, [page]).start() }
    }
  }
}

extension ExploreCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.model, .terminal, .replay, .from, .constants, .faults]
  ]
}
