import TestSupport

/// A protocol generated from a seed, together with the interpreter's results for it.
enum RandomProtocol {
  case plain(Expected)
  /// A protocol with roles and calls, which takes much longer to compile.
  case program(Programs.Trial)

  init(seed: Int) {
    guard seed % 50 == 0 else {
      let attempts = (0...).lazy.compactMap { Expected(ProtocolGenerator(seed: seed, attempt: $0).specification) }
      self = .plain(attempts.first { $0.models[0].exploration.distinct >= 20 }!)
      return
    }
    // Choose a seed without a `Programs.Goal`, because few designs would both reach a goal and meet the
    // conditions below.
    var trial = Programs.Trial(seed: seed / 50 * 17 + 16) { design in
      let hasBudget = if case .unlimited = design.budget { false } else { true }
      // A view rules out the transition cache.
      return design.clients > 1 && design.roles.contains { $0.family == .client } && !design.services.isEmpty
        && design.features.isDisjoint(with: [.view, .asymmetry]) && (hasBudget || seed % 3 == 0)
    }
    trial.scenarios = []
    self = .program(trial)
  }

  static func file(of protocols: [RandomProtocol]) -> String {
    var trials: [Programs.Trial] = []
    var text = ""
    for member in protocols {
      switch member {
      case .plain(let expected): text += "\n" + Renderer(expected.specification).source()
      case .program(let trial): trials.append(trial)
      }
    }
    return (trials.isEmpty ? "import DistCheck\n" : Programs.Renderer.file(of: trials)) + text
  }

  var modelNames: [String] {
    switch self {
    case .plain(let expected): expected.models.map(\.model.name)
    case .program(let trial): trial.models.map(\.name)
    }
  }

  /// Compares the results of some models with those of the interpreter.
  ///
  /// - Parameter reports: The reports that were parsed from `outcome`.
  func differences(of names: [String], _ reports: [String: Report], _ outcome: Outcome) -> [String] {
    if let name = names.first(where: { reports[$0] == nil }) {
      return ["\(name): no report, exit code \(outcome.code): \(Comparison.refusal(of: name, outcome).message)"]
    }
    switch self {
    case .plain(let expected):
      return expected.models.filter { names.contains($0.model.name) }.flatMap { model, right in
        Comparison.compare(reports[model.name]!, right).map { "\(model.name): \($0.kind): \($0.details)" }
      }
    case .program(let trial):
      let results = Programs.Result.results(in: outcome.output)
      return trial.models.filter { names.contains($0.name) }.compactMap { model in
        Programs.Judge(trial: trial).difference(model, results[model.name]!).map { "\(model.name): \($0)" }
      }
    }
  }
}
