import DistCheckConformance
import DistCheckLanguage

/// The meaning of a line of a log, as a ``LogMapping`` describes it.
///
/// ```swift
/// event.is("Receive") // one step of this action, with any message
/// event.parameter("term", is: 3) { (m: Message) in m.term }
/// event.after("commit", is: 6) { s in s.commit[node] }
/// ```
@frozen
public struct LogEvent<Spec: Specification> {
  public typealias State = Spec.State

  @usableFromInline var raw: RawEvent
  @usableFromInline let context: LogContext

  @usableFromInline
  init(_ context: LogContext) {
    raw = RawEvent()
    self.context = context
  }

  // MARK: Steps

  /// Declares that the line corresponds to one step of the named action. Call this several times to allow any one of
  /// several actions.
  ///
  /// The arguments are the first parameters of the action. A `nil` argument is unknown, and so are any further
  /// parameters.
  @inlinable
  public mutating func `is`<each P>(_ action: String, _ arguments: repeat each P) {
    context.beginStep(action)
    repeat context.add(each arguments)
    raw.add(context.endStep())
  }

  // The compiler does not specialise the variadic function above, so the most common calls have their own overloads.

  /// Declares that the line corresponds to one step of the named action.
  @inlinable
  public mutating func `is`(_ action: String) {
    context.beginStep(action)
    raw.add(context.endStep())
  }

  /// Declares that the line corresponds to one step of the named action, with the given first argument.
  @inlinable
  public mutating func `is`<P>(_ action: String, _ argument: P) {
    context.beginStep(action)
    context.add(argument)
    raw.add(context.endStep())
  }

  /// Declares that the line corresponds to a sequence of steps:
  /// `event.is(steps: event.step("UpdateTerm", i), event.step("Receive"))`.
  public mutating func `is`(steps: LogStep...) {
    if steps.count > 1 { context.hasSequences = true }
    raw.observation.alternatives.append(steps.map(\.pattern))
  }

  /// Creates a step to pass to ``is(steps:)``.
  @inlinable
  public func step<each P>(_ action: String, _ arguments: repeat each P) -> LogStep {
    context.beginStep(action)
    repeat context.add(each arguments)
    return LogStep(pattern: context.endStep()[0][0])
  }

  /// Declares that the line only reports the state, without taking a step. If you also name actions, the line matches
  /// either one of them or no step.
  public mutating func isNoStep() { raw.observation.alternatives.append([]) }

  /// Ignores the line.
  public mutating func skip() { raw.isSkipped = true }

  // MARK: Observed values

  /// Requires a logged value to match the specification's state after the step.
  ///
  /// - Parameters:
  ///   - name: The name of the value in a rejection, such as `commit`.
  ///   - value: The value in the log.
  ///   - read: Reads the corresponding value from a state of the specification.
  @inlinable
  public mutating func after<V: Equatable>(
    _ name: String, is value: V, _ read: @escaping (borrowing State) -> V
  ) { shows(name, value, isBefore: false, read) }

  /// Requires a logged value to match the specification's state before the step.
  @inlinable
  public mutating func before<V: Equatable>(
    _ name: String, is value: V, _ read: @escaping (borrowing State) -> V
  ) { shows(name, value, isBefore: true, read) }

  /// `answer` receives states as Swift values, not in encoded form.
  @inlinable @inline(__always)
  mutating func addField(_ name: String, isBefore: Bool, _ answer: @escaping (StateField.Question) -> StateField.Answer)
  {
    raw.observation.fields.append(
      StateField(
        name: name, isBefore: isBefore, context.hasPooledStates ? LogContext.bridged(answer, State.self) : answer))
  }

  @inlinable
  mutating func shows<V: Equatable>(
    _ name: String, _ value: V, isBefore: Bool, _ read: @escaping (borrowing State) -> V
  ) {
    let context = context
    addField(name, isBefore: isBefore) { question in
      switch question {
      case .agreement(let before, let after):
        .agrees(read((isBefore ? before : after).assumingMemoryBound(to: State.self).pointee) == value)
      case .logged: .text(context.text(of: value))
      case .specified(let before, let after):
        .text(context.text(of: read((isBefore ? before : after).assumingMemoryBound(to: State.self).pointee)))
      }
    }
  }

  /// Requires the step to add an element to a set, and to leave the rest of the set unchanged. The element may have
  /// been in the set already.
  @inlinable
  public mutating func adds<E: Finite>(
    _ element: E, to name: String, _ read: @escaping (borrowing State) -> Subset<E>
  ) {
    let context = context
    becomes(name, { "gains \(context.text(of: element))" }, { $0.insert(element) }, read)
  }

  /// Requires the step to remove an element from a set, and to leave the rest of the set unchanged.
  @inlinable
  public mutating func removes<E: Finite>(
    _ element: E, from name: String, _ read: @escaping (borrowing State) -> Subset<E>
  ) {
    let context = context
    becomes(name, { "loses \(context.text(of: element))" }, { $0.remove(element) }, read)
  }

