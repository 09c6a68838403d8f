internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Answers a specification's queries about the messages that a sealed network does not show.
///
/// A step runs with at most one message in flight. If it calls `count` or `contains`, the first answer is that the
/// network is empty. `advance()` then goes through all other answers, as a depth-first walk over a decision tree.
/// It may repeat that walk for each of the `LargeCounts`, with networks that are either empty or have that count.
struct OtherMessages {
  struct Query {
    var network: Int
    var isCount: Bool
    var answer: Int = 0
  }

  private struct Walk {
    var combinations: Int = 0
    var hasCounted: Bool = false
    /// The count that this walk tries, or nil in the first walk.
    var largeCount: Int?
    var laterCounts: Range<Int> = 0..<0
  }

  private static var combinationLimit: Int { 100_000 }

  let queries: FlatList<Query> = FlatList()
  /// The record of the message that each query is about.
  private let subjects: FlatList<UInt64> = FlatList()
  /// The maximum number of network queries to answer. The next query raises a signal, which reveals its
  /// source line.
  private let limit: UnsafeMutablePointer<Int> = .filled(with: 0)
  private let walk: UnsafeMutablePointer<Walk> = .filled(with: Walk())
  private let networks: Networks
  private let largeCounts: LargeCounts

  init(_ networks: Networks, _ largeCounts: LargeCounts) {
    self.networks = networks
    self.largeCounts = largeCounts
  }

  func deallocate() {
    queries.deallocate()
    subjects.deallocate()
    limit.deallocate()
    walk.deallocate()
  }

  /// Runs `body`, and answers the `count` and `contains` queries that it makes to sealed networks on this thread.
  func answering(_ body: () -> Void) {
    withUnsafePointer(to: self) { context in
      ce_answer_network_queries(context) { context, transport, message, _ in
        context!.assumingMemoryBound(to: OtherMessages.self).pointee.answer(transport, message)
      }
      body()
      ce_answer_network_queries(nil, nil)
    }
  }

  func reset(limit: Int) {
    truncate(to: 0)
    self.limit.pointee = limit
    walk.pointee = Walk()
  }

  func subject(of query: Int) -> UnsafePointer<UInt64> {
    assert(query >= 0 && query < queries.count)
    return UnsafePointer(subjects.base + query &* networks.recordWords)
  }

  /// Moves on to the next combination of answers, and returns false if there is none.
  ///
  /// - Parameter action: The action that is being evaluated, or nil for the constraint.
  func advance(forAction action: Int?) -> Bool {
    walk.pointee.combinations += 1
    if walk.pointee.combinations > Self.combinationLimit { raiseSignal(.tooManyAnswers) }

    while queries.count > 0 {
      let last = queries.count - 1
      let query = queries[last]
      if query.isCount { walk.pointee.hasCounted = true }
      if query.answer
        < (query.isCount && walk.pointee.largeCount == nil ? networks.sites[query.network].capacity + 3 : 1)
      {
        queries[last].answer += 1
        return true
      }
      truncate(to: last)
    }

    guard walk.pointee.hasCounted else { return false }
    let counts = walk.pointee.largeCount == nil ? largeCounts.next(forAction: action) : walk.pointee.laterCounts
    if counts.isEmpty { return false }
    walk.pointee = Walk(largeCount: counts.lowerBound, laterCounts: counts.lowerBound + 1..<counts.upperBound)
    return true
  }

  /// Makes the next evaluation fail at the last query whose answer assumed other messages, so that the error points to
  /// that query.
  func failAtDecidingQuery() {
    var index = max(0, queries.count - 1)
    while index > 0 && queries[index].answer == 0 { index -= 1 }
    truncate(to: index)
    limit.pointee = index
  }

  private func truncate(to count: Int) {
    queries.truncate(to: count)
    subjects.truncate(to: count &* networks.recordWords)
  }

  /// - Parameter message: The argument of `contains`, or nil for `count`.
  private func answer(_ transport: UInt8, _ message: UnsafeRawPointer?) -> Int {
    let query = Query(network: Layout.NetworkSite.number(sealedAs: transport), isCount: message == nil)
    // After `removeAll`, a network has a spare seal.
    if query.network >= networks.sites.count { raiseSignal(.networkRead) }
    let record = subjects.extend(by: networks.recordWords)
    if let message { networks.writeRecord(of: message, in: query.network, to: record) }

    for index in queries.indices
    where queries[index].network == query.network && queries[index].isCount == query.isCount {
      guard query.isCount || equal(subject(of: index), record, width: networks.recordWords) else { continue }
      truncate(to: queries.count)
      return value(of: queries[index])
    }

    if queries.count == limit.pointee { raiseSignal(.networkRead) }
    queries.append(query)
    return value(of: query)
  }

  /// The current answer to a query. For `count`, the answers stand for an empty network, each number of other messages
  /// up to the capacity, a huge number and a negative number. The negative number detects a bound that even an empty
  /// network exceeds.
  private func value(of query: Query) -> Int {
    guard query.isCount else { return query.answer }
    if let count = walk.pointee.largeCount { return query.answer == 0 ? -1 : count }
    return switch query.answer - networks.sites[query.network].capacity {
    case 2: 1_000_000
    case 3: -1_000_000
    default: query.answer - 1
    }
  }
}
