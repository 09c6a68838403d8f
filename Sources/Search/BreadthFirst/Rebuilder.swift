/// Adapts a store to the states that it holds: rebuilds it with other split points, or asks for a migration to uncompressed
/// states.
final class Rebuilder {
  private let store: any AdaptableStore
  private let spill: Spill?
  /// Whether a store of uncompressed states is to replace this one.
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

  /// - Parameter frontierRuns: All frontier entries that are still needed; they may be rewritten.
  func rebuild(frontierRuns: [FrontierRun], _ work: StoreWork) { store.rebuild(frontierRuns: frontierRuns, work) }

  // MARK: Migration

  var mayNeedMigration: Bool { store.mayNeedMigration }

  /// Has the store compare its memory with that of uncompressed states, and requests a migration if they would take less.
  ///
  /// - Parameter frontierBytes: The memory that frontier entries take beside the store.
  func needsMigrationAfterReview(frontierBytes: Int) -> Bool {
    guard store.needsMigration(frontierBytes: frontierBytes) else { return false }
    requestMigration()
    return true
  }

  func requestMigration() { needsMigration = true }
  func cancelMigration() { needsMigration = false }
}
