import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import DistCheckSystem
import Foundation

struct ProveCommand: AsyncParsableCommand, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "prove",
    abstract: "Prove the invariants of a model for any number of steps.",
    discussion: """
      Each action is compiled to a formula, and the Z3 solver checks whether one of its steps can make an Always \
      property false. If so, distcheck looks for the missing invariants, or for a run that violates the property. \
      You can also write helper invariants yourself, as Inductive("…") { s in … } (distcheck help proofs). With a \
      range, as in -D nodes=3...8, the invariants found for one size are tried at the next. This command needs the \
      Z3 library: \(Platform.installZ3).
      """)

  @OptionGroup var choice: ModelChoice

  @Option(help: "Prove only this property, with the help of the Inductive properties.")
  var property: String?

  @Option(
    help: ArgumentHelp(
      """
      Assume that the invariants hold in this many consecutive states (k-induction). Some invariants can be proved \
      with k=2, but not with k=1.
      """,
      valueName: "k"))
  var bound = 1

  @Option(
    name: .customLong("smt"),
    help: ArgumentHelp(
      "Write the SMT queries to this file in SMT-LIB format, for use with another solver.", valueName: "file"),
    completion: .file())
  var queriesFile: String?

  @Option(
    name: .customLong("self-check"),
    help: ArgumentHelp(
      """
      Instead of proving anything, compare the formulas with the compiled code, in this many reachable states and \
      the same number of random states.
      """,
      valueName: "states"))
  var comparedStates: Int?

  @Flag(name: .customLong("no-inference"), help: "Do not look for missing invariants.")
  var skipsInference = false

  @Flag(
    name: .customLong("any-size"),
    help: "Prove the invariants for all values of the size parameters (parameterised verification).")
  var isForAnySize: Bool = false

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = """
    The time limit for each model, such as 90s, 5m or 2h. (default: 5m with --any-size; otherwise none, except that \
    the search for invariants stops after 1m)
    """

  @OptionGroup var json: JSONFlag

  @OptionGroup var full: FullFlag

  @Flag(name: .customLong("verbose"), help: "List all lemmas and, with --any-size, the axioms and the self-checks.")
  var isVerbose: Bool = false

  func validate() throws {
    guard (1...20).contains(bound) else { throw ValidationError("--bound \(bound): must be between 1 and 20") }
    if let comparedStates, comparedStates < 1 {
      throw ValidationError("--self-check \(comparedStates): must be at least 1")
    }
    if isForAnySize, bound > 1 || comparedStates != nil {
      throw ValidationError("--any-size cannot be used with --bound or --self-check")
    }
    if json.isSet && full.isSet { throw ValidationError("--json already includes whole states: leave out --full") }
    if json.isSet && isVerbose { throw ValidationError("--json already includes all details: leave out --verbose") }
  }

  func run() async throws {
    let combinations = ConstantSetting.combinations(try ConstantSetting.all(choice.constants.settings))
    if combinations.count > 1, queriesFile != nil {
      throw CommandError(.usage, "--smt writes the SMT queries of a single proof; give each constant one value")
    }
    var options = TextRecorder.Options()
    options.isFull = full.isSet
    options.showsProofDetails = isVerbose
    let recorder = Terminal.recorders(writesJSON: json.isSet, options)

    let ledger = Ledger()
    let file = ledger.open(.file, choice.path)
    if isForAnySize {
      let entry = file.open(.model, "all sizes")
      let report = try await AnySizeProof(self).run()
      entry.close(as: Ledger.Outcome(report.status))
      recorder.record(.proved(report))
    } else {
      try await prove(combinations, in: file, recorder)
    }
    try ledger.status.exitUnlessSuccess()
  }

  private func prove(_ combinations: [ConstantValues], in file: Ledger.Entry, _ recorder: [any Recorder]) async throws {
    let settings = combinations.map { $0.map { "\($0.name)=\($0.value)" } }
    let entries = settings.map { file.open(.model, $0.joined(separator: ", ")) }

    var sweep = ProofSweep()
    for (index, entry) in entries.enumerated() {
      guard Interrupts.count == 0 else {
        entry.close(as: .skipped(.interrupted))
        continue
      }

      CompilerWait.restart()
      var choice = choice
      choice.constants.settings = settings[index]
      do {
        entry.close(as: Ledger.Outcome(try await prove(choice, &sweep, recorder)))
      } catch let error as CommandError {
        // An error with the first combination of constants is most likely a mistake in the file or on the command line.
        let isGeneral = entries.count == 1 || [.usage, .notASpecification].contains(error.status)
        if index == 0 && isGeneral { throw error }

        Terminal.complain("\(entry.name): \(error.message)")
        sweep.addFailure(as: entry.name)
        entry.close(as: .failed(error.status))
      }
    }
    if entries.count > 1, comparedStates == nil, !json.isSet { for line in sweep.summary { Terminal.print(line) } }
  }

  private func prove(_ choice: ModelChoice, _ sweep: inout ProofSweep, _ recorder: [any Recorder]) async throws
    -> Status
  {
    let chosen = try await choice.compile(
      for: "prove", prefersHolding: true, kind: .optimized, isForProofs: true
    )
    .chosen
    var proving = Request.Proving(code: try await chosen.code())
    proving.hasUnboundedNetworks = UnboundedNetworks.occur(in: chosen.runner.file)
    proving.unchosenCapacity = try chosen.runner.unchosenNetworkCapacity(in: chosen.values)
    proving.property = property
    proving.bound = bound
    proving.comparedStates = comparedStates
    proving.infers = !skipsInference
    proving.knownLemmas = sweep.lemmas
    proving.questions = queriesFile.map { URL(filePath: $0).path }
    proving.timeoutMilliseconds = timeout.limit?.millisecondsLeft

    let events = try await chosen.ask(.prove(chosen.subject, proving), deadline: timeout.limit?.deadline) { event in
      guard case .searched(let progress) = event, let activity = progress.activity else { return "" }
      if let warning = progress.warning { Terminal.inform(warning) }
      return "  \(chosen.model.name): \(activity), \(Int(progress.seconds)) s"
    }

    let label = choice.constants.settings.joined(separator: ", ")
    switch events.last {
    case .proved(var report)?:
      if !label.isEmpty { report.model += ", \(label)" }
      report.foundAt = sweep.add(report, as: label)
      report.addReplayCommands(of: chosen, choice.compilation.companions)
      recorder.record(.proved(report))
      return report.status
    case .agreement(var report)?:
      if !label.isEmpty { report.model += ", \(label)" }
      recorder.record(.agreement(report))
      return report.status
    default: throw CommandError.noReport
    }
  }
}

