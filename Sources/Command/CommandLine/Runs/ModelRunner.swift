import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import Foundation

struct ModelRunner: Sendable {
  let builds: Builds
  /// The build that handles requests, unless the caller asks for another.
  private(set) var kind: Build.Kind
  /// A fault budget that overrides the models' own budgets.
  var faults: String?
  /// The names of the `Show` values that traces should include. If this is empty, traces include them all.
  private let shownValues: [String]

  /// The scenario or replay token whose last state the models start from.
  private let start: String?

  /// Whether a model declared with `small:` may run without specialised code, as long as its settings are not
  /// overridden. Unspecialised code is slow, and cannot be analysed.
  private let acceptsGenericCode: Bool

  /// The type of model that has an optimised build of its own, such as `Raft<3>`. The other types share a second build,
  /// which is compiled only if needed. If this is nil, one build has all types.
  var firstType: String?
  var mayStopAnywhere: Bool = false

  /// Why the runner has decided against a flat build, if it has.
  private var reasonAgainstFlat: Rewriting?

  typealias Model = Event.ModelDescription

  /// - Parameters:
  ///   - optimization: What the user has asked for.
  ///   - kind: The build that the command needs, whatever the user has asked for.
  ///   - purpose: The option or command that may need an optimised build despite `--optimize never`.
  init(
    _ file: SpecificationFile, optimization: Optimization, kind: Build.Kind? = nil, purpose: String? = nil,
    faults: String? = nil, shownValues: [String] = [], start: String? = nil, acceptsGenericCode: Bool = false
  ) throws(CommandError) {
    builds = try Builds(of: file, optimizesOnlyFor: optimization == .never ? purpose ?? "this command" : nil)
    self.kind = kind ?? (optimization == .never ? .unoptimized : .optimized)
    self.faults = faults
    self.start = start
    self.acceptsGenericCode = acceptsGenericCode
    self.shownValues = shownValues
  }

  func with(_ kind: Build.Kind) -> Self {
    var runner = self
    runner.kind = kind
    return runner
  }

  /// Lets a flat build take the place of the optimised one, if the file allows it. Only searches and simulations can
  /// use flat code.
  ///
  /// - Parameter option: The option that rules this out, if one is given.
  func preferringFlatBuild(unless option: String?) -> Self {
    guard kind == .optimized, let rewriting = builds.rewriting else { return self }
    if let option { return withoutFlatBuild(.unused(because: "of \(option)")) }
    return rewriting.isUsed ? with(.flat) : withoutFlatBuild(rewriting)
  }

  func withoutFlatBuild(_ reason: Rewriting) -> Self {
    var runner = with(.optimized)
    runner.reasonAgainstFlat = reason
    return runner
  }

  /// The runner with the build that an attempt asks for.
  func runner(for attempt: Attempt) -> Self {
    if case .ordinary(let reason) = attempt.build { withoutFlatBuild(.unused(because: reason)) } else { self }
  }

  var runsFlatCode: Bool { kind == .flat && builds.flatFailure == nil }

  /// Why an optimised search does not run flat code. Nil if it does, or if the state has no collections.
  var unusedRewriting: Rewriting? { kind == .unoptimized ? nil : reasonAgainstFlat ?? builds.flatFailure }

  /// Whether an optimised build has to do without the stages that need LLVM's tools.
  var lacksLLVMTools: Bool { kind != .unoptimized && !builds.hasOptimizer }

  var file: SpecificationFile { builds.file }

  var firstBuild: Build { Build(kind, scope: firstType.map(Build.Scope.only) ?? .all) }

  /// The scope of the optimised build that searches a model. Any build can search one that is declared with `small:`.
  func scope(of model: Model) -> Build.Scope {
    firstType.map { model.typeName == $0 || model.isSmall == true ? .only($0) : .allBut($0) } ?? .all
  }

