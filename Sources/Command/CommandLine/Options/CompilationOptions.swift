import ArgumentParser
import DistCheckDriver

/// The options of every command that compiles a specification.
struct CompilationOptions: ParsableArguments {
  @Option(
    name: .customLong("with"), parsing: .singleValue,
    help: ArgumentHelp(
      "Compile this Swift file together with the specification, like a line \"// distcheck: with FILE\" in it.",
      valueName: "file"), completion: .file())
  var companions: [String] = []

  @OptionGroup var optimization: OptimizationOption
}

struct OptimizationOption: ParsableArguments {
  @Option(
    name: .customLong("optimize"),
    help: ArgumentHelp(
      "When to compile the specification with optimisation. With auto, a check does so only for models that the unoptimised build does not finish first. (default: DISTCHECK_OPTIMIZE, else auto)",
      valueName: "when"))
  var given: Optimization?

  var value: Optimization { get throws(CommandError) { if let given { given } else { try .fromEnvironment() } } }
}

extension Optimization: ExpressibleByArgument {}
