/// Operations that depend only on each other: those of one key, or of one element of a set.
///
/// A history is linearizable if each of its parts is (Herlihy and Wing 1990; for elements of sets Horn and Kroening
/// 2015).
struct ObjectPart {
  /// The index of each operation in the history.
  var historyIndices: [Int32] = []
  var effects: [Effect] = []
  var intervals: [Interval] = []

  mutating func append(_ historyIndex: Int32, _ effect: Effect, _ interval: Interval) {
    historyIndices.append(historyIndex)
    effects.append(effect)
    intervals.append(interval)
  }

  func filter(_ isKept: (Int) -> Bool) -> ObjectPart {
    var result = ObjectPart()
    for index in historyIndices.indices where isKept(index) {
      result.append(historyIndices[index], effects[index], intervals[index])
    }
    return result
  }

  /// The operations that had begun by a moment. Unfinished ones become optional, or are left out if they only read.
  func beginning(until moment: Int64) -> ObjectPart {
    var result = ObjectPart()
    for index in historyIndices.indices where intervals[index].begin <= moment {
      var interval = intervals[index]
      if interval.end > moment {
        if effects[index].isReadOnly { continue }
        // An unfinished operation may take effect last of all, which is the same as not taking effect.
        interval.end = .max
        interval.isRequired = false
      }
      result.append(historyIndices[index], effects[index], interval)
    }
    return result
  }
}
