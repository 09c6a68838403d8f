/// A consistent cut (Mattern 1989): for each process, the number of its events that have already happened.
typealias Cut = UnsafePointer<UInt32>

// Decides which events can come next, using vector clocks (Fidge 1988, Mattern 1989), messages, and timestamps from
// clocks that may differ by up to the allowed skew. Each test looks only at the next event of each process, so its cost
// does not depend on the length of the log.
extension ConcurrentEvents {
  func earliestTime(at cut: Cut) -> Double {
    guard skew != nil, !ignoresTimes else { return .infinity }
    var earliest = Double.infinity
    for number in processes.indices {
      earliest = min(earliest, processes[number].earliest(at: Int(cut[number])))
    }
    return earliest
  }

  /// Whether the clocks, messages and timestamps allow `event` to happen directly after `cut`.
  ///
  /// - Parameter event: The next event of its process.
  func canComeNext(_ event: LoggedEvent, at cut: Cut, earliest: Double) -> Bool {
    if let skew, let time = event.time, time - skew > earliest { return false }
    for (name, tick) in event.clock {
      guard let other = names[name].process, let next = processes[other][Int(cut[other])] else { continue }
      if next.tick <= tick { return false }
    }
    for message in event.received {
      if let sender = message.sender {
        if cut[sender.process] <= sender.index { return false }
      } else if !message.wasTakenAsUnsent, maySendLater(to: event) {
        message.wasWaitedFor = true
        return false
      }
    }
    return true
  }

  /// Fills `list` with the events that can come next, in the order in which to try them.
  func next(at cut: Cut, into list: inout [LoggedEvent]) {
    list.removeAll(keepingCapacity: true)
    let earliest = earliestTime(at: cut)
    for number in processes.indices {
      guard let event = processes[number][Int(cut[number])], canComeNext(event, at: cut, earliest: earliest) else {
        continue
      }
      list.append(event)
      var place = list.count - 1
      while place > 0, list[place - 1].rank > event.rank {
        list.swapAt(place - 1, place)
        place -= 1
      }
    }
  }

  func next(at cut: Cut) -> [LoggedEvent] {
    var list: [LoggedEvent] = []
    next(at: cut, into: &list)
    return list
  }

  /// Whether the time, clock or messages of `event` place it after `other`, which belongs to another process, or after
  /// a later event of that process.
  func isAfter(_ event: LoggedEvent, _ other: LoggedEvent) -> Bool {
    if let skew, let time = event.time, time - skew > other.earliest { return true }
    for (name, tick) in event.clock where names[name].process == other.process && other.tick <= tick { return true }
    for message in event.received {
      if let sender = message.sender, sender.process == other.process, sender.index >= other.index { return true }
    }
    return false
  }

  /// The pending event of another process that must happen before `event`, if there is one.
  func obstacle(to event: LoggedEvent, at cut: Cut) -> LoggedEvent? {
    processes.indices.lazy.filter { $0 != event.process }.compactMap { self.processes[$0][Int(cut[$0])] }
      .filter { self.isAfter(event, $0) }.min { $0.rank < $1.rank }
  }

  /// Throws if the clocks, times and messages allow no order at all.
  func validateOrder() throws {
    guard hasClocks || !messages.isEmpty else { return }

    var cut = [UInt32](repeating: 0, count: processes.count)
    var list: [LoggedEvent] = []
    repeat {
      next(at: cut, into: &list)
      for event in list { cut[event.process] += 1 }
    } while !list.isEmpty

    // Every remaining event is blocked by another event, so following the chain of blockers must lead to a cycle.
    guard var event = processes.indices.lazy.compactMap({ self.processes[$0][Int(cut[$0])] }).first else { return }
    var seen: Set<Int> = []
    while seen.insert(event.process).inserted, let cause = obstacle(to: event, at: cut) { event = cause }
    let cause = obstacle(to: event, at: cut) ?? event
    throw event.error("the events form a cycle: this line must come both before and after \(cause.file):\(cause.line)")
  }

  package var processCount: Int { processes.count }
  package var activeProcesses: [String] { processes.filter(\.hasSteps).map(\.name) }
  /// For each process, the index of its log and the first event that the search could not match in any order.
  package var frontier: [(source: Int, event: LoggedEvent?)] { processes.map { ($0.source, $0[$0.explained]) } }
  package var finishedProcesses: [String] { processes.filter { $0.explained == $0.count }.map(\.name) }
  /// For each process, its highest vector clock entry in the events of other processes.
  package var mentionedTicks: [(process: String, tick: Int)] {
    names.compactMap { name in name.mention.map { (name.text, $0.tick) } }
  }
  package var hasMessages: Bool { !messages.isEmpty }
  package var unknownClockKeys: [String] {
    names.filter { $0.process == nil && $0.mention != nil }.map(\.text).sorted()
  }
  package var unmentionedProcesses: [String] {
    names.filter { $0.process != nil && $0.mention == nil }.map(\.text).sorted()
  }
  package var unsentMessages: [(id: String, file: String, line: Int)] { messages.unsent }
  package var unreceivedMessages: (count: Int, known: [(id: String, file: String, line: Int)]) { messages.unreceived }

  /// Describes the last gap that the search reached in each process's vector clock. A gap means that the clock counts
  /// events that are missing from the log.
  package var clockGaps: [String] {
    names.compactMap { name in
      guard let process = name.process.map({ processes[$0] }) else { return nil }
      if let (tick, file, line) = name.mention, let last = process.lastClock?[name.text], tick > last,
        process.followed == process.count
      {
        return "the clock of \(name.text) ends at \(last), but \(file):\(line) refers to its event \(tick)"
      }
      let next = process[process.followed].flatMap { $0.followsGap ? $0 : nil }
      return (next ?? process.lastGap).map {
        "the clock of \(name.text) jumps from \($0.previousTick) to \($0.tick) at \($0.file):\($0.line)"
      }
    }
  }
}
