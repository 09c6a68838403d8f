import DistCheckCluster
import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckSearch
import DistCheckSystem

/// What the command line compiles a specification into: a program that answers one `Request` with a stream of `Event`s.
///
/// Not for specifications to call.
public enum SpecificationProgram {
  /// A specification of the file.
  public struct Entry {
    var name: String
    var sizeNames: [String]
    var models: () -> Models
    var resize: ((Model) -> Model)?

    /// - Parameters:
    ///   - sizeNames: The names of its integer generic parameters.
    ///   - resize: Gives a model other sizes, when other sizes were asked for.
    public init(
      name: String, sizeNames: [String], models: @escaping () -> Models, resize: ((Model) -> Model)? = nil
    ) {
      self.name = name
      self.sizeNames = sizeNames
      self.models = models
      self.resize = resize
    }
  }

  /// - Parameter log: The mapping of a log, where one was compiled with the specification.
  public static func run(_ entries: [Entry], log: LogEntry? = nil) -> Never {
    let channel = EventChannel()
    do throws(Event.Failure) {
      try Program(entries: entries, logEntry: log, channel: channel, request: channel.request).run()
    } catch { channel.send(.failed(error)) }
    channel.send(.done)
    // MPICH 5 takes leave of its launcher in an exit handler. Without that the launcher kills the other ranks.
    if case .distribute = channel.request.task { exit(0) }
    // A solver that does not hear may still be at work, on what `exit` would take away.
    fflush(nil)
    _exit(0)
  }
}

struct Program {
  let entries: [SpecificationProgram.Entry]
  var logEntry: SpecificationProgram.LogEntry?
  let channel: EventChannel
  var request: Request
  /// Nil unless the search is distributed.
  var world: Communicator?

  func run() throws(Event.Failure) {
    guard request.version == Request.currentVersion else {
      throw Event.Failure(
        status: .internalFault, message: "the compiled specification is of another version of distcheck")
    }
    channel.send(.began(.models))
    SpecificationProgram.mutant = request.task.subject?.mutant ?? 0
    switch request.task {
    case .sizes(let log): return try tellSizes(log)
    case .distribute(let distribution): return distribute(distribution)
    case .verify(let subject, let options) where logEntry != nil: return try verify(subject, options)
    default: break
    }
    let all = try models()
    switch request.task {
    case .sizes, .distribute: break
    case .verify(let subject, let options):
      let (entry, model) = try find(subject, in: all)
      let system = try lower(model, of: entry).named()
      try verify(system, { NativeLog(system) }, nil, options)
    case .write(let subject, let options):
      let (entry, model) = try find(subject, in: all)
      try write(try lower(model, of: entry).named(), options, model: model)
    case .serve(let subject, let path):
      let (entry, model) = try find(subject, in: all)
      try serve(try lower(model, of: entry).named(), path)
    case .list: list(all)
    case .check(let subject, let options):
      let (entry, model) = try find(subject, in: all)
      let system = try lower(model, of: entry)
      try validateExpectation(of: model, subject, system)
      if let script = model.script, subject.start == nil {
        // A scenario is no search, so rank 0 follows it alone.
        guard let world, world.rank > 0 else { return try follow(script, model, system) }
        return Checker.decline(world, because: "has a scenario in place of this model")
      }
      let chosen = options.usesSymmetry ? try symmetric(system, model, of: entry) : system
      let (searched, notes) = try reduced(chosen, model, of: entry, options)
      try check(model, searched, options, isChanged: subject.isChanged, reductionNotes: notes) {
        (system.faultLimits == nil ? system : try? lower(model.faults(.unlimited), of: entry))?.behaviour ?? 0
      }
    case .replay(let subject, let token):
      let (entry, model) = try find(subject, in: all)
      // The model may be one to which the start does not belong.
      if subject.start != nil, (try? lower(model, of: entry)) == nil {
        return channel.send(.replayed(Event.Replay(trace: nil)))
      }
      let system = try lower(model, of: entry)
      try replay(
        token, system, bare: system.faultLimits == nil ? nil : try lower(model.faults(.unlimited), of: entry))
    case .simulate(let subject, let options):
      let (entry, model) = try find(subject, in: all)
      let system = try lower(model, of: entry)
      try validateExpectation(of: model, subject, system)
      if model.script != nil && subject.start == nil {
        throw .specification(
          .usage, "simulate follows no scenario; check it, or begin at its end with --from", model: model)
      }
      try simulate(model, system, options)
    case .outcomes(let subject, let goals, let maxStates, let timeout):
      let (entry, model) = try find(subject, in: all)
      try tellOutcomes(try lower(model, of: entry), goals, model, maxStates: maxStates, timeoutMilliseconds: timeout)
    case .prove(let subject, let options):
      let (entry, model) = try find(subject, in: all)
      // A budget for faults is no part of the state. What is proved holds however often they happen.
      let system = try lower(model.faults(.unlimited).withStrengthenings(), of: entry)
      try refuseChance(in: system, for: "prove")
      try prove(system, model, options)
    case .explain(let subject, let options):
      let (entry, model) = try find(subject, in: all)
      // A budget lies around the actions, whose own code is what is asked.
      var system = try lower(model.faults(.unlimited), of: entry)
      // So are whole states.
      (system.erasure, system.abstractView) = (nil, nil)
      try refuseChance(in: system, for: "--why-not and --explain-guards")
      try explain(system, model, options)
    case .explore(let subject, let options):
      let (entry, model) = try find(subject, in: all)
      try explore(try lower(model, of: entry), model, options)
    case .draw(let subject, let options):
      let (entry, model) = try find(subject, in: all)
      try draw(try lower(model, of: entry), model, options)
    case .summarize(let subject, let options):
      let (entry, model) = try find(subject, in: all)
      try summarize(try lower(model, of: entry), options)
    case .sieve(let subject, let code, let path):
      let (entry, model) = try find(subject, in: all)
      try writeSieve(of: try lower(model.faults(.unlimited), of: entry), code: code, to: path)
    case .analyze(let subject, let code, let path):
      let (entry, model) = try find(subject, in: all)
      _ = try analyzeForReduction(model, of: entry, code: code, keepingIn: path, timeoutMilliseconds: nil)
    case .compare(let subject, let wanted):
      let (entry, model) = try find(subject, in: all)
      compare(try lower(model, of: entry), wanted)
    }
  }

