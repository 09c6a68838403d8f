/// Checks each of the session guarantees of Terry et al. 1994 on its own, and eventual consistency.
///
/// In their model, each read is served by a server that holds some writes in some order, and returns the last one for
/// the key.
struct SessionCheck {
  let accesses: RegisterAccesses

  /// Checks read-your-writes: the server that answers a read must have all earlier writes of the same process.
  ///
  /// The server may order those writes before the one that it returns. So on its own, this guarantee is broken only by
  /// reading the initial value.
  func readYourWrites() -> [Int]? {
    initialRead { accesses.isWrite[Int($0)] }
  }

  /// Checks monotonic reads: the server that answers a read must have all writes that the process has seen before, in
  /// any order.
  func monotonicReads() -> [Int]? {
    initialRead { !accesses.isWrite[Int($0)] && accesses.values[Int($0)] != Names.none }
  }

  /// Finds a process that reads a key's initial value after it has already seen or written a newer value. Returns both
  /// operations, in linear time.
  private func initialRead(after isKnowing: (Int32) -> Bool) -> [Int]? {
    var last = [Int32](repeating: -1, count: accesses.keyCount)
    for process in accesses.byProcess {
      // Skip reads of the initial value if that value was also written explicitly, since they need not be stale.
      for index in process where accesses.values[Int(index)] != Names.none || accesses.candidates[index] == nil {
        let key = Int(accesses.keys[Int(index)])
        if isKnowing(index) { last[key] = index }
        if !accesses.isWrite[Int(index)], accesses.values[Int(index)] == Names.none, last[key] >= 0 {
          return [accesses.historyIndex(last[key]), accesses.historyIndex(index)]
        }
      }
      for index in process { last[Int(accesses.keys[Int(index)])] = -1 }
    }
    return nil
  }

  /// Whether the causal order is acyclic, where each write depends on everything that its process has read before. This
  /// takes linear time.
  ///
  /// This is all that *writes follow reads* requires on its own. The check replays each process, and suspends it
  /// whenever it reads a value that has not been written yet.
  func hasCauses() -> Bool {
    var written: Set<UInt64> = []
    var waiting: [UInt64: [Int]] = [:]
    var positions = [Int](repeating: 0, count: accesses.processCount)
    var ready = Array(accesses.byProcess.indices)
    var left = accesses.count
    while let process = ready.popLast() {
      while positions[process] < accesses.byProcess[process].count {
        let index = accesses.byProcess[process][positions[process]]
        let name = packed(accesses.keys[Int(index)], accesses.values[Int(index)])
        if accesses.isWrite[Int(index)] {
          written.insert(name)
          ready += waiting.removeValue(forKey: name) ?? []
        } else if accesses.values[Int(index)] != Names.none, !written.contains(name) {
          waiting[name, default: []].append(process)
          break
        }
        positions[process] += 1
        left -= 1
      }
    }
    return left == 0
  }

  /// Checks the part of eventual consistency that a finite history can show: the final reads of a key return the last
  /// write in one common order.
  ///
  /// See Viotti and Vukolić 2016. Each final read may see any of the writes with an unknown outcome, or none.
  ///
  /// - Returns: Final reads that disagree, or nil if all agree.
  func disagreement(in operations: [RecordedHistory.Operation]) -> [Int]? {
    var finals: [[Int32]] = Array(repeating: [], count: accesses.keyCount)
    for index in 0..<accesses.count
    where operations[Int(accesses.historyIndices[index])].span.isFinal && !accesses.isWrite[index] {
      finals[Int(accesses.keys[index])].append(Int32(index))
    }

    for (key, reads) in finals.enumerated() where !reads.isEmpty {
      let writes = accesses.lines[key].flatMap { accesses.lineWrites[$0.writes] }
      let known = Set(writes.filter { accesses.isKnown[Int($0)] }.map { accesses.values[Int($0)] })
      let unknown = Set(writes.filter { !accesses.isKnown[Int($0)] }.map { accesses.values[Int($0)] })
      // The final reads must agree on one value, except for reads that saw a write with an unknown outcome.
      var settled: Int32?
      for read in reads where !unknown.contains(accesses.values[Int(read)]) {
        let value = accesses.values[Int(read)]
        if known.isEmpty ? value != Names.none : !known.contains(value) {
          let write = writes.first { accesses.isKnown[Int($0)] }
          return ([read] + (write.map { [$0] } ?? [])).map(accesses.historyIndex).sorted()
        }
        if let settled, accesses.values[Int(settled)] != value {
          return [accesses.historyIndex(settled), accesses.historyIndex(read)]
        }
        settled = read
      }
    }
    return nil
  }
}
