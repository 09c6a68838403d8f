import DistCheckKernel
import DistCheckLanguage
import DistCheckScenarios
import DistCheckSearch

/// The result of searching one model.
public typealias CheckResult = DistCheckKernel.CheckResult
/// The limits of a search. A search that reaches a limit stops, and its verdict is inconclusive.
public typealias Bounds = DistCheckKernel.Bounds
/// An execution, replayed step by step.
public typealias Trace = DistCheckKernel.Trace

/// Explores every reachable state of a specification, and checks its properties.
///
/// In a test, write `let result = try check(Raft<3>())` and then `#expect(result.holds)`. A failure shows the
/// counterexample.
///
/// This ignores the settings in `models`, such as `mayStopAnywhere()`. To use them, write `check(Payment.models[0])`.
///
/// - Parameters:
///   - specification: The specification, with the constants to check.
///   - bounds: The limits of the search. If the search reaches one, the verdict is `inconclusive`, never `holds`.
/// - Returns: The verdict, counts, coverage and counterexample.
/// - Throws: `SpecificationError` if the specification cannot be checked as written.
@inlinable @inline(__always)
public func check<S: Specification>(
  _ specification: S, bounds: Bounds = Bounds()
) throws(SpecificationError) -> CheckResult {
  try check(Model("", specification), bounds: bounds).noting(ignored: { S.models })
}

/// Checks a model of a specification, or runs a scenario. The model's expectation is ignored.
public func check(_ model: Model, bounds: Bounds = Bounds()) throws(SpecificationError) -> CheckResult {
  let system = try model.lowered()
  if model.script == nil && !model.hasAnyMessages { try system.requireFaultsOfTransports(within: model.faultBudget) }
  return AmbientReads.recording { check(model, as: system, bounds: bounds) }
}

private func check(_ model: Model, as system: TransitionSystem, bounds: Bounds) -> CheckResult {
  if let script = model.script {
    var result = ScriptRun(script, in: system).result
    if let test = system.findHiddenInputs { result.check(test, within: SideBudget(timeout: bounds.timeout)) }
    return result
  }

  var checker = Checker(system, bounds: bounds)
  checker.options.anyMessages = model.hasAnyMessages
  if model.expectation.depth != nil { checker.options.networkSets.depthPass = .always }
  return checker.auditingNetworks(budget: model.faultBudget, checker.check).withOpenClaims
}

extension CheckResult {
  /// Adds a remark if the specification has failed, and one of its models has a setting that could prevent that.
  @usableFromInline
  func noting(ignored models: @escaping () -> Models) -> CheckResult {
    guard !holds, let all = unlessFailing(models), let index = all.firstIndex(where: \.changesVerdict) else {
      return self
    }
    var result = self
    let model = all[index]
    let name = "\(model.type)".prefix { $0 != "<" }
    let text =
      "this check has ignored the settings of the model \"\(model.name)\"; to use them, write check(\(name).models[\(index)])"
    result.remarks.append((model.location, text))
    return result
  }

  /// The result, marked as inconclusive if it would otherwise hold but the model makes a claim about a probability or a
  /// mean. Only the `distcheck` command can compute those values.
  var withOpenClaims: CheckResult {
    var result = self
    if holds && questions.contains(where: { !$0.claims.isEmpty }) { result.verdict = .inconclusive }
    return result
  }
}

extension Model {
  fileprivate var changesVerdict: Bool {
    script == nil
      && (mayStop || hasAnyMessages || faultBudget != .unlimited || !(fairness.isEmpty && checked.isEmpty)
        || !fixedInputs.isEmpty || checksLivenessWithinConstraint)
  }
}
