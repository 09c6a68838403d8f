import DistCheckConformance
import DistCheckKernel
import DistCheckLanguage
import DistCheckLogs

/// The tables that a mapping uses while it reads lines: the actions by name, the names of identities, and
/// how finite types are decoded.
@usableFromInline
package final class LogContext {
  let names = LogNameTables()
  @exclusivity(unchecked) private var actions: [Parameters] = []
  private var numbers: [String: Int] = [:]
  /// Whether the tracker stores states in an encoded form (images), which must be decoded to get their Swift values.
  @usableFromInline @exclusivity(unchecked) var hasPooledStates: Bool = false
  /// Whether the mapping has translated any line into a sequence of several steps.
  @exclusivity(unchecked) var hasSequences: Bool = false
  /// The first error in the mapping itself, such as an unknown action name, that occurred on the current line.
  @exclusivity(unchecked) var flaw: String?
  @exclusivity(unchecked) private var layouts: [(type: ObjectIdentifier, layout: KnownLayout)] = []
  /// The step that the mapping is describing: its action (-1 if there is no such action) and its arguments so far.
  @exclusivity(unchecked) private var action = -1
  @exclusivity(unchecked) private var arguments: [StepPattern.Argument] = []

  private final class Parameters {
    let action: String
    let types: [Any.Type]
    /// The number of values of each finite parameter. It is empty if the action has too many steps to cache.
    let counts: [Int]
    /// Cached results of `endStep()`, indexed by the known arguments, so that most lines allocate nothing for their
    /// steps.
    @exclusivity(unchecked) var steps: [[[StepPattern]]]

    init(_ table: ActionTable) {
      action = table.name
      types = table.parameterTypes
      let all =
        if case .ordinals(let parameters, let counts) = table.identity, parameters > 0 { counts() } else { [Int]() }
      counts = all.reduce(1.0) { $0 * Double($1 + 1) } <= 4096 ? all : []
      steps = Array(repeating: [], count: counts.reduce(1) { $0 * ($1 + 1) })
    }
  }

  package init() {}

  func use(_ system: TransitionSystem) {
    hasPooledStates = system.hasPooledValues
    actions = system.actions.map(Parameters.init)
    for (index, action) in system.actions.enumerated() { numbers[action.name] = index }
  }

  func note(_ flaw: String) { if self.flaw == nil { self.flaw = flaw } }

  /// Wraps a function that reads states as Swift values, so that it accepts encoded states (images) instead.
  @usableFromInline
  static func bridged(_ answer: @escaping (StateField.Question) -> StateField.Answer, _ state: Any.Type)
    -> (StateField.Question) -> StateField.Answer
  {
    let codec = ImageCodec.of(state)
    return { question in
      switch question {
      case .logged: answer(question)
      case .agreement(let before, let after):
        codec.withValue(of: before) { before in
          codec.withValue(of: after) { answer(.agreement(before: before, after: $0)) }
        }
      case .specified(let before, let after):
        codec.withValue(of: before) { before in
          codec.withValue(of: after) { answer(.specified(before: before, after: $0)) }
        }
      }
    }
  }

  // MARK: Steps

  @usableFromInline
  func beginStep(_ name: String) {
    while !arguments.isEmpty { arguments.removeLast() }
    // With only a few actions, a linear search is faster than a dictionary lookup.
    action = (actions.count <= 12 ? actions.lastIndex { $0.action == name } : numbers[name]) ?? -1
    guard action < 0 else { return }
    note("there is no action \"\(name)\"; the specification has \(actions.map(\.action).joined(separator: ", "))")
  }

  @inlinable
  func add<P>(_ argument: P) { withUnsafePointer(to: argument) { add($0, P.self) } }

  @usableFromInline
  func add(_ value: UnsafeRawPointer, _ type: Any.Type) {
    if action >= 0 { arguments.append(argument(value, type, argumentKind(type), arguments.count, of: actions[action])) }
  }

  /// Finishes the current step, and returns a list of alternatives that contains only that step.
  @usableFromInline
  func endStep() -> [[StepPattern]] {
    guard action >= 0 else { return [[StepPattern(action: nil)]] }
    while case .unknown? = arguments.last { arguments.removeLast() }
    let parameters = actions[action]
    var key = 0
    var weight = 1
    for position in arguments.indices {
      guard position < parameters.counts.count else { return makeAlternatives() }
      if case .ordinal(let ordinal) = arguments[position] { key += (ordinal + 1) * weight }
      weight *= parameters.counts[position] + 1
    }
    if parameters.steps[key].isEmpty { parameters.steps[key] = makeAlternatives() }
    return parameters.steps[key]
  }

  private func makeAlternatives() -> [[StepPattern]] {
    [[StepPattern(action: action, arguments: arguments.map { $0 })]]
  }

  private func argument(
    _ value: UnsafeRawPointer, _ given: Any.Type, _ kind: ArgumentKind, _ position: Int, of action: Parameters
  ) -> StepPattern.Argument {
    guard position < action.types.count else {
      // Allow an extra argument if it is nil, because the mapping may pass it for the sake of another action.
      if kind.optional?.isNil(value) == true { return .unknown }
      note(
        "the mapping passes too many arguments to action \(action.action): "
          + "\(position + 1) instead of \(action.types.count)")
      return .unknown
    }
    let type = action.types[position]
    if type == given {
      if let ordinal = kind.ordinal { return .ordinal(ordinal(value)) }
      if let codec = (try? layout(of: type))?.codec { return .bytes(codec.canonicalImage(of: value)) }
      return .bytes(Array(UnsafeRawBufferPointer(start: value, count: kind.size)))
    }
    if let (wrapped, isNil, _) = kind.optional {
      // The wrapped value has the same address as the optional.
      return isNil(value) ? .unknown : argument(value, wrapped, argumentKind(wrapped), position, of: action)
    }
    // Swift makes the choices in `for: ["a", "b"]` optional if the effect assigns one to an optional.
    if case let wanted = argumentKind(type), let (wrapped, _, wrapping) = wanted.optional, wrapped == given {
      return wrapping(value) { argument($0, type, wanted, position, of: action) }
    }
    note("the mapping passes a value of type \(given) to action \(action.action), which expects \(type)")
    return .unknown
  }

  // MARK: Types of arguments

  /// A mapping uses few types, so this list and `layouts` are searched linearly.
  @exclusivity(unchecked) private var argumentKinds: [(type: ObjectIdentifier, kind: ArgumentKind)] = []

  /// Cached information about an argument type. Querying the Swift runtime each time would take longer than parsing the
  /// line.
  private final class ArgumentKind {
    let size: Int
    /// Nil unless the type is finite.
    let ordinal: ((UnsafeRawPointer) -> Int)?
    let optional: OptionalForm?

    init(_ type: Any.Type) {
      func bytes<T>(_: T.Type) -> Int { MemoryLayout<T>.size }
      size = _openExistential(type, do: bytes)
      ordinal = (type as? any Finite.Type)?.readOrdinal
      self.optional = (type as? any OptionalValue.Type)?.form
    }
  }

  private func argumentKind(_ type: Any.Type) -> ArgumentKind {
    for index in argumentKinds.indices where argumentKinds[index].type == ObjectIdentifier(type) {
      return argumentKinds[index].kind
    }
    let kind = ArgumentKind(type)
    argumentKinds.append((ObjectIdentifier(type), kind))
    return kind
  }

  /// Decodes a parameter from the bytes that identify an action instance.
  @usableFromInline
  static func load<P>(_ type: P.Type, _ bytes: UnsafeRawPointer) -> P {
    if let finite = type as? any Finite.Type {
      return finite.value(Int(truncatingIfNeeded: bytes.load(as: UInt64.self)), as: P.self)
    }
    return loadImage(bytes)
  }

  // MARK: Values

  /// Formats a value for the report on a rejected line, using the log's own names for identities.
  @usableFromInline
  func text<V>(of value: V) -> String { self.value(of: value).description }

  @usableFromInline
  func value<V>(of value: V) -> Value {
    (try? layout(of: V.self)).map { LogNaming(names: names).named($0.layout).value(of: value) } ?? .name("\(value)")
  }

  /// Boxes a layout, because copying the struct would retain each of its many parts.
  final class KnownLayout {
    let layout: Layout
    let codec: ImageCodec
    let hasPooledValues: Bool

    init(_ type: Any.Type) throws(LayoutError) {
      layout = try Layout.of(type)
      codec = try ImageCodec.validated(type)
      hasPooledValues = layout.hasPooledValues
    }
  }

  func layout(of type: Any.Type) throws(LayoutError) -> KnownLayout {
    for index in layouts.indices where layouts[index].type == ObjectIdentifier(type) { return layouts[index].layout }
    let layout = try KnownLayout(type)
    layouts.append((ObjectIdentifier(type), layout))
    return layout
  }
}

private typealias OptionalForm = (
  wrapped: Any.Type, isNil: (UnsafeRawPointer) -> Bool,
  wrapping: (UnsafeRawPointer, (UnsafeRawPointer) -> StepPattern.Argument) -> StepPattern.Argument
)

/// An optional argument of a step. Nil means that the argument is unknown.
private protocol OptionalValue {
  static var form: OptionalForm { get }
}

extension Optional: OptionalValue {
  fileprivate static var form: OptionalForm {
    (
      wrapped: Wrapped.self, isNil: { $0.assumingMemoryBound(to: Self.self).pointee == nil },
      wrapping: { value, body in
        withUnsafePointer(to: Self.some(value.assumingMemoryBound(to: Wrapped.self).pointee)) { body($0) }
      }
    )
  }
}
