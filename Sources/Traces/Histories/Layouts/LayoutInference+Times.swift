import DistCheckLogs

// Finds out when the operations of records began and ended.
extension LayoutInference {
  typealias Unit = ReadingOptions.TimeUnit
  typealias Span = (start: Int128, end: Int128)

  /// Returns whether the items are records.
  mutating func findTimes() throws(LogError) -> Bool {
    let times = (unused + unusedNested).filter { name in
      let cells = cells(name)
      return !cells.isEmpty && 2 * cells.count { $0.time != nil || RecordedDuration($0.text) != nil } > cells.count
    }
    var start = try required(.start) ?? sample.names.first { RecordLayout.calls.contains(RecordLayout.plain($0)) }
    var end = try required(.end) ?? sample.names.first { RecordLayout.returns.contains(RecordLayout.plain($0)) }
    var duration = try required(.duration) ?? nil
    if let start, duration == nil, given.roles[.start] == nil, given.roles[.end] == nil,
      end != nil || !hasOtherEnd(times),
      end != nil || standard("input") != nil, end.flatMap({ units(of: $0, and: start) }) == nil
    {
      // The reader knows these names.
      used.formUnion([start, end].compactMap(\.self))
      return true
    }

    if given.roles[.start] == nil { start = start ?? times.first { FieldName($0).isStart } }
    let ends = times.filter { $0 != start && $0 != duration }
    if given.roles[.end] == nil, duration == nil || start == nil {
      // Beside a start and a duration, another timestamp is that of the logger.
      let mayBeAnyMoment = start != nil && !ends.contains { FieldName($0).isDuration }
      end =
        end ?? ends.first { (FieldName($0).isEnd || mayBeAnyMoment && FieldName($0).isMoment) && follows($0, start) }
    }
    if given.roles[.duration] == nil, start == nil || end == nil {
      let others = ends.filter { $0 != end }
      duration =
        others.first { FieldName($0).isDuration } ?? others.first { start != nil && FieldName($0).mayBeDuration }
    }
    if start == nil, given.roles[.start] == nil, duration == nil || end == nil,
      let moment = ends.first(where: { $0 != end && $0 != duration && FieldName($0).isMoment })
    {
      start = moment
      if end == nil, duration != nil {
        let own = [Self.option("start", moment)]
        alternatives.append(
          .init(
            doubt: "whether \(moment) is the start or the end of an operation", own: own,
            other: [Self.option("end", moment), Self.option("start", nil)]))
      }
    }
    guard [start, end, duration].count(where: { $0 != nil }) >= 2 else { return try refuseTimes(times) }

    if let start { assign(.start, to: start) }
    if let end, start == nil || duration == nil { assign(.end, to: end) }
    if let start, let end, duration == nil, let units = units(of: end, and: start) {
      layout.scale = units
      layout.convertsEnd = true
    }
    if let duration { try assignDuration(duration, beside: start ?? end!) }
    if let end, duration == nil, given.roles[.end] == nil, FieldName(end).mayBeDuration { doubt(end) }
    // The reader would prefer these to the translation's own.
    for name in unused where (RecordLayout.calls + RecordLayout.returns).contains(RecordLayout.plain(name)) {
      assign(.none, to: name, isStandard: true)
    }
    return true
  }

  /// The units of two fields in nanoseconds, if their names give different ones.
  private func units(of end: String, and start: String) -> (Int128, Int128)? {
    guard let own = FieldName(end).unit, let other = FieldName(start).unit, own != other else { return nil }
    return (own.nanoseconds, other.nanoseconds)
  }

  private func hasOtherEnd(_ times: [String]) -> Bool {
    times.contains { FieldName($0).isEnd || FieldName($0).isDuration }
  }

  /// The field that the user has named for a time, without the unit of a duration.
  private func required(_ role: ReadingOptions.Role) throws(LogError) -> String?? {
    let text = given.roles[role].map { role == .duration ? Self.splitUnit(of: $0).name : $0 }
    guard case let name?? = named(text) else { return named(text) }
    guard sample.spelling(of: name) != nil else {
      throw LogError(
        "--field \(role.rawValue)=\(name): there is no such field; the file has \(list(sample.names))", file: file)
    }
    return name
  }

  private func list(_ names: [String]) -> String { names.prefix(12).joined(separator: ", ") }

  private static func splitUnit(of text: String) -> (name: String, unit: Unit?) {
    let suffix = RecordedDuration.suffixes.first { text.hasSuffix(":" + $0.text) }
    return (String(text.dropLast(suffix.map { $0.text.count + 1 } ?? 0)), suffix?.unit)
  }

  /// Whether a field's time is never before that of another, apart from the marks for a missing return.
  private func follows(_ later: String, _ earlier: String?) -> Bool {
    guard let earlier else { return true }
    return items.allSatisfy { item in
      guard let first = item[earlier]?.time?.ticks, let cell = item[later] else { return true }
      return cell.time.map { $0.ticks >= first || $0.ticks <= 0 } ?? false
    }
  }

