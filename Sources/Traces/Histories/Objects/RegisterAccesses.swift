/// The reads and writes of registers, with the writes that each read may have read from.
struct RegisterAccesses {
  /// The placeholder write index for a read that returns the initial value.
  static let initial: Int32 = -1

  /// The writes of one process to one key, in program order.
  struct Line {
    var process: Int32
    var writes: Range<Int>
  }

  /// Operations are in the order in which they began.
  var historyIndices: [Int32] = []
  var isWrite: [Bool] = []
  var isKnown: [Bool] = []
  var keys: [Int32] = []
  var values: [Int32] = []
  var intervals: [(begin: Int32, end: Int32)] = []
  /// Processes are numbered from 0.
  var processes: [Int32] = []
  /// Each operation's position within its process.
  var positions: [Int32] = []
  private(set) var processCount = 0
  private(set) var keyCount = 0

  private(set) var byProcess: [[Int32]] = []
  /// The writes of each key, grouped by process.
  private(set) var lines: [[Line]] = []
  /// All writes, grouped by key and process. Each `Line` refers to a range of this array.
  private(set) var lineWrites: [Int32] = []

  /// For each read whose value was written more than once, the writes that it may have observed. ``initial`` represents
  /// the initial value.
  private(set) var candidates: [Int32: [Int32]] = [:]
  /// For each read, the write that it observed. This is only a guess if the value was written more than once.
  private(set) var sources: [Int32] = []
  /// Whether no value was written twice to the same key.
  private(set) var isUnique = true
  /// The first read of a value that nobody wrote.
  private(set) var unwritten: Violation?

  var count: Int { historyIndices.count }
  var all: Range<Int32> { 0..<Int32(count) }

  func historyIndex(_ access: Int32) -> Int { Int(historyIndices[Int(access)]) }

  /// If `isComplete` is true, the accesses include the writes with an unknown outcome that no read returned.
  ///
  /// - Parameter excerpt: The ascending indices of the operations to use. By default, all are used.
  init(_ objects: ObjectHistory, isComplete: Bool = false, among excerpt: [Int]? = nil) {
    let indices = excerpt ?? Array(objects.operations.indices)
    var read: Set<UInt64> = []
    let operations = indices.lazy.map { objects.operations[$0] }
    if !isComplete, operations.contains(where: { $0.span.outcome == .unknown }) {
      for operation in operations where operation.call == .read && operation.span.outcome == .ok {
        read.insert(packed(operation.key, operation.result))
      }
    }

    var processNumbers: [Int32: Int32] = [:]
    var keyNumbers: [Int32: Int32] = [:]
    for (historyIndex, operation) in zip(indices, operations) where operation.span.outcome != .failed {
      let isKnown = operation.span.outcome == .ok
      let value: Int32
      if case .write(let new) = operation.call { value = new } else { value = operation.result }
      if !isKnown, operation.call == .read || !isComplete && !read.contains(packed(operation.key, value)) { continue }
      let process = processNumbers.number(of: operation.span.process)
      if Int(process) == byProcess.count { byProcess.append([]) }
      positions.append(Int32(byProcess[Int(process)].count))
      byProcess[Int(process)].append(Int32(historyIndices.count))
      historyIndices.append(Int32(historyIndex))
      isWrite.append(operation.call != .read)
      self.isKnown.append(isKnown)
      keys.append(keyNumbers.number(of: operation.key))
      values.append(value)
      intervals.append((operation.span.begin, isKnown ? operation.span.end : .max))
      processes.append(process)
    }

    processCount = processNumbers.count
    keyCount = keyNumbers.count
    findSources()
    findLines()
  }

  private mutating func findSources() {
    var writes: [UInt64: Int32] = [:]
    var others: [UInt64: [Int32]] = [:]
    for index in 0..<count where isWrite[index] {
      let name = packed(keys[index], values[index])
      if let first = writes[name] {
        isUnique = false
        others[name, default: [first]].append(Int32(index))
      } else {
        writes[name] = Int32(index)
        // If the initial value is written again, a read of that value may have observed either this write or the
        // initial state.
        if values[index] == Names.none {
          isUnique = false
          others[name] = [Self.initial, Int32(index)]
        }
      }
    }

    sources = [Int32](repeating: Self.initial, count: count)
    for index in 0..<count where !isWrite[index] {
      let name = packed(keys[index], values[index])
      if let several = others[name] {
        candidates[Int32(index)] = several
        sources[index] = several[0]
      } else if let write = writes[name] {
        sources[index] = write
      } else if values[index] != Names.none, unwritten == nil {
        unwritten = Violation(
          core: [Int(historyIndices[index])], summary: "the read returned a value that was never written")
      }
    }
  }

  private mutating func findLines() {
    lines = Array(repeating: [], count: keyCount)
    var writes: [[Int32]] = Array(repeating: [], count: keyCount)
    for process in byProcess {
      for index in process where isWrite[Int(index)] { writes[Int(keys[Int(index)])].append(index) }
    }
    for (key, some) in writes.enumerated() {
      for index in some {
        let process = processes[Int(index)]
        if lines[key].last?.process != process {
          lines[key].append(Line(process: process, writes: lineWrites.count..<lineWrites.count))
        }
        lineWrites.append(index)
        let last = lines[key].count - 1
        lines[key][last].writes = lines[key][last].writes.lowerBound..<lineWrites.count
      }
    }
  }
}
