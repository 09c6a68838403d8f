import DistCheckKernel

/// The type-erased meaning of one log line: the steps that it may correspond to, and the state values that it reports.
/// Everything else is unconstrained.
public struct Observation {
  /// The sequences of steps that the line may correspond to. An empty sequence means no step at all. If there are no
  /// alternatives, the line stands for one step of any action.
  public var alternatives: [[StepPattern]] = []
  /// The logged fields of the states before the first step and after the last one.
  public var fields: [StateField] = []
  /// The logged fields of parameters. Each applies to every step that has a parameter of its type.
  public var parameters: [ParameterField] = []
  /// The node that takes the step, in the form of an argument. If the line is rejected, the report shows steps of the
  /// same node.
  public var actor: (() -> Value)?

  public init() {}

  /// Whether the observation constrains the steps or the state, and so can be checked against the specification.
  @inlinable package var saysSomething: Bool { alternatives.count != 1 || !alternatives[0].isEmpty || !fields.isEmpty }

  /// Whether the mapping left the observation empty. The line then matches one step of any action.
  @inlinable package var isBlank: Bool { alternatives.isEmpty && fields.isEmpty && parameters.isEmpty }

  /// One step of any action, as a guess at what a rejected line should have been.
  static var guess: Observation {
    var observation = Observation()
    observation.alternatives = [[.any]]
    observation.alternatives[0][0].isGuess = true
    return observation
  }

  /// Adds the words of the arguments, whose pooled values must not be freed.
  package func addRoots(to roots: inout [UInt64]) {
    for step in alternatives.joined() {
      for case .bytes(let image) in step.arguments {
        image.withUnsafeBytes { bytes in
          for word in 0..<bytes.count / 8 {
            roots.append(bytes.loadUnaligned(fromByteOffset: 8 * word, as: UInt64.self))
          }
        }
      }
    }
  }

  public mutating func removeAll() {
    alternatives = []
    fields.empty()
    parameters.empty()
    actor = nil
  }
}

extension Array {
  /// Removes all elements, and keeps the capacity only if it is small. Otherwise, each copy-on-write would make the
  /// storage a little larger.
  @inlinable @inline(__always)
  package mutating func empty() { if !isEmpty { removeAll(keepingCapacity: capacity <= 8) } }
}

/// A pattern that matches steps by their action and by any arguments that are known.
public struct StepPattern {
  /// The index of the action in the specification, or nil for any action.
  public var action: Int?
  /// The leading arguments of the action. Any further arguments can have any value.
  public var arguments: [Argument]
  /// An optional extra test that a matching step must pass. It receives the state before the step.
  package var admits: ((UnsafePointer<UInt64>, Path.Choice) -> Bool)?
  /// Whether the pattern only serves a hint, so that it need not match the steps of actions with very many instances.
  var isGuess: Bool = false

  public enum Argument: Hashable {
    case unknown
    /// A value of a finite type, identified by its index among the values of that type.
    case ordinal(Int)
    /// A value of a non-finite type, identified by its bytes. See `InstanceIdentity`.
    case bytes([UInt8])

    /// The bytes that `InstanceIdentity` writes for the value.
    var bytes: InstanceFinder.Argument {
      switch self {
      case .unknown: nil
      case .ordinal(let ordinal): withUnsafeBytes(of: UInt64(ordinal)) { Array($0) }
      case .bytes(let bytes): bytes
      }
    }
  }

  public init(action: Int?, arguments: [Argument] = []) {
    self.action = action
    self.arguments = arguments
  }

  static var any: StepPattern { StepPattern(action: nil) }
}

/// A value that a line reports about the states before and after its steps.
public struct StateField {
  /// The name that the mapping gives the field, such as `term of node 3`.
  public var name: String
  /// Whether the field describes the state before the step.
  public var isBefore: Bool
  private let answer: (Question) -> Answer

  /// A query about a logged field. A single closure handles all queries, to avoid allocating several closures for every
  /// log line.
  public enum Question {
    case agreement(before: UnsafeRawPointer, after: UnsafeRawPointer)
    /// Asks for the field's value in the log.
    case logged
    /// Asks for the field's value in the specification.
    case specified(before: UnsafeRawPointer, after: UnsafeRawPointer)
  }

  public enum Answer {
    case agrees(Bool)
    case text(String)
  }

  public init(name: String, isBefore: Bool, _ answer: @escaping (Question) -> Answer) {
    self.name = name
    self.isBefore = isBefore
    self.answer = answer
  }

  func agrees(_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> Bool {
    if case .agrees(true) = answer(.agreement(before: before, after: after)) { true } else { false }
  }

  func logged() -> String { text(.logged) }

  func specified(_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> String {
    text(.specified(before: before, after: after))
  }

  private func text(_ question: Question) -> String { if case .text(let text) = answer(question) { text } else { "" } }
}

/// A value that a line reports about a parameter, such as a field of the received message.
public struct ParameterField {
  public var name: String
  /// The type of the parameters to which the field applies.
  public var type: Any.Type
  /// If it is set, the field applies only to the parameter with this index.
  package var position: Int?
  /// Whether a parameter agrees with the log. The parameter is given as the bytes that `InstanceIdentity` writes.
  public var agrees: (_ bytes: UnsafeRawPointer) -> Bool
  public var logged: () -> String
  public var specified: (_ bytes: UnsafeRawPointer) -> String

  public init(
    name: String, type: Any.Type, agrees: @escaping (UnsafeRawPointer) -> Bool, logged: @escaping () -> String,
    specified: @escaping (UnsafeRawPointer) -> String
  ) {
    self.name = name
    self.type = type
    self.agrees = agrees
    self.logged = logged
    self.specified = specified
  }

  func applies(to parameter: Int, of type: Any.Type) -> Bool { type == self.type && position ?? parameter == parameter }
}

/// Steps that leave no line in the log.
public struct HiddenSteps {
  /// The indices of the actions that can happen without being logged.
  public var actions: [Int]
  /// The maximum number of hidden steps between two lines.
  public var limit: Int

  public init(actions: [Int] = [], limit: Int = 0) {
    self.actions = actions
    self.limit = limit
  }
}
