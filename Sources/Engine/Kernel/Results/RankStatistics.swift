/// The counters of one rank of a distributed search. The names are those of the JSON report.
package struct RankStatistics: Codable, Equatable, Sendable {
  /// The number of distinct states that the rank owns.
  package var states: Int
  package var bytesSent: Int
  /// The time spent waiting for other ranks to finish a level or to accept more states.
  package var secondsWaited: Double
  package var peakMemoryBytes: Int
  package var threads: Int
  /// The largest number of batches from other ranks that were waiting to be stored at one time.
  package var mostBatchesWaiting: Int

  package init(
    states: Int, bytesSent: Int, secondsWaited: Double, peakMemoryBytes: Int, threads: Int, mostBatchesWaiting: Int
  ) {
    self.states = states
    self.bytesSent = bytesSent
    self.secondsWaited = secondsWaited
    self.peakMemoryBytes = peakMemoryBytes
    self.threads = threads
    self.mostBatchesWaiting = mostBatchesWaiting
  }
}
