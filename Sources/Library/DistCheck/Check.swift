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
/// - Parameters:
///   - specification: The specification, with the constants to check.
///   - bounds: The limits of the search. If the search reaches one, the verdict is `inconclusive`, never `holds`.
/// - Returns: The verdict, counts, coverage and counterexample.
/// - Throws: `SpecificationError` if the specification cannot be checked as written.
@inlinable @inline(__always)
public func check<S: ValueSpecification>(
  _ specification: S, bounds: Bounds = Bounds()
) throws(SpecificationError) -> CheckResult {
  try check(Model("", specification), bounds: bounds)
}

/// Checks a model of a specification, or runs a scenario. The model's expectation is ignored.
public func check(_ model: Model, bounds: Bounds = Bounds()) throws(SpecificationError) -> CheckResult {
  let system = try model.lowered()
  if let script = model.script {
    var result = ScriptRun(script, in: system).result
    if let test = system.findHiddenInputs { result.check(test, within: SideBudget(timeout: bounds.timeout)) }
    return result
  }

  var checker = Checker(system, bounds: bounds)
  checker.options.anyMessages = model.hasAnyMessages
  return checker.check().withOpenClaims
}

extension CheckResult {
  /// The result, marked as inconclusive if it would otherwise hold but the model makes a claim about a probability or a
  /// mean. Only the `distcheck` command can compute those values.
  var withOpenClaims: CheckResult {
    var result = self
    if holds && questions.contains(where: { !$0.claims.isEmpty }) { result.verdict = .inconclusive }
    return result
  }
}
