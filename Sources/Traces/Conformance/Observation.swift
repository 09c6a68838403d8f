import DistCheckKernel

/// The meaning of one line of a log, with its types erased: which steps it may stand for, and what it shows of the
/// states before and after them. Whatever it does not say is unknown.
public struct Observation {
  /// Each a sequence of steps that the line may stand for; an empty one is no step at all. Without any, the line stands for
  /// one step of any action.
  public var alternatives: [[StepPattern]] = []
  /// The logged fields of the states before the first step and after the last one.
  public var fields: [StateField] = []
  /// The logged fields of parameters. Each applies to every step that has a parameter of its type.
  public var parameters: [ParameterField] = []
  /// Who acts, as arguments show it: steps that name the same are shown when the line is rejected.
  public var actor: (() -> Value)?

  public init() {}

  /// Whether there is something in it that a specification could disagree with.
  @inlinable package var saysSomething: Bool { alternatives.count != 1 || !alternatives[0].isEmpty || !fields.isEmpty }

  /// Whether the mapping has said nothing of the line, which then stands for a step of any action.
  @inlinable package var isBlank: Bool { alternatives.isEmpty && fields.isEmpty && parameters.isEmpty }

  public mutating func removeAll() {
    alternatives = []
    fields.empty()
    parameters.empty()
    actor = nil
  }
}

extension Array {
  /// Keeps a small capacity for the next line. Where the storage is shared, each copy of it would be a little larger.
  @inlinable @inline(__always)
  package mutating func empty() { if !isEmpty { removeAll(keepingCapacity: capacity <= 8) } }
}

/// Instances of an action of which some parameters are known.
public struct StepPattern {
  /// The index of the action in the specification; nil for any.
  public var action: Int?
  /// The first arguments, in their order. The others are unknown.
  public var arguments: [Argument]
  /// A further condition on an enabled instance, in the state before it.
  package var admits: ((UnsafePointer<UInt64>, Path.Choice) -> Bool)?

  public enum Argument: Hashable {
    case unknown
    /// A value of a finite type, by its ordinal.
    case ordinal(Int)
    /// Any other, by its bytes, see `InstanceIdentity`.
    case bytes([UInt8])
  }

  public init(action: Int?, arguments: [Argument] = []) {
    self.action = action
    self.arguments = arguments
  }

  static var any: StepPattern { StepPattern(action: nil) }
}

/// Something that a line shows of the states before and after its steps.
public struct StateField {
  /// As the mapping calls it: `term of node 3`.
  public var name: String
  /// Whether it is known before the step.
  public var isBefore: Bool
  private let answer: (Question) -> Answer

  /// A question about a field. One closure answers all, since each closure would be allocated for every line.
  public enum Question {
    case agreement(before: UnsafeRawPointer, after: UnsafeRawPointer)
    /// Its value in the log.
    case logged
    /// Its value in the specification.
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

/// Something that a line shows of a parameter: a field of the message that is received.
public struct ParameterField {
  public var name: String
  /// Of which parameters it is one: those of this type.
  public var type: Any.Type
  /// Whether it agrees, by the value's bytes as `InstanceIdentity` has them.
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
}

/// Steps that leave no line in the log.
public struct HiddenSteps {
  /// The indices of their actions in the specification.
  public var actions: [Int]
  /// How many there can be between two lines.
  public var limit: Int

  public init(actions: [Int] = [], limit: Int = 0) {
    self.actions = actions
    self.limit = limit
  }
}