extension ProofReport {
  /// Whether a run violates a property. A false lemma is a mistake in the proof, and not in the protocol.
  var isViolated: Bool { properties.contains { $0.isViolated == true && !$0.isStrengthening } }

  var status: Status {
    if isProved { return .success }
    if isViolated { return .safety }
    return provesProperties && reachedError != nil ? .evaluationError : .inconclusive
  }

  /// `Inductive` properties get no replay command, because a replay does not check them.
  mutating func addReplayCommands(of model: CompiledModel, _ companions: [String]) {
    for (index, property) in properties.enumerated() where !property.isStrengthening {
      properties[index].replayCommand = property.counterexample.map {
        model.runner.replayCommand(model.model, model.values.map { "\($0.name)=\($0.value)" }, companions, $0.token)
      }
    }
    reachedError?.addReplayCommand(of: model, companions)
  }
}

extension ProofReport.ReachedError {
  mutating func addReplayCommand(of model: CompiledModel, _ companions: [String]) {
    replayCommand = token.map {
      model.runner.replayCommand(model.model, model.values.map { "\($0.name)=\($0.value)" }, companions, $0)
    }
  }
}

extension ProveCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.model, .anySize, .constants, .property, .timeout, .verbose, .json],
    "THE PROOF": [.bound, .noInference, .full, .smt, .selfCheck],
  ]
}