  /// - Parameter limit: The time that the specification may take to list its models.
  func models(limit: Duration? = nil) async throws -> [Model] {
    let program = try await builds.program(firstBuild)
    let models = try await Self.models(of: program) {
      try await ask(program, .list, about: nil, deadline: limit.map { .init(limit: $0) })
    }
    if models.isEmpty {
      throw CommandError(
        .notASpecification, "\(file.path): the specification has no models; add static var models: Models { … }")
    }
    return models
  }

  var cachedModels: [Model]? {
    for kind: Build.Kind in [.optimized, .flat, .unoptimized] {
      if let models = builds.cachedProgram(Build(kind)).flatMap(CacheEntry.models) { return models }
    }
    return nil
  }

  /// Returns a program's cached models, or else the models that `list` reports. A list without failures is cached.
  static func models(of program: URL, list: () async throws -> [Event]) async rethrows -> [Model] {
    if let models = CacheEntry.models(of: program) { return models.withResemblances.withSmallerModels }
    let models = try await list().compactMap { event -> Model? in
      if case .model(let model) = event { model } else { nil }
    }
    if isFlawless(models) { CacheEntry.keep(models, of: program) }
    return models.withResemblances.withSmallerModels
  }

  static func isFlawless(_ models: [Model]) -> Bool { !models.isEmpty && models.allSatisfy { $0.failure == nil } }

  /// The models with the given names. Without names, this returns all models, or only the first if constants are set.
  func choose(from all: [Model], named names: [String], setsConstants: Bool) throws -> [Model] {
    for name in names where !all.contains(where: { $0.isSelected(by: name) }) {
      let others = all.map { "\"\($0.name)\"" }.joined(separator: ", ")
      throw CommandError(.usage, "\(file.path): there is no model named \"\(name)\"; the models are \(others)")
    }
    if !names.isEmpty { return all.filter { names.contains(where: $0.isSelected) } }
    return setsConstants ? [all[0]] : all
  }

  // MARK: Running

  func configure(
    _ model: Model, _ values: ConstantValues, _ kind: Build.Kind? = nil, _ manner: Builds.Manner = .shown
  ) async throws -> CompiledModel {
    var sizes = model.sizes.members.compactMap(\.value.integer)
    let capacity = try networkCapacity(in: values)
    let constants = values.filter { capacity == nil || $0.name != UnboundedNetworks.constant }
    var subject = Request.Subject(
      model: model.index, name: model.name, faults: faults, shownValues: shownValues.isEmpty ? nil : shownValues,
      isChanged: !constants.isEmpty || faults != nil || start != nil)
    subject.start = start
    subject.mayStopAnywhere = mayStopAnywhere

    for (name, value) in constants {
      if model.isResizable != false, let index = model.sizes.members.firstIndex(where: { $0.key == name }) {
        guard let size = Int(value) else { throw CommandError(.usage, "-D \(name): \"\(value)\" is not an integer") }
        guard (0...65_535).contains(size) else { throw CommandError(.usage, "-D \(name): \(size) is not in 0...65535") }
        sizes[index] = size
      } else {
        subject.constants.append(Request.Constant(name: name, text: value))
      }
    }

    let kind = kind ?? self.kind
    let lacksOwnCode = model.isSmall == true && model.isResizable != false && kind != .unoptimized
    let needsOwnBuild =
      sizes != model.sizes.members.compactMap(\.value.integer)
      || lacksOwnCode && (subject.isChanged || !acceptsGenericCode)
    let build = Build(
      kind, scope: scope(of: model), sizes: needsOwnBuild ? Build.Sizes(of: model.specification, sizes) : nil,
      networkCapacity: capacity)
    let program = try await builds.program(build, manner)
    return CompiledModel(runner: self, model: model, values: values, program: program, subject: subject)
  }

