import DistCheckRuntime

/// The differences between one release and the next that matter to its replay tokens and checkpoints.
///
/// An adapter also translates the data of all earlier releases, because they have the same differences. If it rebuilds
/// an old fingerprint, it must ask the older adapters to recognise that one, as `Release0_4_1` does. Each requirement
/// has a default, which says that nothing has changed.
protocol ReleaseAdapter: Sendable {
  func recognizes(_ fingerprint: UInt32, of system: TransitionSystem) -> Bool
  /// The path in the numbering of the next release, or nil if that numbering is the same.
  func translated(_ path: Path, in system: TransitionSystem) throws(ReplayFailure) -> Path?
  /// Whether a lasso that was fair in this release may be unfair in today's system.
  func mayHaveUnfairLassos(in system: TransitionSystem) -> Bool
  /// Whether this release could write the text for a part of a state, in a log of `distcheck log`.
  func wrote(_ text: String, for value: Value, of system: TransitionSystem) -> Bool

  /// The word that all later releases add to a checkpoint's erasure note, to say that they have corrected this release.
  var correctionMark: String? { get }
  /// Whether this release wrote the checkpoint, and its search missed some steps of the system.
  func missedSteps(of system: TransitionSystem, in checkpoint: StoredCheckpoint) throws(FileError) -> Bool
  /// The system with which a checkpoint of this release continues, or nil if it is today's system. The checkpoints of a
  /// distributed search do not use this.
  func resumable(_ system: TransitionSystem) -> TransitionSystem?
}

extension ReleaseAdapter {
  func recognizes(_ fingerprint: UInt32, of system: TransitionSystem) -> Bool { false }
  func translated(_ path: Path, in system: TransitionSystem) throws(ReplayFailure) -> Path? { nil }
  func mayHaveUnfairLassos(in system: TransitionSystem) -> Bool { false }
  func wrote(_ text: String, for value: Value, of system: TransitionSystem) -> Bool { false }
  var correctionMark: String? { nil }
  func missedSteps(of system: TransitionSystem, in checkpoint: StoredCheckpoint) throws(FileError) -> Bool { false }
  func resumable(_ system: TransitionSystem) -> TransitionSystem? { nil }

  func lacksCorrectionMark(_ checkpoint: StoredCheckpoint) -> Bool {
    guard let note = checkpoint.erasureNote, let correctionMark else { return false }
    return !note.contains(correctionMark)
  }
}

package struct StoredCheckpoint {
  let folder: String
  /// The note that says which values the search has erased, or nil if the system has no such values.
  let erasureNote: String?

  package init(folder: String, erasureNote: String?) {
    self.folder = folder
    self.erasureNote = erasureNote
  }
}

/// Answers the engine's questions about stored data, by asking the adapter of each release.
package enum Releases {
  /// The adapters, oldest first.
  private static let adapters: [any ReleaseAdapter] = [
    Release0_1_0(), Release0_2_0(), Release0_3_0(), Release0_4_0(), Release0_4_1(), Release0_4_2(),
  ]

  /// The index of the newest release that may have printed a token for the system.
  private static func origin(of token: ReplayToken, in system: TransitionSystem) -> Int? {
    adapters.lastIndex { adapter in system.hasVersion { adapter.recognizes(token.fingerprint, of: $0) } }
  }

  static func recognize(_ token: ReplayToken, of system: TransitionSystem) -> Bool {
    origin(of: token, in: system) != nil
  }

  /// Today's token for the execution that the token of an earlier release describes.
  ///
  /// - Throws: `ReplayFailure` if the token does not fit the system.
  static func upgraded(_ token: ReplayToken, in system: TransitionSystem) throws(ReplayFailure) -> ReplayToken {
    guard let origin = origin(of: token, in: system) else { throw .otherSystem }
    var upgraded = token
    for adapter in adapters[origin...] {
      guard let path = try adapter.translated(upgraded.path, in: system) else { continue }
      upgraded = ReplayToken(path, failing: nil, loop: token.loop, fingerprint: system.fingerprint)
    }
    return upgraded
  }

  /// Whether the lasso of a token that the system accepts may be unfair, because an earlier release has printed it.
  package static func mayHaveUnfairLassos(in system: TransitionSystem) -> Bool {
    adapters.contains { $0.mayHaveUnfairLassos(in: system) }
  }

  /// Whether the text in a log describes a part of a state, as it is written today or was by an earlier release.
  package static func text(_ text: String, describes value: Value, of system: TransitionSystem) -> Bool {
    text == value.description || adapters.contains { $0.wrote(text, for: value, of: system) }
  }

  /// The words that end the erasure note of a new checkpoint.
  package static var correctionMarks: [String] { adapters.compactMap { $0.correctionMark } }

  /// Whether the search that wrote a checkpoint missed some steps, so that it has to start again.
  package static func missedSteps(
    of system: TransitionSystem, in checkpoint: StoredCheckpoint
  ) throws(FileError) -> Bool {
    for adapter in adapters.reversed() where try adapter.missedSteps(of: system, in: checkpoint) { return true }
    return false
  }

  /// The system that continues a checkpoint with this identity, or nil if the checkpoint belongs to another system.
  package static func resumable(_ system: TransitionSystem, identity: [UInt64]) -> TransitionSystem? {
    ([system] + adapters.compactMap { $0.resumable(system) }).first { $0.checkpointIdentity == identity }
  }
}
