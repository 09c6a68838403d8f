import DistCheckKernel
import DistCheckRuntime

/// The counters and witnesses of all ranks at the end of a level.
struct CheckpointTotals {
  var counters: SearchCounters
  var witnesses: [Position?]
  var refusedFaults: UInt64
}

/// The `checkpoint` file of a distributed search (format 4). It lists the part files that hold the states.
///
/// From the start of the file to the coverage data, the layout is the same as in format 3, so `CheckpointHead` can read
/// both formats.
struct CheckpointManifest {
  /// A file to which one rank of one run has appended the states of each level, and the length of its valid content.
  ///
  /// The file is a sequence of records. Each record holds a level number, a number of states, and those states in
  /// packed form.
  struct Part {
    var run: UInt64
    var ownership: Ownership
    var words = 0
    var checksum: UInt64 = 0

    var name: String { CheckpointFile.partName(run: run, rank: ownership.rank) }
  }

  /// The number of stored levels. The last level is the frontier, which is empty if all states have been explored.
  var levels: Int
  var totals: CheckpointTotals
  var parts: [Part]

  func write(_ options: CheckpointOptions, identity: [UInt64]) throws(FileError) {
    var writer = try CheckpointWriter(folder: options.folder, format: .distributed)
    try writer.put(notes: options.notes + [totals.counters.stopping.note], identity: identity, nil)
    try writer.put(levels)
    try writer.put(totals.counters, witnesses: totals.witnesses)
    try writer.put(totals.refusedFaults)
    try writer.put(parts.count)
    for part in parts {
      try writer.put(part.run)
      for number in [part.ownership.rank, part.ownership.size, part.words] { try writer.put(number) }
      try writer.put(part.checksum)
    }
    try writer.finish {}
  }
}

extension CheckpointManifest {
  /// - Throws: `FileError` if the manifest is damaged or belongs to another system.
  init(folder: String, _ system: TransitionSystem) throws(FileError) {
    var reader = try CheckpointReader(folder: folder)
    let notes = try reader.readNotes()
    guard try reader.readWords() == system.checkpointIdentity else {
      throw FileError(
        reader.path, reason: "the checkpoint was written for a different specification or different constants")
    }
    guard try reader.openSpill(orIn: nil) == nil else { throw reader.damaged("it refers to spilled files") }

    levels = try reader.readNumber("the number of levels", atMost: 1 << 48)
    var counters = try reader.readCounters(of: system, maxStates: 1 << 56)
    counters.stopping = StoppingFacts(notes: notes)
    guard 1...counters.storedStates + 1 ~= levels else { throw reader.damaged("the number of levels is \(levels)") }
    totals = CheckpointTotals(
      counters: counters, witnesses: try reader.readWitnesses(of: system, depth: levels),
      refusedFaults: try reader.read())

    parts = []
    for _ in 0..<(try reader.readCount("the number of state files", words: 5)) {
      let run = try reader.read()
      let rank = try reader.readNumber("a rank", atMost: 1 << 24)
      let size = try reader.readNumber("the number of ranks", atMost: 1 << 24)
      parts.append(
        Part(
          run: run, ownership: Ownership(rank: rank, size: size),
          words: try reader.readNumber("the length of a state file", atMost: 1 << 56), checksum: try reader.read()))
    }
    try reader.finish()
  }
}
