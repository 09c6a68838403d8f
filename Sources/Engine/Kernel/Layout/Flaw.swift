/// A broken assumption of the search. Either the specification is not deterministic, is not symmetric although it
/// claims to be, or leaves bytes that are not canonical; or distcheck has a bug.
package struct Flaw: Equatable {
  /// Where the flaw is, such as `action RMPrepare`, `property "consistent"` or `state`.
  package var place: String
  package var message: String
  /// Whether the report should show the state after the message.
  package var namesState = false

  package init(place: String, message: String, namesState: Bool = false) {
    self.place = place
    self.message = message
    self.namesState = namesState
  }

  static let notCanonical = Flaw(
    place: "distcheck", message: "the bytes of a state are not canonical; this is a fault of distcheck")

  /// The state contains a bit pattern that is not a value of its type.
  static func noValue(_ change: Change) -> Flaw {
    let found = if case .replaced(let before, _) = change.kind { before } else { "what it holds" }
    return Flaw(
      place: "state",
      message: "\(change.path): \(found) is no value of its type; something has written its bytes directly")
  }

  package static func notDeterministic(_ place: String) -> Flaw {
    Flaw(
      place: place,
      message: "it is not deterministic: evaluated twice in the same state it gave two results; "
        + "choice belongs in an action's parameters", namesState: true)
  }

  /// A bug in the storage of states.
  package static let otherWhenRestored = Flaw(
    place: "distcheck",
    message:
      "a state that is stored is restored as another one; this is a fault of distcheck, not of the specification",
    namesState: true)

  package static func wrongReduction(_ reason: String) -> Flaw {
    Flaw(
      place: "distcheck",
      message: "the analysis for --reduce has missed that \(reason); this is a fault of distcheck, unless the "
        + "specification differs from run to run; check without --reduce", namesState: true)
  }

  /// - Parameter subject: The topic of the disagreement, such as `the steps of a state`.
  package static func tablesDisagree(about subject: String) -> Flaw {
    Flaw(
      place: "distcheck",
      message: "the tables and the compiled code disagree about \(subject); this is a fault of distcheck, unless the "
        + "specification is not deterministic; check with --tables never", namesState: true)
  }

  package static let cycleMissed = Flaw(
    place: "distcheck",
    message: "the search has overlooked a step that may lie on a cycle; this is a fault of distcheck, unless the "
      + "specification is not deterministic", namesState: true)

  package static let sieveDisagrees = Flaw(
    place: "distcheck",
    message: "the sieve leaves out a step that matters; this is a fault of distcheck, unless the specification differs "
      + "from run to run; check with --sieve never", namesState: true)
}
