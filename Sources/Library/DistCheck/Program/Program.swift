import CDistCheckEngine
import DistCheckCluster
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckSearch
import DistCheckSystem

struct Program {
  let entries: [SpecificationProgram.Entry]
  var logEntry: SpecificationProgram.LogEntry?
  let channel: EventChannel

  /// - Parameter world: Nil unless the search is distributed.
  func run(_ task: Request.Task, in world: Communicator? = nil) throws(Event.Failure) {
    guard channel.request.version == Request.currentVersion else {
      throw .internalError("the specification was compiled by another version of distcheck")
    }

    channel.send(.began(.models))
    SpecificationProgram.mutant = task.subject?.mutant ?? 0
    if case .replay = task { UnusedLink.isRefused = false }
    let sharesVariables = ProgramTraits.codeFacts.contains { $0.hiddenInputs.contains { $0.input == .variable } }
    if ProgramTraits.hasGlobals || sharesVariables { GlobalVariables.record() }
    // Each of the distributed searches gets its own record.
    if case .distribute = task { return try perform(task, in: world) }
    try AmbientReads.recording { () throws(Event.Failure) in try perform(task, in: world) }
  }

  private func perform(_ task: Request.Task, in world: Communicator?) throws(Event.Failure) {
    switch task {
    case .list: list(try models())
    case .distribute(let distribution): distribute(distribution)
    case .sizes(let log):
      guard let logEntry else { throw .internalError("no log mapping was compiled with the specification") }
      channel.send(.sizes(try logEntry.sizes(for: log)))
    case .verify(let subject, let request): try VerifyTask(self, subject, request).run()
    case .drive(let subject, let request): try DriveTask(self, subject, request).run()
    case .check(let subject, let request):
      let canStartAgain = world == nil && request.options.checkpoint == nil && request.resumeFolder == nil
      try CheckTask(findWithFlatCode(subject, canStartAgain: canStartAgain), request, in: world).run()
    case .replay(let subject, let token): try ReplayTask(target: find(subject), text: token).run()
    case .serve(let subject, let path): try SpecificationServer(find(subject).system().named()).serve(path, channel)
    case .write(let subject, let request): try LogTask(find(subject), request).run()
    case .simulate(let subject, let request): try SimulateTask(findWithFlatCode(subject), request).run()
    case .explain(let subject, let request): try ExplainTask(find(subject), request).run()
    case .explore(let subject, let request): try ExploreTask(find(subject), request).run()
    case .prove(let subject, let request):
      let target = try find(subject)
      if request.onlySamples { try target.entry.requireOwn(target.model) }
      try ProveTask(target: target, request: request).run()
    case .draw(let subject, let request): try GraphTask(target: find(subject), request: request).run()
    case .summarize(let subject, let request): try SummaryTask(target: find(subject), request: request).run()
    case .compare(let subject, let request): try CompareTask(target: findWithFlatCode(subject), request: request).run()
    case .outcomes(let subject, let goals, let maxStates, let timeout):
      try OutcomesTask(target: find(subject), goals: goals, maxStates: maxStates, timeoutMilliseconds: timeout).run()
    case .analyze(let subject, let code, let path):
      _ = try ReductionTask(target: find(subject), code: code).analyze(keepingIn: path)
    }
  }

  func models() throws(Event.Failure) -> [(entry: SpecificationProgram.Entry, model: Model)] {
    let all = try evaluate("evaluating the list of models failed") {
      FixedClock.atStartingTime { entries.flatMap { entry in entry.models().map { (entry, $0) } } }
    }.get()
    var known: Set<[String]> = []
    for (entry, model) in all where !known.insert([entry.name, model.name]).inserted {
      throw .specification(.notASpecification, "\(entry.name) has two models named \"\(model.name)\"")
    }
    return all
  }

  /// Returns nil if the command has not found the declaration of the model's type.
  func sizeNames(of model: Model) -> [String]? { entries.first { $0.owns(model) }?.sizeNames }

  /// The size parameters of a model. `entry` is the specification whose `models` lists the model. The result has at
  /// most as many parameters as that specification, because replay tokens and checkpoints store only that many.
  func sizes(of model: Model, listedBy entry: SpecificationProgram.Entry) -> [(String, Int)] {
    Array(zip(sizeNames(of: model) ?? entry.sizeNames, model.sizes.prefix(entry.sizeNames.count)))
  }

