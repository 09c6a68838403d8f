import ArgumentParser
import DistCheckDriver

struct CompilationOptions: ParsableArguments {
  @Option(
    name: .customLong("with"), parsing: .singleValue,
    help: ArgumentHelp(
      """
      Compile this Swift file together with the specification, as if the specification had the line \
      "// distcheck: with FILE".
      """,
      valueName: "file"), completion: .file())
  var companions: [String] = []

  @OptionGroup var optimization: OptimizationOption
}

struct OptimizationOption: ParsableArguments {
  @Option(
    name: .customLong("optimize"),
    help: ArgumentHelp(
      """
      When to compile the specification with optimisation. With auto, the optimised build is used only for models that \
      the unoptimised build does not finish first. (default: $DISTCHECK_OPTIMIZE, or auto)
      """,
      valueName: "when"))
  var given: Optimization?

  var value: Optimization { get throws(CommandError) { if let given { given } else { try .fromEnvironment() } } }
}

struct RewriteFlag: ParsableArguments {
  @Flag(help: "Run the specification with Swift's own arrays, sets and dictionaries, and not with faster look-alikes.")
  var noRewrite: Bool = false

  var option: String? { noRewrite ? "\(OptionName.noRewrite)" : nil }
}

extension Optimization: ExpressibleByArgument {}
