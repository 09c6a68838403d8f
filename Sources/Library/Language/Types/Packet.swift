import DistCheckKernel

/// A message from one node to another.
///
/// Takes the memory of two nodes and the body.
@frozen
public struct Packet<Node: Finite, Body: BitwiseCopyable>: NetworkMessage, AddressedMessage {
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

extension Packet: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout { try layout(from: \.from, to: \.to, body: \.body) }
}

/// A ``Packet`` or a ``ValuePacket``.
public protocol AddressedMessage: ValueMessage {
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
