/// An explanation, for the user, of why a line of a log was rejected.
package struct Rejection {
  /// The number of states that the specification could be in before the line. Only the first few of these states are
  /// examined for `candidates`.
  package var stateCount: Int
  package var candidates: [Candidate]
  /// Whether there are more candidates than are shown.
  package var isCut: Bool
  /// The steps that are allowed instead, such as `RMPrepare(2)`, with the actor's steps first. `furtherAllowed` counts
  /// those not listed.
  package var allowed: [String]
  package var furtherAllowed: Int
  /// The last steps of a behaviour that fits the log so far. If the line has an actor, these are the actor's steps.
  package var recent: [Step]

  package init(
    stateCount: Int, candidates: [Candidate], isCut: Bool, allowed: [String], furtherAllowed: Int, recent: [Step]
  ) {
    self.stateCount = stateCount
    self.candidates = candidates
    self.isCut = isCut
    self.allowed = allowed
    self.furtherAllowed = furtherAllowed
    self.recent = recent
  }

  /// A step that the line may stand for, and the reason why it does not fit.
  package struct Candidate: Equatable {
    /// The step's title, such as `RMPrepare(2)`. The arguments are omitted if they are unknown.
    package var title: String
    package var reason: Reason
    package var location: SourceLocation?
    /// The number of examined states in which this reason applies.
    package var states = 1
    /// If there is no instance with the logged arguments, sentences that say which argument is to blame.
    package var details: [String] = []
    /// If the step is not enabled, the condition that is false, and the parts of the state that it has read.
    package var condition: String?
    package var values: [String] = []
    /// If no condition is known, what would enable the step.
    package var remedy: String?
    /// The steps that have last changed those parts. If the parts are not known, this has all parts of the state.
    package var changes: [Change] = []

    package init(title: String, reason: Reason, location: SourceLocation? = nil) {
      self.title = title
      self.reason = reason
      self.location = location
    }
  }

  package struct Change: Equatable {
    package var path: String
    package var step: Step

    package init(path: String, step: Step) {
      self.path = path
      self.step = step
    }
  }

  package enum Reason: Equatable {
    /// The step's guard is false.
    case notEnabled
    /// The step's parameter has no possible value, for example because there is no message.
    case noInstance
    /// The first field whose logged value differs from its value in the specification.
    case field(name: String, logged: String, specified: String)
    case fault(String)
  }

  package struct Step: Equatable {
    /// If this is nil, `line` counts the lines of the whole log.
    package var file: String?
    package var line: Int
    package var title: String
    package var isHidden: Bool

    package init(file: String?, line: Int, title: String, isHidden: Bool) {
      self.file = file
      self.line = line
      self.title = title
      self.isHidden = isHidden
    }
  }
}
