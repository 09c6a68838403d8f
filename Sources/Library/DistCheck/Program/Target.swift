import DistCheckFormulas
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckScenarios
import DistCheckSystem

protocol ModelTask {
  var target: Target { get }
}

extension ModelTask {
  var channel: EventChannel { target.program.channel }
  var model: Model { target.model }
  var specification: String { channel.request.path }

  /// Returns nil if the program cannot read its own executable.
  func programCode(at path: String) -> ProgramCode? { ProgramCode(path: path, specification: specification) }
}

/// The model that a request refers to, with the constants, the fault budget and the starting point that the request
/// sets.
struct Target {
  let program: Program
  let subject: Request.Subject
  let entry: SpecificationProgram.Entry
  var model: Model
  /// False once a search has begun, because the command would take another announcement for a return to the start.
  private var announcesStart: Bool = true
  var witnesses: [String] = []
  var flatCode: FlatCode?

  init(_ declared: Model, of entry: SpecificationProgram.Entry, _ subject: Request.Subject, in program: Program)
    throws(Event.Failure)
  {
    self.program = program
    self.subject = subject
    self.entry = entry
    if entry.resize != nil { try entry.requireOwn(declared) }

    // `--faults` and `--from` change the model, so the expected values of its quantities no longer apply. (Other code
    // removes the expected values when a constant or a size is overridden. Mutation testing must keep them.)
    let given = subject.faults != nil || subject.start != nil ? declared.withoutClaims() : declared

    // Sizes arrive as constants only for a model that cannot be resized. Ignore those that match its current sizes.
    let sizes = zip(entry.owns(declared) ? [] : program.sizeNames(of: declared) ?? [], declared.sizes)
    let settings = subject.constants.map { (name: $0.name, text: $0.text) }.filter { setting in
      !sizes.contains { $0 == setting.name && $1 == Int(setting.text) }
    }

    let context = "computing its constants failed with these sizes"
    let result = try evaluate(context, model: given) { () throws(ConstantError) in
      let resized = FixedClock.atStartingTime { entry.resize?(given) } ?? given
      return settings.isEmpty ? resized : try resized.setting(settings)
    }
    do { model = try result.get() } catch {
      guard error.isUnknownName else { throw .usage("-D \(error.name): \(error.reason)") }
      if (entry.sizeNames + sizes.map(\.0)).contains(error.name) { try entry.requireOwn(declared) }
      let names = (program.sizeNames(of: declared) ?? entry.sizeNames) + StoredProperty.all(of: given.type).map(\.name)
      let list = names.isEmpty ? "it has none" : "it has \(names.joined(separator: ", "))"
      throw .usage("\(entry.name) has no constant \"\(error.name)\": \(list)")
    }

    if let budget { model = model.faults(budget) }
    if subject.mayStopAnywhere { model = model.mayStopAnywhere() }
  }

  var budget: FaultBudget? { subject.faults.flatMap { FaultBudget($0) } }

  /// The target without a fault budget. A budget wraps the actions, so analyses of their code need this version.
  var unlimited: Target {
    var target = self
    target.model = model.faults(.unlimited)
    return target
  }

  /// The target for setting up another system while a search is running.
  var duringSearch: Target {
    var target = self
    target.announcesStart = false
    return target
  }

  /// The system, starting where `--from` says. A goal may have been reached before that point, so `Sometimes`
  /// properties are then left out unless a witness is wanted.
  func system() throws(Event.Failure) -> TransitionSystem {
    let system = try wholeSystem()
    guard let execution = try start(in: system) else { return system }
    var started = system
    started.initialStates = [system.canonical(execution.state)]
    started.start = subject.start
    started.compatibility.sendingOrders = system.sendingOrders(for: started.initialStates[0], after: execution.path)
    ignoringTraps {
      started.presentation.earlierSteps = (try? Trace(execution.path, of: system))?.steps.dropFirst().map(\.title) ?? []
    }

    let goals = system.properties.filter { $0.kind == .sometimes && !witnesses.contains($0.name) }.map(\.name)
    started.properties.removeAll { goals.contains($0.name) }
    started.unselected += goals
    return started
  }

  /// The system to check. Throws if the model expects a violation of a property that does not exist, unless the command
  /// line has changed the model.
  func judgedSystem() throws(Event.Failure) -> TransitionSystem {
    let system = try system()
    guard case .violates(let name) = model.expectation.outcome, !subject.isChanged,
      !(system.properties.map(\.name) + system.quantities.map(\.question.name)).contains(name)
    else { return system }
    throw failure(.noSuchProperty(name))
  }

