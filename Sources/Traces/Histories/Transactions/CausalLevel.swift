import DistCheckGraphs

/// Checks transactional causal consistency: a transaction sees everything that happened before it, through sessions and
/// reads.
///
/// Each iteration tries a commit order that respects all known edges, and looks for reads that did not return the
/// latest version of their key in that order. Such a read is valid only if none of the newer versions happened before
/// the reader. If one did, an edge is added to make its writer commit before the writer of the version that was read,
/// and another order is tried. The second or third order is usually the last. Happened-before is stored as one number
/// for each session, as in AWDIT (Møldrup and Pavlogiannis 2025), so an iteration takes O(n · sessions).
struct CausalLevel {
  let committed: CommittedTransactions
  let previous: [Int32]
  private let sessions: [[Int32]]
  /// Each transaction's session, and its position in that session, counted from 1.
  private var stamps: [(session: Int32, turn: Int32)]
  /// The vector clocks of the transactions. They are reused between iterations if all sessions fit into one batch.
  private var clocks: [Int32] = []

  /// A read that returned an outdated version, according to the commit order being tried.
  private struct Stale {
    var read: Int32
    var reader: Int32
    /// The position of the latest version in the key's version order.
    var last: Int32
  }

  init(committed: CommittedTransactions, previous: [Int32]) {
    self.committed = committed
    self.previous = previous
    sessions = committed.sessions().filter { !$0.isEmpty }
    stamps = .init(repeating: (0, 0), count: committed.count)
    for (session, transactions) in sessions.enumerated() {
      for (turn, transaction) in transactions.enumerated() {
        stamps[Int(transaction)] = (Int32(session), Int32(turn + 1))
      }
    }
  }

  /// Adds the required edges until an order respects them all, and returns that order. Returns nil if there is a cycle,
  /// or if the check was stopped.
  mutating func order(_ graph: inout CommitGraph, isStopped: () -> Bool) -> [Int32]? {
    var preferred = [Int32(committed.count)] + committed.inOrder(of: committed.ends)
    while let order = graph.order(preferring: preferred), !isStopped() {
      let edges = graph.sources.count
      add(to: &graph, order: order, isStopped: isStopped)
      // If the pass was interrupted, it may have missed edges that form a cycle, so its order cannot be trusted.
      if graph.sources.count == edges { return isStopped() ? nil : order }
      preferred = order
    }
    return nil
  }

  private mutating func add(to graph: inout CommitGraph, order: [Int32], isStopped: () -> Bool) {
    // Sort each key's versions by commit order, and record the position of each version.
    let keys = committed.versionKeys
    let starts = CompressedRows<Int32, Int32>.offsets(rowCount: committed.keyCount, count: keys.count) { Int(keys[$0]) }
    var ends = starts
    var versions = [Int32](repeating: 0, count: committed.versionKeys.count)
    var ranks = versions
    var stale: [Stale] = []
    var depth = 0

    for node in order where Int(node) < committed.count {
      for read in committed.reads(of: Int(node)) {
        let key = Int(committed.readKeys[read])
        let version = committed.readVersions[read]
        let last = ends[key] - 1
        if last >= starts[key], versions[Int(last)] != version {
          stale.append(Stale(read: Int32(read), reader: node, last: last))
          depth += Int(last - (version < 0 ? starts[key] - 1 : ranks[Int(version)]))
        }
      }
      for version in committed.versions(of: Int(node)) {
        let key = Int(committed.versionKeys[version])
        versions[Int(ends[key])] = Int32(version)
        ranks[version] = ends[key]
        ends[key] += 1
      }
    }

    if stale.isEmpty { return }
    let width = max(1, min(sessions.count, 64, (64 << 20) / max(committed.count, 1)))
    for first in stride(from: 0, to: sessions.count, by: width) {
      let sources = first..<min(first + width, sessions.count)
      if clocks.isEmpty || width < sessions.count { clocks = clocks(of: sources, order: order) }
      if isStopped() { return }
      if depth <= 4 * sessions.count * committed.count {
        for some in stale {
          let read = Int(some.read)
          let version = committed.readVersions[read]
          let newest = version < 0 ? starts[Int(committed.readKeys[read])] - 1 : ranks[Int(version)]
          var rank = some.last
          while rank > newest {
            let owner = committed.versionOwners[Int(versions[Int(rank)])]
            let stamp = stamps[Int(owner)]
            let column = Int(stamp.session) - first
            if column >= 0, column < sources.count, clocks[Int(some.reader) * sources.count + column] >= stamp.turn {
              WeakLevels.force(&graph, Int(owner), committed.writer(ofRead: read), reader: Int(some.reader))
              break
            }
            rank -= 1
          }
        }
      } else {
        sweep(&graph, sources, order, stale, isStopped)
      }
    }
  }