  func find(_ subject: Request.Subject) throws(Event.Failure) -> Target {
    var all = try models()
    if all.dropFirst(subject.model).first?.model.fixedInputs.contains(.fixedRandomNumbers) == true {
      // The initialisers of the model's constants may draw numbers too.
      all = try FixedRandomNumbers.fromStart { () throws(Event.Failure) in try models() }
    }
    guard all.indices.contains(subject.model), all[subject.model].model.name == subject.name else {
      throw .specification(
        .evaluationError,
        "the list of models must be the same in every run, but \"\(subject.name)\" is now missing")
    }
    return try Target(all[subject.model].model, of: all[subject.model].entry, subject, in: self)
  }

  /// The model that the log mapping names, or the subject's model if there is no mapping.
  func mapped(_ subject: Request.Subject) throws(Event.Failure) -> Target {
    guard let logEntry else { return try find(subject) }
    let model = try evaluate("creating the specification for the mapping \(logEntry.name) failed") {
      FixedClock.atStartingTime { logEntry.model(logEntry.begun) }
    }.get()
    // Use the same size names as a check of this specification would, so that both see the same system.
    let name = model.specificationName
    let sizeNames = entries.first { $0.name == name }?.sizeNames ?? []
    let entry = SpecificationProgram.Entry(name: name, sizeNames: sizeNames, models: { [] }, type: model.type)
    return try Target(model, of: entry, subject, in: self)
  }

  private func list(_ models: [(entry: SpecificationProgram.Entry, model: Model)]) {
    // An evaluation error may leave a lock held, so no code of the specification runs after one.
    var failure: Event.Failure?
    for (index, (entry, model)) in models.enumerated() {
      var constants: [(name: String, value: Value)] = []
      if failure == nil {
        do {
          try catchingTraps { constants = model.constants }
        } catch { failure = .evaluation(error, in: "its constants cannot be shown", model: model) }
      }

      let sizes = self.sizes(of: model, listedBy: entry).map { JSON.Member(key: $0, value: .integer($1)) }
      var description = Event.ModelDescription(
        index: index, name: model.name, specification: entry.name, sizes: .object(sizes),
        constants: .object(constants.map { JSON.Member(key: $0.name, value: JSON($0.value)) }),
        expectation: model.expectation.outcome.description, isSymmetric: model.isSymmetric,
        isNightly: model.isNightly, failure: failure)
      if failure == nil { ignoringTraps { description.traits = model.traits } }
      description.isScenario = model.script != nil
      description.isOnlyProved = model.isOnlyProved
      description.isSmall = model.isSmall
      description.faults = model.faultBudget == .unlimited ? nil : model.faultBudget.description
      description.typeName = String(describing: model.type)
      description.isResizable = entry.owns(model)
      channel.send(.model(description))
    }
  }

  /// Runs searches as one of several ranks. MPI can be started only once, so one process runs them all.
  ///
  /// Rank 0 answers each search with a report or a failure, and the other ranks with `Event.followed`.
  private func distribute(_ distribution: Request.Distribution) {
    let world: Communicator
    do {
      world = try Communicator.join(library: distribution.library, Introduction(traits: distribution.traits)) {
        [channel] error in
        channel.send(
          .abandoned(error.map { .internalError($0.message) }, isJoined: true))
        _exit(Status.internalError.exitCode)
      }
    } catch {
      let failure = Event.Failure(code: error.code ?? Status.internalError.rawValue, message: error.message)
      return channel.send(
        .abandoned(error.isToldByAnother ? nil : failure, isJoined: false, isKnownToAll: error.isKnownToAll))
    }

    // If a signal killed this rank, the others would be left waiting.
    catchInterrupts()
    channel.send(.joined(rank: world.rank))

    for search in distribution.searches {
      guard world.sum(ce_interrupted() ? 1 : 0) == 0 else { break }
      ProgramNumbers.reset()
      do {
        try run(.check(search.subject, search.check), in: world)
      } catch  where world.rank > 0 {
        Checker.decline(world, because: error.message + (error.fault ?? ""))
      } catch { channel.send(.failed(error)) }
      if world.rank == 0 { Checker.dismiss(world) } else { channel.send(.followed) }
    }

    world.close()
  }
}
