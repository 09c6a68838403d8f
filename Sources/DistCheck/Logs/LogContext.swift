import DistCheckConformance
import DistCheckCore
import DistCheckLanguage
import DistCheckLogs

/// What a mapping needs to know of the specification while it reads lines: its actions by name, the names of identities, and
/// how finite types are decoded.
@usableFromInline
final class LogContext {
  let names = LogNameTables()
  private var actions: [String: Int] = [:]
  private var parameters: [Parameters] = []
  /// What is wrong with the mapping, found out while a line was read.
  @exclusivity(unchecked) var flaw: String?
  private var layouts: [ObjectIdentifier: KnownLayout] = [:]

  fileprivate struct Parameters {
    var action: String
    var types: [Any.Type]
  }

  init() {}

  func use(_ system: TransitionSystem) {
    parameters = system.actions.map { Parameters(action: $0.name, types: $0.parameterTypes) }
    for (index, action) in system.actions.enumerated() { actions[action.name] = index }
  }

  func note(_ flaw: String) { if self.flaw == nil { self.flaw = flaw } }

  // MARK: Steps

  @usableFromInline
  func step<each P>(_ name: String, _ arguments: repeat each P) -> StepPattern {
    guard let number = actions[name] else {
      let others = parameters.map(\.action).joined(separator: ", ")
      note("there is no action \"\(name)\"; the specification has \(others)")
      return StepPattern(action: nil)
    }
    var known: [StepPattern.Argument] = []
    for argument in repeat each arguments { known.append(self.argument(argument, known.count, of: parameters[number])) }
    while known.last == .unknown { known.removeLast() }
    return StepPattern(action: number, arguments: known)
  }

  private func argument<P>(_ value: P, _ position: Int, of action: Parameters) -> StepPattern.Argument {
    let kind = argumentKind(P.self)
    return withMemory(of: value) { argument($0, P.self, kind, position, of: action) }
  }

  private func argument(
    _ value: UnsafeRawPointer, _ given: Any.Type, _ kind: ArgumentKind, _ position: Int, of action: Parameters
  ) -> StepPattern.Argument {
    guard position < action.types.count else {
      // What a line leaves out may be of another action.
      if case .optional(_, let isNil) = kind.form, isNil(value) { return .unknown }
      note("the mapping gives action \(action.action) \(position + 1) arguments; it has \(action.types.count)")
      return .unknown
    }
    let type = action.types[position]
    if type == given {
      if let ordinal = kind.ordinal { return .ordinal(ordinal(value)) }
      return .bytes(Array(UnsafeRawBufferPointer(start: value, count: kind.size)))
    }
    if case .optional(let wrapped, let isNil) = kind.form {
      // What is wrapped lies where the optional does.
      return isNil(value) ? .unknown : argument(value, wrapped, argumentKind(wrapped), position, of: action)
    }
    note("the mapping gives action \(action.action) a \(given) where it has a \(type)")
    return .unknown
  }

  // MARK: Types of arguments

  private var argumentKinds: [ObjectIdentifier: ArgumentKind] = [:]

  /// What there is to know of a type, found out once: to ask Swift's runtime for each line would take longer than to read it.
  fileprivate final class ArgumentKind {
    enum Form {
      case plain
      case optional(wrapped: Any.Type, isNil: (UnsafeRawPointer) -> Bool)
    }
    let size: Int
    /// Of a finite type.
    let ordinal: ((UnsafeRawPointer) -> Int)?
    let form: Form

    init(size: Int, ordinal: ((UnsafeRawPointer) -> Int)?, form: Form) {
      self.size = size
      self.ordinal = ordinal
      self.form = form
    }
  }

  private func argumentKind(_ type: Any.Type) -> ArgumentKind {
    if let kind = argumentKinds[ObjectIdentifier(type)] { return kind }
    func size<T>(_: T.Type) -> Int { MemoryLayout<T>.size }
    let kind = ArgumentKind(
      size: _openExistential(type, do: size), ordinal: (type as? any Finite.Type)?.readOrdinal,
      form: (type as? any OptionalValue.Type)?.form ?? .plain)
    argumentKinds[ObjectIdentifier(type)] = kind
    return kind
  }

  /// A parameter from the bytes that an instance is known by.
  @usableFromInline
  static func load<P: BitwiseCopyable>(_ type: P.Type, _ bytes: UnsafeRawPointer) -> P {
    if let finite = type as? any Finite.Type {
      return finite.value(Int(truncatingIfNeeded: bytes.load(as: UInt64.self)), as: P.self)
    }
    return bytes.loadUnaligned(as: P.self)
  }

  // MARK: Values

  /// A value as a rejection shows it; an identity by the name that the log has for it.
  @usableFromInline
  func text<V>(of value: V) -> String { self.value(of: value).description }

  @usableFromInline
  func value<V>(of value: V) -> Value {
    (try? layout(of: V.self)).map { $0.layout.named(by: names).value(of: value) } ?? .name("\(value)")
  }

  /// A class, since a layout has many parts to retain.
  final class KnownLayout {
    let layout: Layout
    init(_ layout: Layout) { self.layout = layout }
  }

  func layout(of type: Any.Type) throws(LayoutError) -> KnownLayout {
    if let layout = layouts[ObjectIdentifier(type)] { return layout }
    let layout = KnownLayout(try Layout.of(type))
    layouts[ObjectIdentifier(type)] = layout
    return layout
  }
}

extension Finite {
  fileprivate static func value<P>(_ ordinal: Int, as _: P.Type) -> P { Self(uncheckedOrdinal: ordinal) as! P }
}

/// An optional argument: nothing is known where there is none.
private protocol OptionalValue {
  static var form: LogContext.ArgumentKind.Form { get }
}

extension Optional: OptionalValue {
  fileprivate static var form: LogContext.ArgumentKind.Form {
    .optional(wrapped: Wrapped.self) { $0.assumingMemoryBound(to: Self.self).pointee == nil }
  }
}
