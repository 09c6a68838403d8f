/// Version 0.4.0 (commit c4f61c70) had no crashes before a reply, and let the expiry of a lease be strongly fair.
struct Release0_4_0: ReleaseAdapter {
  var correctionMark: String? { "services" }

  func recognizes(_ fingerprint: UInt32, of system: TransitionSystem) -> Bool {
    fingerprint == rebuilt(system)?.basicFingerprint
  }

  func missedSteps(of system: TransitionSystem, in checkpoint: StoredCheckpoint) -> Bool {
    lacksCorrectionMark(checkpoint) && rebuilt(system) != nil
  }

  /// Returns nil if the release built the same actions as today's.
  private func rebuilt(_ system: TransitionSystem) -> TransitionSystem? {
    let differs = system.actions.contains {
      $0.isCrashBeforeReply || $0.compatibility.requestedExpiryFairness?.strength != nil
    }
    guard differs else { return nil }

    var earlier = system
    earlier.actions.removeAll(where: \.isCrashBeforeReply)
    for (index, action) in earlier.actions.enumerated() {
      guard let fairness = action.compatibility.requestedExpiryFairness else { continue }
      earlier.actions[index].fairness = fairness
      earlier.actions[index].isFair = nil
    }
    return earlier
  }
}
