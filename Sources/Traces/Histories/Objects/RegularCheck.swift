/// Checks regular registers: a read must return the value of either the last write that ended before the read began, or
/// a write that overlaps the read.
///
/// The model is from Lamport 1986 for one writer. For several writers we follow Viotti and Vukolić 2016, and Shao,
/// Welch, Pierce and Lee 2011: all reads agree on an order of the writes. The check takes O(n log n) if values are
/// written once.
struct RegularCheck {
  let accesses: RegisterAccesses
  /// Whether a read that overlaps a write may return anything. The accesses must then include all writes.
  let isSafe: Bool

  func finding(isStopped: () -> Bool) -> RegisterFinding {
    var reads: [[Int32]] = Array(repeating: [], count: accesses.keyCount)
    for key in 0..<accesses.keyCount where isSafe { reads[key] = undisturbed(key) }
    for index in 0..<accesses.count where !isSafe && !accesses.isWrite[index] {
      reads[Int(accesses.keys[index])].append(Int32(index))
    }

    for key in 0..<accesses.keyCount {
      if let read = reads[key].first(where: { read in
        accesses.sources[Int(read)] == RegisterAccesses.initial && accesses.values[Int(read)] != Names.none
      }) {
        return .few([accesses.historyIndex(read)])
      }
      var core: [Int32] = []
      let answer = accesses.anySources(of: reads[key], isStopped: isStopped) { sources, _ in
        core = conflict(key, reads[key], sources)
        return core.isEmpty ? .possible : .impossible
      }
      switch answer {
      case .possible: continue
      case .stopped: return .stopped
      case .impossible:
        guard accesses.isUnique else {
          let all = (0..<accesses.count).filter { Int(accesses.keys[$0]) == key }
          return .among(all.map { Int(accesses.historyIndices[$0]) })
        }
        return .few(core.sorted().map(accesses.historyIndex))
      }
    }
    return .holds
  }

  /// Finds conflicting operations on one key. This works like ``ValueZones``, except that only a value's write, and not
  /// its reads, has to precede the next write.
  private func conflict(_ key: Int, _ reads: [Int32], _ sources: [Int32]) -> [Int32] {
    var numbers: [Int32: Int] = [RegisterAccesses.initial: 0]
    var zones = [ValueZones.Zone(end: .min, begin: .min, first: -1, last: -1, write: -1)]
    for line in accesses.lines[key] {
      for write in accesses.lineWrites[line.writes] {
        numbers[write] = zones.count
        let interval = accesses.intervals[Int(write)]
        zones.append(
          ValueZones.Zone(
            end: interval.end == .max ? .max : Int64(interval.end), begin: Int64(interval.begin), first: Int(write),
            last: Int(write), write: Int(write)))
      }
    }

    for read in reads {
      let source = sources[Int(read)]
      if source >= 0, accesses.intervals[Int(read)].end < accesses.intervals[Int(source)].begin {
        return [source, read]
      }
      let number = numbers[source]!
      let begin = Int64(accesses.intervals[Int(read)].begin)
      if begin > zones[number].begin {
        zones[number].begin = begin
        zones[number].last = Int(read)
      }
    }

    guard let (one, other) = ValueZones.conflict(zones) else { return [] }
    // Include a value's last read in the counterexample only if the write alone does not establish the order of the two
    // values.
    let core = [(one, other), (other, one)].flatMap { zone, before in
      zone.write >= 0 && accesses.intervals[zone.write].begin > before.end ? [zone.write] : [zone.last, zone.write]
    }
    return Set(core).subtracting([-1]).map { Int32($0) }
  }

  /// The reads of a key that overlap no write.
  private func undisturbed(_ key: Int) -> [Int32] {
    let writes = accesses.lines[key].flatMap { accesses.lineWrites[$0.writes] }.map { accesses.intervals[Int($0)] }
      .sorted { $0.begin < $1.begin }
    var latest: [Int32] = []
    for write in writes { latest.append(max(latest.last ?? -1, write.end)) }
    return accesses.all.filter { index in
      guard !accesses.isWrite[Int(index)], Int(accesses.keys[Int(index)]) == key else { return false }
      let interval = accesses.intervals[Int(index)]
      let low = writes.partitionIndex { $0.begin >= interval.end }
      return low == 0 || latest[low - 1] < interval.begin
    }
  }
}
