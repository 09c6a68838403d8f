internal import CDistCheckEngine
import DistCheckRuntime

/// Holds the collections of successors until it is known which successors are stored. The others leave nothing in the
/// pool. They are outside the state constraint, or another member of their orbit is stored, or they are only compared.
///
/// A state that refers to a draft can only be used by the thread that is using the drafts, until it discards them.
package struct Drafts {
  private let handle: OpaquePointer
  /// The offsets of the collections in a state.
  private let offsets: UnsafeMutableBufferPointer<Int>

  /// Returns nil if the system has no collections, or if its reductions may remember the successors that they see.
  package init?(_ system: TransitionSystem) {
    let sites = system.layout.sites(where: \.isPooled).filter { $0.layout.pooled?.isCollection == true }
    guard !sites.isEmpty, system.reductions.abstractView == nil, !system.layout.has({ $0 == .service }),
      let handle = ce_make_drafts()
    else { return nil }
    self.handle = handle
    offsets = .copy(of: sites.map(\.offset))
  }

  package func deallocate() {
    ce_free_drafts(handle)
    offsets.deallocate()
  }

  /// The body must catch evaluation errors.
  @inline(__always)
  package static func using<Result>(_ drafts: Drafts?, _ body: () -> Result) -> Result {
    let earlier = ce_use_drafts(drafts?.handle)
    defer { ce_use_drafts(earlier) }
    return body()
  }

  package func discard() { ce_discard_drafts(handle) }

  /// Fetches the collections of some unpacked states, which are about to be decoded.
  package func prefetch(_ states: UnsafePointer<UInt64>, count: Int, words: Int) {
    for index in 0..<count { for offset in offsets { ce_prefetch_place(states[index &* words &+ offset / 8]) } }
    for index in 0..<count { for offset in offsets { ce_prefetch_content(states[index &* words &+ offset / 8]) } }
  }

  /// Adds the collections of some unpacked states to the pool.
  package func keep(_ states: UnsafePointer<UInt64>, count: Int, words: Int, omitted: UnsafePointer<Bool>? = nil) {
    if count > 1 { ce_prefetch_drafts(handle) }
    for index in 0..<count where omitted?[index] != true {
      let state = UnsafeRawPointer(states + index &* words)
      for offset in offsets {
        let number = state.load(fromByteOffset: offset, as: UInt64.self)
        if number != 0 && !ce_keep_draft(handle, number) { raiseSignal(.fullPool) }
      }
    }
  }
}
