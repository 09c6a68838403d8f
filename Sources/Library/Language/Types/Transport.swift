import CDistCheckEngine
import DistCheckKernel

/// The guarantees of a network: whether it keeps messages in order, and whether it can lose or duplicate them.
///
/// Make it a constant of the specification, so that the same protocol runs over any network. Takes one byte.
/// ```swift
/// var transport = Transport.unordered.losing.duplicating
/// ```
@frozen
public struct Transport: BitwiseCopyable, Equatable {
  @usableFromInline let raw: UInt8

  @inlinable
  init(raw: UInt8) { self.raw = raw }

  /// A set that only grows: every message that was sent can be received any number of times, at any time, in any order,
  /// or never. This transport gives the weakest guarantees, and often needs the fewest states.
  @inlinable
  public static var growing: Self { Self(raw: 0) }

  /// A bag: each message is received once, in any order.
  @inlinable
  public static var unordered: Self { Self(raw: 4) }

  /// Messages on the same link are received once each, in the order in which they were sent. By default, each pair of
  /// `from` and `to` is a link; see ``NetworkMessage/link``.
  @inlinable
  public static var fifo: Self { Self(raw: 8) }

  /// This transport with message loss: any message that could be received can be lost instead. The
  /// specification must declare `Action("Lose", losing: \.network)` for a ``Network`` that has this transport.
  @inlinable
  public var losing: Self { Self(raw: raw | 1) }

  /// This transport with duplication: a received message can stay in flight, and be received again.
  @inlinable
  public var duplicating: Self { Self(raw: raw | 2) }

  @inlinable
  public var isGrowing: Bool { raw & 12 == 0 }
  @inlinable
  public var isFIFO: Bool { raw & 12 == 8 }
  @inlinable
  public var loses: Bool { raw & 1 != 0 }
  @inlinable
  public var duplicates: Bool { raw & 2 != 0 && !isGrowing }

  @inlinable
  public static func == (left: Self, right: Self) -> Bool { left.raw & 15 == right.raw & 15 }
}

/// The transport as a network stores it, with the engine's marks in the upper four bits.
///
/// The marks describe one network. A specification only ever gets the ``Transport``, so it cannot pass them on to
/// another network.
@frozen @usableFromInline
struct MarkedTransport: BitwiseCopyable {
  @usableFromInline let raw: UInt8

  @inlinable
  init(_ transport: Transport) { raw = transport.raw }

  @inlinable
  init(raw: UInt8) { self.raw = raw }

  @inlinable
  var unmarked: Transport { Transport(raw: raw & 15) }

  @inlinable
  var isGrowing: Bool { Transport(raw: raw).isGrowing }
  @inlinable
  var isFIFO: Bool { Transport(raw: raw).isFIFO }
  @inlinable
  var loses: Bool { Transport(raw: raw).loses }
  @inlinable
  var duplicates: Bool { Transport(raw: raw).duplicates }

  /// Whether the network is sealed. Analyses seal a network to detect code that inspects its messages; real states are
  /// never sealed. The upper three bits hold the network's number (from 1), or a service's tag.
  @inlinable
  var isSealed: Bool { raw & 16 != 0 }

  /// Raises a `Signal` if the transport is sealed.
  @inlinable
  func allowLooking() { if isSealed { raiseSignal(.networkRead) } }

  /// Raises a `Signal` if `--reduce` has sealed the network. A search that numbers its seals shows the received message.
  @inlinable
  func allowReceiving() { if raw & 240 == 16 { raiseSignal(.networkRead) } }

  /// Traps if `--reduce` has sealed the network, because choosing a message with `each:` counts as inspecting it.
  /// `--any-messages` treats that choice as receiving the message, and allows it.
  @inlinable
  func allowChoosing() { precondition(raw & 240 != 16) }
}

extension MarkedTransport: CustomReflectable {
  /// Code that describes a network as text reads its messages by reflection, and passes through here.
  @usableFromInline
  var customMirror: Mirror {
    if isSealed { ce_note_network_reflection() }
    return unmarked.customMirror
  }
}

extension MarkedTransport: LayoutDescribing {
  @usableFromInline
  static func layout() throws(LayoutError) -> Layout { try Transport.layout() }
}

extension Transport: CustomReflectable {
  public var customMirror: Mirror { Mirror(self, children: ["raw": raw], displayStyle: .struct) }
}

extension Transport: LayoutDescribing {
  static let names: [String] = ["growing", "unordered", "fifo"].flatMap { order in
    ["", ".losing", ".duplicating", ".losing.duplicating"].map { order + $0 }
  }

  public static func layout() throws(LayoutError) -> Layout {
    Layout(typeName: "Transport", size: 1, stride: 1, kind: .ordinal(names.map { .name($0) }))
  }
}
