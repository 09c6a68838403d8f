/// Adapts a store to the states that it holds: rebuilds it with other split points, or asks for a migration to uncompressed
/// states.
final class Rebuilder {
  private let store: any AdaptableStore
  private let spill: Spill?
  /// Whether a store of uncompressed states is to take the place of this one.
  private(set) var needsMigration = false

  /// Nil for a store that does not adapt.
  init?(_ store: some StateStore, spill: Spill?) {
    guard let store = store as? any AdaptableStore else { return nil }
    self.store = store
    self.spill = spill
  }

  // MARK: Rebuilding

  var isDue: Bool { store.wantsRebuild }
  /// False once anything is on disk: what is there would have to get its new form, too.
  var isPossible: Bool { spill?.isEmpty ?? true }
  /// Whether a rebuild is worth interrupting a level for.
  var wantsRendezvous: Bool { isDue && isPossible }

  /// - Parameter items: All items that are still wanted; they may be rewritten.
  func rebuild(items: [ItemRun], _ work: StoreWork) { store.rebuild(items: items, work) }

  // MARK: Migration

  var mayNeedMigration: Bool { store.mayNeedMigration }

  /// Has the store compare its memory with that of uncompressed states, and requests a migration if they would take less.
  ///
  /// - Parameter itemBytes: What items take beside the store.
  func needsMigrationAfterReview(itemBytes: Int) -> Bool {
    guard store.needsMigration(itemBytes: itemBytes) else { return false }
    requestMigration()
    return true
  }

  func requestMigration() { needsMigration = true }
  func cancelMigration() { needsMigration = false }
}