  /// The system with its own initial states, ignoring `--from`.
  func wholeSystem() throws(Event.Failure) -> TransitionSystem {
    if announcesStart { program.channel.send(.began(.start)) }
    var system: TransitionSystem
    var declaration: String?
    do { system = try (flatCode?.replacingFunctions(of: model) ?? model).lowered() } catch { throw failure(error) }
    if let objection = flatCode?.objection { throw .retry(.cannotUseFlatCode, because: objection) }
    if let equality = system.codeFacts?.ignoredEquality { throw refusal(of: equality) }
    // Tasks call `hiddenInputs(in:)` instead, which tests more.
    system = system.withoutHiddenInputTest

    ignoringTraps { [constants = system.constants] in declaration = model.declaration(with: constants) }
    system.presentation.declaration = declaration
    system.presentation.modifiers = model.modifiers
    let sizes = program.sizes(of: model, listedBy: entry)
    system.compatibility.storedSizeNames = Array(entry.sizeNames.prefix(sizes.count))
    system.constants = sizes.map { (name: $0, value: .integer($1)) } + system.constants

    guard let wanted = subject.shownValues else { return system }
    let names = system.views.map(\.name)
    for name in wanted where !names.contains(name) {
      let reason =
        names.isEmpty
        ? "declares no values with Show"
        : "has no Show value with this name; choose from \(names.map { "\"\($0)\"" }.joined(separator: ", "))"
      throw .usage("--show \(name): \(entry.name) \(reason)")
    }
    system.views.removeAll { !wanted.contains($0.name) }
    return system
  }

  /// The execution that `--from` names, if it is given.
  func start(in system: TransitionSystem) throws(Event.Failure) -> GuidedExecution? {
    guard let name = subject.start else { return nil }
    func refusal(_ reason: String) -> Event.Failure {
      .usage("--from \(name): \(reason)")
    }

    let scenarios = [model] + (try program.models()).map(\.model)
    if let scenario = scenarios.first(where: { $0.name == name && $0.script != nil }), let script = scenario.script {
      let run = ScriptRun(scenario.type == model.type ? script : script.withoutChecks, in: system)
      guard let end = run.end else { throw refusal("in the model \"\(model.name)\", \(run.failure)") }
      if run.endCount > 1 && !system.quantities.isEmpty {
        throw refusal(
          "the scenario can end in \(run.endCount) different states, but quantities need a single starting state; "
            + "specify the arguments and random draws of its steps")
      }
      return end
    }

    guard let token = ReplayToken(name) else { throw refusal("this is neither a scenario name nor a replay token") }
    guard system.accepts(token) else {
      throw refusal("this is neither a scenario name nor a replay token for the model \"\(model.name)\"")
    }
    var trace: Trace?
    ignoringTraps { trace = try? Trace(system.upgraded(token).path, of: system) }
    guard let trace else { throw refusal("the model \"\(model.name)\" cannot take all the steps of this token") }
    return GuidedExecution(of: system, trace)
  }

  private func refusal(of equality: CodeFacts.IgnoredEquality) -> Event.Failure {
    let message = """
      \(equality.type) has its own ==, but a \(equality.container) compares its elements field by field; \
      remove that ==, or pass a predicate, as in `contains { $0 == element }`
      """
    var failure = Event.Failure.specification(.evaluationError, message, line: equality.location.line, model: model)
    failure.file = equality.location.companion(of: program.channel.request.path)
    return failure
  }

  func failure(_ error: SpecificationError) -> Event.Failure {
    func refusal(_ status: Status, at location: SourceLocation? = nil) -> Event.Failure {
      var failure = Event.Failure.specification(status, "\(error)", line: location?.line, model: model)
      failure.file = location?.companion(of: program.channel.request.path)
      return failure
    }
    switch error {
    case .fault(let fault): return .evaluation(fault, in: "the specification fails before its first step", model: model)
    case .typeFault(let type, let fault):
      // A type that the library rejects is a mistake in the specification's source, whereas a trap is an evaluation
      // error.
      return .evaluation(
        fault, in: "\(type) fails", model: model, status: fault.isTrap ? .evaluationError : .notASpecification)
    case .assumption(_, let location): return refusal(.assumption, at: location)
    case .group(_, _, _, let location), .tooManyInstances(_, let location), .action(_, let location, _),
      .duplicateName(_, let location), .formula(_, let location, _):
      return refusal(.notASpecification, at: location)
    case .noSuchFault:
      return subject.faults == nil
        ? refusal(.notASpecification, at: model.location) : .usage("--faults: \(error)")
    case .noSuchAction, .noSuchProperty, .nothingInterchangeable: return refusal(.notASpecification, at: model.location)
    case .constant: return refusal(.usage)
    default: return refusal(.notASpecification)
    }
  }
}

extension TransitionSystem {
  /// Throws if the system has random draws, rates or Swift collections, which cannot be translated into formulas.
  @discardableResult func translatable(for use: String) throws(Event.Failure) -> Self {
    if hasChance { throw .usage("\(use): random draws and rates cannot be translated into formulas") }
    if fixedInputs.contains(.fixedRandomNumbers) {
      throw .usage("\(use): a model that accepts fixed random numbers cannot be translated into formulas")
    }
    try requireBoundedTypes(for: use)
    return self
  }

  func requireBoundedTypes(for use: String) throws(Event.Failure) {
    if let demand = demandForBoundedTypes { throw .usage("\(use): \(demand); see distcheck help draft-to-proof") }
  }

  var isTranslatable: Bool { !hasChance && !hasPooledValues && !fixedInputs.contains(.fixedRandomNumbers) }
}
