/// A consistent cut (Mattern 1989): for each process, how many of its events are before it.
typealias Cut = UnsafePointer<UInt32>

// Which events can come next, by vector clocks (Fidge 1988, Mattern 1989), messages, and times up to a skew. Each test looks
// only at the next event of each process, so it takes the same time however long the log is.
extension ConcurrentEvents {
  /// The earliest time of an event behind a cut.
  func earliestTime(at cut: Cut) -> Double {
    guard skew != nil, !ignoresTimes else { return .infinity }
    var earliest = Double.infinity
    for number in processes.indices {
      earliest = min(earliest, processes[number].earliest(at: Int(cut[number])))
    }
    return earliest
  }

  /// - Parameter event: The next one of its process.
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

  /// Replaces a list by the events that can come next, those to be tried first at its beginning.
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

  /// Whether an event's own time, clock or messages put it after an event of another process, or after a later one of that.
  func isAfter(_ event: LoggedEvent, _ other: LoggedEvent) -> Bool {
    if let skew, let time = event.time, time - skew > other.earliest { return true }
    for (name, tick) in event.clock where names[name].process == other.process && other.tick <= tick { return true }
    for message in event.received {
      if let sender = message.sender, sender.process == other.process, sender.index >= other.index { return true }
    }
    return false
  }

  /// The next event of another process that keeps an event from coming next.
  func obstacle(to event: LoggedEvent, at cut: Cut) -> LoggedEvent? {
    processes.indices.lazy.filter { $0 != event.process }.compactMap { self.processes[$0][Int(cut[$0])] }
      .filter { self.isAfter(event, $0) }.min { $0.rank < $1.rank }
  }

  /// Throws unless there is an order at all.
  func validateOrder() throws {
    guard hasClocks || !messages.isEmpty else { return }
    var (cut, list) = ([UInt32](repeating: 0, count: processes.count), [LoggedEvent]())
    repeat {
      next(at: cut, into: &list)
      for event in list { cut[event.process] += 1 }
    } while !list.isEmpty
    // Each event that is left waits for another. Following them leads into a cycle.
    guard var event = processes.indices.lazy.compactMap({ self.processes[$0][Int(cut[$0])] }).first else { return }
    var seen: Set<Int> = []
    while seen.insert(event.process).inserted, let cause = obstacle(to: event, at: cut) { event = cause }
    let cause = obstacle(to: event, at: cut) ?? event
    throw event.error("the order is impossible: it comes after \(cause.file):\(cause.line), which comes after it")
  }

  package var processCount: Int { processes.count }
  package var hasMessages: Bool { !messages.isEmpty }
  /// The keys of clocks that count events of a process without a line.
  package var unknownClockKeys: [String] {
    names.filter { $0.process == nil && $0.mention != nil }.map(\.text).sorted()
  }
  /// The processes of which no other clock knows.
  package var unmentionedProcesses: [String] {
    names.filter { $0.process != nil && $0.mention == nil }.map(\.text).sorted()
  }
  package var unsentMessages: [(id: String, file: String, line: Int)] { messages.unsent }
  package var unreceivedMessages: (count: Int, known: [(id: String, file: String, line: Int)]) { messages.unreceived }

  /// For each process, the last place up to where the search has come at which its clock counts events without a line.
  package var clockGaps: [String] {
    names.compactMap { name in
      guard let process = name.process.map({ processes[$0] }) else { return nil }
      if let (tick, file, line) = name.mention, let last = process.lastClock?[name.text], tick > last,
        process.followed == process.count
      {
        return "the clock of \(name.text) ends at \(last), but \(file):\(line) knows of its event \(tick)"
      }
      let next = process[process.followed].flatMap { $0.followsGap ? $0 : nil }
      return (next ?? process.lastGap).map {
        "the clock of \(name.text) jumps from \($0.previousTick) to \($0.tick) at \($0.file):\($0.line)"
      }
    }
  }
}
