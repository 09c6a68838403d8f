import DistCheckLogs

/// Collects the events of several files, and merges them by their times.
struct JoinedEvents {
  private struct Event {
    var value: EventText.Value
    var line: Int
    var item: UnexplainedValues.Item
    var time: Int128
    var isCall: Bool
  }

  private var buffer: EventBuffer = EventBuffer()
  private var files: [[Event]] = [[]]

  var isEmpty: Bool { files.allSatisfy(\.isEmpty) }

  /// The files must come one after another.
  mutating func add(_ event: EventText, _ fields: EventFields, ofFile file: Int, _ builder: borrowing HistoryBuilder)
    throws(LogError)
  {
    while files.count <= file { files.append([]) }
    guard let time = (fields.time ?? fields.otherTime).flatMap({ EventTime($0, event) }) else {
      throw builder.error(
        "--join needs the time of each event; pass --field time=NAME, or concatenate files that follow each other",
        event.line)
    }
    guard time.ticks >= files[files.count - 1].last?.time ?? .min else {
      throw builder.error("the clock runs backwards, so the files cannot be joined by time", event.line)
    }
    guard !buffer.isFull else { throw builder.error("the joined events take more than 1.8 GB", event.line) }

    let isCall = fields.type.map { isEqualIgnoringCase(event.text($0), "invoke") } ?? false
    let value = buffer.open(.object)
    for (name, member) in event.members(0) {
      buffer.append(name, of: event)
      buffer.append(member, of: event)
    }
    // A file without processes is that of one client.
    if fields.process == nil, builder.options.fields[.process] == nil {
      buffer.append(.string, word: "process")
      buffer.append(string: "\(files.count - 1)")
    }
    buffer.close(value)
    files[files.count - 1].append(
      Event(value: value, line: event.line, item: event.item, time: time.ticks, isCall: isCall))
  }

  /// `parser` must not have received any events yet.
  func history(_ parser: EventParser) throws(LogError) -> RecordedHistory {
    let (order, hasTies) = merged(prefersLaterFiles: false)
    var history = try read(order, parser)
    guard hasTies, let other = try? read(merged(prefersLaterFiles: true).order, parser) else { return history }
    let question =
      "the verdict depends on the order of events with the same time in different files; record more precise times"
    history.rivals.append(.init(history: other, question: question, isEssential: false, role: .otherReading))
    return history
  }

  /// At equal times, calls come first, so that the operations overlap.
  ///
  /// - Returns: The events, and whether two files had completions at the same time that were followed by calls.
  private func merged(prefersLaterFiles: Bool) -> (order: [Event], hasTies: Bool) {
    var rests = (prefersLaterFiles ? files.reversed() : files).map { $0[...] }.filter { !$0.isEmpty }
    var order: [Event] = []
    var hasTies = false
    func rank(_ file: Int) -> (Int128, Int, Int) {
      let next = rests[file].first!
      let leadsToCall = rests[file].prefix { $0.time == next.time }.contains(where: \.isCall)
      return (next.time, next.isCall ? 0 : leadsToCall ? 1 : 2, file)
    }

    while let file = rests.indices.min(by: { rank($0) < rank($1) }) {
      let (time, kind, _) = rank(file)
      if kind == 1, rests.indices.contains(where: { $0 != file && rank($0) == (time, 1, $0) }) { hasTies = true }
      order.append(rests[file].removeFirst())
      if rests[file].isEmpty { rests.remove(at: file) }
    }
    return (order, hasTies)
  }

  private func read(_ order: [Event], _ empty: EventParser) throws(LogError) -> RecordedHistory {
    var parser = empty
    var event = EventBuffer()
    try buffer.withText { all throws(LogError) in
      for (number, next) in order.enumerated() {
        if number & 1023 == 1023, parser.isStopped() { throw parser.builder.error("reading was stopped", next.line) }
        event.removeAll()
        event.append(next.value, of: all)
        try event.withText(line: next.line, item: next.item) { event throws(LogError) in try parser.addEvent(event) }
      }
    }
    return try parser.finish()
  }
}