  /// Sends a task to a program, shows its progress, and returns the events of its answer.
  ///
  /// - Throws: `CommandError` if the program reports a failure, or does not finish. `Attempt.Reason` if the program asks
  ///   for another attempt.
  func ask(
    _ program: URL, _ task: Request.Task, about model: Model?, deadline: SpecificationProcess.Deadline? = nil,
    progress: @escaping (Event) -> String = { _ in "" }
  ) async throws -> [Event] {
    if case .prove = task { precondition(file.isForProofs, "a proof needs a build that includes the lemmas") }

    let subject = "\(file.path)\(model.map { ": \($0.name)" } ?? "")"
    let process = SpecificationProcess(program: program, subject: subject)
    let answer = try await process.run(file.path, task, deadline: deadline) { event in
      ProgressLine.show(progress(event))
    }
    ProgressLine.clear()

    for case .failed(let failure) in answer.events {
      if let retry = failure.retry { throw Attempt.Reason(retry, because: failure.message) }
      throw await error(failure, program)
    }
    switch answer.ending {
    case .done: return answer.events
    case .interrupted(during: .models), .interrupted(during: .start):
      throw CommandError(.inconclusive, "\(subject): interrupted")
    case .outOfTime(during: .models):
      if case .sizes = task {
        throw CommandError(
          .inconclusive,
          "\(subject): stopped while reading the log to find the sizes; set them with -D to skip this step")
      }
      throw CommandError(.inconclusive, "\(subject): stopped while the list of models was being computed")
    case .outOfTime(during: .start):
      var error = CommandError(
        .inconclusive, "\(subject): stopped while assumptions and initial states were being computed")
      error.isOutOfTime = true
      throw error
    case .outOfTime(during: .search), .interrupted(during: .search):
      throw CommandError(
        .inconclusive, "\(subject): stopped while a guard, effect or property was still running")
    }
  }

  /// Sends a task to a program, and returns its events and output. Returns nil if anything goes wrong, so that the
  /// caller can fall back on another build.
  func tryAsking(_ program: URL, _ task: Request.Task, within limit: Duration) async -> (
    events: [Event], printed: String
  )? {
    let process = SpecificationProcess(program: program, subject: file.path, role: .disposable)
    let answer = try? await process.run(file.path, task, deadline: .init(limit: limit, grace: .zero))
    return answer.flatMap { $0.ending == .done ? ($0.events, $0.printed) : nil }
  }

  func error(_ failure: Event.Failure, _ program: URL) async -> CommandError {
    if failure.retry == .cannotUseFlatCode || failure.retry == .flatCodeHasFailed {
      return AttemptPlan.failure(of: file.path, failure.message)
    }

    // A line in a file of the library would not help the user.
    let companion = companions.path(ofFailing: failure.file)
    let line = failure.file != nil && companion == nil ? nil : failure.line
    var fault = Report.Fault(message: failure.fault ?? "", line: line, frames: failure.frames)
    fault.file = companion
    fault.origin = failure.origin
    fault = await locate(fault, in: program)

    let path = fault.file ?? file.path
    let location = failure.isInSpecification ? "\(path)\(fault.line.map { ":\($0)" } ?? ""): " : ""
    let model = failure.model.map { "model \"\($0)\": " } ?? ""
    let reason = failure.message + fault.message
    var error = CommandError(
      Status(rawValue: failure.code) ?? .internalError, location + model + reason, reason: location + reason)
    error.place = failure.isInSpecification ? fault.line.map { (path, $0) } : nil
    error.details = failure.details ?? []
    error.isAboutCheckpoint = failure.isAboutCheckpoint ?? false
    return error
  }

  /// Finds the exact line of an evaluation error. If the optimiser has merged several checks of an effect, there is no
  /// exact line, and the error keeps the line of its action.
  func locate(_ fault: Report.Fault, in program: URL) async -> Report.Fault {
    var located = fault
    located.line = nil
    located = await symbolizer.locate(located, in: program, of: file)
    if located.line == nil { located = fault }
    located.origin = nil
    located.file = located.file.map { $0.hasPrefix("/") ? Symbolizer.shortened($0) : $0 }
    let advice = UnboundedNetworks.advice(forFull: fault.capacityOfFullNetwork, in: file)
    located.message += advice
    // The type of an `UnboundedNetwork` has no capacity that a hint could raise.
    if !advice.isEmpty { located.capacityError = nil }
    return located
  }

