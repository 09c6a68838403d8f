import DistCheckKernel

/// The result of validating one log against a specification. The compiled specification sends the report to the
/// command, which formats it as text or JSON.
///
/// The JSON form is a public format; its fields are documented in Documentation/JSON.md.
package struct VerificationReport: Codable, Equatable, Sendable {
  package enum Verdict: String, Codable, Sendable {
    /// The lines are a behaviour of the specification, or the beginning of one.
    case accepted
    case rejected
    /// The lines are a behaviour of the specification that breaks a property.
    case violated
    /// A limit or a signal stopped the validation. The lines up to that point were accepted.
    case inconclusive
    /// The specification had an evaluation error.
    case specificationError = "spec-error"
  }

  package var specification: String
  package var mapping: String?
  package var logs: [String]
  package var constants: [JSON.Member] = []
  package var verdict: Verdict
  /// Why the verdict is inconclusive, such as `states`, `memory`, `time`, `interrupt` or `orders`.
  package var stopReason: String?
  package var strategy: String
  /// Whether the log begins in the initial states of the specification, instead of states that the mapping gives.
  package var beginsAsSpecified = true
  /// The number of lines that were read. `skippedLines` counts those that the mapping ignored.
  package var lines = 0
  package var skippedLines = 0
  /// The number of possible states after the last line. `mostStates` is the largest such number after any line.
  package var states = 0
  package var mostStates = 0
  package var seconds = 0.0
  package var peakMemory = 0
  /// The log's names for identities, by type.
  package var names: [Names] = []
  /// The limit on possible states, if the log exceeded it.
  package var limit: Int?
  /// Fields in the first lines that the mapping does not read. `fieldsNotFound` has the fields that the mapping asks
  /// for, but that no line has.
  package var fieldsNotRead: [String] = []
  package var fieldsNotFound: [String] = []
  /// A property that may have been violated: some behaviours that match the log violate it, but others satisfy all
  /// properties.
  package var possiblyBroken: Broken?
  package var broken: Broken?
  package var rejection: Rejection?
  package var fault: Fault?
  package var coverage: [Action] = []
  package var goals: [Goal] = []
  /// For `--explain`, a drawing of the behaviours that fit the log.
  package var graph: [String] = []
  /// The longest behaviour that fits, if the log is rejected or violates a property.
  package var trace: Report.Trace?
  package var files: [File] = []
  /// How the lines of different processes were ordered.
  package var ordering = Ordering()
  /// Sentences about assumptions, and about input that was left out or not understood.
  package var notes: [String] = []
  /// The values of `--allow` with which the log would be accepted.
  package var unallowedGaps: [String] = []
  package var optionsForGaps: String { unallowedGaps.map { "--allow \($0)" }.joined(separator: " ") }
  /// The note that names those options. The command replaces it with a whole command line.
  package var adviceOnGaps: String { "to accept the log anyway, pass \(optionsForGaps)" }
  /// The last events of the log, for the diagram that `--html` draws.
  package var timeline: [Moment] = []

  /// All fields except those that are encoded separately.
  private enum CodingKeys: CodingKey {
    case specification, mapping, logs, verdict, stopReason, strategy, lines, skippedLines, states, mostStates, seconds,
      peakMemory, names, beginsAsSpecified, limit, fieldsNotRead, fieldsNotFound, possiblyBroken, broken, rejection,
      fault, coverage, goals, graph, files, ordering, notes, unallowedGaps, timeline
  }

  package struct Names: ReflectedCodable, Equatable, Sendable {
    package var type: String
    package var names: [String]

    package init(type: String, names: [String]) {
      self.type = type
      self.names = names
    }
  }

  /// A condition of a property, and the number of states that fit the log and satisfy it.
  package struct Goal: ReflectedCodable, Equatable, Sendable {
    package var property: String
    /// `sometimes`, or `trigger` for the premise of a temporal property.
    package var kind: String
    package var states: Int

    package init(property: String, kind: String, states: Int) {
      self.property = property
      self.kind = kind
      self.states = states
    }
  }

  package struct Place: ReflectedCodable, Equatable, Sendable {
    package var file: String
    package var line: Int
    package var text: String

    package init(file: String, line: Int, text: String) {
      self.file = file
      self.line = line
      self.text = text
    }
  }

  package struct Broken: ReflectedCodable, Equatable, Sendable {
    package var property: String
    package var place: Place

    package init(property: String, place: Place) {
      self.property = property
      self.place = place
    }
  }

  package struct Fault: ReflectedCodable, Equatable, Sendable {
    package var message: String
    /// The code that failed, such as `action RMPrepare(2)`.
    package var part: String
    package var place: Place

    package init(message: String, part: String, place: Place) {
      self.message = message
      self.part = part
      self.place = place
    }
  }

  package struct Rejection: ReflectedCodable, Equatable, Sendable {
    package var place: Place
    package var actor: String?
    /// How many states the specification could be in before the line.
    package var states: Int
    package var candidates: [Candidate]
    package var isCut: Bool
    package var allowed: [String]
    package var furtherAllowed: Int
    package var recent: [Step]
    package var hints: [String]
    /// For a log whose events may be reordered, how many events fit in some order, and how many there are.
    package var order: Order?
    /// Other events that could have come next, and do not fit.
    package var others: [Other] = []
    /// The status of each process, if the log has several.
    package var processes: [Process] = []
  }

  package struct Order: ReflectedCodable, Equatable, Sendable {
    package var followed: Int
    package var total: Int

    package init(followed: Int, total: Int) {
      self.followed = followed
      self.total = total
    }
  }

  package struct Other: ReflectedCodable, Equatable, Sendable {
    package var place: Place
    package var candidates: [Candidate]

    package init(place: Place, candidates: [Candidate]) {
      self.place = place
      self.candidates = candidates
    }
  }

  package struct Candidate: ReflectedCodable, Equatable, Sendable {
    /// The action with its arguments, such as `RMPrepare(2)`.
    package var step: String
    /// The line of the specification that declares the action.
    package var line: Int?
    /// Why the step does not fit: `not enabled`, `field`, `no instance` or `fails`.
    package var reason: String
    package var field: String?
    package var logged: String?
    package var specified: String?
    /// The number of examined states in which this reason applies.
    package var states = 0
    /// For a step that is not enabled, the condition of its guard that is false. `values` has the parts of the state
    /// that the condition read.
    package var condition: String?
    package var values: [String] = []
    /// What would enable the step, worded to follow "if". It is shown if there is no condition.
    var remedy: String?
    /// The steps that have last changed some parts of the state. Only `changesOfValues` is shown.
    var changes: [Change] = []
    /// If the step has no instance, sentences that say which of its arguments is to blame.
    package var details: [String] = []
    package var instance: Instance?
    package var fileName: String?
    /// The path of the file that declares the action, unless it is the specification's main file. The command fills
    /// this in.
    package var companion: String?

    package init(
      step: String, line: Int? = nil, reason: String, field: String? = nil, logged: String? = nil,
      specified: String? = nil
    ) {
      self.step = step
      self.line = line
      self.reason = reason
      self.field = field
      self.logged = logged
      self.specified = specified
    }

    var changesOfValues: [Change] { values.compactMap { value in changes.first { value.hasPrefix("\($0.path): ") } } }
  }

  struct Change: ReflectedCodable, Equatable, Sendable {
    var path: String
    var step: Step
  }

  package struct Step: ReflectedCodable, Equatable, Sendable {
    package var file: String
    package var line: Int
    package var step: String
    package var isHidden: Bool

    package init(file: String, line: Int, step: String, isHidden: Bool) {
      self.file = file
      self.line = line
      self.step = step
      self.isHidden = isHidden
    }
  }

  package struct Action: ReflectedCodable, Equatable, Sendable {
    package var name: String
    package var isOptional: Bool
    package var taken: Int
    package var enabled: Int
    package var disabled: Int

    package init(name: String, isOptional: Bool, taken: Int, enabled: Int, disabled: Int) {
      self.name = name
      self.isOptional = isOptional
      self.taken = taken
      self.enabled = enabled
      self.disabled = disabled
    }
  }

  package init(specification: String, mapping: String?, logs: [String], verdict: Verdict, strategy: String) {
    self.specification = specification
    self.mapping = mapping
    self.logs = logs
    self.verdict = verdict
    self.strategy = strategy
  }
}

