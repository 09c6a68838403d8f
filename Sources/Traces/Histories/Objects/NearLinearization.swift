/// A total order of reads and writes that respects program order, and in which each read follows its write.
///
/// The order follows real time. If the history is linearizable it is a linearization, and otherwise some reads are
/// *stale*: another write of their key is between them and their own. Values must be unique. O(n log n).
struct NearLinearization {
  let accesses: RegisterAccesses
  private(set) var order: [Int32] = []
  /// The position of each access in `order`.
  private(set) var positions: [Int]

  /// Returns nil if the history is too far from real time, for example if a process reads its own later write.
  init?(_ accesses: RegisterAccesses) {
    guard accesses.isUnique, accesses.unwritten == nil else { return nil }
    self.accesses = accesses
    positions = Array(repeating: -1, count: accesses.count)
    sweep()
    for process in accesses.byProcess {
      guard zip(process, process.dropFirst()).allSatisfy({ positions[Int($0)] < positions[Int($1)] }) else {
        return nil
      }
    }
  }

  /// The access that precedes another in its process, if any.
  func predecessor(of access: Int) -> Int? {
    let position = Int(accesses.positions[access])
    return position > 0 ? Int(accesses.byProcess[Int(accesses.processes[access])][position - 1]) : nil
  }

  /// Places each write as late as possible, but after the pending writes whose readers have all begun.
  private mutating func sweep() {
    // A write stands for itself and its readers, as in `ValueZones`.
    var deadlines = accesses.intervals.map(\.end)
    var lastMembers = Array(0..<accesses.count)
    for read in 0..<accesses.count where !accesses.isWrite[read] && accesses.sources[read] >= 0 {
      let write = Int(accesses.sources[read])
      deadlines[write] = min(deadlines[write], deadlines[read])
      lastMembers[write] = max(lastMembers[write], read)
    }
    var due = (0..<accesses.count).filter { accesses.isWrite[$0] }.sorted { deadlines[$0] < deadlines[$1] }[...]
    var complete = [[Int]](repeating: [], count: accesses.keyCount)
    var waiting: [Int: [Int]] = [:]

    func place(_ access: Int) {
      positions[access] = order.count
      order.append(Int32(access))
    }
    func force(_ write: Int) {
      guard positions[write] < 0 else { return }
      let key = Int(accesses.keys[write])
      for other in complete[key].filter({ $0 != write }) + [write] {
        place(other)
        waiting.removeValue(forKey: other)?.forEach(place)
      }
      complete[key].removeAll(keepingCapacity: true)
    }
    func write(of access: Int) -> Int { accesses.isWrite[access] ? access : Int(accesses.sources[access]) }

    for access in 0..<accesses.count {
      while let first = due.first, deadlines[first] < accesses.intervals[access].begin { force(due.removeFirst()) }
      if let previous = predecessor(of: access), positions[previous] < 0 { force(write(of: previous)) }

      let own = write(of: access)
      let isPlaced = own < 0 || positions[own] >= 0
      if !accesses.isWrite[access] {
        if isPlaced { place(access) } else { waiting[own, default: []].append(access) }
      }
      if !isPlaced, lastMembers[own] == access { complete[Int(accesses.keys[access])].append(own) }
    }
    due.forEach(force)
  }

  struct StaleRead {
    let access: Int
    /// The position of the write that replaced the value which was read.
    let overwrite: Int
    /// The number of writes between the read and its own.
    let missedCount: Int
  }

  /// The stale reads, in their order.
  var staleReads: [StaleRead] {
    var writes = [[Int]](repeating: [], count: accesses.keyCount)
    // For each write, the number of writes of its key up to and including it.
    var ranks = [Int](repeating: 0, count: accesses.count)
    var stale: [StaleRead] = []
    for (position, access) in order.lazy.map({ Int($0) }).enumerated() {
      let key = Int(accesses.keys[access])
      if accesses.isWrite[access] {
        writes[key].append(position)
        ranks[access] = writes[key].count
        continue
      }
      let rank = accesses.sources[access] < 0 ? 0 : ranks[Int(accesses.sources[access])]
      guard rank < writes[key].count else { continue }
      stale.append(StaleRead(access: access, overwrite: writes[key][rank], missedCount: writes[key].count - rank))
    }
    return stale
  }

  /// Moves stale reads back to their values, as far as program order allows. The order then ignores real time.
  mutating func moveStaleReadsBack() {
    var ranks = positions.map { 2 * $0 }
    var hasMoved = false
    for read in staleReads where predecessor(of: read.access).map({ ranks[$0] < 2 * read.overwrite }) ?? true {
      ranks[read.access] = 2 * read.overwrite - 1
      hasMoved = true
    }
    guard hasMoved else { return }
    order.sort { (ranks[Int($0)], positions[Int($0)]) < (ranks[Int($1)], positions[Int($1)]) }
    for (position, access) in order.enumerated() { positions[Int(access)] = position }
  }
}
