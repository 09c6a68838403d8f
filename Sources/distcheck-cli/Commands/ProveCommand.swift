import ArgumentParser
import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import Foundation

/// `distcheck prove`: invariants for any number of steps.
struct ProveCommand: AsyncParsableCommand, TimeLimited {
  static let configuration = CommandConfiguration(
    commandName: "prove",
    abstract: "Prove the invariants of a model for any number of steps.",
    discussion: """
      Each action is compiled to a formula, and the solver Z3 says whether a step of it can make an Always false. If so, the \
      report shows that step, and whether a run gets there. Write further invariants that help the proof as \
      Inductive("…") { s in … } (Documentation/Proofs.md). Needs Linux and the library of Z3: apt-get install libz3-4.
      """)

  @OptionGroup var choice: ModelChoice

  @Option(help: "Prove only this property, with the help of the Inductive ones.")
  var property: String?

  @Option(
    help: ArgumentHelp(
      "Assume the invariants in this many states in a row (k-induction). Some can be proved over two steps, but not over one.",
      valueName: "k"))
  var bound = 1

  @Option(
    name: .customLong("smt"),
    help: ArgumentHelp("Write the questions to this file, in SMT-LIB, to ask another solver.", valueName: "file"))
  var queriesFile: String?

  @Option(
    name: .customLong("self-check"),
    help: ArgumentHelp(
      "Do not prove anything, but compare formulas and compiled code, in this many reached states and as many random ones.",
      valueName: "states"))
  var comparedStates: Int?

  @OptionGroup var timeout: TimeoutOption<Self>
  static let timeoutHelp = "Give up after this time: 90, 90s, 5m, 2h."

  @OptionGroup var json: JSONFlag

  @OptionGroup var full: FullFlag

  func validate() throws {
    guard (1...20).contains(bound) else { throw ValidationError("--bound \(bound): 1 to 20 states") }
    if let comparedStates, comparedStates < 1 {
      throw ValidationError("--self-check \(comparedStates): at least 1 state")
    }
    if json.isSet && full.isSet { throw ValidationError("--json has whole states already: leave out --full") }
  }

  func run() async throws {
    let chosen = try await ChosenModel(choice, command: "prove", prefersHolding: true, optimization: .always)
    let limit = timeout.limit
    var proving = Request.Proving(code: try await chosen.code().ir.path)
    (proving.property, proving.bound, proving.comparedStates) = (property, bound, comparedStates)
    proving.questions = queriesFile.map { URL(filePath: $0).path }
    proving.timeoutMilliseconds = limit?.milliseconds
    let events = try await chosen.runner.ask(
      chosen.program, .prove(chosen.subject, proving), about: chosen.model,
      deadline: timeout.deadline)
    try end(events.last)
  }

  private func end(_ event: Event?) throws {
    var options = TextRecorder.Options()
    options.isFull = full.isSet
    let recorder = Terminal.recorders(writesJSON: json.isSet, options)
    switch event {
    case .proved(var report)?:
      if !choice.constants.settings.isEmpty { report.model += ", \(choice.constants.settings.joined(separator: ", "))" }
      recorder.record(.proved(report))
      if report.isProved { return }
      let isBroken = report.properties.contains { $0.isViolated == true || $0.verdict == .falseInitially }
      throw ExitCode(isBroken ? Status.safety : .inconclusive)
    case .agreement(var report)?:
      if !choice.constants.settings.isEmpty { report.model += ", \(choice.constants.settings.joined(separator: ", "))" }
      recorder.record(.agreement(report))
      if !report.differences.isEmpty { throw ExitCode(.internalFault) }
    default: throw CommandError(.internalFault, "the compiled specification gave no report")
    }
  }
}
