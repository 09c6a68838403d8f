/// Checks processor consistency, which is PRAM in which all processes see the writes of each key in the same order.
///
/// This is Goodman's model, as defined by Ahamad, Bazzi, John, Kohli and Neiger 1993.
struct ProcessorCheck {
  let accesses: RegisterAccesses

  /// Searches for an order of each key's writes that all processes agree on. If no process has observed the order of
  /// two writes, both orders are tried, so the worst case is exponential.
  func finding(isStopped: () -> Bool) -> RegisterFinding {
    var common = CausalOrder(accesses, sources: accesses.sources)
    guard common.close() else { return .cycle(common) }
    let first = agree(&common, isStopped: isStopped)
    guard case .holds = first else { return first }

    // Most histories are nearly linearizable, so first try the write order that real time suggests (see `ValueZones`).
    var ends = accesses.intervals.map(\.end)
    var begins = accesses.intervals.map(\.begin)
    for index in 0..<accesses.count where !accesses.isWrite[index] && accesses.sources[index] >= 0 {
      let source = Int(accesses.sources[index])
      ends[source] = min(ends[source], ends[index])
      begins[source] = max(begins[source], begins[index])
    }
    func turn(_ write: Int32) -> Int32 { min(ends[Int(write)], begins[Int(write)]) }

    var likely = common
    for lines in accesses.lines {
      let writes = lines.flatMap { accesses.lineWrites[$0.writes] }.sorted { turn($0) < turn($1) }
      for (one, other) in zip(writes, writes.dropFirst()) { likely.add(one, other, .agreed) }
    }
    if likely.close(), case .holds = agree(&likely, isStopped: isStopped) { return .holds }
    return decide(common, isStopped: isStopped)
  }

  private func decide(_ common: CausalOrder, isStopped: () -> Bool) -> RegisterFinding {
    guard let (one, other) = undecided(common) else { return .holds }
    for (first, second) in [(one, other), (other, one)] {
      var next = common
      next.add(first, second, .agreed)
      guard next.close() else { continue }
      var finding = agree(&next, isStopped: isStopped)
      if case .holds = finding { finding = decide(next, isStopped: isStopped) }
      if finding.isViolated != true { return finding }
    }
    return .unexplained
  }

  /// Two writes of a key that are not yet ordered, or nil if all are.
  private func undecided(_ order: CausalOrder) -> (Int32, Int32)? {
    for lines in accesses.lines where lines.count > 1 {
      // Sort the writes consistently with the known order. They are totally ordered exactly if all neighbours are
      // ordered.
      var writes: [(write: Int32, before: Int)] = []
      for write in lines.flatMap({ accesses.lineWrites[$0.writes] }) {
        if !order.isAbsent.isEmpty, order.isAbsent[Int(write)] { continue }
        writes.append((write, lines.reduce(0) { $0 + order.count($1, before: write) }))
      }
      writes.sort { $0.before != $1.before ? $0.before < $1.before : $0.write < $1.write }
      for (one, other) in zip(writes, writes.dropFirst()) where !order.isBefore(one.write, other.write) {
        return (one.write, other.write)
      }
    }
    return nil
  }

  /// Adds the write orders that each process observed to the common order, until a fixed point is reached.
  private func agree(_ common: inout CausalOrder, isStopped: () -> Bool) -> RegisterFinding {
    while true {
      let known = common.edges.count
      for process in accesses.byProcess {
        var own = common
        own.addSources(of: process)
        switch own.saturate(process, isTotal: true, isStopped: isStopped) {
        case .possible: break
        case .impossible:
          // A cycle cannot be explained if it may use edges from other processes, because the reasons for those edges
          // are not stored here.
          let isAgreed = own.edges.contains { if case .agreed = CausalOrder.reason($0) { true } else { false } }
          return isAgreed ? .unexplained : .cycle(own)
        case .stopped: return .stopped
        }
        for write in accesses.all where accesses.isWrite[Int(write)] {
          for line in accesses.lines[Int(accesses.keys[Int(write)])] {
            if let other = own.last(line, before: write), other != write, !common.isBefore(other, write) {
              common.add(other, write, .agreed)
            }
          }
        }
      }
      if common.edges.count == known { return .holds }
      guard common.close() else { return .unexplained }
    }
  }

  /// Checks a history in which a value can come from several writes, by trying each order of the writes of a key.
  func search(isStopped: () -> Bool) -> SerialAnswer {
    // Try each subset of the writes with an unknown outcome as the ones that happened.
    let unknown = accesses.all.filter { !accesses.isKnown[Int($0)] }
    guard unknown.count < 20 else { return .stopped }
    for chosen in 0..<(1 << unknown.count) {
      var isAbsent = [Bool](repeating: false, count: accesses.count)
      for (bit, write) in unknown.enumerated() where chosen >> bit & 1 == 0 { isAbsent[Int(write)] = true }
      let order = CausalOrder(accesses, sources: accesses.sources, isAbsent: isAbsent)
      let answer = searchOrders(order, isStopped: isStopped)
      if answer != .impossible { return answer }
    }
    return .impossible
  }

  private func searchOrders(_ order: CausalOrder, isStopped: () -> Bool) -> SerialAnswer {
    var order = order
    guard order.close() else { return .impossible }
    if isStopped() { return .stopped }
    // If some process has no valid order even under this partial order, no extension of it can help.
    let answer = accesses.searchMemory(order: order, isSettled: true, isStopped: isStopped)
    guard answer == .possible, let (one, other) = undecided(order) else { return answer }
    for (first, second) in [(one, other), (other, one)] {
      var next = order
      next.add(first, second, .agreed)
      let answer = searchOrders(next, isStopped: isStopped)
      if answer != .impossible { return answer }
    }
    return .impossible
  }
}
