/// Where and how often a search is checkpointed.
public struct CheckpointOptions: Equatable, Sendable {
  public var folder: String
  public var interval: Duration
  /// Notes that are saved in the checkpoint for the code that resumes it. The search does not interpret them.
  public var notes: [String]

  public init(folder: String, interval: Duration = .seconds(300), notes: [String] = []) {
    self.folder = folder
    self.interval = interval
    self.notes = notes
  }
}