  var companions: CompanionPaths { CompanionPaths(file.sources.dropFirst().map(\.path)) }

  /// Finds the source lines of an optimised build's allocations. An unoptimised build allocates everywhere, so none are
  /// reported for it.
  func locate(_ allocations: [Report.Allocation], in program: URL) async -> [Report.Allocation] {
    kind == .unoptimized ? [] : await symbolizer.locate(allocations, in: program, of: file)
  }

  private var symbolizer: Symbolizer { builds.symbolizer }

  // MARK: Text

  /// The command that replays a token in a model. The command names the model unless it would be the first to accept
  /// the token anyway.
  ///
  /// - Parameter model: Nil if the token comes from no listed model.
  func replayCommand(_ model: Model?, _ constants: [String], _ companions: [String], _ token: String) -> String {
    // A scenario's steps can be run in any model.
    let isNamed = start != nil || model?.needsNameInReplay(setsConstants: !constants.isEmpty) == true
    let beginning: KeyValuePairs<String, String?> = ["--from": start, "--model": isNamed ? model?.selector : nil]
    // A value that begins with a dash has to be joined to its option.
    let options = beginning.compactMap { name, value in
      value.map { name + ($0.utf8.first == UInt8(ascii: "-") ? "=" : " ") + $0.shellWord }
    }
    return
      (["distcheck", file.path.shellPath] + companions.map { "--with \($0.shellPath)" }
      + constants.map { "-D \($0.shellWord)" } + options + ["--replay", token]).joined(separator: " ")
  }
}

/// A model with its constants, in one build of its file.
struct CompiledModel: Sendable {
  let runner: ModelRunner
  let model: ModelRunner.Model
  let values: ConstantValues
  let program: URL
  let subject: Request.Subject

  var title: String { "\(runner.file.path): \(model.name)" }

  func built(_ kind: Build.Kind, _ manner: Builds.Manner = .shown) async throws -> CompiledModel {
    try await runner.with(kind).configure(model, values, kind, manner)
  }

  func code(_ manner: Builds.Manner = .shown) async throws -> String {
    try await built(.ir, manner).program.path
  }

  func ask(
    _ task: Request.Task, deadline: SpecificationProcess.Deadline? = nil,
    progress: @escaping (Event) -> String = { _ in "" }
  ) async throws -> [Event] {
    try await runner.ask(program, task, about: model, deadline: deadline, progress: progress)
  }

  /// Gives an evaluation error its line and its reason. If optimised code has trapped, and the debug information does
  /// not say why, the unoptimised build replays the trace.
  func explain(_ fault: Report.Fault) async -> Report.Fault {
    var fault = await runner.locate(fault, in: program)
    if fault.lacksReason, runner.kind != .unoptimized, let token = fault.trace?.token,
      let plain = try? await built(.unoptimized),
      let answer = await runner.tryAsking(plain.program, .replay(plain.subject, token: token), within: .seconds(10)),
      case .replayed(let replay)? = answer.events.last, let reason = replay.fault
    {
      fault.message = reason
    }
    fault.lacksReason = false
    return fault
  }

  /// Runs an analysis alongside a search, and returns false if it was interrupted.
  func analyze(_ task: Request.Task, role: ChildProcess.Role) async throws -> Bool {
    let process = SpecificationProcess(program: program, subject: title, role: role)
    let answer = try await process.run(runner.file.path, task)
    for case .failed(let failure) in answer.events { throw await runner.error(failure, program) }
    return answer.ending == .done
  }
}

extension CacheEntry {
  /// The path of a file next to the program that caches information about one model with its constants.
  static func file(_ prefix: String, about compiled: CompiledModel, _ more: String? = nil) -> URL {
    let subject = compiled.subject
    let parts = ["\(subject.model)"] + subject.constants.map { "\($0.name)=\($0.text)" } + [more].compactMap { $0 }
    return compiled.program.deletingLastPathComponent().appending(
      path: prefix + Checksum.name(of: parts.joined(separator: "\n")))
  }
}
