import ArgumentParser
import DistCheckDriver
import DistCheckKernel
import DistCheckMessages

struct ModelsOption: ParsableArguments {
  @Option(
    name: .customLong("model"), parsing: .singleValue,
    help: ArgumentHelp(
      "Run only the model with this name, and show its counterexample even if that is expected. Repeatable.",
      valueName: "model"), completion: .models)
  var names: [String] = []
}

struct ConstantsOption: ParsableArguments {
  @Option(
    name: .customShort("D"), parsing: .singleValue,
    help: ArgumentHelp(
      """
      Set a size or a constant, as in -D servers=5 or -D 'clients=["ann","bob"]'. This applies to the model named by \
      --model, or else to the first model. "check" and "prove" also take a range or a list, and run the model once \
      for each value: -D servers=3...6, -D remembers=false...true, -D servers=3,5. With an open range, as in \
      -D servers=3..., "check" goes as far as the time allows.
      """,
      valueName: "name=value"))
  var settings: [String] = []
}

/// The fault budget, for every command that runs models.
struct EnvironmentOptions: ParsableArguments {
  fileprivate static let help: String = """
    Override the model's fault budget. For example: none, 2 (two faults of any kind), or crash=1,loss=any (one crash, \
    any number of losses, and no other faults).
    """

  @Option(help: ArgumentHelp(Self.help, valueName: "budget"))
  var faults: String?

  func validate() throws { if let faults { try Self.validate(faults, writtenAs: faults) } }

  fileprivate static func validate(_ faults: String, writtenAs text: String) throws {
    guard FaultBudget(faults) == nil else { return }
    let advice =
      text.contains("...")
      ? "only distcheck check takes a range, and it must be open, as in crash=0..."
      : "write none, a number up to 254, or kinds such as crash=1,loss=any"
    throw ValidationError("--faults \(text): \(advice)")
  }
}

/// The fault budget of `check`, whose limits can be open ranges.
struct SweptEnvironmentOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      EnvironmentOptions.help + " An open range, as in crash=0..., goes as far as the time allows.",
      valueName: "budget"))
  var faults: String?

  func validate() throws {
    guard let faults else { return }
    try EnvironmentOptions.validate(faults.replacing(/(\d)\.\.\.(?=,|$)/) { $0.1 }, writtenAs: faults)
  }
}

struct StartOption: ParsableArguments {
  @Option(
    name: .customLong("from"),
    help: ArgumentHelp(
      "Start from the last state of a scenario, or of the execution with this replay token.",
      valueName: "scenario or token"))
  var name: String?

  /// The names of the models to run. If the user has named none, this is the scenario that `--from` names, or the model
  /// that its replay token belongs to.
  func models(
    _ named: [String], of path: String, _ constants: ConstantsOption, _ compilation: CompilationOptions
  ) async throws -> [String] {
    guard let name, named.isEmpty else { return named }
    let file = try SpecificationFile.file(at: path, with: compilation.companions, command: "--from")
    let runner = try ModelRunner(file, optimization: .never)
    let all = try await runner.models()
    let scenarios = all.filter { $0.isScenario == true }.map(\.name)
    if scenarios.contains(name) { return [name] }
    let values = ConstantSetting.combinations(try ConstantSetting.all(constants.settings, allowsOpenEnds: true))[0]
    if let model = await runner.model(of: name, among: all.filter { $0.isScenario != true } + all, values) {
      return [model]
    }

    let quotedNames = scenarios.map { "\"\($0)\"" }.joined(separator: ", ")
    let known = scenarios.isEmpty ? "it has no scenarios" : "its scenarios are \(quotedNames)"
    throw CommandError(.usage, "--from \(name): neither a scenario nor a token of \(path); \(known)")
  }
}

struct ModelChoice: ParsableArguments {
  @Argument(help: "A specification file.", completion: .swiftFile)
  var path: String

  @Option(
    name: .customLong("model"),
    help: """
      The name of the model to use. (default: the first; for prove, fallacies and drive, the first that is expected to \
      hold)
      """, completion: .models)
  var model: String?

  @OptionGroup var constants: ConstantsOption

  @OptionGroup var compilation: CompilationOptions

  /// Compiles the model with the constants that the command line gives, and lists all models of its file.
  ///
  /// - Parameters:
  ///   - command: The name of the calling command, for error messages.
  ///   - prefersHolding: Whether the default is the first model that is expected to hold, instead of the first.
  ///   - kind: The build that the command needs, whatever the command line says.
  func compile(
    for command: String, faults: String? = nil, prefersHolding: Bool = false, kind: Build.Kind? = nil,
    start: String? = nil, isForProofs: Bool = false, marksConditions: Bool = false
  ) async throws -> (chosen: CompiledModel, all: [ModelRunner.Model]) {
    var file = try SpecificationFile.file(at: path, with: compilation.companions, command: command)
    file.isForProofs = isForProofs
    file.marksConditions = marksConditions
    let values = try ConstantSetting.values(constants.settings, command: command)
    let runner = try ModelRunner(
      file, optimization: compilation.optimization.value, kind: kind, purpose: command, faults: faults, start: start)
    let all = try await runner.models()
    let named = model ?? (prefersHolding ? all.first { $0.expectation == "holds" && $0.isScenario != true }?.name : nil)
    let chosen = try runner.choose(from: all, named: named.map { [$0] } ?? [], setsConstants: true)[0]
    return (try await runner.configure(chosen, values), all)
  }
}

extension ModelRunner {
  /// The name of the first model that an execution belongs to; nil if there is none.
  func model(of token: String, among models: [Model], _ values: ConstantValues) async -> String? {
    for model in models {
      // Skip a model that does not have these constants.
      guard let compiled = try? await configure(model, values),
        let events = try? await compiled.ask(.replay(compiled.subject, token: token))
      else { continue }
      if case .replayed(let replay)? = events.last, replay.trace != nil { return model.name }
    }
    return nil
  }
}
