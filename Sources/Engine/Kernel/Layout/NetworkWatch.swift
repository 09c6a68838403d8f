public import CDistCheckEngine

/// Notices what the steps of a search do to networks that the initial states do not show.
///
/// Every kind of search runs `Network.send` at least once for each message that can be sent, and `Network.init` for each
/// network that a step creates. So no reachable state has something that the watch has not seen. All searches of a
/// process share the watch, which can only cause extra work.
@frozen @usableFromInline
package struct NetworkWatch {
  @frozen @usableFromInline
  package enum Event: CaseIterable {
    /// A `.fifo` network has got a message whose sender and receiver are the same number.
    case selfLink
    /// A step has created a network with such a transport.
    case fifo, losing, duplicating

    @inlinable @inline(__always)
    var index: Int {
      switch self {
      case .selfLink: 1
      case .fifo: 2
      case .losing: 3
      case .duplicating: 4
      }
    }
  }

  /// The number of running watches, followed by a word for each event. Threads only ever store 1 in such a word.
  @usableFromInline let words: UnsafeMutablePointer<UInt64>

  /// The bit of `ce_known_blanks` which says that the table of types has the words, under this type.
  @inlinable @inline(__always)
  static var flag: UInt32 { 8 }

  nonisolated(unsafe) private static let shared: Self = {
    let watch = Self(words: .copying([0, 0, 0, 0, 0]))
    ce_add_type(unsafeBitCast(Self.self, to: UnsafeRawPointer.self), watch.words, flag)
    return watch
  }()

  @inlinable
  init(words: UnsafeMutablePointer<UInt64>) { self.words = words }

  /// Nil outside a search, so that the translation into formulas never meets the store in `note`.
  @inlinable @inline(__always)
  package static var running: Self? {
    guard ce_known_blanks() & flag != 0,
      let address = ce_find_type(unsafeBitCast(Self.self, to: UnsafeRawPointer.self))?.pointee.blanks
    else { return nil }
    let words = UnsafeMutablePointer(mutating: address.assumingMemoryBound(to: UInt64.self))
    return words[0] == 0 ? nil : Self(words: words)
  }

  @inlinable @inline(__always)
  package func hasSeen(_ event: Event) -> Bool { words[event.index] != 0 }

  @inlinable @inline(__always)
  package func note(_ event: Event) { if !hasSeen(event) { words[event.index] = 1 } }

  package static func run<Result, Failure>(_ body: () throws(Failure) -> Result) throws(Failure) -> (Result, Set<Event>)
  {
    _ = ce_add(shared.words, 1)
    defer { _ = ce_add(shared.words, .max) }
    return (try body(), Set(Event.allCases.filter(shared.hasSeen)))
  }
}
