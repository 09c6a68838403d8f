import DistCheckConformance
import DistCheckKernel
import DistCheckLogs

/// The parameters that a mapping lets take any value of their type.
struct OpenParameters {
  /// For each action, the positions of its open parameters.
  private var positions: [[Int]]
  private let names: [String]
  private(set) var isEmpty: Bool = true
  /// Why a mismatch may be due to the values that the specification lists for an open parameter.
  private(set) var doubt: String?

  /// Makes the system's actions take their arguments from the log.
  init(_ declared: [String: [Int]], in system: inout TransitionSystem) throws(LogFailure) {
    names = system.actions.map(\.name)
    positions = names.map { _ in [] }
    for (name, wanted) in declared.sorted(by: { $0.key < $1.key }) {
      guard let index = names.firstIndex(of: name) else {
        throw Self.failure("there is no action \"\(name)\"; the specification has \(names.joined(separator: ", "))")
      }
      for position in Set(wanted).sorted() where try Self.needsOpening(position, of: system.actions[index]) {
        positions[index].append(position)
      }
      if !positions[index].isEmpty { isEmpty = false }
    }

    for (index, action) in system.actions.enumerated() where action.canTakeLoggedInstances {
      guard !positions[index].isEmpty || action.domains?.chosen?.substitute != nil else { continue }
      system.actions[index] = action.takingLoggedInstances(openParameters: Set(positions[index]))
    }
  }

  /// Returns false for a parameter that ranges over its whole type anyway.
  private static func needsOpening(_ position: Int, of action: ActionTable) throws(LogFailure) -> Bool {
    let parameter = "parameter \(position) of \(action.name)"
    guard action.parameterTypes.indices.contains(position) else {
      throw failure("there is no \(parameter); parameters are numbered from 0")
    }
    if case .ordinals = action.identity { return false }
    guard action.outcomes == nil else { throw failure("\(action.name) draws random values, so it cannot be opened") }
    guard let domain = action.domains?.constants.dropFirst(position).first,
      domain.count == 0 || domain.substitute != nil
    else { throw failure("\(parameter) cannot be opened, because it is not a `for:` parameter of an Action") }

    guard domain.count > 0 else { throw failure("the specification must list at least one value for \(parameter)") }
    guard action.canTakeLoggedInstances else {
      throw failure("\(action.name) has too many instances; list only a few values for its open parameters")
    }
    return true
  }

  private static func failure(_ reason: String) -> LogFailure {
    .mapping("openParameters: \(reason)", at: LogError(""))
  }

  mutating func note(hidden actions: [Int]) {
    guard let action = actions.first(where: { !positions[$0].isEmpty }) else { return }
    doubt = "\(names[action]) is hidden, so only the values that the specification lists were tried for its parameters"
  }

  mutating func note(_ observation: Observation, in record: LogRecord) {
    guard doubt == nil else { return }
    for step in observation.alternatives.isEmpty ? [StepPattern(action: nil)] : Array(observation.alternatives.joined())
    {
      for action in step.action.map({ $0..<$0 + 1 }) ?? names.indices {
        let unknown = positions[action].first { step.arguments.dropFirst($0).first ?? .unknown == .unknown }
        guard let unknown else { continue }
        return doubt =
          "\(record.file):\(record.line) gives no value for the open parameter \(unknown) of \(names[action]), "
          + "so only the values that the specification lists were tried"
      }
    }
  }

  /// A sentence for the report, unless no parameter is open.
  func notes(_ system: TransitionSystem) -> [String] {
    let parameters = positions.enumerated().flatMap { action, open in
      open.map { "parameter \($0) of \(names[action]) (\(system.actions[action].parameterTypes[$0]))" }
    }
    return isEmpty ? [] : ["open parameters, which take any value from the log: \(parameters.joined(separator: ", "))"]
  }
}
