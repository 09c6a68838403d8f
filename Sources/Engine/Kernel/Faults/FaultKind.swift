/// The kind of injected failure that an action stands for. All actions of one kind share one budget.
///
/// A kind is identified by its name alone. `FaultKind("power cut")` works just like the kinds declared here.
public struct FaultKind: Hashable, Sendable {
  public let name: String

  public init(_ name: String) { self.name = name }

  // Network faults.
  /// A message that was sent does not arrive.
  public static let loss = FaultKind("loss")
  /// A message is received again.
  public static let duplication = FaultKind("duplication")
  /// A message overtakes another.
  public static let reordering = FaultKind("reordering")
  /// A message arrives after the protocol has stopped waiting for it.
  public static let delay = FaultKind("delay")
  /// There is no room for a message.
  public static let overflow = FaultKind("overflow")
  /// Nodes cannot reach each other.
  public static let partition = FaultKind("partition")
  /// An attacker resends a message that it has overheard.
  public static let replay = FaultKind("replay")
  /// An attacker sends a message in another node's name.
  public static let forgery = FaultKind("forgery")

  // Node faults.
  /// A node stops, and loses what was only in its memory.
  public static let crash = FaultKind("crash")
  /// A node does nothing for a while, without noticing.
  public static let pause = FaultKind("pause")
  /// A node does what the protocol forbids.
  public static let byzantine = FaultKind("byzantine")

  // Disk faults.
  /// A write that was acknowledged is gone after a crash.
  public static let lostWrite = FaultKind("lost-write")
  /// Only part of a write survives a crash.
  public static let tornWrite = FaultKind("torn-write")

  // Clock faults.
  /// A clock is faster or slower than another.
  public static let drift = FaultKind("drift")
  /// A clock is set forward or back.
  public static let clockJump = FaultKind("clock-jump")

  // Administration faults.
  /// Nodes join, leave, or change their addresses.
  public static let reconfiguration = FaultKind("reconfiguration")
  /// A node runs a different version of the protocol.
  public static let version = FaultKind("version")
  /// A node's configuration differs from that of the others.
  public static let misconfiguration = FaultKind("misconfiguration")
}

extension FaultKind: CustomStringConvertible {
  public var description: String { name }
}
