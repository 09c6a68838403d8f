/// Collects all unsupported constructs (*obstacles*) in a specification that cannot be translated.
///
/// A second translation continues after each refusal, using placeholder values. Its formulas are meaningless, and are
/// discarded.
final class Survey {
  private(set) var obstacles: [Refusal] = []

  func add(_ refusal: Refusal) {
    // An unusable value is most likely a placeholder for unsupported code that was already reported, so it is ignored.
    if refusal.cause != .unusableValue { obstacles.append(refusal) }
  }
}

extension Machine {
  /// Runs part of the translation. If a `Survey` is collecting unsupported code, an error is recorded and `substitute`
  /// is returned.
  ///
  /// - Parameter isDeclaration: Whether the code is a whole action or property.
  func recovering<Value>(
    with substitute: @autoclosure () -> Value, isDeclaration: Bool = false, _ body: () throws -> Value
  ) throws -> Value {
    guard let survey = types.survey else { return try body() }
    let known = survey.obstacles.count
    do { return try body() } catch var refusal as Refusal where !isStopped() && (isDeclaration || !refusal.endsSurvey) {
      refusal.place = refusal.place ?? place
      // Record the error only if it is the first in this code, because a later error may just be a consequence of the
      // first.
      if survey.obstacles.count == known { survey.add(refusal) }
      return substitute()
    }
  }

  /// The condition of a branch. If it is unknown, a `Survey` or a `ModelListing` takes both branches.
  func condition(_ value: Symbolic) throws -> Term {
    try types.survey == nil && modelListing == nil ? value.term : (try? value.term) ?? .variable(.boolean)
  }
}