extension VerificationReport.Rejection {
  /// - Parameter placeOfLine: Maps a line number of the whole log to a file and a line in it.
  package init(
    _ rejection: Rejection, hints: [Hint], place: VerificationReport.Place, actor: String?,
    placeOfLine: (Int) -> (file: String, line: Int)
  ) {
    self.place = place
    self.actor = actor
    states = rejection.stateCount
    func located(_ step: Rejection.Step) -> VerificationReport.Step {
      let location = step.file.map { (file: $0, line: step.line) } ?? placeOfLine(step.line)
      return .init(file: location.file, line: location.line, step: step.title, isHidden: step.isHidden)
    }

    candidates = rejection.candidates.map { candidate in
      var result = VerificationReport.Candidate(
        step: candidate.title, line: candidate.location?.line, reason: "")
      switch candidate.reason {
      case .notEnabled: result.reason = "not enabled"
      case .noInstance: result.reason = "no instance"
      case .fault(let message):
        result.reason = "fails"
        result.specified = message
      case .field(let name, let logged, let specified):
        result.reason = "field"
        result.field = name
        result.logged = logged
        result.specified = specified
      }
      result.states = candidate.states
      result.details = candidate.details
      result.condition = candidate.condition
      result.values = candidate.values
      result.remedy = candidate.remedy
      result.changes = candidate.changes.map { .init(path: $0.path, step: located($0.step)) }
      result.fileName = candidate.location?.file.split(separator: "/").last.map(String.init)
      return result
    }

    isCut = rejection.isCut
    allowed = rejection.allowed
    furtherAllowed = rejection.furtherAllowed
    recent = rejection.recent.map(located)
    self.hints = hints.map(\.description)
  }
}

extension Hint: CustomStringConvertible {
  package var description: String {
    switch kind {
    case .withoutLine: "It would fit without this line"
    case .swappedWithNext: "It would fit if this line and the next were swapped"
    case .swappedWithPrevious: "It would fit if this line and the previous one were swapped"
    case .hiddenStep(let step): "It would fit if \(step) had happened before this line"
    case .otherField(let name, let logged, let specified):
      isAboutParameter
        ? "It would fit if \(name) were not \(logged)" : "It would fit if \(name) were \(specified), not \(logged)"
    case .otherArguments(let step): "It would fit as \(step)"
    }
  }
}
