import DistCheckKernel

/// A protocol as an explicit transition system: its states, the states in which it begins, its steps, and its
/// properties.
///
/// ```swift
/// struct TwoPhaseCommit<let resourceManagers: Int>: Specification {
///   struct State { … }
///   var initial: Initial<State> { State() }
///   var actions: Actions<State> { Action("RMPrepare", …) … }
///   var properties: Properties<State> { Always("consistent") { s in … } }
///   static var models: Models { Model("three", TwoPhaseCommit<3>()) }
/// }
/// ```
/// A constant that gives a size is an integer generic parameter. Any other constant is a stored property: a variable
/// with a default.
public protocol Specification {
  /// The type of the system's state. It is a struct of value types, and holds everything that affects future steps.
  associatedtype State

  /// Creates the specification with the default values of its constants.
  init()

  /// Conditions that the constants have to satisfy for the specification to make sense. None by default.
  @AssumptionsBuilder var assumptions: Assumptions { get }

  /// The states in which the system can begin.
  @InitialBuilder<State> var initial: Initial<State> { get }

  /// The actions, which describe the steps that the system can take.
  @ActionsBuilder<State> var actions: Actions<State> { get }

  /// The properties to check. None by default. Deadlocks are reported even without any.
  @PropertiesBuilder<State> var properties: Properties<State> { get }

  /// The state constraint: a state outside it is checked against the properties, but neither counted nor explored
  /// further. No state is outside by default.
  func constraint(_ state: State) -> Bool

  /// Whether the system may legitimately stop in this state. The default is false, which makes every state without a
  /// successor a deadlock.
  func mayStop(_ state: State) -> Bool

  /// The identity types whose values can be swapped without changing the behaviour, one type per line. None by default.
  @InterchangeableBuilder var interchangeable: Interchangeable { get }

  /// The models to check: instances of the specification that hold, and others that must fail.
  @ModelsBuilder static var models: Models { get }
}

extension Specification {
  @inlinable @inline(__always)
  public var assumptions: Assumptions { [] }
  @inlinable @inline(__always)
  public var properties: Properties<State> { [] }
  @inlinable @inline(__always)
  public func constraint(_ state: State) -> Bool { true }
  @inlinable @inline(__always)
  public func mayStop(_ state: State) -> Bool { false }
  public var interchangeable: Interchangeable { Interchangeable([]) }
  public static var models: Models { [] }
}

extension Specification where State: Variables {
  /// The state in which every field has its default.
  @inlinable @inline(__always)
  public var initial: Initial<State> { [State()] }
}

/// The initial states of a specification. If there are several, write one per line, or use a loop.
public typealias Initial<State> = [State]

/// Builds the list of a specification's initial states.
@resultBuilder
public enum InitialBuilder<State> {
  public static func buildExpression(_ state: State) -> [State] { [state] }
  public static func buildExpression(_ states: [State]) -> [State] { states }
  /// Allows a statement, such as one that changes a state before it is listed as an initial state.
  public static func buildExpression(_ statement: Void) -> [State] { [] }
  public static func buildBlock(_ parts: [State]...) -> [State] { parts.flatMap { $0 } }
  public static func buildOptional(_ part: [State]?) -> [State] { part ?? [] }
  public static func buildEither(first: [State]) -> [State] { first }
  public static func buildEither(second: [State]) -> [State] { second }
  public static func buildArray(_ parts: [[State]]) -> [State] { parts.flatMap { $0 } }
}
