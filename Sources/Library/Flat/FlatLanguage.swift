import DistCheckKernel
import DistCheckLanguage

// The parts of the specification language that rewritten code needs in another form.

// MARK: Constants

precedencegroup FlatConstantPrecedence {
  lowerThan: TernaryPrecedence
  higherThan: AssignmentPrecedence
}

infix operator <~~ : FlatConstantPrecedence

/// Swift initialises a global or static constant on its first use, which may be in the midst of a step. The command
/// puts `FlatConstant() <~~` before the initial value, so that its collections outlast the step.
public struct FlatConstant {
  public init() {}

  public static func <~~ <Value>(_: Self, value: @autoclosure () -> Value) -> Value { FlatCode.makingConstants(value) }
}

// MARK: Messages

/// Stands for `NetworkMessage`, and tells a network that the bytes of a message may be handles.
public protocol FlatMessage: NetworkMessage {}

extension FlatMessage {
  @inlinable @inline(__always)
  public static var _isFlat: Bool { true }
}

/// Stands for `Packet`, and has the same layout.
@frozen
public struct FlatPacket<Node: Finite, Body>: AddressedMessage, FlatMessage {
  public var body: Body
  public var from: Node
  public var to: Node

  @inlinable
  public init(from: Node, to: Node, _ body: Body) {
    self.from = from
    self.to = to
    self.body = body
  }

  @inlinable
  public var link: Int { Packet(from: from, to: to, ()).link }
}

extension FlatPacket: BitwiseCopyable where Body: BitwiseCopyable {}
extension FlatPacket: Equatable where Body: Equatable {}
extension FlatPacket: Hashable where Node: Hashable, Body: Hashable {}

extension FlatPacket: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout { try layout(from: \.from, to: \.to, body: \.body) }
}

extension Network {
  @inlinable
  public mutating func send<Node, Body>(_ body: Body, from: Node, to: Node) where Message == FlatPacket<Node, Body> {
    send(FlatPacket(from: from, to: to, body))
  }

  @inlinable
  public mutating func broadcast<Node, Body>(_ body: Body, from: Node) where Message == FlatPacket<Node, Body> {
    for receiver in Node.allValues where receiver.ordinal != from.ordinal { send(body, from: from, to: receiver) }
  }
}

extension Network where Message: FlatMessage {
  @inlinable @inline(__always)
  public func filter(_ isIncluded: (Message) -> Bool) -> FlatArray<Message> {
    narrowed(to: isIncluded).kept(where: isIncluded)
  }
}

// MARK: Lists of declarations

extension InitialBuilder {
  @_disfavoredOverload
  public static func buildExpression(_ states: FlatArray<State>) -> [State] { Array(states) }
}

extension ActionsBuilder {
  @_disfavoredOverload
  public static func buildExpression(_ actions: FlatArray<Action<State>>) -> Actions<State> { Array(actions) }
}

extension PropertiesBuilder {
  @_disfavoredOverload
  public static func buildExpression(_ properties: FlatArray<Property<State>>) -> Properties<State> {
    Array(properties)
  }
}
