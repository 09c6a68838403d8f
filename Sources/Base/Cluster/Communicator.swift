import DistCheckRuntime
import DistCheckSystem

/// One rank's connection to all ranks of a distributed search. Any thread may send and take messages.
///
/// All ranks call each *collective* in the same order, from one thread each. Collectives are built from plain messages,
/// so that a rank that is waiting for a dead one can notice. To detect that, a dedicated thread of each rank exchanges
/// heartbeats with rank 0.
package final class Communicator {
  private enum Tag: Int { case collective, search, heartbeat, farewell, part }

  /// Ends the process, because the search cannot continue after losing a rank.
  ///
  /// - Parameter error: The error to report, or nil if another rank reports it.
  package typealias Abandon = (_ error: ClusterError?) -> Never

  package let rank: Int
  package let size: Int
  /// How many ranks run on this machine.
  package private(set) var neighbours = 1
  package private(set) var host = ""
  /// The maximum number of words in one message. MPI counts the bytes of a message in 31 bits, so a longer one travels
  /// in parts.
  private let maxWords: Int
  private let transport: any RankTransport
  private let abandon: Abandon
  private let lock = ConditionVariable()

  /// The data received so far for collective operations, indexed by source rank.
  private var contributions: [[[UInt64]]]
  private var firstParts: [[UInt64]]
  private var searchMessages: [RankMessage] = []
  private var latestStatuses: [[UInt64]]
  private var sentWords = 0
  private var waited = Duration.zero

  /// For each rank, the number of ticks since its last message. Unlike a clock, ticks stop while the whole job is
  /// suspended.
  private var silentTicks: [Int]
  private var sendsHeartbeats = true
  private var isClosed = false
  private var watcher: SystemThread?
  private static let tick = Duration.milliseconds(50)
  private static let ticksPerHeartbeat = 5

  /// - Parameter patience: How long a rank may be silent before it counts as dead.
  package init(
    _ transport: any RankTransport, patience: Duration = .seconds(60), maxWords: Int = 1 << 24,
    abandon: @escaping Abandon
  ) {
    self.maxWords = maxWords
    self.transport = transport
    self.abandon = abandon
    rank = transport.rank
    size = transport.size
    contributions = Array(repeating: [], count: size)
    firstParts = Array(repeating: [], count: size)
    latestStatuses = Array(repeating: [], count: size)
    silentTicks = Array(repeating: 0, count: size)
    if size > 1 { watcher = SystemThread { self.watch(patience) } }
  }

  package static func alone() -> Communicator {
    Communicator(MemoryTransport.world(of: 1)[0]) { _ in
      preconditionFailure("a communicator with only one rank reported a lost peer")
    }
  }

  // MARK: Messages

  package func send(_ words: [UInt64], to destination: Int) { lock.withLock { send(words, to: destination, .search) } }

  package func takeMessages() -> [RankMessage] {
    lock.withLock {
      poll()
      defer { searchMessages = [] }
      return searchMessages
    }
  }

  private func send(_ words: [UInt64], to destination: Int, _ tag: Tag) {
    sentWords += words.count
    var rest = words[...]
    do {
      while rest.count > maxWords {
        try transport.send(Array(rest.prefix(maxWords)), to: destination, tag: Tag.part.rawValue)
        rest = rest.dropFirst(maxWords)
      }
      try transport.send(Array(rest), to: destination, tag: tag.rawValue)
    } catch { lose(error) }
  }

  private func poll() {
    do throws(ClusterError) {
      while var envelope = try transport.receive() {
        silentTicks[envelope.source] = 0
        if envelope.tag != Tag.part.rawValue && !firstParts[envelope.source].isEmpty {
          envelope.words = exchange(&firstParts[envelope.source], with: []) + envelope.words
        }
        switch Tag(rawValue: envelope.tag) {
        case .part: firstParts[envelope.source] += envelope.words
        case .collective: contributions[envelope.source].append(envelope.words)
        case .search: searchMessages.append(envelope)
        case .heartbeat: latestStatuses[envelope.source] = envelope.words
        case .farewell, nil: abandon(nil)
        }
      }
    } catch { lose(error) }
  }

  // MARK: Collectives

  /// Sends `parts[r]` to each rank `r`, and returns the part received from each rank.
  package func allToAll(_ parts: [[UInt64]]) -> [[UInt64]] {
    lock.withLock { for other in others { send(parts[other], to: other, .collective) } }
    return (0..<size).map { $0 == rank ? parts[rank] : contribution(of: $0) }
  }

  @discardableResult
  package func allGather(_ words: [UInt64]) -> [[UInt64]] { allToAll(Array(repeating: words, count: size)) }

  /// Returns the words of rank 0 on every rank.
  @discardableResult
  package func broadcast(_ words: [UInt64]) -> [UInt64] {
    guard rank == 0 else { return contribution(of: 0) }
    lock.withLock { for other in others { send(words, to: other, .collective) } }
    return words
  }

  package func sum(_ number: Int) -> Int { allGather([UInt64(number)]).reduce(0) { $0 + Int($1[0]) } }

  /// All other ranks, starting with the next one, so that the ranks do not all send to the same destination first.
  package var others: [Int] { (1..<size).map { (rank + $0) % size } }

  private func contribution(of source: Int) -> [UInt64] {
    var backoff = Backoff()
    let start = ContinuousClock.now
    while true {
      let words = lock.withLock { () -> [UInt64]? in
        if contributions[source].isEmpty { poll() }
        guard !contributions[source].isEmpty else { return nil }
        waited += .now - start
        return contributions[source].removeFirst()
      }
      if let words { return words }
      backoff.pause()
    }
  }

  /// Checks that all ranks have matching settings. This must be the first collective operation. If the ranks are
  /// incompatible, it closes the communicator and throws.
  package func introduce(_ own: Introduction) throws(ClusterError) {
    let all = allGather(own.words).map { Introduction($0) }
    host = own.host
    neighbours = all.count { $0.host == own.host }
    guard var obstacle = Introduction.obstacle(among: all) else { return }
    close()
    obstacle.isKnownToAll = true
    obstacle.isToldByAnother = rank > 0
    throw obstacle
  }

  /// This must be the last collective operation.
  package func close() {
    allGather([])
    // MPI complains about messages that are never received, so stop the heartbeats. Once the next collective has
    // finished, none is still in flight.
    lock.withLock { sendsHeartbeats = false }
    allGather([])

    lock.withLock {
      isClosed = true
      lock.broadcast()
    }
    watcher?.join()

    let deadline = Deadline(.seconds(60)) { [abandon, rank] in
      abandon(rank > 0 ? nil : ClusterError("MPI_Finalize did not return, but the reports are complete"))
    }
    defer { deadline.cancel() }
    do { try transport.close() } catch { abandon(error) }
  }

  // MARK: Statistics

  package var bytesSent: Int { lock.withLock { sentWords * 8 } }
  /// The time spent waiting in collectives, plus the time added by `noteWaiting`.
  package var timeWaited: Duration { lock.withLock { waited } }
  package func noteWaiting(_ time: Duration) { lock.withLock { waited += time } }

  /// Sets the status that this rank sends with its heartbeats.
  ///
  /// - Returns: On rank 0, the latest status of each rank; empty for a rank that has none yet.
  package func publish(status: [UInt64]) -> [[UInt64]] {
    lock.withLock {
      latestStatuses[rank] = status
      return latestStatuses
    }
  }

  // MARK: Dead ranks

  private func watch(_ patience: Duration) {
    lock.lock()
    defer { lock.unlock() }
    let watched = rank == 0 ? others : [0]
    for tick in 0... {
      _ = lock.wait(atMost: Self.tick)
      if isClosed { return }
      poll()
      for other in watched {
        if sendsHeartbeats && tick % Self.ticksPerHeartbeat == 0 { send(latestStatuses[rank], to: other, .heartbeat) }
        silentTicks[other] += 1
        guard Self.tick * silentTicks[other] > patience else { continue }
        // If rank 0 is gone, all other ranks notice, but only rank 1 reports it.
        guard rank <= 1 else { abandon(nil) }
        lose(
          ClusterError("rank \(other) has not answered for \(patience.components.seconds) s, so the search was aborted")
        )
      }
    }
  }

  private func lose(_ error: ClusterError) -> Never {
    for other in others { try? transport.send([], to: other, tag: Tag.farewell.rawValue) }
    for _ in 0..<100 {
      _ = try? transport.receive()
      usleep(1_000)
    }
    abandon(error)
  }
}
