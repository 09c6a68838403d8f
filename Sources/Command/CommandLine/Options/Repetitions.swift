import ArgumentParser
import DistCheckDriver
import DistCheckJSON

/// Rejects an option that is given twice, because one of the two values would be ignored. An option that is declared as
/// an array can be repeated.
enum Repetitions {
  static func refuse(_ arguments: some Collection<String>) throws(CommandError) {
    var seen: Set<String> = []
    // A value that begins with a dash must be joined to its option with "=", so any such argument is an option.
    let options = arguments.prefix { $0 != "--" }.filter { $0.hasPrefix("--") }
    let repeated = options.map { String($0.prefix { $0 != "=" }) }.filter { !seen.insert($0).inserted }
    // Reading the declarations takes time, and most command lines repeat nothing.
    guard !repeated.isEmpty else { return }

    let named = Command.configuration.subcommands.first { $0.configuration.commandName == arguments.first }
    let own = declarations(of: named ?? CheckCommand.self)
    // A command may forward the options that it does not declare to `check`, so look there too. If neither command
    // declares an option, the argument parser reports it.
    for name in repeated where (own[name] ?? declarations(of: CheckCommand.self)[name]) == false {
      throw CommandError(.usage, "\(name): can be given only once (see distcheck --help)")
    }
  }

  /// For each long option of a command, whether it takes a list of values.
  private static func declarations(of command: any ParsableCommand.Type) -> [String: Bool] {
    var isList: [String: Bool] = [:]
    for option in (JSON(parsing: command._dumpHelp()) ?? .null)["command"]["arguments"].array {
      for name in option["names"].array where name["kind"] == "long" {
        isList["--\(name["name"].string ?? "")"] = option["isRepeating"] == true
      }
    }
    return isList
  }
}
