import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting

extension Event.Failure {
  init(
    status: Status, message: String, model: String? = nil, isInSpecification: Bool = false, line: Int? = nil,
    fault: String? = nil, frames: [UInt64] = []
  ) {
    self.init(
      code: status.rawValue, message: message, model: model, isInSpecification: isInSpecification, line: line,
      fault: fault, frames: frames)
  }

  /// Something about the specification, or about one of its models.
  static func specification(
    _ status: Status, _ message: String, line: Int? = nil, model: Model? = nil
  ) -> Event.Failure {
    Event.Failure(status: status, message: message, model: model?.name, isInSpecification: true, line: line)
  }

  /// The specification's code failed.
  static func fault(
    _ fault: SpecificationFault, in context: String, model: Model? = nil, status: Status = .specificationFault
  ) -> Event.Failure {
    Event.Failure(
      status: status, message: "\(context): ", model: model?.name, isInSpecification: true, fault: fault.message,
      frames: fault.frames)
  }
}

// Everything before the search that runs code of the specification: a failure there is an error with a message, too.
extension Program {
  func models() throws(Event.Failure) -> [(entry: SpecificationProgram.Entry, model: Model)] {
    var all: [(SpecificationProgram.Entry, Model)] = []
    do {
      try catchingFaults { for entry in entries { all += entry.models().map { (entry, $0) } } }
    } catch { throw .fault(error, in: "the list of models fails") }
    var known: Set<[String]> = []
    for (entry, model) in all where !known.insert([entry.name, model.name]).inserted {
      throw .specification(.notASpecification, "\(entry.name) has two models named \"\(model.name)\"")
    }
    return all
  }

  func list(_ models: [(entry: SpecificationProgram.Entry, model: Model)]) {
    // After a fault no more of the specification's code is run: it may have been left in the midst of something.
    var failure: Event.Failure?
    for (index, (entry, model)) in models.enumerated() {
      var constants: [(name: String, value: Value)] = []
      if failure == nil {
        do {
          try catchingFaults { constants = model.constants }
        } catch { failure = .fault(error, in: "its constants cannot be shown", model: model) }
      }
      let sizes = zip(entry.sizeNames, model.sizes).map { JSON.Member(key: $0, value: .integer($1)) }
      var description = Event.ModelDescription(
        index: index, name: model.name, specification: entry.name, sizes: .object(sizes),
        constants: .object(constants.map { JSON.Member(key: $0.name, value: JSON($0.value)) }),
        expectation: model.expectation.outcome.description, isSymmetric: model.isSymmetric,
        isNightly: model.isNightly, failure: failure)
      if failure == nil { ignoringFaults { description.traits = model.traits(specification: entry.name) } }
      description.isScenario = model.script != nil
      channel.send(.model(description))
    }
  }

  /// The model with the constants that are asked for.
  func configured(
    _ model: Model, of entry: SpecificationProgram.Entry, _ constants: [Request.Constant]
  ) throws(Event.Failure) -> Model {
    let settings = constants.map { (name: $0.name, text: $0.text) }
    if entry.resize == nil && settings.isEmpty { return model }
    let result: Result<Model, ConstantError>
    do {
      result = try resultCatchingFaults { () throws(ConstantError) in
        let resized = entry.resize?(model) ?? model
        return settings.isEmpty ? resized : try resized.setting(settings)
      }
    } catch { throw .fault(error, in: "its constants fail with these sizes", model: model) }
    do {
      return try result.get()
    } catch {
      guard error.reason == ConstantError.noSuchConstant else {
        throw Event.Failure(status: .usage, message: "-D \(error.name): \(error.reason)")
      }
      let names = entry.sizeNames + StoredProperty.all(of: model.type).map(\.name)
      let list = names.isEmpty ? "it has none" : "it has \(names.joined(separator: ", "))"
      throw Event.Failure(status: .usage, message: "\(entry.name) has no constant \"\(error.name)\": \(list)")
    }
  }

  func lower(_ model: Model, of entry: SpecificationProgram.Entry) throws(Event.Failure) -> TransitionSystem {
    channel.send(.began(.start))
    var system: TransitionSystem
    var declaration: String?
    do { system = try model.lowered() } catch { throw failure(error, of: model) }
    ignoringFaults { [constants = system.constants] in declaration = model.declaration(with: constants) }
    (system.declaration, system.modifiers) = (declaration, model.modifiers)
    system.constants =
      zip(entry.sizeNames, model.sizes).map { (name: $0, value: .integer($1)) } + system.constants
    try chooseViews(of: &system, entry)
    if case .explore = request.task { return system }
    return try started(system, of: model)
  }

  /// Leaves out what traces are not to show.
  private func chooseViews(
    of system: inout TransitionSystem, _ entry: SpecificationProgram.Entry
  ) throws(Event.Failure) {
    guard let wanted = request.task.subject?.shownValues else { return }
    let names = system.views.map(\.name)
    for name in wanted where !names.contains(name) {
      throw Event.Failure(
        status: .usage,
        message: names.isEmpty
          ? "--show \(name): \(entry.name) declares no values with Show"
          : "--show \(name): \(entry.name) shows no such value; there are \(names.map { "\"\($0)\"" }.joined(separator: ", "))"
      )
    }
    system.views.removeAll { !wanted.contains($0.name) }
  }

  func failure(_ error: SpecificationError, of model: Model) -> Event.Failure {
    func refusal(_ status: Status, at location: SourceLocation? = nil) -> Event.Failure {
      // The line is told as one of the specification's own file.
      let file = self.request.path.split(separator: "/").last
      let line = location.flatMap { $0.file.split(separator: "/").last == file ? $0.line : nil }
      return .specification(status, "\(error)", line: line, model: model)
    }
    switch error {
    case .fault(let fault): return .fault(fault, in: "the specification fails before its first step", model: model)
    case .typeFault(let type, let fault):
      // What the library's own types refuse is wrong as it is written; everything else has failed while running.
      return .fault(
        fault, in: "\(type) fails", model: model, status: fault.isTrap ? .specificationFault : .notASpecification)
    case .assumption(_, let location): return refusal(.assumption, at: location)
    case .group(_, _, _, let location), .tooManyInstances(_, let location), .action(_, let location, _),
      .duplicateName(_, let location), .formula(_, let location, _):
      return refusal(.notASpecification, at: location)
    case .noSuchFault:
      return request.task.subject?.faults == nil
        ? refusal(.notASpecification, at: model.location) : Event.Failure(status: .usage, message: "--faults: \(error)")
    case .noSuchAction, .noSuchProperty, .nothingInterchangeable: return refusal(.notASpecification, at: model.location)
    case .constant: return refusal(.usage)
    default: return refusal(.notASpecification)
    }
  }
}

extension Model {
  /// Names and values of the stored constants.
  fileprivate var constants: [(name: String, value: Value)] {
    var constants: [(name: String, value: Value)] = []
    given { given in constants = Constant.all(of: type).map { ($0.name, $0.value(in: given)) } }
    return constants
  }
}
