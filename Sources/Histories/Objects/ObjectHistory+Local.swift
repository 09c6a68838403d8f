/// Models that look at each key on its own: cache consistency, regular and safe registers.
extension ObjectHistory {
  /// Cache consistency, or coherence: each key on its own is sequentially consistent. Goodman 1989.
  ///
  /// Where values are written once, each write and its reads form one node. The model holds if the orders in which processes
  /// see these nodes form no cycle: O(operations). Otherwise each key is searched.
  func cache(_ accesses: RegisterAccesses, isStopped: () -> Bool) -> Finding {
    guard accesses.isUnique else {
      for key in 0..<Int32(accesses.keyCount) {
        let same = (0..<Int32(accesses.count)).filter { accesses.keys[Int($0)] == key }
        switch serial(accesses, same, isStopped: isStopped) {
        case .possible: continue
        case .stopped: return .stopped
        case .impossible: return .some(same.map { Int(accesses.historyIndices[Int($0)]) })
        }
      }
      return .holds
    }
    var edges: [PrecedenceGraph.Edge] = []
    // What was seen last of each key, by this process.
    var last = [Int32](repeating: -1, count: accesses.keyCount)
    func value(_ index: Int32) -> Int32 {
      if accesses.isWrite[Int(index)] { return index }
      let source = accesses.sources[Int(index)]
      return source == RegisterAccesses.initial ? Int32(accesses.count) + accesses.keys[Int(index)] : source
    }
    for index in 0..<Int32(accesses.count) where accesses.isWrite[Int(index)] {
      edges.append(PrecedenceGraph.Edge(from: Int32(accesses.count) + accesses.keys[Int(index)], to: index, reason: -1))
    }
    for process in accesses.byProcess {
      for index in process {
        let key = Int(accesses.keys[Int(index)])
        if last[key] >= 0 {
          if value(last[key]) != value(index) {
            edges.append(PrecedenceGraph.Edge(from: value(last[key]), to: value(index), reason: index))
          } else if accesses.isWrite[Int(index)] {
            return .few([last[key], index].map { Int(accesses.historyIndices[Int($0)]) })
          }
        }
        last[key] = index
      }
      for index in process { last[Int(accesses.keys[Int(index)])] = -1 }
    }
    guard let cycle = PrecedenceGraph(count: accesses.count + accesses.keyCount, edges: edges).shortCycle() else {
      return .holds
    }
    var core: Set<Int32> = []
    for edge in cycle {
      for value in [edge.from, edge.to] where value < accesses.count { core.insert(value) }
      guard edge.reason >= 0 else { continue }
      core.insert(edge.reason)
      // The operation of the same process on this key before it.
      let process = accesses.byProcess[Int(accesses.processes[Int(edge.reason)])]
      let position = Int(accesses.positions[Int(edge.reason)])
      if let before = process[..<position].last(where: { accesses.keys[Int($0)] == accesses.keys[Int(edge.reason)] }) {
        core.insert(before)
      }
    }
    return .few(core.sorted().map { Int(accesses.historyIndices[Int($0)]) })
  }

  /// Regular registers: a read returns the last write that was over when it began, or one that overlaps it.
  ///
  /// Lamport 1986 for one writer; for several Viotti and Vukolić 2016 and Shao, Welch, Pierce and Lee 2011: all reads agree
  /// on an order of the writes. O(n log n) where values are written once.
  ///
  /// - Parameter isSafe: Then a read that overlaps a write returns anything, also what nobody wrote. `accesses` are to have
  ///   all writes.
  func regular(_ accesses: RegisterAccesses, isSafe: Bool, isStopped: () -> Bool) -> Finding {
    var reads: [[Int32]] = Array(repeating: [], count: accesses.keyCount)
    for key in 0..<accesses.keyCount where isSafe { reads[key] = undisturbed(accesses, key) }
    for index in 0..<accesses.count where !isSafe && !accesses.isWrite[index] {
      reads[Int(accesses.keys[index])].append(Int32(index))
    }
    for key in 0..<accesses.keyCount {
      if let read = reads[key].first(where: { read in
        accesses.sources[Int(read)] == RegisterAccesses.initial && accesses.values[Int(read)] != Names.none
      }) {
        return .few([Int(accesses.historyIndices[Int(read)])])
      }
      var core: [Int32] = []
      let answer = anySources(accesses, of: reads[key], isStopped: isStopped) { sources, _ in
        core = regularConflict(accesses, key, reads[key], sources)
        return core.isEmpty ? .possible : .impossible
      }
      switch answer {
      case .possible: continue
      case .stopped: return .stopped
      case .impossible:
        guard accesses.isUnique else {
          let all = (0..<accesses.count).filter { Int(accesses.keys[$0]) == key }
          return .some(all.map { Int(accesses.historyIndices[$0]) })
        }
        return .few(core.sorted().map { Int(accesses.historyIndices[Int($0)]) })
      }
    }
    return .holds
  }

  /// Some operations of a key that have no order, as in ``ValueZones``: but only the write of a value has to be over before
  /// that of the next, not its reads.
  private func regularConflict(_ accesses: RegisterAccesses, _ key: Int, _ reads: [Int32], _ sources: [Int32])
    -> [Int32]
  {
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
      if begin > zones[number].begin { (zones[number].begin, zones[number].last) = (begin, Int(read)) }
    }
    guard let (one, other) = ValueZones.conflict(zones) else { return [] }
    // A read only matters where its write alone does not show that the value came later.
    let core = [(one, other), (other, one)].flatMap { zone, before in
      zone.write >= 0 && accesses.intervals[zone.write].begin > before.end ? [zone.write] : [zone.last, zone.write]
    }
    return Set(core).subtracting([-1]).map { Int32($0) }
  }

  /// The reads of a key that overlap no write.
  private func undisturbed(_ accesses: RegisterAccesses, _ key: Int) -> [Int32] {
    let writes = accesses.lines[key].flatMap { accesses.lineWrites[$0.writes] }.map { accesses.intervals[Int($0)] }
      .sorted { $0.begin < $1.begin }
    var latest: [Int32] = []
    for write in writes { latest.append(max(latest.last ?? -1, write.end)) }
    return (0..<Int32(accesses.count)).filter { index in
      guard !accesses.isWrite[Int(index)], Int(accesses.keys[Int(index)]) == key else { return false }
      let interval = accesses.intervals[Int(index)]
      var (low, high) = (0, writes.count)
      while low < high {
        let middle = (low + high) / 2
        if writes[middle].begin < interval.end { low = middle + 1 } else { high = middle }
      }
      return low == 0 || latest[low - 1] < interval.begin
    }
  }
}
