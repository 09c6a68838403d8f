/// Queues whose values are enqueued once, and none of whose dequeues has an unknown outcome.
///
/// Such a history is linearizable if none of four patterns is in it (Henzinger, Sezgin and Vafeiadis 2013): a value that was
/// dequeued twice, or before it was enqueued, or never enqueued; one that was dequeued although an earlier one was still
/// there; and a queue found empty while something was in it all the time. O(n log n).
struct QueueOrder {
  private struct Value {
    var put: Int
    var take: Int?
  }

  private let part: ObjectPart
  private var values: [Value] = []
  private var emptiness: [Int] = []
  private var wrong: [Int]?

  init?(_ part: ObjectPart) {
    self.part = part
    var numbers: [Int32: Int] = [:]
    for (index, effect) in part.effects.enumerated() {
      guard effect.kind == .put else {
        if effect.value == Names.unknown { return nil }
        continue
      }
      if numbers.updateValue(values.count, forKey: effect.value) != nil { return nil }
      values.append(Value(put: index))
    }
    for (index, effect) in part.effects.enumerated() where effect.kind == .take {
      guard effect.value != Names.none else {
        emptiness.append(index)
        continue
      }
      // One that need not have happened may as well come last, which is the same.
      let isRequired = part.intervals[index].isRequired
      guard let number = numbers[effect.value] else {
        if !isRequired { continue }
        wrong = [index]
        return
      }
      let value = values[number]
      if let other = value.take, part.intervals[other].isRequired {
        if !isRequired { continue }
        wrong = [value.put, other, index]
        return
      }
      if part.intervals[index].end < part.intervals[value.put].begin {
        wrong = [value.put, index]
        return
      }
      values[number].take = index
    }
  }

  /// Some operations that cannot be ordered, or nothing.
  func conflict() -> [Int]? { wrong ?? overtaken() ?? falselyEmpty() }

  private func putEnd(_ value: Value) -> Int64 { part.intervals[value.put].end }
  private func takeBegin(_ value: Value) -> Int64 { value.take.map { part.intervals[$0].begin } ?? .max }

  /// A value that was dequeued before one that had been enqueued earlier.
  private func overtaken() -> [Int]? {
    let sorted = values.sorted { putEnd($0) < putEnd($1) }
    // Of each beginning of these the value that was dequeued last.
    var last: [Value] = []
    for value in sorted {
      last.append(last.last.map { takeBegin($0) >= takeBegin(value) ? $0 : value } ?? value)
    }
    for value in values {
      guard let take = value.take else { continue }
      let begin = part.intervals[value.put].begin
      var (low, high) = (0, sorted.count)
      while low < high {
        let middle = (low + high) / 2
        if putEnd(sorted[middle]) < begin { low = middle + 1 } else { high = middle }
      }
      if low > 0, takeBegin(last[low - 1]) > part.intervals[take].end {
        return [last[low - 1].put, last[low - 1].take, value.put, take].compactMap { $0 }.sorted()
      }
    }
    return nil
  }

  /// A dequeue that found nothing, and the values one of which was there at each moment of it.
  private func falselyEmpty() -> [Int]? {
    guard !emptiness.isEmpty else { return nil }
    let sorted = values.filter { putEnd($0) < takeBegin($0) }.sorted { putEnd($0) < putEnd($1) }
    // Times in which something was there, without gaps, and the values that filled them.
    var filled: [(begin: Int64, end: Int64, values: Range<Int>)] = []
    for (rank, value) in sorted.enumerated() {
      if let last = filled.last, putEnd(value) <= last.end {
        filled[filled.count - 1] = (last.begin, max(last.end, takeBegin(value)), last.values.lowerBound..<rank + 1)
      } else {
        filled.append((putEnd(value), takeBegin(value), rank..<rank + 1))
      }
    }
    for index in emptiness {
      let interval = part.intervals[index]
      var (low, high) = (0, filled.count)
      while low < high {
        let middle = (low + high) / 2
        if filled[middle].begin <= interval.begin { low = middle + 1 } else { high = middle }
      }
      guard low > 0, filled[low - 1].end >= interval.end else { continue }
      let there = sorted[filled[low - 1].values].filter {
        putEnd($0) < interval.end && takeBegin($0) > interval.begin
      }
      return (there.flatMap { [$0.put, $0.take].compactMap { $0 } } + [index]).sorted()
    }
    return nil
  }
}
