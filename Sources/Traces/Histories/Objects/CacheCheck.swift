/// Checks cache consistency, or coherence: each key on its own is sequentially consistent (Goodman 1989).
///
/// If each value is written only once, a write and the reads of its value form one node of a graph. The model holds if
/// the orders in which the processes see these nodes form no cycle, which takes O(operations) time to check. If values
/// are repeated, the check searches for a valid order for each key.
struct CacheCheck {
  let accesses: RegisterAccesses

  func finding(isStopped: () -> Bool) -> RegisterFinding {
    guard accesses.isUnique else {
      for key in 0..<Int32(accesses.keyCount) {
        let same = accesses.all.filter { accesses.keys[Int($0)] == key }
        switch accesses.searchOrder(of: same, isStopped: isStopped) {
        case .possible: continue
        case .stopped: return .stopped
        case .impossible: return .among(same.map(accesses.historyIndex))
        }
      }
      return .holds
    }

    var edges: [PrecedenceGraph.Edge] = []
    // For each key, the last access of the current process.
    var last = [Int32](repeating: -1, count: accesses.keyCount)
    func value(_ index: Int32) -> Int32 {
      if accesses.isWrite[Int(index)] { return index }
      let source = accesses.sources[Int(index)]
      return source == RegisterAccesses.initial ? Int32(accesses.count) + accesses.keys[Int(index)] : source
    }
    for index in accesses.all where accesses.isWrite[Int(index)] {
      edges.append(PrecedenceGraph.Edge(from: Int32(accesses.count) + accesses.keys[Int(index)], to: index, reason: -1))
    }

    for process in accesses.byProcess {
      for index in process {
        let key = Int(accesses.keys[Int(index)])
        if last[key] >= 0 {
          if value(last[key]) != value(index) {
            edges.append(PrecedenceGraph.Edge(from: value(last[key]), to: value(index), reason: index))
          } else if accesses.isWrite[Int(index)] {
            return .few([last[key], index].map(accesses.historyIndex))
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
      // Add the previous operation of the same process on this key.
      let process = accesses.byProcess[Int(accesses.processes[Int(edge.reason)])]
      let position = Int(accesses.positions[Int(edge.reason)])
      if let before = process[..<position].last(where: { accesses.keys[Int($0)] == accesses.keys[Int(edge.reason)] }) {
        core.insert(before)
      }
    }
    return .few(core.sorted().map(accesses.historyIndex))
  }
}
