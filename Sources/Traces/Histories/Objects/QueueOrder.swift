/// Checks linearizability of queues in which each value is enqueued only once.
///
/// Such a history is linearizable if it has none of four patterns (Henzinger, Sezgin and Vafeiadis 2013). The check
/// looks for them in O(n log n) time:
/// 1. A value is dequeued twice.
/// 2. A value is dequeued before it is enqueued, or without ever being enqueued.
/// 3. A value is dequeued while a value that was enqueued earlier is still in the queue.
/// 4. A dequeue finds the queue empty, although the queue was non-empty throughout that dequeue.
struct QueueOrder {
  private struct Value {
    var put: Int
    var take: Int?
    /// The operations that bound when the value was enqueued: after `notBefore` began, and before `notAfter` ended.
    /// Both equal `put`, unless a drain narrows the interval.
    var notBefore: Int
    var notAfter: Int
  }

  private let part: ObjectPart
  private var values: [Value] = []
  /// The dequeues that found the queue empty. Each took effect after the operation `notBefore` began.
  private var emptiness: [(take: Int, notBefore: Int)] = []
  private var wrong: [Int]?

  init?(_ part: ObjectPart) {
    self.part = part
    var numbers: [Int32: Int] = [:]
    for (index, effect) in part.effects.enumerated() where effect.kind == .put {
      if numbers.updateValue(values.count, forKey: effect.value) != nil { return nil }
      values.append(Value(put: index, notBefore: index, notAfter: index))
    }

    var unknown: [Int] = []
    // The values that the current drain has returned so far.
    var drained: [Int] = []
    for (index, effect) in part.effects.enumerated() where effect.kind == .take && wrong == nil {
      if let last = drained.last, begin(values[last].take!) != begin(index) { drained = [] }
      if effect.value == Names.unknown {
        unknown.append(index)
      } else if effect.value == Names.none {
        keepOrder(of: drained)
        emptiness.append((index, drained.last.map { later(values[$0].notBefore, index) } ?? index))
      } else if take(numbers[effect.value], by: index), part.intervals[index].isRequired {
        drained.append(numbers[effect.value]!)
      }
    }

    // Assign the dequeues with an unknown outcome to the values that were never returned. The oldest value must leave
    // the queue first, so it gets the earliest dequeue.
    let left = values.indices.filter { values[$0].take == nil }.sorted { putEnd(values[$0]) < putEnd(values[$1]) }
    for (number, take) in zip(left, unknown.sorted { begin($0) < begin($1) }) { values[number].take = take }
  }

  /// Returns whether the dequeue was recorded.
  private mutating func take(_ number: Int?, by index: Int) -> Bool {
    // Only a dequeue that certainly happened can cause a violation. An optional dequeue can be left out.
    let isRequired = part.intervals[index].isRequired
    guard let number else {
      if isRequired { wrong = [index] }
      return false
    }
    let value = values[number]
    if let other = value.take, part.intervals[other].isRequired {
      if isRequired { wrong = [value.put, other, index] }
      return false
    }
    if end(index) < begin(value.put) { wrong = [value.put, index] }
    values[number].take = index
    return true
  }

  /// Narrows the enqueue intervals of the values that a drain returned, since they must have been enqueued in that
  /// order. After this, a drain can be treated as independent dequeues.
  private mutating func keepOrder(of drained: [Int]) {
    for (first, second) in zip(drained, drained.dropFirst()) {
      values[second].notBefore = later(values[first].notBefore, values[second].notBefore)
    }
    for (first, second) in zip(drained, drained.dropFirst()).reversed()
    where putEnd(values[second]) < putEnd(values[first]) {
      values[first].notAfter = values[second].notAfter
    }
    if let value = drained.map({ values[$0] }).first(where: { putEnd($0) < begin($0.notBefore) }) {
      wrong = operations(value)
    }
  }

  /// Returns a set of operations that cannot be linearized, or nil if the history is linearizable.
  func conflict() -> [Int]? { (wrong ?? overtaken() ?? falselyEmpty()).map { Set($0).sorted() } }

  private func begin(_ index: Int) -> Int64 { part.intervals[index].begin }
  private func end(_ index: Int) -> Int64 { part.intervals[index].end }
  private func later(_ one: Int, _ other: Int) -> Int { begin(one) > begin(other) ? one : other }
  private func putEnd(_ value: Value) -> Int64 { end(value.notAfter) }
  private func takeBegin(_ value: Value) -> Int64 { value.take.map(begin) ?? .max }

  /// The enqueue and dequeue of a value, and those of the other values that constrain its enqueue time.
  private func operations(_ value: Value) -> [Int] {
    let others = [value.notBefore, value.notAfter].filter { $0 != value.put }
    let bounding = others.compactMap { put in values.first { $0.put == put } }
    return ([value] + bounding).flatMap { [$0.put, $0.take].compactMap { $0 } }
  }

  private func overtaken() -> [Int]? {
    let sorted = values.sorted { putEnd($0) < putEnd($1) }
    // For each prefix of `sorted`, the value that was dequeued last.
    var last: [Value] = []
    for value in sorted {
      last.append(last.last.map { takeBegin($0) >= takeBegin(value) ? $0 : value } ?? value)
    }
    for value in values {
      guard let take = value.take else { continue }
      let earlier = sorted.partitionIndex { putEnd($0) >= begin(value.notBefore) }
      if earlier > 0, takeBegin(last[earlier - 1]) > end(take) {
        return operations(last[earlier - 1]) + operations(value)
      }
    }
    return nil
  }

  private func falselyEmpty() -> [Int]? {
    guard !emptiness.isEmpty else { return nil }
    let sorted = values.filter { putEnd($0) < takeBegin($0) }.sorted { putEnd($0) < putEnd($1) }
    // The maximal periods in which the queue was non-empty, and the values that filled them.
    var filled: [(begin: Int64, end: Int64, values: Range<Int>)] = []
    for (rank, value) in sorted.enumerated() {
      if let last = filled.last, putEnd(value) <= last.end {
        filled[filled.count - 1] = (last.begin, max(last.end, takeBegin(value)), last.values.lowerBound..<rank + 1)
      } else {
        filled.append((putEnd(value), takeBegin(value), rank..<rank + 1))
      }
    }

    for (take, notBefore) in emptiness {
      let earlier = filled.partitionIndex { $0.begin > begin(notBefore) }
      guard earlier > 0, filled[earlier - 1].end >= end(take) else { continue }
      // Greedily pick a few values that keep the queue non-empty during the whole dequeue, preferring those that stay
      // longest.
      var there: [Value] = []
      var covered = begin(notBefore)
      var rest = sorted[filled[earlier - 1].values]
      while covered < end(take) {
        let arrived = rest.prefix { putEnd($0) <= covered }
        there.append(arrived.max { takeBegin($0) < takeBegin($1) }!)
        covered = takeBegin(there.last!)
        rest = rest.dropFirst(arrived.count)
      }
      let last = values.filter { $0.put == notBefore }
      return (there + last).flatMap(operations) + [take]
    }
    return nil
  }
}
