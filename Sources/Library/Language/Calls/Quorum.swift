import DistCheckKernel

/// The replies that a `CallAll` waits for.
@frozen
public struct Quorum<Identity: Finite, Locals: Variables> {
  @frozen @usableFromInline
  enum Size { case all, majority, count }

  @usableFromInline let size: Size
  @usableFromInline let number: Int
  @usableFromInline let condition: ((Me<Identity, Locals>) -> Bool)?

  @inlinable @inline(__always)
  init(_ size: Size, number: Int = 0, condition: ((Me<Identity, Locals>) -> Bool)? = nil) {
    self.size = size
    self.number = number
    self.condition = condition
  }

  /// Waits for a reply from every target that was asked.
  @inlinable @inline(__always)
  public static var all: Self { Self(.all) }

  /// Waits for replies from more than half of the targets that were asked.
  @inlinable @inline(__always)
  public static var majority: Self { Self(.majority) }

  /// Waits for the given number of replies. With 0, the call only sends.
  @inlinable @inline(__always)
  public static func count(_ number: Int) -> Self { Self(.count, number: number) }

  /// Waits until a condition on the locals is true, or until all targets have replied.
  @inlinable @inline(__always)
  public static func condition(_ holds: @escaping (Me<Identity, Locals>) -> Bool) -> Self {
    Self(.all, condition: holds)
  }

  @inlinable @inline(__always)
  func isEnough(_ replies: Int, of asked: UInt64) -> Bool {
    switch size {
    case .all: replies >= asked.nonzeroBitCount
    case .majority: replies &* 2 > asked.nonzeroBitCount
    case .count: replies >= number
    }
  }

  @inlinable @inline(__always)
  func isReached(by replies: Int, of asked: UInt64, _ me: Me<Identity, Locals>) -> Bool {
    if isEnough(replies, of: asked) { return true }
    return if let condition { condition(me) } else { false }
  }

  @usableFromInline
  func flaw(targets: Int) -> String? {
    if (0...targets).contains(number) { return nil }
    return "the call waits for \(number) replies, but the count must be between 0 and \(targets), the number of targets"
  }
}

/// The replies that a `CallAll` has received, indexed by target: `var votes = Node.Answers<Bool>()`.
@frozen
public struct Answers<Kind, let size: Int, Reply>: Sequence {
  @usableFromInline var replies = ID<Kind, size>.Map<Reply?>(nil)

  @inlinable @inline(__always)
  public init() {}

  /// The reply from a target, or nil if the target has not replied.
  @inlinable
  public subscript(target: ID<Kind, size>) -> Reply? { @inline(__always) get { replies[target] } }

  /// The targets that have replied.
  @_alwaysEmitIntoClient @inline(__always)  // With `@inlinable`, a key path to this property crashes Swift 6.3.
  public var senders: ID<Kind, size>.Set { replies.keys { $0 != nil } }

  /// The number of targets that have replied.
  @inlinable @inline(__always)
  public var count: Int { senders.count }

  /// The replies in the order of their targets.
  @inlinable @inline(__always)
  public func makeIterator() -> ElementIterator<size, Reply> {
    var all = Elements<size, Reply>()
    for index in 0..<size { if let reply = replies.storage[index] { all.appendWithinCapacity(reply) } }
    return ElementIterator(all)
  }
}

extension Answers: BitwiseCopyable where Reply: BitwiseCopyable {}

extension Answers: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout { try ID<Kind, size>.Map<Reply?>.layout() }
}

extension ID {
  /// An optional reply from each identity of this kind.
  public typealias Answers<Reply> = DistCheckLanguage.Answers<Kind, size, Reply>
}
