import DistCheckReporting

/// A message from a compiled specification to the command, sent in frames on standard output. The last event is `done`
/// or `unending`. If neither arrives, the process ended abnormally.
package enum Event: ReflectedCodable, Sendable {
  case began(Phase)
  case model(ModelDescription)
  case searched(SearchProgress)
  case walked(SimulationProgress)
  case report(Report)
  case simulationReport(SimulationReport)
  case replayed(Replay)
  case compared(Comparison)
  /// The size parameters that a log mapping has derived from the log.
  case sizes([Int])
  case verified(Verification)
  case driven(DriveReport)
  case outcomes(OutcomesReport)
  case proved(ProofReport)
  case agreement(AgreementReport)
  /// An explanation, or nil if the token belongs to another model or no explanation is available.
  case explained(ExplanationReport?)
  case explored(ExplorationReport)
  /// Text for Graphviz.
  case drawn(String)
  /// A summary of the state graph, or nil if there are too many states.
  case summary(Summary?)
  /// A line for standard output.
  case line(String)
  case failed(Failure)
  /// In a distributed search, `joined` means that all ranks have connected. `followed` means that a rank other than the
  /// first has finished its part of a search.
  case joined(rank: Int)
  case followed
  /// The ranks cannot continue together. The failure is nil if another rank reports what happened.
  case abandoned(Failure?, isJoined: Bool, isKnownToAll: Bool = false)
  /// A signal or the time limit asked the process to stop, but the specification's code does not return.
  case unending
  case done

  /// The phase that the process enters. If the process has to be killed, this is the phase that did not terminate.
  package enum Phase: String, Codable, Sendable {
    /// Evaluating the list of models, or the constants of a model.
    case models
    /// Evaluating the assumptions, the initial states and everything else that precedes the search.
    case start
    case search
  }

  package struct ModelDescription: ReflectedCodable, Sendable {
    /// The index by which requests refer to the model.
    package var index: Int
    package var name: String
    package var specification: String
    /// The integer generic parameters with their values. `constants` lists the stored constants in the same way.
    package var sizes: JSON
    package var constants: JSON
    package var expectation: String
    package var isSymmetric: Bool
    /// Whether the model is checked only on request.
    package var isNightly: Bool
    package var isScenario: Bool?
    package var isOnlyProved: Bool?
    /// Whether the model was declared with `small:`, so that no specialised code is compiled for its sizes.
    package var isSmall: Bool?
    /// Whether `-D` can change the model's sizes. False for a model that is listed by another specification.
    package var isResizable: Bool?
    /// The type of the specification with its sizes, such as `Raft<3>`.
    package var typeName: String?
    package var traits: ModelTraits?
    /// Whether an earlier model of the file may accept this model's replay tokens. The command sets this.
    package var resemblesEarlierModel: Bool?
    /// Whether an earlier model, of another specification, has the same name. The command sets this too.
    package var repeatsName: Bool?
    /// The fault budget as the command line writes it, or nil if there is none.
    package var faults: String?
    /// The arguments of an open sweep that leads to this model from a smaller one. The command sets this too.
    package var sweepFromSmaller: [String]?
    /// The failure that prevented the model's constants from being read.
    package var failure: Failure?

    package init(
      index: Int, name: String, specification: String, sizes: JSON, constants: JSON, expectation: String,
      isSymmetric: Bool, isNightly: Bool = false, failure: Failure?
    ) {
      self.index = index
      self.name = name
      self.specification = specification
      self.sizes = sizes
      self.constants = constants
      self.expectation = expectation
      self.isSymmetric = isSymmetric
      self.isNightly = isNightly
      self.failure = failure
    }
  }

  package struct SearchProgress: ReflectedCodable, Sendable {
    package var distinctStates: Int
    package var generatedStates: Int
    package var depth: Int
    package var queued: Int
    package var seconds: Double
    /// The memory in use, in bytes.
    package var memory: Int
    /// The temporal property that is being checked.
    package var property: String?
    /// Why the search is paused, if it is not checking a temporal property.
    package var activity: String?
    /// In a distributed search, the distinct states of each rank.
    package var statesOfRanks: [Int] = []
    /// How many states, or sets of states, the check of the property has looked at.
    package var visits: Int = 0
    /// The number of cores, while the search uses network sets.
    package var coreCount: Int?
    /// Whether an optimised build would hardly be faster.
    package var hardlyRunsCode: Bool = false
    /// Whether the search has finished, and a test of limited size is all that remains.
    package var isNearlyDone: Bool = false
    /// The reductions that could help, as an array of `Suggestion`. A long search sends them once.
    package var suggestions: JSON?
    /// Names a field that seems to grow without bound.
    package var warning: String?

    package init(
      distinctStates: Int, generatedStates: Int, depth: Int, queued: Int, seconds: Double, memory: Int,
      property: String?, activity: String?
    ) {
      self.distinctStates = distinctStates
      self.generatedStates = generatedStates
      self.depth = depth
      self.queued = queued
      self.seconds = seconds
      self.memory = memory
      self.property = property
      self.activity = activity
    }
  }

  package struct SimulationProgress: ReflectedCodable, Sendable {
    package var walks: Int
    package var steps: Int
    package var seconds: Double

    package init(walks: Int, steps: Int, seconds: Double) {
      self.walks = walks
      self.steps = steps
      self.seconds = seconds
    }
  }

  /// The contents of a `StateSummary`.
  package struct Summary: ReflectedCodable, Sendable {
    package var fields: [String]
    package var states: [UInt64]
    package var transitions: [UInt64]
    package var initialCount = 0
    package var failure: String?

    package init(fields: [String], states: [UInt64], transitions: [UInt64]) {
      self.fields = fields
      self.states = states
      self.transitions = transitions
    }
  }

  package struct Replay: ReflectedCodable, Sendable {
    /// The replayed trace, or nil if the token belongs to another model or specification.
    package var trace: Report.Trace?
    package var violated: [String] = []
    package var fault: String?
    /// The code addresses of the evaluation error, from which the command finds its line.
    package var frames: [UInt64] = []
    /// See `EvaluationError.origin`.
    package var origin: String?

    package init(trace: Report.Trace?, violated: [String] = [], fault: String? = nil) {
      self.trace = trace
      self.violated = violated
      self.fault = fault
    }
  }

  /// A report, with the parts that are encoded separately.
  package struct Verification: ReflectedCodable, Sendable {
    private var body: VerificationReport
    private var trace: Report.Trace?
    private var constants: JSON

    package init(_ report: VerificationReport) {
      body = report
      trace = report.trace
      constants = .object(report.constants)
    }

    package var report: VerificationReport {
      var report = body
      report.trace = trace
      report.constants = constants.members
      return report
    }
  }

  package enum Comparison: ReflectedCodable, Sendable {
    /// The hashes of a build's first states, one for each block of states.
    ///
    /// - Parameter endless: The part of the specification whose evaluation did not terminate. This happened in the
    ///   first state that has no hash.
    case blocks(states: Int, hashes: [UInt64], endless: Int?)
    case state(hashes: [UInt64])
    case details(Details)

    package struct Details: ReflectedCodable, Sendable {
      package var place: String
      package var depth: Int
      package var state: String
      /// The results of the requested part of the specification, each with a title.
      package var results: [Result]
      /// The time that the evaluation took, or nil if it does not terminate.
      package var seconds: Double?

      package struct Result: ReflectedCodable, Sendable {
        package var title: String
        package var text: String

        package init(title: String, text: String) {
          self.title = title
          self.text = text
        }
      }

      package init(place: String, depth: Int, state: String, results: [Result], seconds: Double?) {
        self.place = place
        self.depth = depth
        self.state = state
        self.results = results
        self.seconds = seconds
      }
    }
  }

  /// The reason why a request cannot be answered, and the corresponding exit code.
  package struct Failure: ReflectedCodable, Error, Sendable {
    package var code: Int
    package var message: String
    /// The model that the failure concerns, if any. The message does not name it.
    package var model: String?
    /// Whether the specification is at fault, instead of the command line. The command then adds the source location.
    package var isInSpecification: Bool
    package var line: Int?
    /// The name of the file that contains `line`, if that is not the specification's own file.
    package var file: String?
    /// The text of an evaluation error, which continues the message.
    package var fault: String?
    /// Code addresses, from which the line can be found.
    package var frames: [UInt64]
    /// See `EvaluationError.origin`.
    package var origin: String?
    /// Lines that follow the message, such as the declarations that have to change.
    package var details: [String]?
    /// Whether a checkpoint could not be resumed.
    package var isAboutCheckpoint: Bool?
    /// Set if the command should ask again in another way, instead of showing the failure.
    package var retry: Retry?

    package enum Retry: String, Codable, Sendable {
      /// The model has no remote calls, or its search plan rules out merging them.
      case cannotMergeCalls
      /// The flat code cannot stand in for the specification. The failure's message says why.
      case cannotUseFlatCode
      /// The search has found that out, so its results and its checkpoint are void.
      case flatCodeHasFailed
    }

    package static func retry(_ reason: Retry, because explanation: String? = nil) -> Self {
      let message = explanation ?? "the search cannot start: \(reason.rawValue)"
      var failure = Self(code: Status.internalError.rawValue, message: message)
      failure.retry = reason
      return failure
    }

    package init(
      code: Int, message: String, model: String? = nil, isInSpecification: Bool = false, line: Int? = nil,
      fault: String? = nil, frames: [UInt64] = []
    ) {
      self.code = code
      self.message = message
      self.model = model
      self.isInSpecification = isInSpecification
      self.line = line
      self.fault = fault
      self.frames = frames
    }
  }
}

/// Reports travel between the processes in their public JSON form.
package protocol JSONCodable: Codable {
  var json: JSON { get }
  init?(_ json: JSON)
}

extension JSONCodable {
  package func encode(to encoder: any Encoder) throws { try json.encode(to: encoder) }
  package init(from decoder: any Decoder) throws {
    guard let report = Self(try JSON(from: decoder)) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "is not a report from this version of distcheck"))
    }
    self = report
  }
}

extension Report: JSONCodable {}
extension OutcomesReport: JSONCodable {}
extension ProofReport: JSONCodable {}
extension ExplanationReport: JSONCodable {}
extension ExplorationReport: JSONCodable {}
extension AgreementReport: JSONCodable {}
extension SimulationReport: JSONCodable {}

extension Report.Trace: JSONCodable {}
