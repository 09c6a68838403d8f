/// Stacks whose values are pushed once.
///
/// A value is surely on the stack from the end of its push to the beginning of its pop. A history is linearizable unless such
/// times cover a pop that found nothing, or join into a stretch that none of their values can enclose (Lee and Mathur 2025). One
/// sweep finds both, in time O(n (log n + clients)).
///
/// A pop with unknown outcome may have taken any *orphan*, a value that no pop returned. Each conflict of the sweep says that one
/// of its orphans needs an earlier pop. ``PopAssignment`` meets these demands, and the sweep is repeated.
struct StackOrder {
  private struct Value {
    var put: Int
    var take: Int?
    var (putBegin, putEnd): (Int64, Int64)
    var takeBegin: Int64 = .max
    var orphan: Int?
  }

  /// Values whose times cover a stretch that ends with a pop, each with the moment up to which it is needed.
  private typealias Conflict = (take: Int, chain: [(value: Int, until: Int64)])

  private let part: ObjectPart
  /// In the order in which their pushes begin.
  private var values: [Value] = []
  /// The pops that have ended, in that order, each with its value.
  private var takes: [(index: Int, value: Int?)] = []
  private var unknownBegins: [Int64] = []
  private var wrong: [Int]?

  init?(_ part: ObjectPart) {
    self.part = part
    var numbers: [Int32: Int] = [:]
    let order = part.effects.indices.sorted { part.intervals[$0].begin < part.intervals[$1].begin }
    for index in order where part.effects[index].kind == .put {
      if numbers.updateValue(values.count, forKey: part.effects[index].value) != nil { return nil }
      values.append(Value(put: index, putBegin: part.intervals[index].begin, putEnd: part.intervals[index].end))
    }
    for index in order where part.effects[index].kind == .take {
      let (result, interval) = (part.effects[index].value, part.intervals[index])
      if result == Names.unknown { unknownBegins.append(interval.begin) }
      if interval.isRequired { takes.append((index, numbers[result])) }
      guard let number = numbers[result] else {
        if result >= 0, interval.isRequired { wrong = [index] }
        continue
      }
      if let other = values[number].take {
        guard interval.isRequired else { continue }
        if part.intervals[other].isRequired { wrong = [values[number].put, other, index] }
      }
      if interval.end < values[number].putBegin { wrong = [values[number].put, index] }
      (values[number].take, values[number].takeBegin) = (index, interval.begin)
    }
    takes.sort { part.intervals[$0.index].end < part.intervals[$1.index].end }
    // A value whose pop overlaps its push can go at once, and is in nobody's way.
    takes.removeAll { [values] in $0.value.map { values[$0].takeBegin < values[$0].putEnd } ?? false }
  }

  /// Some operations that cannot be ordered; none if all can. Nil if the unknown outcomes take too much work.
  mutating func conflict() -> [Int]? {
    if let wrong { return wrong }
    let orphans = values.indices.filter { values[$0].take == nil }
    for (orphan, number) in orphans.enumerated() { (values[number].orphan, values[number].takeBegin) = (orphan, .min) }
    // At first each orphan goes as soon as it is in the way, which gives it a deadline.
    let (certain, deadlines) = sweep()
    if let first = certain.first { return operations(first) }
    let begins = unknownBegins
    func pops(before moment: Int64) -> Int { begins.partitionIndex { $0 > moment } }
    var assignment = PopAssignment(pops: begins.count, limits: orphans.map { deadlines[$0].map(pops) })
    for _ in 0..<50 + 10_000_000 / (values.count + 100) {
      for (number, pop) in zip(orphans, assignment.pops) { values[number].takeBegin = pop.map { begins[$0] } ?? .max }
      let conflicts = sweep().conflicts
      guard let first = conflicts.first else { return [] }
      let demands = conflicts.map { conflict in
        conflict.chain.compactMap { link in
          values[link.value].orphan.map { (orphan: $0, limit: pops(before: link.until)) }
        }
      }
      guard let isPossible = assignment.meet(demands) else { return nil }
      if !isPossible { return operations(first) }
    }
    return nil
  }

