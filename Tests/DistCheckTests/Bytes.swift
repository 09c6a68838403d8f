import DistCheck
import DistCheckConformance
import DistCheckKernel
import Testing

func bytes<T: BitwiseCopyable>(of value: T) -> [UInt8] { withUnsafeBytes(of: value) { Array($0) } }

/// Decodes a value using the layout of its type.
func read<T: BitwiseCopyable>(_ value: T) throws -> Value {
  let layout = try Layout.of(T.self)
  return withUnsafeBytes(of: value) { layout.value(at: $0.baseAddress!) }
}

/// Prints a value using the layout of its type.
func text<T: BitwiseCopyable>(_ value: T) throws -> String { try read(value).description }

/// Expects an evaluation error with this message.
///
/// A failure jumps out of `body`, so `body` may change only its own variables.
func expectFault(
  _ message: String, sourceLocation: Testing.SourceLocation = #_sourceLocation, _ body: @escaping () -> Void
) {
  do throws(EvaluationError) {
    try catchingTraps(body)
    Issue.record("nothing failed: \(message)", sourceLocation: sourceLocation)
  } catch {
    #expect(error.message == message, sourceLocation: sourceLocation)
    #expect(!error.isTrap, sourceLocation: sourceLocation)
  }
}

/// A specification that a test assembles inline. It may stop in any state.
struct Sketch<State: BitwiseCopyable>: Specification {
  var initial: Initial<State>
  var actions: Actions<State>
  var properties: Properties<State>

  init() { self.init(actions: {}) }

  init(
    _ initial: State..., @ActionsBuilder<State> actions: () -> Actions<State>,
    @PropertiesBuilder<State> properties: () -> Properties<State> = { [] }
  ) {
    self.init(all: initial, actions: actions, properties: properties)
  }

  init(
    all initial: [State], @ActionsBuilder<State> actions: () -> Actions<State>,
    @PropertiesBuilder<State> properties: () -> Properties<State> = { [] }
  ) {
    self.initial = initial
    self.actions = actions()
    self.properties = properties()
  }

  func mayStop(_ state: borrowing State) -> Bool { true }
}

enum Node {}
typealias Three = ID<Node, 3>
enum Color: Enumeration { case red, green, blue }
