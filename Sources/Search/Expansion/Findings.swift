import DistCheckCore

/// What a level has brought to light.
///
/// A level is always explored to its end, and of all that is wrong in it the least by content is kept, so what is reported
/// depends neither on the number of workers nor on which was faster.
struct Findings {
  /// What of the specification failed while it was evaluated.
  struct EvaluationError {
    var part: SpecificationPart
    var at: Position
    var fault: SpecificationFault
  }

  /// For each property, the violation or (`sometimes`) the witness.
  var properties: [Position?]
  var deadlock: Position?
  var evaluationError: EvaluationError?
  /// Something that makes all that was found doubtful.
  var flaw: (Flaw, at: Position)?
  /// How often something was found.
  private(set) var count = 0
  var isEmpty: Bool { count == 0 }

  init(propertyCount: Int) { properties = Array(repeating: nil, count: propertyCount) }

  mutating func note(property: Int, _ position: Position) {
    count += 1
    if properties[property].map(position.precedes) ?? true { properties[property] = position }
  }

  mutating func note(deadlock position: Position) {
    count += 1
    if deadlock.map(position.precedes) ?? true { deadlock = position }
  }

  mutating func note(_ evaluationError: EvaluationError) {
    count += 1
    if self.evaluationError.map({ evaluationError.at.precedes($0.at) }) ?? true {
      self.evaluationError = evaluationError
    }
  }

  mutating func note(_ flaw: Flaw, at position: Position) {
    count += 1
    if self.flaw.map({ position.precedes($0.at) }) ?? true { self.flaw = (flaw, position) }
  }

  mutating func merge(_ other: Findings) {
    if other.isEmpty { return }
    for (index, position) in other.properties.enumerated() {
      if let position { note(property: index, position) }
    }
    if let position = other.deadlock { note(deadlock: position) }
    if let evaluationError = other.evaluationError { note(evaluationError) }
    if let (flaw, position) = other.flaw { note(flaw, at: position) }
  }
}
