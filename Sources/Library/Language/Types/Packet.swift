import DistCheckKernel

/// A message from one node to another.
///
/// Takes the memory of two nodes and the body.
@frozen
public struct Packet<Node: Finite, Body>: AddressedMessage {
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
  public var link: Int { from.ordinal &* Node.count &+ to.ordinal }  // a finite type has at most 2 to the 20 values
}

extension Packet: BitwiseCopyable where Body: BitwiseCopyable {}
extension Packet: Equatable where Body: Equatable {}
extension Packet: Hashable where Node: Hashable, Body: Hashable {}

extension Packet: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout { try layout(from: \.from, to: \.to, body: \.body) }
}

extension Network {
  /// Sends a message from one node to another.
  @inlinable
  public mutating func send<Node, Body>(_ body: Body, from: Node, to: Node) where Message == Packet<Node, Body> {
    send(Packet(from: from, to: to, body))
  }

  /// Sends a message to every node but the sender.
  @inlinable
  public mutating func broadcast<Node, Body>(_ body: Body, from: Node) where Message == Packet<Node, Body> {
    for ordinal in 0..<Node.count where ordinal != from.ordinal {
      send(Packet(from: from, to: Node(uncheckedOrdinal: ordinal), body))
    }
  }
}

/// A message that has a body, as a ``Packet`` has.
public protocol AddressedMessage: NetworkMessage {
  associatedtype Body
  var body: Body { get }
}

extension AddressedMessage {
  package static func layout<Node>(from: KeyPath<Self, Node>, to: KeyPath<Self, Node>, body: KeyPath<Self, Body>)
    throws(LayoutError) -> Layout
  {
    func field<T>(_ name: String, _ path: KeyPath<Self, T>) throws(LayoutError) -> Layout.Field {
      do { return try Layout.Field(name, path) } catch { throw error.inside(name) }
    }
    return try Layout(Self.self, .packet(from: field("from", from), to: field("to", to), body: field("body", body)))
  }
}
