import ArgumentParser

struct JSONFlag: ParsableArguments {
  @Flag(name: .customLong("json"), help: "Print one JSON object for each result, each on a line of its own.")
  var isSet = false
}

struct VerboseFlag: ParsableArguments {
  @Flag(
    name: .customLong("verbose"),
    help: "Report on each model by itself, with its counts and all remarks, instead of a summary.")
  var isSet = false
}

struct FullFlag: ParsableArguments {
  @Flag(name: .customLong("full"), help: "Show whole states in traces, not only what changed.")
  var isSet = false
}

struct CoverageFlag: ParsableArguments {
  @Flag(
    name: .customLong("coverage"),
    help: "Show how often each action was enabled, how often it was taken, and how often it led to a new state.")
  var isSet = false
}

struct ShowOption: ParsableArguments {
  @Option(
    name: .customLong("show"), parsing: .singleValue,
    help: ArgumentHelp(
      "Show only this one of the values that the specification declares with Show, in traces. Repeatable.",
      valueName: "name"))
  var names: [String] = []
}