  /// Requires the step to add an element to a `Set`, and to leave the rest of the set unchanged.
  @inlinable @_disfavoredOverload
  public mutating func adds<E>(_ element: E, to name: String, _ read: @escaping (borrowing State) -> Set<E>) {
    let context = context
    becomes(name, { "gains \(context.text(of: element))" }, { $0.insert(element) }, read)
  }

  /// Requires the step to remove an element from a `Set`, and to leave the rest of the set unchanged.
  @inlinable @_disfavoredOverload
  public mutating func removes<E>(_ element: E, from name: String, _ read: @escaping (borrowing State) -> Set<E>) {
    let context = context
    becomes(name, { "loses \(context.text(of: element))" }, { $0.remove(element) }, read)
  }

  /// Requires the set after the step to equal the set before it with `change` applied.
  @inlinable
  mutating func becomes<Members: Equatable>(
    _ name: String, _ logged: @escaping () -> String, _ change: @escaping (inout Members) -> Void,
    _ read: @escaping (borrowing State) -> Members
  ) {
    let context = context
    addField(name, isBefore: false) { question in
      switch question {
      case .agreement(let before, let after):
        var expected = read(before.assumingMemoryBound(to: State.self).pointee)
        change(&expected)
        return .agrees(read(after.assumingMemoryBound(to: State.self).pointee) == expected)
      case .logged: return .text(logged())
      case .specified(let before, let after):
        let old = context.text(of: read(before.assumingMemoryBound(to: State.self).pointee))
        return .text("\(old) became \(context.text(of: read(after.assumingMemoryBound(to: State.self).pointee)))")
      }
    }
  }

  /// Requires a condition to hold between the states before and after the step.
  @inlinable
  public mutating func change(
    _ name: String, _ holds: @escaping (_ before: borrowing State, _ after: borrowing State) -> Bool
  ) {
    addField(name, isBefore: false) { question in
      switch question {
      case .agreement(let before, let after):
        .agrees(
          holds(
            before.assumingMemoryBound(to: State.self).pointee, after.assumingMemoryBound(to: State.self).pointee))
      case .logged: .text("true")
      case .specified: .text("false")
      }
    }
  }

  /// Requires a logged value to match the step's parameter of type `P`, such as the message that is received.
  @inlinable
  public mutating func parameter<P, V: Equatable>(
    _ name: String, is value: V, _ read: @escaping (P) -> V
  ) {
    let context = context
    raw.observation.parameters.append(
      ParameterField(
        name: name, type: P.self, agrees: { bytes in read(LogContext.load(P.self, bytes)) == value },
        logged: { context.text(of: value) },
        specified: { bytes in context.text(of: read(LogContext.load(P.self, bytes))) }))
  }

  /// Names the node that takes the step. If the line is rejected, the report shows steps of the same node.
  public mutating func actor<N: Finite>(_ node: N) {
    let context = context
    raw.observation.actor = { context.value(of: node) }
  }

  // MARK: Order

  /// The process that logged the line. By default, each file is one process. This matters with
  /// ``LogOrder/partial(skew:)``.
  public var process: String? {
    get { raw.process }
    set { raw.process = newValue }
  }

  /// The event's vector clock: for each process, the number of its events that happened before this one, including this
  /// event itself.
  public var clock: [String: Int]? {
    get { raw.clock }
    set { raw.clock = newValue }
  }

  /// The time of the event, in a unit of your choice.
  public var time: Double? {
    get { raw.time }
    set { raw.time = newValue }
  }

  /// Declares that the event sends the message with this id. Any event that receives the message is ordered after it.
  public mutating func sends(_ message: String) { raw.sent.append(message) }

  /// Declares that the event receives the message with this id, and so comes after the event that sends it.
  public mutating func receives(_ message: String) { raw.received.append(message) }
}

/// One step in a sequence of steps that a log line corresponds to. Create it with ``LogEvent/step(_:_:)``.
public struct LogStep {
  @usableFromInline let pattern: StepPattern

  @usableFromInline
  init(pattern: StepPattern) { self.pattern = pattern }
}

/// A `LogEvent` with its types erased.
@usableFromInline
package struct RawEvent {
  @usableFromInline package var observation = Observation()
  var isSkipped = false
  var process: String?
  var clock: [String: Int]?
  var time: Double?
  var sent: [String] = []
  var received: [String] = []

  @usableFromInline
  init() {}

  @usableFromInline
  mutating func add(_ alternatives: [[StepPattern]]) {
    if observation.alternatives.isEmpty {
      observation.alternatives = alternatives
    } else {
      observation.alternatives += alternatives
    }
  }

  mutating func removeAll() {
    observation.removeAll()
    isSkipped = false
    time = nil
    if process != nil || clock != nil {
      process = nil
      clock = nil
    }
    sent.empty()
    received.empty()
  }
}
