import DistCheckKernel

/// The type-erased meaning of one log line: the steps that it may correspond to, and the state values that it reports.
/// Everything else is unconstrained.
@usableFromInline
package struct Observation {
  /// The sequences of steps that the line may correspond to. An empty sequence means no step at all. If there are no
  /// alternatives, the line stands for one step of any action.
  @usableFromInline package var alternatives: [[StepPattern]] = []
  /// The logged fields of the states before the first step and after the last one.
  @usableFromInline package var fields: [StateField] = []
  /// The logged fields of parameters. Each applies to every step that has a parameter of its type.
  @usableFromInline package var parameters: [ParameterField] = []
  /// The node that takes the step, in the form of an argument. If the line is rejected, the report shows steps of the
  /// same node.
  @usableFromInline package var actor: (() -> Value)?

  @usableFromInline
  package init() {}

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

  @usableFromInline
  package mutating func removeAll() {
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
@usableFromInline
package struct StepPattern {
  /// The index of the action in the specification, or nil for any action.
  @usableFromInline package var action: Int?
  /// The leading arguments of the action. Any further arguments can have any value.
  @usableFromInline package var arguments: [Argument]
  /// An optional extra test that a matching step must pass. It receives the state before the step.
  package var admits: ((UnsafePointer<UInt64>, Path.Choice) -> Bool)?
  /// Whether the pattern only serves a hint, so that it need not match the steps of actions with very many instances.
  var isGuess: Bool = false

  @usableFromInline
  package enum Argument: Hashable {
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

  @usableFromInline
  package init(action: Int?, arguments: [Argument] = []) {
    self.action = action
    self.arguments = arguments
  }

  static var any: StepPattern { StepPattern(action: nil) }
}

/// A value that a line reports about the states before and after its steps.
@usableFromInline
package struct StateField {
  /// The name that the mapping gives the field, such as `term of node 3`.
  @usableFromInline package var name: String
  /// Whether the field describes the state before the step.
  @usableFromInline package var isBefore: Bool
  private let answer: (Question) -> Answer

  /// A query about a logged field. A single closure handles all queries, to avoid allocating several closures for every
  /// log line.
  @usableFromInline
  package enum Question {
    case agreement(before: UnsafeRawPointer, after: UnsafeRawPointer)
    /// Asks for the field's value in the log.
    case logged
    /// Asks for the field's value in the specification.
    case specified(before: UnsafeRawPointer, after: UnsafeRawPointer)
  }

  @usableFromInline
  package enum Answer {
    case agrees(Bool)
    case text(String)
  }

  @usableFromInline
  package init(name: String, isBefore: Bool, _ answer: @escaping (Question) -> Answer) {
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
@usableFromInline
package struct ParameterField {
  @usableFromInline package var name: String
  /// The type of the parameters to which the field applies.
  @usableFromInline package var type: Any.Type
  /// If it is set, the field applies only to the parameter with this index.
  package var position: Int?
  /// Whether a parameter agrees with the log. The parameter is given as the bytes that `InstanceIdentity` writes.
  @usableFromInline package var agrees: (_ bytes: UnsafeRawPointer) -> Bool
  @usableFromInline package var logged: () -> String
  @usableFromInline package var specified: (_ bytes: UnsafeRawPointer) -> String

  @usableFromInline
  package init(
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
package struct HiddenSteps {
  /// The indices of the actions that can happen without being logged.
  package var actions: [Int]
  /// The maximum number of hidden steps between two lines.
  package var limit: Int

  package init(actions: [Int] = [], limit: Int = 0) {
    self.actions = actions
    self.limit = limit
  }
}
