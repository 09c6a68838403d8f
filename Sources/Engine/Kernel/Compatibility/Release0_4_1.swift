/// Version 0.4.1 (commit aa9174d5) lacked some crashes inside handlers, and applied fairness only to a handler's first
/// thread if a model named its step.
///
/// Drivers of that release do not know those crashes either; see `removeAddedCrashes` in the module `Driving`.
struct Release0_4_1: ReleaseAdapter {
  var correctionMark: String? { "handlers" }

  func recognizes(_ fingerprint: UInt32, of system: TransitionSystem) -> Bool {
    guard let earlier = rebuilt(system) else { return false }
    // The older releases differ from this one, not from today's.
    let older: [any ReleaseAdapter] = [Release0_4_0(), Release0_3_0(), Release0_1_0()]
    return fingerprint == earlier.basicFingerprint || older.contains { $0.recognizes(fingerprint, of: earlier) }
  }

  func missedSteps(of system: TransitionSystem, in checkpoint: StoredCheckpoint) -> Bool {
    lacksCorrectionMark(checkpoint) && (system.compatibility.hasCorrectedHandlers || rebuilt(system) != nil)
  }

  /// Returns nil if the release built the same actions as today's.
  private func rebuilt(_ system: TransitionSystem) -> TransitionSystem? {
    let differs = system.actions.contains {
      $0.compatibility.isAddedCrash || $0.compatibility.fairnessWithoutAlias != nil
    }
    guard differs else { return nil }

    var earlier = system
    earlier.actions.removeAll(where: \.compatibility.isAddedCrash)
    for (index, action) in earlier.actions.enumerated() {
      earlier.actions[index].fairness = action.compatibility.fairnessWithoutAlias ?? action.fairness
    }
    return earlier
  }
}