  private func operations(_ conflict: Conflict) -> [Int] {
    let all = conflict.chain.map(\.value) + takes.filter { $0.index == conflict.take }.compactMap(\.value)
    return Set([conflict.take] + all.flatMap { [values[$0].put, values[$0].take].compactMap { $0 } }).sorted()
  }

  /// Takes the pops in the order of their ends. Each removes its value and all that must lie above it. Their stretch of time is
  /// then closed to the other values, which can all enclose it or follow it.
  ///
  /// - Returns: Also, by value, the end of the pop that has removed it.
  private func sweep() -> (conflicts: [Conflict], deadlines: [Int64?]) {
    var (conflicts, deadlines) = ([Conflict](), [Int64?](repeating: nil, count: values.count))
    var closed: [(begin: Int64, end: Int64)] = []
    // A union-find structure that skips removed values.
    var next = values.indices.map { values[$0].putEnd == .max ? $0 + 1 : $0 } + [values.count]
    func present(from number: Int) -> Int {
      var number = number
      while next[number] != number {
        next[number] = next[next[number]]
        number = next[number]
      }
      return number
    }
    func stretch(around moment: Int64) -> (begin: Int64, end: Int64) {
      let index = closed.partitionIndex { $0.end >= moment }
      return index < closed.count && closed[index].begin <= moment ? closed[index] : (moment, moment)
    }
    var work = 0
    for (take, own) in takes where own.map({ deadlines[$0] == nil }) ?? true {
      let interval = part.intervals[take]
      if let own { (deadlines[own], next[own]) = (interval.end, own + 1) }
      let begin = own.map { stretch(around: values[$0].putEnd).begin } ?? .min
      let first = values.partitionIndex { $0.putBegin > begin }
      var (end, before) = (interval.begin, Int64.min)
      while end != before {
        before = end
        end = stretch(around: end).end
        var number = present(from: first)
        while number < values.count, values[number].putBegin < end {
          if values[number].putEnd < end {
            (deadlines[number], next[number]) = (interval.end, number + 1)
            end = min(interval.end, max(end, values[number].takeBegin))
          }
          number = present(from: number + 1)
        }
      }
      if end == interval.end {
        conflicts.append(
          (take, chain(from: own == nil ? interval.begin : begin, to: end, isEnclosed: own != nil, deadlines)))
        work += values.count
        if work > 20_000_000 { break }
      }
      guard own != nil else { continue }
      closed.replaceSubrange(
        closed.partitionIndex { $0.end >= begin }..<closed.partitionIndex { $0.begin > end },
        with: CollectionOfOne((begin: begin, end: end)))
    }
    return (conflicts, deadlines)
  }

  /// Few of the removed values that cover a stretch. An orphan is taken only where no other value goes on.
  private func chain(from begin: Int64, to end: Int64, isEnclosed: Bool, _ deadlines: [Int64?]) -> [(
    value: Int, until: Int64
  )] {
    var rest = values.indices.filter {
      deadlines[$0] != nil && values[$0].takeBegin > begin && (!isEnclosed || values[$0].putEnd >= begin)
    }
    .sorted { values[$0].putEnd < values[$1].putEnd }[...]
    var (chain, covered, lastKnown, lastOrphan) = ([Int](), begin, Int?.none, Int?.none)
    func reach(_ number: Int?) -> Int64 { number.map { values[$0].takeBegin } ?? .min }
    while covered < end {
      while let number = rest.first, values[number].putEnd <= covered {
        rest.removeFirst()
        if values[number].orphan == nil, reach(number) > reach(lastKnown) { lastKnown = number }
        if values[number].orphan != nil, reach(number) > reach(lastOrphan) { lastOrphan = number }
      }
      let link = reach(lastKnown) > covered ? lastKnown! : lastOrphan!
      precondition(reach(link) > covered, "the removed values cover the stretch")
      while chain.count > 1, reach(chain[chain.count - 2]) > values[link].putEnd { chain.removeLast() }
      if values[link].putEnd <= begin { chain = [] }
      chain.append(link)
      covered = reach(link)
    }
    return zip(chain, chain.dropFirst().map { values[$0].putEnd } + [end]).map { ($0, $1) }
  }
}
