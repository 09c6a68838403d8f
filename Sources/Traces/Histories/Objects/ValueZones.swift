/// Checks linearizability of registers whose values are written only once, using the period in which each value must
/// have been current.
///
/// A value is current from its write to its last read. So it becomes current no later than `end`, when the first of
/// these operations ends, and stays current at least until `begin`, when the last of them begins. One value must
/// precede another if its `end` is before the other's `begin`. The history is linearizable if no two values must each
/// precede the other. A longer cycle always contains such a pair, because its value with the least `end` must precede
/// all others. These are the zones of Gibbons and Korach (1997). O(n log n).
struct ValueZones {
  struct Zone {
    var end: Int64
    var begin: Int64
    /// The index of the first operation on this value to complete. `last` is the last one to begin, and `write` is the
    /// write. For the initial value, all three start as -1.
    var first: Int
    var last: Int
    var write: Int
  }

  private var zones: [Zone] = []
  /// A read of a value that had not been written yet, together with the later write if there is one.
  private var wrong: [Int]?

  /// Returns nil if a value is written twice, or if an operation is neither a read nor a write.
  init?(_ part: ObjectPart) {
    var numbers: [Int32: Int] = [Names.none: 0]
    zones.append(Zone(end: .min, begin: .min, first: -1, last: -1, write: -1))
    for (index, effect) in part.effects.enumerated() where effect.kind != .read {
      guard effect.kind == .write, numbers[effect.value] == nil else { return nil }
      numbers[effect.value] = zones.count
      let interval = part.intervals[index]
      zones.append(Zone(end: interval.end, begin: interval.begin, first: index, last: index, write: index))
    }

    for (index, effect) in part.effects.enumerated() where effect.kind == .read {
      let interval = part.intervals[index]
      guard let number = numbers[effect.value] else {
        wrong = [index]
        return
      }
      if zones[number].write >= 0, interval.end < part.intervals[zones[number].write].begin {
        wrong = [zones[number].write, index]
        return
      }
      if interval.end < zones[number].end {
        zones[number].end = interval.end
        zones[number].first = index
      }
      if interval.begin > zones[number].begin {
        zones[number].begin = interval.begin
        zones[number].last = index
      }
    }
  }

  /// Returns up to six operations that cannot be linearized, or nil if the history is linearizable.
  func conflict() -> [Int]? {
    if let wrong { return wrong }
    guard let (one, other) = Self.conflict(zones) else { return nil }
    return Set([one, other].flatMap { [$0.first, $0.last, $0.write] }).subtracting([-1]).sorted()
  }

  static func conflict(_ zones: [Zone]) -> (Zone, Zone)? {
    let zones = zones.sorted { $0.end < $1.end }
    // The running maximum of `begin`, which allows a binary search for the first zone that begins after a given time.
    var latest: [Int64] = []
    latest.reserveCapacity(zones.count)
    for zone in zones {
      let low = latest.partitionIndex { $0 > zone.end }
      if low < latest.count, zones[low].end < zone.begin { return (zones[low], zone) }
      latest.append(max(latest.last ?? .min, zone.begin))
    }
    return nil
  }
}
