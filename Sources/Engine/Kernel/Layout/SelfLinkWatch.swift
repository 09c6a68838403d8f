internal import CDistCheckEngine

/// Notices whether any `.fifo` network gets a message whose sender and receiver are the same number.
///
/// Every kind of search runs `Network.send` at least once for each message that can be sent. So if the watch has seen
/// no such message, no reachable state has one. All searches of a process share the watch, which can only cause extra
/// work.
@frozen @usableFromInline
package struct SelfLinkWatch {
  /// The number of running watches, and 1 once a message has been seen. Threads only ever store that 1.
  @usableFromInline let words: UnsafeMutablePointer<UInt64>

  nonisolated(unsafe) package static let shared: Self = Self(words: .copying([0, 0]))

  /// False outside a search, so that the translation into formulas never meets the store in `note`.
  @inlinable @inline(__always)
  package var isWaiting: Bool { words[0] != 0 && words[1] == 0 }

  @inlinable @inline(__always)
  package func note() { words[1] = 1 }

  package func run<Result, Failure>(_ body: () throws(Failure) -> Result) throws(Failure) -> (Result, hasSeen: Bool) {
    _ = ce_add(words, 1)
    defer { _ = ce_add(words, .max) }
    return (try body(), words[1] != 0)
  }
}
