import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import Foundation

/// One model of one specification, as the command line names it.
struct ModelChoice: ParsableArguments {
  @Argument(help: "A specification file.", completion: .swiftFile)
  var path: String

  @Option(name: .customLong("model"), help: "The model with this name. (default: the first)", completion: .models)
  var model: String?

  @OptionGroup var constants: ConstantsOption

  @OptionGroup var compilation: CompilationOptions
}

/// That model, compiled with the constants that the command line gives.
struct ChosenModel {
  var runner: ModelRunner
  var model: ModelRunner.Model
  /// All of the file.
  var models: [ModelRunner.Model]
  var program: URL
  var subject: Request.Subject
  private var values: [(name: String, value: String)]

  /// - Parameters:
  ///   - command: What errors call whoever asks.
  ///   - prefersHolding: Whether the default is the first model that is expected to hold, instead of the first.
  ///   - optimization: Overrides the command line.
  init(
    _ choice: ModelChoice, command: String, faults: String? = nil, prefersHolding: Bool = false,
    optimization: Optimization? = nil, start: String? = nil
  ) async throws {
    let file = try SpecificationFile.file(at: choice.path, with: choice.compilation.companions, command: command)
    values = try ConstantSetting.values(choice.constants.settings, command: command)
    runner = try ModelRunner(
      file, optimization: optimization ?? choice.compilation.optimization.value, faults: faults, start: start)
    let all = try await runner.models()
    models = all
    let named =
      choice.model ?? (prefersHolding ? all.first { $0.expectation == "holds" && $0.isScenario != true }?.name : nil)
    model = try runner.choose(from: all, named: named.map { [$0] } ?? [], setsConstants: true)[0]
    (program, subject) = try await runner.configure(model, values)
  }

  /// The name of the model that an execution belongs to, with the same constants; nil if there is none.
  func model(of token: String) async throws -> String? {
    await runner.model(of: token, among: models, values)
  }

  /// The optimised program, and the LLVM IR that it is made of.
  func code() async throws -> (ir: URL, program: URL) {
    (
      try await runner.configure(model, values, .ir).program,
      try await runner.configure(model, values, .optimized).program
    )
  }
}

extension ModelRunner {
  /// The name of the first model that an execution belongs to; nil if there is none.
  func model(of token: String, among models: [Model], _ values: [(name: String, value: String)]) async -> String? {
    for model in models {
      // A model that does not have these constants is not the one.
      guard let (program, subject) = try? await configure(model, values),
        let events = try? await ask(program, .replay(subject, token: token), about: model)
      else { continue }
      if case .replayed(let replay)? = events.last, replay.trace != nil { return model.name }
    }
    return nil
  }
}
