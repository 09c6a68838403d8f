import DistCheckKernel
import DistCheckReporting

/// The results of all models of one file, for a report that says each thing once.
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
    /// Nil if it could not be checked.
    package var report: Report?
    package var context: RunEvent.Context
    var constants: [JSON.Member]
    private var isInterrupted = false

    package init(_ report: Report, _ context: RunEvent.Context) {
      (name, self.report, self.context, constants) = (report.model, report, context, report.constants)
    }

    package init(_ model: RunEvent.NotChecked) {
      (name, constants, context) = (model.model ?? "", model.constants, RunEvent.Context(values: [], isChosen: false))
      isInterrupted = model.exitCode == Status.inconclusive.rawValue
    }

    package var mark: Mark {
      guard let report else { return isInterrupted ? .unsettled : .notChecked }
      guard report.verdict != .inconclusive else { return .unsettled }
      guard report.expectation.isMet else { return .fails }
      // It passes if the property that it is to break was left out, but that is no "holds".
      return report.verdict != .holds ? .failsOnPurpose : report.expectation.outcome == "holds" ? .holds : .unsettled
    }

    var isAsExpected: Bool { report?.expectation.isMet ?? false }
    var specification: String? { context.traits?.specification }
    fileprivate var budget: FaultBudget { report?.faults?.budget ?? .unlimited }
    fileprivate var defaults: [JSON.Member]? { context.traits?.defaults.members }

    fileprivate func isSize(_ constant: JSON.Member) -> Bool {
      defaults?.allSatisfy { $0.key != constant.key } ?? false
    }

    /// The other settings on which its verdict depends, in brackets.
    package var notes: [String] { (context.traits?.notes ?? []).map { "(\($0))" } }
  }

  package var path: String
  package var models: [Model]

  package init(path: String, models: [Model] = []) { (self.path, self.models) = (path, models) }

  var isAsExpected: Bool { models.allSatisfy(\.isAsExpected) }
  var hasSeveralSpecifications: Bool { Set(models.compactMap(\.specification)).count > 1 }

  // MARK: What sets a model apart

  /// The usual values among the models that have the same constants: the most common sizes, and the
  /// defaults, which can depend on these. Shards of earlier releases tell no defaults, so there the values take their place.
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

  /// Its sizes if the models differ in them, its changed constants, and its budget for faults.
  func settings(of model: Model) -> [String] {
    let changed = zip(model.constants, usualConstants(of: model)).filter { $0 != $1 }.map(\.0)
    let shown = model.constants.filter { constant in
      changed.contains(constant) || model.isSize(constant) && models.contains { !$0.constants.contains(constant) }
    }
    return shown.map(\.setting) + (model.budget == .unlimited ? [] : ["(\(model.budget.phrase))"])
  }

  /// The setting of a model that none of some others has; the name of the model if there are more, or none.
  func difference(of model: Model, from others: [Model]) -> String {
    let own = model.constants.filter { constant in !others.contains { $0.constants.contains(constant) } }
    // A broken model is often smaller too, so its size need not be the cause.
    if own.contains(where: model.isSize) { return model.name.quoted }
    // Two switches can each be harmless, and break a property together.
    let shared = model.constants.filter { $0.value.integer == nil && !own.contains($0) }
    guard others.contains(where: { shared.allSatisfy($0.constants.contains) }) else { return model.name.quoted }
    var settings = own.map(\.setting)
    if !others.contains(where: { $0.budget == model.budget }), model.budget.phrase.hasPrefix("with ") {
      settings.append(String(model.budget.phrase.trimmingPrefix("with ").trimmingPrefix("at most ")))
    }
    let isTelling =
      settings.count == 1 && model.context.traits?.hasOtherFairness != true
    return isTelling ? settings[0] : model.name.quoted
  }
}
