import DistCheckKernel

/// An execution that must be possible. List its steps as traces name them, with checks in between. Declare it among the
/// models.
///
/// ```swift
/// Scenario("a retry is refused", TableCommit<2>()) {
///   "read(w0)"
///   "swap: timeout(w0)"
///   Check("w0 has committed") { s in s.pointer == 0 }
/// }
/// ```
/// In a step, `*` matches any text, and an action's name alone matches any of its instances. If several executions
/// match, one of them has to reach the end. If a step is not enabled, the report explains why.
///
/// Invariants and step properties are checked along the way, and the last state is checked for a deadlock. So
/// `.expects(.violates(…))` works as it does for a model. `--from` starts a search at the end of a scenario.
///
/// Spaces in a step are ignored, except in a string argument, where spaces and `*` are matched literally. An execution
/// that fails a `Check` is dropped, so a first `Check` can select among the initial states. If more than 10,000
/// executions match the beginning of a scenario, the result is inconclusive.
///
/// A scenario ignores the state constraint. It accepts `.checking`, `.refutes` and `.faults(…)`, but cannot violate a
/// temporal property or a `Sometimes` property. After a violation, the remaining steps still run, but the trace ends at
/// the violation.
@inlinable @inline(__always)
public func Scenario<S: Specification>(
  _ name: String, _ specification: S, file: String = #fileID, line: Int = #line,
  @ScenarioBuilder<S.State> steps: () -> [ScenarioItem<S.State>]
) -> Model {
  Model(name, specification, file: file, line: line).following(steps())
}

/// A step or a check of a `Scenario`.
public struct ScenarioItem<State> {
  fileprivate let item: Script.Item
  fileprivate let location: SourceLocation

  fileprivate init(_ item: Script.Item, _ file: String, _ line: Int) {
    self.item = item
    location = SourceLocation(file: file, line: line)
  }

  @usableFromInline
  init(_ name: String, _ file: String, _ line: Int, holds: @escaping (UnsafeRawPointer) -> Bool) {
    self.init(.check(name) { ImageCodec.of(State.self).withValue(of: $0, holds) }, file, line)
  }
}

/// A condition that has to be true at this point of a `Scenario`.
@inlinable @inline(__always)
public func Check<State>(
  _ name: String, file: String = #fileID, line: Int = #line, holds: @escaping (borrowing State) -> Bool
) -> ScenarioItem<State> {
  ScenarioItem(name, file, line) { holds($0.assumingMemoryBound(to: State.self).pointee) }
}

/// Builds the list of a scenario's steps and checks.
@resultBuilder
public enum ScenarioBuilder<State> {
  public typealias Items = [ScenarioItem<State>]

  public static func buildExpression(_ step: String, file: String = #fileID, line: Int = #line) -> Items {
    [ScenarioItem(.step(step), file, line)]
  }
  public static func buildExpression(_ check: ScenarioItem<State>) -> Items { [check] }
  public static func buildBlock(_ parts: Items...) -> Items { parts.flatMap { $0 } }
  public static func buildOptional(_ part: Items?) -> Items { part ?? [] }
  public static func buildEither(first: Items) -> Items { first }
  public static func buildEither(second: Items) -> Items { second }
  public static func buildArray(_ parts: [Items]) -> Items { parts.flatMap { $0 } }
}

extension Model {
  @usableFromInline
  func following<State>(_ items: [ScenarioItem<State>]) -> Model {
    with { model in model.script = Script(items.map { ($0.item, $0.location) }) }
  }
}