  /// Adds the edges that stale reads require, for cases where scanning all newer versions would take too long. For each
  /// session, this makes one pass over the transactions that happened before the session's transactions, and tracks the
  /// latest version of each key that they wrote.
  private func sweep(
    _ graph: inout CommitGraph, _ sources: Range<Int>, _ order: [Int32], _ stale: [Stale], _ isStopped: () -> Bool
  ) {
    var position = [Int32](repeating: 0, count: committed.count + 1)
    for (index, node) in order.enumerated() { position[Int(node)] = Int32(index) }
    var isLate = [Bool](repeating: false, count: committed.count)
    for some in stale { isLate[Int(some.reader)] = true }
    var latest = [(session: Int32, position: Int32)](repeating: (-1, -1), count: committed.keyCount)

    for (reader, transactions) in sessions.enumerated() where transactions.contains(where: { isLate[Int($0)] }) {
      if isStopped() { return }
      var seen = [Int32](repeating: 0, count: sources.count)
      for transaction in transactions {
        let node = Int(transaction)
        for (column, source) in sources.enumerated() {
          let end = clocks[node * sources.count + column] - (source == reader ? 1 : 0)
          if end <= seen[column] { continue }
          for turn in seen[column]..<end {
            let other = Int(sessions[source][Int(turn)])
            let otherPosition = position[other]
            for version in committed.versions(of: other) {
              let key = Int(committed.versionKeys[version])
              if latest[key].session != Int32(reader) || latest[key].position < otherPosition {
                latest[key] = (Int32(reader), otherPosition)
              }
            }
          }
          seen[column] = end
        }
        if !isLate[node] { continue }
        for read in committed.reads(of: node) {
          let found = latest[Int(committed.readKeys[read])]
          let writer = committed.writer(ofRead: read)
          if found.session == Int32(reader), writer < 0 || found.position > position[writer] {
            WeakLevels.force(&graph, Int(order[Int(found.position)]), writer, reader: node)
          }
        }
      }
    }
  }

  /// For each transaction and each session in `sources`, the number of that session's transactions that happened before
  /// it, including itself.
  private func clocks(of sources: Range<Int>, order: [Int32]) -> [Int32] {
    let width = sources.count
    var result = [Int32](repeating: 0, count: committed.count * width)
    result.withUnsafeMutableBufferPointer { clocks in
      func join(_ node: Int, _ other: Int) {
        assert((node + 1) * width <= clocks.count && (other + 1) * width <= clocks.count)
        let own = clocks.baseAddress! + node &* width
        let others = clocks.baseAddress! + other &* width
        // This loop has no branch, so that the compiler can vectorise it.
        for column in 0..<width { own[column] = max(own[column], others[column]) }
      }
      for transaction in order where Int(transaction) < committed.count {
        let node = Int(transaction)
        if previous[node] >= 0 { join(node, Int(previous[node])) }
        var last = -1
        for read in committed.reads(of: node) {
          let writer = committed.writer(ofRead: read)
          if writer >= 0, writer != last { join(node, writer) }
          last = writer
        }
        let stamp = stamps[node]
        if sources.contains(Int(stamp.session)) {
          clocks[node * width + Int(stamp.session) - sources.lowerBound] = stamp.turn
        }
      }
    }
    return result
  }
}
