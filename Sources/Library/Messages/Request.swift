import DistCheckCluster
import DistCheckKernel
import DistCheckReporting

/// A request from the command to a compiled specification. Each process gets one request, as a frame on its standard
/// input.
///
/// Both sides should come from the same build of distcheck, because a program's cache key includes that build. The
/// version number detects a mismatch.
package struct Request: ReflectedCodable, Sendable {
  package static let currentVersion = 1

  package var version = Self.currentVersion
  /// The random key that authenticates the events sent in reply; see `Frame`.
  package var key: UInt64
  /// The path of the specification, as it appears in reports.
  package var path: String
  package var task: Task
  /// What the command has found in the compiled code.
  package var codeFacts: [CodeFacts] = []

  package init(key: UInt64, path: String, task: Task) {
    self.key = key
    self.path = path
    self.task = task
  }

  package enum Task: ReflectedCodable, Sendable {
    /// Sends an `Event.model` for each model.
    case list
    case check(Subject, Check)
    /// Replays the execution of a token.
    case replay(Subject, token: String)
    case simulate(Subject, Simulation)
    case compare(Subject, Comparison)
    /// Derives the sizes from a log, using the mapping that was compiled with the specification.
    case sizes(Log)
    case verify(Subject, Verification)
    case drive(Subject, Driving)
    /// Generates logs from the specification, and sends their lines as `Event.line`.
    case write(Subject, LogWriting)
    /// Finds out which of these goals each state can reach. An empty list means all goals.
    case outcomes(Subject, goals: [String], maxStates: Int?, timeoutMilliseconds: Int?)
    /// Proves invariants, using the LLVM IR of the specification.
    case prove(Subject, Proving)
    /// Explains why an action is not enabled, or why a property is false.
    case explain(Subject, Explaining)
    /// The current state of an execution that the user builds step by step, and the steps that can follow.
    case explore(Subject, Exploring)
    /// The reachable states as text for Graphviz.
    case draw(Subject, Drawing)
    /// The reachable states, for a comparison with another version.
    case summarize(Subject, Summary)
    /// Answers the requests in a named pipe, each with an `Event.line`.
    case serve(Subject, path: String)
    /// Writes the analysis for a reduced search to `path`. `code` is the file with the LLVM IR of the specification.
    case analyze(Subject, code: String, path: String)
    /// Searches as one of several ranks.
    case distribute(Distribution)
  }

  package struct Distribution: ReflectedCodable, Sendable {
    package var library: String
    package var traits: [Introduction.Trait]
    package var searches: [Search]

    package init(library: String, traits: [Introduction.Trait], searches: [Search]) {
      self.library = library
      self.traits = traits
      self.searches = searches
    }
  }

  package struct Search: ReflectedCodable, Sendable {
    package var subject: Subject
    package var check: Check

    package init(subject: Subject, check: Check) {
      self.subject = subject
      self.check = check
    }
  }

  package struct Proving: ReflectedCodable, Sendable {
    /// The file with the LLVM IR.
    package var code: String
    /// The property that is to be proved; nil for all.
    package var property: String?
    /// The depth of the induction: the number of consecutive states in which the invariants are assumed.
    package var bound = 1
    /// Where the SMT queries are written, if anywhere.
    package var questions: String?
    /// If set, formulas and compiled code are compared in this many states, and nothing is proved.
    package var comparedStates: Int?
    /// Whether to infer missing invariants. `knownLemmas` are the ones to start from.
    package var infers = true
    package var knownLemmas: [String] = []
    /// The lemmas that are known to fail at some size. It is set only if the lemmas are meant for all sizes.
    package var rejectedLemmas: [String]?
    package var hasRing: Bool = false
    package var onlySuggests: Bool = false
    /// Whether to run only a short search and sample the model's behaviour, as input to a proof for all sizes.
    package var onlySamples: Bool = false
    /// The time limit of that short search.
    package var searchSeconds: Int = 2
    package var hasUnboundedNetworks: Bool = false
    /// The capacity that those networks have only by default, if the proof would depend on it.
    package var unchosenCapacity: Int?
    package var timeoutMilliseconds: Int?

    package init(code: String) { self.code = code }
  }

  package struct Explaining: ReflectedCodable, Sendable {
    /// The file with the LLVM IR of the specification; nil if the program has marked conditions.
    package var code: String?
    /// The action or the property; nil for the guards of all actions.
    package var name: String?
    /// The execution whose last state is explained; nil for all reached states.
    package var token: String?

    package init(code: String?, name: String?, token: String?) {
      self.code = code
      self.name = name
      self.token = token
    }
  }

  package struct Exploring: ReflectedCodable, Sendable {
    /// The token of the execution; nil for a new execution.
    package var token: String?
    /// The index of the initial state from which a new execution starts.
    package var initial = 0
    /// The titles of the steps to take first. If one of these steps is not possible, the remaining ones are not taken.
    package var titles: [String] = []
    /// The number of uniformly random steps to take first.
    package var randomSteps = 0
    /// A property to search for, starting from the current state. The search looks for a violation or, for `Sometimes`,
    /// for the goal.
    package var property: String?
    /// A condition to search for, in the syntax of `FieldCondition`.
    package var condition: String?
    /// The time limit of the search for `property` or `condition`.
    package var timeoutMilliseconds = 10_000

    package init(token: String? = nil) { self.token = token }
  }

  package struct Summary: ReflectedCodable, Sendable {
    /// The fields that are compared; nil for all.
    package var fields: [String]?
    /// If set, the response contains only a path to the state with this number.
    package var state: Int?
    package var maxStates = 200_000

    package init(fields: [String]? = nil, state: Int? = nil) {
      self.fields = fields
      self.state = state
    }
  }

  package struct Drawing: ReflectedCodable, Sendable {
    /// The fields to project onto: states that agree on them are drawn as one node. If the list is empty, no states are
    /// merged.
    package var fields: [String] = []
    /// Whether to draw the dependencies between actions instead of the state graph.
    package var showsActions: Bool
    package var maxStates = 100_000
    package var maxNodes = 2_000

    package init(showsActions: Bool) { self.showsActions = showsActions }
  }

  package struct Driving: ReflectedCodable, Sendable {
    /// The command line that starts the driver. If it is empty, the response contains only examples of the requests
    /// that a driver receives.
    package var command: [String]
    package var options: DriveOptions
    package var drivers: Int = 1
    package var replyMilliseconds: Int?

    package init(command: [String], options: DriveOptions) {
      self.command = command
      self.options = options
    }
  }

  package struct LogWriting: ReflectedCodable, Sendable {
    package var seed: Int
    package var length: Int
    /// Whether to apply one mutation to the generated log.
    package var mutates: Bool
    /// If set, the logs cover all transitions, in a model of at most this many states.
    package var tourLimit: Int?

    package init(seed: Int, length: Int, mutates: Bool, tourLimit: Int?) {
      self.seed = seed
      self.length = length
      self.mutates = mutates
      self.tourLimit = tourLimit
    }
  }

  /// The files of a log. `paths` are used to open them, and `names` appear in error messages.
  package struct Log: ReflectedCodable, Sendable {
    package var paths: [String]
    package var names: [String]
    package var configurations: [String]
    /// A regular expression for parsing plain-text lines. It overrides the pattern of the log mapping.
    package var pattern: String?
    /// The first line of a log that can be read only once.
    package var firstLine: String?
    /// For each path that is a pipe, a spool file with the data that has been read from it.
    package var spools: [String: String] = [:]
    /// Whether to treat each file as a separate log, even if the file names suggest log rotation.
    package var separatesFiles = false
    /// The patterns of single files, by the files' names. An empty pattern means that the file needs none.
    package var patterns: [String: String] = [:]
    package var readsSpanEvents: Bool = false

    package init(
      paths: [String], names: [String], configurations: [String], pattern: String? = nil, firstLine: String? = nil
    ) {
      self.paths = paths
      self.names = names
      self.configurations = configurations
      self.pattern = pattern
      self.firstLine = firstLine
    }
  }

  /// The options for trace validation of a log.
  package struct Verification: ReflectedCodable, Sendable {
    package enum Strategy: String, Codable, Sendable { case automatic, breadth, depth }

    package var log: Log
    /// The name of the mapping's file in reports; nil for a log in distcheck's own format.
    package var mapping: String?
    package var strategy = Strategy.automatic
    package var maxStates: Int?
    package var timeoutMilliseconds: Int?
    package var countsCoverage = false
    package var explains = false
    /// Whether the report includes every step of the longest matching behaviour, instead of only its last step and its
    /// replay token.
    package var wantsTrace = false
    /// Whether to try every order of the events. By default, orders are skipped if they only swap events that commuted
    /// in trials.
    package var triesAllOrders = false
    package var wantsTimeline = false
    package var memory: Int?
    package var allowedGaps: [Gap] = []
    /// Whether logs that look complete may have lost their last lines.
    package var mayBeTruncated: Bool = false
    /// If set, no log is read. The answer says why these instances are not enabled.
    package var guards: Guards?

    /// A reason why part of an accepted log may not have been checked.
    package enum Gap: String, Codable, CaseIterable, Sendable {
      case cutOff = "cut-off"
      case missingLines = "missing-lines"
      case unusedOrder = "unused-order"
      case unmappedLines = "unmapped-lines"
    }

    package struct Guards: ReflectedCodable, Sendable {
      /// The file with the LLVM IR of the specification.
      package var code: String
      package var instances: [VerificationReport.Instance]
      package var names: [VerificationReport.Names]

      package init(code: String, instances: [VerificationReport.Instance], names: [VerificationReport.Names]) {
        self.code = code
        self.instances = instances
        self.names = names
      }
    }

    package init(log: Log, mapping: String?) {
      self.log = log
      self.mapping = mapping
    }
  }

  /// The chosen model and its constants.
  package struct Subject: ReflectedCodable, Equatable, Sendable {
    /// The index of the model in `Event.model`.
    package var model: Int
    /// The name of the model. If the model at the index has another name, the list of models differs between runs.
    package var name: String
    /// Values for stored constants.
    package var constants: [Constant]
    /// A fault budget that overrides the model's, in the syntax of `FaultBudget`.
    package var faults: String?
    /// The `Show` values that traces display; nil for all.
    package var shownValues: [String]?
    /// Whether anything differs from the model's declaration, including constants that are fixed at compile time.
    package var isChanged: Bool
    /// The active mutant among those that `distcheck mutate` has written into the specification; 0 for none.
    package var mutant = 0
    /// The scenario or replay token whose last state the model starts from (`--from`).
    package var start: String?
    /// A checkpoint belongs to one text of its specification, so its model cannot get this modifier by an edit.
    package var mayStopAnywhere: Bool = false

    package init(
      model: Int, name: String, constants: [Constant] = [], faults: String? = nil, shownValues: [String]? = nil,
      isChanged: Bool = false
    ) {
      self.faults = faults
      self.shownValues = shownValues
      self.model = model
      self.name = name
      self.constants = constants
      self.isChanged = isChanged
    }
  }

  package struct Constant: ReflectedCodable, Equatable, Sendable {
    package var name: String
    package var text: String

    package init(name: String, text: String) {
      self.name = name
      self.text = text
    }
  }

  /// A search, with its bounds. Nil means the engine's default.
  package struct Check: ReflectedCodable, DefaultInitializable, Sendable {
    package var options: SearchOptions = SearchOptions()
    package var extent: SearchExtent = SearchExtent()
    package var timeoutMilliseconds: Int?
    /// The memory limit, in bytes.
    package var memory: Int?
    /// The folder of the checkpoint to resume from.
    package var resumeFolder: String?
    package var usesSymmetry = false
    /// The file with the LLVM IR of the specification, if partial-order reduction is wanted.
    package var reductionCode: String?
    /// The cache file of the analysis for the reduction. If `reductionCode` is nil, the search is not reduced, but
    /// still rejects the options that a reduced search would.
    package var reductionFile: String?
    package var reducesOnlyForGain: Bool = false
    /// The file with the LLVM IR of the specification, if the conditions of guards and properties are to be measured.
    package var coverageCode: String?
    /// The maximum number of faults to try with `--fewest-faults`.
    package var fewestFaults: Int?
    /// Whether the fault budget may name kinds of fault that the specification does not have. `distcheck fallacies`
    /// needs this when it searches for the fewest faults.
    package var allowsUnknownFaults = false
    /// The `Sometimes` properties for which a witness path is wanted.
    package var witnesses: [String] = []
    /// Whether to send only the ends of long traces, as the text report shows them.
    package var abridgesTraces: Bool = false
    /// Whether to analyse why the state space is large, even if the search is not stopped early.
    package var analyzesSize: Bool = false
    /// Whether a search that is stopped takes a few more seconds to find out what would help.
    package var advisesAfterStop: Bool = true
    /// The number of seconds after which the progress includes suggestions, or nil if it never does.
    package var adviceDelay: Int?
    /// The file to write the Markov model to, if the model has quantities. If this is nil, the quantities are skipped.
    package var markovFile: String?
    /// Whether the user has explicitly chosen a search strategy or a storage mode. Exploring the Markov model then
    /// never replaces the search.
    package var demandsSearch: Bool = false
    /// If set, nothing is checked. The answer translates these state and choice numbers of a Markov model into states
    /// and steps.
    package var schedules: Schedules?

    package struct Schedules: ReflectedCodable, Sendable {
      package struct Schedule: ReflectedCodable, Sendable {
        /// Each decision is a state and one of its choices.
        package var decisions: [MarkovPath] = []
        package var paths: [MarkovPath] = []
        package var probabilities: [Double] = []

        package init() {}
      }

      /// How many states have to be explored.
      package var states: Int
      package var schedules: [Schedule]

      package init(states: Int, schedules: [Schedule]) {
        self.states = states
        self.schedules = schedules
      }
    }

    package init() {}
  }

  /// The settings of a random simulation.
  package struct Simulation: ReflectedCodable, Sendable {
    package enum Strategy: ReflectedCodable, Sendable {
      case swarm, uniform
      case priorities(changePoints: Int)
    }

    package var strategy: Strategy
    package var seed: Int
    package var depth: Int
    package var threads: Int
    package var walks: Int?
    package var timeoutMilliseconds: Int?
    /// The maximum number of steps in a run that estimates a quantity; nil for the default.
    package var runDepth: Int?
    package var checksLiveness: Bool?
    package var restarts: Bool?

    package init(
      strategy: Strategy, seed: Int, depth: Int, threads: Int, walks: Int? = nil, timeoutMilliseconds: Int? = nil
    ) {
      self.strategy = strategy
      self.seed = seed
      self.depth = depth
      self.threads = threads
      self.walks = walks
      self.timeoutMilliseconds = timeoutMilliseconds
    }
  }

  /// The hashes or results of a build's first states, for a comparison with another build.
  package enum Comparison: ReflectedCodable, Sendable {
    /// A hash for each block of the states that can be explored in this time.
    case timed(milliseconds: Int)
    /// A hash for each block of this many states.
    case blocks(states: Int)
    /// The hashes of each state of a block.
    case states(ofBlock: Int)
    /// The full results of one part of the specification in one state.
    case details(state: Int, place: Int)
  }
}

extension Request.Task {
  /// The model that the task refers to, if any.
  package var subject: Request.Subject? {
    switch self {
    case .list, .sizes, .distribute: nil
    case .check(let subject, _), .replay(let subject, _), .simulate(let subject, _), .compare(let subject, _),
      .verify(let subject, _), .drive(let subject, _), .write(let subject, _), .serve(let subject, _),
      .outcomes(let subject, _, _, _),
      .prove(let subject, _), .explain(let subject, _), .explore(let subject, _),
      .draw(let subject, _), .summarize(let subject, _), .analyze(let subject, _, _):
      subject
    }
  }
}
