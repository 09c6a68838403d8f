import DistCheckKernel

/// The violations, witnesses and errors that a search has found.
///
/// A level is always explored to its end, and the smallest finding of each kind is kept, compared by content. The
/// report therefore depends neither on the number of workers nor on which worker was faster.
struct Findings {
  /// The part of the specification that trapped, and the state or step in which it did.
  struct FailedEvaluation {
    var part: SpecificationPart
    var at: Position
    var fault: EvaluationError
  }

  /// For each property, the position of its violation, or of its witness if it is a `sometimes` property.
  private(set) var properties: [Position?]
  var deadlock: Position?
  var evaluationError: FailedEvaluation?
  /// A failed self-check, which casts doubt on all other findings.
  var flaw: (Flaw, at: Position)?
  /// The number of findings noted so far, including those that were not kept.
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

  mutating func note(_ evaluationError: FailedEvaluation) {
    count += 1
    if self.evaluationError.map({ evaluationError.at.precedes($0.at) }) ?? true {
      self.evaluationError = evaluationError
    }
  }

  mutating func note(_ flaw: Flaw, at position: Position) {
    count += 1
    if self.flaw.map({ position.precedes($0.at) }) ?? true { self.flaw = (flaw, position) }
  }

  /// Whether any finding ends the search. Only the witnesses of `sometimes` properties do not.
  func endSearch(_ system: TransitionSystem) -> Bool {
    if deadlock != nil || evaluationError != nil || flaw != nil { return true }
    return zip(system.properties, properties).contains { $1 != nil && $0.kind != .sometimes }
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
