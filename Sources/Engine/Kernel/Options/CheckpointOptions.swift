/// Where and how often a search is checkpointed.
@usableFromInline
package struct CheckpointOptions: Equatable, Sendable {
  @usableFromInline package var folder: String
  @usableFromInline package var interval: Duration
  /// Notes that are saved in the checkpoint for the code that resumes it. The search does not interpret them.
  @usableFromInline package var notes: [String]

  @usableFromInline
  package init(folder: String, interval: Duration = .seconds(300), notes: [String] = []) {
    self.folder = folder
    self.interval = interval
    self.notes = notes
  }
}
