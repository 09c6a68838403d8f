/// Collects all obstacles of a specification that is refused.
///
/// A second translation continues after each refusal, using placeholder values. Its formulas are meaningless, and are
/// discarded.
final class Survey {
  private(set) var obstacles: [Refusal] = []

  func add(_ refusal: Refusal) {
    // An unusable value is most likely a placeholder from an earlier refusal, so it is not reported.
    if refusal.reason != Symbolic.unusable.reason { obstacles.append(refusal) }
  }
}

extension Machine {
  /// Runs some code. During a survey, a refusal is recorded and `substitute` is returned instead.
  ///
  /// - Parameter isDeclaration: Whether the code is a whole action or property.
  func recovering<Value>(
    with substitute: @autoclosure () -> Value, isDeclaration: Bool = false, _ body: () throws -> Value
  ) throws -> Value {
    guard let survey = types.survey else { return try body() }
    let known = survey.obstacles.count
    do { return try body() } catch var refusal as Refusal where !isStopped() && (isDeclaration || !refusal.endsSurvey) {
      refusal.place = refusal.place ?? place
      // If the code has already recorded an obstacle, that obstacle may have caused this refusal.
      if survey.obstacles.count == known { survey.add(refusal) }
      return substitute()
    }
  }

  /// The condition of a branch. If it is unknown, a survey or a model listing takes both branches.
  func condition(_ value: Symbolic) throws -> Term {
    try types.survey == nil && modelListing == nil ? value.term : (try? value.term) ?? .variable(.boolean)
  }
}
