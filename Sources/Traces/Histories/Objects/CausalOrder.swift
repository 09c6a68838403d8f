/// A partial order of reads and writes that includes each process's program order.
///
/// Each operation has a vector clock, which counts the operations of each process up to and including it. So comparing
/// two operations takes constant time, and memory is proportional to operations times processes.
struct CausalOrder {
  enum Reason {
    case process
    case reads
    /// The second write must have overwritten the first, because `read` follows the first write but returned the second
    /// one's value.
    case overwritten(read: Int32)
    /// The read must precede the write, because it returned an older value.
    case missed
    /// Another process saw the writes in this order.
    case agreed
  }

  /// Whether the vector clocks for these operations fit in two gigabytes of memory.
  static func fits(_ accesses: RegisterAccesses) -> Bool { accesses.count * accesses.processCount <= 500_000_000 }

  let accesses: RegisterAccesses
  let sources: [Int32]
  /// For each operation, whether it is a write that is assumed not to have taken effect. Empty if there are no such
  /// writes.
  let isAbsent: [Bool]
  private(set) var edges: [PrecedenceGraph.Edge] = []
  private(set) var clocks: [Int32]
  private let width: Int

  init(_ accesses: RegisterAccesses, sources: [Int32], isAbsent: [Bool] = []) {
    self.accesses = accesses
    self.sources = sources
    self.isAbsent = isAbsent
    width = accesses.processCount
    clocks = []
    for process in accesses.byProcess {
      for position in process.indices.dropFirst() { add(process[position - 1], process[position], .process) }
    }
  }

  /// Whether one operation is before another, as of the last ``close()``.
  @inline(__always) func isBefore(_ one: Int32, _ other: Int32) -> Bool {
    one != other
      && clocks[Int(other) * width + Int(accesses.processes[Int(one)])] > accesses.positions[Int(one)]
  }

  mutating func add(_ from: Int32, _ to: Int32, _ reason: Reason) {
    let number: Int32 =
      switch reason {
      case .process: -1
      case .reads: -2
      case .missed: -3
      case .agreed: -4
      case .overwritten(let read): read
      }
    edges.append(PrecedenceGraph.Edge(from: from, to: to, reason: number))
  }

  static func reason(_ edge: PrecedenceGraph.Edge) -> Reason {
    switch edge.reason {
    case -1: .process
    case -2: .reads
    case -3: .missed
    case -4: .agreed
    default: .overwritten(read: edge.reason)
    }
  }

  mutating func addSources(of reads: some Sequence<Int32>) {
    for read in reads where !accesses.isWrite[Int(read)] && sources[Int(read)] != RegisterAccesses.initial {
      add(sources[Int(read)], read, .reads)
    }
  }

  /// Brings the clocks up to date. O((operations + edges) · processes).
  ///
  /// - Returns: Whether there is no cycle.
  mutating func close() -> Bool {
    let graph = PrecedenceGraph(count: accesses.count, edges: edges)
    let order = graph.topologicalOrder()
    guard order.count == accesses.count else { return false }
    let width = width
    if clocks.isEmpty { clocks = [Int32](repeating: 0, count: accesses.count * width) }
    clocks.withUnsafeMutableBufferPointer { clocks in
      for index in order {
        let row = Int(index) * width
        clocks[row + Int(accesses.processes[Int(index)])] = accesses.positions[Int(index)] + 1
        for edge in graph.edges(from: Int(index)) {
          let other = Int(edge.to) * width
          for process in 0..<width where clocks[other + process] < clocks[row + process] {
            clocks[other + process] = clocks[row + process]
          }
        }
      }
    }
    return true
  }

  /// The last write before an operation, among the writes of one process to one key.
  @inline(__always) func last(_ line: RegisterAccesses.Line, before index: Int32) -> Int32? {
    let limit = clocks[Int(index) * width + Int(line.process)]
    let low = line.writes.bisect { accesses.positions[Int(accesses.lineWrites[$0])] >= limit }
    guard low > line.writes.lowerBound else { return nil }
    let write = accesses.lineWrites[low - 1]
    if !isAbsent.isEmpty, isAbsent[Int(write)] {
      // This write did not take effect, so use the previous one. Only the last write of a process can have an unknown
      // outcome.
      return low - 1 > line.writes.lowerBound ? accesses.lineWrites[low - 2] : nil
    }
    return write
  }

  /// Counts one process's writes to one key that precede an operation, including the operation itself.
  func count(_ line: RegisterAccesses.Line, before index: Int32) -> Int {
    line.writes.count { accesses.lineWrites[$0] == index || isBefore(accesses.lineWrites[$0], index) }
  }

  /// Among one process's writes to one key, the first that follows an operation or the initial state.
  func first(_ line: RegisterAccesses.Line, after index: Int32) -> Int32? {
    let low = line.writes.bisect { index == RegisterAccesses.initial || isBefore(index, accesses.lineWrites[$0]) }
    guard low < line.writes.upperBound else { return nil }
    let write = accesses.lineWrites[low]
    return !isAbsent.isEmpty && isAbsent[Int(write)] ? nil : write
  }

  /// Adds the edges that follow from the results of these reads, until nothing new follows.
  ///
  /// A write that is before a read is also before the write that the read returned.
  ///
  /// - Parameter isTotal: Whether all operations must share one order. A read is then also before the writes that
  ///   follow the write it returned.
  /// - Returns: `impossible` if the order now has a cycle.
  mutating func saturate(_ reads: [Int32], isTotal: Bool = false, isStopped: () -> Bool) -> SerialAnswer {
    while true {
      guard close() else { return .impossible }
      if isStopped() { return .stopped }
      let known = edges.count
      for read in reads where !accesses.isWrite[Int(read)] {
        let source = sources[Int(read)]
        for line in accesses.lines[Int(accesses.keys[Int(read)])] {
          if let write = last(line, before: read), write != source {
            if source == RegisterAccesses.initial {
              add(read, write, .missed)
            } else if !isBefore(write, source) {
              add(write, source, .overwritten(read: read))
            }
          }
          if isTotal, let write = first(line, after: source), write != source, !isBefore(read, write) {
            add(read, write, .missed)
          }
        }
      }
      if edges.count == known { return .possible }
    }
  }
}
