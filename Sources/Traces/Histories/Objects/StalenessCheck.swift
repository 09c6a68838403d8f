/// A bound on how old values were when they were read.
package enum Staleness: Equatable, Sendable {
  case atMost(Int)
  /// A read returned a value that had not been written by then.
  case unbounded
  case unknown(String)
}

/// Measures how far a history of registers is from being linearizable.
struct StalenessCheck {
  let objects: ObjectHistory

  /// The least k for which the history is k-atomic: the operations have a total order that respects real time, and in
  /// which each read returns one of the last k values written. Linearizability is k = 1.
  ///
  /// See Aiyer, Alvisi and Bazzi 2005, and Golab, Li and Shah 2011. The initial value counts as one of the values. The
  /// search is exponential at worst.
  func versionsStale(isStopped: () -> Bool) -> Staleness {
    var most = 1
    for part in objects.parts() {
      func isStaler(_ versions: Int) -> Bool? {
        let object = StaleRegisterObject(effects: part.effects, versions: versions)
        var search = LinearizationSearch(object, effects: part.effects, intervals: part.intervals)
        return search.run(isStopped: isStopped).isImpossible
      }
      guard isAfterWrites(part) else { return .unbounded }
      // Double the number of versions until it is enough, and then bisect.
      var low = most - 1
      var high = most
      while true {
        guard let isTooFew = isStaler(high) else { return .unknown(Verdict.noTime) }
        if !isTooFew { break }
        low = high
        high *= 2
      }
      guard let bound = leastBound(above: low, upTo: high, isStaler) else { return .unknown(Verdict.noTime) }
      most = bound
    }
    return .atMost(most)
  }

  /// The smallest amount by which the start of every read must be moved earlier to make the history linearizable. No
  /// read returned a value that had been out of date for longer than that.
  ///
  /// This is the delta-atomicity of Golab, Li and Shah 2011. The result is in the unit of the history's times, or in
  /// events if it has none. It takes O(n log n · log time) if values are written once.
  ///
  /// - Parameter least: A lower bound on the result.
  func timeStale(atLeast least: Int = 0, isStopped: () -> Bool) -> Staleness {
    let times = objects.history.times
    guard zip(times, times.dropFirst()).allSatisfy({ $0 <= $1 }) else { return .unknown("the clock ran backwards") }
    func time(_ event: Int64) -> Int64 {
      if event == .max { return .max }
      return times.isEmpty ? event : times[Int(event)] - times[0]
    }

    var most = Int64(least)
    for part in objects.parts() {
      guard isAfterWrites(part) else { return .unbounded }
      func isStaler(_ delay: Int64) -> Bool? {
        var part = part
        for index in part.historyIndices.indices {
          let interval = part.intervals[index]
          if delay > 0 || !times.isEmpty {
            part.intervals[index].begin = time(interval.begin) - (part.effects[index].kind == .read ? delay : 0)
            part.intervals[index].end = time(interval.end)
          }
        }
        if let zones = ValueZones(part) { return zones.conflict() != nil }
        return LinearizabilityCheck(objects: objects).search(part, isStopped: isStopped).isImpossible
      }
      guard let isTooShort = isStaler(most) else { return .unknown(Verdict.noTime) }
      if !isTooShort { continue }
      let high: Int64 = part.intervals.map { max(time($0.begin), $0.end == .max ? 0 : time($0.end)) }.max()! + 1
      guard let bound = leastBound(above: most, upTo: high, isStaler) else { return .unknown(Verdict.noTime) }
      most = bound
    }
    return .atMost(Int(most))
  }

  /// Both measures for a report, which should not take much longer than its verdicts.
  ///
  /// For a long history, the number of versions is that of one order, and may be higher than necessary. The time is
  /// exact, but its search starts from the result for the operations around the stale reads.
  func estimates(isStopped: () -> Bool) -> (versions: Staleness, time: Staleness) {
    let accesses = objects.operations.count >= StaleReadCheck.fewestAccesses ? RegisterAccesses(objects) : nil
    guard let order = accesses.flatMap(NearLinearization.init), objects.parts().allSatisfy(isAfterWrites) else {
      return (versionsStale(isStopped: isStopped), hasTimes ? timeStale(isStopped: isStopped) : .unknown("no times"))
    }
    let versions = Staleness.atMost(1 + (order.staleReads.map(\.missedCount).max() ?? 0))
    guard hasTimes else { return (versions, .unknown("no times")) }
    let near = StaleReadCheck(objects, order).surroundings.map {
      StalenessCheck(objects: $0).timeStale(isStopped: isStopped)
    }
    guard case .atMost(let least) = near else { return (versions, timeStale(isStopped: isStopped)) }
    return (versions, timeStale(atLeast: least, isStopped: isStopped))
  }

  private var hasTimes: Bool { !objects.history.times.isEmpty }

  /// Finds the smallest staleness bound that no read exceeds, by binary search. Returns nil if a test is inconclusive.
  private func leastBound<T: BinaryInteger>(above low: T, upTo high: T, _ isExceeded: (T) -> Bool?) -> T? {
    guard high - low > 1 else { return high }
    let middle: T = low + (high - low) / 2
    guard let isLow = isExceeded(middle) else { return nil }
    return leastBound(above: isLow ? middle : low, upTo: isLow ? high : middle, isExceeded)
  }

  private func isAfterWrites(_ part: ObjectPart) -> Bool {
    var begins: [Int32: Int64] = [Names.none: .min]
    for (effect, interval) in zip(part.effects, part.intervals) where effect.kind == .write {
      begins[effect.value] = min(begins[effect.value] ?? .max, interval.begin)
    }
    return zip(part.effects, part.intervals).allSatisfy { effect, interval in
      effect.kind != .read || begins[effect.value].map { $0 < interval.end } ?? false
    }
  }
}