  /// Returns false if the items are not operations at all, or may be events.
  private func refuseTimes(_ times: [String]) throws(LogError) -> Bool {
    let numbers = times.filter {
      !FieldName($0).isArgument && !FieldName($0).isKey && cells($0).count * 2 > items.count
    }
    guard layout.functionField != nil, standard("type") == nil, items.contains(where: { function(of: $0) != nil }),
      !unused.contains(where: { name in
        words(in: name).map { $0.count == 2 && cells(name).count == items.count } == true && !FieldName(name).isKey
          && numbers.count < 2
      })
    else { return false }

    var readings: [String] = []
    for start in numbers where Set(cells(start).map(\.text)).count * 2 > items.count {
      for other in numbers where other != start && follows(other, start) {
        readings.append("--field start=\(start) --field end=\(other)")
      }
    }
    guard !readings.isEmpty || !numbers.isEmpty else { return false }
    throw LogError(
      "the records have no known fields for the times at which an operation starts and ends; pass "
        + (readings.isEmpty
          ? "--field start=NAME with --field end=NAME or --field duration=NAME (candidates: \(list(numbers)))"
          : readings.prefix(3).joined(separator: ", or "))
        + "; if each line is an invocation or a completion instead, pass --field type=NAME", file: file)
  }

  // MARK: Durations

  /// A field such as `response_time` is never less than the start, but might still be a duration.
  private mutating func doubt(_ end: String) {
    var other = layout
    other.roles[end] = .duration
    // An end grows with the start, and a duration does not.
    let spans = spans(layout).compactMap(\.self)
    guard let first = spans.map(\.start).min(), let last = spans.map(\.start).max(),
      spans.contains(where: { $0.end - $0.start > (last - first) / 2 }),
      process.map({ !hasOverlaps(within: $0, self.spans(other)) }) ?? true
    else { return }
    alternatives.append(
      .init(
        doubt: "whether \(end) is a moment or a duration", own: [Self.option("end", end)],
        other: [Self.option("duration", end)]))
  }

  private mutating func assignDuration(_ name: String, beside moment: String) throws(LogError) {
    assign(.duration, to: name)
    let stated = given.roles[.duration].flatMap { Self.splitUnit(of: $0).unit }
    let own = stated ?? FieldName(name).unit ?? cells(name).lazy.compactMap { RecordedDuration($0.text)?.unit }.first
    let first = cells(moment).lazy.compactMap(\.time).first
    let time = first?.isDate == true ? .seconds : given.timeUnit ?? FieldName(moment).unit ?? first?.impliedUnit
    guard own != nil || time != nil else {
      guard let process, hasOverlaps(within: process, spans(layout)) else { return }
      throw LogError(
        "a client's operations would overlap if \(name) had the same unit as \(moment); give both units, as in "
          + "--time-unit seconds --field duration=\(name):ms", file: file)
    }
    if let own, let time { return layout.scale = (own.nanoseconds, time.nanoseconds) }

    // The unknown unit is most likely the known one. It is implausible if a client's operations would overlap, or if
    // most operations would take less than ten microseconds.
    let known = own ?? time!
    func scale(_ unit: Unit) -> RecordedDuration.Scale {
      ((own ?? unit).nanoseconds, (time ?? unit).nanoseconds)
    }
    let amounts = cells(name).compactMap { RecordedDuration($0.text)?.amount }.sorted()
    let plausible = ([known] + Unit.allCases.filter { $0 != known }).filter { unit in
      var trial = layout
      trial.scale = scale(unit)
      let isSlowEnough =
        amounts.dropFirst(amounts.count / 2).first ?? 0 >= 10_000 * EventTime.unit / scale(unit).duration
      return (own != nil || unit == known || isSlowEnough)
        && process.map { !hasOverlaps(within: $0, spans(trial)) } ?? true
    }
    let chosen = plausible.first ?? known
    layout.scale = scale(chosen)
    layout.choices.append("\(own == nil ? name : moment) is in \(chosen)")

    func option(_ unit: Unit) -> [Option] {
      let suffix = RecordedDuration.suffixes.first { $0.unit == unit }!.text
      return [own == nil ? Self.option("duration", "\(name):\(suffix)") : Option("--time-unit", unit.rawValue)]
    }
    for unit in plausible.dropFirst() {
      alternatives.append(
        .init(doubt: "the unit of \(own == nil ? name : moment)", own: option(chosen), other: option(unit)))
    }
  }

  // MARK: Overlaps

  /// The start and the end of each item under a layout. It is nil if the operation has not returned.
  func spans(_ layout: FieldLayout) -> [Span?] {
    func field(_ role: FieldLayout.Role, or names: [String]) -> String? {
      layout.field(for: role)
        ?? (layout.field(for: .duration) == nil ? sample.names.first { names.contains(RecordLayout.plain($0)) } : nil)
    }
    let startField = field(.start, or: RecordLayout.calls)
    let endField = field(.end, or: RecordLayout.returns)
    let durationField = layout.field(for: .duration)

    return items.map { item in
      let start = startField.flatMap { item[$0]?.time?.ticks }
      let end = endField.flatMap { item[$0]?.time?.ticks }
      let length = durationField.flatMap { item[$0] }.flatMap { RecordedDuration($0.text)?.ticks(scale: layout.scale) }
      guard let first = start ?? end.flatMap({ end in length.map { end &- $0 } }),
        let last = end ?? length.map({ first &+ $0 }), last >= first
      else { return nil }
      return (first, last)
    }
  }

  /// A client that gives up on an operation may start the next one, so a few overlaps do not count.
  func hasOverlaps(within name: String, _ spans: [Span?]) -> Bool {
    let groups = Dictionary(grouping: items.indices.filter { spans[$0] != nil }) { items[$0][name]?.text }
    let overlaps = groups.values.reduce(0) { count, indices in
      let own = indices.map { spans[$0]! }.sorted { $0.start < $1.start }
      return count + zip(own, own.dropFirst()).count { $0.end > $1.start }
    }
    return overlaps * 20 > items.count
  }
}
