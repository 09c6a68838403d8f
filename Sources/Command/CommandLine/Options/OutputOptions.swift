import ArgumentParser

struct JSONFlag: ParsableArguments {
  @Flag(name: .customLong("json"), help: "Print each result as a JSON object, one per line.")
  var isSet = false
}

struct VerboseFlag: ParsableArguments {
  @Flag(
    name: .customLong("verbose"),
    help: "Print a full report for each model, with its counts and all remarks, instead of a summary.")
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
      "In traces, print only the value of the Show declaration with this name. Repeatable.",
      valueName: "name"))
  var names: [String] = []
}