  /// The model that a request is about, with its constants.
  private func find(
    _ subject: Request.Subject, in all: [(entry: SpecificationProgram.Entry, model: Model)]
  ) throws(Event.Failure) -> (SpecificationProgram.Entry, Model) {
    guard all.indices.contains(subject.model), all[subject.model].model.name == subject.name else {
      throw .specification(
        .specificationFault,
        "the specification does not list the same models in every run: \"\(subject.name)\" is not there")
    }
    let (entry, model) = all[subject.model]
    // Other constants and sizes drop what is expected of quantities by themselves. A mutant has to keep it.
    let isElsewhere = subject.faults != nil || subject.start != nil
    let chosen = try configured(isElsewhere ? model.withoutClaims() : model, of: entry, subject.constants)
    let budgeted = subject.faults.flatMap { FaultBudget($0) }.map { chosen.faults($0) } ?? chosen
    guard case .check(_, let options) = request.task, options.fewestFaults != nil else { return (entry, budgeted) }
    // A search for the fewest faults goes through budgets of its own. Lowering refuses an unknown kind of fault.
    if !options.allowsUnknownFaults { _ = try lower(budgeted, of: entry) }
    return (entry, chosen.faults(.unlimited))
  }

  /// Whether there is what a model is expected to violate. With other constants there may be other properties.
  private func validateExpectation(
    of model: Model, _ subject: Request.Subject, _ system: TransitionSystem
  ) throws(Event.Failure) {
    guard case .violates(let name) = model.expectation.outcome, !subject.isChanged,
      !(system.properties.map(\.name) + system.quantities.map(\.question.name)).contains(name)
    else { return }
    throw failure(.noSuchProperty(name), of: model)
  }

  private func symmetric(
    _ system: TransitionSystem, _ model: Model, of entry: SpecificationProgram.Entry
  ) throws(Event.Failure) -> TransitionSystem {
    guard !system.interchangeable.isEmpty else {
      throw Event.Failure(status: .usage, message: "--symmetry: \(entry.name) declares nothing interchangeable")
    }
    do { return try system.symmetric() } catch { throw failure(error, of: model) }
  }
}
