import CDistCheckEngine
import DistCheckDriving
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting

struct DriveTask: ModelTask {
  let target: Target
  let request: Request.Driving

  init(_ program: Program, _ subject: Request.Subject, _ request: Request.Driving) throws(Event.Failure) {
    var program = program
    let begun = request.command.isEmpty ? nil : try Self.interpreter(of: program)
    program.logEntry?.begun = begun
    target = try program.mapped(subject)
    self.request = request
  }

  func run() throws(Event.Failure) {
    var system = try target.system()
    guard !request.command.isEmpty else { return channel.send(.line(system.exampleRequests.description)) }

    let note = system.removeAddedCrashes(unlessNamedIn: request.options)
    if let states = target.program.logEntry?.begun?.initialStates(system.layout) {
      system.initialStates = states.map { system.canonical($0) }
    }

    // If this program was compiled with a log mapping, it contains no other models to use.
    let others =
      target.program.logEntry != nil
      ? [] : try target.program.models().filter { $0.entry.name == target.entry.name }.map(\.model)

    channel.beginSearch(timeoutMilliseconds: request.options.timeoutMilliseconds)
    let driven = target.sampling(system)
    let campaign = Campaign(driven, request.options) { ce_interrupted() }
    campaign.sources = others.sources(for: system, seed: request.options.seed)
    campaign.onProgress = { channel.send(.line($0)) }
    if target.program.logEntry != nil {
      campaign.mapping = { () throws(Halt) in
        do throws(Event.Failure) { return try Self.interpreter(of: target.program)! } catch { throw .failed(error) }
      }
    }

    var report = try campaign.run(
      (0..<request.drivers).map {
        DriverProcess(
          request.command, number: $0, limit: request.replyMilliseconds.map { .milliseconds($0) },
          isStopped: campaign.givesUpWaiting)
      })

    report.notes += try target.refuseHiddenInputs(in: system, .visited, driven.sample)
    report.specification = specification
    report.model = target.program.logEntry?.name ?? model.name
    if let note { report.notes.append(note) }
    channel.send(.driven(report))
  }

  /// The log mapping, ready for its first line. Its preview is empty, because no log exists yet.
  private static func interpreter(of program: Program) throws(Event.Failure) -> LogInterpreter? {
    guard let entry = program.logEntry else { return nil }
    let interpreter = entry.interpreter()
    let preview = LogPreview(
      configuration: LogConfiguration(records: []), isComplete: false, context: interpreter.context
    ) { _ in }
    let context = "\(entry.name) failed before reading the first line"
    try evaluate(context) { try interpreter.begin(preview) }.mapError {
      Event.Failure.notASpecification("\(context): \($0)")
    }.get()
    return interpreter
  }
}
