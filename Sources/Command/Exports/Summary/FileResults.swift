import DistCheckKernel
import DistCheckReporting

/// The results of all models of one file, arranged for a summary that avoids repetition.
package struct FileResults {
  /// The result of a model, or of a property in a model.
  package enum Mark: String {
    case holds = "✓"
    case failsOnPurpose = "◆"
    case fails = "✗"
    case unsettled = "?"
    case notChecked = "!"

    func colored(_ text: String, _ style: Style) -> String {
      switch self {
      case .holds: style.green(text)
      case .failsOnPurpose: style.cyan(text)
      case .fails, .notChecked: style.red(text)
      case .unsettled: style.yellow(text)
      }
    }
  }

  package struct Model {
    package var name: String
    /// Nil if the model could not be checked.
    package var report: Report?
    package var context: RunEvent.Context
    var constants: [JSON.Member]
    /// Nil if the model could not be checked.
    var entry: Ledger.Entry?
    private var isInterrupted = false

    package init(_ report: Report, _ context: RunEvent.Context) {
      name = report.model
      self.report = report
      self.context = context
      constants = report.constants
      entry = context.entry

      // If the caller keeps no ledger, create a standalone entry with the same outcomes.
      if entry == nil {
        entry = Ledger.Entry(.model, report.model)
        entry?.close(with: report, context.traits)
      }
    }

    package init(_ model: RunEvent.NotChecked) {
      name = model.model ?? ""
      constants = model.constants
      context = RunEvent.Context(values: [], isChosen: false)
      isInterrupted = model.exitCode == Status.inconclusive.rawValue
    }

    package var mark: Mark {
      guard let report else { return isInterrupted ? .unsettled : .notChecked }
      // The ledger entry also covers properties that the report does not mention.
      if report.isOpen || entry?.status == .inconclusive { return .unsettled }
      return !report.expectation.isMet ? .fails : report.verdict == .holds ? .holds : .failsOnPurpose
    }

    var isAsExpected: Bool { report?.expectation.isMet ?? false }
    var specification: String? { context.traits?.specification }
    fileprivate var budget: FaultBudget { report?.faults?.budget ?? .unlimited }
    fileprivate var defaults: [JSON.Member]? { context.traits?.defaults.members }

    var hasOtherFairness: Bool { context.traits?.hasOtherFairness ?? false }

    /// The model's constants and fault budget, as phrases that can follow the word "with".
    fileprivate var allSettings: [String] {
      constants.map(\.setting) + [budget.setting]
    }

    func isSize(_ constant: JSON.Member) -> Bool {
      defaults?.allSatisfy { $0.key != constant.key } ?? false
    }

    /// The other settings that affect the model's verdict, each in brackets.
    package var notes: [String] { (context.traits?.notes ?? []).map { "(\($0))" } }
  }

  package let path: String
  package let models: [Model]
  /// The properties in declaration order, including quantities that have claims. Lemmas and goals come last.
  package let properties: [PropertyResult]
  /// The indices of the searches in which all properties hold.
  let holding: [Int]

  package init(path: String, models: [Model]) {
    self.path = path
    self.models = models
    properties = Self.properties(of: models)
    holding = models.indices.filter { models[$0].report?.scenario == nil && models[$0].mark == .holds }
  }

  var isAsExpected: Bool { models.allSatisfy(\.isAsExpected) }
  var hasSeveralSpecifications: Bool { Set(models.compactMap(\.specification)).count > 1 }

  // MARK: What sets a model apart

  /// The usual value of each constant among the models that have the same constant names. For a size, this is its most
  /// common value. For any other constant it is the most common default, since defaults can depend on sizes. Shards
  /// from earlier releases record no defaults, so their actual values are used instead.
  private func usualConstants(of model: Model) -> [JSON.Member] {
    let alike = models.filter {
      $0.constants.map(\.key) == model.constants.map(\.key)
        && [nil, model.context.traits?.specification].contains($0.context.traits?.specification)
    }
    return model.constants.enumerated().map { index, constant in
      let values = alike.map { $0.defaults?.first { $0.key == constant.key } ?? $0.constants[index] }
      let counts = Dictionary(values.map { ($0.value.description, 1) }, uniquingKeysWith: +)
      let most = counts.values.max()
      return values.first { counts[$0.value.description] == most } ?? constant
    }
  }

  /// The settings that distinguish a model: any sizes that vary between models, its changed constants, and its fault
  /// budget.
  func settings(of model: Model) -> [String] {
    let changed = zip(model.constants, usualConstants(of: model)).filter { $0 != $1 }.map(\.0)
    let shown = model.constants.filter { constant in
      changed.contains(constant) || model.isSize(constant) && models.contains { !$0.constants.contains(constant) }
    }
    return shown.map(\.setting) + (model.budget == .unlimited ? [] : ["(\(model.budget.phrase))"])
  }

  /// The setting that makes a model fail, or the model's name if no single setting can be blamed.
  ///
  /// A setting is blamed only if none of the models that hold has it, and one of them is otherwise identical. Without
  /// that evidence, any difference could be the cause, even a smaller number.
  func difference(of model: Model, from holding: [Model]) -> String {
    let others = holding.filter { $0.specification == model.specification }
    let settings: [String] = model.allSettings
    let otherSettings: [[String]] = others.map(\.allSettings)
    let own = settings.filter { setting in !otherSettings.contains { $0.contains(setting) } }
    let hasCounterpart = zip(others, otherSettings).contains { other, theirs in
      !other.hasOtherFairness && settings.filter { !theirs.contains($0) } == own
    }
    guard own.count == 1 && hasCounterpart && !model.hasOtherFairness else { return model.name.quoted }
    // Prefer to blame a non-numeric constant, such as a flag that enables a bug. A size or a fault may merely expose
    // that bug.
    let switches = model.constants.filter { $0.value.integer == nil }
    let isAlone =
      switches.contains { $0.setting == own[0] } || others.allSatisfy { switches.allSatisfy($0.constants.contains) }
    return isAlone ? own[0] : model.name.quoted
  }
}
