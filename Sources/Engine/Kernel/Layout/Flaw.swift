/// A violation of an assumption that the search relies on. The cause is either a bug in distcheck, or a specification
/// that is nondeterministic, is wrongly declared symmetric, or writes invalid bytes.
package struct Flaw: Equatable {
  /// Where the flaw is, such as `action RMPrepare`, `property "consistent"` or `state`.
  package var place: String
  package var message: String
  /// Whether the report should show the state after the message.
  package var namesState = false
  /// The part that `place` names, if it names one.
  package var part: SpecificationPart?
  package var isEngineBug: Bool = false

  package init(place: String, message: String, namesState: Bool = false) {
    self.place = place
    self.message = message
    self.namesState = namesState
  }

  package init(in part: SpecificationPart, of system: TransitionSystem, message: String, namesState: Bool = false) {
    self.init(place: part.name(in: system), message: message, namesState: namesState)
    self.part = part
  }

  /// A bug in distcheck itself.
  package init(engineBug message: String, namesState: Bool = false) {
    self.init(place: "distcheck", message: message, namesState: namesState)
    isEngineBug = true
  }

  static let notCanonical = Flaw(
    engineBug: "the bytes of a state are not canonical; this is a bug in distcheck")

  /// The state contains a bit pattern that is not a value of its type.
  static func noValue(_ change: Change) -> Flaw {
    let found = if case .replaced(let before, _) = change.kind { before } else { "its content" }
    return Flaw(
      place: "state",
      message: "\(change.path): \(found) is not a valid value of its type; its memory was overwritten directly")
  }

  /// - Parameter part: Nil if no single part is to blame.
  package static func notDeterministic(_ part: SpecificationPart?, in system: TransitionSystem) -> Flaw {
    let message =
      "it is not deterministic: it gave different results when evaluated twice in the same state; "
      + "to model a choice, use an action's parameters"
    return part.map { Flaw(in: $0, of: system, message: message, namesState: true) }
      ?? Flaw(place: "specification", message: message, namesState: true)
  }

  /// A bug in the storage of states.
  package static let restoredIncorrectly = Flaw(
    engineBug:
      "a stored state was read back incorrectly; this is a bug in distcheck, not in the specification",
    namesState: true)

  package static func wrongReduction(_ reason: String) -> Flaw {
    Flaw(
      engineBug: "the analysis for --reduce failed to detect that \(reason); this is a bug in distcheck, unless the "
        + "specification is not deterministic; check without --reduce", namesState: true)
  }

  /// - Parameter subject: The topic of the disagreement, such as `the steps of a state`.
  package static func tablesDisagree(about subject: String, cache: SearchFeature = .tables) -> Flaw {
    Flaw(
      engineBug: "the \(cache.title) and the compiled code disagree about \(subject); this is a bug in distcheck, "
        + "unless the specification is not deterministic; check with --tables never", namesState: true)
  }

  package static let cycleMissed = Flaw(
    engineBug: "the search missed a step that may be part of a cycle; this is a bug in distcheck, unless the "
      + "specification is not deterministic", namesState: true)
}
