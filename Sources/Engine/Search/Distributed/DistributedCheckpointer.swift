import DistCheckCluster
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Writes the checkpoints of a distributed search, on one rank.
///
/// Each rank appends the states of each level to its own part file. A checkpoint is a manifest that records the length
/// of each part. Rank 0 replaces the manifest once all ranks have their parts on disk, so a checkpoint is never
/// incomplete.
///
/// A record of a part is a level and a number of states, followed by these states. If they have pooled values that the
/// part lacks, a record with the level 0 and a number of words comes first, and holds a parcel of those values.
final class DistributedCheckpointer {
  private let world: Communicator
  private let identity: [UInt64]
  private let width: Int
  private let parcels: ValueParcels?
  let schedule: CheckpointSchedule?
  private let run: UInt64
  private let file: WordFile
  private let lock = ConditionVariable()
  private let earlierParts: [CheckpointManifest.Part]
  private var levels: Int
  /// The totals at the last appended level, or nil if the manifest already has them.
  private var totals: CheckpointTotals?
  /// The error that made this rank's part unusable, if any.
  private(set) var failure: FileError?
  private(set) var isWritten: Bool
  private static let recordWords = 1 << 17

  /// Creates each rank's part file. This is a collective operation.
  ///
  /// - Parameter resumed: The checkpoint that the search resumes from.
  /// - Throws: `FileError` on all ranks, if any rank cannot write to the folder or sees a different folder.
  init(
    _ world: Communicator, folder: String, _ schedule: CheckpointSchedule?, _ system: TransitionSystem,
    resumed: CheckpointManifest?
  ) throws(FileError) {
    self.world = world
    self.schedule = schedule
    width = system.packing.width
    parcels = ValueParcels(system)
    identity = system.checkpointIdentity
    earlierParts = resumed?.parts ?? []
    levels = resumed?.levels ?? 0
    isWritten = resumed != nil

    if world.rank == 0 { CheckpointFile.removeParts(in: folder, except: earlierParts.map(\.name)) }
    let run = world.broadcast([.random(in: .min ... .max)])[0]
    func path(_ rank: Int) -> String { "\(folder)/\(CheckpointFile.partName(run: run, rank: rank))" }
    var made: WordFile?
    do {
      try world.together { () throws(FileError) in
        try Folder.make(folder)
        made = try WordFile(creating: path(world.rank), header: WordFile.Header(search: run))
      }
      try world.together { () throws(FileError) in
        for other in world.others where world.rank == 0 && access(path(other), F_OK) != 0 {
          throw FileError(
            folder, reason: "rank \(other) does not see the same folder; checkpoints need a shared file system",
            isRefusal: true)
        }
      }
    } catch {
      made?.unlinkName()
      throw error
    }

    self.run = run
    file = made!
  }

  var isDue: Bool { schedule?.isDue ?? false }
  func fail(_ error: FileError) { failure = failure ?? error }

  /// Appends a level, using all workers.
  ///
  /// - Parameter forEachState: Calls a body with each state of one worker's share.
  func append(
    _ totals: CheckpointTotals, _ pool: WorkerPool,
    forEachState: (_ part: Int, _ body: (UnsafePointer<UInt64>) -> Void) -> Void
  ) {
    levels += 1
    self.totals = totals
    pool.run { part in
      var states: [UInt64] = []
      forEachState(part) { state in
        states += UnsafeBufferPointer(start: state, count: width)
        if states.count >= Self.recordWords { appendRecord(&states) }
      }
      appendRecord(&states)
    }
  }

  private func appendRecord(_ states: inout [UInt64]) {
    lock.lock()
    defer { lock.unlock() }
    guard !states.isEmpty else { return }
    do throws(FileError) {
      if failure == nil, let parcel = parcels?.parcel(forPacked: states), !parcel.isEmpty {
        try file.append([0, UInt64(parcel.count)] + parcel)
      }
      if failure == nil { try file.append([UInt64(levels), UInt64(states.count / width)] + states) }
    } catch { failure = error }
    states.removeAll(keepingCapacity: true)
  }

  /// Makes the last appended level the checkpoint. This is a collective operation.
  func commit() throws(FileError) {
    guard let totals else { return }
    try world.together { () throws(FileError) in
      if let failure { throw failure }
      do throws(FileError) { try file.synchronize() } catch {
        failure = error
        throw error
      }
    }

    let parts = world.allGather([UInt64(file.count), file.checksum]).enumerated().map { rank, words in
      CheckpointManifest.Part(
        run: run, ownership: Ownership(rank: rank, size: world.size), words: Int(words[0]), checksum: words[1])
    }
    let manifest = CheckpointManifest(levels: levels, totals: totals, parts: earlierParts + parts)
    try world.together { () throws(FileError) in
      schedule?.write { options throws(FileError) in try manifest.write(options, identity: identity) }
      if let failure = schedule?.failure { throw failure }
    }
    self.totals = nil
    isWritten = true
  }
}
