/// The possible orders of a log's events, represented as a graph whose nodes are positions and whose edges are events.
///
/// A position is a number; position 0 is the beginning.
package protocol EventOrder: AnyObject {
  /// The events that can come next, each with the position after it (`place`), in the order in which to try them.
  func next(at position: Int) -> [(event: Int, place: Int)]
  /// The number of events that precede a position.
  func count(before position: Int) -> Int
}

/// The events in exactly the order of the log.
package final class TotalOrder: EventOrder {
  private let count: Int

  package init(count: Int) { self.count = count }

  package func next(at position: Int) -> [(event: Int, place: Int)] {
    position < count ? [(position, position + 1)] : []
  }
  package func count(before position: Int) -> Int { position }
}

/// The events of several processes. The events of one process keep their order, and each event comes after the events
/// that it knows of. A position is a consistent cut (Mattern 1989), which counts the preceding events of each process.
///
/// Cuts are created on demand, and each is created once, whatever the order of its events. So a search explores cuts
/// rather than interleavings, of which there can be many more.
package final class PartialOrder: EventOrder {
  package struct Event {
    package var process: Int
    /// For each process, how many of its events come before this one.
    package var after: [Int32]
    /// The event's search priority. Events with lower values are tried first.
    package var rank: Double

    package init(process: Int, after: [Int32], rank: Double) {
      self.process = process
      self.after = after
      self.rank = rank
    }
  }

  private let events: [Event]
  /// The indices of each process's events.
  private let own: [[Int]]
  private var cuts: [[Int32]]
  private var numbers: [[Int32]: Int]

  package init(processCount: Int, events: [Event]) {
    self.events = events
    var own = [[Int]](repeating: [], count: processCount)
    for (index, event) in events.enumerated() { own[event.process].append(index) }
    self.own = own
    let beginning = [Int32](repeating: 0, count: processCount)
    cuts = [beginning]
    numbers = [beginning: 0]
  }

  package func next(at position: Int) -> [(event: Int, place: Int)] {
    let cut = cuts[position]
    var found: [(event: Int, place: Int)] = []
    for process in own.indices where Int(cut[process]) < own[process].count {
      let event = own[process][Int(cut[process])]
      guard zip(events[event].after, cut).allSatisfy({ $0 <= $1 }) else { continue }
      var next = cut
      next[process] += 1
      found.append((event, number(of: next)))
    }
    return found.sorted { events[$0.event].rank < events[$1.event].rank }
  }

  private func number(of cut: [Int32]) -> Int {
    if let number = numbers[cut] { return number }
    cuts.append(cut)
    numbers[cut] = cuts.count - 1
    return cuts.count - 1
  }

  package func count(before position: Int) -> Int { cuts[position].reduce(0) { $0 + Int($1) } }
}
