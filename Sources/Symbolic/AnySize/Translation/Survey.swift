/// Collects all obstacles of a specification that is refused.
///
/// A second translation goes on after each refusal, with made-up values. Its formulas mean nothing, and are dropped.
final class Survey {
  private(set) var obstacles: [Refusal] = []

  func add(_ refusal: Refusal) {
    // A value that cannot be followed is most likely a made-up one.
    if refusal.reason != Symbolic.unusable.reason { obstacles.append(refusal) }
  }
}

extension Machine {
  /// Runs some code. In a survey, a refusal is noted, and gives the substitute.
  ///
  /// - Parameter isDeclaration: Whether the code is a whole action or property.
  func recovering<Value>(
    with substitute: @autoclosure () -> Value, isDeclaration: Bool = false, _ body: () throws -> Value
  ) throws -> Value {
    guard let survey = types.survey else { return try body() }
    let known = survey.obstacles.count
    do { return try body() } catch var refusal as Refusal where !isStopped() && (isDeclaration || !refusal.endsSurvey) {
      refusal.place = refusal.place ?? place
      // An obstacle within the code may have caused this one.
      if survey.obstacles.count == known { survey.add(refusal) }
      return substitute()
    }
  }

  /// The condition of a branch. A survey and a listing take both ways where it is not known.
  func condition(_ value: Symbolic) throws -> Term {
    try types.survey == nil && modelListing == nil ? value.term : (try? value.term) ?? .variable(.boolean)
  }
}
