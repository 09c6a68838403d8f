/// A sliding window over the logged events of several processes.
///
/// The files are read ahead of the search, and events that the search no longer needs are dropped. This assumes that
/// every unread line happened after all lines that were already matched. A line that breaks this assumption throws
/// `NeedsWholeLog`.
package final class ConcurrentEvents {
  final class Process {
    let name: String
    @exclusivity(unchecked) var source: Int
    /// The events in memory, starting with the event at index `first`.
    @exclusivity(unchecked) var events: [LoggedEvent] = []
    @exclusivity(unchecked) var first = 0
    /// The number of events read so far. `followed` is the number that the search has matched.
    @exclusivity(unchecked) var count = 0
    @exclusivity(unchecked) var followed = 0
    /// The number of events that the search has matched without violating a property.
    @exclusivity(unchecked) var explained: Int = 0
    /// Whether the mapping has kept at least one of the process's lines.
    @exclusivity(unchecked) var hasSteps: Bool = false
    @exclusivity(unchecked) var latestTime = -Double.infinity
    @exclusivity(unchecked) var lastClock: [String: Int]?
    /// The process's own entry in the last clock that was read, including the clocks of skipped lines.
    @exclusivity(unchecked) var lastTick = Int.min
    /// The most recently matched event at which the process's own vector clock entry skips a value.
    var lastGap: LoggedEvent?

    init(name: String, source: Int) {
      self.name = name
      self.source = source
    }

    /// The `earliest` time of the event at `index`. Unlike the subscript, this avoids retaining the event.
    func earliest(at index: Int) -> Double { index - first < events.count ? events[index - first].earliest : .infinity }

    /// Nil if the event has not been read.
    subscript(index: Int) -> LoggedEvent? { index - first < events.count ? events[index - first] : nil }
  }

  /// A process name that appears in lines or clocks.
  struct Name {
    var text: String
    /// The number of the process, or nil while the name has appeared only in clocks.
    var process: Int?
    /// The highest vector clock entry for this process in any event that the search has matched.
    var followedTick = Int.min
    /// The highest entry for this name in another process's clock, and the first line with that entry.
    var mention: (tick: Int, file: String, line: Int)?
  }

  private struct Source {
    var next: () throws -> LoggedEvent?
    var count = 0
    var isFinished = false
    /// The index of the last event's process name. The next event usually has the same name.
    var lastName: Int?
    var latestTime = -Double.infinity
  }

  let skew: Double?
  /// Whether to ignore timestamps. This is set temporarily, to test whether a larger clock skew would make the log
  /// valid.
  @exclusivity(unchecked) var ignoresTimes = false
  @exclusivity(unchecked) private(set) var processes: [Process] = []
  @exclusivity(unchecked) private(set) var names: [Name] = []
  private var numbers: [String: Int] = [:]
  @exclusivity(unchecked) private var sources: [Source]
  @exclusivity(unchecked) private(set) var messages = MessageTable()
  @exclusivity(unchecked) private(set) var repertoire: Repertoire = Repertoire()
  private let lookahead: Int
  private let dependsOnOrder: () -> Bool

  @exclusivity(unchecked) package private(set) var count = 0
  @exclusivity(unchecked) package private(set) var isComplete = false
  /// The maximum number of processes that the search has allocated space for.
  @exclusivity(unchecked) private(set) var capacity = Int.max
  @exclusivity(unchecked) private var followedTime = -Double.infinity
  @exclusivity(unchecked) private var isInterleaved = false
  @exclusivity(unchecked) private var keepsEvents = true
  /// Whether the search may have missed an order, because it expanded a cut before a possible next event had been read.
  private var hasMissedOrders = false
  @exclusivity(unchecked) package private(set) var hasTimes = false
  @exclusivity(unchecked) package private(set) var hasClocks = false
  @exclusivity(unchecked) private var firstWithoutClock: LoggedEvent?
  /// The first line that appears in its file after a later event of its process.
  package private(set) var firstMisplaced: LoggedEvent?

  /// - Parameters:
  ///   - sources: For each log, a function that reads its next event.
  ///   - lookahead: The number of events to read ahead in all logs together, or nil to read everything.
  ///   - dependsOnOrder: Returns whether the mapping has been found to keep state between lines. If it has, the logs
  ///     must be read one after the other.
  package init(
    _ sources: [() throws -> LoggedEvent?], skew: Double?, lookahead: Int?, dependsOnOrder: @escaping () -> Bool
  ) throws {
    self.sources = sources.map { Source(next: $0) }
    self.skew = skew
    self.dependsOnOrder = dependsOnOrder
    self.lookahead = lookahead.map { max(min($0, 64), $0 / sources.count) } ?? .max
    if lookahead == nil { try sortByClocks() }
    for source in sources.indices {
      try read(source, upTo: self.lookahead)
      if sources.count > 1, !self.sources[source].isFinished { isInterleaved = true }
    }
    capacity = processes.count + (isComplete || processes.count <= sources.count ? 0 : 8)
    if isComplete { try validateOrder() }
  }

  // MARK: Reading

  /// Reads all events, and reorders the events of each process by their clocks.
  private func sortByClocks() throws {
    var logs: [[LoggedEvent]] = sources.map { _ in [] }
    var own: [String: [(tick: Int, event: LoggedEvent)]] = [:]
    for source in sources.indices {
      while let event = try sources[source].next() {
        // A skipped line without a clock stays right after the previous line of its process.
        let last = own[event.processName]?.last?.tick ?? .min
        let tick = event.given.clock?[event.processName] ?? last
        if tick < last { firstMisplaced = firstMisplaced ?? event }
        own[event.processName, default: []].append((tick, event))
        logs[source].append(event)
      }
    }

    var sorted = own.mapValues { $0.sorted { $0.tick < $1.tick }[...] }
    for source in sources.indices {
      var rest = Array(logs[source].map { sorted[$0.processName]!.removeFirst().event }.reversed())
      sources[source].next = { rest.popLast() }
    }
  }

  private func read(_ source: Int, upTo limit: Int) throws {
    while !sources[source].isFinished, sources[source].count < limit {
      if isInterleaved, dependsOnOrder() { throw NeedsWholeLog() }
      guard let event = try sources[source].next() else {
        sources[source].isFinished = true
        isComplete = sources.allSatisfy(\.isFinished)
        return
      }
      try add(event, from: source)
    }
  }

  private func number(of name: String) -> Int {
    if let known = numbers[name] { return known }
    numbers[name] = names.count
    names.append(Name(text: name))
    return names.count - 1
  }

  private func add(_ event: LoggedEvent, from source: Int) throws {
    if sources[source].lastName.map({ names[$0].text != event.processName }) ?? true {
      sources[source].lastName = number(of: event.processName)
    }
    let name = sources[source].lastName!

    if names[name].process == nil {
      guard processes.count < capacity else { throw NeedsWholeLog() }
      names[name].process = processes.count
      processes.append(Process(name: event.processName, source: source))
    }

    event.process = names[name].process!
    let process = processes[event.process]
    if process.source != source {
      // If a process has events in several files, they are taken in the order of the files.
      guard !isInterleaved else { throw NeedsWholeLog() }
      process.source = source
    }

    if !event.isSkipped { process.hasSteps = true }
    repertoire.note(event)
    event.index = process.count
    event.number = count
    event.position = sources[source].count
    try addClock(event, to: process, name: name)
    try addTime(event, to: process)
    if !event.sent.isEmpty || !event.given.received.isEmpty { try messages.add(event) }
    event.given = (nil, [])
    sources[source].latestTime = max(sources[source].latestTime, event.time ?? -.infinity)

    let wasAwaited = capacity != .max && process.followed == process.count
    process.count += 1
    count += 1
    sources[source].count += 1
    if keepsEvents || wasAwaited { process.events.append(event) } else { messages.pass(event) }
    if wasAwaited, !hasMissedOrders, sourceWasAhead(source, of: event) {
      let followed = processes.map { UInt32($0.followed) }
      hasMissedOrders = canComeNext(event, at: followed, earliest: earliestTime(at: followed))
    }
  }

  /// Whether the event's file was being read ahead. It is false for an event that is read only because the search has
  /// just followed the previous event in its file.
  private func sourceWasAhead(_ source: Int, of event: LoggedEvent) -> Bool {
    event.index == 0 || processes.contains { $0.source == source && $0 !== processes[event.process] }
  }

  private func addTime(_ event: LoggedEvent, to process: Process) throws {
    if event.time != nil { hasTimes = true }
    guard let skew else { return }
    guard let time = event.time else {
      if event.isSkipped { return }
      throw event.error("the line has no timestamp, but the mapping orders events by time")
    }

    if time < process.latestTime - skew {
      let step = process.latestTime - time
      throw event.error(
        "time runs backwards by more than the skew of \(skew): this line's timestamp is "
          + "\((step * 1e6).rounded() / 1e6) less than that of an earlier line; "
          + adviceOnSkew(admitting: max(step, largestLaterStepBack()))
      )
    }

    if time < followedTime - skew { throw NeedsWholeLog() }
    process.latestTime = max(process.latestTime, time)
    event.earliest = time
    for earlier in process.events.reversed() {
      guard earlier.earliest > time else { break }
      earlier.earliest = time
    }
  }

  /// Reads the rest of the logs, so that one correction of the skew is enough.
  private func largestLaterStepBack() -> Double {
    var latest = Dictionary(uniqueKeysWithValues: processes.map { ($0.name, $0.latestTime) })
    var largest: Double = 0
    for source in sources where !source.isFinished {
      while let event = try? source.next() {
        guard let time = event.time else { continue }
        largest = max(largest, latest[event.processName, default: time] - time)
        latest[event.processName] = max(latest[event.processName, default: time], time)
      }
    }
    return largest
  }

  private func addClock(_ event: LoggedEvent, to process: Process, name: Int) throws {
    if lookahead != .max, let tick = event.given.clock?[process.name] {
      if tick < process.lastTick { throw NeedsWholeLog() }
      process.lastTick = tick
    }
    // A skipped line's vector clock can be ignored, because the next clock of the same process supersedes it.
    if event.isSkipped { return }
    if event.given.clock == nil { firstWithoutClock = firstWithoutClock ?? event } else { hasClocks = true }
    if hasClocks, let firstWithoutClock {
      throw firstWithoutClock.error("this line has no vector clock, but other lines do")
    }
    guard let clock = event.given.clock else { return }

    guard let tick = clock[process.name] else {
      throw event.error("the vector clock has no entry for the line's own process, \(process.name)")
    }
    if let last = process.lastClock?[process.name], tick <= last {
      throw event.error(
        "the vector clock does not advance: the entry for \(process.name) is also \(tick) in another line; "
          + "if the log contains several runs, split it into one file per run")
    }
    for (name, count) in process.lastClock ?? [:] where clock[name, default: 0] < count {
      throw event.error("the vector clock runs backwards: \(name) drops from \(count) to \(clock[name, default: 0])")
    }

    event.previousTick = process.lastClock?[process.name] ?? 0
    if tick <= names[name].followedTick { throw NeedsWholeLog() }
    process.lastClock = clock
    event.tick = tick
    for earlier in process.events.reversed() {
      guard earlier.tick == .max else { break }
      earlier.tick = tick
    }

    for (other, tick) in clock where other != process.name {
      let other = number(of: other)
      event.clock.append((other, tick))
      if tick > names[other].mention?.tick ?? 0 { names[other].mention = (tick, event.file, event.line) }
    }
  }

  // MARK: The search's progress

  /// Records that the search has matched an event, and reads further ahead in the log.
  func noteFollowed(_ event: LoggedEvent) throws {
    let process = processes[event.process]
    guard event.index == process.followed else { return }
    process.followed += 1
    if event.followsGap { process.lastGap = event }
    followedTime = max(followedTime, event.time ?? -.infinity)
    for (name, tick) in event.clock { names[name].followedTick = max(names[name].followedTick, tick) }
    for message in event.received where message.sender == nil { message.wasTakenAsUnsent = true }
    guard !isComplete, sources[process.source].count - event.position <= lookahead else { return }
    // Read several lines at a time, so that the reader of one file stays in the processor's cache.
    try read(process.source, upTo: event.position + lookahead + 1 + lookahead / 32)
  }

  func noteExplained(_ event: LoggedEvent) {
    let process = processes[event.process]
    process.explained = max(process.explained, event.index + 1)
  }

  /// Drops the events of a process before an index, except for a few that a report shows.
  func release(_ number: Int, before index: Int) {
    let process = processes[number]
    let count = index - 16 - process.first
    guard count > 0, 8 * count > process.events.count else { return }
    for event in process.events[..<count] where !event.sent.isEmpty { messages.pass(event) }
    process.events.removeFirst(count)
    process.first += count
  }

  /// Reads the rest of the logs without keeping the events. This confirms a rejection, which is valid only if no unread
  /// line could have let the search continue.
  ///
  /// - Parameter ruledOut: The event that `LoneProcess` has ruled out, if that has ended the search.
  package func confirmRejection(ruledOut: LoggedEvent?) throws {
    keepsEvents = false
    let known = repertoire.entries?.count
    for source in sources.indices { try read(source, upTo: .max) }
    if let ruledOut {
      guard repertoire.entries?.count == known else { throw NeedsWholeLog() }
      // Orders that were not tried may get to any other line, and so to one that is lost.
      for (number, process) in processes.enumerated() {
        process.explained = number == ruledOut.process ? ruledOut.index : process.count
      }
    }
    if hasMissedOrders || messages.wasWaitedForInVain || isInterleaved && dependsOnOrder() { throw NeedsWholeLog() }
  }

  /// Whether an unread line may still send a message to this event. The sender's time cannot be much later than the
  /// receiver's.
  func maySendLater(to event: LoggedEvent) -> Bool {
    guard !isComplete else { return false }
    guard let skew, let time = event.time else { return true }
    return sources.contains { !$0.isFinished && $0.latestTime <= time + 2 * skew }
  }
}
