import ArgumentParser
import DistCheckDriver

struct StartOption: ParsableArguments {
  @Option(
    name: .customLong("from"),
    help: ArgumentHelp(
      "Begin at the end of a scenario, or of the execution that a token stands for.", valueName: "scenario or token"))
  var name: String?

  /// The models to run: those that are named, or else the scenario itself, or the model that the token belongs to.
  func models(
    _ named: [String], of path: String, _ constants: ConstantsOption, _ compilation: CompilationOptions
  ) async throws -> [String] {
    guard let name, named.isEmpty else { return named }
    let file = try SpecificationFile.file(at: path, with: compilation.companions, command: "--from")
    let runner = try ModelRunner(file, optimization: .never)
    let all = try await runner.models()
    let scenarios = all.filter { $0.isScenario == true }.map(\.name)
    if scenarios.contains(name) { return [name] }
    let values = ConstantSetting.combinations(try ConstantSetting.all(constants.settings))[0]
    if let model = await runner.model(of: name, among: all.filter { $0.isScenario != true } + all, values) {
      return [model]
    }
    let known =
      scenarios.isEmpty ? "it has no scenarios" : "there are \(scenarios.map { "\"\($0)\"" }.joined(separator: ", "))"
    throw CommandError(.usage, "--from \(name): neither a scenario nor a token of \(path); \(known)")
  }
}
