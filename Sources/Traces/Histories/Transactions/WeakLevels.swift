/// Checks read committed, monotonic atomic view and read atomic. At these levels, what a transaction must see does not
/// depend on the commit order.
///
/// So the axioms say directly which transactions must commit before which, and a level holds if those edges have no
/// cycle (Biswas and Enea 2019, theorem 4). We add the same sufficient set of edges as AWDIT (Møldrup and Pavlogiannis
/// 2025). That takes O(n) for monotonic atomic view and O(n^1.5) for read atomic, where n is the number of reads and
/// writes.
struct WeakLevels {
  let committed: CommittedTransactions
  /// Each transaction's predecessor in its session. It is empty if the level ignores sessions.
  let previous: [Int32]

  /// The graph's last node represents the initial state.
  func history() -> CommitGraph {
    var graph = CommitGraph(
      count: committed.count + 1, capacity: committed.readVersions.count + previous.count + committed.nextVersions.count
    )
    for transaction in 0..<committed.count {
      var last = -1
      for read in committed.reads(of: transaction) {
        let writer = committed.writer(ofRead: read)
        if writer >= 0, writer != last { graph.add(writer, transaction) }
        last = writer
      }
    }
    for (transaction, before) in previous.enumerated() where before >= 0 { graph.add(Int(before), transaction) }
    if committed.isLists { committed.addAppends(to: &graph) }
    return graph
  }

  /// Requires `earlier` to commit before `later`, because of what `reader` saw. A `later` of -1 is the initial state,
  /// which nothing can precede, so that adds a cycle.
  static func force(_ graph: inout CommitGraph, _ earlier: Int, _ later: Int, reader: Int) {
    if earlier < 0 || earlier == later { return }
    if later < 0 {
      graph.add(graph.count - 1, earlier)
      graph.add(earlier, graph.count - 1, reason: reader)
    } else {
      graph.add(earlier, later, reason: reader)
    }
  }

  func addMonotonicAtomicView(to graph: inout CommitGraph, isStopped: () -> Bool) {
    var seenBy = [Int32](repeating: -1, count: committed.count)
    // For each key, the next read of that key after the current read.
    var next = [(reader: Int32, writer: Int32)](repeating: (-1, -1), count: committed.keyCount)
    var isFirst: [Bool] = []
    for reader in 0..<committed.count {
      if reader & 0xffff == 0, isStopped() { return }
      let reads = committed.reads(of: reader)
      if reads.count < 2 { continue }

      isFirst.removeAll(keepingCapacity: true)
      for read in reads {
        let writer = committed.writer(ofRead: read)
        isFirst.append(writer >= 0 && seenBy[writer] != Int32(reader))
        if writer >= 0 { seenBy[writer] = Int32(reader) }
      }

      for read in reads.reversed() {
        let writer = committed.writer(ofRead: read)
        let key = Int(committed.readKeys[read])
        if next[key].reader == Int32(reader) {
          Self.force(&graph, writer, Int(next[key].writer), reader: reader)
        }
        if isFirst[read - reads.lowerBound] {
          let versions = committed.versions(of: writer)
          if versions.count <= 4 * (reads.upperBound - read) {
            for version in versions {
              let later = next[Int(committed.versionKeys[version])]
              if later.reader == Int32(reader) { Self.force(&graph, writer, Int(later.writer), reader: reader) }
            }
          } else {
            for later in (read + 1)..<max(read + 1, reads.upperBound)
            where committed.version(of: committed.readKeys[later], by: writer) >= 0 {
              Self.force(&graph, writer, committed.writer(ofRead: later), reader: reader)
            }
          }
        }
        next[key] = (Int32(reader), Int32(writer))
      }
    }
  }

  func addReadAtomic(to graph: inout CommitGraph, isStopped: () -> Bool) {
    var seenBy = [Int32](repeating: -1, count: committed.count)
    var found = [(reader: Int32, writer: Int32)](repeating: (-1, -1), count: committed.keyCount)
    for reader in 0..<committed.count {
      if reader & 0xffff == 0, isStopped() { return }
      let reads = committed.reads(of: reader)
      if reads.count < 2 { continue }
      for read in reads {
        let key = Int(committed.readKeys[read])
        let writer = committed.writer(ofRead: read)
        if found[key].reader == Int32(reader), Int(found[key].writer) != writer {
          Self.force(&graph, writer, Int(found[key].writer), reader: reader)
          Self.force(&graph, Int(found[key].writer), writer, reader: reader)
        }
        found[key] = (Int32(reader), Int32(writer))
      }

      for read in reads {
        let writer = committed.writer(ofRead: read)
        if writer < 0 || seenBy[writer] == Int32(reader) { continue }
        seenBy[writer] = Int32(reader)
        let versions = committed.versions(of: writer)
        if versions.count <= 4 * reads.count {
          for version in versions {
            let other = found[Int(committed.versionKeys[version])]
            if other.reader == Int32(reader) { Self.force(&graph, writer, Int(other.writer), reader: reader) }
          }
        } else {
          for other in reads where committed.version(of: committed.readKeys[other], by: writer) >= 0 {
            Self.force(&graph, writer, committed.writer(ofRead: other), reader: reader)
          }
        }
      }
    }
    if !previous.isEmpty { addSessions(to: &graph) }
  }

  /// Makes each transaction see the earlier transactions of its process. The last writer of a key is enough, since the
  /// others precede it.
  private func addSessions(to graph: inout CommitGraph) {
    var last = [(process: Int32, writer: Int32)](repeating: (-1, -1), count: committed.keyCount)
    for session in committed.sessions() {
      for transaction in session {
        for read in committed.reads(of: Int(transaction)) {
          let earlier = last[Int(committed.readKeys[read])]
          if earlier.process == committed.processes[Int(transaction)] {
            Self.force(&graph, Int(earlier.writer), committed.writer(ofRead: read), reader: Int(transaction))
          }
        }
        for version in committed.versions(of: Int(transaction)) {
          last[Int(committed.versionKeys[version])] = (committed.processes[Int(transaction)], transaction)
        }
      }
    }
  }
}
