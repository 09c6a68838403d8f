import ArgumentParser
import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting

struct FallaciesCommand: AsyncParsableCommand, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "fallacies",
    abstract:
      "Check a model under each of the eight fallacies of distributed computing, using as few faults as possible.",
    discussion: """
      Each fallacy corresponds to certain kinds of faults. The check uses the actions that the specification marks \
      as such faults. If the transport is a constant, it also lets the network lose, duplicate and reorder messages. \
      The report lists any fallacies that the specification does not model (distcheck help faults). Without --model, \
      the first model that is expected to hold is checked.

      The exit code is 12 if a fallacy breaks the protocol, and 20 if the result for a fallacy is inconclusive.
      """)

  @OptionGroup var choice: ModelChoice

  @Option(help: "Try up to this many faults.")
  var mostFaults = 2

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "The time limit for each fallacy, such as 90s or 5m. (default: 1m)"
  var limit: TimeLimit { timeout.limit ?? TimeLimit(seconds: 60, "1m") }

  @Flag(help: "Skip temporal properties and quantities.")
  var safety = false

  @OptionGroup var json: JSONFlag

  func validate() throws {
    if !(1...64).contains(mostFaults) { throw ValidationError("--most-faults \(mostFaults): must be between 1 and 64") }
  }

  func run() async throws {
    let chosen = try await choice.compile(for: "fallacies", prefersHolding: true).chosen
    var check = FallacyCheck(options: self, chosen: chosen)
    var rows: [FallaciesReport.Row] = []
    for fallacy in Fallacy.allCases { rows.append(FallaciesReport.Row(fallacy, try await check.run(fallacy))) }

    var report = FallaciesReport(specification: choice.path, model: chosen.model.name, limit: mostFaults, rows: rows)
    report.fixedInputs = check.fixedInputs
    Terminal.recorders(writesJSON: json.isSet).record(.fallacies(report))
    if rows.contains(where: { if case .breaks = $0.outcome { true } else { false } }) {
      throw ExitCode(.safety)
    }
    if rows.contains(where: { if case .unknown = $0.outcome { true } else { false } }) { throw ExitCode(.inconclusive) }
  }
}

private struct FallacyCheck {
  let options: FallaciesCommand
  let chosen: CompiledModel
  /// The fixed inputs that the searches so far have assumed.
  var fixedInputs: [FixedInput] = []

  private var limit: TimeLimit { options.limit }

  mutating func run(_ fallacy: Fallacy) async throws -> FallaciesReport.Outcome {
    if fallacy == .freeTransport { return try await costs() }

    var subject = chosen.subject
    subject.isChanged = true
    subject.faults = fallacy.faults.map { "\($0)=any" }.joined(separator: ",")
    let transport = transport(under: fallacy)
    if let transport { subject.constants.append(Request.Constant(name: transport.name, text: transport.value)) }

    var check = Request.Check()
    check.fewestFaults = options.mostFaults
    check.allowsUnknownFaults = true
    check.options.checksLiveness = !options.safety
    check.timeoutMilliseconds = limit.millisecondsLeft
    CompilerWait.restart()
    let events = try await chosen.ask(.check(subject, check), deadline: limit.deadline)
    guard let report = events.report, let faults = report.faults else { throw CommandError.noReport }
    fixedInputs = report.facts.fixedInputs

    switch report.verdict {
    case .violated, .specificationError:
      let changed = transport.map { ["\($0.name)=\($0.value)"] } ?? []
      return .breaks(
        property: report.violatedProperty?.name ?? report.fault?.message ?? "", faults: faults.fewest ?? [],
        states: report.counterexample?.steps.count ?? 0,
        replayCommand: chosen.runner.replayCommand(
          chosen.model, options.choice.constants.settings + changed, options.choice.compilation.companions,
          report.counterexample?.token ?? ""))
    case .inconclusive:
      return .unknown(report.stopReason == .timeout ? "stopped after \(limit.text)" : report.reasonForNoVerdict)
    case .holds where !options.safety && report.quantities.contains { !$0.question.claims.isEmpty }:
      return .unknown("quantities are not computed by this command; pass --safety to skip them")
    case .holds:
      if !faults.occurring.isEmpty {
        let actions = report.actions.filter { $0.fault.map { faults.occurring.contains(FaultKind($0)) } ?? false }
        let isCut = report.statesOutsideConstraint > 0 && actions.allSatisfy { $0.coverage.newStates == 0 }
        return !actions.isEmpty && isCut
          ? .unknown("the state constraint does not allow such faults")
          : .holds(faults: faults.occurring, isLimited: faults.budget.total < .max)
      }
      // Every service has a loss action, even if its transport loses nothing.
      let declared = fallacy.faults.filter { fault in
        fault != .loss && report.actions.contains { $0.fault == fault.name }
      }
      if !declared.isEmpty { return .holds(faults: declared, isLimited: false) }
      return fallacy == .zeroLatency && network?.value.hasPrefix("fifo") == false ? .isInModel : .notModelled
    }
  }

  /// The network's transport constant, with the value that the fallacy calls for.
  private func transport(under fallacy: Fallacy) -> (name: String, value: String)? {
    guard let (name, value) = network else { return nil }
    let order = value.prefix { $0 != "." }
    switch fallacy {
    case .reliableNetwork: return (name, order == "growing" ? "growing.losing" : "\(order).losing.duplicating")
    case .zeroLatency where order == "fifo": return (name, "unordered" + value.dropFirst(order.count))
    default: return nil
    }
  }

  private func costs() async throws -> FallaciesReport.Outcome {
    let request = Request.Task.outcomes(
      chosen.subject, goals: [], maxStates: nil, timeoutMilliseconds: limit.millisecondsLeft)
    do {
      let events = try await chosen.ask(request, deadline: limit.deadline)
      guard case .outcomes(let report)? = events.last else { return .notModelled }
      let costs = report.outcomes.goals.compactMap { goal in goal.cost.map { (goal: goal.name, cost: $0) } }
      return costs.isEmpty ? .notModelled : .costs(costs)
    } catch let error as CommandError where error.status == .inconclusive || error.status == .usage {
      return error.status == .usage ? .notModelled : .unknown(error.reason)
    }
  }

  /// The constant that says how the network treats its messages.
  private var network: (name: String, value: String)? {
    let orders = ["growing", "unordered", "fifo"]
    for constant in chosen.model.constants.members {
      guard let value = constant.value.string, orders.contains(String(value.prefix { $0 != "." })) else { continue }
      return (constant.key, value)
    }
    return nil
  }
}

extension FallaciesCommand: GroupsOptions {
  static let helpGroups: HelpGroups = [
    "MOST USED": [.model, .mostFaults, .constants, .timeout, .safety, .json]
  ]
}
