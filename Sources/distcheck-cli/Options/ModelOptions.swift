import ArgumentParser

struct ModelsOption: ParsableArguments {
  @Option(
    name: .customLong("model"), parsing: .singleValue,
    help: ArgumentHelp(
      "Only the model with this name; its counterexample is shown even if it is expected. Repeatable.",
      valueName: "model"), completion: .models)
  var names: [String] = []
}

struct ConstantsOption: ParsableArguments {
  @Option(
    name: .customShort("D"), parsing: .singleValue,
    help: ArgumentHelp(
      "Set a size or a constant of the model named by --model, else of the first one: -D servers=5. \"check\" and \"prove\" also take a range or a list, and run the model once for each value: -D servers=3...6, -D remembers=false...true, -D servers=3,5.",
      valueName: "name=value"))
  var settings: [String] = []
}
