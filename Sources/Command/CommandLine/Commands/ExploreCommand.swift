import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import DistCheckSystem

/// `distcheck explore` lets the user step through a model by hand.
struct ExploreCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "explore",
    abstract: "Take the steps of a model by hand, in a browser or in the terminal, and see what each leads to.")

  @OptionGroup var model: ModelChoice
  @OptionGroup var environment: EnvironmentOptions

  @Option(help: ArgumentHelp("Begin at the end of the execution that a token stands for.", valueName: "token"))
  var replay: String?

  @OptionGroup var start: StartOption

  @Flag(help: "Explore in the terminal.")
  var terminal = false

  @Option(help: "The port of the page on this machine; 0 means a free one.")
  var port: UInt16 = 0

  @Flag(help: "Print the address of the page, and open no browser.")
  var noBrowser = false

  func validate() throws {
    if replay != nil && start.name != nil { throw ValidationError("--replay and --from exclude each other") }
  }

  func run() async throws {
    var (model, replay) = (model, replay)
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
