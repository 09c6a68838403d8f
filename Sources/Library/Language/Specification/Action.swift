import DistCheckKernel

/// A guarded action. In any state in which the guard is true, the effect may happen as one atomic step.
///
/// ```swift
/// Action("RMPrepare", for: RM.self) { s, rm in
///   s.phase[rm] == .working
/// } then: { s, rm in
///   s.phase[rm] = .prepared
/// }
/// ```
/// An action without a guard is always enabled: `Action("Reset") { s in s.count = 0 }`.
///
/// Every choice is a parameter, and the action has an instance for each combination of parameter values. Instances are
/// numbered so that the first parameter changes fastest. Parameters range over finite types (`for:`), over the elements
/// of a container in the state (`each:`), or over the messages that can be received (`receiving:`). Up to three
/// `for:` parameters can be followed by one or two `each:`, whose closures take the state and the earlier parameters.
///
/// `fairness:` says that the action cannot be postponed forever. It applies to the action as a whole (`.weak`) or to
/// each instance (`.weak.each`); see ``Fairness``. Only temporal properties such as `Eventually` depend on it.
///
/// A failure in the protocol's environment is an action too, and is marked as a fault with `fault: .crash` or another
/// ``FaultKind``. Traces and coverage show the mark. A model or the command line sets the fault budget; see
/// ``Model/faults(_:)``.
///
/// An enabled instance whose effect changes nothing is still a step, and counts as a generated state, as in TLC.
@frozen
public struct Action<State> {
  @usableFromInline var table: ActionTable
  @usableFromInline var declaration: ActionDeclaration?

  @inlinable @inline(__always)
  init(table: ActionTable, declaration: ActionDeclaration? = nil) {
    self.table = table
    self.declaration = declaration
  }

  func with(_ change: (inout ActionTable) -> Void) -> Action {
    var action = self
    change(&action.table)
    return action
  }
}

/// A role or a server in the list of actions. Lowering expands it into ordinary actions.
@usableFromInline
indirect enum ActionDeclaration {
  case role(RoleDeclaration)
  case server(ServiceDeclaration)
}

/// The actions of a specification, in the order of their declaration.
public typealias Actions<State> = [Action<State>]

/// Builds the list of actions. It is not inlined, because it runs only once and would be recompiled for every size of
/// every model.
@resultBuilder
public enum ActionsBuilder<State> {
  public static func buildExpression(_ action: Action<State>) -> Actions<State> { [action] }
  public static func buildExpression(_ actions: Actions<State>) -> Actions<State> { actions }
  public static func buildBlock(_ parts: Actions<State>...) -> Actions<State> { parts.flatMap { $0 } }
  public static func buildOptional(_ part: Actions<State>?) -> Actions<State> { part ?? [] }
  public static func buildEither(first: Actions<State>) -> Actions<State> { first }
  public static func buildEither(second: Actions<State>) -> Actions<State> { second }
  public static func buildArray(_ parts: [Actions<State>]) -> Actions<State> { parts.flatMap { $0 } }
}

/// Describes an action's parameters for reports. The functions that build it are not inlined, because they are needed
/// only for a few steps of a trace, and would be recompiled for every size of every model.
@usableFromInline
struct Parameters {
  let types: [Any.Type]
  /// Returns the reason why these types cannot be the parameters of an action, or nil if they can.
  let flaw: () -> String?
  let counts: () -> [Int]
  let instanceCount: (UnsafeRawPointer) -> Int
  let arguments: (UnsafeRawPointer, Int) -> [Value]

  /// The combinations of values of finite types; the first changes fastest.
  @usableFromInline @inline(never)
  static func finite<each P: Finite>(_ types: repeat (each P).Type) -> Parameters {
    var erased: [any Finite.Type] = []
    for type in repeat (each P).self { erased.append(type) }
    let types = erased
    return Parameters(
      types: types, flaw: { flaw(of: types) }, counts: { types.map { $0.count } },
      instanceCount: { _ in types.reduce(1) { $0 * $1.count } },
      arguments: { _, ordinal in
        var rest = ordinal
        return types.map { type in
          defer { rest /= type.count }
          return type.value(rest % type.count)
        }
      })
  }

  private static func flaw(of types: [any Finite.Type]) -> String? {
    var product = 1
    for type in types {
      do { try type.checkOrdinals() } catch { return error.description }
      let (next, isTooLarge) = product.multipliedReportingOverflow(by: type.count)
      if isTooLarge || next > maxInstances {
        let sizes = types.map { "\($0.count) (\($0))" }.joined(separator: ", ")
        return "it has more than 4,294,967,296 instances, because its parameter types have these sizes: \(sizes)"
      }
      product = next
    }
    return nil
  }
}

extension Finite {
  static func value(_ ordinal: Int) -> Value { Value(describing: Self(uncheckedOrdinal: ordinal)) }
}

extension ActionTable {
  @usableFromInline @inline(never)
  init(
    _ name: String, _ file: String, _ line: Int, _ fairness: Fairness, _ fault: FaultKind?, _ parameters: Parameters,
    expand: @escaping Expand
  ) {
    self.init(
      name: name, location: SourceLocation(file: file, line: line), expand: expand,
      instanceCount: parameters.instanceCount, arguments: parameters.arguments, fairness: fairness, fault: fault,
      identity: .ordinals(parameters: parameters.types.count, counts: parameters.counts),
      parameterTypes: parameters.types, flaw: parameters.flaw)
    self = markingCrashes(parameters)
  }
}
